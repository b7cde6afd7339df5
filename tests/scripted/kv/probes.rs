//! The checks of a member work for native calls whatever protocol the client has, also on a port with only gRPC.

use std::time::Duration;

use etcd_test_harness::capi::client::config::{ETCD_PROTOCOL_AUTO, ETCD_PROTOCOL_V2};
use etcd_test_harness::capi::status::ETCD_ERR_DEADLINE_EXCEEDED;
use etcd_test_harness::{Config, KvGet};
use etcd_test_support::{GrpcReply, holds_unless_stalled};

use super::server::{answering, count, replying};
use crate::member::Protocol::V3;

const PROTOCOLS: [i32; 2] = [ETCD_PROTOCOL_AUTO, ETCD_PROTOCOL_V2];

#[test]
fn a_serializable_read_can_avoid_an_isolated_member() {
    let (healthy, isolated) = (answering(), replying("Probe", GrpcReply::refusal(14, "etcdserver: no leader")));
    for protocol in PROTOCOLS {
        let configure = |config: Config| config.protocol(protocol).refuse_isolated(true);
        let client = V3.client_with(&[isolated.endpoint(), healthy.endpoint()], configure);
        client.kv().get_with("k", &KvGet { serializable: true, ..KvGet::default() }).expect("a read");
        assert_eq!((count(&isolated, "Range"), client.protocol()), (0, protocol));
    }
}

// The check over v2 fails at such a port, which must not count against the member.
#[test]
fn a_write_of_a_client_of_v2_waits_for_a_slow_member_that_is_alive() {
    // If the machine stalls, the client rightly takes the member for dead.
    holds_unless_stalled("the write waits until its deadline", Duration::from_millis(100), || {
        let (slow, next) = (replying("Put", GrpcReply::silence()), answering());
        let configure = |config: Config| config.protocol(ETCD_PROTOCOL_V2).request_timeout_ms(1500);
        let client = V3.client_with(&[slow.endpoint(), next.endpoint()], configure);
        let failure = client.kv().put("k", "v").expect_err("no response");
        failure.status == ETCD_ERR_DEADLINE_EXCEEDED && count(&slow, "Probe") > 0
    });
}
