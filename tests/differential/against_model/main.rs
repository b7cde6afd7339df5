//! The model of etcd in `tests/simulation` beside a real etcd: one scenario runs on both, and must see the same.
//!
//! Start reading at `server.rs`. `kv` and `keys` go through the library. The others use `wire.rs`, because the library
//! would hide what they are about. `ETCD_DIFFERENTIAL_SEED` and `ETCD_DIFFERENTIAL_OPERATIONS` choose a random run.
#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing)]

// The random calls of the keys API are those of the comparison with Go.
#[path = "../against_go/admin.rs"]
#[allow(dead_code)]
mod admin;
#[path = "../against_go/answer.rs"]
#[allow(dead_code)]
mod answer;
#[path = "../against_go/generator.rs"]
#[allow(dead_code)]
mod generator;
#[path = "../against_go/operation.rs"]
#[allow(dead_code)]
mod operation;

mod keys;
mod kv;
mod leases;
mod maintenance;
mod members;
mod rights;
mod server;
mod tokens;
mod users;
mod watches;
mod wire;

/// `make differential` asks for more.
const OPERATIONS: u64 = 2000;

fn seed() -> u64 {
    number("ETCD_DIFFERENTIAL_SEED", 1)
}

/// Scenarios with slower steps take a share of it.
fn operations() -> u64 {
    number("ETCD_DIFFERENTIAL_OPERATIONS", OPERATIONS)
}

fn number(name: &str, otherwise: u64) -> u64 {
    std::env::var(name).map_or(otherwise, |text| text.parse().unwrap_or_else(|_| panic!("{name} is no number: {text}")))
}

fn pick<T: Copy, const N: usize>(random: &mut fastrand::Rng, choices: [T; N]) -> T {
    choices[random.usize(..N)]
}
