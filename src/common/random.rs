//! Random numbers, for the order of endpoints, the jitter of pauses and the ids of leases.

use std::hash::{BuildHasher, RandomState};
use std::time::Instant;

use ring::rand::{SecureRandom, SystemRandom};

use super::simulation::{self, Simulation};

/// Returns a freshly seeded generator. A thread-local one would produce the same numbers in all forked children, so
/// they would all call the same endpoint first. It also cannot be created in an exit handler, after thread-local
/// storage is destroyed.
#[expect(clippy::disallowed_methods, reason = "the time is only a seed here")]
pub fn generator() -> fastrand::Rng {
    let seed = || RandomState::new().hash_one((std::process::id(), Instant::now()));
    fastrand::Rng::with_seed(simulation::current().map_or_else(seed, Simulation::random))
}

/// A number for an id that must be unique among machines, or None if the operating system has none. A generator in this
/// process would give the same ids to all its forked children.
pub fn unique() -> Option<u64> {
    if let Some(simulation) = simulation::current() {
        return Some(simulation.random());
    }
    let mut bytes = [0; 8];
    SystemRandom::new().fill(&mut bytes).ok()?;
    Some(u64::from_ne_bytes(bytes))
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
