//! The checks of quiet v2 watches need no more rights than the watch, and no faster or stronger server.

use std::collections::HashSet;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use etcd_client::keys::Watcher;
use etcd_client::{ApiCode, Client, ErrorKind, LogLevel};
use etcd_test_clients::{Journal, client_over_v2, config_over_v2, ms};
use etcd_test_support::{Gate, Place, Reply, Request, ScriptedServer, wait_until};

use crate::watching::*;

fn is_history_check(request: &Request) -> bool {
    is_watch(request) && !is_stream(request) && !is_of_the_store(request)
}

/// A server whose user has only this right, in etcd's notation.
fn permitting(right: &str, mut script: impl FnMut(&Request) -> Reply + Send + 'static) -> ScriptedServer {
    let right = format!("/v2/keys{right}");
    ScriptedServer::by(move |request| match request.path() {
        "/health" => Reply::json(200, r#"{"health":"true"}"#),
        path if right.strip_suffix('*').map_or(path == right, |prefix| path.starts_with(prefix)) => script(request),
        _ => refusal(401, 110, 0),
    })
}

fn assert_quiet(watchers: &mut [Watcher]) {
    for watcher in watchers {
        let failure = watcher.next().timeout(ms(5)).wait().expect_err("nothing has happened to the key");
        assert_eq!(failure.kind(), ErrorKind::DeadlineExceeded, "{failure:?}");
    }
}

#[test]
fn a_user_with_narrow_rights_gets_what_a_dead_connection_has_missed() {
    for right in ["/k*", "/k"] {
        let server = permitting(right, |request| match request {
            request if is_stream(request) => stream(30, &[]),
            request if is_watch(request) => head(400).chunks([event(40)]),
            // The value is large, and the link is slow.
            request if request.path() == "/v2/keys/k" => head(400).unfinished_chunks(["{"]),
            _ => alive(400),
        });
        assert_eq!(indexes(&mut watch(&client_over_v2(&server.endpoint()), &after(30)), 1), [40], "{right}");
    }
}

#[test]
fn a_user_with_narrow_rights_is_told_of_a_replaced_store() {
    let server = permitting("/k*", |request| match is_watch(request).then(|| wait_index(request)) {
        Some(100) => head(99).chunks([event(100)]),
        Some(_) => stream(5, &[]),
        None => alive(5),
    });
    let mut watcher = watch(&client_over_v2(&server.endpoint()), &after(99));
    assert_eq!(indexes(&mut watcher, 1), [100]);
    let failure = fails(&mut watcher);
    assert!(failure.to_string().contains("a store at index 5"), "{failure:?}");
}

#[test]
fn a_member_that_lags_is_no_restored_store_and_all_watchers_share_the_read_that_shows_it() {
    const WATCHERS: usize = 20;
    let all_have_returned = Gate::new();
    let mut returned = 0;
    let server = ScriptedServer::by(move |request| match is_watch(request).then(|| wait_index(request)) {
        Some(100) => head(99).chunks([event(100)]),
        Some(_) => {
            returned += 1;
            if returned == WATCHERS {
                all_have_returned.open();
            }
            stream(98, &[event(101)])
        }
        None => alive(100).wait_at(Place::Start, &all_have_returned),
    });
    let client = client_over_v2(&server.endpoint());
    let mut watchers = [(); WATCHERS].map(|()| watch(&client, &after(99).idle_timeout(ms(60_000))));
    for index in [100, 101] {
        for watcher in &mut watchers {
            assert_eq!(indexes(watcher, 1), [index]);
        }
    }
    let reads = server.requests().iter().filter(|request| is_check(request)).count();
    assert!((1..WATCHERS / 2).contains(&reads), "{reads}");
}

#[test]
fn a_restore_is_noticed_behind_a_proxy_that_holds_the_next_request_back() {
    for stream in [false, true] {
        let server = ScriptedServer::by(|request| match is_watch(request).then(|| wait_index(request)) {
            Some(100) => head(99).chunks([event(100)]),
            Some(_) => Reply::raw(""),
            None => alive(99),
        });
        let mut watcher = watch(&client_over_v2(&server.endpoint()), &after(99).stream(stream));
        assert_eq!(indexes(&mut watcher, 1), [100]);
        let failure = fails(&mut watcher);
        assert!(failure.to_string().contains("a store at index 99"), "{failure:?}");
    }
}

#[test]
fn a_restore_is_noticed_by_a_watcher_whose_connection_has_died_in_silence() {
    let server = ScriptedServer::by(|request| if is_watch(request) { stream(120, &[]) } else { alive(100) });
    let failure = fails(&mut watch(&client_over_v2(&server.endpoint()), &after(120)));
    assert!(failure.to_string().contains("a store at index 100"), "{failure:?}");
}

#[test]
fn a_get_that_refuses_isolated_members_needs_only_its_own_rights() {
    let server = permitting("/k*", |_| alive(30));
    let client = Client::new(config_over_v2(&[server.endpoint()]).set("refuse_isolated", "true")).expect("a client");
    assert_eq!(client.keys().get("/k").wait().expect_err("there is no key").api_code(), Some(ApiCode::KEY_NOT_FOUND));
    // An alarm of the v3 store would make that page negative.
    assert!(server.requests().iter().all(|request| request.path() != "/health"));
}

#[test]
fn a_refused_probe_is_not_repeated() {
    let server = permitting("/k*", |request| if is_watch(request) { stream(30, &[]) } else { alive(30) });
    let mut watchers = [watch(&client_over_v2(&server.endpoint()), &after(30))];
    wait_until("there were three probes", || {
        assert_quiet(&mut watchers);
        server.requests().iter().filter(|request| request.query().contains("quorum=true")).count() >= 3
    });
    assert_eq!(server.requests().iter().filter(|request| is_check(request)).count(), 1);
}

#[test]
fn a_late_answer_to_an_earlier_probe_counts_for_all_watchers() {
    let (resent, mut probes) = (Gate::new(), 0);
    let server = ScriptedServer::by(move |request| {
        if is_watch(request) {
            return if is_history_check(request) { head(400).chunks([event(40)]) } else { stream(30, &[]) };
        }
        probes += 1;
        if probes == 1 {
            return alive(400).wait_at(Place::Start, &resent);
        }
        resent.open();
        Reply::raw("")
    });
    let client = client_over_v2(&server.endpoint());
    let mut watchers = [(); 3].map(|()| watch(&client, &after(30).idle_timeout(ms(60_000))));
    std::thread::scope(|scope| {
        for watcher in &mut watchers {
            scope.spawn(|| assert_eq!(indexes(watcher, 1), [40]));
        }
    });
}

mod slow {
    use super::*;

    #[test]
    fn watchers_with_a_password_take_turns_at_a_pace_that_follows_the_server() {
        const HASHING: Duration = Duration::from_millis(100);
        let checks = Arc::new(Mutex::new(Vec::new()));
        let (noted, mut index) = (checks.clone(), 30);
        let server = ScriptedServer::by(move |request| {
            if is_history_check(request) {
                noted.lock().expect("no panic").push((Instant::now(), request.path().to_owned()));
                std::thread::sleep(HASHING);
            }
            index += u64::from(is_check(request));
            if is_watch(request) { stream(index, &[]) } else { alive(index) }
        });
        let journal = Journal::new();
        let client =
            Client::new(journal.on(config_over_v2(&[server.endpoint()]), LogLevel::Warn).credentials("app", "secret"))
                .expect("a client");
        let mut watchers: Vec<_> =
            (0..40).map(|key| client.keys().watch_with(&format!("/{key}"), &after(30)).expect("a watcher")).collect();
        wait_until("four watchers have checked the history", || {
            assert_quiet(&mut watchers);
            checks.lock().expect("no panic").len() >= 4
        });
        let checks = checks.lock().expect("no panic")[..4].to_vec();
        // A pause lasts 15 responses. The first one is left out, because it begins before its request has arrived.
        assert!(checks[3].0 - checks[0].0 >= 2 * 15 * HASHING, "{checks:?}");
        assert_eq!(checks.iter().map(|(_, key)| key).collect::<HashSet<_>>().len(), 4, "{checks:?}");
        wait_until("a warning says that the checks are late", || {
            assert_quiet(&mut watchers);
            journal.lines().iter().any(|(_, line)| line.contains("Use one recursive watcher"))
        });
    }
}
