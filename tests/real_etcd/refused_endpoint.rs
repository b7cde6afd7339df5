//! The first endpoint refuses the connection, and the second is a real etcd.

use etcd_test_clients::{config, starting_at_first};
use etcd_test_support::{EtcdServer, refused_endpoint};

#[test]
fn each_kind_of_write_goes_on_to_the_second_endpoint() {
    let (refused, etcd) = (refused_endpoint(), EtcdServer::builder().plain().without_auth().start());
    let endpoints = [refused.endpoint(), etcd.endpoint()];
    let fresh = || starting_at_first(&config(&endpoints), &endpoints[0]);
    fresh().keys().set("/retry", "v").wait().expect("a set goes on");
    fresh().keys().create("/created", "v").wait().expect("a create goes on: nothing was sent");
    fresh().keys().delete("/retry").wait().expect("a delete goes on: nothing was sent");
    let oracle = etcd.oracle();
    assert_eq!((oracle.value("/retry"), oracle.value("/created")), (None, Some("v".into())));
}
