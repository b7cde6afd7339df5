//! Locks that are shared with Go's `Mutex` and `Election`, in etcdctl and in etcd's own Lock and Election services.

use std::io::{BufRead, BufReader};
use std::process::{Child, Stdio};

use etcd_client::ErrorKind;
use etcd_test_clients::KeysText;
use etcd_test_support::child_process::{signal, spawn_for_life};
use etcd_test_support::etcd_program::etcd_tool;
use etcd_test_support::wait_until;
use serde_json::json;

use crate::locks::fixture::*;

fn etcdctl(etcd: &Etcd, arguments: &[&str]) -> Child {
    let mut command = etcd_tool("etcdctl");
    command.args(["--dial-timeout=60s", "--endpoints", &etcd.server.endpoint()]).args(arguments).stdout(Stdio::piped());
    spawn_for_life(command).expect("etcdctl is installed")
}

#[test]
fn etcdctl_lock_and_elect_take_turns_with_ours() {
    let etcd = Etcd::empty();
    for (arguments, value) in [(["lock", "--ttl=600", NAME], ""), (["elect", NAME, "theirs"], "theirs")] {
        let (lock, session) = (etcd.hold("first"), etcd.session());
        let mut theirs = etcdctl(&etcd, &arguments);
        etcd.wait_for_values(&["first", value]);
        let mut waiter = etcd.enqueue(&session, "last");
        lock.release().wait().expect("released");
        let mut lines = BufReader::new(theirs.stdout.take().expect("a pipe")).lines();
        let key = lines.next().expect("etcdctl wins").expect("text");
        assert_eq!(etcd.client.lock_holder(NAME).wait().expect("a holder").kvs.keys_text(), [key]);
        assert_waits(&mut waiter);
        signal(&theirs, libc::SIGINT);
        theirs.wait().expect("etcdctl ends");
        won(waiter).release().wait().expect("released");
    }
}

#[test]
fn a_mutex_waits_for_ours_and_an_election_names_our_leader() {
    let etcd = Etcd::empty();
    let (lock, oracle, lease) = (etcd.hold("job"), etcd.oracle.clone(), etcd.oracle.grant());
    let name_in_base64 = "am9i";
    assert_eq!(oracle.ask("/v3/election/leader", &json!({"name": name_in_base64}))["kv"]["value"], name_in_base64);
    let mutex =
        std::thread::spawn(move || oracle.ask("/v3/lock/lock", &json!({"name": name_in_base64, "lease": lease})));
    wait_until("the mutex has an entry", || etcd.values().len() == 2);
    assert!(!mutex.is_finished());
    drop(lock);
    mutex.join().expect("the mutex is locked");
    let failure = fails(try_to_lock(&etcd.session(), ""), ErrorKind::Locked);
    assert_eq!(failure.kv().expect("a holder").lease(), Some(lease));
}

#[test]
fn the_key_of_a_short_or_negative_lease_is_that_of_a_mutex() {
    let etcd = Etcd::empty();
    for lease in [0xab, -0xab] {
        etcd.oracle.ask("/v3/lease/grant", &json!({"ID": lease, "TTL": 600}));
        etcd.oracle.ask("/v3/lock/lock", &json!({"name": "am9i", "lease": lease}));
        let session = etcd.client.resume_session(lease).wait().expect("resumed");
        try_to_lock(&session, "").expect("the mutex's entry").release().wait().expect("released");
    }
}
