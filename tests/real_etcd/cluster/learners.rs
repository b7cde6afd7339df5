//! A learner from its admission to its leadership.

use etcd_test_harness::Config;
use etcd_test_harness::capi::client::config::ETCD_PROTOCOL_V2;
use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::capi::status::*;
use etcd_test_support::{Api, EtcdCluster, EtcdServer, refused_endpoint, wait_until};

use super::{builder, config, refused};

const ANY_CHANGE: [&str; 1] = ["--strict-reconfig-check=false"];

#[test]
fn a_learner_is_promoted_and_then_leads() {
    let mut cluster = EtcdCluster::start_with(1, builder().extra_args(ANY_CHANGE));
    let client = config(&cluster[0]).build();
    let (voter, mut learner) = (client.members_leader(None).expect("a leader").id, String::new());
    cluster.grow(|url| {
        learner = client.members_add_learner(url).expect("a learner").id;
        refused(client.members_promote(&learner), ETCD_ERR_MEMBERS, ETCD_API_LEARNER_NOT_READY);
    });
    let status = || client.maintenance().status(Some(&cluster[1].endpoint())).expect("a status");
    assert!(status().is_learner);
    assert!(
        client.members_list(None).expect("members").iter().all(|member| member.is_learner == (member.id == learner))
    );
    refused(client.members_add_learner(&refused_endpoint().endpoint()), ETCD_ERR_MEMBERS, ETCD_API_TOO_MANY_LEARNERS);
    // Old etcd can drop a member change that directly follows another, so a write comes between them.
    let promote = |id: &str| client.kv().put("settled", "").and_then(|_| client.members_promote(id));
    refused(promote(&voter), ETCD_ERR_MEMBERS, ETCD_API_MEMBER_NOT_LEARNER);
    refused(promote("abc"), ETCD_ERR_MEMBERS, ETCD_API_MEMBER_NOT_FOUND);
    refused(client.maintenance().move_leader(&learner), ETCD_ERR_API, ETCD_API_BAD_LEADER_TRANSFEREE);

    wait_until("the learner has caught up", || promote(&learner).is_ok());
    wait_until("it knows that it votes", || !status().is_learner);
    // For the way back, the leader is not among the client's endpoints. A stall can cause an election at any time.
    let impatient = config(&cluster[0]).request_timeout_ms(5000).build();
    for id in [learner, voter] {
        wait_until("the member leads", || impatient.maintenance().move_leader(&id).is_ok() && status().leader_id == id);
    }
}

#[test]
fn a_v2_client_adds_a_learner_but_does_not_list_it_as_one() {
    if Api::of_this_run() == Api::V2 {
        let (server, peer) =
            (EtcdServer::builder().plain().without_auth().extra_args(ANY_CHANGE).start(), refused_endpoint());
        let client = Config::new(&[server.endpoint()]).protocol(ETCD_PROTOCOL_V2).patient().build();
        assert!(client.members_add_learner(&peer.endpoint()).expect("a learner").is_learner);
        let members = client.members_list(None).expect("members");
        assert_eq!(members.iter().map(|member| member.is_learner).collect::<Vec<_>>(), [false, false]);
    }
}

#[test]
fn a_new_member_or_learner_can_have_several_peer_urls() {
    for is_learner in [false, true] {
        let (server, peers) = (builder().extra_args(ANY_CHANGE).start(), [refused_endpoint(), refused_endpoint()]);
        let (client, mut urls) = (config(&server).build(), peers.each_ref().map(|peer| peer.endpoint()));
        assert_eq!(client.members_add_with_urls(&[], is_learner).expect_err("none").status, ETCD_ERR_INVALID_ARGUMENT);
        let added = client.members_add_with_urls(&[&urls[0], &urls[1]], is_learner).expect("a member");
        urls.sort();
        assert_eq!((added.peer_urls, added.is_learner), (urls.to_vec(), is_learner));
    }
}
