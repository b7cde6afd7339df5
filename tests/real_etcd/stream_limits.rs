//! An etcd that allows few streams on a connection.

use std::sync::Barrier;
use std::thread;

use etcd_client::{Client, Config, Protocol};
use etcd_test_clients::ms;
use etcd_test_support::{EtcdServer, Relay};

/// Timeouts are so long that no timer rescues a call before its test has failed.
fn config(endpoint: String) -> Config {
    etcd_test_clients::config(&[endpoint])
        .protocol(Protocol::V3)
        .request_timeout(ms(120_000))
        .connect_timeout(ms(120_000))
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
                (0..4).for_each(|_| drop(client.kv().put("key", "v").wait().expect("a put")));
            });
        }
    });
    let puts: Vec<_> = (0..32).map(|_| client.kv().put("key", "v").start()).collect();
    for put in puts {
        put.wait().expect("a put");
    }
    assert_eq!(client.kv().get("key").wait().expect("a get").kvs[0].version(), 16 * 4 + 32);
}

#[test]
fn calls_beyond_the_limit_of_etcd_use_more_connections() {
    let etcd = etcd_with_two_streams();
    assert_each_write_happens_once(&Client::new(config(etcd.endpoint())).expect("a client"));
}

// The client asks each connection to a learned address for its cluster id, which takes a stream too.
#[test]
fn the_limit_does_not_fail_the_check_of_the_cluster_id() {
    let etcd = etcd_with_two_streams();
    let seed = Relay::to(etcd.endpoint());
    let client = Client::new(config(seed.endpoint())).expect("a client");
    client.sync().wait().expect("the members");
    drop(seed);
    client.kv().get("key").wait().expect("the learned address");
    assert_each_write_happens_once(&client);
}
