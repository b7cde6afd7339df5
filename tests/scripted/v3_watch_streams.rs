//! The one stream on which a client of etcd v3 has all its watches: its member may answer everything else and still say nothing there.

use etcd_client::ApiCode;
use etcd_client::keys::Watcher;
use etcd_test_clients::ms;
use etcd_test_support::{GrpcReply, ScriptedGrpc, wait_until};

use crate::logins::{AUTHENTICATE, UNAUTHENTICATED, logins, token};

use crate::member::Asked;
use crate::member::Does::{Answers, Brings};
use crate::member::Protocol::V3;
use crate::member::v3::{
    asked, begins_as, brings_history, brings_together, is_on_a_watch_stream, refuses_by_name, script, store_is_at,
    wanted_key,
};
use crate::watching::{after, fails, indexes, next, watch};

const PERMISSION_DENIED: u32 = 7;

// 22 and 23 happen while nothing comes, and only the client can find out.
#[test]
fn a_stream_that_goes_silent_is_left_without_loss_though_its_member_answers_all_other_calls() {
    let mut answer = script(|asked| if asked == Asked::Check { Answers } else { Brings(19, vec![20, 21]) });
    let mut has_brought = false;
    let mute = ScriptedGrpc::by(move |call| {
        if has_brought && is_on_a_watch_stream(call) {
            return GrpcReply::silence();
        }
        has_brought |= matches!(asked(call), Some(Asked::Watch(_)));
        answer(call)
    });
    let other = V3.member_by(|asked| match asked {
        Asked::Watch(from) => Brings(23, (from..=23).collect()),
        _ => Answers,
    });
    let client = V3.client(&[mute.endpoint(), other.endpoint()]);
    let mut watcher = watch(&client, &after(19).idle_timeout(ms(400)));
    assert_eq!(indexes(&mut watcher, 4), [20, 21, 22, 23]);
    assert_eq!(other.watched_from(), [22]);
    let by_itself = |call: &_| asked(call) == Some(Asked::Check) && !is_on_a_watch_stream(call);
    assert!(mute.calls().iter().any(by_itself), "it was asked, and has answered, that it is alive");
}

// Its stream tells from time to time how far the store is. What was before that may be compacted when the stream breaks.
#[test]
fn a_quiet_watch_goes_on_from_where_the_store_was_and_not_from_its_last_event() {
    let mut answer = script(|asked| if asked == Asked::Check { Answers } else { Brings(19, vec![20]) });
    let mut told = 0;
    let server = ScriptedGrpc::by(move |call| match store_is_at(call, 100 * (told + 1)) {
        Some(progress) => {
            told += 1;
            if told == 3 { progress.reset() } else { progress }
        }
        None => answer(call),
    });
    let mut watcher = watch(&V3.client(&[server.endpoint()]), &after(19).idle_timeout(ms(400)));
    assert_eq!(indexes(&mut watcher, 1), [20]);
    // What the store was at one question before has surely come.
    let from = watched_twice_from(&server, &mut watcher);
    assert!(from == [20, 101] || from == [20, 201], "{from:?}");
}

// etcd before 3.4.25 and 3.5.8 reports the store's revision even to watches with a long history still to receive.
#[test]
fn a_watch_that_still_reads_its_history_goes_on_behind_its_last_event_and_not_where_the_store_is() {
    let mut answer = script(|_| Answers);
    let mut told = 0;
    let server = ScriptedGrpc::by(move |call| match store_is_at(call, 5000) {
        Some(progress) => {
            told += 1;
            if told == 3 { progress.reset() } else { progress }
        }
        None if matches!(asked(call), Some(Asked::Watch(_))) => brings_history(call, 5000),
        None => answer(call),
    });
    let mut watcher = watch(&V3.client(&[server.endpoint()]), &after(19).idle_timeout(ms(400)));
    assert_eq!(indexes(&mut watcher, 1000), (20..1020).collect::<Vec<_>>());
    assert_eq!(watched_twice_from(&server, &mut watcher), [20, 1020]);
}

/// From which revisions a watch was asked for, when that has happened twice.
fn watched_twice_from(server: &ScriptedGrpc, watcher: &mut Watcher) -> Vec<u64> {
    let from = |call: &_| if let Some(Asked::Watch(from)) = asked(call) { Some(from) } else { None };
    let calls = || server.calls().iter().filter_map(from).take(2).collect::<Vec<_>>();
    wait_until("it is watched again", || {
        drop(watcher.next().timeout(ms(50)).wait());
        calls().len() == 2
    });
    calls()
}

// Behind a balancer, or a NAT that has forgotten the connection: a check over another one reports no problem.
#[test]
fn a_watch_leaves_a_connection_with_nobody_at_its_end_though_others_to_the_same_endpoint_are_answered() {
    let mut answer = script(|asked| match asked {
        Asked::Watch(from) => Brings(from - 1, vec![from]),
        _ => Answers,
    });
    let mut mute = None;
    let server = ScriptedGrpc::by(move |call| {
        if mute == Some(call.connection) {
            return GrpcReply::silence();
        }
        if matches!(asked(call), Some(Asked::Watch(_))) {
            mute.get_or_insert(call.connection);
        }
        answer(call)
    });
    let mut watcher = watch(&V3.client(&[server.endpoint()]), &after(19).idle_timeout(ms(400)));
    assert_eq!(indexes(&mut watcher, 2), [20, 21]);
    let calls = server.calls();
    let watched = calls.iter().find(|call| matches!(asked(call), Some(Asked::Watch(_)))).expect("a watch").connection;
    assert!(calls.iter().any(|call| call.connection == watched && !is_on_a_watch_stream(call)), "asked over that one");
}

// etcd's grpc-proxy gives watches ids of its own. This one answers the later of two first, and a single one when it is asked for
// something else.
#[test]
fn watches_that_begin_together_hear_of_their_own_keys_from_a_server_that_answers_in_any_order() {
    let mut answer = script(|_| Answers);
    let (mut held, mut ids) = (None, 0..);
    let server = ScriptedGrpc::by(move |call| {
        let mut begins = |call: &_| begins_as(ids.next().expect("an id"), call);
        let is_watch = is_on_a_watch_stream(call) && wanted_key(call).is_some();
        if is_watch && call.earlier > 0 && held.is_none() {
            held = Some(call.clone());
            return GrpcReply::silence();
        }
        let reply = if is_watch { begins(call) } else { answer(call) };
        let held = held.take().map(|held| begins(&held).frames(held.stream).concat()).unwrap_or_default();
        GrpcReply::raw([reply.frames(call.stream).concat(), held].concat())
    });
    let client = V3.client(&[server.endpoint()]);
    let options = after(19).idle_timeout(ms(400));
    // Each begins when a thread waits for it.
    std::thread::scope(|scope| {
        for key in ["/a", "/b", "/c"] {
            let mut watcher = client.keys().watch_with(key, &options).expect("a watcher");
            scope.spawn(move || assert_eq!(next(&mut watcher).node().expect("a node").key(), key.as_bytes()));
        }
    });
}

/// Refuses watches without a reason, as etcd does until 3.4.21 and 3.5.5, from clients without this token, and those of `/secret`.
fn tight_lipped(known: &'static str) -> ScriptedGrpc {
    let (mut answer, mut logins) = (script(|_| Answers), 0);
    ScriptedGrpc::by(move |call| {
        if call.method == AUTHENTICATE {
            logins += 1;
            return token(&format!("t{logins}"));
        }
        let is_known = call.header("token") == Some(known);
        match is_on_a_watch_stream(call) {
            true if wanted_key(call).is_some_and(|key| !is_known || key.starts_with(b"/secret")) => {
                refuses_by_name(call)
            }
            false if !is_known => GrpcReply::refusal(UNAUTHENTICATED, "etcdserver: invalid auth token"),
            false if call.message().windows(7).any(|text| text == b"/secret") => {
                GrpcReply::refusal(PERMISSION_DENIED, "etcdserver: permission denied")
            }
            _ => answer(call),
        }
    })
}

#[test]
fn a_program_that_only_watches_logs_in_again_where_a_refusal_does_not_tell_why() {
    let server = tight_lipped("t2");
    let client = V3.client_with(&[server.endpoint()], |config| config.credentials("bob", "hush"));
    assert_eq!(indexes(&mut watch(&client, &after(19)), 1), [20]);
    assert_eq!(logins(&server), 2);
}

#[test]
fn a_watch_without_the_rights_is_told_so_and_costs_the_others_neither_their_stream_nor_their_login() {
    let server = tight_lipped("t1");
    let client = V3.client_with(&[server.endpoint()], |config| config.credentials("bob", "hush"));
    let mut allowed = watch(&client, &after(19));
    assert_eq!(indexes(&mut allowed, 1), [20]);
    let mut refused = client.keys().watch_with("/secret", &after(19)).expect("a watcher");
    assert_eq!(fails(&mut refused).api_code(), Some(ApiCode::UNAUTHORIZED));
    let calls = server.calls();
    let streams = calls.iter().filter(|call| is_on_a_watch_stream(call) && call.earlier == 0).count();
    assert_eq!((logins(&server), streams), (1, 1));
    // A user with permissions for only these keys may ask for nothing else, and 0 would be the id of a watch.
    let keys: Vec<_> = calls.iter().filter(|call| is_on_a_watch_stream(call)).filter_map(wanted_key).collect();
    assert!(keys.iter().all(|key| key.starts_with(b"/")), "{keys:?}");
}

// A program that remembers the index of the first one, and is started again, would never hear of the second.
#[test]
fn of_the_events_of_one_transaction_all_but_the_last_say_that_more_with_their_index_follow() {
    let mut answer = script(|_| Answers);
    let server = ScriptedGrpc::by(move |call| match asked(call) {
        Some(Asked::Watch(_)) => brings_together(call, 20, &["/k/1", "/other", "/k/2"]),
        _ => answer(call),
    });
    let mut watcher = watch(&V3.client(&[server.endpoint()]), &after(19).recursive(true));
    let events = [(); 2].map(|()| next(&mut watcher));
    let told = events.each_ref().map(|event| (event.node().expect("a node").key(), event.more_follow()));
    assert_eq!(told, [(&b"/k/1"[..], true), (b"/k/2", false)]);
    let json = events.map(|event| event.to_json().expect("JSON"));
    assert!(json[0].contains("\"moreFollow\":true") && !json[1].contains("moreFollow"));
}
