//! The callback for a cluster that becomes unreachable, and reachable again.

use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};

use etcd_client::{Client, Context, Error, ErrorKind};
use etcd_test_clients::{client_over_v2, ms};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::waiting::CEILING;
use etcd_test_support::{Gate, refused_endpoint, wait_until};

use crate::member::Does::*;
use crate::member::{Asked, Member, Protocol};

/// Gives why the cluster is unreachable, or None if it is reachable again. It disconnects when the callback is dropped.
fn changes(client: &Client, context: &Context) -> Receiver<Option<Error>> {
    let (sender, receiver) = channel();
    client.on_reachability(context, ms(20), move |change| drop(sender.send(change))).expect("a callback");
    receiver
}

fn wait_for_probes(member: &Member) {
    let before = member.asked().len();
    wait_until("the client probes on", || member.asked().len() > before + 4);
}

#[track_caller]
fn assert_dropped(changes: &Receiver<Option<Error>>) {
    assert_eq!(changes.recv_timeout(CEILING).expect_err("no change"), RecvTimeoutError::Disconnected);
}

#[on_both_protocols]
fn an_idle_client_reports_each_change_once(protocol: Protocol) {
    let (dead, fails, recovers) = (refused_endpoint(), Gate::new(), Gate::new());
    let gates = (fails.clone(), recovers.clone());
    let member = protocol.member_by(move |asked| match asked {
        Asked::Check if gates.0.is_open() && !gates.1.is_open() => HasNoLeader,
        _ => Answers,
    });
    let client = protocol.client(&[dead.endpoint(), member.endpoint()]);
    let changes = changes(&client, &Context::new());
    wait_for_probes(&member);
    assert!(changes.try_recv().is_err(), "one endpoint is enough");
    fails.open();
    let reason = changes.recv_timeout(CEILING).expect("a change").expect("unreachable");
    assert_eq!((reason.kind(), reason.list().len()), (ErrorKind::Cluster, 2));
    wait_for_probes(&member);
    recovers.open();
    assert!(changes.recv_timeout(CEILING).expect("a change").is_none());
    client.close(ms(30_000)).expect("closed");
    assert_dropped(&changes);
}

#[test]
fn the_callback_ends_with_its_context_or_client() {
    let dead = refused_endpoint();
    let client = client_over_v2(&dead.endpoint());
    let context = Context::new();
    let all = [changes(&client, &context), changes(&client, &Context::new())];
    assert!(all.iter().all(|changes| changes.recv_timeout(CEILING).expect("a change").is_some()));
    context.cancel();
    assert_dropped(&all[0]);
    drop(client);
    assert_dropped(&all[1]);
}
