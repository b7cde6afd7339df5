//! Trouble that concerns one request, one watcher or one endpoint, and must not reach the others.

use etcd_client::{ApiCode, ErrorKind};
use etcd_test_simulation::etcd::Refusal;
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::machine::{Process, now};
use etcd_test_simulation::world::sleep;

use crate::fixture::Asked::*;
use crate::fixture::*;

#[test]
fn a_check_that_a_proxy_cannot_deliver_is_sent_again() {
    on_cluster(|world| {
        let (mut checks, mut streams) = (0.., 0..);
        let undelivered = Refusal { grpc_code: 14, message: "upstream connect error: remote connection failure" };
        treat(world, move |_, asked| match asked {
            QuorumCheck if checks.next().is_some_and(|count| count % 3 != 2) => Refuse(undelivered),
            WatchProbe if streams.next() == Some(0) => Refuse(undelivered),
            _ => Serve,
        });
        let mut watcher = client_of(world, &[1]).kv().watch("k").expect("a watcher");
        assert_eq!(
            watcher.next().timeout(ms(35_000)).wait().expect_err("no event").kind(),
            ErrorKind::DeadlineExceeded
        );
        assert_eq!(times_of(world, WatchFrom(0)).len(), 1);
    });
}

#[test]
fn a_watcher_whose_key_is_too_large_fails_alone() {
    for starts_first in [false, true] {
        on_cluster(move |world| {
            let client = client_of(world, &[1]);
            let watch = |key: &str| client.kv().watch(key).expect("a watcher");
            let (mut small, mut large) = (watch("k"), watch(&"k".repeat(3 << 20)));
            if !starts_first {
                small.ready().wait().expect("a watch");
            }
            while now() < ms(20_000) {
                assert_eq!(
                    next_result(&mut large).expect_err("a refusal").api_code(),
                    Some(ApiCode::REQUEST_TOO_LARGE)
                );
                assert_eq!(
                    small.next().timeout(ms(500)).wait().expect_err("no event").kind(),
                    ErrorKind::DeadlineExceeded
                );
            }
            let connections = world.etcd.requests().iter().map(|request| request.connection).max();
            assert!(connections < Some(5), "the stream broke again and again: {connections:?}");
        });
    }
}

#[test]
fn an_endpoint_that_failed_a_while_ago_is_tried_again_before_an_outage_is_reported() {
    on_cluster(|world| {
        Outage::Down.strike(world, 1);
        treat_at(world, &[2], QuorumCheck, Ignore);
        let mut watcher = client_of(world, &[1, 2]).kv().watch("k").expect("a watcher");
        watcher.ready().wait().expect("a watch");
        sleep(ms(100));
        Process::WORLD.enter(|| world.etcd.start_again(1));
        assert_eq!(
            watcher.next().timeout(ms(20_000)).wait().expect_err("no event").kind(),
            ErrorKind::DeadlineExceeded
        );
    });
}

#[test]
fn an_outage_is_reported_if_that_endpoint_still_fails() {
    on_cluster(|world| {
        Outage::Down.strike(world, 1);
        treat_at(world, &[2], QuorumCheck, Ignore);
        let mut watcher = client_of(world, &[1, 2]).kv().watch("k").expect("a watcher");
        let failure = watcher.next().timeout(ms(8000)).wait().expect_err("both fail");
        assert_eq!((failure.kind(), failure.list().len()), (ErrorKind::Cluster, 2));
    });
}
