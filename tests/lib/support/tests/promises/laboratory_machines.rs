//! The machines of the laboratory: their processes, disks and certificates, and members that come and go.

use std::io::ErrorKind;
use std::time::{Duration, Instant};

use etcd_test_support::{Authority, EtcdServer, Laboratory, TlsFiles, wait_until};

use super::laboratory::{ask, laboratory};

#[test]
fn a_dead_member_refuses_connections_and_a_frozen_one_never_answers() {
    let laboratory = laboratory();
    let dead = laboratory.kill(0);
    assert_eq!(ask(&laboratory, 0, "/v2/keys/").expect_err("dead").kind(), ErrorKind::ConnectionRefused);
    dead.end();
    laboratory.member(0).wait_healthy();
    let frozen = laboratory.freeze(1);
    assert_eq!(ask(&laboratory, 1, "/v2/keys/").expect_err("frozen").kind(), ErrorKind::WouldBlock);
    frozen.end();
    laboratory.cluster().wait_healthy();
    assert_eq!(ask(&laboratory, 1, "/v2/keys/").expect("it goes on").0, 200);
}

#[test]
fn a_slow_disk_delays_each_write() {
    const DELAY: Duration = Duration::from_millis(150);
    let laboratory = laboratory();
    let leader = laboratory.cluster().leader();
    let set = || {
        let started = Instant::now();
        laboratory.oracle(leader).set("/slow", "one");
        started.elapsed()
    };
    let Ok(slow) = laboratory.slow_disk(leader, DELAY) else { return };
    let took = set();
    assert!(took >= DELAY, "the leader has written in {took:?}");
    slow.end();
    wait_until("the disk is fast again", || set() < DELAY);
    laboratory.cluster().wait_healthy();
}

#[test]
fn a_member_with_a_full_disk_dies_of_its_next_snapshot_and_the_others_go_on() {
    let laboratory = laboratory();
    let full = laboratory.cluster().followers()[0];
    let Ok(disk) = laboratory.fill_disk(full) else { return };
    let writer = laboratory.oracle(laboratory.cluster().leader());
    wait_until("the member has no room", || {
        for number in 0..50 {
            writer.set("/full", &number.to_string());
        }
        laboratory.member(full).has_ended()
    });
    assert!(laboratory.member(full).log().contains("no space left on device"), "{}", laboratory.member(full).log());
    disk.end();
    laboratory.member(full).restart();
    let value = laboratory.oracle(full).value_by_quorum("/full");
    assert_eq!(value.as_deref(), Some("49"));
}

#[test]
fn members_restart_one_after_another_and_hand_the_lead_over() {
    let laboratory = laboratory();
    let pids = || laboratory.cluster().members().iter().map(|member| member.pid().expect("alive")).collect::<Vec<_>>();
    let before = pids();
    laboratory.rolling_restart();
    assert!(before.iter().zip(pids()).all(|(old, new)| *old != new));
    let old = laboratory.cluster().leader();
    let new = laboratory.change_leader();
    assert_ne!(old, new);
    assert_eq!(laboratory.cluster().leader(), new);
}

#[test]
fn members_go_and_come() {
    let laboratory = laboratory();
    let count = || laboratory.oracle(1).get("/v2/members").json()["members"].as_array().expect("a list").len();
    laboratory.oracle(1).set("/kept", "by the others");
    let removed = laboratory.remove_member(0);
    assert_eq!((count(), laboratory.member(0).has_ended()), (2, true));
    laboratory.cluster().wait_healthy();
    removed.end();
    assert_eq!(count(), 3);
    assert_eq!(laboratory.oracle(0).value_by_quorum("/kept").as_deref(), Some("by the others"));
    let added = laboratory.add_member("newcomer");
    assert_eq!(count(), 4);
    assert_eq!(added.oracle().value_by_quorum("/kept").as_deref(), Some("by the others"));
    laboratory.dismiss(&added);
    assert_eq!((count(), added.has_ended()), (3, true));
    laboratory.cluster().wait_healthy();
}

#[test]
fn a_swapped_certificate_is_shown_to_new_connections() {
    let files = TlsFiles::new();
    let laboratory = Laboratory::start_with(1, EtcdServer::builder().without_auth().client_cert_auth(&files));
    let reaches = || laboratory.oracle(0).answers("/v2/keys/");
    assert!(reaches());
    let swapped = laboratory.swap_certificate(&files, &Authority::new("a stranger").server(&["localhost"]));
    assert!(!reaches(), "nobody trusts the stranger");
    swapped.end();
    assert!(reaches());
}
