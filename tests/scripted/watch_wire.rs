//! Watches on the wire: what is asked, with which headers, over which connections, and for how long.

use etcd_client::Client;
use etcd_client::keys::WatchOptions;
use etcd_test_clients::{ValueText, client_over_v2, config_over_v2, ms, starting_at_first};
use etcd_test_support::{Reply, Request, ScriptedServer, wait_until};

use crate::watching::*;

// HTTPKeysAPIWatcherAction: no options, recursive, AfterIndex 19.
#[test]
fn a_watch_sends_what_go_sends_and_stream_where_one_request_is_to_bring_many_events() {
    let cases = [
        (WatchOptions::new(), "recursive=false&stream=true&wait=true&waitIndex=0"),
        (WatchOptions::new().recursive(true), "recursive=true&stream=true&wait=true&waitIndex=0"),
        (after(19), "recursive=false&stream=true&wait=true&waitIndex=20"),
        (WatchOptions::new().stream(false), "recursive=false&wait=true&waitIndex=0"),
        (after(19).stream(false).recursive(true), "recursive=true&wait=true&waitIndex=20"),
        (after(u64::MAX), "recursive=false&stream=true&wait=true&waitIndex=0"),
    ];
    for (options, query) in cases {
        let server = ScriptedServer::always(stream(30, &[event(31)]));
        let client = client_over_v2(&server.endpoint());
        assert_eq!(next(&mut watch(&client, &options)).value_text(), "v31");
        let request = &server.requests()[0];
        assert_eq!((request.method.as_str(), request.path(), request.query()), ("GET", "/v2/keys/k", query));
        assert!(request.body.is_empty() && request.header("content-length").is_none(), "{request:?}");
    }
}

#[test]
fn a_watcher_with_an_index_makes_no_traffic_before_it_is_read() {
    let server = ScriptedServer::always(alive(30));
    let client = client_over_v2(&server.endpoint());
    let watchers: Vec<_> = (0..10).map(|_| watch(&client, &after(30))).collect();
    drop(watchers);
    client.keys().get("/other").wait().expect_err("no such key");
    assert_eq!((server.connections(), wait_indexes(&server.requests()).len()), (1, 0));
}

#[test]
fn credentials_keys_prefix_and_the_path_of_the_endpoint_are_used_by_watch_history_and_check() {
    let server = ScriptedServer::by(|request| match request {
        request if !is_watch(request) => alive(30),
        request if (11..=13).contains(&wait_index(request)) => stream(20, &[event(wait_index(request).max(12))]),
        _ => stream(20, &[]),
    });
    let endpoint = format!("{}/sub", server.endpoint());
    let config = config_over_v2(&[endpoint]).credentials("root", "pass word").set("keys_prefix", "/other/keys");
    let client = Client::new(config).expect("a client");
    let mut watcher = client.keys().watch_with("/a b", &after(10).idle_timeout(ms(1000))).expect("a watcher");
    assert_eq!(indexes(&mut watcher, 2), [12, 13]);
    wait_until("the member is asked", || server.requests().iter().any(|request| !is_watch(request)));
    let requests = server.requests();
    let of_history = |request: &Request| is_watch(request) && !request.query().contains("stream");
    assert!(requests.iter().any(|request| of_history(request) && wait_index(request) == 14));
    for request in requests {
        assert_eq!(request.header("authorization"), Some("Basic cm9vdDpwYXNzIHdvcmQ="), "{request:?}");
        let expected = if is_watch(&request) { "/sub/other/keys/a%20b" } else { "/sub/other/keys/_etcd_client_is" };
        assert!(request.path().starts_with(expected), "{request:?}");
    }
}

// HTTPWatcherNextWaitAction: the next waitIndex is the event's modifiedIndex + 1, whatever the header says.
#[test]
fn one_event_mode_asks_for_the_index_behind_the_last_event_over_one_connection() {
    let server = ScriptedServer::by(|request| match wait_index(request) {
        20 => Reply::etcd(200, 99, &event(42)),
        43 => Reply::etcd(200, 99, &event(43)),
        44 => head(99).chunks([event(50)]),
        _ => head(99).unfinished_chunks(Vec::<String>::new()),
    });
    let client = client_over_v2(&server.endpoint());
    let mut watcher = watch(&client, &after(19).stream(false));
    assert_eq!(indexes(&mut watcher, 3), [42, 43, 50]);
    server.wait_for_requests(4);
    assert_eq!(wait_indexes(&server.requests()), [20, 43, 44, 51]);
    assert_eq!(server.connections(), 1, "the connection is used again");
}

#[test]
fn the_index_of_an_event_is_its_own_where_the_header_is_older() {
    let server = ScriptedServer::always(stream(30, &[event(31), event(35)]));
    let client = client_over_v2(&server.endpoint());
    let mut watcher = watch(&client, &WatchOptions::new());
    assert_eq!((next(&mut watcher).index(), next(&mut watcher).index()), (31, 35));
    let server = ScriptedServer::always(Reply::etcd(200, 99, &event(42)));
    let client = client_over_v2(&server.endpoint());
    assert_eq!(next(&mut watch(&client, &after(19).stream(false))).index(), 99, "as in Go");
}

#[test]
fn a_watch_follows_redirects_and_takes_its_credentials_only_to_a_configured_endpoint() {
    let target = ScriptedServer::always(stream(30, &[event(31)]));
    let to = target.endpoint();
    let first =
        ScriptedServer::by(move |request| Reply::new(307).header("Location", &format!("{to}{}", request.target)));
    for is_configured in [false, true] {
        let endpoints = if is_configured { vec![first.endpoint(), target.endpoint()] } else { vec![first.endpoint()] };
        let config = config_over_v2(&endpoints).credentials("u", "p");
        let client = starting_at_first(&config, &first.endpoint());
        assert_eq!(next(&mut watch(&client, &after(19))).value_text(), "v31");
        let request = target.requests().pop().expect("a request");
        assert_eq!(request.query(), "recursive=false&stream=true&wait=true&waitIndex=20");
        assert_eq!(request.header("authorization").is_some(), is_configured);
    }
}
