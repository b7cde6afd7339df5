//! Too much of everything: answers without an end, and more calls and watches than connections may be open. Memory stays
//! bounded, and the error says what was too much.

use std::fmt::Write;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use etcd_client::keys::WatchOptions;
use etcd_client::{Client, Context, Error, ErrorKind, Outcome};
use etcd_test_clients::{PATIENT, ValueText, client_over_v2, config_over_v2, kinds, ms, starting_at_first};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::{Gate, Place, Reply, Request, ScriptedServer, wait_until};

use crate::carriers::is_on_reqwest;
use crate::member::Does::*;
use crate::member::{Asked, LARGE, Protocol};
use crate::operations::success;

/// Of answers, in these tests.
const LIMIT: usize = 10_000;

fn limited(server: &ScriptedServer) -> Client {
    Client::new(config_over_v2(&[server.endpoint()]).set("max_response_bytes", "10000")).expect("a client")
}

/// An answer whose body has that many bytes.
fn body_of(bytes: usize) -> String {
    let frame = r#"{"action":"get","node":{"key":"/k","value":""}}"#.len();
    format!(r#"{{"action":"get","node":{{"key":"/k","value":"{}"}}}}"#, "x".repeat(bytes - frame))
}

fn in_chunks_of(size: usize, body: &str) -> Reply {
    Reply::etcd(200, 1, "").chunks(body.as_bytes().chunks(size))
}

/// A read that fails and a write that may have been applied.
fn fail(client: &Client) -> [Error; 2] {
    let read = client.keys().get("/k").wait().expect_err("a read");
    let write = client.keys().create("/k", "v").wait().expect_err("a write");
    assert_eq!((read.outcome(), write.outcome()), (Outcome::NotApplied, Outcome::MaybeApplied), "{read:?} {write:?}");
    [read, write]
}

#[test]
fn a_limit_of_answers_that_can_be_none_is_refused() {
    let refusal = |bytes: i64| config_over_v2(&[]).set("max_response_bytes", bytes.to_string()).check().err();
    for bytes in [0, -1] {
        assert_eq!(refusal(bytes).expect("refused").kind(), ErrorKind::InvalidArgument, "{bytes}");
    }
    for bytes in [1, i64::MAX] {
        assert!(refusal(bytes).is_none(), "{bytes}");
    }
}

#[on_both_protocols]
fn an_answer_over_the_limit_is_refused_with_the_setting_that_allows_it(protocol: Protocol) {
    let member = protocol.member(Drips(LARGE, Duration::ZERO));
    let client = protocol.client_with(&[member.endpoint()], |config| config.set("max_response_bytes", "10000"));
    for failure in fail(&client) {
        assert_eq!(failure.kind(), ErrorKind::TooLarge, "{failure:?}");
        assert!(failure.to_string().contains("the setting max_response_bytes"), "{failure}");
    }
}

#[test]
fn an_answer_over_the_limit_is_refused_in_words_that_name_the_setting() {
    let over = body_of(LIMIT + 1);
    let announced = Reply::etcd(200, 1, &over[..1]).header("Content-Length", &over.len().to_string());
    let replies = [
        // Only its head has come, and nothing else will.
        announced.stall_at(Place::AfterHead),
        in_chunks_of(1000, &over),
        // It never ends.
        Reply::etcd(200, 1, "").unfinished_chunks(over.as_bytes().chunks(1000)).stall_at(Place::End),
        Reply::etcd(200, 1, "").body_until_close(over.clone()),
    ];
    for reply in replies {
        let server = ScriptedServer::always(reply);
        for failure in fail(&limited(&server)) {
            assert_eq!((failure.kind(), failure.http_status()), (ErrorKind::TooLarge, Some(200)), "{failure:?}");
            assert!(failure.to_string().contains("10000 bytes"), "{failure}");
            assert!(failure.to_string().contains("the setting max_response_bytes"), "{failure}");
        }
    }
    for reply in [Reply::etcd(200, 1, &body_of(LIMIT)), in_chunks_of(1000, &body_of(LIMIT))] {
        limited(&ScriptedServer::always(reply)).keys().get("/k").wait().expect("an answer at the limit");
    }
}

#[test]
fn an_event_over_the_limit_is_refused_and_never_whole_in_memory() {
    let stream = Reply::etcd(200, 1, "").unfinished_chunks(body_of(LIMIT * 2).as_bytes()[..LIMIT + 1000].chunks(1000));
    let server = ScriptedServer::always(stream.stall_at(Place::End));
    let mut watcher = limited(&server).keys().watch("/k").expect("a watcher");
    let failure = watcher.next().wait().expect_err("too large");
    assert_eq!(failure.kind(), ErrorKind::TooLarge, "{failure:?}");
    assert!(failure.to_string().contains("the setting max_response_bytes"), "{failure}");
}

/// Each of these endpoints is passed over by a read; a write ends there.
fn assert_no_http(reply: &Reply, word: &str) {
    let (endless, well) = (ScriptedServer::always(reply.clone()), ScriptedServer::always(success()));
    let [read, write] = fail(&client_over_v2(&endless.endpoint()));
    assert_eq!((read.kind(), kinds(&read)), (ErrorKind::Cluster, vec![ErrorKind::InvalidResponse]), "{read:?}");
    assert_eq!(write.kind(), ErrorKind::InvalidResponse, "{write:?}");
    for failure in [read, write] {
        assert!(failure.to_string().contains(word) && failure.to_string().contains(&endless.endpoint()), "{failure}");
    }
    let endpoints = [endless.endpoint(), well.endpoint()];
    let client = starting_at_first(&config_over_v2(&endpoints), &endpoints[0]);
    client.keys().get("/k").wait().expect("the other endpoint answers");
}

#[test]
fn a_head_without_an_end_is_no_answer() {
    let status = "HTTP/1.1 200 OK\r\n";
    let mut lines = String::from(status);
    (0..101).for_each(|number| write!(lines, "X-Header-{number}: x\r\n").expect("written"));
    let heads = [
        (format!("{status}X-Endless: {}", "x".repeat(1 << 20)), "65536 bytes"),
        (format!("{status}X-Long: {}\r\n\r\n", "x".repeat(70_000)), "65536 bytes"),
        (lines + "\r\n", "100 headers"),
        ("x".repeat(1 << 20), "not answer in HTTP"),
    ];
    for (head, word) in heads {
        assert_no_http(&Reply::raw(head).stall_at(Place::End), word);
    }
}

#[test]
fn interim_heads_without_an_end_are_no_answer() {
    let reply = Reply::raw("HTTP/1.1 100 Continue\r\n\r\n".repeat(50_000)).stall_at(Place::End);
    if !is_on_reqwest() {
        return assert_no_http(&reply, "65536 bytes");
    }
    // reqwest discards them unseen, so to the client the server is silent.
    let server = ScriptedServer::always(reply);
    let config = config_over_v2(&[server.endpoint()]).set("header_timeout", "500ms").request_timeout(PATIENT);
    let client = Client::new(config).expect("a client");
    let [read, write] = fail(&client);
    assert_eq!((kinds(&read), write.kind()), (vec![ErrorKind::Timeout], ErrorKind::Timeout), "{read:?} {write:?}");
}

#[test]
fn a_head_within_the_limits_is_read() {
    let reply = (0..80).fold(success(), |reply, number| reply.header(&format!("X-{number}"), &"x".repeat(700)));
    client_over_v2(&ScriptedServer::always(reply).endpoint()).keys().get("/k").wait().expect("an answer");
}

#[test]
fn chunks_with_endless_extensions_or_trailers_are_no_answer() {
    let head = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
    let many = "X-Trailer: x\r\n".repeat(10_000);
    let bodies = [
        (format!("1;{}", "x".repeat(1 << 20)), "extensions over limit"),
        (format!("1;{}\r\n{{\r\n", "x".repeat(100)).repeat(1000), "extensions over limit"),
        (format!("1\r\n{{\r\n0\r\nX-Trailer: {}", "x".repeat(1 << 20)), "trailers"),
        (format!("1\r\n{{\r\n0\r\n{many}"), "trailers"),
        ("fffffffffffffffff\r\n{".into(), "chunk size"),
        ("nonsense\r\n".into(), "chunk size"),
    ];
    for (body, word) in bodies {
        assert_no_http(&Reply::raw(format!("{head}{body}")).stall_at(Place::End), word);
    }
}

// Each byte comes in time, and the answer never does.
#[on_both_protocols]
fn a_body_that_trickles_ends_with_the_deadline(protocol: Protocol) {
    let member = protocol.member(Drips(1, Duration::from_millis(1)));
    let client = || protocol.client_of([&member]);
    let started = Instant::now();
    let read = client().keys().get("/k").timeout(ms(300)).wait().expect_err("late");
    let write = client().keys().create("/k", "v").timeout(ms(300)).wait().expect_err("late");
    assert!(started.elapsed() < Duration::from_secs(5), "{:?}", started.elapsed());
    assert_eq!((read.kind(), read.outcome()), (ErrorKind::DeadlineExceeded, Outcome::NotApplied));
    assert_eq!((write.kind(), write.outcome()), (ErrorKind::DeadlineExceeded, Outcome::MaybeApplied));
}

// Whenever it is read from, there is more.
#[test]
fn tiny_chunks_without_a_pause_do_not_keep_a_call_from_its_deadline() {
    let head = "HTTP/1.1 200 OK\r\nX-Etcd-Index: 7\r\nTransfer-Encoding: chunked\r\n\r\n";
    let server = ScriptedServer::always(Reply::raw(head.to_owned() + &"1\r\n \r\n".repeat(5_000_000)));
    let client = Client::new(config_over_v2(&[server.endpoint()]).request_timeout(ms(300))).expect("a client");
    let started = Instant::now();
    for result in [client.keys().get("/k").wait(), client.keys().get("/k").start().wait()] {
        assert_eq!(result.expect_err("no answer").kind(), ErrorKind::DeadlineExceeded);
    }
    assert!(started.elapsed() < Duration::from_secs(4), "{:?}", started.elapsed());
}

/// How long this thread has had a processor.
fn processor_time() -> Duration {
    let mut time = libc::timespec { tv_sec: 0, tv_nsec: 0 };
    // SAFETY: `time` is valid for writes.
    assert_eq!(unsafe { libc::clock_gettime(libc::CLOCK_THREAD_CPUTIME_ID, &mut time) }, 0);
    Duration::new(time.tv_sec.try_into().expect("positive"), time.tv_nsec.try_into().expect("positive"))
}

// Over v2 an endpoint has 128 places, and a later call waits for its turn.
#[on_both_protocols]
fn more_calls_than_places_wait_for_one(protocol: Protocol) {
    let gate = Gate::new();
    let member = protocol.member(WaitsAt(Place::Start, gate.clone()));
    let client = protocol.client_of([&member]);
    let context = Context::new();
    let start = std::sync::Barrier::new(200);
    let connections = thread::scope(|scope| {
        let call = || {
            start.wait();
            client.keys().get("/k").context(&context).wait().map(drop)
        };
        let calls: Vec<_> = (0..200).map(|_| scope.spawn(call)).collect();
        member.wait_for_calls(if protocol == Protocol::V2 { 128 } else { 200 });
        // Afterwards the client closes surplus connections, and a late call may open another.
        let connections = member.connections();
        gate.open();
        calls.into_iter().for_each(|call| call.join().expect("it returns").expect("an answer"));
        connections
    });
    assert_eq!(member.calls(), 200);
    assert!(protocol == Protocol::V3 || connections <= 128, "{connections} connections");
}

#[test]
fn a_call_that_waits_for_a_place_can_be_cancelled_and_has_sent_nothing() {
    let protocol = Protocol::V2;
    let silent = protocol.member(IsSilent);
    let client = protocol.client_of([&silent]);
    let (busy, waiting) = (Context::new(), Context::new());
    let call = |context| client.keys().get("/k").context(context).wait().expect_err("ended");
    thread::scope(|scope| {
        let calls: Vec<_> = (0..128).map(|_| scope.spawn(|| call(&busy))).collect();
        silent.wait_for_calls(128);
        let late = client.keys().create("/k", "v").timeout(ms(50)).wait().expect_err("late");
        assert_eq!((late.kind(), late.outcome()), (ErrorKind::DeadlineExceeded, Outcome::NotApplied));
        let cancelled =
            scope.spawn(|| client.keys().create("/k", "v").context(&waiting).wait().expect_err("cancelled"));
        waiting.cancel();
        let cancelled = cancelled.join().expect("it returns");
        assert_eq!((cancelled.kind(), cancelled.outcome()), (ErrorKind::Canceled, Outcome::NotApplied));
        busy.cancel();
        assert!(calls.into_iter().all(|call| call.join().expect("it returns").kind() == ErrorKind::Canceled));
    });
    assert_eq!(silent.calls(), 128);
}

// Each of them ends in its own time, and what has ended asks for nothing more.
#[on_both_protocols]
fn a_crowd_of_asynchronous_calls_that_nobody_answers_sends_no_more_than_it_has_places(protocol: Protocol) {
    let silent = protocol.member(IsSilent);
    let client = protocol.client_of([&silent]);
    // The same time for all, however long it takes to begin them.
    let context = Context::with_timeout(ms(400));
    let calls: Vec<_> = (0..2000).map(|_| client.keys().get("/k").context(&context).start()).collect();
    let failures: Vec<_> = calls.into_iter().map(|call| call.wait().expect_err("silent")).collect();
    assert!(failures.iter().all(|failure| failure.kind() == ErrorKind::DeadlineExceeded), "{failures:?}");
    let waited = failures.iter().filter(|failure| failure.to_string().contains("nothing was sent")).count();
    assert!(waited >= 2000 - 64, "{waited}");
    assert!(silent.connections() <= 128, "{} connections", silent.connections());
}

// A cluster without a leader agrees on nothing, and each of its members still tells what it knows.
#[on_both_protocols]
fn asynchronous_writes_that_wait_leave_places_to_reads(protocol: Protocol) {
    let gate = Gate::new();
    let held = gate.clone();
    let member = protocol.member_by(move |asked| match asked {
        Asked::Write => WaitsAt(Place::Start, held.clone()),
        _ => Answers,
    });
    let client = protocol
        .client_with(&[member.endpoint()], |config| config.request_timeout(PATIENT).set("quorum_reads", "false"));
    client.keys().get("/k").wait().expect("an answer");
    let writes: Vec<_> = (0..200).map(|_| client.keys().create("/k", "v").start()).collect();
    wait_until("the writes have their places", || member.writes() >= 56);
    client.keys().get("/k").start().wait().expect("an answer before that to any write");
    gate.open();
    for write in writes {
        write.wait().expect("its turn");
    }
    assert_eq!(member.writes(), 200);
}

const WATCHES: usize = 100;
const LAST_INDEX: u64 = 40;

/// What a request asks the history for; None when it is no watch, or one from now on.
fn index_of(request: &Request) -> Option<u64> {
    let pairs = request.query_pairs();
    let index = pairs.iter().find(|(name, _)| name == "waitIndex").and_then(|(_, index)| index.parse().ok());
    index.filter(|index| *index > 0)
}

fn is_stream(request: &Request) -> bool {
    request.query().contains("stream=true")
}

fn is_history(request: &Request) -> bool {
    index_of(request).is_some() && !is_stream(request)
}

/// A store whose history ends at `LAST_INDEX`. The first answers from it wait for the gate.
fn store(gate: Gate) -> ScriptedServer {
    let held = AtomicUsize::new(0);
    ScriptedServer::by(move |request| {
        let Some(index) = index_of(request) else {
            if is_stream(request) {
                return Reply::etcd(200, LAST_INDEX, "").unfinished_chunks::<[&str; 0]>([]).stall_at(Place::End);
            }
            return Reply::etcd(
                404,
                LAST_INDEX,
                r#"{"errorCode":100,"message":"Key not found","cause":"/","index":40}"#,
            );
        };
        let event = format!(
            r#"{{"action":"set","node":{{"key":"/k","value":"v","modifiedIndex":{index},"createdIndex":{index}}}}}"#
        );
        let reply = Reply::etcd(200, LAST_INDEX, &event);
        if !is_history(request) {
            return reply;
        }
        if held.fetch_add(1, Ordering::Relaxed) < 64 { reply.wait_at(Place::Start, &gate) } else { reply }
    })
}

mod slow {
    use super::*;

    // The calling thread reads its answer itself, so its own time tells what that costs, however busy the machine is.
    #[test]
    fn a_body_in_tiny_chunks_takes_time_in_proportion() {
        let cost = |bytes: usize| {
            let server = ScriptedServer::always(in_chunks_of(1, &body_of(bytes)));
            let client = Client::new(config_over_v2(&[server.endpoint()]).request_timeout(PATIENT)).expect("a client");
            let before = processor_time();
            assert_eq!(client.keys().get("/k").wait().expect("an answer").value_text().len() + 47, bytes);
            processor_time() - before
        };
        let (small, large) = (cost(10_000), cost(80_000));
        assert!(large < small * 24, "8 times as much took {large:?} in place of {small:?}");
    }

    // Each of them reads up to 32 indexes at once.
    #[test]
    fn many_watches_that_catch_up_together_take_turns() {
        let gate = Gate::new();
        let server = store(gate.clone());
        let client = client_over_v2(&server.endpoint());
        let watch = WatchOptions::new().after_index(1);
        thread::scope(|scope| {
            let follow = || {
                let mut watcher = client.keys().watch_with("/k", &watch).expect("a watcher");
                for index in 2..=LAST_INDEX {
                    let event = watcher.next().timeout(ms(60_000)).wait().expect("an event");
                    assert_eq!(event.node().expect("a node").modified_index(), index);
                }
            };
            let watches: Vec<_> = (0..WATCHES).map(|_| scope.spawn(follow)).collect();
            let live = |request: &Request| is_stream(request) && index_of(request).is_none();
            // A waiting call asks after a second whether the member is alive, and by then all others have asked too.
            let check = |request: &Request| !is_stream(request) && index_of(request).is_none();
            let mut requests: Vec<Request> = Vec::new();
            let count =
                |requests: &[Request], what: &dyn Fn(&Request) -> bool| requests.iter().filter(|r| what(r)).count();
            // Opening so many streams can take a second too, and cause such a question before any read has begun.
            let is_checked_after_reads =
                |requests: &[Request]| requests.iter().skip_while(|request| !is_history(request)).any(check);
            while count(&requests, &live) < WATCHES
                || count(&requests, &is_history) < 64
                || !is_checked_after_reads(&requests)
            {
                requests = server.wait_for_requests(requests.len() + 1);
            }
            let at_once = count(&requests, &is_history);
            gate.open();
            watches.into_iter().for_each(|watch| watch.join().expect("all events"));
            assert_eq!(at_once, 64, "none of them had its answer");
        });
    }

    #[test]
    fn a_deep_or_wide_answer_overflows_no_stack() {
        let get = |node: String| {
            let server = ScriptedServer::always(Reply::etcd(200, 1, &format!(r#"{{"action":"get","node":{node}}}"#)));
            client_over_v2(&server.endpoint()).keys().get("/k").wait()
        };
        let wide = format!(r#"{{"dir":true,"nodes":[{}]}}"#, vec!["{}"; 50_000].join(","));
        assert_eq!(get(wide).expect("a wide answer").node().expect("a node").children().len(), 50_000);
        let deep = |depth: usize| format!("{}{{}}{}", r#"{"dir":true,"nodes":["#.repeat(depth), "]}".repeat(depth));
        let refused = get(deep(100_000)).expect_err("deeper than any key");
        assert_eq!(refused.kind(), ErrorKind::InvalidResponse);
    }
}
