//! The watcher of the keys API. Its task follows the key over v2, and goes on over v3 if the cluster serves only that.

use std::sync::Arc;

use super::lifecycle::Lifecycle;
use super::{Source, Watcher};
use crate::client::Client;
use crate::client::dispatcher::Dispatcher;
use crate::cluster::config::Protocol;
use crate::cluster::watch::{Events, report};
use crate::common::backoff::pauses;
use crate::common::error::{Effect, Error, Result};
use crate::common::status::Status;
use crate::compat::watch::CompatWatch;
use crate::rt::future::BoxFuture;
use crate::types::keys::WatchOptions;
use crate::types::response::Response;
use crate::types::value::{Claim, Value};
use crate::v2::watch::follower::HttpWatch;
use crate::v2::watch::opening::WatchedKey;

pub type KeysWatcher = Watcher<KeysSource>;

#[derive(Clone)]
pub struct KeysSource {
    key: String,
    watched: WatchedKey,
    options: WatchOptions,
}

impl Watcher<KeysSource> {
    /// Sends nothing until the first call.
    pub fn new(client: Arc<Client>, key: &str, options: WatchOptions) -> Result<KeysWatcher> {
        let lifecycle = Lifecycle::new(client)?;
        let watched = WatchedKey::new(&lifecycle.client.cluster().config.keys.prefix, key, options.recursive)?;
        Ok(Watcher::of(lifecycle, KeysSource { key: key.to_owned(), watched, options }))
    }
}

impl Source for KeysSource {
    type Item = Response;

    const TELLS_CONTEXT_FIRST: bool = true;
    const FUTURE_KEEPS_RESULT: bool = false;

    fn key(&self) -> Option<&str> {
        Some(&self.key)
    }

    fn task(&self, dispatcher: Dispatcher, inbox: Arc<Events>) -> BoxFuture<'static, ()> {
        Box::pin(follow(self.clone(), dispatcher, inbox))
    }

    fn into_value(claim: Claim<Response>) -> Value {
        Value::Event(claim)
    }
}

/// Runs until it is dropped, or until the keeper of the v3 stream is gone. Each API's future is boxed separately, so
/// that a watch allocates only what it needs.
async fn follow(KeysSource { key, watched, options }: KeysSource, dispatcher: Dispatcher, events: Arc<Events>) {
    if dispatcher.cluster().protocol.get() != Protocol::V3 {
        let (caller, state) = (dispatcher.caller.clone(), dispatcher.state.v2_watches.clone());
        let mut follower = HttpWatch::new(caller, state, &key, watched, options.clone(), events.clone());
        let dispatcher = &dispatcher;
        Box::pin(async move {
            while let Some(error) = follower.run_until_error().await {
                if let Some(error) = Box::pin(detect_protocol(dispatcher, error)).await {
                    follower.report(error).await;
                }
            }
        })
        .await;
    }
    let state = dispatcher.state.compat.clone();
    match CompatWatch::new(dispatcher.into_v3(), state, key, options, events.clone()) {
        Ok(mut follower) => Box::pin(async move { follower.run().await }).await,
        // The keys prefix is valid only on v2.
        Err(error) => {
            let mut pauses = pauses::BACKGROUND;
            loop {
                report(&events, &mut pauses, error.clone()).await;
            }
        }
    }
}

/// Learns from the error of a v2 watch which API the cluster serves. Returns None if the watch continues on v3.
async fn detect_protocol(dispatcher: &Dispatcher, error: Error) -> Option<Error> {
    match dispatcher.cluster().protocol.get() {
        Protocol::Auto => {}
        // Another call or watch has detected v3 meanwhile.
        Protocol::V3 if error.status() == Status::ApiNotServed => {}
        Protocol::V2 | Protocol::V3 => return Some(error),
    }
    let dispatcher =
        Dispatcher { caller: dispatcher.caller.bounded().with_shared_deadline(), state: dispatcher.state.clone() };
    match dispatcher.detect_protocol(Some(&error), Effect::Read).await {
        Ok(Protocol::V3) => None,
        Ok(_) => Some(error),
        Err(error) => Some(error),
    }
}
