//! How an update ends when it cannot commit.

use etcd_client::coordination::StmOptions;
use etcd_client::{Context, Error, ErrorKind, Outcome};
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
            let conflict = |_: Option<&[u8]>| near.kv().put("k", "near").wait().ok().map(|_| b"far".to_vec());
            let context = Context::with_timeout(ms(deadline_ms));
            let failure = far
                .kv()
                .stm(&StmOptions::new().context(&context))
                .expect("an STM")
                .update("k", conflict)
                .expect_err("conflicts");
            assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::DeadlineExceeded, Outcome::NotApplied));
            assert_eq!(now(), ms(deadline_ms));
            assert!(failure.to_string().starts_with(&format!("no commit in {deadline_ms} ms, with ")), "{failure:?}");
        });
    }
}

#[test]
fn a_read_that_is_cancelled_before_it_begins_prevents_the_commit() {
    on_cluster(|world| {
        let client = client_with(world, &[1], |config| config);
        treat_at(world, &[1], Read, ServeAfter(ms(100)));
        let others: Vec<_> = (0..2000).map(|_| client.kv().get("other").start()).collect();
        let result = client.kv().transact(|stm| {
            let context = cancellable();
            let read = stm.get("k").context(&context).start();
            context.cancel();
            // The function ignores both errors, so it is the commit that has to refuse.
            drop(read.wait());
            drop(stm.put("k", "1"));
            Ok::<(), Error>(())
        });
        assert_eq!((result.expect_err("no commit").kind(), times_of(world, Write).len()), (ErrorKind::Canceled, 0));
        drop(others);
    });
}
