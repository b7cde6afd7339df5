//! Admits one reader of a watcher at a time: a thread, a future or a callback.

use std::sync::{Arc, Weak};

use crate::cluster::caller::PendingResult;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::rt::context::Context;

pub enum Reader {
    Thread,
    Callback,
    Future { cancel: Context, pending: Weak<PendingResult> },
}

impl Reader {
    /// Until the call's task has its own reference to the result, the caller must hold a second one. Otherwise the
    /// future would look freed.
    pub fn future(context: &Context, result: &Arc<PendingResult>) -> Reader {
        Reader::Future { cancel: context.clone(), pending: Arc::downgrade(result) }
    }
}

#[derive(Default)]
pub struct Readers {
    /// The reader of the latest call, until it leaves.
    current: Option<Reader>,
    latest_call: u64,
}

impl Readers {
    /// Returns the number of the reader's call, which is never 0.
    pub fn enter(&mut self, reader: Reader) -> Result<u64> {
        match &self.current {
            None => {}
            // The application cannot know when the call of a cancelled or freed future ends, so that call gives way.
            Some(Reader::Future { cancel, pending })
                if cancel.status() != Status::Ok || pending.strong_count() <= 1 =>
            {
                cancel.cancel();
            }
            Some(_) => {
                let text = "another call waits for the next events of this watcher, or a callback gets them";
                return Err(Error::new(Status::Busy, text));
            }
        }
        self.latest_call += 1;
        self.current = Some(reader);
        Ok(self.latest_call)
    }

    pub fn leave(&mut self, call: u64) {
        if self.is_latest(call) {
            self.current = None;
        }
    }

    /// Whether no reader has entered after this call.
    pub fn is_latest(&self, call: u64) -> bool {
        call == self.latest_call
    }

    pub fn is_empty(&self) -> bool {
        self.current.is_none()
    }

    pub fn is_callback(&self) -> bool {
        matches!(self.current, Some(Reader::Callback))
    }
}
