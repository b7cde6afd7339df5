//! A client that only waits is no burden to etcd.

use std::time::{Duration, Instant};

use etcd_test_deployments::servers::{etcd, etcd_with_web_tokens};
use etcd_test_support::{ProxyKind, ReverseProxy, stalls, wait_until};

use crate::python::Python;

/// etcd waits up to 7 s for open streams, and without them it exits at once.
#[test]
fn a_watcher_and_a_lock_do_not_delay_a_shutdown() {
    let server = etcd().start();
    let python = Python::with(&[server.endpoint()]);
    python.run(
        "
        client = Client(endpoints)
        lock, watcher = client.lock('job', ttl=45), client.kv.watch('quiet')
        raises(DeadlineExceeded, watcher.next, timeout=15)
        ",
    );
    wait_until("the stream of renewals is open", || server.count_of_calls("LeaseKeepAlive") > 0);
    let start = Instant::now();
    let ((), stalled) = stalls::measure(|| server.terminate());
    let taken = start.elapsed();
    assert!(taken < Duration::from_secs(3) + stalled, "the shutdown took {taken:?}");
}

#[test]
fn a_watcher_does_not_keep_sending_an_expired_token() {
    let server = etcd_with_web_tokens(15).start();
    let python = Python::with(&[server.endpoint()]);
    python.run(
        "
        client = Client(endpoints, username='root', password=password)
        watcher = client.kv.watch('quiet')
        raises(DeadlineExceeded, watcher.next, timeout=44)
        ",
    );
    // Two tokens expire in that time, and a client may learn of each by one check, which has two requests.
    let log = server.log();
    let refusals: Vec<_> = log.lines().filter(|line| line.contains("invalid auth token")).collect();
    assert!(refusals.len() <= 4, "etcd has logged:\n{}", refusals.join("\n"));
    server.oracle().v3().put("quiet", "new");
    python.run("equal([event.kv.value for event in watcher.next(timeout=CEILING)], [b'new'])");
}

/// Such a proxy sends a GOAWAY as soon as a stream has begun, so the next connection would be no better.
#[test]
fn a_watcher_keeps_its_stream_behind_a_proxy_that_allows_one_request_on_a_connection() {
    let server = etcd().start();
    let proxy =
        ReverseProxy::builder(ProxyKind::Nginx, &[server.endpoint()]).directives("keepalive_requests 1;").start();
    let python = Python::with(&[proxy.endpoint()]);
    python.run(
        "
        client = Client(endpoints)
        watcher = client.kv.watch('quiet')
        raises(DeadlineExceeded, watcher.next, timeout=15)
        ",
    );
    assert_eq!(server.count_of_calls("Watch"), 1);
}
