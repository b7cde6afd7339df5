//! Takes Rust's values to the checks that both languages share.

use std::time::Duration;

use crate::common::error::{Error, Result};
use crate::common::language::tail;
use crate::common::memory;

/// The first value that a builder has refused. The call that gets the builder reports it.
#[derive(Debug, Clone, Default)]
pub(crate) struct Refusal(Option<Error>);

impl Refusal {
    pub(crate) fn note(&mut self, result: Result<()>) {
        if self.0.is_none() {
            self.0 = result.err();
        }
    }

    /// Like `note`, and names the builder's method, because the error comes from a later call.
    pub(crate) fn note_step(&mut self, method: &str, result: Result<()>) {
        // Nesting a failed transaction again and again must not make the message grow.
        const MAX_QUOTED: usize = 400;
        let named =
            |error: Error| error.with_message(format!("{method} failed: {}", tail(error.message(), MAX_QUOTED)));
        self.note(result.map_err(named));
    }

    pub(crate) fn check(&self) -> Result<()> {
        self.0.clone().map_or(Ok(()), Err)
    }
}

/// Rounds up, because 0 often means no limit.
pub(crate) fn to_ms(time: Duration) -> i64 {
    i64::try_from(time.as_nanos().div_ceil(1_000_000)).unwrap_or(i64::MAX)
}

pub(crate) fn to_i64(count: usize) -> i64 {
    i64::try_from(count).unwrap_or(i64::MAX)
}

/// A timeout of zero means no limit.
pub(crate) fn to_limit(timeout: Duration) -> Option<Duration> {
    if timeout.is_zero() { None } else { Some(timeout) }
}

/// Copies a text for a call, which may outlive it.
pub(crate) fn owned(text: &str) -> Result<String> {
    memory::copy(text, "an argument")
}

pub(crate) fn texts(list: impl IntoIterator<Item: Into<String>>) -> Vec<String> {
    list.into_iter().map(Into::into).collect()
}
