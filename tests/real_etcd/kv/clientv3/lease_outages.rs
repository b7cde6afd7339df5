//! Leases and sessions on several members, and on members that fail.

use std::time::Duration;

use etcd_client::{ApiCode, ErrorKind, Result};
use etcd_test_clients::{ms, starting_at_first};
use etcd_test_support::{EtcdCluster, wait_for, wait_until};

use super::lease::{LONG_TTL, is_lost, lease_of, wait_for_renewal};
use crate::kv::store::{client_of, v3_only};

/// Also survives an election and a restart.
const OUTAGE_TTL: Duration = Duration::from_secs(21);

#[test]
fn lease_keep_alive_close_after_disconnect_revoke() {
    let server = v3_only().start();
    let client = client_of(&server);
    let session = wait_for("a session", || client.session(Duration::from_secs(9)).wait().ok());
    server.restart();
    // After a stall of the machine, the lease is gone already.
    wait_until("the lease is gone", || {
        let revoked = client_of(&server).leases().revoke(session.lease()).wait();
        revoked.is_err_and(|failure| failure.api_code() == Some(ApiCode::LEASE_NOT_FOUND))
    });
    wait_until("the session ends", || is_lost(&session));
}

#[test]
fn lease_keep_alive_init_timeout() {
    let server = v3_only().start();
    let client = client_of(&server);
    let lease = lease_of(&client, &[]);
    server.stop_process();
    let resumed = client.resume_session(lease).timeout(ms(200)).wait();
    assert_eq!(resumed.expect_err("no answer").kind(), ErrorKind::DeadlineExceeded);
}

#[test]
fn lease_keep_alive_ttl_timeout() {
    let server = v3_only().start();
    let client = client_of(&server);
    let session = wait_for("a session", || client.session(Duration::from_secs(1)).wait().ok());
    let context = session.context();
    server.kill();
    assert_eq!(context.wait_timeout(Duration::from_secs(30)).expect("a wait"), Some(ErrorKind::LeaseLost));
}

#[test]
fn lease_renew_lost_quorum() {
    let cluster = EtcdCluster::start_with(2, v3_only().plain());
    let client = client_of(&cluster[0]);
    let session = wait_for("a session", || client.session(OUTAGE_TTL).wait().ok());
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
    let client = starting_at_first(&etcd_test_clients::config(&cluster.endpoints()), &leader.endpoint());
    let session = wait_for("a session", || client.session(OUTAGE_TTL).wait().ok());
    leader.kill();
    wait_for_renewal(&session);
}

#[test]
fn v3_lease_renew_stress() {
    let cluster = EtcdCluster::start_with(3, v3_only().plain());
    let client = client_of(&cluster[cluster.followers()[0]]);
    // An election on a stalled machine may fail a call, but must not hide the lease.
    let answer = |result: Result<Duration>| {
        Some(result).filter(|result| !matches!(result, Err(failure) if failure.kind() != ErrorKind::Api))
    };
    for _ in 0..30 {
        let lease = wait_for("a lease", || client.leases().grant(LONG_TTL).wait().ok()).id;
        let renewed = || client.leases().keep_alive(lease).wait().map(|lease| lease.ttl);
        assert_eq!(wait_for("a renewal", || answer(renewed())).expect("the lease"), LONG_TTL);
        let granted = || client.leases().get(lease).wait().map(|info| info.granted_ttl);
        assert_eq!(wait_for("the TTL", || answer(granted())).expect("the lease"), LONG_TTL);
    }
}
