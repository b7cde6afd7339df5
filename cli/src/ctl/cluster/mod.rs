//! The commands that manage the cluster. This file has `alarm` and `downgrade`.

pub mod database;
pub mod endpoint;
pub mod member;

use std::io::Write;

use etcd_client::admin;

use super::Ctl;
use super::failure::{Failure, Result};
use super::line::commands::{Alarm, Downgrade};
use super::output::Format;
use super::output::message::{Message, Value};
use crate::output::Out;
use crate::output::text::alarm_name;

pub fn alarms(ctl: &Ctl, command: Alarm, out: &mut Out) -> Result {
    let maintenance = ctl.client()?.maintenance();
    let alarms = maintenance.alarms().wait()?;
    if matches!(command, Alarm::Disarm) {
        // One by one, so that the output names exactly those that were disarmed.
        for alarm in &alarms {
            maintenance.disarm(Some(alarm.member_id), Some(alarm.kind)).wait()?;
        }
    }
    match ctl.style.format {
        Format::Json | Format::Protobuf => {
            let message = |alarm: &admin::Alarm| {
                Message::new().field("memberID", 1, alarm.member_id).field("alarm", 2, i64::from(i32::from(alarm.kind)))
            };
            ctl.style
                .write(out, &ctl.header().response().field("alarms", 2, Value::list(alarms.iter().map(message))))?;
        }
        Format::Fields => {
            let mut fields = ctl.style.fields(out);
            fields.header(ctl.header())?;
            for alarm in &alarms {
                fields.id("MemberID", alarm.member_id)?;
                fields.plain("AlarmType", alarm_name(alarm.kind))?;
                fields.gap()?;
            }
        }
        Format::Simple | Format::Table => {
            for alarm in &alarms {
                writeln!(out, "memberID:{} alarm:{}", alarm.member_id, alarm_name(alarm.kind))?;
            }
        }
    }
    Ok(())
}

pub fn downgrade(ctl: &Ctl, command: Downgrade, out: &mut Out) -> Result {
    let (name, step) = match command {
        Downgrade::Validate { version } | Downgrade::Enable { version } if version.is_empty() => {
            return Err(Failure::arguments("a downgrade needs a VERSION, such as 3.6"));
        }
        Downgrade::Validate { version } => ("validate", admin::Downgrade::Validate(version)),
        Downgrade::Enable { version } => ("enable", admin::Downgrade::Enable(version)),
        Downgrade::Cancel => ("cancel", admin::Downgrade::Cancel),
    };
    let version = ctl.client()?.maintenance().downgrade(step).wait()?;
    match ctl.style.format {
        Format::Json | Format::Protobuf => {
            ctl.style.write(out, &ctl.header().response().field("version", 2, &version))?
        }
        Format::Fields => {
            ctl.style.fields(out).header(ctl.header())?;
            ctl.style.fields(out).quoted("Version", &version)?;
        }
        Format::Simple | Format::Table => writeln!(out, "Downgrade {name} success, cluster version {version}")?,
    }
    Ok(())
}
