//! The load of balanced clients returns to members that were restarted.

use etcd_test_deployments::servers::{etcd, etcd_with_v2};
use etcd_test_support::{EtcdCluster, EtcdServer, wait_until};

use crate::python::Python;

/// First choices are random, so the test asks for those and not for shares, which one run in 200 would miss.
#[test]
fn within_two_minutes_of_a_rolling_restart_calls_watches_and_renewals_are_back() {
    let cluster = EtcdCluster::start_with(3, etcd());
    let python = Python::with(&cluster.endpoints());
    python.run(
        "
        clients = [Client(endpoints, selection='balanced', wait_for_ready=True) for _ in range(120)]
        locks = [client.lock(f'job{number}', ttl=20) for number, client in enumerate(clients)]
        watchers = [client.kv.watch('key') for client in clients]
        for watcher in watchers:
            watcher.ready(timeout=CEILING)

        def members():
            return [client.kv.get('other').member_id for client in clients]

        def write_and_watch():
            revision = clients[0].kv.put('key', 'value').revision
            for watcher in watchers:
                equal([event.kv.mod_revision for event in watcher.next(timeout=CEILING)], [revision])

        first_choices = members()
        ",
    );
    let watches = || cluster.members().iter().map(watch_streams).collect::<Vec<_>>();
    let at_first = watches();
    for member in cluster.members() {
        member.terminate();
        python.run("members()");
        member.restart();
    }
    python.run(
        "
        deadline = time.monotonic() + 120
        assert members() != first_choices
        while members() != first_choices:
            assert time.monotonic() < deadline
            write_and_watch()
            time.sleep(1)
        print('back after', round(120 - deadline + time.monotonic()), 's', file=sys.stderr)
        write_and_watch()
        ",
    );
    wait_until("the watches are back", || watches() == at_first);
    println!("clients of each member: {at_first:?}");
    python.run("write_and_watch(); assert all(lock.is_held for lock in locks)");
}

#[test]
fn a_watcher_over_v2_returns_whether_its_key_is_quiet_or_not() {
    let cluster = EtcdCluster::start_with(3, etcd_with_v2());
    let python = Python::with(&cluster.endpoints());
    python.run(
        "
        while (client := Client(endpoints, selection='balanced', protocol=2, wait_for_ready=True)).endpoints[0] != endpoints[0]:
            client.close()
        index = client.keys.set('/busy', 'first').node.modified_index
        busy, quiet = (client.keys.watch(key, after_index=index) for key in ('/busy', '/quiet'))
        quiet_event = background(quiet.next)

        def write_and_watch():
            index = client.keys.set('/busy', 'value').node.modified_index
            equal(busy.next(timeout=CEILING).node.modified_index, index)
            time.sleep(2)

        write_and_watch()
        ",
    );
    cluster[0].terminate();
    python.run("write_and_watch()");
    cluster[0].restart();
    let watchers = |member: usize| cluster[member].metric("etcd_debugging_store_watchers");
    for look in 0.. {
        assert!(look < 60, "the watchers are not back");
        python.run("write_and_watch()");
        if watchers(0) >= 2 && watchers(1) + watchers(2) == 0 {
            break;
        }
    }
    python.run("client.keys.set('/quiet', 'now'); equal(quiet_event.result(CEILING).node.value, 'now')");
}

fn watch_streams(member: &EtcdServer) -> u64 {
    member.metric("etcd_debugging_mvcc_watch_stream_total")
}
