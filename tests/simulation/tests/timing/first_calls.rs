//! The first call of a new client: with a silent or stray member among its endpoints, in an outage, and on a long link.

use std::time::Duration;

use etcd_test_harness::capi::client::config::{ETCD_PROTOCOL_AUTO, ETCD_PROTOCOL_V2, ETCD_PROTOCOL_V3};
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Context, KvGet};
use etcd_test_simulation::etcd::Version;
use etcd_test_simulation::machine::now;
use etcd_test_simulation::network::{Condition, Host};
use etcd_test_simulation::world::{Setup, World, simulate};

use crate::fixture::Asked::*;
use crate::fixture::*;
use crate::log::logging_client_of;
use crate::servers::make_stray;

type Call = fn(&Client, Option<&Context>);

fn detecting(config: Config) -> Config {
    config.protocol(ETCD_PROTOCOL_AUTO)
}

fn cluster_id(world: &World) -> u64 {
    let hexadecimal = as_other_client(world, |other| other.set("/k", "v").expect("a set").cluster_id);
    u64::from_str_radix(&hexadecimal, 16).expect("an id")
}

#[test]
fn a_silent_member_holds_it_up_only_briefly() {
    let calls: [Call; 3] = [
        |client, context| drop(client.kv_with(context).get("k").expect("a get")),
        |client, context| drop(client.kv_with(context).put("k", "v").expect("a put")),
        |client, _| client.kv().watch("k", &Default::default()).expect("a watcher").ready().map(drop).expect("ready"),
    ];
    for (call, outage) in calls.into_iter().flat_map(|call| [(call, Outage::Frozen), (call, Outage::Unreachable)]) {
        for (has_deadline, has_users, is_named) in [(true, false, false), (false, true, false), (false, false, true)] {
            simulate(Setup { has_users, ..Setup::default() }, move |world| {
                let id = cluster_id(world);
                outage.strike(world, 1);
                let client =
                    client_with(world, &[1, 2, 0], |config| if is_named { config.cluster_id(id) } else { config });
                let (_, took) = timed(|| call(&client, (!has_deadline).then(Context::new).as_ref()));
                assert!(took <= ms(400), "{took:?}: {outage:?}, {has_deadline}, {has_users}, {is_named}");
                assert!(asked_for(world, Write).len() <= 1);
                assert_eq!(timed(|| call(&client, None)).1, Duration::ZERO);
            });
        }
    }
}

#[test]
fn the_keys_api_passes_a_silent_member_too() {
    on_cluster(|world| {
        Outage::Frozen.strike(world, 1);
        assert_eq!(get(&client_with(world, &[1, 2, 0], detecting), 30_000).expect("a get").value(), "v");
        assert_eq!(now(), ms(250));
    });
}

#[test]
fn a_long_link_is_not_taken_for_silence() {
    on_cluster(|world| {
        let _far = Condition::Delay { host: CLIENT, each_way: ms(200) }.impose();
        get(&client_of(world, &[1, 2, 0]), 30_000).expect("a get");
        assert_eq!(asked_for(world, Read), [(ms(1400), 1)]);
    });
}

#[test]
fn a_stray_member_answers_no_read() {
    let reads: [fn(&Client) -> usize; 3] = [
        |client| client.kv().get("/k").expect("a get").kvs.len(),
        |client| client.kv().scan("/", &KvGet::prefix(), 0).expect("a scan").page().kvs.len(),
        |client| usize::from(client.get("/k").is_ok()),
    ];
    for read in reads {
        on_cluster(move |world| {
            make_stray(world, 1);
            let _farther =
                [0, 2].map(|member| Condition::Delay { host: Host::Member(member), each_way: ms(20) }.impose());
            assert!(read(&client_of(world, &[1, 2, 0])) > 0);
        });
    }
}

#[test]
fn a_stray_member_that_alone_answers_gets_no_call() {
    for (outage, took) in [(Outage::Down, ms(0)), (Outage::Unreachable, ms(1000)), (Outage::Frozen, ms(1000))] {
        for protocol in [ETCD_PROTOCOL_AUTO, ETCD_PROTOCOL_V3] {
            on_cluster(move |world| {
                make_stray(world, 1);
                [0, 2].into_iter().for_each(|member| outage.strike(world, member));
                let client = client_with(world, &[1, 2, 0], |config| config.protocol(protocol));
                let (failure, waited) = timed(|| client.set("/k", "default").expect_err("one of three"));
                assert_eq!((failure.status, failure.outcome, waited), (ETCD_ERR_CLUSTER, ETCD_NOT_APPLIED, took));
                assert!(failure.list.len() == 3 && failure.message.contains("which has one member"), "{failure:?}");
                client.kv().get("/k").expect_err("a read");
                client.try_lock(None, "job", "", 3000).expect_err("a lock");
                assert!(asked(world).iter().all(|(.., asked)| *asked == OverV2), "{:?}", asked(world));
            });
        }
    }
}

#[test]
fn a_stray_member_loses_at_any_distance() {
    for each_way in [75, 200, 600] {
        on_cluster(move |world| {
            make_stray(world, 1);
            let _far =
                [0, 2].map(|member| Condition::Delay { host: Host::Member(member), each_way: ms(each_way) }.impose());
            let client = client_with(world, &[1, 2, 0], detecting);
            let taken = (0..10)
                .map(|_| client.create("/k", "second").expect_err("it is taken"))
                .position(|failure| failure.api_code == 105);
            assert!(taken.is_some_and(|calls| calls == 0 || each_way > 75), "{taken:?} at {each_way}");
            assert!(asked_for(world, Write).iter().all(|(_, member)| *member != 1));
        });
    }
}

#[test]
fn a_short_header_timeout_does_not_shorten_the_wait_for_the_others() {
    on_cluster(|world| {
        make_stray(world, 1);
        let _far = Condition::Delay { host: Host::Member(0), each_way: ms(100) }.impose();
        let client = client_with(world, &[0, 1], |config| config.header_timeout_ms(300));
        client.kv().put("k", "v").expect("a put");
        assert!(asked_for(world, Write).iter().all(|(_, member)| *member == 0), "{:?}", asked(world));
    });
}

#[test]
fn a_client_that_keeps_to_v2_chooses_the_cluster_for_its_native_calls_too() {
    for members in [[0, 1, 2], [1, 2, 0], [2, 0, 1]] {
        simulate(Setup { version: Version::V3_5_5, ..Setup::default() }, move |world| {
            make_stray(world, 1);
            let client = client_with(world, &members, |config| config.protocol(ETCD_PROTOCOL_V2));
            assert_eq!(client.get("/k").expect_err("no member serves v2").statuses(), [ETCD_ERR_API_NOT_SERVED; 3]);
            client.kv().put("k", "v").expect("a put");
            assert!(asked_for(world, Write).iter().all(|(_, member)| *member != 1), "{:?}", asked(world));
        });
    }
}

#[test]
fn one_real_member_in_reach_is_enough_after_a_second() {
    on_cluster(|world| {
        [1, 2].into_iter().for_each(|member| Outage::Unreachable.strike(world, member));
        client_of(world, &[1, 2, 0]).kv().put("k", "v").expect("a put");
        assert_eq!(asked_for(world, Write), [(ms(1000), 0)]);
    });
}

#[test]
fn the_survey_outlasts_calls_that_are_shorter() {
    on_cluster(|world| {
        let _far = Condition::Delay { host: CLIENT, each_way: ms(50) }.impose();
        let client = client_with(world, &[0], detecting);
        let failure = get(&client, 150).expect_err("too short for the survey");
        assert_eq!((failure.status, failure.outcome), (ETCD_ERR_DEADLINE_EXCEEDED, ETCD_NOT_APPLIED));
        assert!((0..4).any(|_| get(&client, 150).is_ok()));
    });
}

#[test]
fn a_write_finds_the_real_cluster_after_a_stray_member_has_listed_itself() {
    on_cluster(|world| {
        let client =
            client_that_met_only_a_stray(world, |client| drop(client.members_list(None).expect("the members")));
        client.kv().put("/k", "new").expect("a put");
        assert_eq!(client_of(world, &[0]).get("/k").expect("a get").value(), "new");
    });
}

#[test]
fn it_does_so_also_if_the_protocol_is_open() {
    on_cluster(|world| {
        make_stray(world, 1);
        let client = client_with(world, &[1, 2, 0], detecting);
        let cuts = [0, 2].map(|member| Condition::OneWay { from: CLIENT, to: Host::Member(member) }.impose());
        client.members_list(None).expect("the members");
        cuts.into_iter().for_each(|cut| cut.lift());
        client.kv().put("/k", "new").expect("a put");
        assert_eq!(client_of(world, &[0]).get("/k").expect("a get").value(), "new");
    });
}

/// The other members are out of reach during its first call.
fn client_that_met_only_a_stray(world: &World, first_call: fn(&Client)) -> Client {
    make_stray(world, 1);
    let client = client_of(world, &[1, 2, 0]);
    let cuts = [0, 2].map(|member| Condition::OneWay { from: CLIENT, to: Host::Member(member) }.impose());
    first_call(&client);
    cuts.into_iter().for_each(|cut| cut.lift());
    client
}

#[test]
fn neither_a_distant_member_nor_a_silent_one_beside_a_majority_has_failed() {
    let troubles: [fn(&World); 2] = [
        |_| _ = Condition::Delay { host: Host::Member(1), each_way: ms(100) }.impose(),
        |world| Outage::Frozen.strike(world, 2),
    ];
    for trouble in troubles {
        on_cluster(move |world| {
            trouble(world);
            let (client, take_lines) = logging_client_of(world, &[1, 2, 0]);
            get(&client, 800).expect("a get");
            assert_eq!(take_lines(), [""; 0]);
        });
    }
}

#[test]
fn the_survey_costs_one_round_trip_and_waits_only_for_a_member_that_could_change_it() {
    for (members, outage, wait) in
        [(&[0, 1, 2][..], Outage::Frozen, 0), (&[0, 2], Outage::Down, 0), (&[0, 2], Outage::Frozen, 1000)]
    {
        on_cluster(move |world| {
            outage.strike(world, 2);
            let _far = Condition::Delay { host: CLIENT, each_way: ms(5) }.impose();
            get(&client_of(world, members), 30_000).expect("a get");
            assert_eq!(now(), ms(40 + wait), "{members:?}, {outage:?}");
        });
    }
}

#[test]
fn the_keys_api_starts_on_v3_in_six_round_trips_and_one_more_for_a_write() {
    let set: fn(&Client) = |client| drop(client.set("/new", "v").expect("a set"));
    let reads: [fn(&Client); 2] = [
        |client| drop(client.get("/k").expect("a get")),
        |client| assert_eq!(client.get("/missing").expect_err("no key").api_code, 100),
    ];
    let reads = reads.into_iter().flat_map(|read| [(read, &[0][..], 6), (read, &[0, 1, 2], 6)]);
    for (call, members, round_trips) in reads.chain([(set, &[0][..], 7), (set, &[0, 1, 2], 7)]) {
        on_cluster(move |world| {
            let each_way = ms(50);
            let _far = Condition::Delay { host: CLIENT, each_way }.impose();
            call(&client_with(world, members, detecting));
            assert!(now() <= 2 * each_way * round_trips, "{:?} with {members:?}", now());
        });
    }
}

#[test]
fn an_outage_of_v3_is_not_reported_as_a_missing_v2() {
    simulate(Setup { has_users: true, ..Setup::default() }, |world| {
        [1, 2].into_iter().for_each(|member| Outage::Down.strike(world, member));
        let client = client_with(world, &[0, 1, 2], |config| detecting(config).header_timeout_ms(1000));
        let failure = client.set("/foo", "bar").expect_err("no quorum");
        assert_eq!((failure.status, failure.statuses().len()), (ETCD_ERR_CLUSTER, 3), "{failure:?}");
        assert!(!failure.message.contains("v2"), "{failure:?}");
    });
}
