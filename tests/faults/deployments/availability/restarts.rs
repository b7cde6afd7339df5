//! Members stop and come back.

use std::thread;
use std::time::Duration;

use etcd_test_deployments::servers::etcd;
use etcd_test_support::EtcdCluster;

use crate::python::Python;

#[test]
fn no_call_fails_in_ten_leader_kills() {
    no_call_fails_in_ten(|cluster| {
        let leader = &cluster[cluster.leader()];
        leader.kill();
        // It stays away until the others have elected its successor.
        cluster.leader();
        leader.restart();
    });
}

#[test]
fn no_call_fails_in_ten_graceful_rolling_restarts() {
    no_call_fails_in_ten(|cluster| {
        for member in cluster.members() {
            member.terminate();
            member.restart();
        }
    });
}

fn no_call_fails_in_ten(fault: impl Fn(&EtcdCluster)) {
    // With this timeout, even an election that takes a second round leaves a call most of its 5 s.
    let cluster = EtcdCluster::start_with(3, etcd().extra_args(["--heartbeat-interval=50", "--election-timeout=500"]));
    let python = Python::with(&cluster.endpoints());
    python.run(
        "
        def get(client):
            client.kv.get('key')

        def put(client):
            client.kv.put('key', 'value')

        def put_with_ttl(client):
            client.kv.put('expiring', 'value', ttl=600)

        def acquire_and_release(client):
            client.lock('job', timeout=CEILING).release()

        clients = [Client(endpoints, receipts='receipts/', wait_for_ready=True) for _ in range(3)]
        loops = [Loop(call, client) for call in (get, put, put_with_ttl, acquire_and_release) for client in clients]
        ",
    );
    let check = r"
        for loop in loops:
            loop.wait_for_success()
        errors = [error for loop in loops for error in loop.errors]
        assert not errors, '\n'.join(errors)
        ";
    python.run(check);
    for _ in 0..10 {
        fault(&cluster);
        python.run(check);
    }
}

#[test]
fn what_was_released_in_a_long_outage_is_removed_when_etcd_returns() {
    let server = etcd().start();
    let python = Python::with(&[server.endpoint()]);
    python.run(
        "
        client = Client(endpoints)
        lock, registration = client.lock('job', ttl=15), client.register('service', 'here', ttl=15)
        registration.wait(timeout=CEILING)
        ",
    );
    server.kill();
    python.run(
        "
        from contextlib import suppress

        with suppress(ClusterError):
            registration.close()
        assert lock.wait_lost(timeout=CEILING)
        with suppress(ClusterError, LeaseLost):
            lock.release()
        ",
    );
    // The outage lasts until the leases have long expired by the client's clock. etcd then gives them another 15 s.
    thread::sleep(Duration::from_secs(6));
    server.restart();
    python.run(
        "
        wait_until(lambda: client.lock_holder('job') is None and client.kv.get('service').kv is None, seconds=10)
        client.try_lock('job')
        ",
    );
}
