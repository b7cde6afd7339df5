//! The members API of real clusters.

use etcd_client::admin::Member;
use etcd_client::{Error, ErrorKind, Outcome};
use etcd_test_clients::{client, client_of_all, kinds, ms};
use etcd_test_support::{EtcdCluster, Oracle, RefusedEndpoint, refused_endpoint, wait_for, wait_until};

use crate::without_v2;

fn member_of<'a>(members: &'a [Member], name: &str) -> &'a Member {
    members.iter().find(|member| member.name == name).unwrap_or_else(|| panic!("no {name} in {members:?}"))
}

/// A peer URL where no member will ever start.
fn nowhere() -> (RefusedEndpoint, String) {
    let endpoint = refused_endpoint();
    let url = endpoint.endpoint();
    (endpoint, url)
}

// etcd: ClusterOf1, ClusterOf3.
#[test]
fn the_list_and_the_leader_are_those_of_the_cluster() {
    for count in [1, 3] {
        let cluster = EtcdCluster::start(count);
        let client = client_of_all(&cluster.endpoints());
        let members = client.members().list().wait().expect("a list");
        assert_eq!(members.len(), count);
        for server in cluster.members() {
            let member = member_of(&members, server.name());
            assert_eq!(member.client_urls, [server.endpoint()]);
            assert_eq!(member.peer_urls.len(), 1);
        }
        let told = Oracle::new(cluster[0].endpoint()).get("/v2/members").json();
        let id = told["members"][0]["id"].as_str().expect("an id").to_owned();
        assert!(members.iter().any(|member| format!("{:x}", member.id) == id));
        let leader = cluster[cluster.leader()].name().to_owned();
        assert_eq!(&client.members().leader().wait().expect("a leader"), member_of(&members, &leader));
    }
}

// etcd: DoubleClusterSize, DecreaseClusterSize, RestartRemoved, Issue2904 and Issue3699 need new processes; here is what
// they ask of the client.
#[test]
fn a_member_is_added_updated_and_removed() {
    let cluster = EtcdCluster::start(3);
    let client = client_of_all(&cluster.endpoints());
    let ((_first, first), (_second, second)) = (nowhere(), nowhere());
    let taken = member_of(&client.members().list().wait().expect("a list"), cluster[0].name()).peer_urls[0].clone();
    let assert_conflict = |failure: Error| {
        assert_eq!(
            (failure.kind(), failure.http_status(), failure.outcome()),
            (ErrorKind::Members, Some(409), Outcome::NotApplied)
        );
        assert_eq!(failure.api_message(), Some("membership: peerURL exists"));
    };
    // etcd answers 500 to a change of members until the connections between them are five seconds old, and nothing at all to one
    // that a change of leader has swallowed.
    let refusal = || client.members().add([&taken]).wait().err().filter(|failure| failure.http_status() == Some(409));
    assert_conflict(wait_for("the cluster takes changes", refusal));
    let listed = |is_it: &dyn Fn(&Member) -> bool| {
        let members = client.members().list().wait().expect("a list");
        members.into_iter().find(is_it)
    };
    // Old etcd can drop a member change that directly follows another, so a write comes between them.
    let settled = || {
        Oracle::new(cluster[0].endpoint()).set("/settled", "");
        &client
    };
    let adding =
        || settled().members().add([&first]).wait().ok().or_else(|| listed(&|member| member.peer_urls == [&*first]));
    let added = wait_for("it is added", adding);
    assert_eq!((&*added.name, added.client_urls.len(), &added.peer_urls), ("", 0, &vec![first.clone()]));
    let listed = |id: u64| listed(&|member| member.id == id);
    wait_until("the new member is listed", || listed(added.id).as_ref() == Some(&added));

    settled().members().update(added.id, [&second]).wait().expect("updated");
    wait_until("its new URL is listed", || {
        listed(added.id).is_some_and(|member| member.peer_urls == [second.as_str()])
    });
    assert_conflict(settled().members().update(added.id, [&taken]).wait().expect_err("taken"));

    settled().members().remove(added.id).wait().expect("removed");
    wait_until("it is gone", || listed(added.id).is_none());
    let mut strangers = vec![0xabc];
    match without_v2::remembers_removed_members() {
        true => settled().members().remove(added.id).wait().expect("410 is a success"),
        false => strangers.push(added.id),
    }
    for id in strangers {
        let results = [settled().members().remove(id).wait(), settled().members().update(id, [&second]).wait()];
        for failure in results.map(|result| result.expect_err("no such member")) {
            assert_eq!((failure.kind(), failure.http_status()), (ErrorKind::Members, Some(404)), "{failure:?}");
            assert_eq!(failure.api_message(), Some(format!("No such member: {id:x}").as_str()));
        }
    }
}

// etcd: RejectUnhealthyAdd, RejectUnhealthyRemove: their TODO asks for more than "has no leader".
#[test]
fn a_change_that_would_cost_the_quorum_is_not_made() {
    let cluster = EtcdCluster::start(3);
    let client = client(&cluster[0].endpoint());
    let members = client.members().list().wait().expect("a list");
    let (_port, url) = nowhere();
    cluster[2].kill();
    for result in [
        client.members().add([&url]).wait().map(drop),
        client.members().remove(member_of(&members, cluster[1].name()).id).wait(),
    ] {
        let failure = result.expect_err("two of three are too few");
        assert!(
            failure.http_status() >= Some(500) && failure.to_string().contains(&cluster[0].endpoint()),
            "{failure:?}"
        );
    }
    assert_eq!(client.members().list().wait().expect("a list").len(), 3);
}

#[test]
fn without_a_quorum_there_is_no_leader_and_the_error_says_so() {
    let cluster = EtcdCluster::start(3);
    let client = client(&cluster[0].endpoint());
    // A login needs the quorum.
    client.members().leader().wait().expect("a leader");
    cluster[1].kill();
    cluster[2].kill();
    let failure = wait_for("the leader is lost", || client.members().leader().wait().err());
    assert_eq!((failure.kind(), kinds(&failure)), (ErrorKind::Cluster, vec![ErrorKind::NoLeader]), "{failure:?}");
    assert!(failure.to_string().contains("has no leader"), "{failure}");
    for list in [client.members().list(), client.members().list().timeout(ms(900))] {
        assert_eq!(list.wait().expect("the list is known all the same").len(), 3);
    }
}

mod slow {
    use super::*;

    #[test]
    fn a_leader_that_is_removed_is_followed_by_another() {
        let cluster = EtcdCluster::start(3);
        let survivors = cluster.followers();
        let client = client_of_all(&survivors.iter().map(|&number| cluster[number].endpoint()).collect::<Vec<_>>());
        let leader = client.members().leader().wait().expect("a leader");
        // The answer may get lost with the leader; that it is gone is what counts.
        wait_until("the leader is removed", || {
            let _ = client.members().remove(leader.id).wait();
            client.members().list().wait().is_ok_and(|members| members.iter().all(|member| member.id != leader.id))
        });
        let next =
            wait_for("another leader", || client.members().leader().wait().ok().filter(|next| next.id != leader.id));
        assert!(survivors.iter().any(|&number| cluster[number].name() == next.name), "{next:?}");
    }
}
