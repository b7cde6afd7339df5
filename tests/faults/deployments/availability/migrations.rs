//! A client with open streams gets other endpoints or another login.

use etcd_test_deployments::servers::{add_narrow_user, etcd, etcd_with_login};
use etcd_test_support::relay::Fault;
use etcd_test_support::{Relay, refused_endpoint, wait_until};

use crate::python::Python;

#[test]
fn watchers_mirrors_and_locks_use_the_cluster_of_the_new_endpoints() {
    let (former, new) = (etcd().start(), etcd().start());
    let python = Python::with(&[former.endpoint(), new.endpoint()]);
    python.run(
        "
        client = Client(endpoints[0], decode=True)
        old_mirror, old_lock = client.mirror('data/'), client.lock('job', ttl=5)
        old_mirror.wait(client.kv.put('data/old', '1').revision, timeout=CEILING)
        ",
    );
    wait_until("the stream of renewals is open", || former.count_of_calls("LeaseKeepAlive") > 0);
    python.run(
        "
        client.set_endpoints([endpoints[1]])
        lock = client.try_lock('job', ttl=5)
        with client.kv.watch('data/', prefix=True) as watcher, client.mirror('data/') as mirror:
            Client(endpoints[0]).kv.put('data/former', '2')
            revision = client.kv.put('data/new', '3').revision
            equal([event.kv.key for event in watcher.next(timeout=CEILING)], ['data/new'])
            mirror.wait(revision, timeout=CEILING)
            equal(mirror.copy(), {'data/new': '3'})
        assert not lock.wait_lost(timeout=7)
        assert not old_lock.is_held
        wait_until(lambda: old_mirror.copy() == {'data/new': '3'})
        ",
    );
}

#[test]
fn a_new_watcher_has_the_rights_of_the_new_login() {
    let server = etcd_with_login().start();
    add_narrow_user(&server, "alice");
    add_narrow_user(&server, "bob");
    Python::with(&[server.endpoint()]).run(
        "
        client = Client(endpoints, username='alice', password=password)
        with client.kv.watch('alice/key'):
            client.set_credentials('bob', password)
            with client.kv.watch('bob/key') as watcher:
                client.kv.put('bob/key', 'new')
                equal([event.kv.value for event in watcher.next(timeout=CEILING)], [b'new'])
            raises(PermissionDenied, client.kv.watch('alice/other').ready, timeout=CEILING)
        ",
    );
}

#[test]
fn a_new_login_ends_no_lock_and_no_watcher() {
    let server = etcd_with_login().start();
    add_narrow_user(&server, "app");
    Python::with(&[server.endpoint()]).run(
        "
        client = Client(endpoints, username='root', password=password)
        with client.lock('app/job', ttl=5) as lock, client.kv.watch('app/key') as watcher:
            client.set_credentials('app', password)
            client.kv.put('app/key', 'new', lock=lock)
            equal([event.kv.value for event in watcher.next(timeout=CEILING)], [b'new'])
            assert not lock.wait_lost(timeout=7)
        ",
    );
}

#[test]
fn a_waiter_gets_its_lock_at_the_new_endpoint() {
    let (server, nowhere) = (etcd().start(), refused_endpoint());
    let (store, relay) = (server.oracle().v3(), Relay::to(server.endpoint()));
    store.put("job/1", "the holder");
    let python = Python::with(&[relay.endpoint(), server.endpoint()]);
    python.run(
        "
        client = Client(endpoints[0], wait_for_ready=True)
        waiter = background(client.lock, 'job', ttl=10)
        ",
    );
    wait_until("the waiter has settled down", || {
        store.watch_count() > 0 && server.count_of_calls("LeaseKeepAlive") > 0
    });

    // The open watch still reports the release, but the call that follows it fails.
    relay.route_to(nowhere.endpoint());
    relay.break_next("job/", Fault::CutRequest(0));
    let sent = relay.sent().len();
    store.try_write(&[("job/1".into(), None)]).unwrap();
    wait_until("the waiter looks at the queue", || String::from_utf8_lossy(&relay.sent()[sent..]).contains("job/"));
    python.run(
        "
        client.set_endpoints([endpoints[1]])
        assert waiter.result(CEILING).is_held
        ",
    );
}
