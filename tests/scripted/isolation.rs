//! Reads that must not be old: through the quorum by default, or never from a member that is known to be cut off.

use etcd_client::keys::GetOptions;
use etcd_client::{Config, ErrorKind};
use etcd_test_clients::{ValueText, kinds, ms};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::{Gate, wait_for};

use crate::member::Does::*;
use crate::member::Protocol::V2;
use crate::member::{Asked, Member, Protocol};

/// A member that answers plain reads, and reads through the quorum only until it is cut off.
fn member(protocol: Protocol, is_cut_off: &Gate) -> Member {
    let is_cut_off = is_cut_off.clone();
    protocol.member_by(move |asked| match asked {
        Asked::QuorumRead | Asked::Check if is_cut_off.is_open() => IsUndecided,
        _ => Answers,
    })
}

fn careful(config: Config) -> Config {
    config.set("quorum_reads", "false").set("refuse_isolated", "true")
}

#[on_both_protocols]
fn gets_read_through_the_quorum_unless_they_or_their_client_say_otherwise(protocol: Protocol) {
    let member = protocol.member(Answers);
    let client = protocol.client_of([&member]);
    client.keys().get("/k").wait().expect("an answer");
    for on in [false, true] {
        client.keys().get_with("/k", &GetOptions::new().quorum(on)).wait().expect("an answer");
    }
    let local = protocol.client_with(&[member.endpoint()], |config| config.set("quorum_reads", "false"));
    local.keys().get("/k").wait().expect("an answer");
    assert_eq!(member.asked(), [Asked::QuorumRead, Asked::Read, Asked::QuorumRead, Asked::Read]);
}

#[on_both_protocols]
fn a_member_that_is_cut_off_is_not_believed(protocol: Protocol) {
    let is_cut_off = Gate::new();
    let member = member(protocol, &is_cut_off);
    let client = protocol.client_with(&[member.endpoint()], careful);
    client.keys().get("/k").wait().expect("it is not cut off");
    is_cut_off.open();
    let failure = wait_for("the end of its last proof", || {
        let failure = client.keys().get("/k").wait().err()?;
        (kinds(&failure) == [ErrorKind::NoLeader]).then_some(failure)
    });
    assert_eq!(failure.kind(), ErrorKind::Cluster, "{failure:?}");
    assert!(failure.to_string().contains("cannot show that it belongs to the majority"), "{failure:?}");
    let quorum = client.keys().get_with("/k", &GetOptions::new().quorum(true)).wait().expect_err("no quorum");
    assert_eq!(quorum.list().next().expect("an entry").http_status(), Some(500));
}

// As a member does that is cut off from the others: it waits for them.
#[test]
fn gets_of_a_member_that_cannot_show_its_majority_end_before_their_deadline_and_say_why() {
    let waiting = V2.member_by(|asked| if asked == Asked::Read { Answers } else { IsSilent });
    let client = V2.client_with(&[waiting.endpoint()], |config| careful(config).request_timeout(ms(2000)));
    for _ in 0..2 {
        let failure = client.keys().get("/k").wait().expect_err("it may be old");
        assert_eq!((failure.kind(), kinds(&failure)), (ErrorKind::Cluster, vec![ErrorKind::NoLeader]), "{failure:?}");
        assert!(failure.to_string().contains("cannot show that it belongs to the majority"), "{failure:?}");
    }
    assert_eq!(waiting.reads(), 0, "what nobody may believe is not asked for");
}

#[test]
fn a_member_that_is_back_is_believed() {
    let is_back = Gate::new();
    let back = is_back.clone();
    let member = V2.member_by(move |asked| match asked {
        Asked::QuorumRead | Asked::Check if !back.is_open() => IsUndecided,
        _ => Answers,
    });
    let client = V2.client_with(&[member.endpoint()], careful);
    client.keys().get("/k").wait().expect_err("it is cut off");
    is_back.open();
    wait_for("an answer of the member that is back", || client.keys().get("/k").wait().ok());
}

#[on_both_protocols]
fn one_get_in_three_seconds_asks_for_a_proof(protocol: Protocol) {
    let member = protocol.member(Answers);
    let client = protocol.client_with(&[member.endpoint()], careful);
    for _ in 0..100 {
        client.keys().get("/k").wait().expect("it is not cut off");
    }
    assert_eq!((member.checks(), member.reads()), (1, 100));
}

#[on_both_protocols]
fn another_member_is_asked_instead_of_one_that_is_cut_off(protocol: Protocol) {
    let is_cut_off = Gate::new();
    let (cut_off, other) = (member(protocol, &is_cut_off), protocol.member(Answers));
    let client = protocol.client_with(&[cut_off.endpoint(), other.endpoint()], careful);
    client.keys().get("/k").wait().expect("the first");
    is_cut_off.open();
    wait_for("a get at the other one", || {
        client.keys().get("/k").wait().expect("somebody can be believed");
        (other.reads() > 0).then_some(())
    });
}

// A call goes there when the first one fails, and must not be the first to find out.
#[on_both_protocols]
fn a_member_that_was_cut_off_while_another_one_answered_is_not_believed(protocol: Protocol) {
    let is_cut_off = Gate::new();
    is_cut_off.open();
    let (first, second) = (protocol.member(Answers), member(protocol, &is_cut_off));
    let client = protocol.client_with(&[first.endpoint(), second.endpoint()], careful);
    client.keys().get("/k").wait().expect("the first");
    drop(first);
    let failure = client.keys().get("/k").wait().expect_err("nobody can be believed");
    assert_eq!(kinds(&failure), [ErrorKind::Connect, ErrorKind::NoLeader], "{failure:?}");
    assert!(!second.asked().contains(&Asked::Read));
}

#[on_both_protocols]
fn without_the_setting_a_member_that_is_cut_off_answers_with_what_it_has_as_in_go(protocol: Protocol) {
    let is_cut_off = Gate::new();
    is_cut_off.open();
    let member = member(protocol, &is_cut_off);
    let client = protocol.client_with(&[member.endpoint()], |config| config.set("quorum_reads", "false"));
    let quorum = GetOptions::new().quorum(true);
    assert_eq!(kinds(&client.keys().get_with("/k", &quorum).wait().expect_err("no quorum")), [ErrorKind::HttpStatus]);
    assert_eq!(client.keys().get("/k").wait().expect("from what it has").value_text(), "/k");
}

#[on_both_protocols]
fn a_client_that_meets_no_trouble_asks_for_nothing(protocol: Protocol) {
    let member = protocol.member(Answers);
    let client = protocol.client_of([&member]);
    for _ in 0..20 {
        client.keys().get("/k").wait().expect("an answer");
    }
    assert_eq!(member.asked(), [Asked::QuorumRead; 20]);
}
