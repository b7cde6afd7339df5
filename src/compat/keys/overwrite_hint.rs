//! What the next plain set of a client will meet, going by the last ones: programs that write the same keys again and again do it
//! often.

use std::sync::atomic::{AtomicU32, Ordering};

/// To be wrong costs a request more, and to be right makes one a quarter cheaper.
const ENOUGH: u32 = 8;

/// How many in a row have found their key there, up to about that.
#[derive(Debug, Default)]
pub struct OverwriteHint(AtomicU32);

impl OverwriteHint {
    /// Whether the key is probably there.
    pub fn is_likely(&self) -> bool {
        self.0.load(Ordering::Relaxed) >= ENOUGH
    }

    /// Written only where it changes something: all threads of a client read it.
    pub fn note(&self, was_there: bool) {
        match was_there {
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
        let overwriting = OverwriteHint::default();
        (1..ENOUGH).for_each(|_| overwriting.note(true));
        assert!(!overwriting.is_likely());
        (0..2).for_each(|_| overwriting.note(true));
        assert!(overwriting.is_likely());
        overwriting.note(false);
        assert!(!overwriting.is_likely());
    }
}
