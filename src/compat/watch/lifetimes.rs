//! Checks whether the leases of removed keys have expired. v3 events do not distinguish an expiry from a delete.

use std::time::Duration;

use crate::common::memory;
use crate::common::mutex::Mutex;
use crate::compat::keys::lifetimes::Lifetimes;
use crate::rt::context::Context;
use crate::types::kv::events::{EVENTS, Event};
use crate::types::value::Value;
use crate::v3::Api;
use crate::v3::endpoint_session::EndpointSession;
use crate::v3::messages::KeyValue;
use crate::v3::procedure::{Procedure, ProcedureFuture};

/// After this time the events are delivered without the lease information.
const TIMEOUT: Duration = Duration::from_secs(2);

struct FetchLifetimes<'a> {
    /// Only their leases are set.
    removed: &'a [KeyValue],
    result: Mutex<Lifetimes>,
}

/// Fetches the lifetimes of the removed keys' leases. Events of puts carry no TTL, because that would cost a request
/// for each heartbeat of a service.
pub async fn fetch(api: &Api, events: &[Event<'_>]) -> Lifetimes {
    let removed = events.iter().filter(|event| event.is_delete).filter_map(|event| event.previous);
    let leased =
        removed.filter(|entry| entry.lease != 0).map(|entry| KeyValue { lease: entry.lease, ..KeyValue::default() });
    let removed = memory::collect(leased, EVENTS).unwrap_or_default();
    if removed.is_empty() {
        return Lifetimes::default();
    }
    let procedure = FetchLifetimes { removed: &removed, result: Mutex::default() };
    let context = Context::with_timeout_ms(None, i64::try_from(TIMEOUT.as_millis()).unwrap_or(i64::MAX));
    drop(api.with_context(Some(context)).run(&procedure).await);
    procedure.result.into_inner()
}

impl Procedure for FetchLifetimes<'_> {
    fn has_v2_codes(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, session: EndpointSession<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let lifetimes = Lifetimes::fetch(session, self.removed.iter()).await?;
            *self.result.lock() = lifetimes;
            Ok(Value::Nothing)
        })
    }
}
