//! Maintenance of a cluster: status, hash, defragmentation, leadership, downgrades, snapshots and alarms.

use std::ffi::{CString, c_char, c_void};
use std::ptr;

use super::member_status;
use super::member_status::{etcd_member_status, id_text};
use crate::api::admin::raw::Alarm;
use crate::api::admin::{Downgrade, KvHash};
use crate::api::raw::memory::{self, SmallAllocations};
use crate::api::raw::{Error, Kind, Result};
use crate::api::{Call, Client};
use crate::capi::border::context::etcd_context;
use crate::capi::border::error::etcd_error;
use crate::capi::border::future::etcd_future;
use crate::capi::border::{call, future, guard};
use crate::capi::client::etcd_client;
use crate::capi::kv::arguments::{ETCD_ALARM_CORRUPT, ETCD_ALARM_NONE, ETCD_ALARM_NOSPACE, etcd_alarm_type};
use crate::capi::status::etcd_status;
use crate::ffi::handle::Handle;
use crate::ffi::{handle, out, strings};

/// Called after each chunk of a snapshot, on the thread that saves it. `received` and `remaining` are bytes, and add up
/// to the size of the file. To stop, cancel the context. Blocking calls return ETCD_ERR_WOULD_DEADLOCK. The callback must
/// not throw or longjmp. If it forks, the child must exec or _exit instead of returning.
pub type etcd_snapshot_fn = Option<unsafe extern "C" fn(user_data: *mut c_void, received: u64, remaining: u64)>;

/// Gets what one member reports about itself. This needs no quorum. If `status` is not NULL, the caller frees it with
/// etcd_member_status_free. Like all maintenance calls, it speaks v3, and may be called from any thread.
///
/// `endpoint` is the member's URL, or NULL for the first endpoint that responds. A URL that is not among the client's
/// endpoints receives the client's credentials only if the server there demands a user, and not in plain text if all
/// the client's endpoints are encrypted.
///
/// A call that names a member does not fail over. Name only servers that you trust with the credentials.
///
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL, or endpoint is not one URL.
/// ETCD_ERR_API: etcd refused the request, as with ETCD_API_PERMISSION_DENIED.
/// ETCD_ERR_CONNECT, ETCD_ERR_DNS, ETCD_ERR_TLS, ETCD_ERR_IO, ETCD_ERR_TIMEOUT, ETCD_ERR_HTTP_STATUS,
/// ETCD_ERR_NO_LEADER: the given endpoint failed.
/// ETCD_ERR_CLUSTER: no endpoint was given, and none responded.
/// ETCD_ERR_API_NOT_SERVED, ETCD_ERR_INVALID_RESPONSE, ETCD_ERR_TOO_LARGE, ETCD_ERR_CANCELED,
/// ETCD_ERR_DEADLINE_EXCEEDED, ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC,
/// ETCD_ERR_NO_MEMORY, ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_maintenance_status(
    client: *mut etcd_client,
    context: *const etcd_context,
    endpoint: *const c_char,
    status: *mut *mut etcd_member_status,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(status, ptr::null_mut());
    let prepare = |client: &Client| Ok(client.maintenance().status(strings::optional_text("endpoint", endpoint)?));
    call::blocking(client, context, error, prepare, |reported, _| {
        out::put_with(status, || member_status::give(reported))
    })
}

/// Starts etcd_maintenance_status asynchronously; see etcd_kv_get_async. Take the result with
/// etcd_future_take_member_status.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_maintenance_status_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    endpoint: *const c_char,
) -> *mut etcd_future {
    call::future(client, context, |client| {
        Ok(client.maintenance().status(strings::optional_text("endpoint", endpoint)?))
    })
}

/// Like etcd_future_take_response, for etcd_maintenance_status_async. `status` may be NULL; otherwise the caller frees
/// it with etcd_member_status_free.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_member_status(
    future: *mut etcd_future,
    status: *mut *mut etcd_member_status,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(status, ptr::null_mut());
    future::take(future, Some(Kind::MemberStatus), error, |value, _| {
        out::put_with(status, || member_status::give(value.into_object()?))
    })
}

/// Rewrites one member's database, which returns the space that compaction has freed to the file system. The member
/// serves nothing meanwhile, so defragment one at a time. A NULL context means no deadline, and the header timeout
/// does not apply. The call fails when the server has not answered a ping within 5 s; a proxy for HTTP/2 answers in its
/// place. etcd carries on if the call ends. Requires the role root while authentication is enabled. A call with a token
/// and no deadline first sends a read, and fails if that has no answer within 30 s: the member may be cut off.
///
/// Keep etcd's --grpc-keepalive-min-time at its default of 5 s or below. Otherwise etcd closes the connection when the
/// client pings it during a long defragmentation.
///
/// Statuses and `endpoint` as for etcd_maintenance_status.
/// ETCD_ERR_INVALID_ARGUMENT: also if endpoint is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_maintenance_defragment(
    client: *mut etcd_client,
    context: *const etcd_context,
    endpoint: *const c_char,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::blocking(
        client,
        context,
        error,
        |client| Ok(client.maintenance().defragment(strings::text("endpoint", endpoint)?)),
        call::no_value,
    )
}

/// Starts etcd_maintenance_defragment asynchronously; see etcd_kv_get_async. Take the status with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_maintenance_defragment_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    endpoint: *const c_char,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.maintenance().defragment(strings::text("endpoint", endpoint)?)))
}

unsafe fn put_hash(hashed: KvHash, hash: *mut u32, hash_revision: *mut i64, compact_revision: *mut i64) {
    out::put(hash, hashed.hash);
    out::put(hash_revision, hashed.revision);
    out::put(compact_revision, hashed.compact_revision);
}

/// Hashes one member's keys and their history up to `revision`; 0 means the newest. `hash_revision` receives the
/// revision that was hashed, and `compact_revision` that of the last compaction, or -1 if there was none. Members that
/// agree on both revisions but not on `hash` have different data. Each output may be NULL, and is 0 after a failure.
/// Requires the role root while authentication is enabled.
///
/// Statuses and `endpoint` as for etcd_maintenance_status.
/// ETCD_ERR_INVALID_ARGUMENT: also if revision is negative.
/// ETCD_ERR_API: also ETCD_API_COMPACTED and ETCD_API_FUTURE_REVISION.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_maintenance_hash_kv(
    client: *mut etcd_client,
    context: *const etcd_context,
    endpoint: *const c_char,
    revision: i64,
    hash: *mut u32,
    hash_revision: *mut i64,
    compact_revision: *mut i64,
    error: *mut *mut etcd_error,
) -> etcd_status {
    put_hash(KvHash::default(), hash, hash_revision, compact_revision);
    let prepare =
        |client: &Client| Ok(client.maintenance().hash_kv(strings::optional_text("endpoint", endpoint)?, revision));
    call::blocking(client, context, error, prepare, |hashed, _| {
        put_hash(hashed, hash, hash_revision, compact_revision);
        Ok(())
    })
}

/// Starts etcd_maintenance_hash_kv asynchronously; see etcd_kv_get_async. Take the result with etcd_future_take_hash.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_maintenance_hash_kv_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    endpoint: *const c_char,
    revision: i64,
) -> *mut etcd_future {
    call::future(client, context, |client| {
        Ok(client.maintenance().hash_kv(strings::optional_text("endpoint", endpoint)?, revision))
    })
}

/// Like etcd_future_take_response, for etcd_maintenance_hash_kv_async. Each output may be NULL, and is 0 after a
/// failure.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_hash(
    future: *mut etcd_future,
    hash: *mut u32,
    hash_revision: *mut i64,
    compact_revision: *mut i64,
    error: *mut *mut etcd_error,
) -> etcd_status {
    put_hash(KvHash::default(), hash, hash_revision, compact_revision);
    future::take(future, Some(Kind::Hash), error, |value, _| {
        put_hash(value.into_object()?, hash, hash_revision, compact_revision);
        Ok(())
    })
}

/// Makes a member the leader, and returns when it leads. Only the current leader can do that: the call looks for it
/// among the client's endpoints, then at the URLs that the members advertise. Naming the current leader succeeds.
///
/// Statuses as for etcd_maintenance_status.
/// ETCD_ERR_INVALID_ARGUMENT: client or member_id is NULL, or the id is not hexadecimal.
/// ETCD_ERR_API: ETCD_API_BAD_LEADER_TRANSFEREE for a learner or an unknown id; ETCD_API_NOT_LEADER during an election.
/// ETCD_ERR_CLUSTER: the leader was not reached.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_maintenance_move_leader(
    client: *mut etcd_client,
    context: *const etcd_context,
    member_id: *const c_char,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::blocking(
        client,
        context,
        error,
        |client| Ok(client.maintenance().move_leader_hex(strings::text("member_id", member_id)?)),
        call::no_value,
    )
}

/// Starts etcd_maintenance_move_leader asynchronously; see etcd_kv_get_async. Take the status with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_maintenance_move_leader_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    member_id: *const c_char,
) -> *mut etcd_future {
    call::future(client, context, |client| {
        Ok(client.maintenance().move_leader_hex(strings::text("member_id", member_id)?))
    })
}

/// A step of a downgrade: ETCD_DOWNGRADE_VALIDATE, ETCD_DOWNGRADE_ENABLE or ETCD_DOWNGRADE_CANCEL.
pub type etcd_downgrade_action = i32;

/// Only checks that the cluster can be downgraded to the version.
pub const ETCD_DOWNGRADE_VALIDATE: etcd_downgrade_action = 0;
/// Lowers the cluster's version, so that its members can be replaced by older ones, one at a time.
pub const ETCD_DOWNGRADE_ENABLE: etcd_downgrade_action = 1;
/// Gives up a downgrade. Since 3.6, etcd reports success also if there was none, or if it could not cancel it: check
/// with etcd_member_status_is_downgrading.
pub const ETCD_DOWNGRADE_CANCEL: etcd_downgrade_action = 2;

unsafe fn downgrade(client: &Client, action: etcd_downgrade_action, version: *const c_char) -> Result<Call<String>> {
    let step = match action {
        ETCD_DOWNGRADE_VALIDATE => Downgrade::Validate(strings::owned_text("version", version)?),
        ETCD_DOWNGRADE_ENABLE => Downgrade::Enable(strings::owned_text("version", version)?),
        ETCD_DOWNGRADE_CANCEL => Downgrade::Cancel,
        _ => return Err(Error::invalid_argument("action", format_args!("{action} is not one of the constants"))),
    };
    Ok(client.maintenance().downgrade(step))
}

/// Checks, starts or cancels a downgrade of the cluster to `version`, which is the previous minor version, such as
/// "3.6". ETCD_DOWNGRADE_CANCEL ignores `version`. This needs a quorum, etcd 3.5, and the role root while authentication
/// is enabled. If `cluster_version` is not NULL, it receives the cluster's version, which the caller frees with
/// etcd_string_free.
///
/// etcd 3.5 starts or cancels a downgrade but never confirms it: the call then fails with ETCD_MAYBE_APPLIED.
///
/// Statuses as for etcd_maintenance_status.
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL, action is unknown, or version is NULL where it is needed.
/// ETCD_ERR_API: also ETCD_API_DOWNGRADE_VERSION_FORMAT, ETCD_API_DOWNGRADE_TARGET_VERSION,
/// ETCD_API_DOWNGRADE_IN_PROCESS, ETCD_API_NO_INFLIGHT_DOWNGRADE and ETCD_API_CLUSTER_VERSION_UNAVAILABLE.
/// ETCD_ERR_UNSUPPORTED: a downgrade to 3.3 was to start in a cluster of version 3.4, whose members on 3.4 would crash.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_maintenance_downgrade(
    client: *mut etcd_client,
    context: *const etcd_context,
    action: etcd_downgrade_action,
    version: *const c_char,
    cluster_version: *mut *mut c_char,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(cluster_version, ptr::null_mut());
    let prepare = |client: &Client| downgrade(client, action, version);
    call::blocking(client, context, error, prepare, |version, _| {
        out::put_with(cluster_version, || strings::large_c_string(&version, "a version").map(strings::give))
    })
}

/// Starts etcd_maintenance_downgrade asynchronously; see etcd_kv_get_async. Take the result with
/// etcd_future_take_string.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_maintenance_downgrade_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    action: etcd_downgrade_action,
    version: *const c_char,
) -> *mut etcd_future {
    call::future(client, context, |client| downgrade(client, action, version))
}

/// Saves one member's database in the file `path`, for `etcdutl snapshot restore`. The namespace does not apply. Memory
/// use does not grow with the database. A NULL context means no deadline, and the header timeout does not apply. The call
/// fails when the server has not answered a ping within 5 s, or has sent no data for 2 minutes. `progress` may be NULL.
/// Requires the role root while authentication is enabled. The token is checked as by etcd_maintenance_defragment.
///
/// The snapshot is written beside `path` with mode 0600, checked against etcd's digest, flushed to the disk, and then
/// renamed to `path`. After a failure `path` is as it was. Only a process that dies meanwhile leaves the temporary
/// file, etcd-snapshot-NUMBER.part.
///
/// Statuses and `endpoint` as for etcd_maintenance_status.
/// ETCD_ERR_INVALID_ARGUMENT: also if endpoint or path is NULL, path is a directory or device, or no file can be created
/// beside it.
/// ETCD_ERR_IO: also if the file cannot be written, as on a full disk.
/// ETCD_ERR_INVALID_RESPONSE: the digest is missing or wrong.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_maintenance_snapshot(
    client: *mut etcd_client,
    context: *const etcd_context,
    endpoint: *const c_char,
    path: *const c_char,
    progress: etcd_snapshot_fn,
    user_data: *mut c_void,
    error: *mut *mut etcd_error,
) -> etcd_status {
    let on_progress = |received, remaining| {
        if let Some(progress) = progress {
            // SAFETY: the application passed the function with this user data, and its call has not returned.
            unsafe { progress(user_data, received, remaining) };
        }
    };
    call::direct(client, context, error, |client, context| {
        let endpoint = strings::text("endpoint", endpoint)?;
        client.maintenance().save_snapshot(endpoint, strings::text("path", path)?, context, on_progress)
    })
}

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
    let prepare = |client: &Client| Ok(client.maintenance().alarms());
    call::blocking(client, context, error, prepare, |raised, _| out::put_with(alarms, || give(&raised)))
}

/// Starts etcd_maintenance_alarms asynchronously; see etcd_kv_get_async. Take the result with etcd_future_take_alarms.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_maintenance_alarms_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.maintenance().alarms()))
}

/// Like etcd_future_take_response, for etcd_maintenance_alarms_async. `alarms` may be NULL; otherwise the caller frees
/// it with etcd_alarms_free.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_alarms(
    future: *mut etcd_future,
    alarms: *mut *mut etcd_alarms,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(alarms, ptr::null_mut());
    future::take(future, Some(Kind::Alarms), error, |value, _| {
        out::put_with(alarms, || give(&value.into_object::<Vec<_>>()?))
    })
}

unsafe fn disarm(client: &Client, member_id: *const c_char, alarm: etcd_alarm_type) -> Result<Call<()>> {
    let member_id = strings::optional_text("member_id", member_id)?;
    let kind = match alarm {
        ETCD_ALARM_NONE => None,
        ETCD_ALARM_NOSPACE | ETCD_ALARM_CORRUPT => Some(alarm),
        _ => return Err(Error::invalid_argument("alarm", format_args!("{alarm} is not one of the constants"))),
    };
    Ok(client.maintenance().disarm_hex(member_id, kind))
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
    call::blocking(client, context, error, |client| disarm(client, member_id, alarm), call::no_value)
}

/// Starts etcd_maintenance_disarm asynchronously; see etcd_kv_get_async. Take the status with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_maintenance_disarm_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    member_id: *const c_char,
    alarm: etcd_alarm_type,
) -> *mut etcd_future {
    call::future(client, context, |client| disarm(client, member_id, alarm))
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
