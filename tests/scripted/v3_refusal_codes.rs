//! The number, status and outcome of each refusal of etcd v3, in each family of calls.

use etcd_client::{ApiCode, Error, ErrorKind, Outcome};
use etcd_test_clients::kinds;
use etcd_test_support::{GrpcReply, ScriptedGrpc, refused_endpoint};

use crate::member::Protocol::V3;
use crate::member::v3;

/// The texts of etcd's `rpctypes`, without their leading "etcdserver: ".
const REFUSALS: [(ApiCode, &str); 52] = [
    (ApiCode::EMPTY_KEY, "key is not provided"),
    (ApiCode::KEY_MISSING, "key not found"),
    (ApiCode::VALUE_PROVIDED, "value is provided"),
    (ApiCode::LEASE_PROVIDED, "lease is provided"),
    (ApiCode::TOO_MANY_OPS, "too many operations in txn request"),
    (ApiCode::DUPLICATE_KEY, "duplicate key given in txn request"),
    (ApiCode::INVALID_CLIENT_API_VERSION, "invalid client api version"),
    (ApiCode::INVALID_SORT_OPTION, "invalid sort option"),
    (ApiCode::MEMBER_BAD_URLS, "given member URLs are invalid"),
    (ApiCode::REQUEST_TOO_LARGE, "request is too large"),
    (ApiCode::USER_EMPTY, "user name is empty"),
    (ApiCode::ROLE_EMPTY, "role name is empty"),
    (ApiCode::AUTH_FAILED, "authentication failed, invalid user ID or password"),
    (ApiCode::PERMISSION_NOT_GIVEN, "permission not given"),
    (ApiCode::INVALID_AUTH_MANAGEMENT, "invalid auth management"),
    (ApiCode::AUTH_OLD_REVISION, "revision of auth store is old"),
    (ApiCode::DOWNGRADE_VERSION_FORMAT, "wrong downgrade target version format"),
    (ApiCode::DOWNGRADE_TARGET_VERSION, "invalid downgrade target version"),
    (ApiCode::COMPACTED, "mvcc: required revision has been compacted"),
    (ApiCode::FUTURE_REVISION, "mvcc: required revision is a future revision"),
    (ApiCode::LEASE_TTL_TOO_LARGE, "too large lease TTL"),
    (ApiCode::NO_SPACE, "mvcc: database space exceeded"),
    (ApiCode::TOO_MANY_REQUESTS, "too many requests"),
    (ApiCode::LEASE_NOT_FOUND, "requested lease not found"),
    (ApiCode::MEMBER_NOT_FOUND, "member not found"),
    (ApiCode::LEASE_EXISTS, "lease already exists"),
    (ApiCode::MEMBER_EXISTS, "member ID already exist"),
    (ApiCode::PEER_URL_EXISTS, "Peer URLs already exists"),
    (ApiCode::MEMBER_NOT_ENOUGH_STARTED, "re-configuration failed due to not enough started members"),
    (ApiCode::MEMBER_NOT_LEARNER, "can only promote a learner member"),
    (ApiCode::LEARNER_NOT_READY, "can only promote a learner member which is in sync with leader"),
    (ApiCode::TOO_MANY_LEARNERS, "too many learner members in cluster"),
    (ApiCode::CLUSTER_ID_MISMATCH, "cluster ID mismatch"),
    (ApiCode::ROOT_USER_MISSING, "root user does not exist"),
    (ApiCode::ROOT_ROLE_MISSING, "root user does not have root role"),
    (ApiCode::USER_EXISTS, "user name already exists"),
    (ApiCode::USER_NOT_FOUND, "user name not found"),
    (ApiCode::ROLE_EXISTS, "role name already exists"),
    (ApiCode::ROLE_NOT_FOUND, "role name not found"),
    (ApiCode::ROLE_NOT_GRANTED, "role is not granted to the user"),
    (ApiCode::PERMISSION_NOT_GRANTED, "permission is not granted to the role"),
    (ApiCode::AUTH_NOT_ENABLED, "authentication is not enabled"),
    (ApiCode::NOT_LEADER, "not leader"),
    (ApiCode::NOT_CAPABLE, "not capable"),
    (ApiCode::NOT_SUPPORTED_FOR_LEARNER, "rpc not supported for learner"),
    (ApiCode::BAD_LEADER_TRANSFEREE, "bad leader transferee"),
    (ApiCode::CLUSTER_VERSION_UNAVAILABLE, "cluster version not found during downgrade"),
    (ApiCode::DOWNGRADE_IN_PROCESS, "cluster has a downgrade job in progress"),
    (ApiCode::NO_INFLIGHT_DOWNGRADE, "no inflight downgrade job"),
    (ApiCode::PERMISSION_DENIED, "permission denied"),
    (ApiCode::INVALID_AUTH_TOKEN, "invalid auth token"),
    (ApiCode::CORRUPT, "corrupt cluster"),
];

fn refused_put(grpc_code: u32, text: &str) -> Error {
    let server = ScriptedGrpc::always(GrpcReply::refusal(grpc_code, text));
    V3.client(&[server.endpoint()]).kv().put("k", "v").wait().expect_err(text)
}

#[test]
fn the_text_decides_the_number_whatever_the_grpc_code() {
    assert!(REFUSALS.iter().map(|(number, _)| i32::from(*number)).eq(1001..=1052));
    for (number, text) in REFUSALS {
        let text = format!("etcdserver: {text}");
        let outcome = if number == ApiCode::NO_SPACE { Outcome::MaybeApplied } else { Outcome::NotApplied };
        for grpc_code in [2, 14] {
            let failure = refused_put(grpc_code, &text);
            assert_eq!(
                (failure.kind(), failure.api_code(), failure.outcome()),
                (ErrorKind::Api, Some(number), outcome),
                "{text}"
            );
            assert_eq!((failure.api_message(), failure.api_index()), (Some(text.as_str()), None));
            let message = failure.to_string();
            let advice = message.strip_prefix(&format!("{text} at {}; ", failure.endpoint().expect("a URL")));
            assert!(advice.is_some_and(|advice| !advice.is_empty()), "{failure}");
        }
    }
}

#[test]
fn members_and_auth_have_the_numbers_and_keys_have_those_of_v2() {
    for (number, text) in REFUSALS {
        let server = ScriptedGrpc::always(GrpcReply::refusal(9, &format!("etcdserver: {text}")));
        let client = V3.client(&[server.endpoint()]);
        let members = client.members().remove(0x1f).wait().expect_err(text);
        assert_eq!(
            (members.kind(), members.api_code(), members.grpc_code()),
            (ErrorKind::Members, Some(number), Some(9))
        );
        let auth = client.users().remove("bob").wait().expect_err(text);
        assert_eq!((auth.kind(), auth.api_code(), auth.grpc_code()), (ErrorKind::Auth, Some(number), Some(9)));
        assert_eq!(auth.is_user_not_found(), number == ApiCode::USER_NOT_FOUND);
        let keys = client.keys().create("/k", "v").wait().expect_err(text);
        let is_of_v2 = |failure: &Error| failure.api_code().is_none_or(|code| i32::from(code) < 1000);
        assert!(is_of_v2(&keys) && keys.list().all(|cause| is_of_v2(&cause)), "{keys:?}");
    }
}

#[test]
fn the_grpc_code_decides_for_an_unknown_text() {
    for (grpc_code, number) in
        [(3, None), (7, Some(ApiCode::PERMISSION_DENIED)), (16, Some(ApiCode::INVALID_AUTH_TOKEN))]
    {
        let failure = refused_put(grpc_code, "something new");
        assert_eq!(
            (failure.kind(), failure.api_code(), failure.grpc_code()),
            (ErrorKind::Api, number, Some(grpc_code))
        );
    }
}

#[test]
fn an_error_about_the_member_is_a_failure_of_its_endpoint() {
    for text in ["no leader", "leader changed", "server stopped", "request timed out", "unhealthy cluster"] {
        let server = ScriptedGrpc::always(GrpcReply::refusal(14, &format!("etcdserver: {text}")));
        let failure = V3.client(&[server.endpoint()]).kv().get("k").wait().expect_err(text);
        assert_eq!((failure.kind(), failure.api_code()), (ErrorKind::Cluster, None), "{text}");
        let cause = failure.list().next().expect("a cause");
        assert!(matches!(cause.kind(), ErrorKind::HttpStatus | ErrorKind::NoLeader), "{text}: {cause:?}");
        assert_eq!(cause.grpc_code(), Some(14), "{text}");
    }
}

#[test]
fn after_a_learner_the_next_endpoint_is_tried() {
    let learner = ScriptedGrpc::always(GrpcReply::refusal(9, "etcdserver: rpc not supported for learner"));
    let down = refused_endpoint();
    let failure = V3.client(&[learner.endpoint(), down.endpoint()]).kv().put("k", "v").wait().expect_err("no voter");
    assert_eq!((failure.kind(), kinds(&failure)), (ErrorKind::Cluster, vec![ErrorKind::Api, ErrorKind::Connect]));
    let causes: Vec<_> = failure.list().collect();
    assert_eq!((causes[0].api_code(), causes[1].grpc_code()), (Some(ApiCode::NOT_SUPPORTED_FOR_LEARNER), None));
}

#[test]
fn the_size_limit_is_derived_from_the_text_of_grpc() {
    let server = ScriptedGrpc::by(|call| {
        GrpcReply::refusal(8, &format!("grpc: received message larger than max ({} vs. 624288)", call.message().len()))
    });
    let failure = V3.client(&[server.endpoint()]).kv().put("k", vec![0; 700_000]).wait().expect_err("too large");
    assert_eq!((failure.api_code(), failure.outcome()), (Some(ApiCode::REQUEST_TOO_LARGE), Outcome::NotApplied));
    assert!(failure.to_string().contains("--max-request-bytes, there 100000 bytes"), "{failure}");
}

#[test]
fn a_missing_method_is_not_taken_for_a_missing_api() {
    for (text, serves_v3) in [
        ("delete is not implemented by kine", true),
        ("unknown method Put", true),
        ("unknown service etcdserverpb.KV", false),
    ] {
        let failure = refused_put(12, text);
        assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::ApiNotServed, Outcome::NotApplied));
        assert_eq!(failure.to_string().contains("serves no etcd v3"), !serves_v3, "{failure:?}");
    }
}

#[test]
fn a_write_whose_response_was_too_large_for_a_proxy_may_have_been_applied() {
    for verb in ["received", "trying to send"] {
        let text = format!("grpc: {verb} message larger than max (9000000 vs. 4194304)");
        let refusal = GrpcReply::refusal(8, &text);
        let server = ScriptedGrpc::by(move |call| if v3::is_write(call) { refusal.clone() } else { v3::answer(call) });
        let keys = V3.client(&[server.endpoint()]).keys().create("/k", "v").wait().expect_err("too large");
        for failure in [refused_put(8, &text), keys] {
            assert_eq!(failure.outcome(), Outcome::MaybeApplied, "{failure:?}");
            assert!(!failure.to_string().contains("--max-request-bytes"), "{failure:?}");
        }
    }
}
