//! What a proxy does and a member does not: it refuses streams, spreads the requests of one connection, and serves only gRPC.

use std::thread;
use std::time::{Duration, Instant};

use etcd_test_harness::capi::client::config::{ETCD_PROTOCOL_AUTO, ETCD_PROTOCOL_V3};
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Context, KvGet, KvPut};
use etcd_test_support::ProxyKind::*;
use etcd_test_support::etcd_program::skips_without;
use etcd_test_support::relay::Fault;
use etcd_test_support::{
    EtcdCluster, EtcdServer, EtcdServerBuilder, Laboratory, Relay, ReverseProxy, TlsFiles, wait_until,
};

fn builder() -> EtcdServerBuilder {
    EtcdServer::builder().enable_v2(false).plain()
}

// HAProxy sends REFUSED_STREAM when its connection to the member closes, although the member has got the request.
#[test]
fn a_write_whose_answer_haproxy_has_lost_is_undecided_and_applied_once() {
    let server = builder().start();
    let (store, relay) = (server.oracle().v3(), Relay::to(server.endpoint()));
    let proxy = ReverseProxy::builder(HaproxyHttp2, &[relay.endpoint()]).start();
    let if_absent = KvPut { prev_revision: Some(0), ..KvPut::default() };
    for (key, is_connected, options) in
        [("plain", true, KvPut::default()), ("first", false, KvPut::default()), ("conditional", true, if_absent)]
    {
        let client = Config::new(&[proxy.endpoint()]).patient().build();
        if is_connected {
            client.kv().get("other").expect("a get");
        }
        let version = || store.all().iter().find(|stored| stored.key == key.as_bytes()).map(|stored| stored.version);
        relay.break_next("unanswered", Fault::LoseResponses);
        let result = thread::scope(|scope| {
            let put = scope.spawn(|| client.kv().put_with(key, "unanswered", &options));
            wait_until("the put is stored", || version().is_some());
            relay.cut();
            put.join().expect("no panic")
        });
        let outcome = result.as_ref().err().map(|failure| failure.outcome);
        assert_eq!((outcome, version()), (Some(ETCD_MAYBE_APPLIED), Some(1)), "{key}: {result:?}");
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
    let client = Config::new(&[proxy.endpoint()]).patient().build();
    let version = || store.all().first().map(|stored| stored.version);
    relay.break_next("unanswered", Fault::LoseResponses);
    thread::scope(|scope| {
        scope.spawn(|| client.kv().put("key", "unanswered").expect("the answer to the proxy's second request"));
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
        let client = Client::of(&proxy.endpoint());
        thread::scope(|scope| {
            for _ in 0..THREADS {
                scope.spawn(|| client.kv().put("key", "value").expect("a put"));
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
    let client = Client::of(&proxy.endpoint());
    (0..12).for_each(|_| drop(client.kv().get("key").expect("a get")));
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
        let (client, store) = (Client::of(&proxy.endpoint()), laboratory.member(leader).oracle().v3());
        let mirror = client.kv().mirror("config/").expect("a mirror");
        mirror.wait(None, -1).expect("the first state");
        mirror.wait(None, store.put("config/key", "old")).expect("an event");

        let Ok(cut) = laboratory.cut_off_from_peers(lagging) else { return };
        let (revision, written) = (store.put("config/key", "new"), Instant::now());
        wait_until("the member has lagged for long", || {
            let (missed_for, age_ms) = (written.elapsed(), mirror.age_ms());
            let is_honest = mirror.revision() >= revision || age_ms >= missed_for.as_millis() as i64;
            assert!(is_honest, "the mirror has missed a write for {missed_for:?}, and gives its age as {age_ms} ms");
            missed_for > LAG
        });
        let is_current = mirror.wait(Some(&Context::with_timeout_ms(1000)), -1).is_ok();
        assert!(!is_current || mirror.revision() >= revision, "the mirror calls itself current");

        cut.end();
        mirror.wait(Some(&Context::with_timeout_ms(30_000)), revision).expect("the mirror catches up");
    });
}

/// These calls have the same answer over both protocols.
fn assert_tells_of_the_cluster(new_client: impl Fn() -> Client, server: &EtcdServer) {
    assert_eq!(new_client().health(None), Ok(true));
    assert!(new_client().version().expect("a version").0.starts_with("3."));
    assert_eq!(new_client().members_list(None).expect("the members")[0].name, server.name());
    assert_eq!(new_client().members_leader(None).expect("the leader").name, server.name());
}

fn assert_finds_v3(config: impl Fn() -> Config, server: &EtcdServer) {
    assert_tells_of_the_cluster(|| config().build(), server);
    assert_eq!(config().build().auth().user_list(), Ok(Vec::new()));
    let client = config().build();
    client.create("/key", "value").expect("a create");
    assert_eq!(client.protocol(), ETCD_PROTOCOL_V3);
}

/// The proxy's answer could also mean that a member with the v2 API is down, and a guess could choose the wrong store.
fn assert_asks_for_the_protocol(config: impl Fn() -> Config, server: &EtcdServer) {
    assert_tells_of_the_cluster(|| config().build(), server);
    let client = config().build();
    for failure in [client.create("/key", "value").expect_err("no v2"), client.auth().user_list().expect_err("no v2")] {
        assert!(failure.message.contains("etcd_config_set_protocol"), "{failure:?}");
    }
    assert_eq!(client.protocol(), ETCD_PROTOCOL_AUTO);
    assert_finds_v3(|| config().protocol(ETCD_PROTOCOL_V3), server);
}

#[test]
fn v3_is_found_behind_a_plain_nginx() {
    let server = builder().start();
    let proxy = ReverseProxy::builder(Nginx, &[server.endpoint()]).start();
    assert_finds_v3(|| Config::new(&[proxy.endpoint()]), &server);
}

#[test]
fn concurrent_calls_pass_a_proxy_that_lets_no_transaction_through() {
    let server = builder().start();
    for answer in ["403", "404", "502"] {
        let filter = format!("location = /etcdserverpb.KV/Txn {{ return {answer}; }}");
        let proxy = ReverseProxy::builder(Nginx, &[server.endpoint()]).directives(&filter).start();
        for is_write in [true, false] {
            let client = Config::new(&[proxy.endpoint()]).patient().set("batch_writes", "true").build();
            let start = |key: u8| match is_write {
                true => client.kv().put_async([key], "", &KvPut::default()),
                false => client.kv().get_async([key], &KvGet::default()),
            };
            wait_until("a batch was tried", || {
                (0..40).map(start).collect::<Vec<_>>().iter().for_each(|call| drop(call.finish_kv().expect(answer)));
                client.metric("batches_total") > 0.0
            });
        }
    }
}

#[test]
fn an_append_offers_fewer_names_where_a_proxy_limits_the_size_of_requests() {
    let server = builder().start();
    let limit = "location = /etcdserverpb.KV/Txn { client_max_body_size 32k; grpc_pass grpc://etcd; }";
    let proxy = ReverseProxy::builder(Nginx, &[server.endpoint()]).directives(limit).start();
    let producers = [(); 2].map(|()| Config::new(&[proxy.endpoint()]).protocol(ETCD_PROTOCOL_V3).patient().build());
    let value = "x".repeat(20_000);
    // Each finds that the other has appended since its own last entry.
    for producer in producers.iter().cycle().take(6) {
        producer.create_in_order("/jobs", &value, None).expect("an append");
    }
    assert_eq!(producers[0].get("/jobs").expect("a listing").node.expect("a node").children.len(), 6);
}

// With TLS, nginx takes HTTP/1.1 and passes it on as gRPC.
#[test]
fn v3_is_found_behind_an_nginx_that_passes_on_a_415() {
    if skips_without(&["3.7"]) {
        return;
    }
    let (server, files) = (builder().version("3.7").start(), TlsFiles::new());
    let proxy = ReverseProxy::builder(Nginx, &[server.endpoint()]).tls(&files).start();
    assert_finds_v3(|| Config::new(&[proxy.endpoint()]).ca_file(&files.ca_path()), &server);
}

// Older etcds reset the stream, which nginx reports as 502.
#[test]
fn the_error_names_the_setting_behind_an_nginx_that_answers_502() {
    let (server, files) = (builder().version("3.4").start(), TlsFiles::new());
    let proxy = ReverseProxy::builder(Nginx, &[server.endpoint()]).tls(&files).start();
    assert_asks_for_the_protocol(|| Config::new(&[proxy.endpoint()]).ca_file(&files.ca_path()), &server);
}

#[test]
fn the_error_names_the_setting_behind_a_haproxy_that_closes_the_connection() {
    let server = builder().start();
    let proxy = ReverseProxy::builder(HaproxyHttp2, &[server.endpoint()]).start();
    assert_asks_for_the_protocol(|| Config::new(&[proxy.endpoint()]), &server);
}
