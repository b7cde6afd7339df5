//! When a call waits at its endpoint, when it goes back to one, and when it gives up.

use std::thread;
use std::time::Duration;

use etcd_test_deployments::servers::etcd;
use etcd_test_support::relay::Fault;
use etcd_test_support::{EtcdCluster, Laboratory, Relay, refused_endpoint, wait_until};

use crate::python::Python;

#[test]
fn a_watcher_goes_back_to_an_endpoint_that_has_recovered() {
    let server = etcd().start();
    let (store, relays) = (server.oracle().v3(), [(); 2].map(|()| Relay::to(server.endpoint())));
    let python = Python::with(&relays.each_ref().map(Relay::endpoint));
    python.run(
        "
        client = Client(endpoints)
        watcher = client.kv.watch('watched')
        watcher.ready()
        reads = Loop(watcher.next)
        ",
    );
    let pass_events = |count| {
        for _ in 0..count {
            let revision = store.put("watched", "value");
            python.run(&format!("wait_until(lambda: watcher.revision >= {revision})"));
        }
    };
    let (first, second) = used_and_other(&relays, "watched");
    // Without events, nothing has shown the watcher that the first failure is over when the second comes.
    for (while_down, afterwards) in [(3, 2), (0, 0)] {
        let sent = second.sent().len();
        first.block();
        // The first request with the key is the probe that opens the stream. Until it is answered, no endpoint has worked.
        let requests = || String::from_utf8_lossy(&second.sent()[sent..]).matches("watched").count();
        wait_until("the watch has moved", || requests() >= 2);
        pass_events(while_down);
        first.route_to(server.endpoint());
        pass_events(afterwards);
        second.block();
        pass_events(1);
        second.route_to(server.endpoint());
        python.run("assert not reads.errors, reads.errors");
    }
}

#[test]
fn a_call_goes_back_to_an_endpoint_that_failed_a_while_ago() {
    let server = etcd().start();
    let relays = [(); 2].map(|()| Relay::to(server.endpoint()));
    let python = Python::with(&relays.each_ref().map(Relay::endpoint));
    python.run(
        "
        client = Client(endpoints)
        client.kv.get('earlier')
        ",
    );
    let (first, second) = used_and_other(&relays, "earlier");
    first.block();
    second.break_next("later", Fault::LoseResponses);
    python.run("read = background(client.kv.get, 'later', timeout=CEILING)");
    wait_until("the call has moved on", || second.last_backend_for("later").is_some());
    first.route_to(server.endpoint());
    // The second endpoint is silent for a while before it dies.
    thread::sleep(Duration::from_secs(3));
    second.block();
    python.run("read.result()");
}

#[test]
fn a_call_that_every_endpoint_refuses_fails_with_their_errors() {
    let (one, other) = (refused_endpoint(), refused_endpoint());
    Python::with(&[one.endpoint(), other.endpoint()]).run(
        "
        attempts = []
        client = Client(endpoints, hook=lambda _: lambda call: attempts.append(call.attempts))
        with raises(ClusterError) as caught:
            client.kv.get('key', timeout=CEILING)
        equal([type(error) for error in caught.exception.endpoints], [ConnectError, ConnectError])
        equal(attempts, [2])
        ",
    );
}

#[test]
fn a_write_outlasts_an_election_at_its_only_endpoint() {
    let cluster = EtcdCluster::start_with(2, etcd());
    let python = Python::with(&[cluster[0].endpoint()]);
    cluster[1].stop_process();
    wait_until("the member knows that it has no leader", || cluster[0].metric("etcd_server_has_leader") == 0);
    python.run("write = background(Client(endpoints).kv.put, 'key', 'value', timeout=CEILING)");
    wait_until("the write waits for a leader", || cluster[0].count_of_calls("Put") > 0);
    cluster[1].continue_process();
    python.run("write.result()");
}

#[test]
fn calls_outlast_a_defragmentation_of_the_only_member() {
    // etcd itself gives a write up after 5 s and two election timeouts.
    let lab = Laboratory::start_with(1, etcd().extra_args(["--election-timeout=7000"]));
    let python = Python::inside(&lab);
    python.run(
        "
        client = Client(endpoints, request_timeout=0)
        client.kv.put('key', 'before')
        ",
    );
    let Ok(_stalled) = lab.defragment_slowly(0, Duration::from_secs(12)) else { return };
    python.run(
        "
        calls = [background(client.kv.get, 'key'), background(client.kv.put, 'key', 'after', timeout=60)]
        errors = [call.exception() for call in calls]
        assert errors == [None, None], errors
        ",
    );
}

/// The relay that has passed a request with this text, and the other one.
fn used_and_other<'a>([one, other]: &'a [Relay; 2], text: &str) -> (&'a Relay, &'a Relay) {
    if one.last_backend_for(text).is_some() { (one, other) } else { (other, one) }
}
