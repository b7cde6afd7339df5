//! The role commands.

use std::io::Write;

use etcd_client::ApiCode;
use etcd_client::admin::{KeyRange, Permission, RangePermission};

use super::{ROLES, write_names};
use crate::ctl::Ctl;
use crate::ctl::failure::{Failure, Result};
use crate::ctl::line::commands::Role;
use crate::ctl::output::Format;
use crate::ctl::output::message::{Message, Value};
use crate::output::Out;

/// etcd gives this role every permission, whether or not it was added. The library counts it as always there.
const ROOT: &str = "root";

pub fn run(ctl: &Ctl, command: Role, out: &mut Out) -> Result {
    let roles = || ctl.client().map(|client| client.roles());
    match &command {
        Role::Add { role } => {
            // For root, only the connection and the user's rights are checked.
            if role == ROOT {
                _ = roles()?.list().wait()?
            } else {
                roles()?.add(filled(role)?).wait()?
            }
            ctl.write_done(out, format_args!("Role {role} created"))
        }
        Role::Delete { role } => {
            roles()?.remove(filled(role)?).wait()?;
            ctl.write_done(out, format_args!("Role {role} deleted"))
        }
        Role::Get { role } => write(ctl, out, filled(role)?),
        Role::List => write_names(ctl, out, ROLES, roles()?.list().wait()?),
        Role::GrantPermission { role, permission, keys } => {
            let range = keys.chosen()?;
            unless_root(role, roles()?.grant_range(filled(role)?, range, *permission).wait())?;
            ctl.write_done(out, format_args!("Role {role} updated"))
        }
        Role::RevokePermission { role, keys } => {
            let range = keys.chosen()?;
            roles()?.revoke_range(filled(role)?, range).wait()?;
            let kind = if matches!(range, KeyRange::Key(_)) { "key" } else { "range" };
            let bounds = bounds(keys.key.as_encoded_bytes(), &range.range_end()?);
            ctl.write_done(out, format_args!("Permission of {kind} {bounds} is revoked from role {role}"))
        }
    }
}

fn filled(role: &str) -> Result<&str> {
    if role.is_empty() { Err(Failure::as_from_etcd(ApiCode::ROLE_EMPTY)) } else { Ok(role) }
}

fn unless_root<T: Default>(role: &str, result: etcd_client::Result<T>) -> Result<T> {
    match result {
        Err(error) if role == ROOT && error.is_role_not_found() => Ok(T::default()),
        result => Ok(result?),
    }
}

/// As in "a", "[a, b)" and "[a, <open ended>".
fn bounds(key: &[u8], end: &[u8]) -> String {
    let key = String::from_utf8_lossy(key.strip_prefix(b"\0").filter(|rest| rest.is_empty()).unwrap_or(key));
    match end {
        [] => key.into_owned(),
        [0] => format!("[{key}, <open ended>"),
        _ => format!("[{key}, {})", String::from_utf8_lossy(end)),
    }
}

/// Its number and its name in etcd's messages.
fn etcd_type(permission: Permission) -> (u64, &'static str) {
    match permission {
        Permission::Read => (0, "READ"),
        Permission::Write => (1, "WRITE"),
        Permission::ReadWrite => (2, "READWRITE"),
    }
}

pub fn write(ctl: &Ctl, out: &mut Out, role: &str) -> Result {
    let ranges = unless_root(role, ctl.client()?.roles().ranges(role).wait())?;
    match ctl.style.format {
        Format::Json | Format::Protobuf => {
            let permissions = ranges.iter().map(|range| {
                let message = Message::new().field("permType", 1, etcd_type(range.permission).0);
                message.field("key", 2, &range.key).field("range_end", 3, &range.range_end)
            });
            ctl.style.write(out, &ctl.header().response().field("perm", 2, Value::list(permissions)))?;
        }
        Format::Fields => {
            let mut fields = ctl.style.fields(out);
            fields.header(ctl.header())?;
            for range in &ranges {
                fields.plain("PermType", format_args!(" {}", etcd_type(range.permission).1))?;
                fields.quoted("Key", &range.key)?;
                fields.quoted("RangeEnd", &range.range_end)?;
            }
        }
        _ if role == ROOT => writeln!(out, "Role root\nKV Read:\n\t[, <open ended>\nKV Write:\n\t[, <open ended>")?,
        _ => {
            writeln!(out, "Role {role}\nKV Read:")?;
            write_ranges(out, &ranges, Permission::Write)?;
            writeln!(out, "KV Write:")?;
            write_ranges(out, &ranges, Permission::Read)?;
        }
    }
    Ok(())
}

fn write_ranges(out: &mut Out, ranges: &[RangePermission], excluded: Permission) -> Result {
    for RangePermission { key, range_end, .. } in ranges.iter().filter(|range| range.permission != excluded) {
        write!(out, "\t{}", bounds(key, range_end))?;
        if range_end != &[0] && *range_end == KeyRange::Prefix(key).range_end()? {
            write!(out, " (prefix {})", String::from_utf8_lossy(key))?;
        }
        writeln!(out)?;
    }
    Ok(())
}
