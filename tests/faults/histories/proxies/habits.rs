//! What a proxy does and a member does not: it refuses streams, spreads the requests of one connection, and serves only gRPC.

use std::thread;
use std::time::{Duration, Instant};

use etcd_client::kv::PutOptions;
use etcd_client::{Client, Config, Outcome, Output, Pending, Protocol};
use etcd_test_clients::{PATIENT, client, config, metric};
use etcd_test_support::ProxyKind::*;
use etcd_test_support::etcd_program::skips_without;
use etcd_test_support::relay::Fault;
use etcd_test_support::{
    EtcdCluster, EtcdServer, EtcdServerBuilder, Laboratory, Relay, ReverseProxy, TlsFiles, wait_until,
};

fn builder() -> EtcdServerBuilder {
    EtcdServer::builder().enable_v2(false).plain()
}

fn patient_client(config: Config) -> Client {
    Client::new(config.request_timeout(PATIENT)).expect("a client")
}

// HAProxy sends REFUSED_STREAM when its connection to the member closes, although the member has got the request.
#[test]
fn a_write_whose_answer_haproxy_has_lost_is_undecided_and_applied_once() {
    let server = builder().start();
    let (store, relay) = (server.oracle().v3(), Relay::to(server.endpoint()));
    let proxy = ReverseProxy::builder(HaproxyHttp2, &[relay.endpoint()]).start();
    let if_absent = PutOptions::new().prev_revision(0);
    for (key, is_connected, options) in
        [("plain", true, PutOptions::new()), ("first", false, PutOptions::new()), ("conditional", true, if_absent)]
    {
        let client = patient_client(config(&[proxy.endpoint()]));
        if is_connected {
            client.kv().get("other").wait().expect("a get");
        }
        let version = || store.all().iter().find(|stored| stored.key == key.as_bytes()).map(|stored| stored.version);
        relay.break_next("unanswered", Fault::LoseResponses);
        let result = thread::scope(|scope| {
            let put = scope.spawn(|| client.kv().put_with(key, "unanswered", &options).wait());
            wait_until("the put is stored", || version().is_some());
            relay.cut();
            put.join().expect("no panic")
        });
        let outcome = result.as_ref().err().map(|failure| failure.outcome());
        assert_eq!((outcome, version()), (Some(Outcome::MaybeApplied), Some(1)), "{key}: {result:?}");
    }
}

// The README and the guide warn of this. HAProxy retries only a request that it has buffered whole.
#[test]
fn a_haproxy_that_retries_applies_a_write_twice() {
    let server = builder().start();
    let (store, relay) = (server.oracle().v3(), Relay::to(server.endpoint()));
    let proxy = ReverseProxy::builder(HaproxyHttp2, &[relay.endpoint()])
        .directives("option http-buffer-request")
        .directives("retry-on all-retryable-errors")
        .start();
    let client = patient_client(config(&[proxy.endpoint()]));
    let version = || store.all().first().map(|stored| stored.version);
    relay.break_next("unanswered", Fault::LoseResponses);
    thread::scope(|scope| {
        scope.spawn(|| client.kv().put("key", "unanswered").wait().expect("the answer to the proxy's second request"));
        wait_until("the put is stored", || version().is_some());
        relay.cut();
    });
    assert_eq!(version(), Some(2));
}

// With a small buffer, nginx refuses a request with a body until its SETTINGS are acknowledged.
#[test]
fn the_first_writes_of_a_connection_pass_an_nginx_with_a_small_buffer() {
    const THREADS: usize = 8;
    const CLIENTS: usize = 10;
    let server = builder().start();
    let proxy = ReverseProxy::builder(Nginx, &[server.endpoint()]).directives("http2_body_preread_size 16k;").start();
    let before = server.oracle().v3().revision();
    for _ in 0..CLIENTS {
        let client = client(&proxy.endpoint());
        thread::scope(|scope| {
            for _ in 0..THREADS {
                scope.spawn(|| client.kv().put("key", "value").wait().expect("a put"));
            }
        });
    }
    assert_eq!(server.oracle().v3().revision() - before, (CLIENTS * THREADS) as i64);
}

#[test]
fn reads_succeed_while_nginx_sends_every_third_request_to_a_dead_member() {
    let cluster = EtcdCluster::start_with(3, builder());
    let proxy = ReverseProxy::builder(Nginx, &cluster.endpoints()).directives("grpc_next_upstream off;").start();
    cluster[cluster.followers()[0]].kill();
    let client = client(&proxy.endpoint());
    (0..12).for_each(|_| drop(client.kv().get("key").wait().expect("a get")));
}

#[test]
fn a_mirror_grows_old_while_nginx_sends_its_watch_to_a_member_that_lags_and_its_reads_to_another() {
    const LAG: Duration = Duration::from_secs(6);
    let laboratory = &Laboratory::start_with(3, builder());
    let (leader, lagging) = (laboratory.cluster().leader(), laboratory.cluster().followers()[0]);
    // When it is cut off, it takes a minute to miss its leader.
    laboratory.member(lagging).start_again_with(&["--election-timeout=50000"]);
    laboratory.cluster().wait_healthy();
    let watched = laboratory.member(lagging).endpoint().replace("http:", "grpc:");
    let proxy = ReverseProxy::builder(Nginx, &[laboratory.member(leader).endpoint()])
        .directives(&format!("location /etcdserverpb.Watch/ {{ grpc_pass {watched}; }}"))
        .start_in(laboratory);
    laboratory.in_client_namespace(|| {
        let (client, store) = (client(&proxy.endpoint()), laboratory.member(leader).oracle().v3());
        let mirror = client.mirror("config/").expect("a mirror");
        mirror.sync().wait().expect("the first state");
        mirror.wait_for(store.put("config/key", "old")).wait().expect("an event");

        let Ok(cut) = laboratory.cut_off_from_peers(lagging) else { return };
        let (revision, written) = (store.put("config/key", "new"), Instant::now());
        wait_until("the member has lagged for long", || {
            let (missed_for, age_ms) = (written.elapsed(), mirror.age().expect("an age").as_millis());
            let is_honest = mirror.revision() >= Some(revision) || age_ms >= missed_for.as_millis();
            assert!(is_honest, "the mirror has missed a write for {missed_for:?}, and gives its age as {age_ms} ms");
            missed_for > LAG
        });
        let is_current = mirror.sync().timeout(Duration::from_secs(1)).wait().is_ok();
        assert!(!is_current || mirror.revision() >= Some(revision), "the mirror calls itself current");

        cut.end();
        mirror.wait_for(revision).timeout(Duration::from_secs(30)).wait().expect("the mirror catches up");
    });
}

/// These calls have the same answer over both protocols.
fn assert_tells_of_the_cluster(config: &Config, server: &EtcdServer) {
    assert!(new_client(config).health(None).wait().expect("the health"));
    assert!(new_client(config).version().wait().expect("a version").server.starts_with("3."));
    assert_eq!(new_client(config).members().list().wait().expect("the members")[0].name, server.name());
    assert_eq!(new_client(config).members().leader().wait().expect("the leader").name, server.name());
}

fn new_client(config: &Config) -> Client {
    Client::new(config.clone()).expect("a client")
}

fn assert_finds_v3(config: &Config, server: &EtcdServer) {
    assert_tells_of_the_cluster(config, server);
    assert_eq!(new_client(config).users().list().wait().expect("the users"), Vec::<String>::new());
    let client = new_client(config);
    client.keys().create("/key", "value").wait().expect("a create");
    assert_eq!(client.protocol(), Protocol::V3);
}

/// The proxy's answer could also mean that a member with the v2 API is down, and a guess could choose the wrong store.
fn assert_asks_for_the_protocol(config: &Config, server: &EtcdServer) {
    assert_tells_of_the_cluster(config, server);
    let client = new_client(config);
    let failures = [
        client.keys().create("/key", "value").wait().expect_err("no v2"),
        client.users().list().wait().expect_err("no v2"),
    ];
    for failure in failures {
        assert!(failure.to_string().contains("Config::protocol"), "{failure:?}");
    }
    assert_eq!(client.protocol(), Protocol::Auto);
    assert_finds_v3(&config.clone().protocol(Protocol::V3), server);
}

#[test]
fn v3_is_found_behind_a_plain_nginx() {
    let server = builder().start();
    let proxy = ReverseProxy::builder(Nginx, &[server.endpoint()]).start();
    assert_finds_v3(&config(&[proxy.endpoint()]), &server);
}

fn run_together<T: Output>(start: impl Fn(u8) -> Pending<T>, what: &str) {
    let calls: Vec<_> = (0..40).map(start).collect();
    for call in calls {
        call.wait().expect(what);
    }
}

#[test]
fn concurrent_calls_pass_a_proxy_that_lets_no_transaction_through() {
    let server = builder().start();
    for answer in ["403", "404", "502"] {
        let filter = format!("location = /etcdserverpb.KV/Txn {{ return {answer}; }}");
        let proxy = ReverseProxy::builder(Nginx, &[server.endpoint()]).directives(&filter).start();
        for is_write in [true, false] {
            let client = patient_client(config(&[proxy.endpoint()]).set("batch_writes", "true"));
            wait_until("a batch was tried", || {
                match is_write {
                    true => run_together(|key| client.kv().put([key], "").start(), answer),
                    false => run_together(|key| client.kv().get([key]).start(), answer),
                }
                metric(&client, "batches_total") > 0.0
            });
        }
    }
}

#[test]
fn an_append_offers_fewer_names_where_a_proxy_limits_the_size_of_requests() {
    let server = builder().start();
    let limit = "location = /etcdserverpb.KV/Txn { client_max_body_size 32k; grpc_pass grpc://etcd; }";
    let proxy = ReverseProxy::builder(Nginx, &[server.endpoint()]).directives(limit).start();
    let producers = [(); 2].map(|()| patient_client(config(&[proxy.endpoint()]).protocol(Protocol::V3)));
    let value = "x".repeat(20_000);
    // Each finds that the other has appended since its own last entry.
    for producer in producers.iter().cycle().take(6) {
        producer.keys().create_in_order("/jobs", &value).wait().expect("an append");
    }
    let listing = producers[0].keys().get("/jobs").wait().expect("a listing");
    assert_eq!(listing.node().expect("a node").children().len(), 6);
}

// With TLS, nginx takes HTTP/1.1 and passes it on as gRPC.
#[test]
fn v3_is_found_behind_an_nginx_that_passes_on_a_415() {
    if skips_without(&["3.7"]) {
        return;
    }
    let (server, files) = (builder().version("3.7").start(), TlsFiles::new());
    let proxy = ReverseProxy::builder(Nginx, &[server.endpoint()]).tls(&files).start();
    assert_finds_v3(&config(&[proxy.endpoint()]).ca_file(files.ca_path()), &server);
}

// Older etcds reset the stream, which nginx reports as 502.
#[test]
fn the_error_names_the_setting_behind_an_nginx_that_answers_502() {
    let (server, files) = (builder().version("3.4").start(), TlsFiles::new());
    let proxy = ReverseProxy::builder(Nginx, &[server.endpoint()]).tls(&files).start();
    assert_asks_for_the_protocol(&config(&[proxy.endpoint()]).ca_file(files.ca_path()), &server);
}

#[test]
fn the_error_names_the_setting_behind_a_haproxy_that_closes_the_connection() {
    let server = builder().start();
    let proxy = ReverseProxy::builder(HaproxyHttp2, &[server.endpoint()]).start();
    assert_asks_for_the_protocol(&config(&[proxy.endpoint()]), &server);
}
