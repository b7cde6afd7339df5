//! Predicts from a client's recent plain sets whether the next one overwrites an existing key.

use std::sync::atomic::{AtomicU32, Ordering};

/// A wrong prediction costs an extra request; a right one makes the request a quarter cheaper.
const THRESHOLD: u32 = 8;

/// The number of consecutive sets that found their key, capped at about `THRESHOLD`.
#[derive(Debug, Default)]
pub struct OverwriteHint(AtomicU32);

impl OverwriteHint {
    /// Whether the key probably exists.
    pub fn is_likely(&self) -> bool {
        self.0.load(Ordering::Relaxed) >= THRESHOLD
    }

    /// Writes the counter only if it changes, because all threads of a client read it.
    pub fn record(&self, existed: bool) {
        match existed {
            true if !self.is_likely() => drop(self.0.fetch_add(1, Ordering::Relaxed)),
            false if self.0.load(Ordering::Relaxed) != 0 => self.0.store(0, Ordering::Relaxed),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_is_expected_after_several_that_were_there_and_not_after_one_that_was_not() {
        let hint = OverwriteHint::default();
        (1..THRESHOLD).for_each(|_| hint.record(true));
        assert!(!hint.is_likely());
        (0..2).for_each(|_| hint.record(true));
        assert!(hint.is_likely());
        hint.record(false);
        assert!(!hint.is_likely());
    }
}
