//! The checks of a member work for native calls whatever protocol the client has, also on a port with only gRPC.

use std::time::Duration;

use etcd_client::kv::GetOptions;
use etcd_client::{Config, ErrorKind, Protocol};
use etcd_test_clients::ms;
use etcd_test_support::{GrpcReply, holds_unless_stalled};

use super::server::{answering, count, replying};
use crate::member::Protocol::V3;

const PROTOCOLS: [Protocol; 2] = [Protocol::Auto, Protocol::V2];

#[test]
fn a_serializable_read_can_avoid_an_isolated_member() {
    let (healthy, isolated) = (answering(), replying("Probe", GrpcReply::refusal(14, "etcdserver: no leader")));
    for protocol in PROTOCOLS {
        let configure = |config: Config| config.protocol(protocol).set("refuse_isolated", "true");
        let client = V3.client_with(&[isolated.endpoint(), healthy.endpoint()], configure);
        client.kv().get_with("k", &GetOptions::new().serializable(true)).wait().expect("a read");
        assert_eq!((count(&isolated, "Range"), client.protocol()), (0, protocol));
    }
}

// The check over v2 fails at such a port, which must not count against the member.
#[test]
fn a_write_of_a_client_of_v2_waits_for_a_slow_member_that_is_alive() {
    // If the machine stalls, the client rightly takes the member for dead.
    holds_unless_stalled("the write waits until its deadline", Duration::from_millis(100), || {
        let (slow, next) = (replying("Put", GrpcReply::silence()), answering());
        let configure = |config: Config| config.protocol(Protocol::V2).request_timeout(ms(1500));
        let client = V3.client_with(&[slow.endpoint(), next.endpoint()], configure);
        let failure = client.kv().put("k", "v").wait().expect_err("no response");
        failure.kind() == ErrorKind::DeadlineExceeded && count(&slow, "Probe") > 0
    });
}
