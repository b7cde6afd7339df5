//! Programs that start during the faults: each has a new client, writes a key and tries the lock.

use std::rc::Rc;
use std::time::Duration;

use etcd_client::coordination::LockOptions;

use super::program::{Limit, Program, blocking};
use crate::machine;
use crate::properties::Exception;
use crate::properties::holders::{Asked, LOCK_NAME};
use crate::schedule::{Fault, Kind};

/// Within this time a new client has chosen its cluster.
const FIRST_CONTACT: Duration = Duration::from_secs(2);
/// A first connection, a login and a comparison of the endpoints cost about as much as this many calls.
const CALLS_FOR_START: u64 = 6;

pub(super) fn run(program: &Program) {
    let shared = &program.shared;
    while program.pause_writes(3000) {
        if !can_find_cluster(program) {
            program.judge().except(Exception::NewClientHasNoWay);
            continue;
        }
        shared.effort.borrow_mut().calls += CALLS_FOR_START;
        shared.effort.borrow_mut().new_clients += 1;
        let (client, value) = (shared.new_client(program.load.client), program.new_name());
        let put = program.write("put", Limit::Default, blocking(client.kv().put("new/key", &value)));
        shared.calls.add_kv_write(&value, &put, program.has_receipts());
        let asked = Asked::now(program.etcd());
        let options = LockOptions::new().no_wait(true).ttl(Duration::from_secs(3));
        if let Ok(lock) = program.call("try_lock", Limit::Default, blocking(client.lock_with(LOCK_NAME, &options))) {
            shared.holders.add_lock(program.etcd(), program.judge(), program.host(), &Rc::new(lock), asked);
        }
        _ = client.close(Duration::from_secs(1));
    }
}

fn can_find_cluster(program: &Program) -> bool {
    let (schedule, now) = (&program.shared.schedule, machine::now());
    let may_stray = !schedule.settings.names_cluster && schedule.has_fault(|kind| matches!(kind, Kind::Stray(_)));
    let hides_cluster = |fault: &Fault| fault.kind == Kind::NameServer || (may_stray && !fault.kind.keeps_reach());
    !schedule.faults.iter().any(|fault| fault.meets(now, now + FIRST_CONTACT) && hides_cluster(fault))
}
