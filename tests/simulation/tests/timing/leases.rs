//! Keys with a TTL, outside of sessions.

use etcd_client::kv::{PutOptions, Txn};
use etcd_client::{Context, ErrorKind};
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::machine::now;
use etcd_test_simulation::network::Condition;

use crate::fixture::Asked::*;
use crate::fixture::*;

// The last tenth of the TTL is a margin.
#[test]
fn a_keep_alive_outlasts_the_request_timeout_and_ends_when_the_key_may_expire() {
    on_cluster(|world| {
        Outage::Down.strike(world, 1);
        Outage::Unreachable.strike(world, 2);
        let client = client_with(world, &[1, 2], |config| config.request_timeout(ms(100)));
        let blocking = timed(|| {
            client.keys().keep_alive("/k", "", ms(10_000)).wait().expect_err("it ends only with an error").kind()
        });
        let asynchronous = timed(|| {
            client
                .keys()
                .keep_alive("/k", "", ms(10_000))
                .start()
                .wait()
                .expect_err("it ends only with an error")
                .kind()
        });
        assert_eq!([blocking, asynchronous], [(ErrorKind::LeaseLost, ms(9000)); 2]);
    });
}

#[test]
fn a_keep_alive_whose_refreshes_outlast_their_interval_holds_on_an_open_connection() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        client.keys().keep_alive("/k", "", ms(3000)).timeout(ms(100)).wait().expect_err("it ends only with an error");
        let _far = Condition::Delay { host: CLIENT, each_way: ms(200) }.impose();
        let ending = client
            .keys()
            .keep_alive("/k", "", ms(3000))
            .timeout(ms(60_000))
            .wait()
            .expect_err("it ends only with an error");
        assert_eq!(ending.kind(), ErrorKind::DeadlineExceeded, "{ending:?}");
    });
}

// The call waits a second for it, and then 20 ms for another try, which goes on behind its back.
#[test]
fn an_unanswered_revocation_does_not_change_the_result() {
    on_cluster(|world| {
        treat_at(world, &[0], Revoke, Ignore);
        let txn = Txn::new().otherwise().put_with("k", "v", &PutOptions::new().ttl(ms(5000)));
        client_of(world, &[0]).kv().commit(&txn).context(&Context::new()).wait().expect("a commit");
        assert_eq!((now(), times_of(world, Revoke)), (ms(1020), [0, 500, 1000].map(ms).to_vec()));
    });
}
