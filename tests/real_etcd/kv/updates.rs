//! `etcd_kv_update` and `etcd_kv_transact`.

use std::thread;

use etcd_test_harness::capi::refusal_codes::ETCD_API_TOO_MANY_OPS;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Context, Failure, KvGet, KvPut, Txn};
use etcd_test_support::relay::Fault;
use etcd_test_support::{Relay, transport, wait_until};

use crate::kv::store::*;

fn number(value: Option<String>) -> i64 {
    value.map_or(0, |value| value.parse().unwrap_or(-1))
}

#[test]
fn threads_lose_no_update() {
    let store = Store::empty();
    let add = || store.kv().update("n", None, |value| Some((number(value) + 1).to_string())).expect("an update");
    let client = &store.client;
    let transfer = || {
        let moved = client.kv().transact(None, |stm| {
            let (from, to) = (number(stm.get("from")?), number(stm.get("to")?));
            stm.put("from", &(from - 1).to_string());
            stm.put("to", &(to + 1).to_string());
            Ok(())
        });
        moved.expect("a transfer");
        client.kv().update("n", None, |value| Some((number(value) + 1).to_string())).expect("an update");
    };
    assert_eq!(add().revision, store.base + 1);
    thread::scope(|scope| (0..8).for_each(|_| drop(scope.spawn(|| (0..10).for_each(|_| transfer())))));
    assert_eq!(store.content(), "from=-80 n=81 to=80");
}

#[test]
fn combined_updates_see_each_value_once_and_keep_the_lease() {
    let store = Store::empty();
    let lease = store.oracle.grant();
    store.kv().put_with("n", "0", &with_lease(lease)).expect("a put");
    let client = config(&store.server).set("combine_updates", "true").build();
    let add = |_| {
        let mut seen = 0;
        let updated = client.kv().update("n", None, |value| {
            seen = number(value);
            Some((seen + 1).to_string())
        });
        (updated.expect("an update").revision, seen)
    };
    let mut updates: Vec<_> = thread::scope(|scope| {
        let threads: Vec<_> = (0..80).map(|_| scope.spawn(|| (0..10).map(add).collect::<Vec<_>>())).collect();
        threads.into_iter().flat_map(|thread| thread.join().expect("no panic")).collect()
    });
    updates.sort_unstable();
    assert!(updates.iter().map(|(_, seen)| *seen).eq(0..800), "{updates:?}");
    let stored = store.kv().get("n").expect("a get");
    assert_eq!((stored.value(), stored.kv().lease), ("800", lease));
    assert!(stored.kv().version < 800, "no commit was shared");
}

#[test]
fn a_value_that_is_handed_on_is_the_one_that_etcd_has() {
    let store = Store::empty();
    let client = &store.client;
    let add = |_| {
        let mut read = None;
        let updated = client.kv().transact(None, |stm| {
            read = Some(stm.get_async("n").finish_kv()?);
            stm.put("n", &(number(stm.get("n")?) + 1).to_string());
            Ok(())
        });
        let before = KvGet { revision: updated.expect("an update").revision - 1, ..KvGet::default() };
        assert_eq!(read.expect("a read").kvs, client.kv().get_with("n", &before).expect("a get").kvs);
    };
    thread::scope(|scope| (0..8).for_each(|_| drop(scope.spawn(|| (0..5).for_each(add)))));
}

#[test]
fn a_key_keeps_its_lease_unless_the_function_gives_or_takes_one() {
    let store = Store::empty();
    let (lease, other) = (store.oracle.grant(), store.oracle.grant());
    let keys = ["updated", "unread", "given", "deleted"];
    keys.iter().for_each(|key| drop(store.kv().put_with(key, "old", &with_lease(lease)).expect("a put")));
    store.kv().update("updated", None, |_| Some(String::new())).expect("an update");
    let written = store.kv().transact(None, |stm| {
        stm.put("unread", "new");
        stm.put_with("given", "first", &with_lease(other));
        stm.put("given", "new");
        stm.delete("deleted");
        stm.put("deleted", "new");
        Ok(())
    });
    written.expect("a commit");
    assert_eq!(keys.map(|key| store.kv().get(key).expect("a get").kv().lease), [lease, lease, other, 0]);

    let mut seen = Vec::new();
    let revisions = [(); 2].map(|()| {
        store
            .kv()
            .update("updated", None, |value| {
                seen.push(value);
                None
            })
            .expect("an update")
            .revision
    });
    assert_eq!((seen, revisions), (vec![Some(String::new()), None], [store.oracle.revision(); 2]));
}

#[test]
fn all_reads_see_one_revision_and_the_own_writes() {
    let (store, mut seen) = (Store::with(&["a", "b"]), Vec::new());
    let copied = store.kv().transact(None, |stm| {
        let a = stm.get("a")?;
        if seen.is_empty() {
            store.kv().commit(&Txn::new().put("a", "new").put("b", "new"))?;
        }
        stm.put("c", &stm.get("b")?.unwrap_or_default());
        stm.delete("a");
        seen.push([a, stm.get("c")?, stm.get("a")?].map(|value| value.unwrap_or("-".into())).join(" "));
        Ok(())
    });
    copied.expect("a commit");
    assert_eq!((seen, store.content().as_str()), (vec!["old old -".to_owned(), "new new -".to_owned()], "b=new c=new"));
}

#[test]
fn a_compaction_between_two_reads_starts_another_run() {
    let (store, mut runs) = (Store::with(&["a", "b"]), 0);
    let result = store.kv().transact(None, |stm| {
        runs += 1;
        stm.get("a")?;
        if runs == 1 {
            store.kv().compact(store.oracle.put("other", ""), false)?;
        }
        // This function takes a failure for a missing key.
        stm.put("c", &stm.get("b").ok().flatten().unwrap_or("missing".into()));
        Ok(())
    });
    assert_eq!((result.map(|_| runs), store.kv().get("c").expect("a get").value()), (Ok(2), "old"));
}

#[test]
fn a_run_that_fails_writes_nothing() {
    let store = Store::empty();
    let lock = store.client.lock(None, "job", "", 60_000).expect("a lock");
    store.kv().update("a", Some(&lock), |_| Some("held".into())).expect("an update");
    let lose_lock = |_| store.kv().delete(lock.key()).ok().map(|_| "lost".to_owned());
    not_applied(store.kv().update("a", Some(&lock), lose_lock), ETCD_ERR_LEASE_LOST);

    let run = |then: &dyn Fn(&etcd_test_harness::Stm), result: Result<(), Failure>| {
        store.kv().transact(None, |stm| {
            stm.put("a", "failed");
            then(stm);
            result.clone()
        })
    };
    not_applied(run(&|_| (), Err(Failure { status: ETCD_ERR_CONDITION, ..Failure::default() })), ETCD_ERR_CONDITION);
    invalid(run(&|stm| stm.put_with("b", "", &KvPut { prev_kv: true, ..KvPut::default() }), Ok(())), "options");
    invalid(run(&|stm| drop(stm.get("")), Ok(())), "key");
    refused(run(&|stm| (0..128).for_each(|key| stm.put(&key.to_string(), "")), Ok(())), ETCD_API_TOO_MANY_OPS);
    assert_eq!(store.content(), "a=held");
}

#[test]
fn one_deadline_covers_all_runs() {
    let store = Store::empty();
    let (impatient, context) = (config(&store.server).request_timeout_ms(200).build(), Context::with_timeout_ms(400));
    for kv in [impatient.kv(), store.client.kv_with(Some(&context))] {
        let conflict = |_| store.kv().put("a", "other").ok().map(|_| "own".to_owned());
        assert_eq!(kv.update("a", None, conflict).expect_err("conflicts").status, ETCD_ERR_DEADLINE_EXCEEDED);
    }
    assert_eq!(store.content(), "a=other");
}

#[test]
fn a_lost_response_is_reported_without_receipts_and_harmless_with_them() {
    // The relay cannot read TLS.
    if transport::encrypted().is_some() {
        return;
    }
    for (receipts, expected) in [(None, Err(ETCD_MAYBE_APPLIED)), (Some("r/"), Ok(()))] {
        let store = Store::empty();
        let relay = Relay::to(store.server.endpoint());
        let config = etcd_test_harness::Config::new(&[relay.endpoint()]).patient();
        let client = receipts.into_iter().fold(config, |config, prefix| config.receipts(prefix)).build();
        relay.break_next("once", Fault::LoseResponses);
        let result = thread::scope(|scope| {
            let updating =
                scope.spawn(|| client.kv().update("a", None, |value| Some(value.unwrap_or_default() + "once")));
            wait_until("the write has run", || store.content().starts_with("a=once"));
            relay.cut();
            updating.join().expect("no panic")
        });
        assert_eq!(result.map(drop).map_err(|failure| failure.outcome), expected);
        assert_eq!(store.kv().get("a").expect("a get").value(), "once");
    }
}
