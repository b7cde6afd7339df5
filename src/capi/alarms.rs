//! The alarms of a cluster.

use std::ffi::{CString, c_char};
use std::ptr;

use super::client::etcd_client;
use super::context::etcd_context;
use super::error::etcd_error;
use super::kv_constants::{ETCD_ALARM_CORRUPT, ETCD_ALARM_NONE, ETCD_ALARM_NOSPACE, etcd_alarm_type};
use super::member_status::id_text;
use super::status::etcd_status;
use super::{call, guard};
use crate::client::call::Call;
use crate::client::dispatcher::Dispatcher;
use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::common::memory::SmallAllocations;
use crate::ffi::handle::Handle;
use crate::ffi::{handle, out, strings};
use crate::types::maintenance::Alarm;

/// A list of raised alarms. Immutable: any number of threads may read it.
pub struct etcd_alarms {
    _opaque: [u8; 0],
}

pub struct AlarmText {
    member_id: CString,
    kind: etcd_alarm_type,
}

impl Handle for etcd_alarms {
    type Value = Vec<AlarmText>;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x6561_6c61_726d_7331;
}

fn give(alarms: &[Alarm]) -> Result<*mut etcd_alarms> {
    let (what, mut allocations) = ("a list of alarms", SmallAllocations::default());
    let mut texts = memory::vec_with_capacity(alarms.len(), what)?;
    for alarm in alarms {
        let member_id = id_text(alarm.member_id);
        allocations.add(member_id.count_bytes(), what)?;
        texts.push(AlarmText { member_id, kind: alarm.kind });
    }
    Ok(handle::give(texts))
}

/// Lists the raised alarms of all members. This needs a quorum. If `alarms` is not NULL, the caller frees the list with
/// etcd_alarms_free.
///
/// Statuses as for etcd_maintenance_status.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_maintenance_alarms(
    client: *mut etcd_client,
    context: *const etcd_context,
    alarms: *mut *mut etcd_alarms,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(alarms, ptr::null_mut());
    call::run(
        client,
        context,
        error,
        |_| Ok(Call::read(Dispatcher::alarms)),
        |raised, _| out::put_with(alarms, || give(&raised)),
    )
}

/// Disarms alarms. A NULL member_id means every member, and ETCD_ALARM_NONE every type. It is no error if none matches.
/// etcd raises an alarm again while its cause remains. Alarms are disarmed one by one: a failure after the first has
/// the outcome ETCD_MAYBE_APPLIED.
///
/// Statuses as for etcd_maintenance_status.
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL, member_id is not hexadecimal, or alarm is unknown.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_maintenance_disarm(
    client: *mut etcd_client,
    context: *const etcd_context,
    member_id: *const c_char,
    alarm: etcd_alarm_type,
    error: *mut *mut etcd_error,
) -> etcd_status {
    let prepare = |_| {
        let member_id = strings::optional_text("member_id", member_id)?.map(str::to_owned);
        let kind = match alarm {
            ETCD_ALARM_NONE => None,
            ETCD_ALARM_NOSPACE | ETCD_ALARM_CORRUPT => Some(alarm),
            _ => return Err(Error::invalid_argument("alarm", format_args!("{alarm} is not one of the constants"))),
        };
        Ok(Call::write(move |dispatcher| dispatcher.disarm(member_id, kind)))
    };
    call::run(client, context, error, prepare, call::no_value)
}

/// Returns the number of alarms, or 0 if alarms is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_alarms_len(alarms: *const etcd_alarms) -> usize {
    handle::borrow(alarms).map_or(0, Vec::len)
}

/// Returns the hexadecimal id of the member that raised an alarm, or NULL if index is out of range or alarms is NULL.
/// The string is borrowed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_alarms_member_id(alarms: *const etcd_alarms, index: usize) -> *const c_char {
    handle::borrow(alarms).and_then(|list| list.get(index)).map_or(ptr::null(), |alarm| alarm.member_id.as_ptr())
}

/// Returns the type of an alarm, or ETCD_ALARM_NONE if index is out of range or alarms is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_alarms_type(alarms: *const etcd_alarms, index: usize) -> etcd_alarm_type {
    handle::borrow(alarms).and_then(|list| list.get(index)).map_or(ETCD_ALARM_NONE, |alarm| alarm.kind)
}

/// Frees a list of alarms. NULL is ignored. May be called from any thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_alarms_free(alarms: *mut etcd_alarms) {
    guard::free(alarms)
}
