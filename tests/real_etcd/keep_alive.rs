//! `Keys::keep_alive`, over each protocol that the server speaks. `tests/scripted/keep_alive.rs` has the failures.

use std::thread;
use std::time::Duration;

use etcd_client::{ApiCode, Client, Context, ErrorKind, Outcome, Pending, Protocol};
use etcd_test_clients::{PATIENT, config, ms};
use etcd_test_support::{holds_unless_stalled, wait_until};

use crate::space::{PlainNode, Space, server};

const HOUR: Duration = Duration::from_secs(3600);

fn on_each_protocol(test: fn(&Client, &str)) {
    thread::scope(|scope| {
        for protocol in [Protocol::Auto, Protocol::V3] {
            let client = Client::new(config(&[server().endpoint()]).request_timeout(PATIENT).protocol(protocol))
                .expect("a client");
            scope.spawn(move || test(&client, &Space::new().key("alive")));
        }
    });
}

fn node(client: &Client, key: &str) -> PlainNode {
    client.keys().get(key).wait().expect("the key").node().expect("a node").into()
}

/// Starts a keep-alive of a key without a TTL, and waits for its first refresh.
fn kept_alive(client: &Client, key: &str, prev_value: &str, context: &Context) -> Pending<()> {
    let running = client.keys().keep_alive(key, prev_value, HOUR).context(context).start();
    wait_until("the key has a TTL", || node(client, key).ttl > Some(3000));
    running
}

#[test]
fn the_key_outlives_its_ttl_and_expires_after_the_call() {
    on_each_protocol(|client, key| {
        // A stall of the machine rightly ends the call.
        holds_unless_stalled("the key lives for longer than its TTL", Duration::from_millis(500), || {
            client.keys().set(key, "mine").wait().expect("set");
            let keeping = client.keys().keep_alive(key, "mine", ms(2000));
            let end = keeping.timeout(ms(3000)).wait().expect_err("the deadline");
            (end.kind(), end.outcome()) == (ErrorKind::DeadlineExceeded, Outcome::Applied)
                && client.keys().get(key).wait().is_ok()
        });
        wait_until("the key expires", || {
            client.keys().get(key).wait().is_err_and(|end| end.api_code() == Some(ApiCode::KEY_NOT_FOUND))
        });
    });
}

#[test]
fn the_value_stays_and_cancellation_ends_the_call() {
    on_each_protocol(|client, key| {
        for prev_value in ["", "mine"] {
            let key = &format!("{key}-{prev_value}");
            client.keys().set(key, "mine").wait().expect("set");
            let context = Context::with_timeout(PATIENT);
            let running = kept_alive(client, key, prev_value, &context);
            context.cancel();
            assert_eq!(running.wait().expect_err("cancelled").kind(), ErrorKind::Canceled);
            assert_eq!(node(client, key).value, "mine");
        }
    });
}

#[test]
fn a_missing_key_is_not_created_and_another_value_is_not_refreshed() {
    on_each_protocol(|client, key| {
        let end = client.keys().keep_alive(key, "", HOUR).timeout(PATIENT).wait().expect_err("no key");
        assert_eq!(
            (end.kind(), end.api_code(), end.outcome()),
            (ErrorKind::Api, Some(ApiCode::KEY_NOT_FOUND), Outcome::NotApplied)
        );
        client.keys().create(key, "theirs").wait().expect("create");
        let end = client.keys().keep_alive(key, "mine", HOUR).timeout(PATIENT).wait().expect_err("another value");
        assert_eq!(end.api_code(), Some(ApiCode::COMPARE_FAILED));
        assert_eq!(node(client, key).ttl, None);
    });
}

#[test]
fn many_keep_alives_do_not_block_other_calls_and_end_with_the_client() {
    on_each_protocol(|client, dir| {
        let keys: Vec<_> = (0..80).map(|number| format!("{dir}/{number}")).collect();
        keys.iter().for_each(|key| drop(client.keys().set(key, "mine").wait().expect("set")));
        let running: Vec<_> = keys.iter().map(|key| client.keys().keep_alive(key, "", HOUR).start()).collect();
        wait_until("all keys have a TTL", || node(client, dir).children.iter().all(|child| child.ttl > Some(0)));
        client.keys().set(&keys[0], "next").start().wait().expect("another call");
        client.close(ms(30_000)).expect("close");
        for call in running {
            assert_eq!(call.wait().expect_err("closed").kind(), ErrorKind::Closed);
        }
    });
}
