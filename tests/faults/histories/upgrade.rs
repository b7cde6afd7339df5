//! Clusters that get a newer etcd while they are in use, one member after another.

use std::time::{Duration, Instant};

use etcd_client::keys::{GetOptions, Response};
use etcd_client::{ApiCode, Client, ErrorKind, Outcome, Protocol, Result};
use etcd_test_clients::{PATIENT, ValueText, client, client_of_all, config, starting_at_first};
use etcd_test_support::etcd_program::skips_without;
use etcd_test_support::relay::{Fault, Mode};
use etcd_test_support::{Api, EtcdCluster, EtcdServer, Relay, wait_until};

use crate::faults::Progress;
use crate::linearizable::{self, assert_in_order, assert_linearizable};
use crate::load_client::LoadClient;
use crate::schedule::Lasts;
use crate::settings::{REQUEST_TIMEOUT, Seed, elapsed, length};
use crate::watch_check::{self, assert_seen};
use crate::watchers::{Target, busy_key, quiet_key};
use crate::workload::Workload;

type Call = fn(&Client) -> Result<Response>;

const VERSIONS: [&str; 3] = ["3.5", "3.6", "3.7"];
/// After so many writes a member saves its whole state.
const SNAPSHOT: usize = 10;
/// How long a call may last beyond its timeout on a machine that is busy with all this.
const SLACK: Duration = Duration::from_secs(2);

fn upgrade(cluster: &EtcdCluster, progress: &Progress) {
    for version in &VERSIONS[1..] {
        for member in cluster.members() {
            progress.wait(Lasts::Writes(100), "before an upgrade");
            println!("{:.3} s: {} becomes {version}", elapsed(), member.name());
            member.upgrade(version);
            cluster.wait_healthy();
        }
        progress.wait(Lasts::Writes(100), "with all members upgraded");
        let cluster_version = || cluster[0].oracle().get("/version").json()["etcdcluster"].clone();
        wait_until("the cluster has the new version", || cluster_version() == format!("{version}.0"));
    }
}

fn upgrade_under_load() {
    let cluster = EtcdCluster::start_with(3, EtcdServer::builder().version(VERSIONS[0]));
    let (endpoints, dir) = (cluster.endpoints(), "/upgraded");
    let keys = [(dir.to_owned(), true), (busy_key(dir, 0), false), (quiet_key(dir, 1), false)];
    let targets = keys.map(|(key, recursive)| Target::new(key, recursive));
    let (calls, workload) = ("/calls", Workload::new("/calls", Seed::choose("upgrade")));
    let mut run = None;
    let writer = LoadClient::new(watch_check::config(&endpoints));
    let seeing = watch_check::during(&writer, watch_check::config, &endpoints, dir, &targets, |_| {
        let client = linearizable::client(&endpoints);
        run = Some(linearizable::during(&client, &workload, calls, |progress| upgrade(&cluster, progress)));
    });
    let run = run.expect("a run");
    assert_linearizable(&run.history);
    assert_in_order(calls, &run);
    assert_seen(&targets, &seeing);
    let lengths = run.history.operations().map(|call| Duration::from_nanos(call.end - call.start));
    let longest = lengths.max().expect("a call");
    assert!(longest < REQUEST_TIMEOUT + SLACK, "a call lasted {longest:?}");
}

#[test]
fn an_upgrade_from_3_5_to_3_7_loses_no_write_and_no_event_and_keeps_nobody_waiting() {
    if skips_without(&VERSIONS) {
        return;
    }
    let started = Instant::now();
    loop {
        upgrade_under_load();
        if started.elapsed() > length() {
            break;
        }
    }
}

#[test]
fn a_client_of_the_v2_store_is_told_that_it_is_gone_and_never_goes_over_to_the_other_store() {
    if skips_without(&["3.5", "3.6"]) {
        return;
    }
    let builder = EtcdServer::builder().version("3.5").enable_v2(true);
    let server = builder.extra_args([format!("--snapshot-count={SNAPSHOT}")]).start();
    let of_v2 = client(&server.endpoint());
    of_v2.keys().set("/a", "one").wait().expect("v2 is served");
    // etcd 3.6 does not start where keys of v2 are left, nor where its last snapshot is older than a write to them.
    of_v2.keys().delete("/a").wait().expect("deleted");
    let v3 = server.oracle().over(Api::V3);
    (0..3 * SNAPSHOT).for_each(|number| drop(v3.set("/of-v3", &number.to_string())));
    server.upgrade("3.6");
    let mut watcher = of_v2.keys().watch("/a").expect("a watcher");
    let failures = [
        of_v2.keys().get("/a").wait().expect_err("gone"),
        of_v2.keys().set("/a", "two").wait().expect_err("gone"),
        of_v2.keys().create_in_order("/queue", "two").wait().expect_err("gone"),
        of_v2.keys().delete("/a").wait().expect_err("gone"),
        of_v2.members().list().wait().expect_err("gone"),
        watcher.next().timeout(REQUEST_TIMEOUT).wait().expect_err("gone"),
    ];
    for failure in failures {
        let told = (failure.kind(), failure.outcome());
        assert_eq!(told, (ErrorKind::ApiNotServed, Outcome::NotApplied), "{failure:?}");
        assert!(failure.to_string().contains("etcd 3.6 removed it"), "{failure}");
    }
    assert_eq!(server.oracle().value("/a"), None, "nothing went to the store of v3");
    client(&server.endpoint()).keys().set("/a", "three").wait().expect("a new client finds v3");
    assert_eq!(server.oracle().value("/a").as_deref(), Some("three"));
}

/// With v2, even `/health` would be a quorum read there, so this asks over v3.
fn wait_for_quorum(member: &EtcdServer) {
    wait_until("the member has a quorum", || client(&member.endpoint()).kv().get("k").wait().is_ok());
}

/// Two members on 3.5 serve v2, and the last is on 3.6.
fn start_cluster_with_v2_beside_3_6() -> EtcdCluster {
    let cluster = EtcdCluster::start_with(3, EtcdServer::builder().version("3.5").enable_v2(false));
    cluster[2].upgrade("3.6");
    for member in &cluster.members()[..2] {
        member.start_again_with(&["--enable-v2=true"]);
        wait_for_quorum(member);
    }
    cluster
}

/// etcd 3.6 cannot apply a write or a quorum read over v2, and crashes at it again after each start.
#[test]
fn a_member_on_3_6_is_spared_the_v2_of_those_that_still_serve_it() {
    if skips_without(&VERSIONS[..2]) {
        return;
    }
    let cluster = start_cluster_with_v2_beside_3_6();
    let endpoints = cluster.endpoints();
    let set = |client: &Client| client.keys().set("/k", "v").wait();
    let calls: [Call; 3] = [
        set,
        |client| client.keys().get("/k").wait(),
        |client| client.keys().get_with("/k", &GetOptions::new().quorum(false)).wait(),
    ];
    for first in &endpoints {
        for call in calls {
            let client = starting_at_first(&config(&endpoints), first);
            assert_eq!(call(&client).expect("a call over v3").value_text(), "v");
            assert_eq!(client.protocol(), Protocol::V3);
        }
        for call in calls {
            let told = starting_at_first(&config(&endpoints).protocol(Protocol::V2), first);
            let failure = call(&told).expect_err("no v2");
            assert_eq!(
                (failure.kind(), failure.outcome()),
                (ErrorKind::ApiNotServed, Outcome::NotApplied),
                "{failure:?}"
            );
            assert!(failure.to_string().contains("would crash"), "{failure:?}");
        }
        // Before the get, these check the member's quorum.
        let careful = config(&endpoints).set("quorum_reads", "false").set("refuse_isolated", "true");
        assert_eq!(
            starting_at_first(&careful, first).keys().get("/k").wait().expect("a get over v3").value_text(),
            "v"
        );

        let asked_by_url = client_of_all(&endpoints);
        for member in [first].into_iter().chain(&endpoints) {
            assert!(asked_by_url.health(Some(member)).wait().expect("the health"));
        }
        assert!(starting_at_first(&config(&endpoints), first).health(None).wait().expect("the health"));
        let told = starting_at_first(&careful.protocol(Protocol::V2), first);
        assert!(told.health(Some(&endpoints[0])).wait().expect("the health"));
        assert!(told.health(Some(&endpoints[2])).wait().expect("the health"));
    }
    wait_for_quorum(&cluster[2]);
}

fn start_frozen_server() -> EtcdServer {
    let server = EtcdServer::start();
    server.stop_process();
    server
}

#[test]
fn a_member_on_3_6_is_also_spared_beside_a_stray_member_and_a_frozen_one() {
    if skips_without(&VERSIONS[..2]) {
        return;
    }
    let cluster = start_cluster_with_v2_beside_3_6();
    let stray = EtcdServer::start();
    let frozen = start_frozen_server();
    let endpoints = [cluster[0].endpoint(), cluster[2].endpoint(), stray.endpoint(), frozen.endpoint()];
    let patient = config(&endpoints).request_timeout(PATIENT);
    let keeping_to_v2 = || starting_at_first(&patient.clone().protocol(Protocol::V2), &endpoints[0]);

    let quorum = GetOptions::new().quorum(true);
    let failures = [
        keeping_to_v2().keys().set("/k", "v").wait().expect_err("no write over v2"),
        keeping_to_v2().keys().get_with("/k", &quorum).wait().expect_err("no quorum read over v2"),
    ];
    for failure in failures {
        assert!(failure.to_string().contains("would crash"), "{failure:?}");
    }
    assert!(keeping_to_v2().health(Some(&endpoints[0])).wait().expect("the health"));
    let choosing = starting_at_first(&patient, &endpoints[2]);
    choosing.keys().set("/k", "v").wait().expect("a set in the only cluster of several members");
    assert_eq!(cluster[0].oracle().over(Api::V3).value("/k").as_deref(), Some("v"));
    wait_for_quorum(&cluster[2]);
}

/// The frozen member gives its cluster the majority when it wakes.
#[test]
fn a_member_on_3_6_in_another_cluster_does_not_turn_a_client_to_v3() {
    if skips_without(&VERSIONS[..2]) {
        return;
    }
    let other = start_cluster_with_v2_beside_3_6();
    let own = EtcdCluster::start(3);
    let endpoints = [own[0].endpoint(), own[1].endpoint(), other[0].endpoint(), other[2].endpoint(), own[2].endpoint()];
    let client = starting_at_first(&config(&endpoints).request_timeout(Duration::from_secs(2)), &endpoints[2]);
    own[2].stop_process();
    let _may_fail = client.keys().set("/k", "early").wait();
    assert_ne!(client.protocol(), Protocol::V3);

    own[2].continue_process();
    wait_until("a set succeeds", || client.keys().set("/k", "late").wait().is_ok());
    assert_eq!(own[0].oracle().over(Api::V2).value("/k").as_deref(), Some("late"));
    wait_for_quorum(&other[2]);
}

/// All members are on 3.5, and only the last serves v2.
fn start_cluster_with_v2_at_one_member() -> EtcdCluster {
    let cluster = EtcdCluster::start_with(3, EtcdServer::builder().version("3.5").enable_v2(false));
    cluster[2].start_again_with(&["--enable-v2=true"]);
    wait_for_quorum(&cluster[2]);
    cluster
}

#[test]
fn a_stray_member_on_3_6_does_not_turn_a_client_from_the_only_member_with_v2() {
    if skips_without(&VERSIONS[..2]) {
        return;
    }
    let cluster = start_cluster_with_v2_at_one_member();
    let with_v2 = Relay::to(cluster[2].endpoint());
    let stray = EtcdServer::builder().version("3.6").start();
    let endpoints = [with_v2.endpoint(), cluster[0].endpoint(), stray.endpoint()];
    let client = starting_at_first(&config(&endpoints), &endpoints[2]);
    with_v2.break_next("POST /v2/keys", Fault::CutResponse(0));
    client.keys().create_in_order("/queue", "lost").wait().expect_err("no response");
    cluster[2].kill();
    let failure = client.keys().set("/k", "v").wait().expect_err("the keys are in the v2 store");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::ApiNotServed, Outcome::NotApplied), "{failure:?}");
    assert_eq!(client.protocol(), Protocol::V2);
}

#[test]
fn a_member_that_is_down_does_not_keep_a_new_client_from_v3() {
    if skips_without(&VERSIONS[..2]) {
        return;
    }
    let cluster = start_cluster_with_v2_at_one_member();
    let endpoints = cluster.endpoints();
    let client = starting_at_first(&config(&endpoints), &endpoints[2]);
    cluster[2].kill();
    wait_for_quorum(&cluster[0]);
    client.keys().set("/k", "v").wait().expect("no member serves v2");
    assert_eq!(client.protocol(), Protocol::V3);
}

#[test]
fn a_stray_member_does_not_hide_the_v2_store_of_an_endpoint_that_has_failed_once() {
    if skips_without(&VERSIONS[1..2]) {
        return;
    }
    let own = EtcdServer::builder().enable_v2(true).start();
    let written = client(&own.endpoint()).keys().set("/leader", "one").wait().expect("a set over v2");
    let id = written.cluster_id().expect("an id");
    let stray = EtcdServer::builder().version("3.6").start();
    let relay = Relay::to(own.endpoint());
    let endpoints = [stray.endpoint(), relay.endpoint()];
    let client = starting_at_first(&config(&endpoints).set("cluster_id", id), &endpoints[0]);
    relay.break_next("GET /v2/members", Fault::CutResponse(0));
    client.keys().create("/leader", "two").wait().expect_err("there is a leader");
    assert_ne!(client.protocol(), Protocol::V3);
    assert_eq!(
        client.keys().create("/leader", "two").wait().expect_err("there is a leader").api_code(),
        Some(ApiCode::NODE_EXIST)
    );
}

#[test]
fn a_stray_member_on_3_6_does_not_hide_the_v2_store_of_a_member_that_is_no_endpoint() {
    if skips_without(&VERSIONS[..2]) {
        return;
    }
    let cluster = start_cluster_with_v2_at_one_member();
    client(&cluster[2].endpoint()).keys().set("/k", "of v2").wait().expect("a set over v2");
    let stray = EtcdServer::builder().version("3.6").start();
    let endpoints = [stray.endpoint(), cluster[0].endpoint(), cluster[1].endpoint()];
    let calls: [Call; 2] = [|client| client.keys().get("/k").wait(), |client| client.keys().set("/k", "v").wait()];
    for first in &endpoints {
        for call in calls {
            let client = starting_at_first(&config(&endpoints), first);
            let failure = call(&client).expect_err("the keys are in the v2 store");
            assert!(failure.to_string().contains("serves a v2 store that is in use"), "{failure:?}");
            assert_eq!(client.protocol(), Protocol::Auto);
        }
    }
}

#[test]
fn a_client_that_has_heard_only_a_stray_member_spares_the_member_on_3_6_when_that_returns() {
    if skips_without(&VERSIONS[..2]) {
        return;
    }
    let cluster = start_cluster_with_v2_beside_3_6();
    let stray = EtcdServer::start();
    let relays = [Relay::to(cluster[0].endpoint()), Relay::to(cluster[2].endpoint())];
    for relay in &relays {
        relay.block();
    }
    let endpoints = [stray.endpoint(), relays[0].endpoint(), relays[1].endpoint()];
    let client = starting_at_first(&config(&endpoints).protocol(Protocol::V2), &endpoints[0]);
    assert_eq!(client.keys().set("/k", "v").wait().expect_err("no cluster").outcome(), Outcome::NotApplied);

    relays[1].route_to(cluster[2].endpoint());
    relays[0].route_to(cluster[0].endpoint());
    wait_until("the client knows the member", || {
        client.keys().set("/k", "v").wait().expect_err("no write over v2").to_string().contains("would crash")
    });
    assert_eq!(stray.oracle().over(Api::V2).value("/k"), None);
    wait_for_quorum(&cluster[2]);
}

#[test]
fn a_client_finds_its_cluster_beside_a_stray_member_although_a_proxy_gives_grpc_no_answer() {
    let cluster = EtcdCluster::start(3);
    let stray = EtcdServer::start();
    let proxies = [Relay::to(cluster[0].endpoint()), Relay::to(cluster[1].endpoint())];
    for proxy in &proxies {
        proxy.set_mode(Mode::HoldHttp2);
        proxy.block();
    }
    let endpoints = [stray.endpoint(), proxies[0].endpoint(), proxies[1].endpoint()];
    let client = starting_at_first(&config(&endpoints).protocol(Protocol::V2), &endpoints[0]);
    assert_eq!(client.keys().set("/k", "v").wait().expect_err("no cluster").outcome(), Outcome::NotApplied);

    proxies[0].route_to(cluster[0].endpoint());
    proxies[1].route_to(cluster[1].endpoint());
    wait_until("a set succeeds", || client.keys().set("/k", "v").wait().is_ok());
    assert_eq!(cluster[0].oracle().over(Api::V2).value("/k").as_deref(), Some("v"));
    assert_eq!(stray.oracle().over(Api::V2).value("/k"), None);
}

#[test]
fn a_cluster_that_is_rebuilt_without_3_6_at_the_same_addresses_gets_writes_over_v2() {
    if skips_without(&VERSIONS[..2]) {
        return;
    }
    let mixed = start_cluster_with_v2_beside_3_6();
    let relays = [Relay::to(mixed[0].endpoint()), Relay::to(mixed[2].endpoint())];
    let endpoints = [relays[0].endpoint(), relays[1].endpoint()];
    let client = starting_at_first(&config(&endpoints).protocol(Protocol::V2), &endpoints[0]);
    let failure = client.keys().set("/k", "v").wait().expect_err("no write over v2");
    assert!(failure.to_string().contains("would crash"), "{failure:?}");

    let rebuilt = EtcdCluster::start(2);
    for (relay, member) in relays.iter().zip(rebuilt.members()) {
        relay.route_to(member.endpoint());
        relay.cut();
    }
    assert_eq!(
        client.keys().get("/k").wait().expect_err("the new store is empty").api_code(),
        Some(ApiCode::KEY_NOT_FOUND)
    );
    client.keys().set("/k", "v").wait().expect("a set in the new cluster");
}
