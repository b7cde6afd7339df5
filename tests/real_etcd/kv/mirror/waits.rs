//! What ends `Mirror::wait_for`, `Mirror::sync` and `Mirror::changed`.

use std::thread;
use std::time::Duration;

use etcd_client::kv::{GetOptions, Txn};
use etcd_client::{Context, ErrorKind};
use etcd_test_clients::{PATIENT, ms};

use super::{blocked, keys, loaded, patient, reach, sync};
use crate::kv::comparable::{all_stored, to_found};
use crate::kv::store::{Store, client_of, invalid, not_applied, v3_only};

#[test]
fn a_wait_ends_at_a_revision_that_etcd_reaches_later_with_another_key() {
    let store = Store::empty();
    let mirror = loaded(&store.client, "m/");
    thread::scope(|scope| {
        blocked(scope, || reach(&mirror, store.base + 2));
        reach(&mirror, store.oracle.put("m/a", ""));
        assert_eq!(keys(&mirror), ["m/a"]);
        not_applied(mirror.wait_for(store.base + 2).timeout(ms(50)).wait(), ErrorKind::DeadlineExceeded);
        store.oracle.put("other", "");
    });
    invalid(mirror.wait_for(-2).wait(), "revision");
}

#[test]
fn a_wait_for_the_present_includes_all_earlier_writes() {
    let store = Store::with(&["m/a", "m/b"]);
    for round in 0..12 {
        // A watch that starts after a write gets its first events late, so that reads have to decide.
        let mirror = store.client.mirror("m/").expect("a mirror");
        let deadline = patient();
        while mirror.revision().is_none() {
            store.client.kv().put("other", "").context(&deadline).wait().expect("a put");
        }
        if round % 3 == 0 {
            store.kv().delete("m/b").wait().expect("a delete");
        } else {
            store.kv().put("m/b", "").wait().expect("a put");
        }
        store.kv().put("other", "").wait().expect("a put");
        sync(&mirror);
        let expected = to_found(&store.kv().get("m/b").wait().expect("a get"));
        assert_eq!(to_found(&mirror.get_with("m/b", &GetOptions::new()).expect("a get")), expected);
        assert_eq!(all_stored(mirror.get("m/b").expect("a get").as_slice()), expected.kvs);
    }
}

#[test]
fn only_the_first_state_and_its_own_keys_count_as_changes() {
    let store = Store::empty();
    let mirror = store.client.mirror("m/").expect("a mirror");
    let changed = |known| mirror.changed(known).timeout(PATIENT).wait().expect("a change");
    assert_eq!(changed(0), store.base);
    reach(&mirror, store.oracle.put("other", ""));
    not_applied(mirror.changed(store.base).timeout(ms(50)).wait(), ErrorKind::DeadlineExceeded);
    let put = thread::scope(|scope| {
        let waiting = blocked(scope, || changed(store.base));
        store.oracle.put("m/a", "");
        waiting.join().expect("no panic")
    });
    assert_eq!(put, store.base + 2);
    store.kv().delete("m/a").wait().expect("a delete");
    reach(&mirror, store.oracle.put("other", ""));
    assert_eq!(changed(put), put + 2, "the mirror's revision, not that of the change");
    invalid(mirror.changed(-1).wait(), "known_revision");
}

#[test]
fn cancelling_and_closing_end_a_wait() {
    let store = Store::empty();
    let (mirror, context) = (loaded(&store.client, "m/"), Context::new());
    thread::scope(|scope| {
        blocked(scope, || not_applied(mirror.changed(store.base).wait(), ErrorKind::Closed));
        let cancelled = blocked(scope, || mirror.wait_for(i64::MAX).context(&context).wait());
        context.cancel();
        let result = cancelled.join().expect("no panic");
        store.client.close(Duration::from_secs(60)).expect("a close");
        not_applied(result, ErrorKind::Canceled);
    });
    not_applied(mirror.get("m/a"), ErrorKind::Closed);
    not_applied(store.client.mirror("m/"), ErrorKind::Closed);
}

#[test]
fn dropping_ends_all_waits() {
    let store = Store::empty();
    let mirror = loaded(&store.client, "m/");
    let wait = mirror.wait_for(i64::MAX);
    let change = mirror.changed(i64::MAX);
    thread::scope(|scope| {
        blocked(scope, || not_applied(wait.wait(), ErrorKind::Closed));
        blocked(scope, || not_applied(change.wait(), ErrorKind::Closed));
        drop(mirror);
    });
}

mod slow {
    use etcd_test_support::etcd_program::skips_without;

    use super::*;

    #[test]
    fn a_server_that_proves_its_progress_does_not_compare_a_large_mirror() {
        if skips_without(&["3.7"]) {
            return;
        }
        let server = v3_only().version("3.7").plain().start();
        let client = client_of(&server);
        // So many keys give a report half a second before the comparison.
        for part in 0..400 {
            let txn = (0..125).fold(Txn::new(), |txn, number| txn.put(format!("m/{part}/{number}"), ""));
            client.kv().commit(&txn).wait().expect("puts");
        }
        let mirror = loaded(&client, "m/");
        reach(&mirror, client.kv().put("m/last", "").wait().expect("a put").header.revision);
        let before = server.count_of_calls("Txn");
        for _ in 0..10 {
            let revision = client.kv().put("other", "").wait().expect("a put").header.revision;
            sync(&mirror);
            assert_eq!(mirror.revision(), Some(revision));
        }
        assert_eq!(server.count_of_calls("Txn"), before);
    }
}
