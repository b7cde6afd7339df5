//! Sends the requests of locks. Each function returns a boxed future, so that it is compiled once.

use std::time::Duration;

use crate::client::dispatcher::Dispatcher;
use crate::cluster::call::unless_interrupted;
use crate::common::backoff::Backoff;
use crate::common::error::{Error, Result};
use crate::common::key_value::KeyValue;
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::context::within;
use crate::rt::future::BoxFuture;
use crate::types::kv::KvCall;
use crate::types::kv::response::KvResponse;
use crate::v3::kv;
use crate::v3::kv::KvRequest;
use crate::v3::refusal_code::RefusalCode;

pub const RETRY_PAUSES: Backoff = Backoff::between(Duration::from_millis(50), Duration::from_secs(1));

type Reply<'a> = BoxFuture<'a, Result<Box<KvResponse>>>;

#[inline(never)]
pub fn send<'a>(dispatcher: &'a Dispatcher, call: &'a KvCall<'_>) -> Reply<'a> {
    Box::pin(async move {
        let request = KvRequest::new(call, &dispatcher.caller.config().namespace)?;
        kv::run(&dispatcher.v3(), &request).await
    })
}

/// For work that has no place in the client's admission, and of which thousands can become due at once.
#[inline(never)]
pub fn send_limited<'a>(dispatcher: &'a Dispatcher, call: &'a KvCall<'_>) -> Reply<'a> {
    Box::pin(async move {
        let mut permit = None;
        wait(dispatcher, Box::pin(async { permit = dispatcher.state.locks.requests.acquire().await.ok() })).await?;
        send(dispatcher, call).await
    })
}

/// Repeats a read until etcd answers or the call is interrupted, so that a waiter keeps its place during an outage.
#[inline(never)]
pub fn read_until_answered<'a>(dispatcher: &'a Dispatcher, call: &'a KvCall<'_>) -> Reply<'a> {
    Box::pin(async move {
        let (caller, mut pauses) = (&dispatcher.caller, RETRY_PAUSES);
        loop {
            let attempt = dispatcher.with_context(within(caller.context.as_ref(), caller.config().request_timeout));
            match send_limited(&attempt, call).await {
                Err(error) if is_temporary(&error) => {}
                result => return result,
            }
            wait(dispatcher, Box::pin(clock::sleep(pauses.next_pause()))).await?;
        }
    })
}

fn is_temporary(error: &Error) -> bool {
    match error.status() {
        Status::Api => is_refusal(error, RefusalCode::TooManyRequests),
        status => {
            status == Status::DeadlineExceeded
                || (Status::Cluster.number()..Status::Api.number()).contains(&status.number())
        }
    }
}

pub fn is_refusal(error: &Error, code: RefusalCode) -> bool {
    error.server().is_some_and(|server| server.code == code.number())
}

/// Waits for `future`, unless the call's context ends or the client is closed first.
#[inline(never)]
pub fn wait<'a>(dispatcher: &'a Dispatcher, future: BoxFuture<'a, ()>) -> BoxFuture<'a, Result<()>> {
    Box::pin(async {
        // After a panic, every new watch may end at once, and its reader would spin.
        dispatcher.cluster().poison.check()?;
        unless_interrupted(dispatcher.caller.context.as_ref(), &dispatcher.cluster().closed, future).await
    })
}

/// The key-value that an operation of a transaction found.
pub fn found(response: &KvResponse, operation: usize) -> Option<KeyValue> {
    let entry = *response.root.parts.get(operation)?.entries.first()?;
    Some(KeyValue { buffer: response.buffer.clone(), entry })
}
