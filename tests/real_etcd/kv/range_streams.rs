//! A very large scan on etcd 3.7 reads from a stream, and goes on without it whatever happens to that.

use std::time::{Duration, Instant};

use etcd_client::kv::{GetOptions, Scan, WatchOptions};
use etcd_client::{ApiCode, Client};
use etcd_test_support::{EtcdServer, GrpcProxy, Relay, stalls};

use crate::kv::store::{client_of, config, config_at, refused, v3_only};
use crate::kv::watchers::next_batch;

const KEYS: usize = 40_000;
const VALUE: [u8; 1000] = [b'v'; 1000];

fn key(number: usize) -> String {
    format!("k/{number:06}")
}

/// Checks the keys from the number `next` on, until the end or `until`. Returns the number of the next key.
fn read(scan: &mut Scan, mut next: usize, until: usize, page_len: usize) -> usize {
    while next < until
        && let Some(page) = scan.next().wait().expect("a page")
    {
        assert!(page.kvs.len() <= page_len && page.count == KEYS as i64);
        for kv in page.kvs {
            assert_eq!((kv.key(), kv.value().len()), (key(next).as_bytes(), VALUE.len()));
            next += 1;
        }
    }
    next
}

fn start(client: &Client, options: &GetOptions, page_len: usize) -> Scan {
    client.kv().scan_in_pages("k/", options, page_len).expect("a scan")
}

fn streams(server: &EtcdServer) -> u64 {
    server.count_of_calls("RangeStream")
}

#[test]
fn a_large_scan_streams_and_outlasts_its_stream() {
    let server = v3_only().plain().version("3.7").start();
    let client = Client::new(config(&server).namespace("n/")).expect("a client");
    client.kv().put_many((0..KEYS).map(|number| (key(number), VALUE))).wait().expect("all puts");

    for (page_len, limit, expected) in [(0, 0, KEYS), (5000, 0, KEYS), (0, 39_001, 39_001)] {
        let before = streams(&server);
        let mut scan = start(&client, &GetOptions::new().prefix(true).limit(limit), page_len);
        assert_eq!(read(&mut scan, 0, usize::MAX, if page_len == 0 { 4096 } else { 5000 }), expected);
        assert_eq!(streams(&server), before + 1);
    }
    let before = streams(&server);
    let mut watcher = client.kv().watch_with("k/", &WatchOptions::new().prefix(true).state(true)).expect("a watcher");
    assert_eq!((next_batch(&mut watcher).events.len(), streams(&server)), (KEYS, before + 1));

    // etcd would put tens of thousands of small values into one chunk.
    let mut scan = start(&client, &GetOptions::new().prefix(true).keys_only(true), 0);
    let pages = std::iter::from_fn(|| scan.next().wait().expect("a page"));
    assert_eq!((pages.map(|page| page.kvs.len()).sum::<usize>(), streams(&server)), (KEYS, before + 1));

    let (relay, proxy) = (Relay::to(server.endpoint()), GrpcProxy::of(&server));
    for (endpoint, trouble) in [
        (relay.endpoint(), Relay::cut as fn(&Relay)),
        (relay.endpoint(), Relay::forget_connections),
        (proxy.endpoint(), |_| {}),
    ] {
        let client =
            Client::new(config_at(endpoint).request_timeout(Duration::from_secs(9)).namespace("n/")).expect("a client");
        let mut scan = start(&client, &GetOptions::new().prefix(true), 0);
        let next = read(&mut scan, 0, 10_000, 4096);
        trouble(&relay);
        assert_eq!(read(&mut scan, next, usize::MAX, 4096), KEYS);
    }

    // The stream ends with its endpoint.
    let moved = Client::new(config(&server).namespace("n/")).expect("a client");
    let other = v3_only().plain().version("3.7").start();
    let mut scan = start(&moved, &GetOptions::new().prefix(true), 0);
    read(&mut scan, 0, 10_000, 4096);
    moved.set_endpoints([other.endpoint()]).expect("an endpoint");
    refused(scan.next().wait(), ApiCode::FUTURE_REVISION);

    // A future goes on with the stream of a blocking call, which a compaction does not end.
    let (before, mut scan) = (streams(&server), start(&client, &GetOptions::new().prefix(true), 0));
    let mut next = 0;
    while next < 10_000 {
        next += scan.next().wait().expect("no error").expect("a page").kvs.len();
    }
    assert_eq!(streams(&server), before + 1);
    client
        .kv()
        .compact(client.kv().put("other", "").wait().expect("a put").header.revision)
        .wait()
        .expect("a compaction");
    scan.next().start().wait().expect("no error").expect("a page");
    client.set_endpoints([relay.endpoint()]).expect("an endpoint");
    refused(scan.next().start().wait(), ApiCode::COMPACTED);
}

fn established_connections_to(relay: &Relay) -> usize {
    let port: u16 = relay.endpoint().rsplit(':').next().and_then(|port| port.parse().ok()).expect("a port");
    let sockets = std::fs::read_to_string("/proc/net/tcp").expect("the table of sockets");
    sockets.matches(&format!(":{port:04X} 01 ")).count()
}

#[test]
fn a_pause_closes_the_stream_of_a_scan_and_so_does_closing_the_client() {
    let server = v3_only().plain().version("3.7").start();
    let client = client_of(&server);
    client.kv().put_many((0..KEYS).map(|number| (key(number), VALUE))).wait().expect("all puts");
    // It has no background thread, so it would delay the shutdown.
    drop(client);
    let relay = Relay::to(server.endpoint());
    // With the default timeout, a scan streams only if its first pages have been quick.
    let client = Client::new(config_at(relay.endpoint())).expect("a client");
    let mut scan = start(&client, &GetOptions::new().prefix(true), 0);
    let next = read(&mut scan, 0, 10_000, 4096);
    assert_eq!(streams(&server), 1);
    // etcd would wait over 5 s for the stream, or for a connection that nobody reads.
    let stopping_since = Instant::now();
    let ((), stalled) = stalls::measure(|| server.terminate());
    assert!(stopping_since.elapsed() < Duration::from_secs(3) + stalled, "{:?}", stopping_since.elapsed());
    server.start_again();
    server.wait_healthy();
    assert_eq!((read(&mut scan, next, usize::MAX, 4096), streams(&server)), (KEYS, 0));

    let mut scan = start(&client, &GetOptions::new().prefix(true), 0);
    read(&mut scan, 0, 10_000, 4096);
    assert_eq!(streams(&server), 1);
    client.close(Duration::from_secs(60)).expect("a close");
    assert_eq!(established_connections_to(&relay), 0);
}
