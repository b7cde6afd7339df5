//! The number, status and outcome of each refusal of etcd v3, in each family of calls.

use etcd_test_harness::Failure;
use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::capi::status::*;
use etcd_test_support::{GrpcReply, ScriptedGrpc, refused_endpoint};

use crate::member::Protocol::V3;
use crate::member::v3;

/// The texts of etcd's `rpctypes`, without their leading "etcdserver: ".
const REFUSALS: [(i32, &str); 52] = [
    (ETCD_API_EMPTY_KEY, "key is not provided"),
    (ETCD_API_KEY_MISSING, "key not found"),
    (ETCD_API_VALUE_PROVIDED, "value is provided"),
    (ETCD_API_LEASE_PROVIDED, "lease is provided"),
    (ETCD_API_TOO_MANY_OPS, "too many operations in txn request"),
    (ETCD_API_DUPLICATE_KEY, "duplicate key given in txn request"),
    (ETCD_API_INVALID_CLIENT_API_VERSION, "invalid client api version"),
    (ETCD_API_INVALID_SORT_OPTION, "invalid sort option"),
    (ETCD_API_MEMBER_BAD_URLS, "given member URLs are invalid"),
    (ETCD_API_REQUEST_TOO_LARGE, "request is too large"),
    (ETCD_API_USER_EMPTY, "user name is empty"),
    (ETCD_API_ROLE_EMPTY, "role name is empty"),
    (ETCD_API_AUTH_FAILED, "authentication failed, invalid user ID or password"),
    (ETCD_API_PERMISSION_NOT_GIVEN, "permission not given"),
    (ETCD_API_INVALID_AUTH_MANAGEMENT, "invalid auth management"),
    (ETCD_API_AUTH_OLD_REVISION, "revision of auth store is old"),
    (ETCD_API_DOWNGRADE_VERSION_FORMAT, "wrong downgrade target version format"),
    (ETCD_API_DOWNGRADE_TARGET_VERSION, "invalid downgrade target version"),
    (ETCD_API_COMPACTED, "mvcc: required revision has been compacted"),
    (ETCD_API_FUTURE_REVISION, "mvcc: required revision is a future revision"),
    (ETCD_API_LEASE_TTL_TOO_LARGE, "too large lease TTL"),
    (ETCD_API_NO_SPACE, "mvcc: database space exceeded"),
    (ETCD_API_TOO_MANY_REQUESTS, "too many requests"),
    (ETCD_API_LEASE_NOT_FOUND, "requested lease not found"),
    (ETCD_API_MEMBER_NOT_FOUND, "member not found"),
    (ETCD_API_LEASE_EXISTS, "lease already exists"),
    (ETCD_API_MEMBER_EXISTS, "member ID already exist"),
    (ETCD_API_PEER_URL_EXISTS, "Peer URLs already exists"),
    (ETCD_API_MEMBER_NOT_ENOUGH_STARTED, "re-configuration failed due to not enough started members"),
    (ETCD_API_MEMBER_NOT_LEARNER, "can only promote a learner member"),
    (ETCD_API_LEARNER_NOT_READY, "can only promote a learner member which is in sync with leader"),
    (ETCD_API_TOO_MANY_LEARNERS, "too many learner members in cluster"),
    (ETCD_API_CLUSTER_ID_MISMATCH, "cluster ID mismatch"),
    (ETCD_API_ROOT_USER_MISSING, "root user does not exist"),
    (ETCD_API_ROOT_ROLE_MISSING, "root user does not have root role"),
    (ETCD_API_USER_EXISTS, "user name already exists"),
    (ETCD_API_USER_NOT_FOUND, "user name not found"),
    (ETCD_API_ROLE_EXISTS, "role name already exists"),
    (ETCD_API_ROLE_NOT_FOUND, "role name not found"),
    (ETCD_API_ROLE_NOT_GRANTED, "role is not granted to the user"),
    (ETCD_API_PERMISSION_NOT_GRANTED, "permission is not granted to the role"),
    (ETCD_API_AUTH_NOT_ENABLED, "authentication is not enabled"),
    (ETCD_API_NOT_LEADER, "not leader"),
    (ETCD_API_NOT_CAPABLE, "not capable"),
    (ETCD_API_NOT_SUPPORTED_FOR_LEARNER, "rpc not supported for learner"),
    (ETCD_API_BAD_LEADER_TRANSFEREE, "bad leader transferee"),
    (ETCD_API_CLUSTER_VERSION_UNAVAILABLE, "cluster version not found during downgrade"),
    (ETCD_API_DOWNGRADE_IN_PROCESS, "cluster has a downgrade job in progress"),
    (ETCD_API_NO_INFLIGHT_DOWNGRADE, "no inflight downgrade job"),
    (ETCD_API_PERMISSION_DENIED, "permission denied"),
    (ETCD_API_INVALID_AUTH_TOKEN, "invalid auth token"),
    (ETCD_API_CORRUPT, "corrupt cluster"),
];

fn refused_put(grpc_code: u32, text: &str) -> Failure {
    let server = ScriptedGrpc::always(GrpcReply::refusal(grpc_code, text));
    V3.client(&[server.endpoint()]).kv().put("k", "v").expect_err(text)
}

#[test]
fn the_text_decides_the_number_whatever_the_grpc_code() {
    assert!(REFUSALS.iter().map(|(number, _)| *number).eq(1001..=1052));
    for (number, text) in REFUSALS {
        let text = format!("etcdserver: {text}");
        let outcome = if number == ETCD_API_NO_SPACE { ETCD_MAYBE_APPLIED } else { ETCD_NOT_APPLIED };
        for grpc_code in [2, 14] {
            let failure = refused_put(grpc_code, &text);
            assert_eq!((failure.status, failure.api_code, failure.outcome), (ETCD_ERR_API, number, outcome), "{text}");
            assert_eq!((failure.api_message.as_ref(), failure.api_index), (Some(&text), 0));
            let advice = failure.message.strip_prefix(&format!("{text} at {}; ", failure.endpoint.expect("a URL")));
            assert!(advice.is_some_and(|advice| !advice.is_empty()), "{}", failure.message);
        }
    }
}

#[test]
fn members_and_auth_have_the_numbers_and_keys_have_those_of_v2() {
    for (number, text) in REFUSALS {
        let server = ScriptedGrpc::always(GrpcReply::refusal(9, &format!("etcdserver: {text}")));
        let client = V3.client(&[server.endpoint()]);
        let members = client.members_remove(None, "1f").expect_err(text);
        assert_eq!((members.status, members.api_code, members.grpc_code), (ETCD_ERR_MEMBERS, number, 9));
        let auth = client.auth().user_remove("bob").expect_err(text);
        assert_eq!((auth.status, auth.api_code, auth.grpc_code), (ETCD_ERR_AUTH, number, 9));
        assert_eq!(auth.is_user_not_found, number == ETCD_API_USER_NOT_FOUND);
        let keys = client.create("/k", "v").expect_err(text);
        assert!(keys.list.iter().chain([&keys]).all(|failure| failure.api_code < 1000), "{keys:?}");
    }
}

#[test]
fn the_grpc_code_decides_for_an_unknown_text() {
    for (grpc_code, number) in [(3, 0), (7, ETCD_API_PERMISSION_DENIED), (16, ETCD_API_INVALID_AUTH_TOKEN)] {
        let failure = refused_put(grpc_code, "something new");
        assert_eq!((failure.status, failure.api_code, failure.grpc_code), (ETCD_ERR_API, number, grpc_code as i32));
    }
}

#[test]
fn an_error_about_the_member_is_a_failure_of_its_endpoint() {
    for text in ["no leader", "leader changed", "server stopped", "request timed out", "unhealthy cluster"] {
        let server = ScriptedGrpc::always(GrpcReply::refusal(14, &format!("etcdserver: {text}")));
        let failure = V3.client(&[server.endpoint()]).kv().get("k").expect_err(text);
        assert_eq!((failure.status, failure.api_code), (ETCD_ERR_CLUSTER, 0), "{text}");
        assert_eq!((failure.list[0].status / 100, failure.list[0].grpc_code), (3, 14), "{text}");
    }
}

#[test]
fn after_a_learner_the_next_endpoint_is_tried() {
    let learner = ScriptedGrpc::always(GrpcReply::refusal(9, "etcdserver: rpc not supported for learner"));
    let down = refused_endpoint();
    let failure = V3.client(&[learner.endpoint(), down.endpoint()]).kv().put("k", "v").expect_err("no voter");
    assert_eq!((failure.status, failure.statuses()), (ETCD_ERR_CLUSTER, vec![ETCD_ERR_API, ETCD_ERR_CONNECT]));
    assert_eq!((failure.list[0].api_code, failure.list[1].grpc_code), (ETCD_API_NOT_SUPPORTED_FOR_LEARNER, 0));
}

#[test]
fn the_size_limit_is_derived_from_the_text_of_grpc() {
    let server = ScriptedGrpc::by(|call| {
        GrpcReply::refusal(8, &format!("grpc: received message larger than max ({} vs. 624288)", call.message().len()))
    });
    let failure = V3.client(&[server.endpoint()]).kv().put("k", vec![0; 700_000]).expect_err("too large");
    assert_eq!((failure.api_code, failure.outcome), (ETCD_API_REQUEST_TOO_LARGE, ETCD_NOT_APPLIED));
    assert!(failure.message.contains("--max-request-bytes, there 100000 bytes"), "{}", failure.message);
}

#[test]
fn a_missing_method_is_not_taken_for_a_missing_api() {
    for (text, serves_v3) in [
        ("delete is not implemented by kine", true),
        ("unknown method Put", true),
        ("unknown service etcdserverpb.KV", false),
    ] {
        let failure = refused_put(12, text);
        assert_eq!((failure.status, failure.outcome), (ETCD_ERR_API_NOT_SERVED, ETCD_NOT_APPLIED));
        assert_eq!(failure.message.contains("serves no etcd v3"), !serves_v3, "{failure:?}");
    }
}

#[test]
fn a_write_whose_response_was_too_large_for_a_proxy_may_have_been_applied() {
    for verb in ["received", "trying to send"] {
        let text = format!("grpc: {verb} message larger than max (9000000 vs. 4194304)");
        let refusal = GrpcReply::refusal(8, &text);
        let server = ScriptedGrpc::by(move |call| if v3::is_write(call) { refusal.clone() } else { v3::answer(call) });
        let keys = V3.client(&[server.endpoint()]).create("/k", "v").expect_err("too large");
        for failure in [refused_put(8, &text), keys] {
            assert_eq!(failure.outcome, ETCD_MAYBE_APPLIED, "{failure:?}");
            assert!(!failure.message.contains("--max-request-bytes"), "{failure:?}");
        }
    }
}
