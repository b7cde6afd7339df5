//! Runs the fuzz target that `ETCD_FUZZ_TARGET` names under libFuzzer. Without that variable, it writes the seeds of
//! each target into a folder of that name. `scripts/fuzz` does both.
#![no_main]

use std::sync::OnceLock;
use std::{env, fs, process};

use etcd_client::testing::FUZZ_TARGETS;
use etcd_client::testing::fuzz::FuzzTarget;

static TARGET: OnceLock<&FuzzTarget> = OnceLock::new();

fn choose_target() -> &'static FuzzTarget {
    let mut targets = FUZZ_TARGETS.iter().copied().flatten().chain(etcdc::fuzz::TARGETS);
    let Ok(name) = env::var("ETCD_FUZZ_TARGET") else {
        targets.for_each(write_seeds);
        process::exit(0);
    };
    targets.find(|target| target.name == name).unwrap_or_else(|| panic!("no fuzz target is named {name}"))
}

fn write_seeds(target: &FuzzTarget) {
    fs::create_dir_all(target.name).expect("a writable folder");
    for (number, seed) in (target.seeds)().iter().enumerate() {
        fs::write(format!("{}/seed-{number}", target.name), seed).expect("a writable folder");
    }
    println!("{}", target.name);
}

libfuzzer_sys::fuzz_target!(init: { TARGET.get_or_init(choose_target); }, |input: &[u8]| {
    (TARGET.wait().check)(input);
});
