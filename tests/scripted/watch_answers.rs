//! Every answer that a watch can get, sensible or not: nothing is lost, nothing comes twice, nothing spins.

use etcd_client::keys::WatchOptions;
use etcd_client::{ApiCode, ErrorKind};
use etcd_test_clients::{ValueText, client_over_v2, ms};
use etcd_test_support::{Place, Reply, ScriptedServer};

use crate::watching::*;

#[test]
fn two_events_in_one_answer_are_both_delivered_in_one_event_mode_too() {
    let server = ScriptedServer::sequence_then(
        vec![Reply::etcd(200, 30, &format!("{}{}", event(31), event(32)))],
        stream(32, &[]),
    );
    let client = client_over_v2(&server.endpoint());
    let mut watcher = watch(&client, &WatchOptions::new().stream(false));
    assert_eq!(indexes(&mut watcher, 2), [31, 32]);
    server.wait_for_requests(2);
    assert_eq!(wait_indexes(&server.requests()), [0, 33]);
}

/// The connection breaks once, after so many bytes of the body; then every index has its event.
fn cut_after(cut: usize, is_stream: bool) {
    let body = format!("{}{}", event(31), event(32));
    let cut_off = Reply::etcd(200, 30, "").header("Content-Length", "9999").body(body.as_bytes()[..cut].to_vec());
    let mut replies = vec![cut_off.close_at(Place::End)].into_iter();
    let server = ScriptedServer::by(move |request| {
        if is_check(request) {
            return alive(30);
        }
        replies.next().unwrap_or_else(|| match wait_index(request) {
            index @ 31..=33 => one(index),
            _ => stream(33, &[]),
        })
    });
    let client = client_over_v2(&server.endpoint());
    let mut watcher = watch(&client, &WatchOptions::new().stream(is_stream));
    assert_eq!(indexes(&mut watcher, 3), [31, 32, 33], "cut after {cut} bytes, stream: {is_stream}");
    let again = wait_indexes(&server.requests())[1];
    assert!((31..=33).contains(&again), "cut after {cut} bytes: resumed at {again}");
}

// Old servers and proxies end a watch after minutes with an empty body; Go asks again at once, for ever.
#[test]
fn an_empty_body_is_asked_for_again_and_not_in_a_hot_loop() {
    let ask = |stream| {
        let server = ScriptedServer::always(Reply::etcd(200, 30, ""));
        let client = client_over_v2(&server.endpoint());
        let mut watcher = watch(&client, &WatchOptions::new().stream(stream));
        let failure = watcher.next().timeout(ms(1500)).wait().expect_err("nothing comes");
        assert_eq!(failure.kind(), ErrorKind::DeadlineExceeded, "{failure:?}");
        let asked = server.requests().len();
        assert!((3..=12).contains(&asked), "{asked} requests in 1.5 seconds");
        let at = wait_indexes(&server.requests());
        assert!(at[1..].iter().all(|index| *index == 31 || (stream && *index == 0)), "{at:?}");
    };
    std::thread::scope(|scope| {
        scope.spawn(|| ask(true));
        scope.spawn(|| ask(false));
    });
}

#[test]
fn an_empty_body_after_a_while_is_followed_by_the_event() {
    for stream in [true, false] {
        let server = ScriptedServer::by(|request| match wait_index(request) {
            20 => Reply::etcd(200, 19, ""),
            _ => crate::watching::stream(19, &[event(20)]),
        });
        let client = client_over_v2(&server.endpoint());
        let options = after(19).stream(stream);
        let mut watcher = watch(&client, &options);
        if stream {
            assert_eq!(indexes(&mut watcher, 1), [20]);
        } else {
            watcher.next().timeout(ms(200)).wait().expect_err("the same index again, as in Go");
            assert!(wait_indexes(&server.requests()).iter().all(|index| *index == 20));
        }
    }
}

#[test]
fn what_is_no_event_is_told_and_the_position_stays() {
    let cases = [
        "null\n",
        "[]\n",
        "{}\n",
        "7\n",
        "garbage\n",
        "<html></html>\n",
        "{\"action\":\"set\"}\n",
        "{\"action\":\"set\",\"node\":null}\n",
        "{\"action\":\"set\",\"node\":{}}\n",
        "{\"action\":\"set\",\"node\":{\"key\":\"/k\"}}\n",
        "{\"node\":{\"key\":\"/k\",\"modifiedIndex\":21}}\n",
        "{\"action\":\"set\",\"node\":{\"key\":\"/k\",\"modifiedIndex\":\"21\"}}\n",
        "{\"action\":\"set\",\"node\":{\"key\":\"/k\",\"modifiedIndex\":-1}}\n",
        "{\"action\":\"set\",\"node\":{\"key\":\"\u{1}\",\"modifiedIndex\":21}}\n",
        "}\n",
    ];
    for (body, is_stream) in cases.iter().flat_map(|body| [(body, true), (body, false)]) {
        let bad = if is_stream { head(19).unfinished_chunks([*body]) } else { Reply::etcd(200, 19, body) };
        let server = ScriptedServer::sequence_then(vec![bad], stream(19, &[event(20)]));
        let client = client_over_v2(&server.endpoint());
        let mut watcher = watch(&client, &after(19).stream(is_stream));
        let failure = fails(&mut watcher);
        assert_eq!(failure.kind(), ErrorKind::InvalidResponse, "{body}: {failure:?}");
        assert!(failure.to_string().contains(&server.endpoint()), "it says who: {failure:?}");
        assert_eq!(indexes(&mut watcher, 1), [20], "{body}: the watch goes on");
        assert_eq!(wait_indexes(&server.requests()), [20, 20], "{body}");
    }
}

#[test]
fn an_answer_that_ends_in_the_middle_of_an_event_is_told_and_the_watch_goes_on() {
    for body in ["null", r#"{"action":"set""#] {
        let server = ScriptedServer::sequence(vec![Reply::etcd(200, 19, body), one(20)]);
        let client = client_over_v2(&server.endpoint());
        let mut watcher = watch(&client, &after(19).stream(false));
        let failure = fails(&mut watcher);
        assert_eq!(failure.kind(), ErrorKind::InvalidResponse, "{body}: {failure:?}");
        assert!(failure.to_string().contains("ends in the middle of an event"), "{body}: {failure:?}");
        assert_eq!(indexes(&mut watcher, 1), [20], "{body}");
    }
}

#[test]
fn bad_heads_are_told_and_the_watch_goes_on() {
    let cases: Vec<(Reply, ErrorKind, Option<u16>)> = vec![
        (stream(19, &[event(20)]).header("Content-Encoding", "gzip"), ErrorKind::InvalidResponse, Some(200)),
        (
            Reply::new(200).header("X-Etcd-Index", "many").unfinished_chunks([event(20)]),
            ErrorKind::InvalidResponse,
            None,
        ),
        (Reply::new(204), ErrorKind::InvalidResponse, Some(204)),
        // HTTPWatcherNextFail: 418 with an empty body, 404 with an error of etcd.
        (Reply::new(418), ErrorKind::InvalidResponse, Some(418)),
        (refusal(404, 100, 30), ErrorKind::Api, Some(404)),
        (refusal(401, 110, 0), ErrorKind::Api, Some(401)),
        (refusal(400, 401, 5000), ErrorKind::Api, Some(400)),
        (Reply::new(500).body("broken"), ErrorKind::Cluster, None),
        (Reply::new(503), ErrorKind::Cluster, None),
        (refusal(500, 300, 0), ErrorKind::Cluster, None),
        (Reply::raw("no HTTP at all\r\n\r\n").close_at(Place::End), ErrorKind::Cluster, None),
        (Reply::hang_up(), ErrorKind::Cluster, None),
    ];
    for (bad, status, http_status) in cases {
        let shown = format!("{bad:?}");
        let server = ScriptedServer::sequence_then(vec![bad], stream(19, &[event(20)]));
        let client = client_over_v2(&server.endpoint());
        let mut watcher = watch(&client, &after(19));
        let failure = fails(&mut watcher);
        assert_eq!((failure.kind(), failure.http_status()), (status, http_status), "{shown}: {failure:?}");
        assert_eq!(indexes(&mut watcher, 1), [20], "{shown}");
        assert_eq!(wait_indexes(&server.requests()), [20, 20], "{shown}");
    }
}

#[test]
fn a_refusal_names_code_and_index() {
    let server = ScriptedServer::always(refusal(400, 401, 5000));
    let client = client_over_v2(&server.endpoint());
    let failure = fails(&mut watch(&client, &after(19)));
    assert_eq!((failure.api_code(), failure.api_index()), (Some(ApiCode::EVENT_INDEX_CLEARED), Some(5000)));
    assert_eq!(failure.endpoint(), Some(server.endpoint().as_str()));
}

#[test]
fn the_missing_api_is_told() {
    let server = ScriptedServer::always(Reply::v2_off());
    let client = client_over_v2(&server.endpoint());
    let failure = fails(&mut watch(&client, &WatchOptions::new()));
    assert_eq!(failure.kind(), ErrorKind::ApiNotServed, "{failure:?}");
}

#[test]
fn an_event_from_before_the_position_is_refused_and_gaps_are_fine() {
    let server = ScriptedServer::sequence_then(
        vec![stream(19, &[event(25), event(25)])],
        stream(25, &[event(900), event(u64::MAX)]),
    );
    let client = client_over_v2(&server.endpoint());
    let mut watcher = watch(&client, &after(19));
    assert_eq!(indexes(&mut watcher, 1), [25]);
    assert_eq!(fails(&mut watcher).kind(), ErrorKind::InvalidResponse, "the same event twice");
    assert_eq!(indexes(&mut watcher, 2), [900, u64::MAX]);
    assert_eq!(wait_indexes(&server.requests())[..2], [20, 26]);
}

// etcd tells a stream of the very key that is removed about it twice.
#[test]
fn a_removal_that_a_stream_tells_twice_is_one_event() {
    for action in ["delete", "compareAndDelete", "expire"] {
        let removal =
            |index| event(index).replace("\"set\"", &format!("\"{action}\"")).replace("\"value\":\"v26\",", "");
        let events = [event(25), removal(26), removal(26), event(27), removal(28), removal(28), removal(30)];
        let server = ScriptedServer::always(stream(19, &events));
        let client = client_over_v2(&server.endpoint());
        let mut watcher = watch(&client, &after(24));
        assert_eq!(indexes(&mut watcher, 5), [25, 26, 27, 28, 30], "{action}");
        assert_eq!(wait_indexes(&server.requests()), [25], "{action}: in one request");
    }
}

#[test]
fn a_server_without_the_index_header_is_watched_all_the_same() {
    let bare = |events: &[String]| Reply::new(200).unfinished_chunks(events.to_vec());
    let server =
        ScriptedServer::sequence_then(vec![bare(&[event(20), event(25)]).reset_at(Place::End)], bare(&[event(26)]));
    let client = client_over_v2(&server.endpoint());
    let mut watcher = watch(&client, &WatchOptions::new());
    assert_eq!(indexes(&mut watcher, 3), [20, 25, 26]);
    assert_eq!(wait_indexes(&server.requests()), [0, 26]);
}

#[test]
fn white_space_hides_no_event() {
    let pieces: Vec<String> = (0..64).map(|_| " \r\n\t".repeat(4096)).chain([event(31)]).collect();
    let server = ScriptedServer::always(head(30).unfinished_chunks(pieces));
    assert_eq!(next(&mut watch(&client_over_v2(&server.endpoint()), &WatchOptions::new())).value_text(), "v31");
}

mod slow {
    use super::*;

    #[test]
    fn events_are_found_wherever_the_pieces_of_the_body_end() {
        let body = format!("{} \r\n\n{}{}", event(31).trim(), event_of("/k", "}{\\\"][", 33).trim(), event(34));
        for size in 1..=body.len() {
            let pieces: Vec<Vec<u8>> = body.as_bytes().chunks(size).map(<[u8]>::to_vec).collect();
            let server = ScriptedServer::always(head(30).unfinished_chunks(pieces));
            let client = client_over_v2(&server.endpoint());
            assert_eq!(indexes(&mut watch(&client, &WatchOptions::new()), 3), [31, 33, 34], "pieces of {size} bytes");
        }
    }

    #[test]
    fn a_body_that_is_cut_anywhere_loses_nothing_and_delivers_nothing_twice() {
        const THREADS: usize = 16;
        let length = event(31).len() + event(32).len();
        std::thread::scope(|scope| {
            for first in 0..THREADS {
                scope.spawn(move || {
                    let cuts = (first..length).step_by(THREADS);
                    cuts.for_each(|cut| [true, false].iter().for_each(|stream| cut_after(cut, *stream)));
                });
            }
        });
    }

    #[test]
    fn an_event_of_megabytes_is_delivered() {
        let server = ScriptedServer::always(stream(30, &[event_of("/k", &"x".repeat(3 << 20), 31), event(32)]));
        let client = client_over_v2(&server.endpoint());
        let mut watcher = watch(&client, &WatchOptions::new());
        assert_eq!((next(&mut watcher).value_text().len(), next(&mut watcher).value_text()), (3 << 20, "v32"));
    }
}
