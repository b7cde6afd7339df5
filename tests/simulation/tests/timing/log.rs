//! The log tells each change of a state once, and messages tell the cause.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use etcd_client::coordination::Lock;
use etcd_client::kv::Txn;
use etcd_client::{Client, ErrorKind, LogLevel};
use etcd_test_clients::text;
use etcd_test_simulation::etcd::USER;
use etcd_test_simulation::network::{self, Host};
use etcd_test_simulation::world::{Setup, World, simulate, sleep};

use crate::fixture::*;

const TTL: Duration = ms(15_000);

/// A client that asks the members in their order, and a function that takes what it has logged up to INFO.
fn logging_client(world: &World) -> (Client, impl Fn() -> Vec<String>) {
    logging_client_of(world, &(0..world.endpoints.len()).collect::<Vec<_>>())
}

pub fn logging_client_of(world: &World, members: &[usize]) -> (Client, impl Fn() -> Vec<String> + use<>) {
    let lines = Arc::new(Mutex::new(Vec::new()));
    let client = client_with(world, members, |config| {
        let lines = lines.clone();
        config.log(LogLevel::Info, move |_, line| lines.lock().expect("the lines").push(line.to_owned()))
    });
    (client, move || std::mem::take(&mut *lines.lock().expect("the lines")))
}

/// Each text is in exactly one line.
#[track_caller]
fn assert_told_once(lines: &[String], texts: &[&str]) {
    for text in texts {
        assert_eq!(lines.iter().filter(|line| line.contains(text)).count(), 1, "{text}: {lines:#?}");
    }
}

#[track_caller]
fn why_lost(lock: Lock) -> String {
    let failure = lock.release().wait().expect_err("a lost lock");
    assert_eq!(failure.kind(), ErrorKind::LeaseLost);
    failure.to_string()
}

#[test]
fn an_outage_of_27_seconds_is_told_in_at_most_12_lines() {
    for members in [1, 3] {
        simulate(Setup { members, ..Setup::default() }, move |world| {
            let (client, take_lines) = logging_client(world);
            let mirror = client.mirror("config/").expect("a mirror");
            let registration = client.register("service/a", "1", TTL).expect("a registration");
            let lock = client.lock_with("leader", &lasting(TTL)).wait().expect("a lock");
            mirror.wait_for(0).wait().and(registration.confirm().wait()).expect("both are ready");
            sleep(ms(3000));
            (0..members).for_each(|member| world.etcd.kill(member));
            sleep(ms(27_000));
            let during = take_lines();
            (0..members).for_each(|member| world.etcd.start_again(member));
            sleep(ms(60_000));
            let after = take_lines();
            println!("{during:#?} {after:#?}");

            assert!(during.len() + after.len() <= 12, "{during:#?} {after:#?}");
            for endpoint in &world.endpoints {
                assert_told_once(&during, &[&format!("endpoint {endpoint} failed: ")]);
            }
            let told = [
                "the cluster is unavailable",
                "mirror 'config/' is stuck at revision ",
                "registration 'service/a' has lost its lease, and takes a new one: no renewal",
                "lock 'leader' is lost: no renewal",
            ];
            assert_told_once(&during, &told);
            let told = [
                "the cluster is available",
                "mirror 'config/' follows etcd",
                "registration 'service/a' is in etcd again",
            ];
            assert_told_once(&after, &told);
            assert!(why_lost(lock).starts_with("no renewal of the lease was confirmed in time (etcd was unreachable"));
        });
    }
}

#[test]
fn a_rolling_restart_is_no_outage_of_the_cluster() {
    on_cluster(|world| {
        let (client, take_lines) = logging_client(world);
        for member in [0, 1, 2] {
            world.etcd.kill(member);
            sleep(ms(5000));
            client.kv().get("k").wait().expect("another member");
            world.etcd.start_again(member);
            sleep(ms(5000));
        }
        let lines = take_lines();
        assert_eq!(lines.iter().filter(|line| line.contains(" failed: ")).count(), 3, "{lines:#?}");
        assert!(lines.iter().all(|line| !line.contains("the cluster")), "{lines:#?}");
    });
}

#[test]
fn a_deleted_key_is_told_from_a_revoked_lease() {
    let causes = [(false, "the lock's key was deleted while its lease was alive"), (true, "the lease was revoked")];
    let cases = causes.into_iter().flat_map(|cause| [(cause, false), (cause, true)]);
    for (((revokes, cause), is_shared), is_early) in cases.flat_map(|case| [(case, false), (case, true)]) {
        // With a latency, an early release comes before the cause is known, and does not wait for it.
        simulate(Setup { latency_us: 5000, ..Setup::default() }, move |world| {
            let (client, take_lines) = logging_client(world);
            let session = client.session(TTL).wait().expect("a session");
            let lock =
                if is_shared { session.lock("a\nb").wait() } else { client.lock_with("a\nb", &lasting(TTL)).wait() };
            let lock = lock.expect("a lock");
            let key = text(lock.key());
            let lease = i64::from_str_radix(key.rsplit('/').next().expect("a suffix"), 16).expect("a lease");
            let config = world.config();
            let other = World::start_process(1).spawn_thread(move || {
                let client = Client::new(config).expect("a client");
                if revokes { client.leases().revoke(lease).wait() } else { client.kv().delete(key).wait().map(drop) }
                    .expect("done");
            });
            while error_kind(lock.check()) != Some(ErrorKind::LeaseLost) {
                sleep(ms(1));
            }
            if is_early {
                let message = why_lost(lock);
                assert!(message.starts_with("the lock's key was deleted, or its lease has ended"), "{message}");
                sleep(ms(10_000));
            } else {
                sleep(ms(10_000));
                let message = why_lost(lock);
                assert!(message.starts_with(cause), "{message}");
            }
            other.join();
            let lines = take_lines();
            assert_told_once(&lines, &[&format!(r"lock 'a\nb' is lost: {cause}")]);
            if revokes && is_shared {
                assert_told_once(&lines, &[&format!("session {lease:x} is lost: {cause}")]);
            }
            assert_eq!(lines.len(), 1 + usize::from(revokes && is_shared), "{lines:#?}");
        });
    }
}

#[test]
fn a_registration_tells_that_it_has_put_back_its_key() {
    on_cluster(|world| {
        let (client, take_lines) = logging_client(world);
        let registration = client.register("a", "1", TTL).expect("a registration");
        registration.confirm().wait().expect("registered");
        as_other_client(world, |client| drop(client.kv().delete("a").wait().expect("a delete")));
        sleep(ms(1000));
        assert_told_once(
            &take_lines(),
            &["registration 'a' writes its key again", "registration 'a' is in etcd again"],
        );
    });
}

fn narrow_rights(world: &World, are_narrow: bool) {
    let mut rules = world.etcd.rules.get();
    rules.has_narrow_rights = are_narrow;
    world.etcd.rules.set(rules);
}

#[test]
fn a_mirror_without_permission_says_so_once() {
    simulate(Setup { has_users: true, members: 1, ..Setup::default() }, |world| {
        let (client, take_lines) = logging_client(world);
        narrow_rights(world, true);
        let _mirror = client.mirror("secret/").expect("a mirror");
        sleep(ms(30_000));
        narrow_rights(world, false);
        sleep(ms(30_000));
        narrow_rights(world, true);
        network::reset_connections(Host::Member(0));
        sleep(ms(30_000));
        let [never, follows, no_longer] = &take_lines().try_into().expect("three lines");
        let denial = |line: &String, verb| line.contains(&format!("user '{USER}' may not {verb} the prefix 'secret/'"));
        assert!(never.starts_with("mirror 'secret/' has no keys yet: etcdserver: permission denied"), "{never}");
        assert!(follows.starts_with("mirror 'secret/' follows etcd now ("), "{follows}");
        assert!(no_longer.starts_with("mirror 'secret/' is stuck at revision "), "{no_longer}");
        assert!(denial(never, "get") && denial(no_longer, "watch"), "{never}\n{no_longer}");
    });
}

#[test]
fn a_denial_names_the_user_the_operation_and_the_key_and_no_value() {
    simulate(Setup { has_users: true, members: 1, ..Setup::default() }, |world| {
        let client = client_of(world, &[0]);
        narrow_rights(world, true);
        for (failure, operation) in [
            (client.kv().put(b"x\n\xff", "hush").wait().err(), r"put 'x\n\xff'"),
            (client.kv().delete("x").wait().err(), "delete 'x'"),
            (
                client.kv().commit(&Txn::new().put("x", "hush").delete("y")).wait().err(),
                "run a transaction (put 'x', delete 'y')",
            ),
            (client.keys().set("/contents", "hush").wait().err(), "set '/contents'"),
        ] {
            let message = failure.expect("a denial").to_string();
            assert!(message.starts_with("etcdserver: permission denied at ") && !message.contains("hush"), "{message}");
            assert!(message.contains(&format!("; user '{USER}' may not {operation}; ")), "{message}");
        }
    });
}
