//! A member has lost `--enable-v2`, while others still serve the v2 store.

use std::time::{Duration, Instant};

use etcd_client::{ApiCode, Client, Config, Error, ErrorKind, LogLevel, Outcome, Protocol};
use etcd_test_clients::{Journal, PATIENT, client, client_of_all, config};
use etcd_test_support::etcd_program::skips_without;
use etcd_test_support::transport::skips_over_tls;
use etcd_test_support::{EtcdCluster, EtcdServer, Place, Relay, Reply, ScriptedServer, wait_until};

use crate::without_v2::NO_V2_ANYWHERE;

fn take_v2_from(cluster: &EtcdCluster, member: usize) {
    cluster[member].start_again_with(&["--enable-v2=false"]);
    cluster.wait_healthy();
}

#[track_caller]
fn assert_names_both_protocols(failure: &Error) {
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::ApiNotServed, Outcome::NotApplied), "{failure:?}");
    for words in ["a v2 store that is in use", "Config::protocol", "choose v2", "choose v3"] {
        assert!(failure.to_string().contains(words), "{failure:?}");
    }
}

/// The warnings of a client that chooses v3 at its first call.
fn warnings_of(config: Config, first_call: impl FnOnce(&Client)) -> Vec<String> {
    let journal = Journal::new();
    let client = Client::new(journal.on(config, LogLevel::Warn)).expect("a client");
    first_call(&client);
    assert_eq!(client.protocol(), Protocol::V3);
    journal.texts(LogLevel::Warn)
}

fn set(client: &Client) {
    client.keys().set("/k", "v").wait().expect("a set over v3");
}

#[test]
fn a_client_does_not_choose_v3_beside_a_v2_store_that_is_in_use() {
    if NO_V2_ANYWHERE.skips() {
        return;
    }
    let cluster = EtcdCluster::start(3);
    take_v2_from(&cluster, 0);
    let config = || config(&[cluster[0].endpoint()]);
    let warnings = warnings_of(config(), set);
    assert!(matches!(&warnings[..], [line] if line.contains("serves a v2 store that shows no keys")), "{warnings:?}");

    let holder = client(&cluster[1].endpoint());
    // The longer value makes the listing too large to be read.
    for value in ["first".to_owned(), "x".repeat(10_000)] {
        holder.keys().set("/leader", &value).wait().expect("a set over v2");
        let client = Client::new(config()).expect("a client");
        assert_names_both_protocols(&client.keys().create("/leader", "second").wait().expect_err("two leaders"));
        assert_names_both_protocols(&client.keys().get("/leader").wait().expect_err("another store"));
        assert_names_both_protocols(&client.auth().is_enabled().wait().expect_err("other users"));
        let mut watcher = client.keys().watch("/leader").expect("a watcher");
        assert_names_both_protocols(&watcher.next().wait().expect_err("another store"));
        assert_eq!(client.protocol(), Protocol::Auto);
    }

    let client = Client::new(config()).expect("a client");
    assert_eq!(client.members().list().wait().expect("the members are the same over both").len(), 3);
    client.kv().put("native", "v").wait().expect("a native call names its store");
    client.sync().wait().expect("a sync");
    assert_eq!(
        client.keys().create("/leader", "second").wait().expect_err("it is taken").api_code(),
        Some(ApiCode::NODE_EXIST)
    );
    assert_eq!(client.protocol(), Protocol::V2);

    let told = config().protocol(Protocol::V3);
    assert_eq!(
        warnings_of(told, |client| drop(client.keys().create("/leader", "own").wait().expect("a new key"))),
        [""; 0]
    );
}

#[test]
fn a_crowd_of_calls_asks_once_and_a_store_that_was_seen_counts_while_its_member_is_silent() {
    if NO_V2_ANYWHERE.skips() || skips_over_tls("the relay finds a request by its text") {
        return;
    }
    let cluster = EtcdCluster::start(2);
    client(&cluster[1].endpoint()).keys().set("/leader", "first").wait().expect("a set over v2");
    let relay = Relay::to(cluster[1].endpoint());
    cluster[1].start_again_with(&[&format!("--advertise-client-urls={}", relay.endpoint())]);
    take_v2_from(&cluster, 0);

    let client = Client::new(config(&[cluster[0].endpoint()]).request_timeout(PATIENT)).expect("a client");
    let gets: Vec<_> = (0..100).map(|_| client.keys().get("/leader").start()).collect();
    for get in gets {
        assert_names_both_protocols(&get.wait().expect_err("another store"));
    }
    let questions = String::from_utf8_lossy(&relay.sent()).matches("GET /v2/keys/").count();
    assert!((1..20).contains(&questions), "{questions}");

    relay.block();
    let began = Instant::now();
    while began.elapsed() < Duration::from_millis(1500) {
        assert_names_both_protocols(&client.keys().create("/leader", "second").wait().expect_err("the store was seen"));
    }

    take_v2_from(&cluster, 1);
    wait_until("the member has said that it serves v2 no more", || client.keys().set("/k", "v").wait().is_ok());
}

#[test]
fn a_store_that_was_seen_does_not_count_at_the_endpoints_of_another_cluster() {
    if NO_V2_ANYWHERE.skips() {
        return;
    }
    let other = EtcdServer::builder().enable_v2(false).start();
    let cluster = EtcdCluster::start(2);
    client(&cluster[1].endpoint()).keys().set("/leader", "first").wait().expect("a set over v2");
    take_v2_from(&cluster, 0);

    let client = client(&cluster[0].endpoint());
    assert_names_both_protocols(&client.keys().create("/leader", "second").wait().expect_err("two leaders"));
    client.set_endpoints([other.endpoint()]).expect("valid");
    client.keys().create("/leader", "own").wait().expect("this cluster has no v2 store");
    assert_eq!(client.protocol(), Protocol::V3);
}

#[test]
fn former_endpoints_that_were_too_new_for_v2_do_not_decide_about_the_new_ones() {
    if NO_V2_ANYWHERE.skips() || skips_without(&["3.7"]) {
        return;
    }
    let newest = EtcdServer::builder().version("3.7").enable_v2(false).start();
    let relay = Relay::to(newest.endpoint());
    let former = [newest.endpoint(), relay.endpoint()];
    let cluster = EtcdCluster::start(2);
    client(&cluster[1].endpoint()).keys().set("/leader", "first").wait().expect("a set over v2");
    take_v2_from(&cluster, 0);

    let told = Client::new(config(&former).protocol(Protocol::V2)).expect("a client");
    told.keys().set("/k", "v").wait().expect_err("no v2");
    let undecided = Client::new(config(&former)).expect("a client");
    undecided.version().wait().expect("a version");
    for client in [told, undecided] {
        client.set_endpoints([cluster[1].endpoint()]).expect("valid");
        assert_eq!(
            client.keys().create("/leader", "second").wait().expect_err("it is taken").api_code(),
            Some(ApiCode::NODE_EXIST)
        );
    }

    let native = Client::new(config(&[newest.endpoint()])).expect("a client");
    native.kv().get_many(["a", "b"]).wait().expect("a call that asks for the release");
    native.set_endpoints([cluster[0].endpoint()]).expect("valid");
    assert_names_both_protocols(&native.keys().create("/leader", "second").wait().expect_err("two leaders"));
}

#[test]
fn health_does_not_ask_an_endpoint_about_v2_that_has_refused_it_before() {
    if skips_without(&["3.7"]) {
        return;
    }
    let newest = EtcdServer::builder().version("3.7").enable_v2(false).start();
    let [first, second] = [(); 2].map(|()| Relay::to(newest.endpoint()));
    let questions_at = |relay: &Relay| String::from_utf8_lossy(&relay.sent()).matches("GET /v2/members").count();
    let client = client_of_all(&[first.endpoint(), second.endpoint()]);
    client.keys().set("/k", "v").wait().expect("a set over v3");
    for relay in [&first, &second] {
        let before = questions_at(relay);
        assert!(client.health(Some(&relay.endpoint())).wait().expect("an answer"));
        assert_eq!(questions_at(relay), before);
    }
}

#[test]
fn a_v2_store_that_asks_for_a_login_is_in_use() {
    if NO_V2_ANYWHERE.skips() {
        return;
    }
    let cluster = EtcdCluster::start_with(2, EtcdServer::builder().auth("root", "secret"));
    cluster[1].add_narrow_v2_user("app", "secret");
    take_v2_from(&cluster, 0);
    assert_names_both_protocols(
        &client(&cluster[0].endpoint()).keys().set("/k", "v").wait().expect_err("another store"),
    );
}

#[test]
fn a_member_that_cannot_be_asked_blocks_nobody() {
    if NO_V2_ANYWHERE.skips() || skips_over_tls("the scripted server has none") {
        return;
    }
    let cluster = EtcdCluster::start(3);
    client(&cluster[0].endpoint()).keys().set("/leader", "first").wait().expect("a set over v2");
    take_v2_from(&cluster, 0);
    take_v2_from(&cluster, 1);
    let config = || config(&[cluster[0].endpoint()]).credentials("user", "password");
    let assert_doubt = |case: &str| {
        let warnings = warnings_of(config(), set);
        let is_doubt = |line: &String| line.contains("cannot be asked whether it serves v2");
        assert!(matches!(&warnings[..], [line] if is_doubt(line)), "{case}: {warnings:?}");
    };
    let advertise = |url: &str| {
        cluster[2].start_again_with(&[&format!("--advertise-client-urls={url}")]);
        cluster.wait_healthy();
    };

    let foreign =
        Reply::json(200, r#"{"node":{"dir":true,"nodes":[{"key":"/a"}]}}"#).header("X-Etcd-Cluster-Id", "beef");
    for (case, reply) in [("another cluster", foreign), ("silence", Reply::new(200).stall_at(Place::Start))] {
        let elsewhere = ScriptedServer::always(reply);
        advertise(&elsewhere.endpoint());
        assert_doubt(case);
        let requests = elsewhere.wait_for_requests(1);
        assert!(requests.iter().all(|request| request.header("Authorization").is_none()), "{requests:?}");
    }

    // A lookup needs a thread, which a blocking call to a numeric address does not start.
    advertise(&format!("http://localhost:{}", cluster[2].port()));
    assert_doubt("a name");
    let get = Client::new(config()).expect("a client").keys().get("/leader").start();
    assert_names_both_protocols(&get.wait().expect_err("another store"));

    take_v2_from(&cluster, 2);
    assert_eq!(warnings_of(config(), set), [""; 0]);
}
