//! `etcd_keys_keep_alive` while endpoints fail.

use std::time::{Duration, Instant};

use etcd_test_harness::capi::status::*;
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::{HangingListener, refused_endpoint};

use crate::member::Does::*;
use crate::member::Protocol;

#[test]
fn the_call_outlasts_the_request_timeout_and_ends_when_the_key_may_expire() {
    let (refused, hanging) = (refused_endpoint(), HangingListener::new());
    let client = Protocol::V2.config(&[refused.endpoint(), hanging.endpoint()]).request_timeout_ms(100).build();
    let started = Instant::now();
    let future = client.keep_key_alive_async(None, "/k", "", 1000);
    assert_eq!(client.keep_key_alive(None, "/k", "", 1000).status, ETCD_ERR_LEASE_LOST);
    assert!(started.elapsed() >= Duration::from_millis(900));
    assert_eq!(future.failure().status, ETCD_ERR_LEASE_LOST);
}

#[on_both_protocols]
fn a_lost_response_is_retried_and_a_refusal_is_not(protocol: Protocol) {
    let member = protocol.member_in_turn([Resets, IsUndecided, Refuses]);
    let end = protocol.client_of([&member]).keep_key_alive(None, "/k", "", 60_000);
    assert_eq!(end.status, ETCD_ERR_API, "{end:?}");
}

#[test]
fn an_invalid_ttl_is_refused() {
    let refused = refused_endpoint();
    for ttl_ms in [0, -1, i64::MAX] {
        let end = Protocol::V2.client(&[refused.endpoint()]).keep_key_alive(None, "/k", "", ttl_ms);
        assert!(end.status == ETCD_ERR_INVALID_ARGUMENT && end.message.contains("ttl_ms"), "{end:?}");
    }
}
