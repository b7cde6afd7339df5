//! Clients of the keys API that share keys with TTLs, trees and queues.

use std::time::Duration;

use etcd_client::keys::Response;
use etcd_client::{Client, Result};
use etcd_test_checker::Seeded;
use etcd_test_checker::shared_keys::{Call, Request};
use etcd_test_load::shared_keys::{DIRECTORY, Recorder, Role, Stage, Watching, Worker};

use super::program::{Limit, Program};
use crate::etcd::{TENANT, TENANT_PASSWORD};
use crate::properties::{Check, calls, was_replaced};
use crate::schedule::LOAD_ENDS_AT;
use crate::{machine, world};

/// Longer than the deadline of a call.
const RUSH: Duration = Duration::from_secs(7);
/// The numbers of tenants are above those of the other clients.
const FIRST_TENANT: usize = 100;
/// A write names its key and its directories in comparisons, and in the reads that explain a refusal.
const WRITE_BYTES: u64 = 300;
/// After a conflict, an append offers many names.
const APPEND_BYTES: u64 = 2500;

impl Stage for Program {
    fn now(&self) -> u64 {
        calls::now()
    }

    fn is_calm(&self) -> bool {
        self.calm().is_some() && !self.trouble().has_silent_connections()
    }

    fn record(&self, call: Call) {
        let mut effort = self.shared.effort.borrow_mut();
        effort.bytes += match call.request {
            Request::Append { .. } => APPEND_BYTES,
            Request::Set { .. } | Request::Refresh { .. } | Request::Directory { .. } | Request::Delete => WRITE_BYTES,
            Request::Get { .. } | Request::Event => 0,
        };
        for node in call.nodes.iter().chain(&call.previous) {
            effort.ttls += u64::from(node.ttl.is_some());
            effort.bytes += (node.key.len() + node.value.len() + size_of::<[i64; 4]>()) as u64;
        }
        self.shared.shared_keys.add(self.etcd(), call);
    }

    fn carry_out(&self, call: &dyn Fn() -> Result<Response>) -> Result<Response> {
        self.call("shared keys", Limit::Default, |_| call())
    }
}

pub(super) fn run(program: &Program, role: Role, pause_ms: u64, is_tenant: bool) {
    let (client, number) = client(program, is_tenant);
    let mut worker = worker(program, &client, number);
    // The first call comes before any fault, so that a tenant knows its cluster.
    worker.step(role);
    while program.pause_writes(pause_ms) {
        worker.step(role);
    }
}

pub(super) fn rush(program: &Program, role: Role, at_ms: u64, pause_ms: u64) {
    let mut worker = worker(program, &program.client, program.load.client);
    let begins_at = Duration::from_millis(at_ms);
    world::sleep(begins_at);
    while program.pause_writes(pause_ms) && machine::now() < begins_at + RUSH {
        worker.step(role);
    }
}

pub(super) fn watch(program: &Program, is_tenant: bool) {
    let (client, number) = client(program, is_tenant);
    let mut watching = Watching::new(Recorder { stage: program, client: &client, number }, 1);
    program.shared.effort.borrow_mut().long_lived += 1;
    while program.is_running() || watching.watched.until < last_created(program) {
        if program.has_run_out(LOAD_ENDS_AT) {
            let why = format!("a watcher of shared keys is at {}", watching.watched.until);
            return program.report_late(Check::WatcherBehind, &why);
        }
        let asked_at = machine::now();
        match watching.next() {
            _ if was_replaced(program.etcd()) => break,
            Ok(event) => watching.record(&event),
            Err(failure) => program.check_failure("a watcher of shared keys", &failure, asked_at, 0),
        }
    }
    program.shared.shared_keys.add_watcher(watching.watched);
}

/// The revision of the newest file. A later change can be a refresh, which has no event.
fn last_created(program: &Program) -> u64 {
    let store = program.etcd().store();
    let mut created = store.all_changes().iter().filter(|change| change.version == 1);
    let newest = created.rfind(|change| change.key.starts_with(DIRECTORY.as_bytes()) && !change.key.ends_with(b"/"));
    newest.map_or(0, |file| file.mod_revision as u64)
}

fn worker<'a>(program: &'a Program, client: &'a Client, number: usize) -> Worker<'a> {
    let random = Seeded::new(program.below(u64::MAX));
    Worker::new(Recorder { stage: program, client, number }, program.load.seed, random)
}

/// Returns it with its number. A tenant needs its own, beside the usual one of its host.
fn client(program: &Program, is_tenant: bool) -> (Client, usize) {
    let shared = &program.shared;
    if !is_tenant || !shared.schedule.setup.has_users {
        return (program.client.clone(), program.load.client);
    }
    program.etcd().add_tenant(DIRECTORY);
    shared.effort.borrow_mut().tenants += 1;
    let config = shared.config(program.load.client).credentials(TENANT, TENANT_PASSWORD);
    (Client::new(config).expect("a client"), FIRST_TENANT + program.load.seed as usize)
}
