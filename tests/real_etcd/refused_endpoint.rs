//! The first endpoint refuses the connection, and the second is a real etcd.

use etcd_test_harness::{Client, Config};
use etcd_test_support::{EtcdServer, refused_endpoint};

#[test]
fn each_kind_of_write_goes_on_to_the_second_endpoint() {
    let (refused, etcd) = (refused_endpoint(), EtcdServer::builder().plain().without_auth().start());
    let endpoints = [refused.endpoint(), etcd.endpoint()];
    let fresh = || Client::starting_at_first(|| Config::new(&endpoints), &endpoints[0]);
    fresh().set("/retry", "v").expect("a set goes on");
    fresh().create("/created", "v").expect("a create goes on: nothing was sent");
    fresh().delete("/retry").expect("a delete goes on: nothing was sent");
    let oracle = etcd.oracle();
    assert_eq!((oracle.value("/retry"), oracle.value("/created")), (None, Some("v".into())));
}
