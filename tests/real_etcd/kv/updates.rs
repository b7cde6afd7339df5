//! `Kv::update` and `Kv::transact`.

use std::thread;

use etcd_client::coordination::{Stm, StmOptions};
use etcd_client::kv::{KeyValue, PutOptions, Txn};
use etcd_client::{ApiCode, Client, Context, ErrorKind, Outcome, Result};
use etcd_test_clients::{ValueText, ms, text};
use etcd_test_support::relay::Fault;
use etcd_test_support::{Relay, transport, wait_until};

use crate::kv::comparable::all_stored;
use crate::kv::store::{Store, at_revision, config, config_at, if_revision, invalid, not_applied, refused, with_lease};

fn number(value: Option<&[u8]>) -> i64 {
    value.map_or(0, |value| text(value).parse().unwrap_or(-1))
}

fn increment(value: Option<&[u8]>) -> Option<Vec<u8>> {
    Some((number(value) + 1).to_string().into_bytes())
}

fn read_number(stm: &Stm, key: &str) -> Result<i64> {
    Ok(number(stm.get(key).wait()?.as_ref().map(KeyValue::value)))
}

fn read_text(stm: &Stm, key: &str) -> Result<Option<String>> {
    Ok(stm.get(key).wait()?.map(|kv| text(kv.value())))
}

#[test]
fn threads_lose_no_update() {
    let store = Store::empty();
    let kv = store.kv();
    let transfer = || {
        let moved = kv.transact(|stm| {
            let from = read_number(stm, "from")?;
            let to = read_number(stm, "to")?;
            stm.put("from", (from - 1).to_string())?;
            stm.put("to", (to + 1).to_string())
        });
        moved.expect("a transfer");
        kv.update("n", increment).expect("an update");
    };
    assert_eq!(kv.update("n", increment).expect("an update"), Some(b"1".to_vec()));
    assert_eq!(store.oracle.revision(), store.base + 1);
    thread::scope(|scope| (0..8).for_each(|_| drop(scope.spawn(|| (0..10).for_each(|_| transfer())))));
    assert_eq!(store.content(), "from=-80 n=81 to=80");
}

#[test]
fn combined_updates_see_each_value_once_and_keep_the_lease() {
    let store = Store::empty();
    let lease = store.oracle.grant();
    store.kv().put_with("n", "0", &with_lease(lease)).wait().expect("a put");
    let client = Client::new(config(&store.server).set("combine_updates", "true")).expect("a client");
    let add = |_| number(client.kv().update("n", increment).expect("an update").as_deref());
    let mut updates: Vec<_> = thread::scope(|scope| {
        let threads: Vec<_> = (0..80).map(|_| scope.spawn(|| (0..10).map(add).collect::<Vec<_>>())).collect();
        threads.into_iter().flat_map(|thread| thread.join().expect("no panic")).collect()
    });
    updates.sort_unstable();
    assert!(updates.iter().copied().eq(1..=800), "{updates:?}");
    let stored = store.kv().get("n").wait().expect("a get");
    assert_eq!((stored.value_text(), stored.kvs[0].lease()), ("800", Some(lease)));
    assert!(stored.kvs[0].version() < 800, "no commit was shared");
}

#[test]
fn a_value_that_is_handed_on_is_the_one_that_etcd_has() {
    let store = Store::empty();
    let client = &store.client;
    let base = store.base;
    let add = |_| {
        let updated = client.kv().transact(|stm| -> Result<_> {
            let read = stm.get("n").start().wait()?;
            let seen = read_number(stm, "n")?;
            stm.put("n", (seen + 1).to_string())?;
            Ok((read, seen))
        });
        let (read, seen) = updated.expect("an update");
        // Each update has a revision of its own, so the value tells the revision before the commit.
        let before = client.kv().get_with("n", &at_revision(base + seen)).wait().expect("a get");
        assert_eq!(all_stored(read.as_slice()), all_stored(&before.kvs));
    };
    thread::scope(|scope| (0..8).for_each(|_| drop(scope.spawn(|| (0..5).for_each(add)))));
}

#[test]
fn a_key_keeps_its_lease_unless_the_function_gives_or_takes_one() {
    let store = Store::empty();
    let (lease, other) = (store.oracle.grant(), store.oracle.grant());
    let keys = ["updated", "unread", "given", "deleted"];
    keys.iter().for_each(|key| drop(store.kv().put_with(key, "old", &with_lease(lease)).wait().expect("a put")));
    store.kv().update("updated", |_| Some(Vec::new())).expect("an update");
    let written = store.kv().transact(|stm| {
        stm.put("unread", "new")?;
        stm.put_with("given", "first", &with_lease(other))?;
        stm.put("given", "new")?;
        stm.delete("deleted")?;
        stm.put("deleted", "new")
    });
    written.expect("a commit");
    let leases = keys.map(|key| store.kv().get(key).wait().expect("a get").kvs[0].lease());
    assert_eq!(leases, [Some(lease), Some(lease), Some(other), None]);

    let mut seen = Vec::new();
    let before = store.oracle.revision();
    for _ in 0..2 {
        let deleted = store.kv().update("updated", |value| {
            seen.push(value.map(text));
            None
        });
        assert_eq!(deleted.expect("an update"), None);
        assert_eq!(store.oracle.revision(), before + 1);
    }
    assert_eq!(seen, [Some(String::new()), None]);
}

#[test]
fn all_reads_see_one_revision_and_the_own_writes() {
    let (store, mut seen) = (Store::with(&["a", "b"]), Vec::new());
    let copied: Result<()> = store.kv().transact(|stm| {
        let a = read_text(stm, "a")?;
        if seen.is_empty() {
            store.kv().commit(&Txn::new().put("a", "new").put("b", "new")).wait()?;
        }
        stm.put("c", read_text(stm, "b")?.unwrap_or_default())?;
        stm.delete("a")?;
        seen.push([a, read_text(stm, "c")?, read_text(stm, "a")?].map(|value| value.unwrap_or("-".into())).join(" "));
        Ok(())
    });
    copied.expect("a commit");
    assert_eq!((seen, store.content().as_str()), (vec!["old old -".to_owned(), "new new -".to_owned()], "b=new c=new"));
}

#[test]
fn a_compaction_between_two_reads_starts_another_run() {
    let (store, mut runs) = (Store::with(&["a", "b"]), 0);
    let result: Result<()> = store.kv().transact(|stm| {
        runs += 1;
        stm.get("a").wait()?;
        if runs == 1 {
            store.kv().compact(store.oracle.put("other", "")).wait()?;
        }
        // This function takes a failure for a missing key.
        _ = stm.put("c", read_text(stm, "b").ok().flatten().unwrap_or("missing".into()));
        Ok(())
    });
    result.expect("a commit");
    assert_eq!((runs, store.kv().get("c").wait().expect("a get").value_text()), (2, "old"));
}

#[test]
fn a_run_that_fails_writes_nothing() {
    let store = Store::empty();
    let lock = store.client.lock("job").wait().expect("a lock");
    let fenced = || store.kv().stm(&StmOptions::new().lock(&lock)).expect("an STM");
    fenced().update("a", |_| Some("held".into())).expect("an update");
    let lose_lock = |_: Option<&[u8]>| store.kv().delete(lock.key()).wait().ok().map(|_| "lost".into());
    not_applied(fenced().update("a", lose_lock), ErrorKind::LeaseLost);

    let run = |then: &dyn Fn(&Stm), result: Result<()>| {
        store.kv().transact(|stm| {
            stm.put("a", "failed")?;
            then(stm);
            result.clone()
        })
    };
    // The function's own error starts no other run, even if it is of the kind that a conflict has.
    let conflict = store.kv().put_with("a", "", &if_revision(0)).wait().map(drop);
    not_applied(run(&|_| (), conflict), ErrorKind::Condition);
    // These functions ignore the failure of a step.
    invalid(run(&|stm| _ = stm.put_with("b", "", &PutOptions::new().prev_kv(true)), Ok(())), "options");
    invalid(run(&|stm| _ = stm.get("").wait(), Ok(())), "key");
    refused(run(&|stm| (0..128).for_each(|key| _ = stm.put(key.to_string(), "")), Ok(())), ApiCode::TOO_MANY_OPS);
    assert_eq!(store.content(), "a=held");
}

#[test]
fn one_deadline_covers_all_runs() {
    let store = Store::empty();
    let conflict = |_: Option<&[u8]>| store.kv().put("a", "other").wait().ok().map(|_| "own".into());
    let impatient = Client::new(config(&store.server).request_timeout(ms(200))).expect("a client");
    assert_eq!(impatient.kv().update("a", conflict).expect_err("conflicts").kind(), ErrorKind::DeadlineExceeded);
    let limited = store.kv().stm(&StmOptions::new().context(&Context::with_timeout(ms(400)))).expect("an STM");
    assert_eq!(limited.update("a", conflict).expect_err("conflicts").kind(), ErrorKind::DeadlineExceeded);
    assert_eq!(store.content(), "a=other");
}

#[test]
fn a_lost_response_is_reported_without_receipts_and_harmless_with_them() {
    // The relay cannot read TLS.
    if transport::encrypted().is_some() {
        return;
    }
    for (receipts, expected) in [(None, Err(Outcome::MaybeApplied)), (Some("r/"), Ok(()))] {
        let store = Store::empty();
        let relay = Relay::to(store.server.endpoint());
        let config = config_at(relay.endpoint());
        let client = Client::new(receipts.into_iter().fold(config, |config, prefix| config.set("receipts", prefix)))
            .expect("a client");
        relay.break_next("once", Fault::LoseResponses);
        let result = thread::scope(|scope| {
            let updating =
                scope.spawn(|| client.kv().update("a", |value| Some([value.unwrap_or_default(), b"once"].concat())));
            wait_until("the write has run", || store.content().starts_with("a=once"));
            relay.cut();
            updating.join().expect("no panic")
        });
        assert_eq!(result.map(drop).map_err(|failure| failure.outcome()), expected);
        assert_eq!(store.kv().get("a").wait().expect("a get").value_text(), "once");
    }
}
