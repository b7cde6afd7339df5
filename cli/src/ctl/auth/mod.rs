//! The commands for authentication, users and roles.

pub mod role;
pub mod user;

use std::io::Write;

use etcd_client::{ErrorKind, Outcome};

use super::Ctl;
use super::failure::Result;
use super::line::commands::Auth;
use super::output::Format;
use super::output::quoting::quoted;
use crate::output::Out;

const HTTP_CONFLICT: u16 = 409;

pub fn run(ctl: &Ctl, command: Auth, out: &mut Out) -> Result {
    let auth = ctl.client()?.auth();
    match command {
        Auth::Enable => {
            unless_done(auth.enable().wait(), || auth.is_enabled().wait())?;
            writeln!(out, "Authentication Enabled")?;
        }
        Auth::Disable => {
            unless_done(auth.disable().wait(), || Ok(!auth.is_enabled().wait()?))?;
            writeln!(out, "Authentication Disabled")?;
        }
        Auth::Status => status(ctl, out)?,
    }
    Ok(())
}

/// The library refuses a change that was made already, as v2 does. etcdctl repeats it.
fn unless_done(change: etcd_client::Result<()>, is_done: impl FnOnce() -> etcd_client::Result<bool>) -> Result {
    let Err(error) = change else { return Ok(()) };
    let is_conflict = error.http_status() == Some(HTTP_CONFLICT) && error.outcome() == Outcome::NotApplied;
    if is_conflict && is_done().unwrap_or(false) { Ok(()) } else { Err(error.into()) }
}

fn status(ctl: &Ctl, out: &mut Out) -> Result {
    let auth = ctl.client()?.auth();
    let is_enabled = auth.is_enabled().wait()?;
    let revision = match auth.revision().wait() {
        // etcd 3.4 does not tell it.
        Err(error) if error.kind() == ErrorKind::Unsupported => None,
        revision => Some(revision?),
    };
    if ctl.style.has_messages() {
        let response = ctl.header().response().field("enabled", 2, is_enabled);
        return Ok(ctl.style.write(out, &response.field("authRevision", 3, revision.unwrap_or(0)))?);
    }
    writeln!(out, "Authentication Status: {is_enabled}")?;
    if let Some(revision) = revision {
        writeln!(out, "AuthRevision: {revision}")?;
    }
    Ok(())
}

/// A list of users or of roles, with its names in the formats json and fields.
struct Names(&'static str, &'static str);

const USERS: Names = Names("users", "Users");
const ROLES: Names = Names("roles", "Roles");

fn write_names(ctl: &Ctl, out: &mut Out, Names(json_name, field_name): Names, names: Vec<String>) -> Result {
    match ctl.style.format {
        Format::Json | Format::Protobuf => {
            ctl.style.write(out, &ctl.header().response().field(json_name, 2, &names))?
        }
        Format::Fields => {
            ctl.style.fields(out).header(ctl.header())?;
            write!(out, "\"{field_name}\" :")?;
            names.iter().try_for_each(|name| write!(out, " {}", quoted(name)))?;
            writeln!(out)?;
        }
        Format::Simple | Format::Table => names.iter().try_for_each(|name| writeln!(out, "{name}"))?,
    }
    Ok(())
}
