//! Reads a large range page by page, at one revision. A page is a unary Range request, so a scan works on every
//! version of etcd, and can continue at any member.
//!
//! Main types: `Cursor` (the position of a scan) and `Window` (the part of the range that a request covers).
//!
//! Start reading at `cursor.rs`, which decides what to ask for and does no I/O. `v3/sizer` chooses the limit of a
//! request, `window.rs` its end, and this file sends it. `range_stream.rs` is a faster way to the pages of a very large range.

mod cursor;
#[cfg(test)]
mod cursor_tests;
mod range_stream;
mod window;

use std::time::Duration;

use self::cursor::contains;
pub use self::cursor::{Cursor, require_complete};
use super::endpoint_attempt::{AttemptError, EndpointAttempt, decode_error};
use super::kv::KvRequest;
use super::kv::decode::malformed;
use super::procedure::{Procedure, ProcedureFuture};
use super::refusal_code::RefusalCode;
use super::sizer::{Sizer, Transfer, scan_response_limit};
use super::wire::method;
use super::{Api, kv, refusal};
use crate::cluster::attempt::Failed;
use crate::cluster::policy::Policy;
use crate::common::error::{Effect, Error, Result};
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::rt::clock;
use crate::rt::context::within;
use crate::types::kv::KvCall;
use crate::types::kv::operation::{Action, Operation};
use crate::types::kv::range::{KeyRange, Namespace};
use crate::types::kv::response::KvResponse;
use crate::types::value::Value;

/// Who reads the pages.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reader {
    /// The application, which may drop each page before it asks for the next.
    Scan,
    /// It keeps all keys, and gives each request a timeout.
    State,
    /// It keeps all keys, and has one deadline for them.
    Listing,
}

impl Reader {
    /// What a page has of the time that is `left`. It should take a third of that.
    fn time_for_page(self, left: Option<Duration>) -> Option<Duration> {
        match self {
            Reader::Scan => left,
            // Pages then grow quickly also on a link with a long round trip.
            Reader::State => left.map(|left| left.saturating_mul(2)),
            Reader::Listing => None,
        }
    }
}

/// Returns None after the last page.
pub async fn next_page(api: &Api, cursor: &mut Cursor) -> Result<Option<KvResponse>> {
    kv::record_native_call(api);
    if !cursor.has_unreturned_keys() {
        let response = fetch(api, cursor, &api.config().namespace, Reader::Scan, &mut Transfer::default()).await;
        let is_incomplete = std::mem::take(&mut cursor.is_incomplete);
        cursor.hold(response.map_err(|error| if is_incomplete { cannot_finish(error.message()) } else { error })?);
    }
    cursor.take_page()
}

/// Like `next_page`, for a reader without a deadline that keeps all keys. Each request gets `timeout`, which doubles
/// whenever the link was too slow for it. So this ends with `DeadlineExceeded` only if nothing has arrived.
pub async fn next_keys_patiently(api: &Api, cursor: &mut Cursor, timeout: &mut Duration) -> Result<Option<KvResponse>> {
    // etcd may have needed all the time to build a large page. The first one is small.
    let mut may_retry = cursor.has_started();
    loop {
        let (api, mut transfer) = (api.with_context(within(None, Some(*timeout))), Transfer::default());
        match fetch(&api, cursor, &api.config().namespace, Reader::State, &mut transfer).await {
            Err(error) if error.status() != Status::DeadlineExceeded => return Err(error),
            Err(_) if transfer.arrived() > 0 => *timeout = timeout.saturating_mul(2),
            Err(_) if may_retry => may_retry = false,
            result => return result,
        }
    }
}

/// The same for a listing of the keys API, which has no namespace, and one deadline for all its keys.
pub async fn next_keys_of_listing(api: &Api, cursor: &mut Cursor) -> Result<Option<KvResponse>> {
    fetch(api, cursor, &Namespace::default(), Reader::Listing, &mut Transfer::default()).await
}

/// Leaves in `transfer` what has become of the last request.
async fn fetch(
    api: &Api,
    cursor: &mut Cursor,
    namespace: &Namespace,
    reader: Reader,
    transfer: &mut Transfer,
) -> Result<Option<KvResponse>> {
    loop {
        let started = clock::now();
        let left = api.caller.deadline(started).map(|deadline| deadline.saturating_duration_since(started));
        cursor.sizer.plan(reader.time_for_page(left));
        if cursor.should_stream() {
            let Some(keys) = Box::pin(range_stream::next(api, cursor, left)).await? else { continue };
            match cursor.accept_streamed(keys)? {
                Some(page) => return Ok(Some(page)),
                None => continue,
            }
        }
        let Some((range, mut query)) = cursor.request() else { return Ok(None) };
        // A linearizable read makes the member wait until it has caught up.
        query.serializable &= !cursor.is_member_behind;
        let borrowed = KeyRange { key: (&*range.key).into(), end: (&*range.end).into() };
        let get = KvCall::Single(Operation { action: Action::Get(query), range: borrowed, value: b"" });
        *transfer = Transfer::default();
        let keys = if range.is_single() { 1 } else { query.limit.unsigned_abs() };
        let request = PageRequest {
            request: KvRequest::new(&get, namespace)?,
            range: &range,
            size: (&cursor.sizer, keys),
            max_response: if reader == Reader::Scan { scan_response_limit(keys) } else { usize::MAX },
            // A member that has asked the quorum cannot lag, so its refusal holds for all.
            may_lag: cursor.has_started() && query.serializable,
            is_large: cursor.expects_large_page(),
            transfer,
        };
        match api.run(&request).await.and_then(Box::<KvResponse>::try_from) {
            Ok(response)
                if cursor.cluster_id != 0 && ![0, cursor.cluster_id].contains(&response.responder.cluster_id) =>
            {
                return Err(cannot_finish(
                    "the cluster has been replaced since the first page of the scan; start a new scan",
                ));
            }
            Ok(response) => {
                cursor.is_member_behind = false;
                cursor.sizer.record_speed(response.buffer.len(), clock::since(started));
                if let Some(page) = cursor.accept(*response)? {
                    return Ok(Some(page));
                }
            }
            Err(error) if cursor.sizer.on_failed_read(&error, transfer, clock::since(started)) => {}
            Err(error) if query.serializable && error.list().iter().any(is_future_revision) => {
                cursor.is_member_behind = true
            }
            Err(error) => return Err(error),
        }
    }
}

/// It has the code with which etcd refuses a revision that its cluster never had. After most other errors, a
/// program would ask for the same page again.
fn cannot_finish(why: &str) -> Error {
    Error::new(Status::Api, why.to_owned()).with_api_code(RefusalCode::FutureRevision.number())
}

fn is_future_revision(error: &Error) -> bool {
    RefusalCode::FutureRevision.is_in(error)
}

/// A get that checks the order of its keys, and passes over a member that has not reached the scan's revision.
struct PageRequest<'a> {
    request: KvRequest,
    range: &'a KeyRange<'a>,
    size: (&'a Sizer, u64),
    max_response: usize,
    may_lag: bool,
    is_large: bool,
    transfer: &'a Transfer,
}

/// Any other response could make the scan repeat keys, or never end.
fn is_page(range: &KeyRange<'_>, KvResponse { buffer, root, .. }: &KvResponse) -> bool {
    let mut keys = root.entries.iter().map(|entry| entry.key.of(buffer));
    let may_have_more = !root.entries.is_empty() && !range.is_single();
    (may_have_more || !root.more)
        && keys.clone().is_sorted_by(|key, next| key < next)
        && [keys.next(), keys.next_back()].into_iter().flatten().all(|key| contains(range, key))
}

impl Procedure for PageRequest<'_> {
    fn describe(&self) -> String {
        self.request.describe()
    }

    fn policy(&self) -> Policy<'_> {
        self.request.policy()
    }

    fn has_fallback(&self) -> bool {
        self.transfer.has_fallback()
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let budget = &Budget { expects_large_response: self.is_large, ..*attempt.budget };
            let reading = self.request.send_limited(EndpointAttempt { budget, ..attempt }, self.max_response);
            match self.transfer.follow((budget, attempt.progress), self.size, reading).await {
                Ok(response) if !is_page(self.range, &response) => {
                    let why = malformed("its keys are not the next ones of the range");
                    let limit = attempt.api.config().max_body;
                    Err(decode_error(attempt.endpoint.url(), method::RANGE, why, Effect::Read, limit).into())
                }
                Err(AttemptError::Refused(refusal)) if self.may_lag && RefusalCode::FutureRevision.is(&refusal) => {
                    Err(AttemptError::Failed(Failed::NotSent(refusal::failure(refusal, attempt.endpoint))))
                }
                result => result.map(|response| Value::Kv(Box::new(response))),
            }
        })
    }
}
