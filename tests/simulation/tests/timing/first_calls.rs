//! The first call of a new client: with a silent or stray member among its endpoints, in an outage, and on a long link.

use std::time::Duration;

use etcd_test_harness::capi::client::config::ETCD_PROTOCOL_AUTO;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Context, KvGet};
use etcd_test_simulation::etcd::Treatment::ServeAfter;
use etcd_test_simulation::machine::now;
use etcd_test_simulation::network::{Condition, Host};
use etcd_test_simulation::world::{Setup, World, simulate, sleep};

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
fn the_keys_api_passes_a_silent_member_too_but_waits_for_its_word_on_v2() {
    // A quorum read follows the vote, whose majority makes that word needless.
    for (quorum_reads, expected) in [(false, ms(250 + 1000)), (true, ms(250))] {
        on_cluster(move |world| {
            Outage::Frozen.strike(world, 1);
            let client = client_with(world, &[1, 2, 0], |config| detecting(config).quorum_reads(quorum_reads));
            assert_eq!(get(&client, 30_000).expect("a get").value(), "v");
            assert_eq!(now(), expected);
        });
    }
}

#[test]
fn a_long_link_is_not_taken_for_silence() {
    on_cluster(|world| {
        let _far = Condition::Delay { host: CLIENT, each_way: ms(200) }.impose();
        get(&client_of(world, &[1, 2, 0]), 30_000).expect("a get");
        assert_eq!(asked_for(world, Read), [(ms(1000), 1)]);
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
fn a_write_fails_once_if_the_client_has_read_from_a_stray_member_that_was_alone() {
    on_cluster(|world| {
        let client = client_that_met_only_a_stray(world, |client| {
            assert_eq!(client.kv().get("/k").expect("a get").kvs.len(), 0)
        });
        let failure = client.kv().put("/k", "default").expect_err("it may depend on that read");
        assert_eq!((failure.status, failure.outcome), (ETCD_ERR_INVALID_RESPONSE, ETCD_NOT_APPLIED), "{failure:?}");
        assert_eq!((asked_for(world, Write), client.get("/k").expect("a get").value()), (vec![], "v"));
        client.kv().put("/k", "new").expect("a put");
    });
}

#[test]
fn it_fails_also_if_a_watch_has_found_the_real_cluster_before_it() {
    on_cluster(|world| {
        let client = client_that_met_only_a_stray(world, |client| drop(client.kv().get("/k").expect("a get")));
        client.kv().watch("k", &Default::default()).expect("a watcher").ready().expect("ready");
        sleep(ms(1000));
        assert_eq!(
            client.kv().put("/k", "default").expect_err("it may depend on the get").status,
            ETCD_ERR_INVALID_RESPONSE
        );
        client.kv().put("/k", "new").expect("a put");
    });
}

#[test]
fn it_fails_also_if_it_finds_the_real_cluster_only_by_failing_over() {
    on_cluster(|world| {
        let client = client_that_met_only_a_stray(world, |client| {
            client.kv().get("/k").expect("a get");
            client.kv().watch("k", &Default::default()).expect("a watcher").ready().expect("ready");
        });
        Outage::Down.strike(world, 1);
        assert_eq!(
            client.kv().put("/k", "default").expect_err("it may depend on the get").status,
            ETCD_ERR_INVALID_RESPONSE
        );
        assert_eq!(client.get("/k").expect("a get").value(), "v");
    });
}

#[test]
fn it_fails_also_if_it_has_many_keys() {
    on_cluster(|world| {
        let client = client_that_met_only_a_stray(world, |client| drop(client.kv().get("/k").expect("a get")));
        let failure = client
            .kv()
            .put_many(&["/k", "/l"], &["default"; 2], &Default::default())
            .expect_err("it may depend on the get");
        assert_eq!((failure.status, asked_for(world, Write)), (ETCD_ERR_INVALID_RESPONSE, vec![]));
    });
}

#[test]
fn it_succeeds_if_the_stray_member_has_given_no_keys() {
    on_cluster(|world| {
        let client =
            client_that_met_only_a_stray(world, |client| drop(client.members_list(None).expect("the members")));
        client.kv().put("/k", "new").expect("a put");
        assert_eq!(client_of(world, &[0]).get("/k").expect("a get").value(), "new");
    });
}

#[test]
fn it_succeeds_if_the_stray_member_was_only_asked_for_its_protocol() {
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

#[test]
fn it_succeeds_if_the_endpoints_were_replaced_during_the_read() {
    on_cluster(|world| {
        let client = client_that_met_only_a_stray(world, |client| drop(client.kv().get("/k").expect("a get")));
        treat_at(world, &[1], Read, ServeAfter(ms(100)));
        let read = client.kv().get_async("/k", &Default::default());
        sleep(ms(50));
        client.set_endpoints(&[0, 2].map(|member| world.endpoints[member].clone())).expect("new endpoints");
        assert_eq!(read.finish_kv().expect("a get").kvs.len(), 0);
        assert_eq!(client.get("/k").expect("a get").value(), "v");
        client.kv().put("/k", "new").expect("a put");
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
fn neither_a_distant_member_nor_one_that_waits_for_the_vote_has_failed() {
    let troubles: [fn(&World); 2] = [
        |_| _ = Condition::Delay { host: Host::Member(1), each_way: ms(100) }.impose(),
        |world| Outage::Frozen.strike(world, 2),
    ];
    for trouble in troubles {
        on_cluster(move |world| {
            trouble(world);
            let (client, take_lines) = logging_client_of(world, &[1, 2]);
            get(&client, 800).expect("a get");
            assert_eq!(take_lines(), [""; 0]);
        });
    }
}

#[test]
fn the_vote_costs_a_read_no_round_trip_and_waits_only_for_a_member_that_could_change_it() {
    for (members, outage, wait) in
        [(&[0, 1, 2][..], Outage::Frozen, 0), (&[0, 2], Outage::Down, 0), (&[0, 2], Outage::Frozen, 300)]
    {
        on_cluster(move |world| {
            outage.strike(world, 2);
            let _far = Condition::Delay { host: CLIENT, each_way: ms(5) }.impose();
            get(&client_of(world, members), 30_000).expect("a get");
            assert_eq!(now(), ms(wait.max(30)), "{members:?}, {outage:?}");
        });
    }
}

#[test]
fn the_keys_api_starts_on_v3_in_six_round_trips_and_one_more_each_for_a_write_and_for_several_endpoints() {
    let set: fn(&Client) = |client| drop(client.set("/new", "v").expect("a set"));
    let reads: [fn(&Client); 2] = [
        |client| drop(client.get("/k").expect("a get")),
        |client| assert_eq!(client.get("/missing").expect_err("no key").api_code, 100),
    ];
    let reads = reads.into_iter().flat_map(|read| [(read, &[0][..], 6), (read, &[0, 1, 2], 7)]);
    for (call, members, round_trips) in reads.chain([(set, &[0][..], 7), (set, &[0, 1, 2], 8)]) {
        on_cluster(move |world| {
            // With 50 ms, the answers would come at the very instant at which the vote gives them up.
            let each_way = ms(49);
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
