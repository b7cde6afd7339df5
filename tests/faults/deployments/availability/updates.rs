//! What an update may assume about the key that it has read.

use etcd_test_deployments::servers::{add_narrow_user, etcd, etcd_with_login};

use crate::python::Python;

#[test]
fn an_update_keeps_a_lease_that_also_holds_a_foreign_key() {
    let server = etcd_with_login().start();
    add_narrow_user(&server, "app");
    Python::with(&[server.endpoint()]).run(
        "
        root = Client(endpoints, username='root', password=password)
        lease = root.leases.grant(600).id
        root.kv.put('foreign', '', lease=lease)
        for receipts in (None, 'app/receipts/'):
            root.kv.put('app/key', 'a', lease=lease)
            client = Client(endpoints, username='app', password=password, receipts=receipts)
            client.kv.update('app/key', lambda value: value + b'b')
            stored = root.kv.get('app/key').kv
            equal((stored.value, stored.lease), (b'ab', lease))
        ",
    );
}

#[test]
fn an_update_reads_again_when_another_value_has_got_its_revision() {
    let server = etcd().start();
    let revision = server.oracle().v3().put("counter", "100");
    let python = Python::with(&[server.endpoint()]);
    python.run(
        "
        has_read, is_restored = threading.Event(), threading.Event()

        def increment(value):
            has_read.set()
            is_restored.wait()
            return str(int(value) + 1)

        client = Client(endpoints)
        update = background(client.kv.update, 'counter', increment, timeout=60)
        assert has_read.wait(CEILING)
        ",
    );
    // This equals a restore of the empty store: the cluster keeps its id, and uses its revisions again.
    server.start_anew();
    assert_eq!(server.oracle().v3().put("counter", "5"), revision);
    python.run(
        "
        is_restored.set()
        equal(update.result(), b'6')
        equal(client.kv.get('counter').value, b'6')
        ",
    );
}
