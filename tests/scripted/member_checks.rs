//! How a silent member is judged: through the quorum, and by other means where the user or the server has none of that.

use std::time::{Duration, Instant};

use etcd_client::keys::WatchOptions;
use etcd_client::{ApiCode, Context, ErrorKind};
use etcd_test_clients::{client_over_v2, ms};
use etcd_test_support::{Place, Reply, Request, ScriptedServer};

use crate::watching::*;

const IDLE: Duration = ms(400);

fn quiet_watch() -> WatchOptions {
    after(19).idle_timeout(IDLE)
}

/// A member whose watches are quiet, and that answers questions about itself in this way.
fn member(answer: impl Fn(&Request) -> Reply + Send + 'static) -> ScriptedServer {
    ScriptedServer::by(move |request| if is_watch(request) { stream(19, &[]) } else { answer(request) })
}

fn good() -> ScriptedServer {
    ScriptedServer::by(|request| match is_check(request) {
        true => alive(30),
        false => stream(19, &[event(wait_index(request).max(20))]),
    })
}

fn health(healthy: bool) -> Reply {
    Reply::json(if healthy { 200 } else { 503 }, &format!("{{\"health\":\"{healthy}\"}}"))
}

fn asked_for(server: &ScriptedServer, path: &str) -> bool {
    server.requests().iter().any(|request| request.path() == path)
}

/// Whether a quiet watch leaves this member for another one.
fn is_left(bad: &ScriptedServer) -> bool {
    let other = good();
    let client = starting_at_first(&[bad.endpoint(), other.endpoint()]);
    let mut watcher = watch(&client, &quiet_watch());
    watcher.next().timeout(4 * IDLE).wait().is_ok()
}

#[test]
fn a_user_who_may_not_read_judges_a_member_by_its_health() {
    let judge = |reply: Reply, leaves| {
        let bad = member(move |request| match request.path() {
            "/health" => reply.clone(),
            _ => refusal(401, 110, 0),
        });
        assert_eq!(is_left(&bad), leaves, "left: {leaves}");
        assert!(asked_for(&bad, "/health"));
    };
    std::thread::scope(|scope| {
        scope.spawn(|| judge(health(true), false));
        scope.spawn(|| judge(health(false), true));
    });
}

// etcd before 2.0, or a proxy that lets only the keys through.
#[test]
fn a_member_without_health_is_trusted_when_it_refuses_the_user() {
    let member = member(|request| match request.path() {
        "/health" => Reply::new(404),
        _ => refusal(401, 110, 0),
    });
    assert!(!is_left(&member));
}

#[test]
fn a_user_who_may_read_never_asks_for_health() {
    let member = member(|_| alive(30));
    assert!(!is_left(&member));
    assert!(!asked_for(&member, "/health"));
}

// A proxy may keep a connection alive in the name of a member that has stopped.
#[test]
fn bytes_that_make_no_event_are_no_sign_of_life() {
    let lines: Vec<String> = std::iter::repeat_n("\n".to_owned(), 1000).collect();
    let half = event(21);
    let trickle: Vec<String> = half.chars().take(half.len() - 2).map(String::from).collect();
    std::thread::scope(|scope| {
        scope.spawn(|| is_left_in_time_behind(&lines));
        scope.spawn(|| is_left_in_time_behind(&trickle));
    });
}

/// A member that keeps sending this after its first event.
fn is_left_in_time_behind(ending: &[String]) {
    let chunks = [&[event(20)], ending].concat();
    let bad = ScriptedServer::by(move |request| match is_watch(request) {
        true => head(19).unfinished_chunks(chunks.clone()).drip(40, Duration::from_millis(100)),
        false => alive(30).stall_at(Place::Start),
    });
    let other = good();
    let mut watcher = watch(&starting_at_first(&[bad.endpoint(), other.endpoint()]), &quiet_watch());
    assert_eq!(indexes(&mut watcher, 1), [20]);
    let started = Instant::now();
    assert_eq!(indexes(&mut watcher, 1), [21]);
    assert!(started.elapsed() < Duration::from_millis(4000), "{:?}", started.elapsed());
}

// It is begun by a call that needs nothing of it, and stands still as soon as that has its answer.
#[test]
fn a_look_that_stands_still_between_calls_keeps_no_watch_from_its_questions() {
    let server = member(|request| match request.path() {
        "/v2/keys/slow" => alive(30).stall_at(Place::Start),
        _ => alive(30),
    });
    let client = client_over_v2(&server.endpoint());
    let context = Context::with_timeout(ms(300));
    client.keys().get("/slow").context(&context).wait().expect_err("it is silent");
    std::thread::sleep(Duration::from_millis(700));
    let failure = client.keys().get("/k").wait().expect_err("an answer");
    assert_eq!(failure.api_code(), Some(ApiCode::KEY_NOT_FOUND), "{failure:?}");
    let mut watcher = watch(&client, &quiet_watch());
    let failure = watcher.next().timeout(4 * IDLE).wait().expect_err("no event");
    assert_eq!((failure.kind(), failure.list().len()), (ErrorKind::DeadlineExceeded, 0), "{failure:?}");
    let targets: Vec<_> = server.requests().into_iter().map(|request| request.target).collect();
    let streams = server.requests().iter().filter(|request| request.query().contains("stream=true")).count();
    assert_eq!(streams, 1, "one stream, which goes on: {targets:#?}");
}

mod slow {
    use super::*;

    // The price of a quiet watch: a few requests a minute for each member, however many watches there are.
    #[test]
    fn with_the_default_limit_a_quiet_member_is_asked_less_than_ten_times_a_minute() {
        let server = member(|_| alive(30));
        let client = client_over_v2(&server.endpoint());
        let mut watchers: Vec<_> = (0..20).map(|_| watch(&client, &after(19))).collect();
        let started = Instant::now();
        std::thread::scope(|scope| {
            for watcher in &mut watchers {
                scope.spawn(|| watcher.next().timeout(ms(8000)).wait().expect_err("nothing happens"));
            }
        });
        let checks = server.requests().iter().filter(|request| is_check(request)).count();
        assert!(started.elapsed() >= Duration::from_secs(8));
        // The first looks come soon, to know that nothing of the history is missing; then one in 7 seconds.
        assert!((1..=4).contains(&checks), "{checks} in 8 seconds");
    }
}
