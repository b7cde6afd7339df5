//! Lists and disarms the alarms of a cluster.

use super::Recipient;
use crate::common::error::{Effect, Outcome, Result};
use crate::common::memory;
use crate::net::grpc::message::encode;
use crate::types::maintenance::Alarm;
use crate::v3::messages::alarm_request::AlarmAction;
use crate::v3::messages::{AlarmRequest, AlarmResponse};
use crate::v3::method;

pub async fn list(cluster: &Recipient) -> Result<Vec<Alarm>> {
    let response: AlarmResponse = cluster.send(method::ALARM, encode(&AlarmRequest::default())?, Effect::Read).await?;
    let alarms = response.alarms.iter().map(|raised| Alarm { member_id: raised.member_id, kind: raised.alarm });
    memory::collect(alarms, "a list of alarms")
}

/// None matches every member or kind. etcd has no such wildcard, so the alarms are listed and disarmed one by one.
pub async fn disarm(cluster: &Recipient, member_id: Option<u64>, kind: Option<i32>) -> Result<()> {
    let mut alarms = match (member_id, kind) {
        (Some(member_id), Some(kind)) => vec![Alarm { member_id, kind }],
        _ => list(cluster).await?,
    };
    alarms
        .retain(|alarm| member_id.is_none_or(|id| id == alarm.member_id) && kind.is_none_or(|kind| kind == alarm.kind));
    let mut outcome = Outcome::NotApplied;
    for Alarm { member_id, kind } in alarms {
        let request = encode(&AlarmRequest { action: AlarmAction::Deactivate.into(), member_id, alarm: kind })?;
        let disarmed = cluster.send::<AlarmResponse>(method::ALARM, request, Effect::OneShotWrite).await;
        disarmed.map_err(|error| error.with_outcome(outcome))?;
        outcome = Outcome::MaybeApplied;
    }
    Ok(())
}
