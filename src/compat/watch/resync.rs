//! Recovers a v3 watch whose history is gone: delivers the whole state, then continues from its index.

use std::sync::Arc;

use super::follower::CompatWatch;
use crate::common::error::{Error, Result};
use crate::common::log::Level;
use crate::compat::keys;
use crate::rt::clock;
use crate::types::keys::{GetOptions, OwnedOperation};
use crate::types::response::Response;
use crate::v3::Api;

impl CompatWatch {
    pub(super) async fn resync(&mut self, why: &Error) -> Result<()> {
        // Pause before the read, because the events after it must still be in the history when the watch resumes.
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
                Response::empty_resync(error.server().map_or(0, |server| server.index), b"")
            }
            Err(error) => return Err(error),
        }?;
        // Reset only now: until the state is read, the position belongs to the previous cluster.
        self.cluster_id = None;
        self.position.on_snapshot(state.index());
        let weight = state.weight();
        self.events.add(Ok(state), weight).await;
        Ok(())
    }
}
