//! The status, compactions and hashes. The model has no database, so sizes and the hash itself are left out.

use etcd_test_simulation::etcd::messages::*;

use crate::server::assert_alike;
use crate::wire::Wire;

#[test]
fn the_status_of_a_healthy_member() {
    assert_alike(|server| {
        let wire = Wire::connect(server);
        wire.put("a", "1", 0);
        let status: StatusResponse = wire.call("Maintenance/Status", &StatusRequest {}).expect("the status");
        server.note("the status", (status.header, status.version, status.errors, status.is_learner));
        wire.compare::<AlarmResponse>("Maintenance/Alarm", &AlarmRequest::default());
        for target_id in [status.leader, 1] {
            let moved = wire.call::<AuthDoneResponse>("Maintenance/MoveLeader", &MoveLeaderRequest { target_id });
            server.note("a move of the leader", moved);
        }
    });
}

#[test]
fn hashes_around_compactions() {
    assert_alike(|server| {
        let wire = Wire::connect(server);
        let newest = (0..4).map(|_| wire.put("a", "1", 0)).max().expect("a revision");
        for compaction in [-1, 3, 3, 2, newest + 1] {
            wire.compact(compaction);
            for revision in 0..=newest + 1 {
                let hashed = wire.call::<HashKvResponse>("Maintenance/HashKV", &HashKvRequest { revision });
                // From 3.5.5 on, etcd keeps the hash that a compaction has made, with the compaction before that one.
                let compacted = |hashed: HashKvResponse| (revision != 3).then_some(hashed.compact_revision);
                server.note(("a hash", revision), hashed.map(|hashed| (hashed.header, compacted(hashed))));
            }
        }
    });
}

#[test]
fn a_compaction_at_revision_0_cannot_be_repeated() {
    assert_alike(|server| (0..2).for_each(|_| Wire::connect(server).compact(0)));
}
