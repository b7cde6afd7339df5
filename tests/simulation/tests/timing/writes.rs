//! A write that must not be sent twice is never hedged. Its member is checked halfway through its share instead.

use etcd_test_harness::capi::client::config::{ETCD_PROTOCOL_AUTO, ETCD_PROTOCOL_V2};
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Context, KvPut};
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::machine::now;
use etcd_test_simulation::world::sleep;

use crate::fixture::Asked::*;
use crate::fixture::*;

#[test]
fn a_write_is_given_up_at_the_end_of_the_share_of_a_dead_endpoint() {
    // Without a deadline a share is 5 seconds.
    for (timeout_ms, share) in [(Some(2000), ms(1000)), (None, ms(5000))] {
        on_cluster(move |world| {
            // The member dies after it has answered the read before the write.
            treat(world, |member, asked| if member == 0 && asked != QuorumCheck { Ignore } else { Serve });
            let client = client_of(world, &[0, 1]);
            let write = || update(&client, &timeout_ms.map_or_else(Context::new, Context::with_timeout_ms));
            let failure = write().expect_err("frozen");
            assert_eq!((now(), failure.status, failure.outcome), (share, ETCD_ERR_TIMEOUT, ETCD_MAYBE_APPLIED));
            assert!(failure.message.contains("given up"), "{failure:?}");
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
        update(&client_of(world, &[0, 1]), &Context::with_timeout_ms(2000)).expect("the slow answer counts");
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
    for (protocol, check) in [(ETCD_PROTOCOL_AUTO, AliveCheck), (ETCD_PROTOCOL_V2, OverV2)] {
        on_cluster(move |world| {
            treat_at(world, &[0], Write, Ignore);
            let client = client_with(world, &[0, 1], |config| config.protocol(protocol).request_timeout_ms(2000));
            let failure = client.kv().put("k", "v").expect_err("no response");
            assert_eq!(asked(world), [(ms(0), 0, Write), (ms(500), 0, check)]);
            assert_eq!((now(), failure.status), (ms(2000), ETCD_ERR_DEADLINE_EXCEEDED));
        });
    }
}

// On an open connection the request leaves before failover has begun, which then takes it over.
#[test]
fn a_slow_write_is_sent_once_and_counted_once() {
    on_cluster(|world| {
        treat_at(world, &[0], Write, ServeAfter(ms(3000)));
        let client = client_with(world, &[0], |config| config.request_timeout_ms(0));
        client.kv().get("k").expect("a connection");
        client.kv().put_async("k", "v", &KvPut::default()).finish_kv().expect("an answer");
        assert_eq!(asked(world), [(ms(0), 0, Read), (ms(0), 0, Write), (ms(2500), 0, AliveCheck)]);
        let names = ["calls_total", "attempts_total", "call_duration_seconds_sum"];
        assert_eq!(names.map(|name| client.metric(name)), [2.0, 2.0, 3.0]);
    });
}

// A check could not change anything, because the share of the last endpoint ends with the deadline.
#[test]
fn a_write_waits_for_the_last_endpoint_until_the_deadline() {
    on_cluster(|world| {
        Outage::Down.strike(world, 1);
        treat_at(world, &[2], Write, Ignore);
        let failure = update(&client_of(world, &[1, 2]), &Context::with_timeout_ms(800)).expect_err("frozen");
        assert_eq!((now(), failure.status, failure.outcome), (ms(800), ETCD_ERR_DEADLINE_EXCEEDED, ETCD_MAYBE_APPLIED));
        assert_eq!(failure.statuses(), [ETCD_ERR_CONNECT, ETCD_ERR_TIMEOUT]);
        assert_eq!(asked_for(world, Write), [(ms(0), 2)]);
    });
}

// A member answers nothing else while it defragments, so a check would fail.
#[test]
fn a_defragmentation_outlasts_timeouts_and_is_never_checked() {
    on_cluster(|world| {
        treat(world, |_, _| ServeAfter(ms(60_000)));
        let client = client_with(world, &[0], |config| config.request_timeout_ms(1).header_timeout_ms(1));
        client.maintenance().defragment(&world.endpoints[0]).expect("defragmented");
        let limited = client.maintenance_with(Some(&Context::with_timeout_ms(30_000))).defragment(&world.endpoints[0]);
        assert_eq!((now(), limited.expect_err("too slow").status), (ms(90_000), ETCD_ERR_DEADLINE_EXCEEDED));
        assert_eq!(asked(world), [(ms(0), 0, Defragment), (ms(60_000), 0, Defragment)]);
    });
}

#[test]
fn a_busy_client_takes_no_earlier_write_of_the_same_value_for_its_own() {
    for (pause_ms, is_in_doubt) in [(0, true), (50, false)] {
        on_cluster(move |world| {
            let client = client_of(world, &[0, 1]);
            client.set("/k", "old").expect("a set");
            write(world, "mine");
            write(world, "theirs");
            sleep(ms(pause_ms));
            treat_at(world, &[0], Write, Ignore);
            match client.set("/k", "mine") {
                Ok(_) => assert_eq!((is_in_doubt, client.get("/k").expect("a get").value()), (false, "mine")),
                Err(failure) => assert_eq!((is_in_doubt, failure.outcome), (true, ETCD_MAYBE_APPLIED)),
            }
        });
    }
}
