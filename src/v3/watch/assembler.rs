//! Turns the messages of a native watch into batches of whole revisions, none of them twice.

use bytes::Bytes;

use super::events::{Envelope, EventDecoder};
use crate::cluster::config::Config;
use crate::common::key_value::Entry;
use crate::common::memory;
use crate::common::simulation::{Branch, reach};
use crate::types::kv::events::{Chunk, EVENTS, Events};
use crate::v3::decode::DecodeError;

/// The lowest limit for the memory of one revision. A delete of a range can be far larger than any request.
const MIN_REVISION_LIMIT: usize = 64 << 20;

pub fn revision_limit(config: &Config) -> usize {
    config.max_body.max(MIN_REVISION_LIMIT)
}

#[derive(Default)]
pub struct Assembler {
    /// The events up to this revision have been passed on. A member that lags or has received a snapshot may send them
    /// again.
    complete: i64,
    /// The events of the one revision that the next fragment may continue, and their size in memory.
    unfinished: Vec<Chunk>,
    unfinished_weight: usize,
}

impl Assembler {
    pub fn after(revision: i64) -> Assembler {
        Assembler { complete: revision, ..Assembler::default() }
    }

    /// Returns the revisions that this message completes.
    pub fn add(
        &mut self,
        message: Bytes,
        envelope: &Envelope,
        prev_kv: bool,
        config: &Config,
    ) -> Result<Option<Events>, DecodeError> {
        let tables = envelope.event_count.saturating_mul(size_of::<Entry>());
        if tables.saturating_add(self.unfinished_weight) > revision_limit(config) {
            return Err(DecodeError::TooLarge);
        }
        let decoder = EventDecoder { namespace: config.namespace.prefix(), prev_kv, after_revision: self.complete };
        let mut chunk = decoder.decode(message, envelope.event_count)?;
        if !envelope.is_fragment {
            self.push(chunk)?;
            return Ok(self.finish());
        }
        reach(Branch::WatchHasFragments);
        let Some((_, last)) = chunk.revisions() else { return Ok(None) };
        let mut batch = None;
        if self.unfinished_revision() != Some(last) {
            let start = chunk.entries.partition_point(|entry| entry.mod_revision < last);
            let tail = chunk.split_off(start).map_err(DecodeError::Failed)?;
            self.push(std::mem::replace(&mut chunk, tail))?;
            batch = self.finish();
            self.complete = last - 1;
        }
        self.push(chunk)?;
        Ok(batch)
    }

    fn finish(&mut self) -> Option<Events> {
        self.complete = self.unfinished_revision()?;
        self.unfinished_weight = 0;
        Some(Events { is_state: false, revision: self.complete, chunks: std::mem::take(&mut self.unfinished) })
    }

    fn unfinished_revision(&self) -> Option<i64> {
        Some(self.unfinished.last()?.revisions()?.1)
    }

    fn push(&mut self, chunk: Chunk) -> Result<(), DecodeError> {
        if chunk.entries.is_empty() {
            return Ok(());
        }
        match self.unfinished.len() {
            // Most batches have one chunk.
            0 => self.unfinished.reserve_exact(1),
            _ => memory::reserve(&mut self.unfinished, 1, EVENTS).map_err(DecodeError::Failed)?,
        }
        self.unfinished_weight = self.unfinished_weight.saturating_add(chunk.weight());
        self.unfinished.push(chunk);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use prost::Message;

    use super::*;
    use crate::v3::messages::{Event, KeyValue, WatchResponse};

    #[test]
    fn a_revision_that_never_ends_is_refused_at_the_limit() {
        let kv = KeyValue { key: "k".into(), value: vec![0; 1 << 20].into(), mod_revision: 7, ..KeyValue::default() };
        let events = vec![Event { kv: Some(kv), ..Event::default() }];
        let message = Bytes::from(WatchResponse { events, fragment: true, ..WatchResponse::default() }.encode_to_vec());
        let envelope = Envelope::of_events(&message).expect("events");
        let (mut assembler, mut config) = (Assembler::default(), Config::default());
        config.set_max_body(1).expect("a limit");
        let accepted = (0..100).take_while(|_| assembler.add(message.clone(), &envelope, false, &config).is_ok());
        assert_eq!(accepted.count(), MIN_REVISION_LIMIT >> 20);
    }
}
