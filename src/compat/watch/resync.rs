//! What a watch on v3 does where its history is gone: it hands over the whole state, and goes on behind it.

use std::sync::Arc;

use super::follower::V3Follower;
use crate::common::error::{Error, Result};
use crate::common::log::Level;
use crate::compat::keys;
use crate::rt::clock;
use crate::types::keys::{GetOptions, OwnedOperation};
use crate::types::response::Response;
use crate::v3::Api;

impl V3Follower {
    pub(super) async fn resync(&mut self, why: &Error) -> Result<()> {
        // In front, because what happens behind it must still be in the history when the watch goes on.
        clock::sleep(self.pauses.next_pause()).await;
        let key = self.key.clone();
        let text = format!("watch of {key}: reading the whole state, because of: {}", why.message());
        self.api.config().log.write(Level::Info, &text);
        let options = GetOptions { recursive: self.options.recursive, sort: true, quorum: Some(true) };
        let api = Api { caller: self.api.caller.bounded(), state: self.api.state.clone() };
        let get = Arc::new(OwnedOperation::Get { key, options });
        let state = match keys::run(api, &self.state, get).await.and_then(|value| value.into_response()) {
            Ok(state) => state.into_resync(),
            Err(error) if error.is_key_not_found() => {
                Response::resync_of_nothing(error.server().map_or(0, |server| server.index), b"")
            }
            Err(error) => return Err(error),
        }?;
        // Only now: until the state is known, the position is one of the cluster before.
        self.cluster_id = None;
        self.position.state_at(state.index());
        let weight = state.weight();
        self.events.add(Ok(state), weight).await;
        Ok(())
    }
}
