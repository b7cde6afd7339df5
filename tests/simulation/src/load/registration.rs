//! A registration whose value changes.

use std::time::Duration;

use super::program::{Limit, Program, blocking};
use crate::properties::Check;

/// The prefix of the registrations' keys.
pub const SERVICES: &str = "services/";

pub(super) fn run(program: &Program, ttl_s: i64, change_ms: u64) {
    let (key, mut value) = (format!("{SERVICES}{}", program.load.seed), program.new_name());
    let ttl = Duration::from_secs(ttl_s.unsigned_abs());
    let registration = program.client.register(&key, &value, ttl).expect("a registration");
    program.shared.effort.borrow_mut().long_lived += 1;
    let store_has = |wanted: Option<&str>| {
        let store = program.etcd().store();
        let stored = store.get(key.as_bytes(), store.revision).map(|stored| String::from_utf8_lossy(&stored.value));
        if stored.as_deref() == wanted { Ok(()) } else { Err(format!("{key} is {stored:?} and not {wanted:?}")) }
    };
    while program.pause_writes(change_ms) {
        // The next value would hide an old one that is still there.
        if program.below(2) == 0 {
            program.eventually(Check::RegistrationWrong, || store_has(Some(&value)));
        }
        value = program.new_name();
        program.shared.effort.borrow_mut().calls += 1;
        if registration.set_value(&value).is_err() {
            return program
                .report_late(Check::RegistrationWrong, "it has ended, though nobody else has written its key");
        }
        if program.below(2) == 0 {
            let cluster = program.etcd().current();
            if program.call("registration wait", Limit::Default, blocking(registration.confirm())).is_ok() {
                let was_written = program.etcd().store().all_changes().iter().rev().any(|change| change.value == value);
                program.require_of_store(
                    cluster,
                    was_written,
                    "a registration's wait has ended before its value was written",
                );
            }
        }
    }
    program.eventually(Check::RegistrationWrong, || store_has(Some(&value)));
    if program.call("registration close", Limit::Default, blocking(registration.close())).is_ok() {
        store_has(None).unwrap_or_else(|why| program.report_late(Check::RegistrationWrong, &why));
    }
    program.eventually(Check::RegistrationWrong, || store_has(None));
}
