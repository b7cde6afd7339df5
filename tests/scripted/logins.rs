//! How a client of etcd v3 logs in: once for all its calls, and never where its user is none of anybody's business.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;
use std::time::Duration;

use etcd_client::{ApiCode, Client, Config, ErrorKind, LogLevel, Outcome};
use etcd_test_clients::{Journal, ms};
use etcd_test_support::{Gate, GrpcReply, ScriptedGrpc, wait_until};

use crate::member::Protocol::V3;

pub(crate) const AUTHENTICATE: &str = "/etcdserverpb.Auth/Authenticate";
const INVALID_ARGUMENT: u32 = 3;
const FAILED_PRECONDITION: u32 = 9;
pub(crate) const UNAUTHENTICATED: u32 = 16;

/// An answer of a login: `AuthenticateResponse.token`.
pub(crate) fn token(token: &str) -> GrpcReply {
    let length = u8::try_from(token.len()).expect("a short token");
    GrpcReply::message(&[&[0x12, length], token.as_bytes()].concat())
}

/// Takes nothing but the newest of the tokens that it gives: `t1`, `t2` and so on. `lasts` is after how many calls one is old.
fn strict(lasts: usize) -> ScriptedGrpc {
    let (mut logins, mut calls) = (0, 0);
    ScriptedGrpc::by(move |call| {
        if call.method == AUTHENTICATE {
            (logins, calls) = (logins + 1, 0);
            return token(&format!("t{logins}"));
        }
        calls += 1;
        match call.header("token") == Some(&format!("t{logins}")) && calls <= lasts {
            true => GrpcReply::message(&[]),
            false => GrpcReply::refusal(UNAUTHENTICATED, "etcdserver: invalid auth token"),
        }
    })
}

fn config(endpoint: &str) -> Config {
    V3.config(&[endpoint.to_owned()])
}

fn client(endpoint: &str) -> Client {
    Client::new(config(endpoint).credentials("bob", "hush")).expect("a client")
}

pub(crate) fn logins(server: &ScriptedGrpc) -> usize {
    server.calls().iter().filter(|call| call.method == AUTHENTICATE).count()
}

#[test]
fn many_calls_at_once_wait_for_one_login() {
    let server = strict(usize::MAX);
    let client = client(&server.endpoint());
    thread::scope(|scope| {
        for _ in 0..20 {
            scope.spawn(|| client.members().list().wait().expect("the members"));
        }
    });
    assert_eq!((logins(&server), server.calls().len()), (1, 21));
    assert_eq!(server.calls()[0].message(), b"\x0a\x03bob\x12\x04hush");
}

#[test]
fn a_given_token_is_sent_without_a_login_and_its_refusal_is_final() {
    const GIVEN: &str = "header.payload.signature";
    let mut calls = 0;
    let server = ScriptedGrpc::by(move |_| {
        calls += 1;
        match calls {
            1 => GrpcReply::message(&[]),
            _ => GrpcReply::refusal(UNAUTHENTICATED, &format!("etcdserver: invalid auth token {GIVEN}")),
        }
    });
    let config = config(&server.endpoint()).credentials("bob", "hush").set("token", GIVEN);
    let client = Client::new(config).expect("a client");
    client.members().list().wait().expect("the token is valid");
    let failure = client.kv().put("a", "2").wait().expect_err("the token has expired");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Api, Outcome::NotApplied), "{failure:?}");
    assert!(failure.to_string().contains("invalid auth token ***"), "{failure:?}");
    let tokens: Vec<_> = server.calls().iter().map(|call| call.header("token").map(str::to_owned)).collect();
    assert_eq!((logins(&server), tokens), (0, vec![Some(GIVEN.to_owned()); 2]));
}

#[test]
fn a_client_without_a_login_also_repeats_a_write_that_met_a_change_of_users() {
    let mut calls = 0;
    let server = ScriptedGrpc::by(move |_| {
        calls += 1;
        match calls {
            1 => GrpcReply::refusal(INVALID_ARGUMENT, "etcdserver: revision of auth store is old"),
            _ => GrpcReply::message(&[]),
        }
    });
    let client = Client::new(config(&server.endpoint())).expect("a client");
    client.members().update(1, ["http://127.0.0.1:1"]).wait().expect("the second try");
    assert_eq!(server.calls().len(), 2);
}

#[test]
fn a_call_with_an_old_token_goes_out_again_with_a_new_one() {
    let server = strict(1);
    let client = client(&server.endpoint());
    client.members().list().wait().expect("the members");
    client.members().update(1, ["http://127.0.0.1:1"]).wait().expect("a write that was refused has done nothing");
    let tokens: Vec<_> = server.calls().iter().map(|call| call.header("token").map(str::to_owned)).collect();
    assert_eq!(tokens, [None, Some("t1".into()), Some("t1".into()), None, Some("t2".into())]);
}

#[test]
fn a_server_that_takes_no_token_is_not_asked_for_ever() {
    let server = strict(0);
    let failure = client(&server.endpoint()).members().list().wait().expect_err("no token is right");
    assert_eq!((failure.kind(), failure.http_status()), (ErrorKind::Members, Some(401)), "{failure:?}");
    assert!(logins(&server) <= 3, "{} logins", logins(&server));
}

#[test]
fn every_api_advises_a_new_try_after_a_refused_token() {
    for words in ["etcdserver: invalid auth token", "etcdserver: revision of auth store is old"] {
        let server = ScriptedGrpc::always(GrpcReply::refusal(UNAUTHENTICATED, words));
        let client = Client::new(config(&server.endpoint()).set("token", "expired")).expect("a client");
        let failures = [
            client.kv().get("a").wait().expect_err("the native API"),
            client.keys().get("/a").wait().expect_err("the keys API"),
            client.members().list().wait().expect_err("the members API"),
        ];
        for failure in failures {
            assert!(failure.to_string().contains("try again, with a new token"), "{failure}");
        }
    }
}

#[test]
fn a_wrong_password_ends_the_call_before_it_is_sent() {
    let words = "etcdserver: authentication failed, invalid user ID or password";
    let server = ScriptedGrpc::always(GrpcReply::refusal(INVALID_ARGUMENT, words));
    let failure = client(&server.endpoint()).keys().set("/a", "x").wait().expect_err("a wrong password");
    assert_eq!(
        (failure.kind(), failure.api_code(), failure.http_status()),
        (ErrorKind::Api, Some(ApiCode::UNAUTHORIZED), Some(401)),
        "{failure:?}"
    );
    assert_eq!((failure.outcome(), server.calls().len()), (Outcome::NotApplied, logins(&server)));
}

#[test]
fn a_wrong_password_is_the_first_thing_that_is_told() {
    let words = "etcdserver: authentication failed, invalid user ID or password";
    let server = ScriptedGrpc::always(GrpcReply::refusal(INVALID_ARGUMENT, words));
    let asked = |client: &Client| {
        let watched = || client.keys().watch("/a")?.next().timeout(ms(5000)).wait().map(drop);
        let keys = [client.keys().get("/a").wait().err(), client.keys().set("/a", "x").wait().err(), watched().err()];
        let others = [client.members().list().wait().err(), client.users().list().wait().err()];
        keys.into_iter().chain(others).map(|failure| failure.expect("refused").to_string()).collect::<Vec<_>>()
    };
    let url = server.endpoint();
    for message in asked(&client(&url)) {
        assert!(message.starts_with(&format!("wrong user name or password for 'bob' at {url}")), "{message}");
        assert!(message.len() < 160, "{message}");
    }
    for message in asked(&Client::new(config(&url.replace("http://", "http://bob:hush@"))).expect("a client")) {
        assert!(
            message.starts_with(&format!("wrong user name or password in the endpoint's URL at {url}")),
            "{message}"
        );
    }
}

#[test]
fn who_gives_no_name_is_told_that_one_is_wanted() {
    let server = ScriptedGrpc::always(GrpcReply::refusal(INVALID_ARGUMENT, "etcdserver: user name is empty"));
    let client = Client::new(config(&server.endpoint())).expect("a client");
    let wanted = format!("a user name and a password are wanted at {}", server.endpoint());
    for failure in [client.keys().get("/a").wait().err(), client.members().list().wait().err()] {
        let message = failure.expect("refused").to_string();
        assert!(message.starts_with(&wanted), "{message}");
    }
}

#[test]
fn where_auth_is_off_calls_go_without_a_token_until_one_is_refused() {
    let is_on = AtomicUsize::new(0);
    let server = ScriptedGrpc::by(move |call| match (&*call.method, call.header("token")) {
        (AUTHENTICATE, _) if is_on.load(Ordering::Relaxed) == 0 => {
            GrpcReply::refusal(FAILED_PRECONDITION, "etcdserver: authentication is not enabled")
        }
        (AUTHENTICATE, _) => token("t"),
        // Authentication is enabled after the second call.
        (_, None) if is_on.load(Ordering::Relaxed) == 0 => {
            if call.method.ends_with("/MemberList") {
                return GrpcReply::message(&[]);
            }
            is_on.store(1, Ordering::Relaxed);
            GrpcReply::refusal(INVALID_ARGUMENT, "etcdserver: user name is empty")
        }
        _ => GrpcReply::message(&[]),
    });
    let client = client(&server.endpoint());
    client.members().list().wait().expect("auth is off");
    client.members().list().wait().expect("auth is off");
    assert_eq!(logins(&server), 1);
    client.members().update(1, ["http://127.0.0.1:1"]).wait().expect("auth is on");
    assert_eq!(logins(&server), 2);
}

#[test]
fn a_user_of_one_endpoint_logs_in_nowhere_else() {
    let (own, other) = (strict(usize::MAX), strict(usize::MAX));
    let with_user = own.endpoint().replace("http://", "http://bob:hush@");
    let client = Client::new(V3.config(&[with_user, other.endpoint()])).expect("a client");
    for _ in 0..2 {
        let _ = client.members().list().wait();
        client.set_endpoints([other.endpoint()]).expect("the other alone");
    }
    assert_eq!(logins(&other), 0);
    assert!(other.calls().iter().all(|call| call.header("token").is_none()));
}

#[test]
fn neither_password_nor_token_is_ever_logged() {
    let server = strict(1);
    let journal = Journal::new();
    let config = journal.on(config(&server.endpoint()).credentials("bob", "hush"), LogLevel::Debug);
    let client = Client::new(config).expect("a client");
    client.members().list().wait().expect("the members");
    client.members().list().wait().expect("the members");
    let lines: String = journal.lines().into_iter().map(|(_, line)| line + "\n").collect();
    assert!(lines.contains("logs in at") && !lines.contains("hush") && !lines.contains("t1"), "{lines}");
}

// etcd checks a password with bcrypt, which takes longer than many a deadline. Between blocking calls a login stands still.
#[test]
fn a_login_that_is_slower_than_each_deadline_succeeds_across_calls() {
    let server = ScriptedGrpc::by(|call| match call.method == AUTHENTICATE {
        true => GrpcReply::silence().wait(&opens_after(ms(300))).followed_by(token("t")),
        false => crate::member::v3::answer(call),
    });
    let (client, mut message) = (client(&server.endpoint()), String::new());
    wait_until("a call with the token", || {
        let result = client.kv().get("k").timeout(ms(100)).wait();
        result.map_err(|failure| message += &failure.to_string()).is_ok()
    });
    assert!(message.contains("while waiting for the login token of"), "{message}");
}

fn opens_after(pause: Duration) -> Gate {
    let gate = Gate::new();
    let opened = gate.clone();
    thread::spawn(move || {
        thread::sleep(pause);
        opened.open();
    });
    gate
}
