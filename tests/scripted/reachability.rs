//! The callback for a cluster that becomes unreachable, and reachable again.

use std::sync::mpsc::{Receiver, RecvTimeoutError};

use etcd_client::capi::status::*;
use etcd_test_harness::{Client, Context, Failure, Queue};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::waiting::CEILING;
use etcd_test_support::{Gate, refused_endpoint, wait_until};

use crate::member::Does::*;
use crate::member::{Asked, Member, Protocol};

fn wait_for_probes(member: &Member) {
    let before = member.asked().len();
    wait_until("the client probes on", || member.asked().len() > before + 4);
}

#[track_caller]
fn assert_dropped(changes: &Receiver<Option<Failure>>) {
    assert_eq!(changes.recv_timeout(CEILING), Err(RecvTimeoutError::Disconnected));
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
    let changes = client.on_reachability(None, None);
    wait_for_probes(&member);
    assert!(changes.try_recv().is_err(), "one endpoint is enough");
    fails.open();
    let reason = changes.recv_timeout(CEILING).expect("a change").expect("unreachable");
    assert_eq!((reason.status, reason.list.len()), (ETCD_ERR_CLUSTER, 2));
    wait_for_probes(&member);
    recovers.open();
    assert_eq!(changes.recv_timeout(CEILING), Ok(None));
    client.close(30_000).expect("closed");
    assert_dropped(&changes);
}

#[test]
fn the_callback_ends_with_its_context_queue_or_client() {
    let dead = refused_endpoint();
    let (client, context, queue) = (Client::over_v2(&dead.endpoint()), Context::new(), Queue::default());
    let all = [(Some(&context), None), (None, Some(&queue)), (None, None)]
        .map(|(context, queue)| client.on_reachability(context, queue));
    wait_until("the queue runs its callback", || queue.poll(0, 1) == 1);
    assert!(all.iter().all(|changes| changes.recv_timeout(CEILING).expect("a change").is_some()));
    context.cancel();
    assert_dropped(&all[0]);
    drop(queue);
    assert_dropped(&all[1]);
    drop(client);
    assert_dropped(&all[2]);
}
