//! The first call of a new client: with a silent or stray member among its endpoints, in an outage, and on a long link.

use std::time::Duration;

use etcd_client::{ApiCode, Client, Config, Context, ErrorKind, Outcome, Protocol};
use etcd_test_clients::{ValueText, kinds};
use etcd_test_simulation::etcd::Version;
use etcd_test_simulation::machine::now;
use etcd_test_simulation::network::{Condition, Host};
use etcd_test_simulation::world::{Setup, World, simulate};

use crate::fixture::Asked::*;
use crate::fixture::*;
use crate::log::logging_client_of;
use crate::scans::next_page;
use crate::servers::make_stray;

type Call = fn(&Client, Option<&Context>);

fn detecting(config: Config) -> Config {
    config.protocol(Protocol::Auto)
}

fn cluster_id(world: &World) -> String {
    let response = as_other_client(world, |other| other.keys().set("/k", "v").wait().expect("a set"));
    response.cluster_id().expect("an id").to_owned()
}

#[test]
fn a_silent_member_holds_it_up_only_briefly() {
    let calls: [Call; 3] = [
        |client, context| drop(within(context, client.kv().get("k")).wait().expect("a get")),
        |client, context| drop(within(context, client.kv().put("k", "v")).wait().expect("a put")),
        |client, _| client.kv().watch("k").expect("a watcher").ready().wait().expect("ready"),
    ];
    for (call, outage) in calls.into_iter().flat_map(|call| [(call, Outage::Frozen), (call, Outage::Unreachable)]) {
        for (has_deadline, has_users, is_named) in [(true, false, false), (false, true, false), (false, false, true)] {
            simulate(Setup { has_users, ..Setup::default() }, move |world| {
                let id = cluster_id(world);
                outage.strike(world, 1);
                let client =
                    client_with(
                        world,
                        &[1, 2, 0],
                        |config| if is_named { config.set("cluster_id", &id) } else { config },
                    );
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
        assert_eq!(get(&client_with(world, &[1, 2, 0], detecting), 30_000).expect("a get").value_text(), "v");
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
        |client| client.kv().get("/k").wait().expect("a get").kvs.len(),
        |client| next_page(&mut client.kv().scan("/", &by_prefix()).expect("a scan")).kvs.len(),
        |client| usize::from(client.keys().get("/k").wait().is_ok()),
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
        for protocol in [Protocol::Auto, Protocol::V3] {
            on_cluster(move |world| {
                make_stray(world, 1);
                [0, 2].into_iter().for_each(|member| outage.strike(world, member));
                let client = client_with(world, &[1, 2, 0], |config| config.protocol(protocol));
                let (failure, waited) = timed(|| client.keys().set("/k", "default").wait().expect_err("one of three"));
                assert_eq!(
                    (failure.kind(), failure.outcome(), waited),
                    (ErrorKind::Cluster, Outcome::NotApplied, took)
                );
                assert!(
                    failure.list().len() == 3 && failure.to_string().contains("which has one member"),
                    "{failure:?}"
                );
                client.kv().get("/k").wait().expect_err("a read");
                client.lock_with("job", &lasting(ms(3000)).no_wait(true)).wait().expect_err("a lock");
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
                .map(|_| client.keys().create("/k", "second").wait().expect_err("it is taken"))
                .position(|failure| failure.api_code() == Some(ApiCode::NODE_EXIST));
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
        let client = client_with(world, &[0, 1], |config| config.set("header_timeout", "300ms"));
        client.kv().put("k", "v").wait().expect("a put");
        assert!(asked_for(world, Write).iter().all(|(_, member)| *member == 0), "{:?}", asked(world));
    });
}

#[test]
fn a_client_that_keeps_to_v2_chooses_the_cluster_for_its_native_calls_too() {
    for members in [[0, 1, 2], [1, 2, 0], [2, 0, 1]] {
        simulate(Setup { version: Version::V3_5_5, ..Setup::default() }, move |world| {
            make_stray(world, 1);
            let client = client_with(world, &members, |config| config.protocol(Protocol::V2));
            assert_eq!(
                kinds(&client.keys().get("/k").wait().expect_err("no member serves v2")),
                [ErrorKind::ApiNotServed; 3]
            );
            client.kv().put("k", "v").wait().expect("a put");
            assert!(asked_for(world, Write).iter().all(|(_, member)| *member != 1), "{:?}", asked(world));
        });
    }
}

#[test]
fn one_real_member_in_reach_is_enough_after_a_second() {
    on_cluster(|world| {
        [1, 2].into_iter().for_each(|member| Outage::Unreachable.strike(world, member));
        client_of(world, &[1, 2, 0]).kv().put("k", "v").wait().expect("a put");
        assert_eq!(asked_for(world, Write), [(ms(1000), 0)]);
    });
}

#[test]
fn the_survey_outlasts_calls_that_are_shorter() {
    on_cluster(|world| {
        let _far = Condition::Delay { host: CLIENT, each_way: ms(50) }.impose();
        let client = client_with(world, &[0], detecting);
        let failure = get(&client, 150).expect_err("too short for the survey");
        assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::DeadlineExceeded, Outcome::NotApplied));
        assert!((0..4).any(|_| get(&client, 150).is_ok()));
    });
}

#[test]
fn a_write_finds_the_real_cluster_after_a_stray_member_has_listed_itself() {
    on_cluster(|world| {
        let client =
            client_that_met_only_a_stray(world, |client| drop(client.members().list().wait().expect("the members")));
        client.kv().put("/k", "new").wait().expect("a put");
        assert_eq!(client_of(world, &[0]).keys().get("/k").wait().expect("a get").value_text(), "new");
    });
}

#[test]
fn it_does_so_also_if_the_protocol_is_open() {
    on_cluster(|world| {
        make_stray(world, 1);
        let client = client_with(world, &[1, 2, 0], detecting);
        let cuts = [0, 2].map(|member| Condition::OneWay { from: CLIENT, to: Host::Member(member) }.impose());
        client.members().list().wait().expect("the members");
        cuts.into_iter().for_each(|cut| cut.lift());
        client.kv().put("/k", "new").wait().expect("a put");
        assert_eq!(client_of(world, &[0]).keys().get("/k").wait().expect("a get").value_text(), "new");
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
    let set: fn(&Client) = |client| drop(client.keys().set("/new", "v").wait().expect("a set"));
    let reads: [fn(&Client); 2] = [
        |client| drop(client.keys().get("/k").wait().expect("a get")),
        |client| {
            assert_eq!(
                client.keys().get("/missing").wait().expect_err("no key").api_code(),
                Some(ApiCode::KEY_NOT_FOUND)
            )
        },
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
        let client = client_with(world, &[0, 1, 2], |config| detecting(config).set("header_timeout", "1s"));
        let failure = client.keys().set("/foo", "bar").wait().expect_err("no quorum");
        assert_eq!((failure.kind(), kinds(&failure).len()), (ErrorKind::Cluster, 3), "{failure:?}");
        assert!(!failure.to_string().contains("v2"), "{failure:?}");
    });
}
