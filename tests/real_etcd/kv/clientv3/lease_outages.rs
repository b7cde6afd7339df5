//! Leases and sessions on several members, and on members that fail.

use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Context, Failure};
use etcd_test_support::{EtcdCluster, wait_for, wait_until};

use super::lease::{LONG_MS, lease_of, wait_for_renewal};
use crate::kv::store::{config, v3_only};

/// Also survives an election and a restart.
const OUTAGE_MS: i64 = 21_000;

#[test]
fn lease_keep_alive_close_after_disconnect_revoke() {
    let server = v3_only().start();
    let client = config(&server).build();
    let session = wait_for("a session", || client.session(None, 9000).ok());
    server.restart();
    // After a stall of the machine, the lease is gone already.
    wait_until("the lease is gone", || {
        let revoked = config(&server).build().lease_revoke(None, session.lease());
        revoked.is_err_and(|failure| failure.api_code == ETCD_API_LEASE_NOT_FOUND)
    });
    wait_until("the session ends", || session.status() == ETCD_ERR_LEASE_LOST);
}

#[test]
fn lease_keep_alive_init_timeout() {
    let server = v3_only().start();
    let client = config(&server).build();
    let lease = lease_of(&client, &[]);
    server.stop_process();
    let resumed = client.resume_session(Some(&Context::with_timeout_ms(200)), lease);
    assert_eq!(resumed.map(drop).expect_err("no answer").status, ETCD_ERR_DEADLINE_EXCEEDED);
}

#[test]
fn lease_keep_alive_ttl_timeout() {
    let server = v3_only().start();
    let client = config(&server).build();
    let session = wait_for("a session", || client.session(None, 1000).ok());
    let context = session.context(None);
    server.kill();
    assert_eq!((context.wait(30_000), context.status()), (ETCD_OK, ETCD_ERR_LEASE_LOST));
}

#[test]
fn lease_renew_lost_quorum() {
    let cluster = EtcdCluster::start_with(2, v3_only().plain());
    let client = config(&cluster[0]).build();
    let session = wait_for("a session", || client.session(None, OUTAGE_MS).ok());
    cluster[1].stop_process();
    wait_until("there is no leader", || {
        cluster[0].oracle().get("/metrics").text().contains("etcd_server_has_leader 0")
    });
    cluster[1].continue_process();
    wait_for_renewal(&session);
}

#[test]
fn v3_lease_failover() {
    let cluster = EtcdCluster::start_with(3, v3_only().plain());
    let leader = &cluster[cluster.leader()];
    let client = Client::starting_at_first(|| Config::new(&cluster.endpoints()), &leader.endpoint());
    let session = wait_for("a session", || client.session(None, OUTAGE_MS).ok());
    leader.kill();
    wait_for_renewal(&session);
}

#[test]
fn v3_lease_renew_stress() {
    let cluster = EtcdCluster::start_with(3, v3_only().plain());
    let client = config(&cluster[cluster.followers()[0]]).build();
    // An election on a stalled machine may fail a call, but must not hide the lease.
    let answer = |result: Result<i64, Failure>| {
        Some(result).filter(|result| !matches!(result, Err(failure) if failure.status != ETCD_ERR_API))
    };
    for _ in 0..30 {
        let lease = wait_for("a lease", || client.lease_grant(None, LONG_MS, 0).ok()).id;
        assert_eq!(wait_for("a renewal", || answer(client.lease_keep_alive(None, lease))), Ok(LONG_MS));
        let granted = || client.lease_get(None, lease, false).map(|info| info.granted_ttl_ms);
        assert_eq!(wait_for("the TTL", || answer(granted())), Ok(LONG_MS));
    }
}
