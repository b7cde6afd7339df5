//! A learner serves only serializable gets.

use etcd_client::ApiCode;
use etcd_client::kv::GetOptions;
use etcd_test_clients::starting_at_first;
use etcd_test_support::EtcdCluster;
use serde_json::json;

use crate::kv::store::{client_of, puts, refused, v3_only};

/// A voter and a learner.
fn cluster() -> EtcdCluster {
    let builder = v3_only().plain().without_auth().extra_args(["--strict-reconfig-check=false"]);
    let mut cluster = EtcdCluster::start_with(1, builder);
    let voter = cluster[0].oracle().v3();
    cluster.grow(|url| drop(voter.ask("/v3/cluster/member/add", &json!({ "peerURLs": [url], "isLearner": true }))));
    cluster
}

#[test]
fn kv_for_learner() {
    let cluster = cluster();
    let client = client_of(&cluster[1]);
    let kv = client.kv();
    kv.get_with("a", &GetOptions::new().serializable(true)).wait().expect("a serializable get");
    refused(kv.get("a").wait(), ApiCode::NOT_SUPPORTED_FOR_LEARNER);
    refused(kv.put("a", "1").wait(), ApiCode::NOT_SUPPORTED_FOR_LEARNER);
    refused(kv.delete("a").wait(), ApiCode::NOT_SUPPORTED_FOR_LEARNER);
    refused(kv.commit(&puts(1)).wait(), ApiCode::NOT_SUPPORTED_FOR_LEARNER);
}

#[test]
fn balancer_support_learner() {
    let cluster = cluster();
    let client = || starting_at_first(&etcd_test_clients::config(&cluster.endpoints()), &cluster[1].endpoint());
    client().kv().put("a", "1").wait().expect("the voter takes the put");
    assert_eq!(client().kv().get("a").wait().expect("the voter takes the get").kvs[0].version(), 1);
}
