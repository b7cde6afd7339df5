//! A write that must not be sent twice is never hedged. Its member is checked halfway through its share instead.

use std::time::Duration;

use etcd_client::{Context, ErrorKind, Outcome, Protocol};
use etcd_test_clients::{ValueText, kinds, metric};
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::machine::now;
use etcd_test_simulation::world::sleep;

use crate::fixture::Asked::*;
use crate::fixture::*;

#[test]
fn a_write_is_given_up_at_the_end_of_the_share_of_a_dead_endpoint() {
    // Without a deadline a share is 5 seconds.
    for (timeout, share) in [(Some(ms(2000)), ms(1000)), (None, ms(5000))] {
        on_cluster(move |world| {
            // The member dies after it has answered the read before the write.
            treat(world, |member, asked| if member == 0 && asked != QuorumCheck { Ignore } else { Serve });
            let client = client_of(world, &[0, 1]);
            let write = || update(&client, &timeout.map_or_else(Context::new, Context::with_timeout));
            let failure = write().expect_err("frozen");
            assert_eq!((now(), failure.kind(), failure.outcome()), (share, ErrorKind::Timeout, Outcome::MaybeApplied));
            assert!(failure.to_string().contains("given up"), "{failure:?}");
            write().expect("the other endpoint");
            assert_eq!(asked_for(world, Write), [(ms(0), 0), (share, 1)]);
            assert_eq!(asked_for(world, AliveCheck), [(share / 2, 0), (share * 3 / 4, 0)]);
        });
    }
}

#[test]
fn a_write_waits_beyond_its_share_for_an_endpoint_that_is_alive() {
    on_cluster(|world| {
        treat_at(world, &[0], Write, ServeAfter(ms(1999)));
        update(&client_of(world, &[0, 1]), &Context::with_timeout(ms(2000))).expect("the slow answer counts");
        assert_eq!(asked(world), [(ms(0), 0, QuorumCheck), (ms(0), 0, Write), (ms(500), 0, AliveCheck)]);
        assert_eq!(now(), ms(1999));
    });
}

#[test]
fn without_a_deadline_a_slow_endpoint_is_waited_for_and_checked_every_five_seconds() {
    on_cluster(|world| {
        treat_at(world, &[0], Write, ServeAfter(ms(20_000)));
        update(&client_of(world, &[0, 1]), &Context::new()).expect("the slow answer counts");
        assert_eq!(asked_for(world, AliveCheck), [2500, 7500, 12_500, 17_500].map(|at| (ms(at), 0)));
        assert_eq!((asked_for(world, Write), now()), (vec![(ms(0), 0)], ms(20_000)));
    });
}

#[test]
fn a_native_write_waits_for_a_slow_member_whatever_protocol_the_client_has() {
    for (protocol, check) in [(Protocol::Auto, AliveCheck), (Protocol::V2, OverV2)] {
        on_cluster(move |world| {
            treat_at(world, &[0], Write, Ignore);
            let client = client_with(world, &[0, 1], |config| config.protocol(protocol).request_timeout(ms(2000)));
            let failure = client.kv().put("k", "v").wait().expect_err("no response");
            assert_eq!(asked(world), [(ms(0), 0, Write), (ms(500), 0, check)]);
            assert_eq!((now(), failure.kind()), (ms(2000), ErrorKind::DeadlineExceeded));
        });
    }
}

// On an open connection the request leaves before failover has begun, which then takes it over.
#[test]
fn a_slow_write_is_sent_once_and_counted_once() {
    on_cluster(|world| {
        treat_at(world, &[0], Write, ServeAfter(ms(3000)));
        let client = client_with(world, &[0], |config| config.request_timeout(Duration::ZERO));
        client.kv().get("k").wait().expect("a connection");
        client.kv().put("k", "v").start().wait().expect("an answer");
        assert_eq!(asked(world), [(ms(0), 0, Read), (ms(0), 0, Write), (ms(2500), 0, AliveCheck)]);
        let names = ["calls_total", "attempts_total", "call_duration_seconds_sum"];
        assert_eq!(names.map(|name| metric(&client, name)), [2.0, 2.0, 3.0]);
    });
}

// A check could not change anything, because the share of the last endpoint ends with the deadline.
#[test]
fn a_write_waits_for_the_last_endpoint_until_the_deadline() {
    on_cluster(|world| {
        Outage::Down.strike(world, 1);
        treat_at(world, &[2], Write, Ignore);
        let failure = update(&client_of(world, &[1, 2]), &Context::with_timeout(ms(800))).expect_err("frozen");
        assert_eq!(
            (now(), failure.kind(), failure.outcome()),
            (ms(800), ErrorKind::DeadlineExceeded, Outcome::MaybeApplied)
        );
        assert_eq!(kinds(&failure), [ErrorKind::Connect, ErrorKind::Timeout]);
        assert_eq!(asked_for(world, Write), [(ms(0), 2)]);
    });
}

// A member answers nothing else while it defragments, so a check would fail.
#[test]
fn a_defragmentation_outlasts_timeouts_and_is_never_checked() {
    on_cluster(|world| {
        treat(world, |_, _| ServeAfter(ms(60_000)));
        let client = client_with(world, &[0], |config| config.request_timeout(ms(1)).set("header_timeout", "1ms"));
        client.maintenance().defragment(&world.endpoints[0]).wait().expect("defragmented");
        let limited = client.maintenance().defragment(&world.endpoints[0]).timeout(ms(30_000)).wait();
        assert_eq!((now(), limited.expect_err("too slow").kind()), (ms(90_000), ErrorKind::DeadlineExceeded));
        assert_eq!(asked(world), [(ms(0), 0, Defragment), (ms(60_000), 0, Defragment)]);
    });
}

#[test]
fn a_busy_client_takes_no_earlier_write_of_the_same_value_for_its_own() {
    for (pause_ms, is_in_doubt) in [(0, true), (50, false)] {
        on_cluster(move |world| {
            let client = client_of(world, &[0, 1]);
            client.keys().set("/k", "old").wait().expect("a set");
            write(world, "mine");
            write(world, "theirs");
            sleep(ms(pause_ms));
            treat_at(world, &[0], Write, Ignore);
            match client.keys().set("/k", "mine").wait() {
                Ok(_) => assert_eq!(
                    (is_in_doubt, client.keys().get("/k").wait().expect("a get").value_text()),
                    (false, "mine")
                ),
                Err(failure) => assert_eq!((is_in_doubt, failure.outcome()), (true, Outcome::MaybeApplied)),
            }
        });
    }
}
