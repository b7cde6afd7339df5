//! How a member does over HTTP/1.1 what a test says.

use etcd_test_support::{Place, Reply, Request};

use super::{Asked, Does, LARGE, NOWHERE};
use crate::operations::timed_out;
use crate::watching::{alive, event, is_check, is_of_the_store, is_watch, refusal, stream, wait_index};

pub(super) fn script(mut does: impl FnMut(Asked) -> Does) -> impl FnMut(&Request) -> Reply {
    move |request| match does_with(&mut does, request) {
        _ if is_of_the_store(request) => stream(30, &[]),
        Does::Lists(urls, leader) if request.path().ends_with("/leader") => {
            Reply::json(200, &member(leader, &urls[leader]))
        }
        Does::HasNoLeader if request.path() == "/health" => Reply::json(503, r#"{"health":"false"}"#),
        does => reply(does, answer(request)),
    }
}

/// What precedes the first refresh of a client is answered, and what it listens to for all its watches: tests mean the rest.
fn does_with(does: &mut impl FnMut(Asked) -> Does, request: &Request) -> Does {
    let is_aside = request.target.ends_with("/version") || is_of_the_store(request);
    if is_aside { Does::Answers } else { does(asked(request)) }
}

pub(super) fn asked(request: &Request) -> Asked {
    match request.method.as_str() {
        _ if is_check(request) || is_of_the_store(request) || ["/version", "/health"].contains(&request.path()) => {
            Asked::Check
        }
        "GET" if request.path().starts_with("/v2/members") => Asked::Members,
        _ if is_watch(request) => Asked::Watch(wait_index(request)),
        "GET" if request.query().contains("quorum=true") => Asked::QuorumRead,
        "GET" => Asked::Read,
        _ => Asked::Write,
    }
}

/// What makes a call succeed: every key holds its own name.
pub(super) fn answer(request: &Request) -> Reply {
    match request.path() {
        "/version" => Reply::json(200, r#"{"etcdserver":"3.4.23","etcdcluster":"3.4.0"}"#),
        "/health" => Reply::json(200, r#"{"health":"true"}"#),
        "/v2/members" if request.method == "GET" => list(&[vec![NOWHERE.to_owned()]]),
        "/v2/members" => Reply::json(201, r#"{"id":"1","name":"a","peerURLs":["http://a:1"],"clientURLs":[]}"#),
        _ if is_check(request) => alive(30),
        _ if is_watch(request) => stream(19, &[event(wait_index(request).max(20))]),
        path => file(path.trim_start_matches("/v2/keys"), path.trim_start_matches("/v2/keys")),
    }
}

fn file(key: &str, value: &str) -> Reply {
    let node = format!(r#"{{"key":"{key}","value":"{value}","modifiedIndex":7,"createdIndex":7}}"#);
    Reply::etcd(200, 30, &format!(r#"{{"action":"get","node":{node}}}"#))
}

/// A member in the JSON of `/v2/members`.
pub(crate) fn member(number: usize, urls: &[String]) -> String {
    format!(r#"{{"id":"{:x}","name":"m{number}","peerURLs":[],"clientURLs":{urls:?}}}"#, number + 1)
}

fn list(urls: &[Vec<String>]) -> Reply {
    let members: Vec<_> = urls.iter().enumerate().map(|(number, urls)| member(number, urls)).collect();
    Reply::etcd(200, 1, &format!(r#"{{"members":[{}]}}"#, members.join(",")))
}

fn reply(does: Does, answer: Reply) -> Reply {
    match does {
        Does::Answers => answer,
        Does::Brings(index, events) => stream(index, &events.into_iter().map(event).collect::<Vec<_>>()),
        Does::BringsLater(index, events, gate, later) => {
            let place = Place::AfterChunks(events.len());
            reply(Does::Brings(index, [events, later].concat()), answer).wait_at(place, &gate)
        }
        Does::Lists(urls, _) => list(&urls),
        Does::HasForgotten => refusal(400, 401, 30),
        Does::BringsAndResets(index, events) => reply(Does::Brings(index, events), answer).reset_at(Place::End),
        Does::Refuses => refusal(401, 110, 7),
        Does::HasNoLeader => Reply::new(503),
        Does::IsUndecided => timed_out(),
        Does::IsBehindABrokenGateway => Reply::new(502),
        Does::FailsInTwoLines => {
            Reply::json(500, r#"{"errorCode":300,"message":"Raft\nInternal","cause":"one\r\ntwo","index":1}"#)
        }
        Does::MakesNoSense => Reply::json(200, "<html>"),
        // Nothing, and it reads on.
        Does::IsSilent => Reply::raw(""),
        Does::HangsUp => Reply::hang_up(),
        Does::Resets => Reply::reset(),
        Does::HangsUpAt(place) => answer.close_at(place),
        Does::ResetsAt(place) => answer.reset_at(place),
        Does::StallsAt(place) => answer.stall_at(place),
        Does::WaitsAt(place, gate) => answer.wait_at(place, &gate),
        Does::Drips(size, pause) => file("/k", &"v".repeat(LARGE)).drip(size, pause),
    }
}
