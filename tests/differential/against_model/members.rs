//! Changes of the members. Only learners are added, because a voter that never starts would cost the majority.

use etcd_test_simulation::etcd::messages::*;
use etcd_test_support::refused_endpoint;

use crate::server::assert_alike;
use crate::wire::Wire;

const UNKNOWN_ID: u64 = 5;

#[test]
fn a_learner_is_added_changed_and_removed() {
    let reserved = [(); 3].map(|()| refused_endpoint());
    assert_alike(move |server| {
        let wire = Wire::connect(server);
        let [first, second, third] = reserved.each_ref().map(|endpoint| vec![endpoint.endpoint()]);
        let list = || wire.call::<MemberListResponse>("Cluster/MemberList", &MemberListRequest { linearizable: true });
        let voter = list().expect("the members").members.remove(0);
        // Ids differ between the servers, and so do the name and the URLs of the voter.
        let describe = |header: Option<ResponseHeader>, members: Vec<Member>| {
            let is_sorted = members.is_sorted_by_key(|member| member.id);
            let (voters, others): (Vec<_>, Vec<_>) = members.into_iter().partition(|member| *member == voter);
            let others: Vec<_> = others.into_iter().map(|member| Member { id: 0, ..member }).collect();
            (header, is_sorted, voters.len(), others)
        };
        // Old etcd can drop a member change that directly follows another, so a write comes between them.
        let settled = || {
            wire.put("settled", "", 0);
            &wire
        };
        let add = |peer_urls: &[String]| {
            let request = MemberAddRequest { peer_urls: peer_urls.to_vec(), is_learner: true };
            let added = settled().call::<MemberAddResponse>("Cluster/MemberAdd", &request);
            server.note(&request, added.clone().map(|added| describe(added.header, added.members)));
            added.ok().and_then(|added| added.member)
        };
        let remove = |id| {
            let removed = settled().call::<MemberRemoveResponse>("Cluster/MemberRemove", &MemberRemoveRequest { id });
            server.note(("remove", id), removed.map(|removed| describe(removed.header, removed.members)));
        };

        add(&voter.peer_urls);
        let learner = add(&first).expect("a learner").id;
        add(&second);
        server.note("the members", list().map(|listed| describe(listed.header, listed.members)));
        for id in [learner, voter.id, UNKNOWN_ID] {
            settled().compare::<AuthDoneResponse>("Cluster/MemberPromote", &MemberPromoteRequest { id });
        }
        remove(UNKNOWN_ID);
        for (id, urls) in [(learner, &first), (learner, &third), (learner, &voter.peer_urls), (UNKNOWN_ID, &second)] {
            let request = MemberUpdateRequest { id, peer_urls: urls.clone() };
            let updated =
                settled().call::<MemberUpdateResponse>("Cluster/MemberUpdate", &request).map(|mut updated| {
                    // 3.4.23 and 3.5.5 forget in an update that the member is a learner. The model does not copy that bug.
                    updated.members.iter_mut().for_each(|member| member.is_learner = false);
                    describe(updated.header, updated.members)
                });
            server.note(&request, updated);
        }
        remove(learner);
        remove(learner);
    });
}
