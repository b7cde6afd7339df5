//! `etcd_session_*`, and what closing the client releases.

use std::time::{Duration, Instant};

use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Config, Context, Session};
use etcd_test_support::{EtcdCluster, GrpcProxy, holds_unless_stalled, wait_until};

use crate::kv::store::{Store, config, not_applied, v3_only, with_lease};

/// For a session that must survive its TTL. A renewal then has 1.7 seconds, and 0.7 at a second member.
const TTL_MS: i64 = 3000;
const HARMFUL_STALL: Duration = Duration::from_millis(400);

/// A session of a minute that holds this key.
fn holding(store: &Store, key: &str) -> Session {
    let session = store.client.session(None, 0).expect("a session");
    store.kv().put_with(key, "v", &with_lease(session.lease())).expect("a put");
    session
}

/// Waits until a renewal succeeds or the session is lost.
fn is_renewed(session: &Session) -> bool {
    // In this order, a stall between two readings cannot look like a renewal.
    let (left, started) = (session.left_ms(), Instant::now());
    wait_until("a renewal or the loss", || {
        started.elapsed().as_millis() as i64 + session.left_ms() > left + 100 || session.status() != ETCD_OK
    });
    session.status() == ETCD_OK
}

#[test]
fn closing_a_session_deletes_its_keys_and_cancels_its_context() {
    let store = Store::empty();
    let session = holding(&store, "a");
    let context = session.context(None);
    assert_eq!((store.oracle.granted_ttl(session.lease()), session.status(), context.status()), (60, ETCD_OK, ETCD_OK));
    assert!((1..=58_000).contains(&session.left_ms()));
    session.close_async(None).completed().take_status().expect("closed");
    assert_eq!(
        (store.content(), session.status(), context.status()),
        (String::new(), ETCD_ERR_LEASE_LOST, ETCD_ERR_CANCELED)
    );
    not_applied(session.close(None), ETCD_ERR_LEASE_LOST);
}

#[test]
fn closing_reports_a_lease_that_somebody_has_revoked() {
    let store = Store::empty();
    let session = holding(&store, "a");
    store.oracle.revoke(session.lease());
    not_applied(session.close(None), ETCD_ERR_LEASE_LOST);
}

#[test]
fn a_context_ends_with_its_parent_or_the_free_but_does_not_end_the_session() {
    let (store, parent) = (Store::empty(), Context::new());
    let session = store.client.session(Some(&parent), 0).expect("a session");
    let contexts = [Some(&parent), Some(&Context::with_timeout_ms(0)), None].map(|parent| session.context(parent));
    parent.cancel();
    assert_eq!(contexts.each_ref().map(Context::status), [ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED, ETCD_OK]);
    assert_eq!(session.status(), ETCD_OK);
    drop(session);
    assert_eq!(
        contexts.each_ref().map(Context::status),
        [ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED, ETCD_ERR_CANCELED]
    );
}

#[test]
fn a_detached_session_releases_nothing_and_can_be_resumed() {
    let store = Store::empty();
    let lease = holding(&store, "a").lease();
    let session = store.client.resume_session(None, lease).expect("the lease of the freed session");
    let context = session.context(None);
    assert_eq!([session.detach(), session.detach(), session.status()], [ETCD_OK, ETCD_ERR_CLOSED, ETCD_ERR_CLOSED]);
    assert_eq!(context.status(), ETCD_ERR_CANCELED);
    not_applied(session.close(None), ETCD_ERR_CLOSED);
    drop(session);
    store.client.close(0).expect("closed");
    assert_eq!(store.content(), "a=v");
    let resuming = config(&store.server).build().resume_session_async(None, lease);
    resuming.completed().take_session().expect("a session").close(None).expect("closed");
    assert_eq!(store.content(), "");
}

#[test]
fn closing_the_client_revokes_live_freed_and_untaken_sessions() {
    let store = Store::empty();
    drop(holding(&store, "freed"));
    let (live, untaken) = (holding(&store, "live"), store.client.session_async(None, 0));
    let context = live.context(None);
    untaken.completed();
    assert_eq!(store.oracle.leases().len(), 3);
    store.client.close(0).expect("closed");
    assert_eq!(
        (store.oracle.leases(), live.status(), context.status()),
        (vec![], ETCD_ERR_LEASE_LOST, ETCD_ERR_CANCELED)
    );
    not_applied(store.client.session(None, 0), ETCD_ERR_CLOSED);
}

#[test]
fn a_session_that_nobody_takes_is_revoked() {
    let store = Store::empty();
    store.client.session_async(None, 600_000).completed();
    wait_until("the revocation", || store.oracle.leases().is_empty());
}

#[test]
fn a_session_outlasts_its_ttl_and_its_login_while_a_freed_or_detached_one_expires() {
    let server = v3_only().plain().auth("root", "toor").start();
    let (client, oracle) = (config(&server).credentials("root", "toor").build(), server.oracle().v3());
    holds_unless_stalled("the session is renewed", HARMFUL_STALL, || {
        let sessions = [(); 3].map(|()| client.session(None, TTL_MS));
        let [Ok(kept), Ok(freed), Ok(detached)] = sessions else { return false };
        drop(freed);
        detached.detach();
        // etcd drops the user's tokens, even for the same password.
        client.auth().user_change_password("root", "toor").expect("a change");
        kept.context(None).wait(kept.left_ms());
        wait_until("the others expire", || oracle.leases().iter().all(|lease| *lease == kept.lease()));
        is_renewed(&kept)
    });
}

#[test]
fn a_session_is_renewed_through_a_grpc_proxy() {
    let server = v3_only().plain().without_auth().start();
    let proxy = GrpcProxy::of(&server);
    let client = Config::new(&[proxy.endpoint()]).anonymous().patient().build();
    holds_unless_stalled("the session is renewed twice", HARMFUL_STALL, || {
        client.session(None, TTL_MS).is_ok_and(|session| is_renewed(&session) && is_renewed(&session))
    });
}

// Such a user is refused the read that confirms a renewal.
#[test]
fn a_user_without_permissions_renews_leases_with_and_without_a_grpc_proxy() {
    let server = v3_only().plain().without_auth().start();
    // The proxy does not report itself healthy once users are enabled.
    let (proxy, admin) = (GrpcProxy::of(&server), config(&server).anonymous().build());
    // The proxy renews without a token, which later releases refuse.
    let (version, _) = admin.version().expect("a version");
    let proxied = ["3.4.23", "3.5.5"].contains(&version.as_str()).then(|| proxy.endpoint());
    for user in ["root", "nobody"] {
        admin.auth().user_add(user, "secret").expect("a user");
    }
    admin.auth().user_grant("root", &["root"]).expect("a role");
    admin.auth().enable().expect("users");
    for endpoint in [server.endpoint()].into_iter().chain(proxied) {
        let client = Config::new(&[endpoint]).credentials("nobody", "secret").patient().build();
        let lease = client.lease_grant(None, 60_000, 0).expect("a lease");
        assert_eq!(client.lease_keep_alive(None, lease.id), Ok(60_000));
        holds_unless_stalled("the session is renewed twice", HARMFUL_STALL, || {
            client.session(None, TTL_MS).is_ok_and(|session| is_renewed(&session) && is_renewed(&session))
        });
    }
}

#[test]
fn a_session_survives_a_member_that_freezes() {
    let cluster = EtcdCluster::start_with(3, v3_only());
    holds_unless_stalled("the session survives", HARMFUL_STALL, || {
        let member = &cluster.members()[cluster.followers()[0]];
        let client = config(member).build();
        let Some(session) = client.session(None, TTL_MS).ok().filter(is_renewed) else { return false };
        client.set_endpoints(&cluster.endpoints()).expect("endpoints");
        member.stop_process();
        let survived = is_renewed(&session);
        member.continue_process();
        survived
    });
}
