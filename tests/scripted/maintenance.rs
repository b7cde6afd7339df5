//! Maintenance calls and learners: where requests go, and failures that a real etcd rarely shows.

use etcd_client::testing::messages::*;
use etcd_client::{ApiCode, Client, ErrorKind, Outcome};
use etcd_test_clients::{PATIENT, config};
use etcd_test_support::{GrpcReply, ScriptedGrpc, refused_endpoint};
use prost::Message;

use crate::member::Protocol::V3;

fn reply(message: impl Message) -> GrpcReply {
    GrpcReply::message(&message.encode_to_vec())
}

fn count(server: &ScriptedGrpc, method: &str) -> usize {
    server.calls().iter().filter(|call| call.method.ends_with(method)).count()
}

fn client(endpoints: &[String]) -> Client {
    V3.client_with(endpoints, |config| config.request_timeout(PATIENT))
}

#[test]
fn a_status_comes_from_the_named_endpoint_or_the_first_that_responds() {
    let server = ScriptedGrpc::always(reply(StatusResponse {
        header: Some(ResponseHeader { cluster_id: u64::MAX, member_id: 0xa, revision: 1, raft_term: 0 }),
        leader: 0xb,
        version: "3.6.4".into(),
        storage_version: "3.6.0".into(),
        db_size: 2,
        db_size_in_use: 3,
        db_size_quota: 4,
        downgrade_info: Some(DowngradeInfo { enabled: true, target_version: "3.5.0".into() }),
        raft_index: 5,
        raft_term: 6,
        raft_applied_index: 7,
        is_learner: true,
        errors: vec!["full".into()],
    }));
    let dead = refused_endpoint();
    let client = client(&[dead.endpoint(), server.endpoint()]);
    let status = client.maintenance().status(None).wait().expect("a status");
    assert_eq!([status.cluster_id, status.member_id, status.leader_id], [u64::MAX, 0xa, 0xb]);
    assert_eq!([status.version, status.storage_version, status.downgrade_version], ["3.6.4", "3.6.0", "3.5.0"]);
    assert_eq!([status.revision, status.db_size, status.db_size_in_use, status.db_quota], [1, 2, 3, 4]);
    assert_eq!([status.raft_index, status.raft_term, status.raft_applied_index], [5, 6, 7]);
    assert!(status.is_learner && status.is_downgrading);
    assert_eq!(status.errors, ["full"]);
    assert_eq!(
        client.maintenance().status(Some(&dead.endpoint())).wait().expect_err("dead").kind(),
        ErrorKind::Connect
    );
}

#[test]
fn another_url_gets_no_password_unasked_or_in_plain_text() {
    let own = refused_endpoint();
    let demands_user = GrpcReply::refusal(3, "etcdserver: user name is empty");
    for (scheme, answer, succeeds) in [("http", reply(()), true), ("https", demands_user, false)] {
        let other = ScriptedGrpc::always(answer);
        let config =
            config(&[format!("{scheme}://{}", own.address())]).credentials("root", "secret").request_timeout(PATIENT);
        let client = Client::new(config).expect("a client");
        assert_eq!(client.maintenance().status(Some(&other.endpoint())).wait().is_ok(), succeeds);
        assert_eq!(count(&other, "Authenticate"), 0);
    }
}

#[test]
fn a_learner_is_asked_with_the_token_of_a_voter() {
    let voter = ScriptedGrpc::by(|call| match call.header("token") {
        None => reply(AuthenticateResponse { header: None, token: "from-the-voter".into() }),
        Some(_) => reply(()),
    });
    let learner = ScriptedGrpc::by(|call| match call.header("token") {
        None => GrpcReply::refusal(9, "etcdserver: rpc not supported for learner"),
        Some(_) => reply(StatusResponse { is_learner: true, ..StatusResponse::default() }),
    });
    let config = config(&[learner.endpoint(), voter.endpoint()]).credentials("root", "secret").request_timeout(PATIENT);
    let client = Client::new(config).expect("a client");
    assert!(client.maintenance().status(Some(&learner.endpoint())).wait().expect("a status").is_learner);
}

#[test]
fn a_transfer_passes_followers_and_a_deposed_leader() {
    let member = |member_id, leader, transfer: GrpcReply| {
        let header = Some(ResponseHeader { member_id, ..ResponseHeader::default() });
        ScriptedGrpc::by(move |call| match call.method.rsplit('/').next() {
            Some("Status") => reply(StatusResponse { header, leader, ..StatusResponse::default() }),
            Some("MoveLeader") => transfer.clone(),
            _ => reply(()),
        })
    };
    let members = [
        member(1, 2, reply(())),
        member(2, 2, GrpcReply::refusal(9, "etcdserver: not leader")),
        member(3, 3, reply(())),
    ];
    client(&members.each_ref().map(ScriptedGrpc::endpoint)).maintenance().move_leader(1).wait().expect("moved");
    assert_eq!(members.each_ref().map(|member| count(member, "MoveLeader")), [0, 1, 1]);
}

#[test]
fn a_change_of_members_reports_its_outcome_and_is_sent_once() {
    let peer = refused_endpoint();
    for (answer, expected) in [
        (
            GrpcReply::refusal(14, "etcdserver: unhealthy cluster"),
            (ErrorKind::Members, Some(ApiCode::UNHEALTHY_CLUSTER), Outcome::NotApplied),
        ),
        (GrpcReply::head().close(), (ErrorKind::Io, None, Outcome::MaybeApplied)),
    ] {
        let first =
            ScriptedGrpc::by(move |call| if call.method.ends_with("/Watch") { reply(()) } else { answer.clone() });
        let second = ScriptedGrpc::always(reply(()));
        let client = || client(&[first.endpoint(), second.endpoint()]);
        for result in
            [client().members().add_learner([peer.endpoint()]).wait().map(drop), client().members().promote(0xa).wait()]
        {
            assert_eq!(
                result.map_err(|failure| (failure.kind(), failure.api_code(), failure.outcome())),
                Err(expected)
            );
        }
    }
}

#[test]
fn a_server_that_ignores_an_option_is_reported() {
    let server = ScriptedGrpc::by(|call| match call.method.ends_with("Status") {
        true => reply(StatusResponse { version: "3.3.27".into(), ..StatusResponse::default() }),
        false => reply(()),
    });
    let client = client(&[server.endpoint()]);
    let failure = client.users().add_without_password("bob").wait().expect_err("too old");
    assert_eq!((failure.kind(), count(&server, "UserAdd")), (ErrorKind::Unsupported, 0));
    let failure = client.members().add_learner([server.endpoint()]).wait().expect_err("too old");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Unsupported, Outcome::Applied));
}
