//! Follows a key over the API that the cluster serves.

use std::sync::Arc;

use crate::cluster::Shared;
use crate::cluster::protocol::Protocol;
use crate::cluster::watch::Events;
use crate::cluster::watch::report::{PAUSES, tell};
use crate::compat;
use crate::net::pool::Pool;
use crate::types::watch::WatchOptions;
use crate::v2::watch::follower::Follower;
use crate::v2::watch::request::Watched;

pub struct Following {
    pub client: Arc<Shared>,
    pub pool: Arc<Pool>,
    pub key: String,
    pub watched: Watched,
    pub options: WatchOptions,
    pub events: Arc<Events>,
}

impl Following {
    /// Never ends by itself, but where nobody can follow any more. Each API has a box of its own, so that a watch is as large as
    /// what it needs.
    pub async fn run(self) {
        let Following { client, pool, key, watched, options, events } = self;
        if client.protocol.now() != Protocol::V3 {
            let (client, pool, options, events) = (client.clone(), pool.clone(), options.clone(), events.clone());
            let mut follower = Follower::new(client, pool, &key, watched, options, events);
            Box::pin(async move { follower.run().await }).await;
        }
        match compat::watch::follower::Follower::new(client, pool, key, options, events.clone()) {
            Ok(mut follower) => Box::pin(async move { follower.run().await }).await,
            // A prefix that only v2 can have.
            Err(error) => {
                let mut pauses = PAUSES;
                loop {
                    tell(&events, &mut pauses, error.clone()).await;
                }
            }
        }
    }
}
