//! What ends `etcd_mirror_wait` and `etcd_mirror_changed`.

use std::ptr::{null, null_mut};
use std::sync::atomic::AtomicPtr;
use std::thread;

use etcd_test_harness::Context;
use etcd_test_harness::capi::recipes::mirror::{etcd_mirror_changed, etcd_mirror_wait};
use etcd_test_harness::capi::status::*;

use super::{blocked, keys, loaded, patient, reach};
use crate::kv::store::{Store, invalid, not_applied};

#[test]
fn a_wait_ends_at_a_revision_that_etcd_reaches_later_with_another_key() {
    let store = Store::empty();
    let mirror = loaded(&store.client, "m/");
    thread::scope(|scope| {
        blocked(scope, || reach(&mirror, store.base + 2));
        reach(&mirror, store.oracle.put("m/a", ""));
        assert_eq!(keys(&mirror), ["m/a"]);
        not_applied(mirror.wait(Some(&Context::with_timeout_ms(50)), store.base + 2), ETCD_ERR_DEADLINE_EXCEEDED);
        store.oracle.put("other", "");
    });
    invalid(mirror.wait(None, -2), "revision");
}

#[test]
fn a_wait_for_the_present_includes_all_earlier_writes() {
    let store = Store::with(&["m/a", "m/b"]);
    for round in 0..12 {
        // A watch that starts after a write gets its first events late, so that reads have to decide.
        let mirror = store.kv().mirror("m/").expect("a mirror");
        let deadline = patient();
        while mirror.revision() == 0 {
            store.client.kv_with(Some(&deadline)).put("other", "").expect("a put");
        }
        let written = if round % 3 == 0 { store.kv().delete("m/b") } else { store.kv().put("m/b", "") };
        written.and_then(|_| store.kv().put("other", "")).expect("writes");
        reach(&mirror, -1);
        assert_eq!(mirror.get("m/b").expect("a get"), store.kv().get("m/b").expect("a get"));
    }
}

#[test]
fn only_the_first_state_and_its_own_keys_count_as_changes() {
    let store = Store::empty();
    let mirror = store.kv().mirror("m/").expect("a mirror");
    let changed = |known| mirror.changed(Some(&patient()), known).expect("a change");
    assert_eq!(changed(0), store.base);
    reach(&mirror, store.oracle.put("other", ""));
    not_applied(mirror.changed(Some(&Context::with_timeout_ms(50)), store.base), ETCD_ERR_DEADLINE_EXCEEDED);
    let put = thread::scope(|scope| {
        let waiting = blocked(scope, || changed(store.base));
        store.oracle.put("m/a", "");
        waiting.join().expect("no panic")
    });
    assert_eq!(put, store.base + 2);
    store.kv().delete("m/a").expect("a delete");
    reach(&mirror, store.oracle.put("other", ""));
    assert_eq!(changed(put), put + 2, "the mirror's revision, not that of the change");
    invalid(mirror.changed(None, -1), "known_revision");
}

#[test]
fn cancelling_and_closing_end_a_wait() {
    let store = Store::empty();
    let (mirror, context) = (loaded(&store.client, "m/"), Context::new());
    thread::scope(|scope| {
        blocked(scope, || not_applied(mirror.changed(None, store.base), ETCD_ERR_CLOSED));
        let cancelled = blocked(scope, || mirror.wait(Some(&context), i64::MAX));
        context.cancel();
        let result = cancelled.join().expect("no panic");
        store.client.close(60_000).expect("a close");
        not_applied(result, ETCD_ERR_CANCELED);
    });
    not_applied(mirror.get("m/a"), ETCD_ERR_CLOSED);
    not_applied(store.kv().mirror("m/"), ETCD_ERR_CLOSED);
}

#[test]
fn freeing_ends_all_waits() {
    let store = Store::empty();
    let mirror = loaded(&store.client, "m/");
    let [first, second] = [mirror.raw(); 2].map(AtomicPtr::new);
    thread::scope(|scope| {
        // SAFETY: the header allows a free while these calls wait.
        let calls = unsafe {
            [
                blocked(scope, || etcd_mirror_wait(first.into_inner(), null(), i64::MAX, null_mut())),
                blocked(scope, || etcd_mirror_changed(second.into_inner(), null(), i64::MAX, null_mut(), null_mut())),
            ]
        };
        drop(mirror);
        assert_eq!(calls.map(|call| call.join().expect("no panic")), [ETCD_ERR_CLOSED; 2]);
    });
}

mod slow {
    use etcd_test_harness::Txn;
    use etcd_test_support::etcd_program::skips_without;

    use super::*;
    use crate::kv::store::{config, v3_only};

    #[test]
    fn a_server_that_proves_its_progress_does_not_compare_a_large_mirror() {
        if skips_without(&["3.7"]) {
            return;
        }
        let server = v3_only().version("3.7").plain().start();
        let client = config(&server).build();
        // So many keys give a report half a second before the comparison.
        for part in 0..400 {
            let txn = (0..125).fold(Txn::new(), |txn, number| txn.put(format!("m/{part}/{number}"), ""));
            client.kv().commit(&txn).expect("puts");
        }
        let mirror = loaded(&client, "m/");
        reach(&mirror, client.kv().put("m/last", "").expect("a put").revision);
        let before = server.count_of_calls("Txn");
        for _ in 0..10 {
            let revision = client.kv().put("other", "").expect("a put").revision;
            reach(&mirror, -1);
            assert_eq!(mirror.revision(), revision);
        }
        assert_eq!(server.count_of_calls("Txn"), before);
    }
}
