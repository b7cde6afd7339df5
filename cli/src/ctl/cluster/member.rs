//! The member commands, and `move-leader`.

use std::io::Write;

use etcd_client::ApiCode;
use etcd_client::admin::Member;

use crate::ctl::Ctl;
use crate::ctl::client::reach_quorum;
use crate::ctl::failure::{Failure, Result};
use crate::ctl::line::commands::{self, PeerUrls};
use crate::ctl::line::values::{Consistency, split_list};
use crate::ctl::output::message::{Message, Value};
use crate::ctl::output::quoting::quoted;
use crate::ctl::output::{Format, Header, table};
use crate::output::Out;

pub fn run(ctl: &Ctl, command: commands::Member, out: &mut Out) -> Result {
    match command {
        commands::Member::List { consistency } => list(ctl, consistency != Some(Consistency::Serializable), out),
        commands::Member::Add { name, urls, learner } => add(ctl, &name, &urls.list()?, learner, out),
        commands::Member::Remove { id } => {
            let mut members = members_before_change(ctl)?;
            ctl.client()?.members().remove(id).wait()?;
            members.retain(|member| member.id != id);
            if ctl.style.has_messages() {
                write_message(ctl, out, &members, None)
            } else {
                write_change(ctl, out, id, "removed from")
            }
        }
        commands::Member::Update { id, urls } => {
            let urls = urls.list()?;
            ctl.client()?.members().update(id, urls).wait()?;
            if ctl.style.has_messages() { list(ctl, true, out) } else { write_change(ctl, out, id, "updated in") }
        }
        commands::Member::Promote { id } => {
            ctl.client()?.members().promote(id).wait()?;
            if ctl.style.has_messages() { list(ctl, true, out) } else { write_change(ctl, out, id, "promoted in") }
        }
    }
}

pub fn move_leader(ctl: &Ctl, id: u64, out: &mut Out) -> Result {
    let maintenance = ctl.client()?.maintenance();
    let former = maintenance.status(None).wait()?.leader_id;
    maintenance.move_leader(id).wait()?;
    ctl.write_done(out, format_args!("Leadership transferred from {former:x} to {id:x}"))
}

impl PeerUrls {
    fn list(&self) -> Result<Vec<String>> {
        let text = self.peer_urls.as_deref().filter(|text| !text.is_empty());
        text.map(split_list).ok_or_else(|| Failure::arguments("--peer-urls is missing"))
    }
}

fn list(ctl: &Ctl, needs_quorum: bool, out: &mut Out) -> Result {
    let client = ctl.client()?;
    // Without a quorum, the library would take one member's list. etcd asks for the user only after it has reached its
    // quorum, and older releases tell their members to anybody.
    if needs_quorum
        && let Err(error) = reach_quorum(client)
        && error.api_code() != Some(ApiCode::USER_EMPTY)
    {
        return Err(error.into());
    }
    let members = client.members().list().wait()?;
    match ctl.style.format {
        Format::Json | Format::Protobuf => write_message(ctl, out, &members, None),
        Format::Fields => write_fields(ctl, out, &members),
        format => {
            let titles = ["ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER"];
            Ok(table::write(out, format, &titles, &members.iter().map(row).collect::<Vec<_>>())?)
        }
    }
}

fn add(ctl: &Ctl, name: &str, urls: &[String], is_learner: bool, out: &mut Out) -> Result {
    let others = members_before_change(ctl)?;
    let members = ctl.client()?.members();
    let added = if is_learner { members.add_learner(urls).wait()? } else { members.add(urls).wait()? };
    if ctl.style.has_messages() {
        return write_message(ctl, out, &others, Some(&added));
    }
    write_change(ctl, out, added.id, if is_learner { "added as learner to" } else { "added to" })?;
    // The new member has to be started with these variables.
    let mut cluster: Vec<String> = urls.iter().map(|url| format!("{name}={url}")).collect();
    for member in &others {
        cluster.extend(member.peer_urls.iter().map(|url| format!("{}={url}", member.name)));
    }
    writeln!(out, "\nETCD_NAME={}", quoted(name))?;
    writeln!(out, "ETCD_INITIAL_CLUSTER={}", quoted(cluster.join(",")))?;
    writeln!(out, "ETCD_INITIAL_ADVERTISE_PEER_URLS={}", quoted(urls.join(",")))?;
    Ok(writeln!(out, "ETCD_INITIAL_CLUSTER_STATE=\"existing\"")?)
}

/// Adding or removing a member can take away the quorum or the endpoint, so what the output needs is fetched first.
fn members_before_change(ctl: &Ctl) -> Result<Vec<Member>> {
    let members = ctl.client()?.members().list().wait()?;
    ctl.header();
    Ok(members)
}

fn write_change(ctl: &Ctl, out: &mut Out, id: u64, change: &str) -> Result {
    Ok(writeln!(out, "Member {id:16x} {change} cluster {:16x}", ctl.header().cluster_id)?)
}

fn write_message(ctl: &Ctl, out: &mut Out, members: &[Member], added: Option<&Member>) -> Result {
    let header = ctl.header();
    let header = Message::new()
        .always("cluster_id", 1, id_value(ctl, header.cluster_id))
        .always("member_id", 2, id_value(ctl, header.member_id))
        .field("raft_term", 4, header.raft_term);
    let all = Value::list(members.iter().chain(added).map(|member| message(ctl, member)));
    let response = Message::new()
        .field("header", 1, header)
        .field("member", 2, added.map(|member| message(ctl, member)))
        .field("members", if added.is_some() { 3 } else { 2 }, all);
    Ok(ctl.style.write(out, &response)?)
}

fn id_value(ctl: &Ctl, id: u64) -> Value<'static> {
    if ctl.style.is_hex { Value::Hexadecimal(id) } else { Value::Unsigned(id) }
}

fn message<'a>(ctl: &Ctl, member: &'a Member) -> Message<'a> {
    Message::new()
        .always("ID", 1, id_value(ctl, member.id))
        .field("name", 2, &member.name)
        .field("peerURLs", 3, &member.peer_urls)
        .field("clientURLs", 4, &member.client_urls)
        .field("isLearner", 5, member.is_learner)
}

fn write_fields(ctl: &Ctl, out: &mut Out, members: &[Member]) -> Result {
    let mut fields = ctl.style.fields(out);
    fields.header(Header { revision: 0, ..ctl.header() })?;
    for member in members {
        fields.id("ID", member.id)?;
        fields.quoted("Name", &member.name)?;
        member.peer_urls.iter().try_for_each(|url| fields.quoted("PeerURL", url))?;
        member.client_urls.iter().try_for_each(|url| fields.quoted("ClientURL", url))?;
        fields.plain("IsLearner", member.is_learner)?;
        fields.gap()?;
    }
    Ok(())
}

fn row(member: &Member) -> Vec<String> {
    vec![
        format!("{:x}", member.id),
        String::from(if member.name.is_empty() { "unstarted" } else { "started" }),
        member.name.clone(),
        member.peer_urls.join(","),
        member.client_urls.join(","),
        member.is_learner.to_string(),
    ]
}
