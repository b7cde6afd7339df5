//! Whether the leases of keys that were removed have ended: then the keys have expired, which events do not tell.

use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use crate::compat::keys::lifetimes::Lifetimes;
use crate::rt::context::Context;
use crate::types::value::Value;
use crate::v3::Api;
use crate::v3::endpoint_session::EndpointSession;
use crate::v3::messages::event::EventType;
use crate::v3::messages::{Event, KeyValue};
use crate::v3::procedure::{BoxedAnswer, Procedure};

/// Events do not wait for longer: they are told without what nobody knows.
const PATIENCE: Duration = Duration::from_secs(2);

struct Question<'a> {
    events: &'a [Event],
    answer: Mutex<Lifetimes>,
}

/// Asks for the leases that keys had when they were removed. When those will end that were put is no part of an event: it would
/// cost a question for each heartbeat of a service.
pub async fn of(api: &Api, events: &[Event]) -> Lifetimes {
    if removed(events).all(|kv| kv.lease == 0) {
        return Lifetimes::default();
    }
    let question = Question { events, answer: Mutex::default() };
    let context = Context::with_timeout_ms(None, i64::try_from(PATIENCE.as_millis()).unwrap_or(i64::MAX));
    drop(api.with_context(Some(context)).run(&question).await);
    question.answer.into_inner().unwrap_or_else(PoisonError::into_inner)
}

fn removed(events: &[Event]) -> impl Iterator<Item = &KeyValue> {
    let removals = events.iter().filter(|event| event.r#type() == EventType::Delete);
    removals.filter_map(|event| event.prev_kv.as_ref())
}

impl Procedure for Question<'_> {
    fn run<'a>(&'a self, session: EndpointSession<'a>) -> BoxedAnswer<'a> {
        Box::pin(async move {
            let lifetimes = Lifetimes::ask(session, removed(self.events)).await?;
            *self.answer.lock().unwrap_or_else(PoisonError::into_inner) = lifetimes;
            Ok(Value::Nothing)
        })
    }
}
