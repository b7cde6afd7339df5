//! A learner from its admission to its leadership.

use etcd_client::{ApiCode, Client, ErrorKind, Protocol};
use etcd_test_clients::{PATIENT, ms};
use etcd_test_support::{Api, EtcdCluster, EtcdServer, refused_endpoint, wait_until};

use super::{builder, config, refused};

const ANY_CHANGE: [&str; 1] = ["--strict-reconfig-check=false"];

#[test]
fn a_learner_is_promoted_and_then_leads() {
    let mut cluster = EtcdCluster::start_with(1, builder().extra_args(ANY_CHANGE));
    let client = Client::new(config(&cluster[0])).expect("a client");
    let voter = client.members().leader().wait().expect("a leader").id;
    let mut learner = 0;
    cluster.grow(|url| {
        learner = client.members().add_learner([url]).wait().expect("a learner").id;
        refused(client.members().promote(learner).wait(), ErrorKind::Members, ApiCode::LEARNER_NOT_READY);
    });
    let status = || client.maintenance().status(Some(&cluster[1].endpoint())).wait().expect("a status");
    assert!(status().is_learner);
    let members = client.members().list().wait().expect("members");
    assert!(members.iter().all(|member| member.is_learner == (member.id == learner)));
    refused(
        client.members().add_learner([refused_endpoint().endpoint()]).wait(),
        ErrorKind::Members,
        ApiCode::TOO_MANY_LEARNERS,
    );
    // Old etcd can drop a member change that directly follows another, so a write comes between them.
    let promote = |id| client.kv().put("settled", "").wait().and_then(|_| client.members().promote(id).wait());
    refused(promote(voter), ErrorKind::Members, ApiCode::MEMBER_NOT_LEARNER);
    refused(promote(0xabc), ErrorKind::Members, ApiCode::MEMBER_NOT_FOUND);
    refused(client.maintenance().move_leader(learner).wait(), ErrorKind::Api, ApiCode::BAD_LEADER_TRANSFEREE);

    wait_until("the learner has caught up", || promote(learner).is_ok());
    wait_until("it knows that it votes", || !status().is_learner);
    // For the way back, the leader is not among the client's endpoints. A stall can cause an election at any time.
    let impatient = Client::new(config(&cluster[0]).request_timeout(ms(5000))).expect("a client");
    for id in [learner, voter] {
        wait_until("the member leads", || {
            impatient.maintenance().move_leader(id).wait().is_ok() && status().leader_id == id
        });
    }
}

#[test]
fn a_v2_client_adds_a_learner_but_does_not_list_it_as_one() {
    if Api::of_this_run() == Api::V2 {
        let (server, peer) =
            (EtcdServer::builder().plain().without_auth().extra_args(ANY_CHANGE).start(), refused_endpoint());
        let client = Client::new(
            etcd_test_clients::config(&[server.endpoint()]).protocol(Protocol::V2).request_timeout(PATIENT),
        )
        .expect("a client");
        assert!(client.members().add_learner([peer.endpoint()]).wait().expect("a learner").is_learner);
        let members = client.members().list().wait().expect("members");
        assert_eq!(members.iter().map(|member| member.is_learner).collect::<Vec<_>>(), [false, false]);
    }
}

#[test]
fn a_new_member_or_learner_can_have_several_peer_urls() {
    for is_learner in [false, true] {
        let (server, peers) = (builder().extra_args(ANY_CHANGE).start(), [refused_endpoint(), refused_endpoint()]);
        let client = Client::new(config(&server)).expect("a client");
        let mut urls = peers.each_ref().map(|peer| peer.endpoint());
        let members = client.members();
        let add = |urls: &[String]| if is_learner { members.add_learner(urls) } else { members.add(urls) };
        assert_eq!(add(&[]).wait().expect_err("none").kind(), ErrorKind::InvalidArgument);
        let added = add(&urls).wait().expect("a member");
        urls.sort();
        assert_eq!((added.peer_urls, added.is_learner), (urls.to_vec(), is_learner));
    }
}
