//! A learner serves only serializable gets.

use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::{Client, Config, KvGet};
use etcd_test_support::EtcdCluster;
use serde_json::json;

use crate::kv::store::{config, puts, refused, v3_only};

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
    let client = config(&cluster[1]).build();
    let kv = client.kv();
    kv.get_with("a", &KvGet { serializable: true, ..KvGet::default() }).expect("a serializable get");
    for result in [kv.get("a"), kv.put("a", "1"), kv.delete("a"), kv.commit(&puts(1))] {
        refused(result, ETCD_API_NOT_SUPPORTED_FOR_LEARNER);
    }
}

#[test]
fn balancer_support_learner() {
    let cluster = cluster();
    let client = || Client::starting_at_first(|| Config::new(&cluster.endpoints()), &cluster[1].endpoint());
    client().kv().put("a", "1").expect("the voter takes the put");
    assert_eq!(client().kv().get("a").expect("the voter takes the get").kv().version, 1);
}
