//! Reads the bodies of requests, within limits for each and for all together.

use std::time::Duration;

use etcd_client::ApiCode;
use http_body_util::BodyExt;
use hyper::body::{Body, Incoming};
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::time::timeout;

use super::answer::Refusal;

const MAX_BYTES: usize = 10 << 20;
const MAX_BYTES_OF_ALL: usize = 64 << 20;
const MAX_TIME: Duration = Duration::from_secs(30);

/// So much of each body does not count, so that heartbeats get through while large bodies have all the room.
const FREE_BYTES: usize = 4 << 10;

/// Has a permit for each byte.
pub struct Bodies(Semaphore);

/// The room of a body. It is kept until the write has ended, because the library has a copy until then.
pub struct Room<'a>(Option<SemaphorePermit<'a>>);

impl Bodies {
    pub fn new() -> Bodies {
        Bodies(Semaphore::new(MAX_BYTES_OF_ALL))
    }

    pub async fn read(&self, body: Incoming) -> Result<(Vec<u8>, Room<'_>), Refusal> {
        let is_late = |_| Refusal::new(ApiCode::INVALID_FORM, "the body has not arrived within 30 s");
        timeout(MAX_TIME, self.collect(body)).await.map_err(is_late)?
    }

    /// Takes room only for what has arrived, or a few callers could claim all of it and send nothing.
    async fn collect(&self, mut body: Incoming) -> Result<(Vec<u8>, Room<'_>), Refusal> {
        let mut bytes = Vec::new();
        let mut room = Room(None);
        loop {
            if body.size_hint().lower().saturating_add(bytes.len() as u64) > MAX_BYTES as u64 {
                return Err(Refusal::new(ApiCode::INVALID_FORM, "http: POST too large"));
            }
            let Some(frame) = body.frame().await else { return Ok((bytes, room)) };
            let frame = frame.map_err(|error| Refusal::new(ApiCode::INVALID_FORM, error.to_string()))?;
            let data = frame.into_data().unwrap_or_default();
            self.widen(&mut room, bytes.len() + data.len())?;
            bytes.extend_from_slice(&data);
        }
    }

    fn widen<'a>(&'a self, room: &mut Room<'a>, length: usize) -> Result<(), Refusal> {
        let taken = room.0.as_ref().map_or(0, SemaphorePermit::num_permits);
        let missing = u32::try_from(length.saturating_sub(FREE_BYTES + taken)).unwrap_or(u32::MAX);
        let is_full = |_| Refusal::unavailable("the gateway holds 64 MiB of other bodies; try again in a moment");
        let more = self.0.try_acquire_many(missing).map_err(is_full)?;
        match &mut room.0 {
            Some(permits) => permits.merge(more),
            None => room.0 = Some(more),
        }
        Ok(())
    }
}
