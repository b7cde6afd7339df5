//! Which calls need a token, and what each says to a bad one.

use std::time::Duration;

use etcd_test_simulation::etcd::messages::watch_request::RequestUnion;
use etcd_test_simulation::etcd::messages::*;
use prost::Message;

use crate::server::{Server, assert_alike};
use crate::wire::{Stream, Wire};

const PASSWORD: &str = "secret";
pub(crate) const LEASE_WITH_KEY: i64 = 7;
const MISSING_LEASE: i64 = 8;

#[test]
fn no_token_a_wrong_one_and_the_right_one() {
    assert_alike(|server| {
        let (wire, token) = enable_auth(server);
        for token in [None, Some("malformed"), Some("unknown.1"), Some("a.b.1"), Some(&token)] {
            try_every_call(&wire.with_token(token));
        }
        let revoke = LeaseRevokeRequest { id: LEASE_WITH_KEY };
        wire.with_token(None).compare::<LeaseRevokeResponse>("Lease/LeaseRevoke", &revoke);
    });
}

#[test]
fn a_token_after_a_change_of_the_password() {
    assert_alike(|server| {
        let (wire, _) = enable_auth(server);
        wire.call::<()>("Auth/UserChangePassword", &root()).expect("a new password");
        try_every_call(&wire);
    });
}

#[test]
fn a_token_after_auth_is_switched_off() {
    assert_alike(|server| {
        let (wire, _) = enable_auth(server);
        wire.compare::<AuthDoneResponse>("Auth/AuthDisable", &AuthEmptyRequest {});
        try_every_call(&wire);
    });
}

#[test]
fn a_token_after_a_restart() {
    assert_alike(|server| {
        let (wire, token) = enable_auth(server);
        // etcd applies the end of its log again, logins too, unless its database was written since. This writes it.
        wire.compact(wire.put("a", "1", 0));
        server.restart();
        try_every_call(&Wire::connect(server).with_token(Some(&token)));
    });
}

#[test]
fn a_token_from_the_future_waits_for_its_index() {
    const ENTRIES_AHEAD: u64 = 50;
    assert_alike(|server| {
        let (wire, token) = enable_auth(server);
        let index: u64 = token.split_once('.').and_then(|(_, index)| index.parse().ok()).expect("an index");
        let early = wire.with_token(Some(&format!("unknown.{}", index + ENTRIES_AHEAD)));
        let mut waiting = begin_every_call(&early);
        // No condition shows that a call hangs, so the first one gets time in which all others could be answered.
        let mut limit = Duration::from_secs(1);
        waiting.retain_mut(|(method, stream)| {
            let has_ended =
                note_answer(server, method, stream, std::mem::replace(&mut limit, Duration::from_millis(20)));
            !has_ended
        });
        (0..ENTRIES_AHEAD).for_each(|_| _ = wire.put("a", "1", 0));
        note_answers(server, waiting);
    });
}

fn root() -> AuthUserPasswordRequest {
    AuthUserPasswordRequest { name: "root".into(), password: PASSWORD.into(), options: None }
}

/// Returns a connection that has logged in, and its token.
pub(crate) fn enable_auth<'a>(server: &'a Server<'a>) -> (Wire<'a>, String) {
    let wire = Wire::connect(server);
    wire.compare::<LeaseGrantResponse>("Lease/LeaseGrant", &LeaseGrantRequest { ttl: 3600, id: LEASE_WITH_KEY });
    wire.put("leased", "1", LEASE_WITH_KEY);
    wire.call::<()>("Auth/UserAdd", &root()).expect("a user");
    let role = AuthUserGrantRoleRequest { user: "root".into(), role: "root".into() };
    wire.compare::<AuthDoneResponse>("Auth/UserGrantRole", &role);
    wire.compare::<AuthDoneResponse>("Auth/AuthEnable", &AuthEmptyRequest {});
    let token = wire.log_in("root", PASSWORD).expect("a token");
    (wire.with_token(Some(&token)), token)
}

fn try_every_call(wire: &Wire) {
    note_answers(wire.server, begin_every_call(wire));
}

/// The calls run at once, so none of them may change whether another is refused.
fn begin_every_call<'a>(wire: &Wire<'a>) -> Vec<(&'static str, Stream<'a>)> {
    fn begin<'a>(wire: &Wire<'a>, method: &'static str, request: impl Message) -> (&'static str, Stream<'a>) {
        (method, wire.begin(method, &request))
    }
    let watch = WatchCreateRequest { key: "quiet".into(), watch_id: 5, ..Default::default() };
    vec![
        begin(wire, "KV/Range", RangeRequest { key: "a".into(), ..Default::default() }),
        begin(wire, "KV/Put", PutRequest { key: "a".into(), ..Default::default() }),
        begin(wire, "KV/Compact", CompactionRequest { revision: i64::MAX, physical: false }),
        begin(wire, "Watch/Watch", WatchRequest { request_union: Some(RequestUnion::CreateRequest(watch)) }),
        begin(wire, "Lease/LeaseGrant", LeaseGrantRequest { ttl: 3600, id: 0 }),
        begin(wire, "Lease/LeaseRevoke", LeaseRevokeRequest { id: MISSING_LEASE }),
        begin(wire, "Lease/LeaseKeepAlive", LeaseKeepAliveRequest { id: LEASE_WITH_KEY }),
        begin(wire, "Lease/LeaseTimeToLive", LeaseTimeToLiveRequest { id: LEASE_WITH_KEY, keys: true }),
        begin(wire, "Lease/LeaseLeases", LeaseLeasesRequest {}),
        begin(wire, "Cluster/MemberList", MemberListRequest::default()),
        begin(wire, "Cluster/MemberRemove", MemberRemoveRequest { id: 1 }),
        begin(wire, "Maintenance/Status", StatusRequest {}),
        begin(wire, "Maintenance/Alarm", AlarmRequest::default()),
        begin(wire, "Maintenance/HashKV", HashKvRequest::default()),
        begin(wire, "Maintenance/Snapshot", SnapshotRequest {}),
        begin(wire, "Maintenance/MoveLeader", MoveLeaderRequest { target_id: 1 }),
        begin(wire, "Auth/AuthStatus", AuthEmptyRequest {}),
        begin(wire, "Auth/UserList", AuthEmptyRequest {}),
        begin(wire, "Auth/Authenticate", AuthenticateRequest { name: "root".into(), password: PASSWORD.into() }),
    ]
}

fn note_answers(server: &Server, calls: Vec<(&str, Stream)>) {
    for (method, mut stream) in calls {
        assert!(note_answer(server, method, &mut stream, Duration::from_secs(60)), "{method} has no answer");
    }
}

/// Notes whether the call was refused, and how. Returns whether it was answered in time.
fn note_answer(server: &Server, method: &str, stream: &mut Stream, limit: Duration) -> bool {
    // A watch is refused in a response.
    let answer = if method == "Watch/Watch" {
        let without_header = |response| format!("{:?}", WatchResponse { header: None, ..response });
        stream.receive_within(limit).map(|answer| answer.map(without_header))
    } else {
        stream.receive_within(limit).map(|answer| answer.map(|()| "served".to_owned()))
    };
    server.note(method, &answer);
    answer.is_some()
}
