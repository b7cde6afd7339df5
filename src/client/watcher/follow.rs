//! Follows a key over the API that the cluster serves.

use std::sync::Arc;

use crate::client::dispatcher::Dispatcher;
use crate::cluster::protocol::Protocol;
use crate::cluster::watch::Events;
use crate::cluster::watch::report::{RETRY_BACKOFF, report};
use crate::common::error::{Effect, Error};
use crate::common::status::Status;
use crate::compat;
use crate::types::watch::WatchOptions;
use crate::v2::watch::follower::V2Follower;
use crate::v2::watch::request::WatchedKey;

pub struct WatchTask {
    pub dispatcher: Dispatcher,
    pub key: String,
    pub watched: WatchedKey,
    pub options: WatchOptions,
    pub events: Arc<Events>,
}

impl WatchTask {
    /// Runs until it is dropped, or until the keeper of the v3 stream is gone. Each API's future is boxed separately, so
    /// that a watch allocates only what it needs.
    pub async fn run(self) {
        let WatchTask { dispatcher, key, watched, options, events } = self;
        if dispatcher.cluster().protocol.get() != Protocol::V3 {
            let (caller, state) = (dispatcher.caller.clone(), dispatcher.state.v2_watches.clone());
            let mut follower = V2Follower::new(caller, state, &key, watched, options.clone(), events.clone());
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
        match compat::watch::CompatWatch::new(dispatcher.into_v3(), state, key, options, events.clone()) {
            Ok(mut follower) => Box::pin(async move { follower.run().await }).await,
            // The keys prefix is valid only on v2.
            Err(error) => {
                let mut pauses = RETRY_BACKOFF;
                loop {
                    report(&events, &mut pauses, error.clone()).await;
                }
            }
        }
    }
}

/// Learns from the error of a v2 watch which API the cluster serves. Returns None if the watch continues on v3.
async fn detect_protocol(dispatcher: &Dispatcher, error: Error) -> Option<Error> {
    match dispatcher.cluster().protocol.get() {
        Protocol::Auto => {}
        // Another call or watch has detected v3 meanwhile.
        Protocol::V3 if error.status() == Status::ApiNotServed => return None,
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
