//! Reads a large range page by page, at one revision. A page is a unary Range request, so a scan works on every
//! version of etcd, and can continue at any member.
//!
//! Main types: `Cursor` (the position of a scan) and `Window` (the part of the range that a request covers).
//!
//! Start reading at `cursor.rs`, which decides what to ask for and does no I/O. `page_size.rs` chooses the limit of a
//! request, and this file sends it. `range_stream.rs` is a faster way to the pages of a very large range.

mod cursor;
#[cfg(test)]
mod cursor_tests;
mod page_size;
mod range_stream;

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

pub use self::cursor::Cursor;
use self::cursor::contains;
use super::endpoint_attempt::{AttemptError, EndpointAttempt, decode_error};
use super::kv::KvRequest;
use super::kv::decode::malformed;
use super::procedure::{Procedure, ProcedureFuture};
use super::refusal_code::RefusalCode;
use super::wire::method;
use super::{Api, kv, refusal};
use crate::cluster::attempt::Failed;
use crate::cluster::policy::Policy;
use crate::common::error::{Effect, Error, Result};
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::rt::context::within;
use crate::types::kv::KvCall;
use crate::types::kv::operation::{Action, Operation};
use crate::types::kv::range::KeyRange;
use crate::types::kv::response::KvResponse;
use crate::types::value::Value;

/// Returns None after the last page.
pub async fn next_page(api: &Api, cursor: &mut Cursor) -> Result<Option<KvResponse>> {
    fetch(api, cursor, 1, &AtomicU64::default()).await
}

/// Like `next_page`, for a reader without a deadline. Each request gets `timeout`, which doubles whenever the link was
/// too slow for it. So this ends with `DeadlineExceeded` only if nothing has arrived.
pub async fn next_page_patiently(api: &Api, cursor: &mut Cursor, timeout: &mut Duration) -> Result<Option<KvResponse>> {
    // etcd may have needed all the time to build a large page. The first one is small.
    let mut may_retry = cursor.has_started();
    loop {
        let (api, arrived) = (api.with_context(within(None, Some(*timeout))), AtomicU64::default());
        match fetch(&api, cursor, 2, &arrived).await {
            Err(error) if error.status() != Status::DeadlineExceeded => return Err(error),
            Err(_) if arrived.into_inner() > 0 => *timeout = timeout.saturating_mul(2),
            Err(_) if may_retry => may_retry = false,
            result => return result,
        }
    }
}

/// A page should take so many `thirds` of the time. With two, pages grow quickly also on a link with a long round trip.
/// Leaves in `arrived` how many bytes of the last response have arrived.
async fn fetch(api: &Api, cursor: &mut Cursor, thirds: u32, arrived: &AtomicU64) -> Result<Option<KvResponse>> {
    kv::record_native_call(api);
    loop {
        let started = clock::read();
        let time = api
            .caller
            .deadline(started)
            .map(|deadline| deadline.saturating_duration_since(started).saturating_mul(thirds));
        cursor.size.plan(time);
        if cursor.should_stream()
            && let Some(keys) = Box::pin(range_stream::next(api, cursor, time.map(|time| time / thirds))).await?
        {
            arrived.store(keys.buffer.len() as u64, Ordering::Relaxed);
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
        let request = KvRequest::new(&get, &api.config().namespace)?;
        // A member that has asked the quorum cannot lag, so its refusal holds for all.
        let (may_lag, max_response) = (cursor.has_started() && query.serializable, cursor.max_response());
        arrived.store(0, Ordering::Relaxed);
        let is_large = cursor.expects_large_page();
        let result = api
            .run(&PageRequest { request, range: &range, limit: query.limit, may_lag, max_response, is_large, arrived })
            .await;
        match result.and_then(Box::<KvResponse>::try_from) {
            Ok(response)
                if cursor.cluster_id != 0 && ![0, cursor.cluster_id].contains(&response.responder.cluster_id) =>
            {
                return Err(other_cluster());
            }
            Ok(response) => {
                cursor.is_member_behind = false;
                cursor.size.record_speed(response.buffer.len(), clock::since(started), time);
                if let Some(page) = cursor.accept(*response)? {
                    return Ok(Some(page));
                }
            }
            Err(error) if is_too_large(&error) && cursor.shrink() => {}
            // A link that breaks in the middle of a page may still carry a smaller one.
            Err(error)
                if error.status() == Status::Cluster && arrived.load(Ordering::Relaxed) > 0 && cursor.shrink() => {}
            Err(error) if error.status() == Status::NoMemory && cursor.shrink() => cursor.size.save_memory(),
            Err(error) if query.serializable && error.list().iter().any(is_future_revision) => {
                cursor.is_member_behind = true
            }
            Err(error) => {
                if error.status() == Status::DeadlineExceeded {
                    cursor.shrink();
                    cursor.size.slow_down(arrived.load(Ordering::Relaxed), clock::since(started));
                }
                return Err(error);
            }
        }
    }
}

/// Whether the response exceeded the limit of the page, of this client, or of the server.
fn is_too_large(error: &Error) -> bool {
    error.status() == Status::TooLarge
        || error.server().is_some_and(|server| server.message.contains("trying to send message larger than max"))
}

/// It has the code with which etcd refuses a revision that its cluster never had.
fn other_cluster() -> Error {
    let text = "the cluster has been replaced since the first page of the scan; start a new scan";
    Error::new(Status::Api, text).with_api_code(RefusalCode::FutureRevision.number())
}

fn is_future_revision(error: &Error) -> bool {
    RefusalCode::FutureRevision.is_in(error)
}

/// A get that checks the order of its keys, and passes over a member that has not reached the scan's revision.
struct PageRequest<'a> {
    request: KvRequest,
    range: &'a KeyRange<'a>,
    limit: i64,
    may_lag: bool,
    max_response: usize,
    is_large: bool,
    arrived: &'a AtomicU64,
}

/// Records how far an attempt has got, however it ends.
struct Arrival<'a>(&'a Progress, &'a AtomicU64);

impl Drop for Arrival<'_> {
    fn drop(&mut self) {
        self.1.fetch_max(self.0.received(), Ordering::Relaxed);
    }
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

    /// A page that has broken off is followed by a smaller one.
    fn has_fallback(&self) -> bool {
        self.limit > 1 && self.arrived.load(Ordering::Relaxed) > 0
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let _arrival = Arrival(attempt.progress, self.arrived);
            let budget = &Budget { expects_large_response: self.is_large, ..*attempt.budget };
            match self.request.send_limited(EndpointAttempt { budget, ..attempt }, self.max_response).await {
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
