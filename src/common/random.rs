//! Random numbers, for the order of endpoints and the jitter of pauses.

use std::hash::{BuildHasher, RandomState};
use std::time::Instant;

/// Returns a freshly seeded generator. A thread-local one would produce the same numbers in all forked children, so
/// they would all call the same endpoint first. It also cannot be created in an exit handler, after thread-local
/// storage is destroyed.
pub fn generator() -> fastrand::Rng {
    fastrand::Rng::with_seed(RandomState::new().hash_one((std::process::id(), Instant::now())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_generator_does_not_draw_what_the_other_does() {
        let draw = || generator().u64(..);
        assert_ne!((draw(), draw()), (draw(), draw()));
    }
}
