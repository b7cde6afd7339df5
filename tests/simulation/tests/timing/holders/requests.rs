//! Each request of a lock has a time limit, and a request that fails leaves nothing behind.

use etcd_client::kv::{PutOptions, Txn};
use etcd_client::{ApiCode, Context, ErrorKind};
use etcd_test_simulation::etcd::Refusal;
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::machine::{self, Process, now};
use etcd_test_simulation::network;
use etcd_test_simulation::world::sleep;

use super::*;
use crate::fixture::Asked::*;
use crate::fixture::*;

const NO_SPACE: Refusal = Refusal { grpc_code: 8, message: "etcdserver: mvcc: database space exceeded" };

// The member answers everything else, so its connection is not silent.
#[test]
fn no_limit_is_only_for_the_wait_in_the_queue() {
    type Call = fn(&Client, &Session, &Context) -> Option<ErrorKind>;
    let calls: [(Asked, Call); 5] = [
        (Write, |_, session, context| error_kind(session.lock("free").context(context).wait())),
        (Grant, |client, _, context| error_kind(client.lock("free").context(context).wait())),
        (Grant, |client, _, context| error_kind(client.session(Duration::ZERO).context(context).wait())),
        (Read, |client, _, context| error_kind(client.observe_lock("free", 0).context(context).wait())),
        (Write, |_, session, context| {
            let lock = session.lock("held").wait().expect("the lock");
            error_kind(lock.release().context(context).wait())
        }),
    ];
    for (number, (kind, call)) in calls.into_iter().enumerate() {
        on_cluster(move |world| {
            let client = client_with(world, &[0], |config| config.request_timeout(ms(700)));
            let (session, mut served) = (session(&client, HOUR), 0..usize::from(number == 4));
            treat(world, move |_, asked| if asked == kind && served.next().is_none() { Ignore } else { Serve });
            let context = Context::new();
            let watchdog = context.clone();
            Process::current().spawn(async move {
                machine::sleep(seconds(60)).await;
                watchdog.cancel();
            });
            assert_eq!(call(&client, &session, &context), Some(ErrorKind::Cluster), "call {number}");
            assert!((ms(700)..=ms(950)).contains(&now()), "call {number}: {:?}", now());
        });
    }
}

#[test]
fn a_detached_lock_is_no_fence() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let session = session(&client, TTL);
        let lock = session.lock("job").wait().expect("the lock");
        session.detach().expect("detached");
        let put = client.kv().put_with("result", "put", &PutOptions::new().lock(&lock)).wait();
        let commit = client.kv().commit(&Txn::new().put("result", "commit").lock(&lock)).wait();
        assert_eq!([error_kind(put), error_kind(commit)], [Some(ErrorKind::Closed); 2]);
        assert_eq!(values(world, "result"), [""; 0]);
    });
}

#[test]
fn a_grant_that_is_applied_after_its_revocation_is_revoked_again() {
    on_cluster(|world| {
        let client = client_of(world, &[1]);
        client.kv().get("k").wait().expect("a connection");
        let held_up = network::Condition::OneWay { from: network::Host::Member(1), to: network::Host::Member(0) };
        let held_up = held_up.impose();
        treat_at(world, &[1], Revoke, Refuse(Refusal::LEASE_NOT_FOUND));
        assert!(client.session(HOUR).timeout(ms(100)).wait().is_err());
        sleep(ms(100));
        held_up.lift();
        treat(world, |_, _| Serve);
        sleep(ms(100));
        assert_eq!(world.etcd.cluster().state.leases.len(), 1);
        sleep(seconds(10));
        assert_eq!(world.etcd.cluster().state.leases.len(), 0);
    });
}

#[test]
fn a_copy_of_a_grant_that_is_applied_late_is_revoked_only_if_its_session_has_ended() {
    for has_ended in [true, false] {
        on_cluster(move |world| {
            let held_up = network::Condition::OneWay { from: network::Host::Member(1), to: network::Host::Member(0) };
            let held_up = held_up.impose();
            let client = client_of(world, &[1, 2]);
            let session = client.session(HOUR).wait().expect("a session");
            if has_ended {
                session.close().wait().expect("a revocation");
            }
            sleep(ms(100));
            held_up.lift();
            sleep(ms(100));
            assert_eq!((times_of(world, Grant).len(), world.etcd.cluster().state.leases.len()), (2, 1));
            sleep(seconds(10));
            assert_eq!(world.etcd.cluster().state.leases.len(), usize::from(!has_ended));
        });
    }
}

#[test]
fn a_lease_that_was_granted_once_is_revoked_once() {
    on_cluster(|world| {
        let client = client_of(world, &[1, 2]);
        client.session(HOUR).wait().expect("a session").close().wait().expect("a revocation");
        sleep(seconds(10));
        assert_eq!(times_of(world, Revoke).len(), 1);
    });
}

#[test]
fn a_grant_whose_connection_breaks_is_revoked() {
    on_cluster(|world| {
        let client = client_of(world, &[1]);
        client.kv().get("k").wait().expect("a connection");
        world.etcd.change_lag(1, |_| seconds(1));
        let future = client.session(HOUR).start();
        sleep(ms(100));
        world.etcd.kill(1);
        assert_eq!(future.wait().expect_err("no session").kind(), ErrorKind::Cluster);
        assert_eq!(world.etcd.cluster().state.leases.len(), 1);
        sleep(seconds(2));
        world.etcd.start_again(1);
        sleep(seconds(10));
        assert_eq!(world.etcd.cluster().state.leases.len(), 0);
    });
}

/// etcd before 3.5.7 refuses every transaction when its store is full.
fn fill_store(world: &World, deletes: etcd_test_simulation::etcd::Treatment) {
    world.etcd.intercept(move |request| match &*request.method {
        "Txn" | "Put" | "LeaseGrant" => Refuse(NO_SPACE),
        "DeleteRange" => deletes.clone(),
        _ => Serve,
    });
}

#[test]
fn a_lock_is_handed_over_in_a_full_store() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let own = client.lock_with("job", &lasting(TTL).value("own")).wait().expect("the lock");
        let sessions = [(); 3].map(|()| session(&client, TTL));
        let [first, second, third] =
            sessions.each_ref().map(|session| session.lock_with("job", &LockOptions::new().value("waiter")).start());
        sleep(ms(100));
        fill_store(world, Serve);
        own.release().wait().expect("released");
        first.wait().expect("the lock").release().wait().expect("released");
        drop(second.wait().expect("the lock"));
        third.wait().expect("the lock").check().expect("it is held");
        assert_eq!(sessions.each_ref().map(|session| error_kind(session.check())), [None; 3]);
    });
}

// It could still arrive, and delete the next entry of the session.
#[test]
fn a_plain_delete_without_an_answer_ends_the_session() {
    on_cluster(|world| {
        let session = session(&client_of(world, &[0]), TTL);
        let lock = session.lock("job").wait().expect("the lock");
        fill_store(world, Ignore);
        assert!(lock.release().wait().is_err());
        assert_eq!(error_kind(session.check()), Some(ErrorKind::LeaseLost));
    });
}

#[test]
fn a_waiter_whose_session_is_lost_is_told_to_ask_again() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let _held = session(&client, HOUR).lock("job").wait().expect("the lock");
        let (waiting, process) = (session(&client, TTL), Process::current());
        let waiter = waiting.lock("job").start();
        sleep(ms(1000));
        Process::WORLD.spawn(async move {
            process.suspend();
            machine::sleep(seconds(55)).await;
            process.wake_up();
        });
        let failure = waiter.wait().expect_err("a loss");
        assert_eq!(failure.kind(), ErrorKind::LeaseLost);
        assert!(failure.to_string().contains("acquire the lock again with a new session"), "{failure}");
    });
}

#[test]
fn a_value_that_is_too_large_is_sent_again_only_on_request() {
    on_cluster(|world| {
        let registration = client_of(world, &[0]).register("service", vec![b'x'; 1_600_000], TTL).expect("started");
        sleep(seconds(60));
        assert_eq!(times_of(world, Write).len(), 1);
        assert_eq!(registration.confirm().wait().expect_err("too large").api_code(), Some(ApiCode::REQUEST_TOO_LARGE));
        registration.set_value("small").expect("a new value");
        sleep(ms(1));
        assert_eq!(values(world, "service"), ["small"]);
    });
}

/// Returns a session that has released "job" after a request for it was lost, and the key that this request would create.
fn with_lost_enqueue(world: &World, client: &Client) -> (Session, String) {
    let (session, mut lost) = (session(client, HOUR), 0..1);
    treat(world, move |_, asked| if asked == Write && lost.next().is_some() { Ignore } else { Serve });
    session.lock("job").wait().expect("the second copy").release().wait().expect("a release");
    let key = format!("job/{:x}", session.lease());
    (session, key)
}

fn arrive_late(world: &World, session: &Session, key: String) {
    let options = PutOptions::new().lease(session.lease());
    as_other_client(world, move |other| other.kv().put_with(key, "late", &options).wait().expect("a put"));
}

#[test]
fn an_entry_that_arrives_minutes_late_is_removed() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let (session, key) = with_lost_enqueue(world, &client);
        sleep(seconds(300));
        arrive_late(world, &session, key);
        assert_eq!(values(world, "job/"), ["late"]);
        sleep(seconds(121));
        assert_eq!(values(world, "job/"), [""; 0]);
    });
}

#[test]
fn a_lock_does_not_take_over_a_late_entry_whose_delete_is_on_its_way() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let (session, key) = with_lost_enqueue(world, &client);
        // The key is watched for two minutes.
        sleep(seconds(119));
        let mut slow = 0..1;
        treat(
            world,
            move |_, asked| if asked == Write && slow.next().is_some() { ServeAfter(seconds(2)) } else { Serve },
        );
        arrive_late(world, &session, key);
        let late_revision = world.etcd.cluster().revision_at(now());
        sleep(ms(100));
        assert!(session.lock("job").wait().expect("the lock").revision() > late_revision);
    });
}

#[test]
fn locks_with_sessions_of_their_own_ask_for_32_leases_at_a_time() {
    on_cluster(|world| {
        treat_at(world, &[0], Grant, ServeAfter(ms(100)));
        let client = client_of(world, &[0]);
        let locks: Vec<_> = (0..100).map(|number| client.lock(format!("job{number}")).start()).collect();
        sleep(ms(50));
        assert_eq!(times_of(world, Grant).len(), 32);
        succeed(locks);
    });
}
