//! The single calls about leases, members, users, roles and maintenance.

use std::{env, fs, process, thread};

use etcd_test_harness::capi::admin::roles::ETCD_READ;
use etcd_test_harness::{Context, Failure, KvPut};

use super::program::{LONG_DEADLINE_MS, Limit, Program};
use crate::etcd::member_id;
use crate::front::Front;
use crate::schedule::Limits;

type Call<'a, T> = &'a dyn Fn(Option<&Context>) -> Result<T, Failure>;

fn any<T>(program: &Program, name: &'static str, call: Call<'_, T>) -> Result<T, Failure> {
    program.call(name, program.limit(Limits::Mixed), call)
}

/// A write whose outcome is checked by the name that it writes.
fn write<T>(program: &Program, name: &'static str, written: &str, call: Call<'_, T>) -> Option<T> {
    let result = any(program, name, call);
    program.shared.calls.add_write(written, &result);
    result.ok()
}

pub(super) fn leases(program: &Program) {
    let (client, mut id) = (&program.client, (program.load.seed as i64) << 44);
    while program.pause_writes(700) {
        id += 1;
        let (value, key) = (program.new_name(), format!("leased/{}", program.load.seed));
        let options = match program.below(3) {
            0 => KvPut { ttl_ms: Some(2000), ..KvPut::default() },
            _ => {
                write(program, "grant", &id.to_string(), &|context| client.lease_grant(context, 3000, id));
                KvPut { lease: Some(id), ..KvPut::default() }
            }
        };
        let put = any(program, "put with a lease", &|context| client.kv_with(context).put_with(&key, &value, &options));
        program.shared.calls.add_kv_write(&value, &put, program.has_receipts());
        match program.below(4) {
            0 => _ = any(program, "keep_alive", &|context| client.lease_keep_alive(context, id)),
            1 => _ = any(program, "lease get", &|context| client.lease_get(context, id, true)),
            2 => _ = any(program, "lease list", &|context| client.lease_list(context)),
            _ => _ = any(program, "revoke", &|context| client.lease_revoke(context, id)),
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
    let (client, user, role) = (&program.client, &program.new_name(), &program.new_name());
    write(program, "user add", user, &|context| client.auth_with(context).user_add(user, "first"));
    write(program, "role add", role, &|context| client.auth_with(context).role_add(role));
    let calls: [(_, Call<'_, ()>); 11] = [
        ("auth status", &|context| client.auth_with(context).status().map(drop)),
        ("change password", &|context| client.auth_with(context).user_change_password(user, "second")),
        ("user grant", &|context| client.auth_with(context).user_grant(user, &[role])),
        ("user get", &|context| client.auth_with(context).user_get(user).map(drop)),
        ("user list", &|context| client.auth_with(context).user_list().map(drop)),
        ("user revoke", &|context| client.auth_with(context).user_revoke(user, &[role])),
        ("role grant", &|context| client.auth_with(context).role_grant_range(role, "a", Some("b"), ETCD_READ)),
        ("role ranges", &|context| client.auth_with(context).role_ranges(role).map(drop)),
        ("role revoke", &|context| client.auth_with(context).role_revoke_range(role, "a", Some("b"))),
        ("role remove", &|context| client.auth_with(context).role_remove(role)),
        ("user remove", &|context| client.auth_with(context).user_remove(user)),
    ];
    for (name, call) in calls.into_iter().filter(|_| program.below(3) == 0 && program.is_running()) {
        _ = any(program, name, call);
    }
}

fn members(program: &Program) {
    let (client, url) = (&program.client, format!("http://{}:2380", program.new_name()));
    _ = any(program, "member list", &|context| client.members_list(context));
    _ = any(program, "leader", &|context| client.members_leader(context));
    // Behind a front, a sync would lead past it.
    if program.shared.schedule.setup.front == Front::Nothing {
        _ = any(program, "sync", &|context| client.sync_with(context));
        // It may be running already.
        _ = client.start_auto_sync(5000);
    }
    let added = program.call("add learner", Limit::Default, |_| client.members_add_learner(&url));
    program.shared.calls.add_write(&url, &added);
    if let Ok(learner) = added {
        _ = program.call("promote", Limit::Default, |_| client.members_promote(&learner.id));
        _ = any(program, "member update", &|context| client.members_update(context, &learner.id, &[&url]));
        _ = any(program, "member remove", &|context| client.members_remove(context, &learner.id));
    }
}

fn maintenance(program: &Program) {
    let (client, world) = (&program.client, &program.shared.world);
    let endpoint = &world.endpoints[program.below(world.endpoints.len() as u64) as usize];
    let (lengthy, serves_http) = (program.limit(Limits::Mixed).for_waiting(), !world.setup.front.is_proxy());
    match program.below(16) {
        0 => _ = program.call("defragment", lengthy, |context| client.maintenance_with(context).defragment(endpoint)),
        1 => snapshot(program, endpoint, lengthy),
        2 => {
            let id = format!("{:x}", member_id(program.below(world.setup.members as u64) as usize));
            // It may have to connect to all three members in turn, which takes 15 round trips.
            let limit = match program.limit(Limits::Mixed) {
                Limit::Default if program.lasting_round_trip_ms() > 300 => Limit::Deadline(LONG_DEADLINE_MS),
                limit => limit,
            };
            _ = program.call("move leader", limit, |context| client.maintenance_with(context).move_leader(&id));
        }
        3 => {
            let revision = (program.etcd().store().revision - 50).max(1);
            _ = any(program, "compact", &|context| client.kv_with(context).compact(revision, false));
        }
        4..6 if serves_http => _ = program.call("version", Limit::Default, |_| client.version()),
        6..8 if serves_http => _ = program.call("health", Limit::Default, |_| client.health(None)),
        8..10 => _ = any(program, "disarm", &|context| client.maintenance_with(context).disarm(None, 0)),
        10..12 => _ = any(program, "hash", &|context| client.maintenance_with(context).hash_kv(None, 0)),
        _ => _ = any(program, "status", &|context| client.maintenance_with(context).status(Some(endpoint))),
    }
}

/// The only call that leaves the simulation: the library writes a real file.
fn snapshot(program: &Program, endpoint: &str, limit: Limit) {
    let name = format!("etcd-simulation-{}-{:?}-{}", process::id(), thread::current().id(), program.load.seed);
    // The library draws the name of its temporary file from the seed, so two runs must not share a folder.
    let (folder, mut received) = (env::temp_dir().join(name), 0);
    fs::create_dir_all(&folder).expect("a folder");
    let path = folder.join("snapshot");
    _ = program.call("snapshot", limit, |context| {
        program.client.maintenance_with(context).snapshot(endpoint, &path, |so_far, _| received = so_far)
    });
    program.shared.effort.borrow_mut().bytes += received;
    _ = fs::remove_dir_all(folder);
}
