//! What dropping and closing do to locks, sessions, registrations and mirrors, and the loops of the STM.

use std::thread;
use std::time::Duration;

use etcd_client::coordination::{Lock, LockOptions, Mirror, Registration, Session, Stm, StmOptions};
use etcd_client::kv::{GetOptions, PutOptions};
use etcd_client::{Client, Context, Error, ErrorKind, keys, kv};
use etcd_test_support::{EtcdServer, wait_until};

use crate::{PATIENCE, block_on, client_of, holds_in_a_child};

const TTL: Duration = Duration::from_secs(600);

fn count(client: &Client, prefix: &str) -> i64 {
    client.kv().get_with(prefix, &GetOptions::new().prefix(true)).wait().unwrap().count
}

#[test]
fn the_objects_can_be_shared_between_threads() {
    fn is_shareable<T: Send + Sync + 'static>() {}
    is_shareable::<(Lock, Session, Registration, Mirror, Stm, keys::Watcher, kv::Watcher)>();
}

#[test]
fn a_dropped_lock_is_released_without_blocking() {
    let server = EtcdServer::start();
    let client = client_of(&server);
    let lock = client.lock_with("lock", &LockOptions::new().ttl(TTL)).wait().unwrap();
    let context = lock.context();
    let waiter = client_of(&server).lock("lock").timeout(PATIENCE).start();
    wait_until("the waiter is in the queue", || count(&client, "lock/") == 2);
    server.stop_process();
    drop(lock);
    assert_eq!(context.ended(), Some(ErrorKind::Canceled));
    server.continue_process();
    waiter.wait().unwrap().check().unwrap();
}

#[test]
fn a_released_lock_is_gone_when_the_call_ends() {
    let server = EtcdServer::start();
    let client = client_of(&server);
    let session = client.session(TTL).wait().unwrap();
    let lock = session.lock_with("lock", &LockOptions::new().value("ann")).wait().unwrap();
    let refused = client.lock_with("lock", &LockOptions::new().no_wait(true)).wait().unwrap_err();
    assert_eq!((refused.kind(), refused.kv().unwrap().value()), (ErrorKind::Locked, &b"ann"[..]));

    let fenced = PutOptions::new().lock(&lock);
    let release = lock.release();
    client.kv().put_with("key", "value", &fenced).wait().unwrap();
    block_on(release).unwrap();
    assert_eq!(count(&client, "lock/"), 0);
    assert_eq!(client.kv().put_with("key", "value", &fenced).wait().unwrap_err().kind(), ErrorKind::LeaseLost);

    drop(session.lock("lock").wait().unwrap().release());
    wait_until("a release that never ran is a drop", || count(&client, "lock/") == 0);
}

#[test]
fn a_dropped_waiter_leaves_the_queue() {
    let server = EtcdServer::start();
    let client = client_of(&server);
    let _lock = client.lock("lock").wait().unwrap();
    let waiter = client.lock_with("lock", &LockOptions::new().ttl(TTL)).start();
    wait_until("the waiter is in the queue", || count(&client, "lock/") == 2);
    drop(waiter);
    wait_until("the waiter has left", || count(&client, "lock/") == 1);
}

#[test]
fn the_loss_of_a_lock_wakes_a_foreign_executor() {
    let server = EtcdServer::start();
    let client = client_of(&server);
    let lock = client.lock("lock").wait().unwrap();
    let context = lock.context_within(&Context::with_timeout(PATIENCE));
    let delete = client.kv().delete(lock.key()).start();
    assert_eq!(block_on(context.done()).unwrap(), ErrorKind::LeaseLost);
    assert_eq!(lock.check().unwrap_err().kind(), ErrorKind::LeaseLost);
    delete.wait().unwrap();
}

#[test]
fn a_dropped_session_leaves_its_keys_and_a_detached_one_outlasts_its_client() {
    let server = EtcdServer::start();
    let client = client_of(&server);
    let [dropped, detached] = ["key/dropped", "key/detached"].map(|key| {
        let session = client.session(TTL).wait().unwrap();
        client.kv().put_with(key, "", &PutOptions::new().lease(session.lease())).wait().unwrap();
        session
    });
    let lease = detached.lease();
    let context = dropped.context();
    drop(dropped);
    detached.detach().unwrap();
    assert_eq!((context.ended(), count(&client, "key/")), (Some(ErrorKind::Canceled), 2));
    client.close(PATIENCE).unwrap();

    let client = client_of(&server);
    assert_eq!(count(&client, "key/"), 1);
    block_on(client.resume_session(lease).wait().unwrap().close()).unwrap();
    assert_eq!(count(&client, "key/"), 0);
}

#[test]
fn a_dropped_registration_deletes_its_key_and_a_dropped_mirror_ends_its_waits() {
    let server = EtcdServer::start();
    let client = client_of(&server);
    let mirror = client.mirror("services/").unwrap();
    let registration = client.register("services/1", "up", TTL).unwrap();
    block_on(registration.confirm()).unwrap();
    block_on(mirror.sync()).unwrap();
    let all = mirror.get_with("services/", &GetOptions::new().prefix(true)).unwrap();
    assert_eq!((all.count, all.kvs[0].key(), all.kvs[0].value()), (1, &b"services/1"[..], &b"up"[..]));

    drop(registration);
    let revision = mirror.changed(all.header.revision).timeout(PATIENCE).wait().unwrap();
    assert!(mirror.get("services/1").unwrap().is_none());
    let waiting = mirror.changed(revision).start();
    drop(mirror);
    assert_eq!(waiting.wait().unwrap_err().kind(), ErrorKind::Closed);
}

#[test]
fn a_forked_child_releases_nothing() {
    let server = EtcdServer::start();
    let client = client_of(&server);
    let session = client.session(TTL).wait().unwrap();
    let lock = session.lock("held/lock").wait().unwrap();
    let registration = client.register("held/service", "up", TTL).unwrap();
    registration.confirm().wait().unwrap();
    let mut inherited =
        Some((session, lock, registration, client.mirror("held/").unwrap(), client.kv().watch("key").unwrap()));
    assert!(holds_in_a_child(|| {
        let (session, lock, _registration, mirror, mut watcher) = inherited.take().unwrap();
        let errors = [
            session.check().err(),
            mirror.get("held/").err(),
            watcher.next().wait().err(),
            lock.release().wait().err(),
        ];
        errors.iter().all(|error| error.as_ref().map(Error::kind) == Some(ErrorKind::Forked))
    }));
    let (_session, lock, _registration, mirror, mut watcher) = inherited.unwrap();
    client.kv().put_with("key", "value", &PutOptions::new().lock(&lock)).wait().unwrap();
    assert_eq!(watcher.next().timeout(PATIENCE).wait().unwrap().events.len(), 1);
    mirror.sync().timeout(PATIENCE).wait().unwrap();
    assert_eq!(count(&client, "held/"), 2);
}

#[test]
fn concurrent_updates_lose_nothing() {
    let server = EtcdServer::start();
    let options = StmOptions::new().context(&Context::with_timeout(PATIENCE));
    thread::scope(|scope| {
        for _ in 0..3 {
            scope.spawn(|| {
                let client = client_of(&server);
                for _ in 0..10 {
                    let increment = |old: Option<&[u8]>| Some(vec![old.map_or(0, |old| old[0]) + 1]);
                    client.kv().stm(&options).unwrap().update("counter", increment).unwrap();
                }
            });
        }
    });
    assert_eq!(client_of(&server).kv().get("counter").wait().unwrap().kvs[0].value(), [30]);
}

#[test]
fn a_function_runs_again_after_a_conflict_and_its_error_writes_nothing() {
    let server = EtcdServer::start();
    let client = client_of(&server);
    let mut runs = 0;
    let result: Result<(), Box<dyn std::error::Error>> = client.kv().transact(|stm| {
        runs += 1;
        drop(stm.get("unread"));
        let balance = stm.get("balance").wait()?;
        stm.put("spent", "all")?;
        if balance.is_some() {
            return Err("too little".into());
        }
        client.kv().put("balance", "1").wait()?;
        Ok(())
    });
    assert_eq!((result.unwrap_err().to_string(), runs), ("too little".to_owned(), 2));
    assert_eq!(count(&client, "spent"), 0);
}
