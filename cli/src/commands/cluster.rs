//! `members` and `version`.

use std::io::Write;

use serde::Serialize;

use crate::arguments::Global;
use crate::connection::Connection;
use crate::failure::{Exit, Result};
use crate::output::text::escaped;
use crate::output::{Out, json};

#[derive(Serialize)]
struct MemberObject<'a> {
    id: String,
    name: &'a str,
    #[serde(rename = "peerURLs")]
    peer_urls: &'a [String],
    #[serde(rename = "clientURLs")]
    client_urls: &'a [String],
    /// None if no leader is known.
    leader: Option<bool>,
}

pub fn members(global: &Global, connection: &Connection, out: &mut Out) -> Result {
    let Connection { client, reporter, .. } = connection;
    let members = client.members().list().wait().map_err(|error| reporter.fail(None, &error))?;
    // The list is useful even when there is no leader.
    let leader = client.members().leader().wait().inspect_err(|error| reporter.print(None, error)).ok();
    for member in &members {
        let object = MemberObject {
            id: format!("{:x}", member.id),
            name: &member.name,
            peer_urls: &member.peer_urls,
            client_urls: &member.client_urls,
            leader: leader.as_ref().map(|leader| leader.id == member.id),
        };
        if global.json {
            json::write_line(out, &object)?;
            continue;
        }
        writeln!(
            out,
            "{}  {}  client {}  peer {}{}",
            object.id,
            escaped(if member.name.is_empty() { "(never started)" } else { &member.name }),
            escaped(member.client_urls.join(",")),
            escaped(member.peer_urls.join(",")),
            if object.leader == Some(true) { "  leader" } else { "" }
        )?;
    }
    Ok(Exit::Done)
}

#[derive(Serialize)]
struct Versions<'a> {
    library: &'a str,
    server: &'a str,
    cluster: &'a str,
}

pub fn version(global: &Global, connection: &Connection, out: &mut Out) -> Result {
    if !global.json {
        writeln!(out, "library  {}", etcd_client::build_info())?;
    }
    let version = connection.client.version().wait().map_err(|error| connection.reporter.fail(None, &error))?;
    if global.json {
        let versions = Versions { library: etcd_client::VERSION, server: &version.server, cluster: &version.cluster };
        json::write_line(out, &versions)?;
    } else {
        writeln!(out, "server   {}\ncluster  {}", escaped(&version.server), escaped(&version.cluster))?;
    }
    Ok(Exit::Done)
}
