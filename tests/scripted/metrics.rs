//! A client's counters and their text.

use std::time::{Duration, Instant};

use etcd_client::{Client, Config, ErrorKind};
use etcd_test_clients::{client_over_v2, metric, ms};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::{refused_endpoint, wait_until};

use crate::member::Does::*;
use crate::member::Protocol;

fn counts(client: &Client) -> [f64; 4] {
    ["calls_total", "attempts_total", "failovers_total", "failed_calls_total"].map(|name| metric(client, name))
}

#[on_both_protocols]
fn calls_attempts_and_failovers_are_counted(protocol: Protocol) {
    let (dead, member, started) = (refused_endpoint(), protocol.member(Answers), Instant::now());
    let client = protocol
        .client_with(&[dead.endpoint(), member.endpoint()], |config: Config| config.request_timeout(Duration::ZERO));
    assert_eq!(counts(&client), [0.0; 4]);
    client.keys().get("/k").wait().expect("an answer");
    client.keys().get("/k").start().wait().expect("an answer");
    assert_eq!(counts(&client), [2.0, 3.0, 1.0, 0.0]);
    assert!(metric(&client, "connections_total") >= 1.0);
    client.set_endpoints([dead.endpoint()]).expect("set");
    client.keys().get("/k").wait().expect_err("no answer");
    client.close(ms(30_000)).expect("closed");
    assert_eq!(counts(&client), [3.0, 4.0, 1.0, 1.0]);
    let seconds = metric(&client, "call_duration_seconds_sum");
    assert!(0.0 < seconds && seconds < started.elapsed().as_secs_f64(), "{seconds}");
}

#[on_both_protocols]
fn a_broken_watch_counts_as_a_reconnect(protocol: Protocol) {
    let member = protocol.member_in_turn([BringsAndResets(7, vec![8]), Brings(8, vec![9])]);
    let client = protocol.client_of([&member]);
    let mut watcher = client.keys().watch("/k").expect("a watcher");
    wait_until("the reconnect is counted", || {
        let _ = watcher.next().timeout(ms(10)).wait();
        metric(&client, "watch_reconnects_total") >= 1.0
    });
}

#[test]
fn every_sample_has_the_prefix_and_a_type() {
    let client = client_over_v2(&refused_endpoint().endpoint());
    let (page, mut family) = (client.metrics("app_2").expect("metrics"), "none");
    for line in page.split_inclusive('\n') {
        match line.split(' ').collect::<Vec<_>>()[..] {
            ["#", "HELP", _, _, ..] => {}
            ["#", "TYPE", name, "counter\n" | "histogram\n"] if name.starts_with("app_2_") => family = name,
            [name, "0\n"] if name.starts_with(family) => {}
            _ => panic!("{line}"),
        }
    }
    for prefix in ["", "2a", "a-b", "a\n", &"a".repeat(201)] {
        assert_eq!(client.metrics(prefix).expect_err(prefix).kind(), ErrorKind::InvalidArgument);
    }
}
