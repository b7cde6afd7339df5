//! Elections and failing members while the library makes reads of its own: a program hears of neither.

use std::time::Duration;

use etcd_client::ErrorKind;
use etcd_test_clients::{kinds, ms};
use etcd_test_support::{GrpcCall, GrpcReply, ScriptedGrpc, wait_until};

use crate::member::Does::{Answers, Brings, BringsAndResets};
use crate::member::Protocol::V3;
use crate::member::v3::{asked, script};
use crate::member::{Asked, Does};
use crate::watching::{after, fails, indexes, watch};

const UNAVAILABLE: u32 = 14;

fn leader_changed() -> GrpcReply {
    GrpcReply::refusal(UNAVAILABLE, "etcdserver: leader changed")
}

/// A check of the member, or the read with which a watcher confirms a revision.
fn is_probe(call: &GrpcCall) -> bool {
    call.method.ends_with("/Range") && matches!(asked(call), None | Some(Asked::Check))
}

/// A member that gives the first `count` probes this reply.
fn failing_probes(count: usize, reply: GrpcReply, does: impl FnMut(Asked) -> Does + Send + 'static) -> ScriptedGrpc {
    let (mut answer, mut probes) = (script(does), 0);
    ScriptedGrpc::by(move |call| {
        probes += usize::from(is_probe(call));
        if is_probe(call) && probes <= count { reply.clone() } else { answer(call) }
    })
}

/// Brings 21 and 22 and breaks the connection. On the next one it is at 20, as if it had just started.
fn lags_after_a_restart(asked: Asked) -> Does {
    match asked {
        Asked::Watch(21) => BringsAndResets(20, vec![21, 22]),
        Asked::Watch(from) => Brings(20, vec![from]),
        _ => Answers,
    }
}

#[test]
fn a_watch_resumes_at_a_lagging_member_during_an_election() {
    let member = failing_probes(2, leader_changed(), lags_after_a_restart);
    let mut watcher = watch(&V3.client(&[member.endpoint()]), &after(20));
    assert_eq!(indexes(&mut watcher, 3), [21, 22, 23]);
}

#[test]
fn a_revision_that_no_member_can_confirm_is_an_outage_and_the_watch_goes_on_after_it() {
    let timed_out = GrpcReply::refusal(UNAVAILABLE, "etcdserver: request timed out");
    let member = failing_probes(1, timed_out, lags_after_a_restart);
    let mut watcher = watch(&V3.client(&[member.endpoint()]), &after(20).idle_timeout(Duration::ZERO));
    assert_eq!(indexes(&mut watcher, 2), [21, 22]);
    let failure = fails(&mut watcher);
    assert_eq!((failure.kind(), kinds(&failure)), (ErrorKind::Cluster, vec![ErrorKind::HttpStatus]), "{failure:?}");
    assert_eq!(indexes(&mut watcher, 1), [23]);
}

fn quiet(asked: Asked) -> Does {
    if asked == Asked::Check { Answers } else { Brings(19, vec![]) }
}

#[test]
fn a_quiet_watch_keeps_its_stream_when_an_election_strikes_the_check_of_its_member() {
    let member = failing_probes(2, leader_changed(), quiet);
    let mut watcher = watch(&V3.client(&[member.endpoint()]), &after(19).idle_timeout(ms(400)));
    wait_until("a check after those that failed", || {
        let failure = watcher.next().timeout(ms(50)).wait().expect_err("no event");
        assert_eq!(failure.kind(), ErrorKind::DeadlineExceeded, "{failure:?}");
        member.calls().iter().filter(|call| is_probe(call)).count() > 2
    });
    assert_eq!(member.connections(), 1);
}

#[test]
fn a_member_whose_leader_never_stops_changing_is_left() {
    let (unsettled, other) = (failing_probes(usize::MAX, leader_changed(), quiet), V3.member(Answers));
    let client = V3.client(&[unsettled.endpoint(), other.endpoint()]);
    assert_eq!(indexes(&mut watch(&client, &after(19).idle_timeout(ms(400))), 1), [20]);
    let probes = unsettled.calls().iter().filter(|call| is_probe(call)).count();
    assert!(probes <= 10, "{probes} probes");
}

#[test]
fn an_election_does_not_make_a_member_look_isolated() {
    let member = failing_probes(2, leader_changed(), |_| Answers);
    let client = V3.client_with(&[member.endpoint()], |config| config.set("refuse_isolated", "true"));
    client.keys().get("/k").wait().expect("it has a majority");
}
