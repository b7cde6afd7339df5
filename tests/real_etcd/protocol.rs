//! A client finds out which API a real etcd serves.

use std::time::Duration;

use etcd_client::{ApiCode, Client, ErrorKind, Outcome, Protocol};
use etcd_test_clients::{PATIENT, ValueText, client, config, starting_at_first};
use etcd_test_support::etcd_program::skips_without;
use etcd_test_support::relay::{Fault, Mode};
use etcd_test_support::transport::skips_over_tls;
use etcd_test_support::{EtcdCluster, EtcdServer, Relay, Reply, ScriptedServer, TlsFiles, free_port, wait_until};

/// Writes and reads over whatever API it is, and gives which one it was.
fn spoken(client: &Client) -> Protocol {
    client.keys().create("/protocol/a", "one").wait().expect("carried out");
    assert_eq!(client.keys().get("/protocol/a").wait().expect("an answer").value_text(), "one");
    client.keys().delete("/protocol/a").wait().expect("deleted");
    client.protocol()
}

#[test]
fn v2_is_spoken_where_it_is_served_and_v3_everywhere_else() {
    let off = EtcdServer::builder().enable_v2(false).start();
    assert_eq!(spoken(&client(&off.endpoint())), Protocol::V3);
    if crate::without_v2::NO_V2_ANYWHERE.skips() {
        return;
    }
    let on = EtcdServer::builder().enable_v2(true).start();
    assert_eq!(spoken(&client(&on.endpoint())), Protocol::V2);
    assert_eq!(spoken(&Client::new(config(&[on.endpoint()]).protocol(Protocol::V3)).expect("a client")), Protocol::V3);
    // In the middle of an upgrade the data is still in v2.
    let cluster = EtcdCluster::start(2);
    cluster[0].start_again_with(&["--enable-v2=false"]);
    cluster.wait_healthy();
    let both = [cluster[0].endpoint(), cluster[1].endpoint()];
    assert_eq!(spoken(&starting_at_first(&config(&both), &both[0])), Protocol::V2);
}

#[test]
fn v3_is_not_chosen_while_a_cluster_that_serves_v2_has_as_many_endpoints() {
    if crate::without_v2::NO_V2_ANYWHERE.skips() {
        return;
    }
    let off = EtcdServer::builder().enable_v2(false).start();
    let on = EtcdServer::builder().enable_v2(true).start();
    let both = [off.endpoint(), on.endpoint()];
    let client = starting_at_first(&config(&both), &both[0]);
    let failure = client.keys().create("/leader", "one").wait().expect_err("the keys may be in either cluster");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Cluster, Outcome::NotApplied), "{failure:?}");
    assert!(failure.to_string().contains("the setting cluster_id"), "{failure}");

    let down = Relay::to(off.endpoint());
    down.block();
    client.set_endpoints([off.endpoint(), down.endpoint()]).expect("valid");
    client.keys().create("/leader", "one").wait().expect("the endpoint that serves v2 has been removed");
    assert_eq!(client.protocol(), Protocol::V3);
}

#[test]
fn a_first_read_still_finds_the_majority_after_no_server_has_answered_grpc() {
    if skips_over_tls("the scripted server has none") {
        return;
    }
    let [stray, own] = [(); 2].map(|()| EtcdServer::builder().enable_v2(false).start());
    client(&own.endpoint()).keys().set("/cluster", "own").wait().expect("a set");
    client(&stray.endpoint()).keys().set("/cluster", "stray").wait().expect("a set");
    let starting = ScriptedServer::always(Reply::v2_off()).hearing_id_queries();
    for stray_member in 0..3 {
        let members = [(); 3].map(|()| Relay::to(starting.endpoint()));
        let endpoints = members.each_ref().map(Relay::endpoint);
        let client = starting_at_first(&config(&endpoints), &endpoints[0]);
        client.keys().get("/cluster").wait().expect_err("no server works");
        for (number, member) in members.iter().enumerate() {
            member.route_to(if number == stray_member { stray.endpoint() } else { own.endpoint() });
            member.cut();
        }
        assert_eq!(
            client.keys().get("/cluster").wait().expect("a get").value_text(),
            "own",
            "the stray one is member {stray_member}"
        );
    }
}

#[test]
fn servers_without_v2_that_answer_no_grpc_yet_do_not_make_a_stray_one_the_majority() {
    if skips_over_tls("the scripted server has none") {
        return;
    }
    let [stray, own] = [(); 2].map(|()| EtcdServer::builder().enable_v2(false).start());
    client(&own.endpoint()).keys().set("/cluster", "own").wait().expect("a set");
    let starting = ScriptedServer::always(Reply::v2_off()).hearing_id_queries();
    let members = [(); 2].map(|()| Relay::to(starting.endpoint()));
    let endpoints = [stray.endpoint(), members[0].endpoint(), members[1].endpoint()];
    let client = starting_at_first(&config(&endpoints), &endpoints[0]);
    client.keys().set("/cluster", "stray").wait().expect_err("one of three");
    for member in &members {
        member.route_to(own.endpoint());
        member.cut();
    }
    assert_eq!(client.keys().get("/cluster").wait().expect("the majority").value_text(), "own");
}

#[test]
fn the_port_at_which_members_talk_to_each_other_is_no_endpoint_whatever_it_answers() {
    let server = EtcdServer::builder().enable_v2(false).start();
    let peer_port = server.peer_url().to_owned();
    let failure = client(&peer_port).keys().set("/a", "1").wait().expect_err("the wrong port");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Cluster, Outcome::NotApplied), "{failure:?}");
    assert!(failure.to_string().contains(&format!("use its client URLs: {}", server.endpoint())), "{failure}");
    let both = [peer_port, server.endpoint()];
    assert_eq!(spoken(&starting_at_first(&config(&both), &both[0])), Protocol::V3);
}

#[test]
fn statistics_are_v2s_alone_and_other_calls_about_members_work_without_it() {
    let off = EtcdServer::builder().enable_v2(false).start();
    let client = client(&off.endpoint());
    let failure = client.stats("self").wait().expect_err("none");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Unsupported, Outcome::NotApplied), "{failure:?}");
    assert!(failure.to_string().contains("/metrics"), "{failure}");
    assert!(client.version().wait().expect("a version").server.starts_with("3."));
}

/// A balancer cuts the connections that it has led to a dead member.
#[test]
fn a_cut_connection_neither_hides_v2_nor_fails_the_first_call() {
    if crate::without_v2::NO_V2_ANYWHERE.skips() {
        return;
    }
    let server = EtcdServer::builder().enable_v2(true).start();
    let relay = Relay::to(server.endpoint());
    relay.break_next("GET /v2/members", Fault::CutResponse(0));
    assert_eq!(spoken(&client(&relay.endpoint())), Protocol::V2);
}

#[test]
fn v3_is_found_at_a_port_for_grpc_alone() {
    if skips_without(&["3.7"]) {
        return;
    }
    let files = TlsFiles::new();
    let http_port = format!("--listen-client-http-urls=http://127.0.0.1:{}", free_port());
    let plain = format!("http://127.0.0.1:{}", free_port());
    let server = EtcdServer::builder().version("3.7").plain().tls(&files).also_listening(&plain);
    let server = server.extra_args([http_port]).start();
    let client =
        Client::new(config(&[]).endpoints([server.endpoint()]).ca_file(files.ca_path()).request_timeout(PATIENT))
            .expect("a client");
    assert_eq!(spoken(&client), Protocol::V3);
}

#[test]
fn a_distant_client_finds_its_protocol_although_that_takes_longer_than_its_header_timeout() {
    let files = TlsFiles::new();
    let server = EtcdServer::builder().plain().tls(&files).start();
    let relay = Relay::to(server.endpoint());
    relay.set_mode(Mode::Slow { delay: Duration::from_millis(200), bytes_per_second: 1_000_000 });
    let config = config(&[]).endpoints([relay.endpoint().replace("http:", "https:")]).ca_file(files.ca_path());
    let client = Client::new(config.set("header_timeout", "700ms")).expect("a client");
    wait_until("an answer", || {
        client.keys().get("/k").wait().is_err_and(|failure| failure.api_code() == Some(ApiCode::KEY_NOT_FOUND))
    });
}
