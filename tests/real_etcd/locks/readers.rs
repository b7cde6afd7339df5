//! Shared locks: who gets them and when, their fence, and the keys that readers store.

use etcd_test_harness::capi::admin::roles::ETCD_READ_WRITE;
use etcd_test_harness::capi::kv::arguments::ETCD_EQUAL;
use etcd_test_harness::capi::recipes::lock::{ETCD_LOCK_NO_WAIT, ETCD_LOCK_SHARED};
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Context, Failure, Future, KvPut, Lock, Session, Txn};
use etcd_test_support::relay::Fault;
use etcd_test_support::{EtcdServer, Gate, Relay, wait_until};
use serde_json::json;

use crate::locks::fixture::*;

#[track_caller]
fn read(session: &Session, value: &str) -> Lock {
    session.acquire_with(Some(&Context::with_timeout_ms(PATIENCE_MS)), NAME, value, ETCD_LOCK_SHARED).expect("the lock")
}

fn try_to_read(session: &Session) -> Result<Lock, Failure> {
    session.acquire_with(None, NAME, "try", ETCD_LOCK_SHARED | ETCD_LOCK_NO_WAIT)
}

fn enqueue_reader(etcd: &Etcd, session: &Session, value: &str) -> Future {
    let waiter = session.acquire_with_async(None, NAME, value, ETCD_LOCK_SHARED);
    wait_until("the reader has an entry", || etcd.values().iter().any(|stored| stored == value));
    waiter
}

#[test]
fn readers_hold_together_and_never_overtake_a_waiting_writer() {
    let etcd = Etcd::empty();
    let (session, other) = (etcd.session(), etcd.session());
    let own = etcd.client.lock_with(None, NAME, TTL_MS, ETCD_LOCK_SHARED).expect("the lock");
    let readers = [own, read(&session, "a"), read(&session, "b"), try_to_read(&other).expect("the lock")];
    let writer = etcd.enqueue(&other, "writer");
    let later = [enqueue_reader(&etcd, &session, "c"), enqueue_reader(&etcd, &other, "d")];
    let last_session = etcd.session();
    let last = etcd.enqueue(&last_session, "last");
    for reader in readers.iter().rev() {
        assert_waits(&writer);
        reader.release(None).expect("released");
    }
    let writer = won(&writer);
    later.iter().for_each(assert_waits);
    writer.release(None).expect("released");
    let later = later.each_ref().map(won);
    assert_waits(&last);
    drop(later);
    won(&last);
}

#[test]
fn a_writer_that_gives_up_lets_the_readers_behind_it_go_on_unless_another_is_older() {
    let etcd = Etcd::empty();
    let [reading, first, second] = [(); 3].map(|()| etcd.session());
    let _held = read(&reading, "held");
    let writers = [etcd.enqueue(&first, "first"), etcd.enqueue(&second, "second")];
    let reader = enqueue_reader(&etcd, &reading, "reader");
    writers[1].cancel();
    etcd.wait_for_values(&["held", "first", "reader"]);
    assert_waits(&reader);
    writers[0].cancel();
    won(&reader);
}

#[test]
fn a_try_fails_only_for_a_rival_and_writes_nothing() {
    let etcd = Etcd::empty();
    let (session, other) = (etcd.session(), etcd.session());
    let reader = read(&session, "reader");
    let holder = |result: Result<Lock, Failure>| fails(result, ETCD_ERR_LOCKED).kv.expect("a key").value;
    // There is no upgrade.
    assert_eq!(holder(session.try_lock(None, NAME, "")), b"reader");
    let writer = etcd.enqueue(&other, "writer");
    let revision = etcd.oracle.revision();
    assert_eq!([holder(try_to_read(&session)), holder(try_to_read(&other))], [b"writer"; 2]);
    assert_eq!(etcd.oracle.revision(), revision);
    drop(reader);
    let _writer = won(&writer);
    assert_eq!(holder(etcd.client.lock_with(None, NAME, 0, ETCD_LOCK_SHARED | ETCD_LOCK_NO_WAIT)), b"writer");
    fails(session.acquire_with(None, NAME, "", 4), ETCD_ERR_INVALID_ARGUMENT);
}

#[test]
fn every_key_outside_the_range_of_readers_is_a_writer() {
    let etcd = Etcd::empty();
    let (session, kv) = (etcd.session(), etcd.client.kv());
    let writers: [&[u8]; 8] = [
        b"job/",
        b"job/ab",
        b"job/read/1",
        b"job/write/1",
        b"job/shared",
        b"job/shared.",
        b"job/b/shared-1-0",
        b"job/\xff",
    ];
    for key in writers {
        kv.put(key, "writer").expect("a put");
        assert_eq!(fails(try_to_read(&session), ETCD_ERR_LOCKED).kv.expect("a key").key, key);
        let reader = enqueue_reader(&etcd, &session, "reader");
        assert_waits(&reader);
        kv.delete(key).expect("a delete");
        won(&reader).release(None).expect("released");
    }
    for key in ["job/shared-", "job/shared-ab-7", "job", "job0"] {
        kv.put(key, "").expect("a put");
    }
    try_to_read(&session).expect("the lock");
}

#[test]
fn a_mutex_of_go_waits_for_readers_and_holds_back_later_ones() {
    let etcd = Etcd::empty();
    let (session, oracle, lease) = (etcd.session(), etcd.oracle.clone(), etcd.oracle.grant());
    let reader = read(&session, "reader");
    let mutex = std::thread::spawn(move || oracle.ask("/v3/lock/lock", &json!({"name": "am9i", "lease": lease})));
    etcd.wait_for_values(&["reader", ""]);
    let later = enqueue_reader(&etcd, &session, "later");
    assert_waits(&later);
    assert!(!mutex.is_finished());
    drop(reader);
    mutex.join().expect("the mutex is locked");
    assert_waits(&later);
    etcd.oracle.revoke(lease);
    won(&later);
}

#[test]
fn each_reader_has_its_own_fence_and_its_own_notice_of_a_loss() {
    let etcd = Etcd::empty();
    let (writer, session, kv) = (etcd.hold("writer"), etcd.session(), etcd.client.kv());
    let waiters = ["first", "second", "third"].map(|value| enqueue_reader(&etcd, &session, value));
    drop(writer);
    let [first, second, third] = waiters.each_ref().map(won);
    kv.put_fenced("a", "", &KvPut::default(), &third).expect("there is no writer");
    let other = etcd.session();
    let _waiting = etcd.enqueue(&other, "later writer");
    let write =
        |lock| kv.commit(&Txn::new().if_value("a", ETCD_EQUAL, "").get("a").otherwise().put("a", "").set_lock(lock));
    write(&third).expect("older readers are no rivals");
    assert_eq!(etcd.client.lock_holder(None, NAME).expect("a holder").value(), "first");
    first.release(None).expect("released");
    kv.delete(second.key()).expect("deleted");
    assert_ends(&second.context(None), ETCD_ERR_LEASE_LOST);
    fails(write(&first), ETCD_ERR_LEASE_LOST);
    fails(kv.put_fenced("a", "", &KvPut::default(), &second), ETCD_ERR_LEASE_LOST);
    kv.put_fenced("a", "", &KvPut::default(), &third).expect("still held");
    assert_eq!(etcd.client.lock_observe(None, NAME, first.revision()).expect("a holder").value(), "third");
}

#[test]
fn a_waiting_reader_whose_entry_is_deleted_fails() {
    let etcd = Etcd::empty();
    let (_writer, session) = (etcd.hold("writer"), etcd.session());
    let reader = enqueue_reader(&etcd, &session, "reader");
    etcd.client.kv().delete(format!("job/shared-{:x}-0", session.lease())).expect("deleted");
    fails(finished(&reader).take_lock(), ETCD_ERR_LEASE_LOST);
}

#[test]
fn a_user_needs_only_the_prefix_of_the_name() {
    let server = EtcdServer::builder().enable_v2(false).plain().auth("root", "toor").start();
    let root = config(server.endpoint()).credentials("root", "toor").build();
    root.auth().role_add("locker").expect("a role");
    root.auth().role_grant_range("locker", "job/", Some("job0"), ETCD_READ_WRITE).expect("a permission");
    root.auth().user_add("app", "secret").expect("a user");
    root.auth().user_grant("app", &["locker"]).expect("a grant");
    let client = config(server.endpoint()).credentials("app", "secret").build();
    let (session, writer) = (session(&client), client.lock(None, NAME, "", TTL_MS).expect("the lock"));
    fails(try_to_read(&session), ETCD_ERR_LOCKED);
    let reader = session.acquire_with_async(None, NAME, "", ETCD_LOCK_SHARED);
    wait_until("the reader has an entry", || client.lock_holder(None, NAME).expect("a holder").count == 2);
    drop(writer);
    won(&reader).release(None).expect("released");
}

/// The namespace, the name, "/shared-", the lease as in a writer's key, a dash, and a number in decimal.
#[test]
fn readers_store_their_keys_in_this_format() {
    let etcd = Etcd::empty();
    let client = config(etcd.server.endpoint()).namespace("team/").build();
    for (lease, prefix) in [(0xab, "team/job/shared-ab-"), (-0xab, "team/job/shared--ab-")] {
        etcd.oracle.ask("/v3/lease/grant", &json!({"ID": lease, "TTL": 600}));
        let session = client.resume_session(None, lease).expect("resumed");
        let locks = [(); 20].map(|()| read(&session, "value"));
        assert_eq!([b"team/", &locks[0].key()[..]].concat(), format!("{prefix}0").as_bytes());
        let stored = etcd.oracle.all();
        assert_eq!(stored.len(), locks.len());
        for kv in stored {
            let number = str::from_utf8(&kv.key).ok().and_then(|key| key.strip_prefix(prefix)?.parse::<u32>().ok());
            assert!(number.is_some() && kv.lease == lease && kv.value == b"value", "{kv:?}");
        }
        session.close(None).expect("closed");
    }
}

#[test]
fn a_resumed_session_takes_over_its_readers_and_removes_those_that_are_left() {
    let etcd = Etcd::empty();
    let (lease, leased) = (0xab, KvPut { lease: Some(0xab), ..KvPut::default() });
    etcd.oracle.ask("/v3/lease/grant", &json!({"ID": lease, "TTL": 600}));
    let store = |key: &str| (key.to_owned(), etcd.client.kv().put_with(key, "old", &leased).expect("a put").revision);
    let stored = ["job/shared-ab-12", "job/shared-ab-3", "job/shared-ab-0"].map(store);
    let other = etcd.session();
    let writer = etcd.enqueue(&other, "writer");

    let session = etcd.client.resume_session(None, lease).expect("resumed");
    let locks = [read(&session, "new"), try_to_read(&session).expect("the lock")];
    assert_eq!(locks.each_ref().map(|lock| (lock.key().escape_ascii().to_string(), lock.revision())), stored[..2]);
    assert_eq!(etcd.values(), ["new", "try", "old", "writer"]);
    locks[0].release(None).expect("released");
    etcd.wait_for_values(&["try", "writer"]);
    fails(try_to_read(&session), ETCD_ERR_LOCKED);
    assert_eq!(locks[1].status(), ETCD_OK);
    locks[1].release(None).expect("released");
    won(&writer);
}

#[test]
fn a_late_entry_of_a_reader_is_removed_and_its_other_readers_stay() {
    let etcd = Etcd::empty();
    let (link, gate) = (Relay::to(etcd.server.endpoint()), Gate::new());
    let session = session(&config(link.endpoint()).build());
    let staying = read(&session, "staying");
    link.break_next("delayed", Fault::Delay(gate.clone()));
    read(&session, "delayed").release(None).expect("released");
    let before = etcd.oracle.revision();
    gate.open();
    wait_until("the entry has come and gone", || etcd.oracle.revision() == before + 2);
    assert_eq!((etcd.values(), staying.status()), (vec!["staying".to_owned()], ETCD_OK));
}
