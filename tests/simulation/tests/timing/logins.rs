//! A client logs in once for all its calls, streams and tasks, however slow, silent or refused that login is.

use std::cell::Cell;
use std::time::Duration;

use etcd_client::kv::WatchOptions;
use etcd_client::{ApiCode, Client, Context, ErrorKind, Outcome};
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::etcd::{PASSWORD, Refusal, Treatment};
use etcd_test_simulation::machine::now;
use etcd_test_simulation::network::{self, Condition, Direction};
use etcd_test_simulation::world::{Setup, World, simulate, sleep};

use crate::fixture::Asked::*;
use crate::fixture::*;

/// How long the model checks a password.
const PASSWORD_CHECK_MS: u64 = 80;

fn with_users(test: impl FnOnce(&World) + 'static) {
    simulate(Setup { has_users: true, members: 1, ..Setup::default() }, test);
}

fn without_deadline() -> Context {
    Context::new()
}

fn logins_since(world: &World, start: Duration) -> Vec<Duration> {
    times_of(world, Login).into_iter().filter_map(|at| at.checked_sub(start)).collect()
}

fn treat_next_login(world: &World, treatment: Treatment) {
    let treatment = Cell::new(Some(treatment));
    treat(world, move |_, asked| if asked == Login { treatment.take().unwrap_or(Serve) } else { Serve });
}

/// A client whose token names an entry of the log that the cluster, which is rebuilt, does not reach.
fn client_of_a_former_cluster(world: &World) -> Client {
    as_other_client(world, |client| (0..100).for_each(|_| _ = client.kv().put("k", "v").wait().expect("a put")));
    let client = client_of(world, &[0]);
    client.kv().get("k").wait().expect("a get");
    world.etcd.kill(0);
    world.etcd.rebuild(true, std::iter::empty());
    world.etcd.start_again(0);
    sleep(ms(10_000));
    client
}

#[test]
fn a_login_that_is_slower_than_each_deadline_succeeds_across_calls() {
    with_users(|world| {
        // With the check of the password, a login takes 250 ms.
        treat_at(world, &[0], Login, ServeAfter(ms(170)));
        let client = client_of(world, &[0]);
        let get = || client.kv().get("k").timeout(ms(100)).wait();
        for _ in 0..2 {
            let failure = get().expect_err("no token yet");
            assert!(failure.to_string().contains("while waiting for the login token of"), "{failure:?}");
        }
        get().expect("a call with the token");
        assert_eq!(asked(world), [(ms(0), 0, Login), (ms(250), 0, Read)]);
    });
}

#[test]
fn a_busy_member_gets_ever_more_time_and_its_late_token_counts() {
    with_users(|world| {
        treat_at(world, &[0], Login, ServeAfter(ms(18_000)));
        let client = client_of(world, &[0]);
        let _registrations = ["a", "b"].map(|key| client.register(key, "v", ms(60_000)).expect("a registration"));
        let _watcher = client.kv().watch_with("k", &WatchOptions::new().prefix(true)).expect("a watcher");
        let _mirror = client.mirror("k").expect("a mirror");
        client.kv().get("k").timeout(ms(60_000)).wait().expect("a get");
        assert_eq!(now(), ms(18_000 + PASSWORD_CHECK_MS));
        sleep_until(ms(60_000));
        assert_eq!(times_of(world, Login), [0, 5000, 15_000].map(ms));
    });
}

#[test]
fn a_login_that_takes_over_a_minute_is_not_given_up() {
    with_users(|world| {
        treat_at(world, &[0], Login, ServeAfter(ms(80_000)));
        client_of(world, &[0]).kv().get("k").timeout(ms(100_000)).wait().expect("a get");
        assert_eq!(times_of(world, Login), [0, 5000, 15_000, 35_000, 75_000].map(ms));
    });
}

#[test]
fn a_member_that_is_too_busy_for_a_ping_keeps_the_login_that_it_works_on() {
    with_users(|world| {
        let client = client_of(world, &[0]);
        let get = client.kv().get("k").timeout(ms(60_000)).start();
        sleep(ms(PASSWORD_CHECK_MS / 2));
        Outage::Frozen.strike(world, 0);
        sleep_until(ms(14_000));
        world.etcd.process(0).resume();
        get.wait().expect("a get");
        assert_eq!(now(), ms(14_000), "no further check of the password");
    });
}

#[test]
fn a_login_without_an_answer_holds_up_no_later_stream() {
    with_users(|world| {
        let client = client_of(world, &[0]);
        let session = client.session(ms(30_000)).wait().expect("a session");
        world.etcd.expire_tokens();
        treat_next_login(world, Ignore);
        sleep_until(ms(40_000));
        session.check().expect("it is held");
        assert_eq!(times_of(world, Login).len(), 3);
    });
}

#[test]
fn a_login_on_a_silent_connection_is_repeated_on_another() {
    with_users(|world| {
        let client = client_of(world, &[0]);
        let mut put = client.kv().put("k", "v").context(&without_deadline()).start();
        sleep(ms(PASSWORD_CHECK_MS / 2));
        network::silence_connections(CLIENT, Direction::Responses);
        result_within(&mut put, ms(6000)).expect("an end in time").expect("a put");
        assert_eq!(times_of(world, Write), [ms(5000 + PASSWORD_CHECK_MS)]);
    });
}

#[test]
fn a_repeated_login_avoids_a_connection_that_has_only_delivered_a_late_response() {
    with_users(|world| {
        treat_next_login(world, ServeAfter(ms(13_000)));
        let client = client_of(world, &[0]);
        let get = client.kv().get("k").timeout(ms(60_000)).start();
        sleep(ms(1000));
        network::silence_connections(CLIENT, Direction::Requests);
        treat_next_login(world, Ignore);
        // The first login is refused, shortly before the second is overdue.
        set_password(world, "another");
        sleep_until(ms(14_000));
        set_password(world, PASSWORD);
        get.wait().expect("a get");
        assert_eq!(times_of(world, Login), [0, 5000, 15_000].map(ms));
    });
}

#[test]
fn a_call_without_a_deadline_does_not_wait_for_ever_for_a_login() {
    with_users(|world| {
        treat_at(world, &[0], Login, Ignore);
        let client = client_of(world, &[0]);
        let failure = client.kv().put("k", "v").context(&without_deadline()).wait().expect_err("no token");
        assert_eq!((failure.kind(), failure.outcome(), now()), (ErrorKind::Cluster, Outcome::NotApplied, ms(35_000)));
        assert!(failure.to_string().contains("no answer to a login"), "{failure:?}");
    });
}

#[test]
fn a_read_with_the_token_of_a_former_cluster_is_sent_again() {
    with_users(|world| {
        let client = client_of_a_former_cluster(world);
        let (got, took) = timed(|| client.kv().get("k").timeout(ms(20_000)).wait());
        assert_eq!((got.expect("a get").count, took), (0, ms(2000 + PASSWORD_CHECK_MS)));
    });
}

#[test]
fn a_lock_is_acquired_despite_the_token_of_a_former_cluster() {
    with_users(|world| {
        let client = client_of_a_former_cluster(world);
        let (lock, took) = timed(|| client.lock_with("job", &lasting(ms(30_000))).timeout(ms(60_000)).wait());
        assert_eq!((error_kind(lock), took), (None, ms(2000 + PASSWORD_CHECK_MS)));
    });
}

#[test]
fn a_write_with_the_token_of_a_former_cluster_fails_and_is_not_sent_again() {
    with_users(|world| {
        let client = client_of_a_former_cluster(world);
        let (put, took) = timed(|| client.kv().put("k", "v").timeout(ms(20_000)).wait());
        let failure = put.expect_err("held");
        assert_eq!((failure.outcome(), took), (Outcome::MaybeApplied, ms(2000 + PASSWORD_CHECK_MS)));
        assert!(failure.to_string().contains("restored or rebuilt"), "{failure:?}");
        assert_eq!(times_of(world, Write).len(), 1);
        client.kv().put("k", "v").wait().expect("the next put");
    });
}

#[test]
fn a_write_that_finds_another_cluster_id_logs_in_before_it_is_sent() {
    simulate(Setup { has_users: true, ..Setup::default() }, |world| {
        as_other_client(world, |client| (0..100).for_each(|_| _ = client.kv().put("k", "v").wait().expect("a put")));
        let client = client_of(world, &[0, 1, 2]);
        client.kv().put("k", "v").wait().expect("a put");
        (0..3).for_each(|member| world.etcd.kill(member));
        world.etcd.rebuild(false, std::iter::empty());
        (0..3).for_each(|member| world.etcd.start_again(member));
        sleep(ms(25_000));
        assert_eq!(timed(|| client.kv().put("k", "v").wait().expect("a put")).1, ms(PASSWORD_CHECK_MS));
    });
}

#[test]
fn a_stream_with_the_token_of_a_former_cluster_is_opened_again() {
    with_users(|world| {
        let client = client_of_a_former_cluster(world);
        let watcher = client.kv().watch_with("k", &WatchOptions::new().prefix(true)).expect("a watcher");
        assert_eq!(timed(|| error_kind(watcher.ready().wait())), (None, ms(2000 + PASSWORD_CHECK_MS)));
    });
}

#[test]
fn on_a_long_link_too_a_response_shows_that_the_cluster_of_a_slow_login_is_not_busy() {
    for is_watch in [false, true] {
        with_users(move |world| {
            as_other_client(world, |client| {
                (0..100).for_each(|_| _ = client.kv().put("k", "v").wait().expect("a put"))
            });
            let _delay = Condition::Delay { host: CLIENT, each_way: ms(200) }.impose();
            treat_at(world, &[0], Login, ServeAfter(ms(9000)));
            let client = client_with(world, &[0], |config| config.request_timeout(ms(60_000)));
            if is_watch {
                let watcher = client.kv().watch("k").expect("a watcher");
                watcher.ready().wait().expect_err("the login is overdue");
                watcher.ready().wait().expect("a watch");
            } else {
                client.kv().get("k").wait().expect("a get");
            }

            treat(world, |_, _| Serve);
            world.etcd.kill(0);
            world.etcd.rebuild(true, std::iter::empty());
            world.etcd.start_again(0);
            sleep(ms(3000));
            client.kv().get("k").timeout(ms(5000)).wait().expect("a get at the rebuilt cluster");
        });
    }
}

#[test]
fn a_stream_that_is_refused_at_once_does_not_show_that_the_cluster_of_a_slow_login_is_not_busy() {
    with_users(|world| {
        treat(world, |_, asked| match asked {
            Login => ServeAfter(ms(9000)),
            WatchProbe | WatchFrom(_) => Refuse(Refusal::NO_LEADER),
            _ => ServeAfter(ms(3000)),
        });
        let client = client_with(world, &[0], |config| config.request_timeout(ms(60_000)));
        client.kv().get("k").wait().expect("a get");
        let logged_in_at = now();
        client.kv().watch("k").expect("a watcher").ready().wait().expect_err("no leader");
        client.kv().get("k").wait().expect("a get");
        assert_eq!(logins_since(world, logged_in_at).len(), 0);
    });
}

#[test]
fn a_request_that_is_only_slow_costs_one_login_and_is_not_sent_again() {
    with_users(|world| {
        let client = client_of(world, &[0]);
        treat_at(world, &[0], Write, ServeAfter(ms(9000)));
        client.kv().put("k", "v").timeout(ms(20_000)).wait().expect("a put");
        assert_eq!((times_of(world, Write).len(), times_of(world, Login).len()), (1, 2));
    });
}

#[test]
fn background_work_shares_one_pause_after_a_wrong_password_and_calls_try_at_once() {
    with_users(|world| {
        let client = client_of(world, &[0]);
        let registrations: Vec<_> = (0..30).map(|key| client.register([key], "v", ms(5000)).expect("new")).collect();
        let _mirror = client.mirror("k").expect("a mirror");
        sleep_until(ms(1000));
        set_password(world, "another-secret");
        sleep_until(ms(30_000));
        let start = now();
        sleep(ms(30_000));
        let logins = logins_since(world, start);
        assert!(logins.len() >= 4 && logins.windows(2).all(|two| two[1] - two[0] >= ms(2500)), "{logins:?}");

        assert_eq!(client.kv().get("k").wait().expect_err("the old password").api_code(), Some(ApiCode::AUTH_FAILED));
        set_password(world, PASSWORD);
        client.kv().get("k").wait().expect("no pause for a call");
        sleep(ms(2000));
        registrations.iter().for_each(|registration| registration.confirm().wait().expect("registered again"));
    });
}

#[test]
fn a_watcher_whose_new_tokens_are_all_refused_reports_that() {
    with_users(|world| {
        let etcd = world.etcd.clone();
        treat(world, move |_, asked| {
            // The limit ends the test of a client that never gives up.
            if asked == WatchProbe && now() < ms(10_000) {
                etcd.expire_tokens();
            }
            Serve
        });
        let watcher = client_of(world, &[0]).kv().watch("k").expect("a watcher");
        let failure = watcher.ready().wait().expect_err("no watch");
        assert_eq!(
            (failure.kind(), failure.api_code()),
            (ErrorKind::Api, Some(ApiCode::INVALID_AUTH_TOKEN)),
            "{failure:?}"
        );
        assert_eq!(times_of(world, Login).len(), 3);
    });
}

#[test]
fn a_watcher_leaves_a_member_that_refuses_all_new_tokens() {
    simulate(Setup { has_users: true, ..Setup::default() }, |world| {
        let etcd = world.etcd.clone();
        treat(world, move |member, asked| {
            if (member, asked) == (0, WatchProbe) {
                etcd.expire_tokens();
            }
            Serve
        });
        let watcher = client_of(world, &[0, 1]).kv().watch("k").expect("a watcher");
        watcher.ready().wait().expect("a watch");
    });
}

#[test]
fn a_token_that_etcd_refuses_does_not_stop_a_watcher() {
    // etcd blocks the second one, which names an entry that its log has not reached.
    for token in ["unknown.1", "unknown.100000"] {
        with_users(move |world| {
            let client = client_of(world, &[0]);
            let mut watcher = client.kv().watch("k").expect("a watcher");
            watcher.ready().wait().expect("ready");
            client.set_token(token).expect("set");
            sleep(ms(30_000));
            as_other_client(world, |other| drop(other.kv().put("k", "v").wait().expect("a put")));
            assert_eq!(watcher.next().timeout(ms(1000)).wait().expect("the event").events.len(), 1);
        });
    }
}
