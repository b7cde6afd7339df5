//! How an update ends when it cannot commit.

use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Context, KvGet};
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::machine::now;

use crate::fixture::Asked::*;
use crate::fixture::*;

#[test]
fn one_that_keeps_losing_sends_no_commit_that_its_deadline_would_leave_in_doubt() {
    for deadline_ms in (3000..4000).step_by(100) {
        on_cluster(move |world| {
            let (far, near) = (client_with(world, &[1], |config| config), client_with(world, &[2], |config| config));
            treat(world, |member, asked| match (member, asked) {
                (1, Read | Write) => ServeAfter(ms(200)),
                _ => Serve,
            });
            let conflict = |_| near.kv().put("k", "near").ok().map(|_| "far".to_owned());
            let context = Context::with_timeout_ms(deadline_ms);
            let failure = far.kv_with(Some(&context)).update("k", None, conflict).expect_err("conflicts");
            assert_eq!((failure.status, failure.outcome), (ETCD_ERR_DEADLINE_EXCEEDED, ETCD_NOT_APPLIED));
            assert_eq!(now(), ms(deadline_ms as u64));
            assert!(failure.message.starts_with(&format!("no commit in {deadline_ms} ms, with ")), "{failure:?}");
        });
    }
}

#[test]
fn a_read_that_is_cancelled_before_it_begins_prevents_the_commit() {
    on_cluster(|world| {
        let client = client_with(world, &[1], |config| config);
        treat_at(world, &[1], Read, ServeAfter(ms(100)));
        let others: Vec<_> = (0..2000).map(|_| client.kv().get_async("other", &KvGet::default())).collect();
        let result = client.kv().transact(None, |stm| {
            let read = stm.get_async("k");
            read.cancel();
            drop(read.finish_kv());
            stm.put("k", "1");
            Ok(())
        });
        assert_eq!((result.expect_err("no commit").status, times_of(world, Write).len()), (ETCD_ERR_CANCELED, 0));
        drop(others);
    });
}
