//! What the random calls leave out about leases: the limits of a TTL, and its end.

use etcd_test_simulation::etcd::messages::watch_request::RequestUnion;
use etcd_test_simulation::etcd::messages::*;

use crate::server::assert_alike;
use crate::wire::Wire;

#[test]
fn a_ttl_has_limits() {
    assert_alike(|server| {
        let wire = Wire::connect(server);
        for (id, ttl) in (1..).zip([-1, 0, 1, 2, 3, 9_000_000_000, 9_000_000_001]) {
            wire.compare::<LeaseGrantResponse>("Lease/LeaseGrant", &LeaseGrantRequest { ttl, id });
        }
    });
}

#[test]
fn a_lease_expires_with_its_keys() {
    assert_alike(|server| {
        let (wire, id) = (Wire::connect(server), 7);
        wire.compare::<LeaseGrantResponse>("Lease/LeaseGrant", &LeaseGrantRequest { ttl: 3, id });
        wire.put("b", "1", id);
        let start_revision = wire.put("a", "2", id) + 1;
        let all = WatchCreateRequest { key: "a".into(), range_end: "z".into(), start_revision, ..Default::default() };
        let mut watch = wire.open("Watch/Watch");
        watch.send(&WatchRequest { request_union: Some(RequestUnion::CreateRequest(all)) });
        watch.receive::<WatchResponse>().expect("a watch");
        server.note("the expiry", watch.receive::<WatchResponse>());

        wire.compare::<LeaseKeepAliveResponse>("Lease/LeaseKeepAlive", &LeaseKeepAliveRequest { id });
        wire.compare::<LeaseTimeToLiveResponse>("Lease/LeaseTimeToLive", &LeaseTimeToLiveRequest { id, keys: true });
        wire.compare::<LeaseLeasesResponse>("Lease/LeaseLeases", &LeaseLeasesRequest {});
        wire.compare::<LeaseRevokeResponse>("Lease/LeaseRevoke", &LeaseRevokeRequest { id });
    });
}
