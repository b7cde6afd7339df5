//! The lease commands.

use std::io::Write;
use std::thread;
use std::time::Duration;

use etcd_client::ApiCode;

use crate::ctl::Ctl;
use crate::ctl::failure::{Code, Failure, Result, is_outage, warn};
use crate::ctl::line::commands::Lease;
use crate::ctl::output::Format;
use crate::ctl::output::message::{Message, NO_TAG, Value};
use crate::output::Out;

const RETRY_PAUSE: Duration = Duration::from_millis(500);

pub fn run(ctl: &Ctl, command: Lease, out: &mut Out) -> Result {
    let leases = ctl.client()?.leases();
    match command {
        Lease::Grant { seconds } => {
            let lease = leases.grant(super::ttl(seconds)).wait()?;
            write_ttl(ctl, out, lease.id, lease.ttl, true)
        }
        Lease::Revoke { id } => {
            leases.revoke(id).wait()?;
            ctl.write_done(out, format_args!("lease {id:016x} revoked"))
        }
        Lease::Timetolive { id, keys } => time_to_live(ctl, id, keys, out),
        Lease::List => list(ctl, out),
        Lease::KeepAlive { id, once: true } => {
            let lease = leases.keep_alive(id).wait().map_err(Failure::with(Code::BAD_CONNECTION))?;
            write_ttl(ctl, out, id, lease.ttl, false)
        }
        Lease::KeepAlive { id, once: false } => keep_renewing(ctl, id, out),
    }
}

/// In the JSON of these commands, the header's fields are not an object of their own.
fn response<'a>(ctl: &Ctl) -> Message<'a> {
    Message::new().field("header", 1, Value::Embedded(ctl.header().message()))
}

fn write_ttl(ctl: &Ctl, out: &mut Out, id: i64, ttl: Duration, is_grant: bool) -> Result {
    let seconds = ttl.as_secs();
    match ctl.style.format {
        Format::Json | Format::Protobuf => {
            let message = response(ctl).field("ID", 2, id).field("TTL", 3, seconds);
            ctl.style.write(out, &if is_grant { message.always("Error", NO_TAG, "") } else { message })?;
        }
        Format::Fields => {
            let mut fields = ctl.style.fields(out);
            fields.header(ctl.header())?;
            fields.lease("ID", id)?;
            fields.plain("TTL", seconds)?;
        }
        _ if is_grant => writeln!(out, "lease {id:016x} granted with TTL({seconds}s)")?,
        _ => writeln!(out, "lease {id:016x} keepalived with TTL({seconds})")?,
    }
    Ok(())
}

fn time_to_live(ctl: &Ctl, id: i64, with_keys: bool, out: &mut Out) -> Result {
    let leases = ctl.client()?.leases();
    let info = match if with_keys { leases.get_with_keys(id).wait() } else { leases.get(id).wait() } {
        Err(error) if error.api_code() == Some(ApiCode::LEASE_NOT_FOUND) => None,
        info => Some(info.map_err(Failure::with(Code::BAD_CONNECTION))?),
    };
    let left = info.as_ref().map_or(-1, |info| info.ttl.as_secs().cast_signed());
    let granted = info.as_ref().map_or(0, |info| info.granted_ttl.as_secs());
    let keys = info.as_ref().map(|info| info.keys.as_slice()).unwrap_or_default();
    match ctl.style.format {
        Format::Json | Format::Protobuf => {
            let message = response(ctl).always("id", 2, id).always("ttl", 3, left).always("granted-ttl", 4, granted);
            ctl.style.write(out, &message.always("keys", 5, Value::list(keys).or_null()))?;
        }
        Format::Fields => {
            let mut fields = ctl.style.fields(out);
            fields.header(ctl.header())?;
            fields.lease("ID", id)?;
            fields.plain("TTL", left)?;
            fields.plain("GrantedTTL", granted)?;
            keys.iter().try_for_each(|key| fields.quoted("Key", key))?;
        }
        _ if info.is_none() => writeln!(out, "lease {id:016x} already expired")?,
        _ => {
            write!(out, "lease {id:016x} granted with TTL({granted}s), remaining({left}s)")?;
            if with_keys {
                out.write_all(&[b", attached keys([", keys.join(&b' ').as_slice(), b"])"].concat())?;
            }
            writeln!(out)?;
        }
    }
    Ok(())
}

fn list(ctl: &Ctl, out: &mut Out) -> Result {
    let ids = ctl.client()?.leases().list().wait().map_err(Failure::with(Code::BAD_CONNECTION))?;
    match ctl.style.format {
        Format::Json | Format::Protobuf => {
            let leases = Value::list(ids.iter().map(|id| Message::new().field("id", 1, *id)));
            ctl.style.write(out, &response(ctl).always("leases", 2, leases))?;
        }
        Format::Fields => {
            let mut fields = ctl.style.fields(out);
            fields.header(ctl.header())?;
            ids.iter().try_for_each(|id| fields.lease("ID", *id))?;
        }
        _ => {
            writeln!(out, "found {} leases", ids.len())?;
            ids.iter().try_for_each(|id| writeln!(out, "{id:016x}"))?;
        }
    }
    Ok(())
}

/// Prints each renewal, which a session would not show. It tries again through an outage, since etcd extends leases after one.
fn keep_renewing(ctl: &Ctl, id: i64, out: &mut Out) -> Result {
    let mut interval = None;
    loop {
        let mut renewal = ctl.client()?.leases().keep_alive(id);
        // A short lease cannot wait for the usual timeout of a silent member.
        if let Some(interval) = interval {
            renewal = renewal.timeout(interval);
        }
        match renewal.wait() {
            Ok(lease) => {
                write_ttl(ctl, out, id, lease.ttl, false)?;
                out.flush()?;
                thread::sleep(*interval.insert(lease.ttl / 3));
            }
            Err(error) if error.api_code() == Some(ApiCode::LEASE_NOT_FOUND) => break,
            Err(error) if interval.is_some() && is_outage(&error) => {
                warn(&error);
                thread::sleep(RETRY_PAUSE);
            }
            Err(error) => return Err(Failure::with(Code::BAD_CONNECTION)(error)),
        }
    }
    if ctl.style.format == Format::Simple {
        writeln!(out, "lease {id:016x} expired or revoked.")?;
    }
    Ok(())
}
