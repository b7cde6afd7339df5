//! The calls about key-values, scans and leases. They speak v3 whatever protocol the client uses for its other calls.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use tokio::sync::Mutex;

use super::Client;
use super::admission::{AnsweredBy, Queue};
use super::call::Call;
use super::dispatcher::Dispatcher;
use crate::cluster::call::unless_interrupted;
use crate::common::error::Result;
use crate::rt::clock;
use crate::types::kv::KvCall;
use crate::types::kv::many::{ManyGets, ManyPuts};
use crate::types::kv::operation::{Action, Operation};
use crate::types::kv::options::PutOptions;
use crate::types::kv::response::{KvResponse, PageClaim, Pages};
use crate::types::lease::{LeaseCall, Term};
use crate::types::value::Value;
use crate::v3::kv::last_puts::KeyHash;
use crate::v3::kv::{KvRequest, new_lease_id};
use crate::v3::procedure::Procedure;
use crate::v3::scan::Cursor;
use crate::v3::{Api, batch, scan};

/// A member that shuts down waits for its open streams. So a scan that has had no call for this long goes on without one.
const MAX_STREAM_PAUSE: Duration = Duration::from_millis(500);

impl Client {
    /// Encodes a call. The request borrows nothing from the caller.
    pub fn kv_request(&self, call: &KvCall<'_>) -> Result<KvRequest> {
        KvRequest::new(call, &self.cluster.config.namespace)
    }

    /// For the application's own writes. Locks and registrations can repeat theirs anyway.
    pub fn request_with_receipt(&self, call: &KvCall<'_>) -> Result<KvRequest> {
        self.kv_request(call)?.with_receipt(self.cluster.receipt_range.as_ref())
    }

    pub fn kv_call(&self, call: &KvCall<'_>) -> Result<Call<Box<KvResponse>>> {
        let request = self.request_with_receipt(call)?.resent_if_guarded(call);
        let answered_by = if request.is_serializable { AnsweredBy::Member } else { AnsweredBy::Cluster };
        let is_batched = batch::is_wanted(&self.cluster.config, &request);
        let replaced_key = key_that_loses_its_ttl(call);
        let call = Call::new(request.effect.is_write(), move |Dispatcher { caller, state }| async move {
            let response = batch::run(&state.batches, &Api { state: state.v3.clone(), caller }, &request).await?;
            if let Some(key) = replaced_key {
                state.v3.last_puts.on_put_without_ttl(key, response.root.revision);
            }
            Ok(response)
        });
        Ok(call.in_queue(Queue::Native(answered_by)).sharing_request_if(is_batched))
    }
}

fn key_that_loses_its_ttl(call: &KvCall<'_>) -> Option<KeyHash> {
    let (KvCall::Single(put) | KvCall::Fenced(put, _)) = call else { return None };
    let Action::Put(PutOptions { ttl_seconds: None, ignore_lease: false, lease: 0, .. }) = put.action else {
        return None;
    };
    Some(KeyHash::of(&put.range.key))
}

pub fn get_many(gets: ManyGets) -> Call<Box<KvResponse>> {
    let call = Call::read(|dispatcher| async move { batch::many::get(&dispatcher.into_v3(), &gets).await });
    call.native().without_default_timeout()
}

pub fn put_many(puts: ManyPuts) -> Call<Box<KvResponse>> {
    let call = Call::write(|dispatcher| async move { batch::many::put(&dispatcher.into_v3(), &puts).await });
    call.native().without_default_timeout()
}

/// `convert` turns the call's value into its result.
pub fn lease_call<T: 'static>(call: LeaseCall, convert: fn(Value) -> Result<T>) -> Call<T> {
    let is_write = call.policy().effect.is_write();
    Call::new(
        is_write,
        move |dispatcher| async move { convert(dispatcher.into_v3().lease_for_application(call).await?) },
    )
    .native()
}

/// With the id 0, the client chooses one.
pub fn lease_grant(id: i64, ttl_seconds: i64) -> Result<Call<Term>> {
    let call = match id {
        0 => LeaseCall::GrantRandom { id: new_lease_id()?, ttl_seconds },
        _ => LeaseCall::Grant { id, ttl_seconds },
    };
    Ok(lease_call(call, Value::into_object))
}

pub struct Scan {
    /// Calls wait for each other, because the application cannot know when that of a freed future ends.
    cursor: Mutex<Cursor>,
    pages: Arc<Pages>,
    answered_by: AnsweredBy,
    client: Weak<Client>,
    /// Since `StreamGuard` last looked.
    has_had_call: AtomicBool,
}

impl Scan {
    /// Sends nothing.
    pub fn new(client: &Arc<Client>, get: &Operation<'_>, page_len: i64) -> Result<Scan> {
        client.ensure_open()?;
        let cursor = Cursor::new(get, page_len, client.cluster.config.max_body)?;
        let answered_by = match get.action {
            Action::Get(query) if query.serializable => AnsweredBy::Member,
            _ => AnsweredBy::Cluster,
        };
        let (client, has_had_call) = (Arc::downgrade(client), AtomicBool::new(false));
        Ok(Scan { cursor: Mutex::new(cursor), pages: Arc::default(), answered_by, client, has_had_call })
    }

    pub fn next(self: Arc<Scan>) -> Call<PageClaim> {
        let queue = Queue::Native(self.answered_by);
        Call::read(|dispatcher| self.claim_page(dispatcher.with_shared_deadline())).in_queue(queue)
    }

    async fn claim_page(self: Arc<Scan>, dispatcher: Dispatcher) -> Result<PageClaim> {
        let api = dispatcher.v3();
        let mut cursor =
            unless_interrupted(api.caller.context.as_ref(), &api.cluster().closed, self.cursor.lock()).await?;
        let had_stream = cursor.has_stream();
        let new = if self.pages.has_unclaimed() { Ok(None) } else { scan::next_page(&api, &mut cursor).await };
        self.has_had_call.store(true, Ordering::Relaxed);
        if cursor.has_stream() && !had_stream {
            let guard = StreamGuard { scan: Arc::downgrade(&self) };
            if self.client.upgrade().is_none_or(|client| client.spawn(|_| guard.until_pause()).is_err()) {
                cursor.end_stream();
            }
        }
        Ok(self.pages.claim(new?))
    }
}

/// Ends the stream that a scan keeps between its calls, when the scan pauses or closing the client drops the task.
struct StreamGuard {
    scan: Weak<Scan>,
}

impl StreamGuard {
    async fn until_pause(self) {
        while self.scan.upgrade().is_some_and(|scan| StreamGuard::keep_or_end(&scan)) {
            clock::sleep(MAX_STREAM_PAUSE).await;
        }
    }

    /// Returns whether the scan may still have its stream.
    fn keep_or_end(scan: &Scan) -> bool {
        let Ok(mut cursor) = scan.cursor.try_lock() else { return true };
        if !scan.has_had_call.swap(false, Ordering::Relaxed) {
            cursor.end_stream();
        }
        cursor.has_stream()
    }
}

impl Drop for StreamGuard {
    fn drop(&mut self) {
        // Closing interrupts a call that is still running, which ends the stream too.
        _ = self.scan.upgrade().map(|scan| scan.cursor.try_lock().map(|mut cursor| cursor.end_stream()));
    }
}
