//! Handles a cleared history: the watch reports the error, or delivers the whole state and continues from its index.

use super::follower::V2Follower;
use crate::common::error::{Effect, Error, Result};
use crate::common::log::Level;
use crate::common::status::Status;
use crate::net::http1::headers::Name;
use crate::rt::clock;
use crate::types::keys::{GetOptions, Operation};
use crate::types::response::Response;
use crate::v2::failure::is_history_cleared;
use crate::v2::{call, keys};

impl V2Follower {
    pub(super) async fn handle_refusal(&mut self, error: Error) -> Result<()> {
        if is_history_cleared(&error) && self.options.resync { self.resync(&error).await } else { Err(error) }
    }

    /// Delivers the whole state and moves the position to its index.
    pub(super) async fn resync(&mut self, cause: &Error) -> Result<()> {
        // Pause before the read, because events after it must still be in the history when the watch resumes.
        clock::sleep(self.backoff.next_pause()).await;
        let log = &self.caller.config().log;
        log.write(
            Level::Info,
            &format!("watch of {}: reading the whole state, because of: {}", self.key, cause.message()),
        );
        let options = GetOptions { recursive: self.options.recursive, sort: true, quorum: Some(true) };
        let operation = Operation::Get { key: &self.key, options: &options };
        let request = keys::request::keys_request(&self.caller.config().keys, &operation, None)?;
        let answered = call::run(&self.caller.bounded(), request).await?;
        let state = match keys::response::decode(&answered.response, &answered.endpoint, Effect::Read) {
            Ok(state) => state.into_resync(),
            Err(error) if error.is_key_not_found() => {
                let id = answered.response.headers.get(Name::EtcdClusterId).unwrap_or_default();
                Response::empty_resync(error.server().map_or(0, |server| server.index), id)
            }
            Err(error) => return Err(answered.annotate(error)),
        };
        let state = state?;
        if state.index() == 0 {
            let text = format!(
                "{} told the whole state without its index; the endpoint is probably not etcd",
                answered.endpoint
            );
            return Err(Error::new(Status::InvalidResponse, text).at(&answered.endpoint));
        }
        // Set only after a successful read: until then the position belongs to the previous cluster.
        self.cluster_id = answered.response.headers.get(Name::EtcdClusterId).map(<[u8]>::to_vec);
        self.position.on_snapshot(state.index());
        let weight = state.weight();
        self.events.add(Ok(state), weight).await;
        Ok(())
    }
}
