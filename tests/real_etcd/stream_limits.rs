//! An etcd that allows few streams on a connection.

use std::sync::Barrier;
use std::thread;

use etcd_test_harness::capi::client::config::ETCD_PROTOCOL_V3;
use etcd_test_harness::{Client, Config, KvPut};
use etcd_test_support::{EtcdServer, Relay};

/// Timeouts are so long that no timer rescues a call before its test has failed.
fn config(endpoint: String) -> Config {
    Config::new(&[endpoint]).protocol(ETCD_PROTOCOL_V3).request_timeout_ms(120_000).connect_timeout_ms(120_000)
}

fn etcd_with_two_streams() -> EtcdServer {
    EtcdServer::builder().plain().without_auth().extra_args(["--max-concurrent-streams=2"]).start()
}

fn assert_each_write_happens_once(client: &Client) {
    let start = Barrier::new(16);
    thread::scope(|scope| {
        for _ in 0..16 {
            scope.spawn(|| {
                start.wait();
                (0..4).for_each(|_| drop(client.kv().put("key", "v").expect("a put")));
            });
        }
    });
    let futures: Vec<_> = (0..32).map(|_| client.kv().put_async("key", "v", &KvPut::default())).collect();
    futures.iter().for_each(|future| drop(future.finish_kv().expect("a put")));
    assert_eq!(client.kv().get("key").expect("a get").kv().version, 16 * 4 + 32);
}

#[test]
fn calls_beyond_the_limit_of_etcd_use_more_connections() {
    let etcd = etcd_with_two_streams();
    assert_each_write_happens_once(&config(etcd.endpoint()).build());
}

// The client asks each connection to a learned address for its cluster id, which takes a stream too.
#[test]
fn the_limit_does_not_fail_the_check_of_the_cluster_id() {
    let etcd = etcd_with_two_streams();
    let seed = Relay::to(etcd.endpoint());
    let client = config(seed.endpoint()).build();
    client.sync().expect("the members");
    drop(seed);
    client.kv().get("key").expect("the learned address");
    assert_each_write_happens_once(&client);
}
