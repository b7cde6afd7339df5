//! Turns the decoded messages of a watch into batches of whole revisions, none of them twice.

use crate::common::error::Result;
use crate::common::memory;
use crate::common::simulation::{Branch, reach};
use crate::types::kv::events::{Chunk, EVENTS, Events};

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

    pub fn complete(&self) -> i64 {
        self.complete
    }

    pub fn unfinished_weight(&self) -> usize {
        self.unfinished_weight
    }

    /// Takes the events after `complete` of one message, and returns the revisions that they complete.
    pub fn add(&mut self, mut chunk: Chunk, is_fragment: bool) -> Result<Option<Events>> {
        if !is_fragment {
            self.push(chunk)?;
            return Ok(self.finish());
        }
        reach(Branch::WatchHasFragments);
        let Some((_, last)) = chunk.revisions() else { return Ok(None) };
        let mut batch = None;
        if self.unfinished_revision() != Some(last) {
            let start = chunk.entries.partition_point(|entry| entry.mod_revision < last);
            let tail = chunk.split_off(start)?;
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

    fn push(&mut self, chunk: Chunk) -> Result<()> {
        if chunk.entries.is_empty() {
            return Ok(());
        }
        match self.unfinished.len() {
            // Most batches have one chunk.
            0 => self.unfinished.reserve_exact(1),
            _ => memory::reserve(&mut self.unfinished, 1, EVENTS)?,
        }
        self.unfinished_weight = self.unfinished_weight.saturating_add(chunk.weight());
        self.unfinished.push(chunk);
        Ok(())
    }
}
