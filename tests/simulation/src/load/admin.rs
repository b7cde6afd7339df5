//! The single calls about leases, members, users, roles and maintenance.

use std::cell::Cell;
use std::time::Duration;
use std::{env, fs, process, thread};

use etcd_client::admin::{KeyRange, Permission};
use etcd_client::kv::PutOptions;
use etcd_client::{Call, Output, Result};

use super::program::{LONG_DEADLINE_MS, Limit, Program, blocking};
use crate::etcd::member_id;
use crate::front::Front;
use crate::schedule::Limits;

fn any<T: Output>(program: &Program, name: &'static str, call: Call<T>) -> Result<T> {
    program.call(name, program.limit(Limits::Mixed), blocking(call))
}

/// A write whose outcome is checked by the name that it writes.
fn write<T: Output>(program: &Program, name: &'static str, written: &str, call: Call<T>) {
    let result = any(program, name, call);
    program.shared.calls.add_write(written, &result);
}

/// Makes one call in three.
fn sometimes<T: Output>(program: &Program, name: &'static str, call: Call<T>) {
    if program.below(3) == 0 && program.is_running() {
        _ = any(program, name, call);
    }
}

pub(super) fn leases(program: &Program) {
    let (leases, mut id) = (program.client.leases(), (program.load.seed as i64) << 44);
    while program.pause_writes(700) {
        id += 1;
        let (value, key) = (program.new_name(), format!("leased/{}", program.load.seed));
        let options = match program.below(3) {
            0 => PutOptions::new().ttl(Duration::from_secs(2)),
            _ => {
                write(program, "grant", &id.to_string(), leases.grant_with_id(Duration::from_secs(3), id));
                PutOptions::new().lease(id)
            }
        };
        let put = any(program, "put with a lease", program.client.kv().put_with(&key, &value, &options));
        program.shared.calls.add_kv_write(&value, &put, program.has_receipts());
        match program.below(4) {
            0 => _ = any(program, "keep_alive", leases.keep_alive(id)),
            1 => _ = any(program, "lease get", leases.get_with_keys(id)),
            2 => _ = any(program, "lease list", leases.list()),
            _ => _ = any(program, "revoke", leases.revoke(id)),
        }
    }
}

pub(super) fn run(program: &Program) {
    while program.pause_writes(1000) {
        match program.below(4) {
            0 => users(program),
            1 => members(program),
            _ => maintenance(program),
        }
    }
}

fn users(program: &Program) {
    let (user, role) = (&program.new_name(), &program.new_name());
    let users = program.client.users();
    let roles = program.client.roles();
    let range = KeyRange::Between(b"a", b"b");
    write(program, "user add", user, users.add(user, "first"));
    write(program, "role add", role, roles.add(role));
    sometimes(program, "auth status", program.client.auth().is_enabled());
    sometimes(program, "change password", users.change_password(user, "second"));
    sometimes(program, "user grant", users.grant(user, [role]));
    sometimes(program, "user get", users.roles(user));
    sometimes(program, "user list", users.list());
    sometimes(program, "user revoke", users.revoke(user, [role]));
    sometimes(program, "role grant", roles.grant_range(role, range, Permission::Read));
    sometimes(program, "role ranges", roles.ranges(role));
    sometimes(program, "role revoke", roles.revoke_range(role, range));
    sometimes(program, "role remove", roles.remove(role));
    sometimes(program, "user remove", users.remove(user));
}

fn members(program: &Program) {
    let (client, url) = (&program.client, format!("http://{}:2380", program.new_name()));
    let members = client.members();
    _ = any(program, "member list", members.list());
    _ = any(program, "leader", members.leader());
    // Behind a front, a sync would lead past it.
    if program.shared.schedule.setup.front == Front::Nothing {
        _ = any(program, "sync", client.sync());
        // It may be running already.
        _ = client.start_auto_sync(Duration::from_secs(5));
    }
    let added = program.call("add learner", Limit::Default, blocking(members.add_learner([&url])));
    program.shared.calls.add_write(&url, &added);
    if let Ok(learner) = added {
        _ = program.call("promote", Limit::Default, blocking(members.promote(learner.id)));
        _ = any(program, "member update", members.update(learner.id, [&url]));
        _ = any(program, "member remove", members.remove(learner.id));
    }
}

fn maintenance(program: &Program) {
    let (client, world) = (&program.client, &program.shared.world);
    let maintenance = client.maintenance();
    let endpoint = &world.endpoints[program.below(world.endpoints.len() as u64) as usize];
    let (lengthy, serves_http) = (program.limit(Limits::Mixed).for_waiting(), !world.setup.front.is_proxy());
    match program.below(16) {
        0 => _ = program.call("defragment", lengthy, blocking(maintenance.defragment(endpoint))),
        1 => snapshot(program, endpoint, lengthy),
        2 => {
            let id = member_id(program.below(world.setup.members as u64) as usize);
            // It may have to connect to all three members in turn, which takes 15 round trips.
            let limit = match program.limit(Limits::Mixed) {
                Limit::Default if program.lasting_round_trip_ms() > 300 => Limit::Deadline(LONG_DEADLINE_MS),
                limit => limit,
            };
            _ = program.call("move leader", limit, blocking(maintenance.move_leader(id)));
        }
        3 => {
            let revision = (program.etcd().store().revision - 50).max(1);
            _ = any(program, "compact", client.kv().compact(revision));
        }
        4..6 if serves_http => _ = program.call("version", Limit::Default, blocking(client.version())),
        6..8 if serves_http => _ = program.call("health", Limit::Default, blocking(client.health(None))),
        8..10 => _ = any(program, "disarm", maintenance.disarm(None, None)),
        10..12 => _ = any(program, "hash", maintenance.hash_kv(None, 0)),
        _ => _ = any(program, "status", maintenance.status(Some(endpoint))),
    }
}

/// The only call that leaves the simulation: the library writes a real file.
fn snapshot(program: &Program, endpoint: &str, limit: Limit) {
    let name = format!("etcd-simulation-{}-{:?}-{}", process::id(), thread::current().id(), program.load.seed);
    // The library draws the name of its temporary file from the seed, so two runs must not share a folder.
    let (folder, received) = (env::temp_dir().join(name), Cell::new(0));
    fs::create_dir_all(&folder).expect("a folder");
    let path = folder.join("snapshot");
    _ = program.call("snapshot", limit, |context| {
        let context = context.cloned().unwrap_or_default();
        program.client.maintenance().snapshot(endpoint, &path, &context, |so_far, _| received.set(so_far))
    });
    program.shared.effort.borrow_mut().bytes += received.get();
    _ = fs::remove_dir_all(folder);
}
