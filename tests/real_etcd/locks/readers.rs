//! Shared locks: who gets them and when, their fence, and the keys that readers store.

use etcd_client::admin::{KeyRange, Permission};
use etcd_client::coordination::{Lock, LockOptions, Session};
use etcd_client::kv::{Compare, PutOptions, Relation, Txn};
use etcd_client::{Client, Error, ErrorKind, Pending};
use etcd_test_clients::ValueText;
use etcd_test_support::relay::Fault;
use etcd_test_support::{EtcdServer, Gate, Relay, wait_until};
use serde_json::json;

use crate::locks::fixture::*;

#[track_caller]
fn read(session: &Session, value: &str) -> Lock {
    session.lock_with(NAME, &LockOptions::new().value(value).shared(true)).timeout(PATIENCE).wait().expect("the lock")
}

fn try_to_read(session: &Session) -> Result<Lock, Error> {
    session.lock_with(NAME, &LockOptions::new().value("try").shared(true).no_wait(true)).wait()
}

fn enqueue_reader(etcd: &Etcd, session: &Session, value: &str) -> Pending<Lock> {
    etcd.enqueue_call(session.lock_with(NAME, &LockOptions::new().value(value).shared(true)), value)
}

#[test]
fn readers_hold_together_and_never_overtake_a_waiting_writer() {
    let etcd = Etcd::empty();
    let (session, other) = (etcd.session(), etcd.session());
    let own = etcd.client.lock_with(NAME, &LockOptions::new().ttl(TTL).shared(true)).wait().expect("the lock");
    let readers = [own, read(&session, "a"), read(&session, "b"), try_to_read(&other).expect("the lock")];
    let mut writer = etcd.enqueue(&other, "writer");
    let mut later = [enqueue_reader(&etcd, &session, "c"), enqueue_reader(&etcd, &other, "d")];
    let last_session = etcd.session();
    let mut last = etcd.enqueue(&last_session, "last");
    for reader in readers.into_iter().rev() {
        assert_waits(&mut writer);
        reader.release().wait().expect("released");
    }
    let writer = won(writer);
    later.iter_mut().for_each(assert_waits);
    writer.release().wait().expect("released");
    let later = later.map(won);
    assert_waits(&mut last);
    drop(later);
    drop(won(last));
}

#[test]
fn a_writer_that_gives_up_lets_the_readers_behind_it_go_on_unless_another_is_older() {
    let etcd = Etcd::empty();
    let [reading, first, second] = [(); 3].map(|()| etcd.session());
    let _held = read(&reading, "held");
    let older = etcd.enqueue(&first, "first");
    let younger = etcd.enqueue(&second, "second");
    let mut reader = enqueue_reader(&etcd, &reading, "reader");
    drop(younger);
    etcd.wait_for_values(&["held", "first", "reader"]);
    assert_waits(&mut reader);
    drop(older);
    drop(won(reader));
}

#[test]
fn a_try_fails_only_for_a_rival_and_writes_nothing() {
    let etcd = Etcd::empty();
    let (session, other) = (etcd.session(), etcd.session());
    let reader = read(&session, "reader");
    let holder = |result: Result<Lock, Error>| fails(result, ErrorKind::Locked).kv().expect("a key").value().to_vec();
    // There is no upgrade.
    assert_eq!(holder(try_to_lock(&session, "")), b"reader");
    let writer = etcd.enqueue(&other, "writer");
    let revision = etcd.oracle.revision();
    assert_eq!([holder(try_to_read(&session)), holder(try_to_read(&other))], [b"writer"; 2]);
    assert_eq!(etcd.oracle.revision(), revision);
    drop(reader);
    let _writer = won(writer);
    assert_eq!(holder(etcd.client.lock_with(NAME, &LockOptions::new().shared(true).no_wait(true)).wait()), b"writer");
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
        kv.put(key, "writer").wait().expect("a put");
        assert_eq!(fails(try_to_read(&session), ErrorKind::Locked).kv().expect("a key").key(), key);
        let mut reader = enqueue_reader(&etcd, &session, "reader");
        assert_waits(&mut reader);
        kv.delete(key).wait().expect("a delete");
        won(reader).release().wait().expect("released");
    }
    for key in ["job/shared-", "job/shared-ab-7", "job", "job0"] {
        kv.put(key, "").wait().expect("a put");
    }
    drop(try_to_read(&session).expect("the lock"));
}

#[test]
fn a_mutex_of_go_waits_for_readers_and_holds_back_later_ones() {
    let etcd = Etcd::empty();
    let (session, oracle, lease) = (etcd.session(), etcd.oracle.clone(), etcd.oracle.grant());
    let reader = read(&session, "reader");
    let mutex = std::thread::spawn(move || oracle.ask("/v3/lock/lock", &json!({"name": "am9i", "lease": lease})));
    etcd.wait_for_values(&["reader", ""]);
    let mut later = enqueue_reader(&etcd, &session, "later");
    assert_waits(&mut later);
    assert!(!mutex.is_finished());
    drop(reader);
    mutex.join().expect("the mutex is locked");
    assert_waits(&mut later);
    etcd.oracle.revoke(lease);
    drop(won(later));
}

#[test]
fn each_reader_has_its_own_fence_and_its_own_notice_of_a_loss() {
    let etcd = Etcd::empty();
    let (writer, session, kv) = (etcd.hold("writer"), etcd.session(), etcd.client.kv());
    let waiters = ["first", "second", "third"].map(|value| enqueue_reader(&etcd, &session, value));
    drop(writer);
    let [first, second, third] = waiters.map(won);
    kv.put_with("a", "", &PutOptions::new().lock(&third)).wait().expect("there is no writer");
    let other = etcd.session();
    let _waiting = etcd.enqueue(&other, "later writer");
    let write = |lock: &Lock| {
        let txn = Txn::new().when(Compare::value("a", Relation::Equal, "")).get("a").otherwise().put("a", "");
        kv.commit(&txn.lock(lock))
    };
    write(&third).wait().expect("older readers are no rivals");
    assert_eq!(etcd.client.lock_holder(NAME).wait().expect("a holder").value_text(), "first");
    let first_revision = first.revision();
    let late_write = write(&first);
    first.release().wait().expect("released");
    kv.delete(second.key()).wait().expect("deleted");
    assert_ends(&second.context(), ErrorKind::LeaseLost);
    fails(late_write.wait(), ErrorKind::LeaseLost);
    fails(kv.put_with("a", "", &PutOptions::new().lock(&second)).wait(), ErrorKind::LeaseLost);
    kv.put_with("a", "", &PutOptions::new().lock(&third)).wait().expect("still held");
    assert_eq!(etcd.client.observe_lock(NAME, first_revision).wait().expect("a holder").value_text(), "third");
}

#[test]
fn a_waiting_reader_whose_entry_is_deleted_fails() {
    let etcd = Etcd::empty();
    let (_writer, session) = (etcd.hold("writer"), etcd.session());
    let reader = enqueue_reader(&etcd, &session, "reader");
    etcd.client.kv().delete(format!("job/shared-{:x}-0", session.lease())).wait().expect("deleted");
    fails(finished(reader), ErrorKind::LeaseLost);
}

#[test]
fn a_user_needs_only_the_prefix_of_the_name() {
    let server = EtcdServer::builder().enable_v2(false).plain().auth("root", "toor").start();
    let root = Client::new(config(server.endpoint()).credentials("root", "toor")).expect("a client");
    root.roles().add("locker").wait().expect("a role");
    root.roles()
        .grant_range("locker", KeyRange::Between(b"job/", b"job0"), Permission::ReadWrite)
        .wait()
        .expect("a permission");
    root.users().add("app", "secret").wait().expect("a user");
    root.users().grant("app", ["locker"]).wait().expect("a grant");
    let client = Client::new(config(server.endpoint()).credentials("app", "secret")).expect("a client");
    let (session, writer) =
        (session(&client), client.lock_with(NAME, &LockOptions::new().ttl(TTL)).wait().expect("the lock"));
    fails(try_to_read(&session), ErrorKind::Locked);
    let reader = session.lock_with(NAME, &LockOptions::new().shared(true)).start();
    wait_until("the reader has an entry", || client.lock_holder(NAME).wait().expect("a holder").count == 2);
    drop(writer);
    won(reader).release().wait().expect("released");
}

/// The namespace, the name, "/shared-", the lease as in a writer's key, a dash, and a number in decimal.
#[test]
fn readers_store_their_keys_in_this_format() {
    let etcd = Etcd::empty();
    let client = Client::new(config(etcd.server.endpoint()).namespace("team/")).expect("a client");
    for (lease, prefix) in [(0xab, "team/job/shared-ab-"), (-0xab, "team/job/shared--ab-")] {
        etcd.oracle.ask("/v3/lease/grant", &json!({"ID": lease, "TTL": 600}));
        let session = client.resume_session(lease).wait().expect("resumed");
        let locks = [(); 20].map(|()| read(&session, "value"));
        assert_eq!([b"team/", locks[0].key()].concat(), format!("{prefix}0").as_bytes());
        let stored = etcd.oracle.all();
        assert_eq!(stored.len(), locks.len());
        for kv in stored {
            let number = str::from_utf8(&kv.key).ok().and_then(|key| key.strip_prefix(prefix)?.parse::<u32>().ok());
            assert!(number.is_some() && kv.lease == lease && kv.value == b"value", "{kv:?}");
        }
        session.close().wait().expect("closed");
    }
}

#[test]
fn a_resumed_session_takes_over_its_readers_and_removes_those_that_are_left() {
    let etcd = Etcd::empty();
    let (lease, leased) = (0xab, PutOptions::new().lease(0xab));
    etcd.oracle.ask("/v3/lease/grant", &json!({"ID": lease, "TTL": 600}));
    let store = |key: &str| {
        (key.to_owned(), etcd.client.kv().put_with(key, "old", &leased).wait().expect("a put").header.revision)
    };
    let stored = ["job/shared-ab-12", "job/shared-ab-3", "job/shared-ab-0"].map(store);
    let other = etcd.session();
    let writer = etcd.enqueue(&other, "writer");

    let session = etcd.client.resume_session(lease).wait().expect("resumed");
    let locks = [read(&session, "new"), try_to_read(&session).expect("the lock")];
    assert_eq!(locks.each_ref().map(|lock| (lock.key().escape_ascii().to_string(), lock.revision())), stored[..2]);
    assert_eq!(etcd.values(), ["new", "try", "old", "writer"]);
    let [first, second] = locks;
    first.release().wait().expect("released");
    etcd.wait_for_values(&["try", "writer"]);
    fails(try_to_read(&session), ErrorKind::Locked);
    second.check().expect("still held");
    second.release().wait().expect("released");
    drop(won(writer));
}

#[test]
fn a_late_entry_of_a_reader_is_removed_and_its_other_readers_stay() {
    let etcd = Etcd::empty();
    let (link, gate) = (Relay::to(etcd.server.endpoint()), Gate::new());
    let session = session(&Client::new(config(link.endpoint())).expect("a client"));
    let staying = read(&session, "staying");
    link.break_next("delayed", Fault::Delay(gate.clone()));
    read(&session, "delayed").release().wait().expect("released");
    let before = etcd.oracle.revision();
    gate.open();
    wait_until("the entry has come and gone", || etcd.oracle.revision() == before + 2);
    assert_eq!(etcd.values(), ["staying"]);
    staying.check().expect("still held");
}
