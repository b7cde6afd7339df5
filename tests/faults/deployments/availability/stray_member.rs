//! One of three members comes back as a cluster of its own, while somebody holds the lock `job` in the real one.

use std::thread;
use std::time::Duration;

use etcd_test_deployments::servers::etcd;
use etcd_test_support::{EtcdCluster, EtcdServer, Relay};

use crate::python::Python;

struct Scene {
    python: Python,
    /// The last one leads to the stray member.
    relays: [Relay; 3],
    cluster: EtcdCluster,
    stray: EtcdServer,
}

impl Scene {
    /// Python's `client` has used the cluster while it was whole.
    fn new() -> Self {
        let (cluster, stray) = (EtcdCluster::start_with(3, etcd()), etcd().start());
        cluster[0].oracle().v3().put("job/1", "the holder");
        let relays = [0, 1, 2].map(|member| Relay::to(cluster[member].endpoint()));
        let python = Python::with(&relays.each_ref().map(Relay::endpoint));
        python.run(
            "
            client = Client(endpoints)
            own_id = client.kv.get('key').cluster_id
            ",
        );
        relays[2].route_to(stray.endpoint());
        relays[2].cut();
        Self { python, relays, cluster, stray }
    }

    /// Python's `reads` collects the ids of the clusters that answer `client`.
    fn lose_the_good_members_for(&self, outage: Duration) {
        self.python.run(
            "
            reads = Loop(lambda: client.kv.get('key').cluster_id)
            reads.wait_for_success()
            ",
        );
        self.relays[..2].iter().for_each(Relay::block);
        thread::sleep(outage);
        (0..2).for_each(|member| self.relays[member].route_to(self.cluster[member].endpoint()));
        self.python.run("reads.wait_for_success()");
    }
}

#[test]
fn no_new_client_gets_the_held_lock() {
    let scene = Scene::new();
    scene.python.run(
        "
        for _ in range(30):
            with Client(endpoints) as new, raises(Locked):
                new.try_lock('job')
        ",
    );
    assert_eq!(scene.stray.oracle().v3().revision(), 1, "the stray member has got a write");
}

#[test]
fn a_client_stays_with_its_cluster_through_a_short_outage() {
    let scene = Scene::new();
    scene.lose_the_good_members_for(Duration::from_millis(150));
    scene.python.run(
        "
        equal(set(reads.results), {own_id})
        raises(Locked, client.try_lock, 'job')
        ",
    );
}

#[test]
fn a_client_stays_with_its_cluster_through_a_long_outage() {
    let scene = Scene::new();
    scene.lose_the_good_members_for(Duration::from_secs(8));
    scene.python.run(
        "
        equal(set(reads.results), {own_id})
        raises(Locked, client.try_lock, 'job')
        ",
    );
}
