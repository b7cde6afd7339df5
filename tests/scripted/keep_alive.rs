//! `Keys::keep_alive` while endpoints fail.

use std::time::{Duration, Instant};

use etcd_client::{Client, ErrorKind};
use etcd_test_clients::ms;
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::{HangingListener, refused_endpoint};

use crate::member::Does::*;
use crate::member::Protocol;

#[test]
fn the_call_outlasts_the_request_timeout_and_ends_when_the_key_may_expire() {
    let (refused, hanging) = (refused_endpoint(), HangingListener::new());
    let config = Protocol::V2.config(&[refused.endpoint(), hanging.endpoint()]).request_timeout(ms(100));
    let client = Client::new(config).expect("a client");
    let started = Instant::now();
    let pending = client.keys().keep_alive("/k", "", ms(1000)).start();
    assert_eq!(client.keys().keep_alive("/k", "", ms(1000)).wait().expect_err("it ends").kind(), ErrorKind::LeaseLost);
    assert!(started.elapsed() >= Duration::from_millis(900));
    assert_eq!(pending.wait().expect_err("it ends").kind(), ErrorKind::LeaseLost);
}

#[on_both_protocols]
fn a_lost_response_is_retried_and_a_refusal_is_not(protocol: Protocol) {
    let member = protocol.member_in_turn([Resets, IsUndecided, Refuses]);
    let end = protocol.client_of([&member]).keys().keep_alive("/k", "", ms(60_000)).wait().expect_err("it ends");
    assert_eq!(end.kind(), ErrorKind::Api, "{end:?}");
}

#[test]
fn an_invalid_ttl_is_refused() {
    let refused = refused_endpoint();
    for ttl in [Duration::ZERO, Duration::MAX] {
        let end =
            Protocol::V2.client(&[refused.endpoint()]).keys().keep_alive("/k", "", ttl).wait().expect_err("refused");
        assert!(end.kind() == ErrorKind::InvalidArgument && end.to_string().contains("ttl in ms"), "{end:?}");
    }
}
