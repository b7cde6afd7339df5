//! Sessions, and what closing the client releases.

use std::time::{Duration, Instant};

use etcd_client::coordination::Session;
use etcd_client::{Client, Context, ErrorKind};
use etcd_test_clients::ms;
use etcd_test_support::{EtcdCluster, GrpcProxy, holds_unless_stalled, wait_until};

use crate::kv::store::{Store, client_as, client_of, config_at, not_applied, v3_only, with_lease};

/// For a session that must survive its TTL. A renewal then has 1.7 seconds, and 0.7 at a second member.
const TTL: Duration = Duration::from_secs(3);
const HARMFUL_STALL: Duration = Duration::from_millis(400);

/// A session of a minute that holds this key.
fn holding(store: &Store, key: &str) -> Session {
    let session = store.client.session(Duration::ZERO).wait().expect("a session");
    store.kv().put_with(key, "v", &with_lease(session.lease())).wait().expect("a put");
    session
}

/// Waits until a renewal succeeds or the session is lost.
fn is_renewed(session: &Session) -> bool {
    // In this order, a stall between two readings cannot look like a renewal.
    let (left, started) = (session.time_left(), Instant::now());
    wait_until("a renewal or the loss", || {
        started.elapsed() + session.time_left() > left + ms(100) || session.check().is_err()
    });
    session.check().is_ok()
}

#[test]
fn closing_a_session_deletes_its_keys_and_cancels_its_context() {
    let store = Store::empty();
    let session = holding(&store, "a");
    let context = session.context();
    session.check().expect("the session is held");
    assert_eq!((store.oracle.granted_ttl(session.lease()), context.ended()), (60, None));
    assert!((ms(1)..=Duration::from_secs(58)).contains(&session.time_left()));
    session.close().start().wait().expect("closed");
    assert_eq!((store.content(), context.ended()), (String::new(), Some(ErrorKind::Canceled)));
}

#[test]
fn closing_reports_a_lease_that_somebody_has_revoked() {
    let store = Store::empty();
    let session = holding(&store, "a");
    store.oracle.revoke(session.lease());
    not_applied(session.close().wait(), ErrorKind::LeaseLost);
}

#[test]
fn a_context_ends_with_its_parent_or_the_drop_but_does_not_end_the_session() {
    let (store, parent) = (Store::empty(), Context::new());
    let session = store.client.session(Duration::ZERO).context(&parent).wait().expect("a session");
    let expired = Context::with_timeout(Duration::ZERO);
    let contexts = [session.context_within(&parent), session.context_within(&expired), session.context()];
    let ends = || contexts.each_ref().map(Context::ended);
    parent.cancel();
    assert_eq!(ends(), [Some(ErrorKind::Canceled), Some(ErrorKind::DeadlineExceeded), None]);
    session.check().expect("the session is held");
    drop(session);
    assert_eq!(ends(), [ErrorKind::Canceled, ErrorKind::DeadlineExceeded, ErrorKind::Canceled].map(Some));
}

#[test]
fn a_detached_session_releases_nothing_and_can_be_resumed() {
    let store = Store::empty();
    let lease = holding(&store, "a").lease();
    let session = store.client.resume_session(lease).wait().expect("the lease of the dropped session");
    let context = session.context();
    session.detach().expect("detached");
    assert_eq!(context.ended(), Some(ErrorKind::Canceled));
    store.client.close(Duration::ZERO).expect("closed");
    assert_eq!(store.content(), "a=v");
    let resuming = client_of(&store.server).resume_session(lease).start();
    resuming.wait().expect("a session").close().wait().expect("closed");
    assert_eq!(store.content(), "");
}

#[test]
fn closing_the_client_revokes_live_dropped_and_untaken_sessions() {
    let store = Store::empty();
    drop(holding(&store, "dropped"));
    let (live, untaken) = (holding(&store, "live"), store.client.session(Duration::ZERO).start());
    let context = live.context();
    wait_until("the third session", || untaken.is_ready());
    assert_eq!(store.oracle.leases().len(), 3);
    store.client.close(Duration::ZERO).expect("closed");
    assert_eq!((store.oracle.leases(), context.ended()), (vec![], Some(ErrorKind::Canceled)));
    not_applied(live.check(), ErrorKind::LeaseLost);
    not_applied(store.client.session(Duration::ZERO).wait(), ErrorKind::Closed);
}

#[test]
fn a_session_that_nobody_takes_is_revoked() {
    let store = Store::empty();
    let untaken = store.client.session(Duration::from_secs(600)).start();
    wait_until("the session", || untaken.is_ready());
    drop(untaken);
    wait_until("the revocation", || store.oracle.leases().is_empty());
}

#[test]
fn a_session_outlasts_its_ttl_and_its_login_while_a_dropped_or_detached_one_expires() {
    let server = v3_only().plain().auth("root", "toor").start();
    let (client, oracle) = (client_as(&server, "root", "toor"), server.oracle().v3());
    holds_unless_stalled("the session is renewed", HARMFUL_STALL, || {
        let sessions = [(); 3].map(|()| client.session(TTL).wait());
        let [Ok(kept), Ok(dropped), Ok(detached)] = sessions else { return false };
        drop(dropped);
        // After a stall it is lost already, and expires all the same.
        _ = detached.detach();
        // etcd drops the user's tokens, even for the same password.
        client.users().change_password("root", "toor").wait().expect("a change");
        kept.context().wait_timeout(kept.time_left()).expect("a wait");
        wait_until("the others expire", || oracle.leases().iter().all(|lease| *lease == kept.lease()));
        is_renewed(&kept)
    });
}

#[test]
fn a_session_is_renewed_through_a_grpc_proxy() {
    let server = v3_only().plain().without_auth().start();
    let proxy = GrpcProxy::of(&server);
    let client = Client::new(config_at(proxy.endpoint()).credentials("", "")).expect("a client");
    holds_unless_stalled("the session is renewed twice", HARMFUL_STALL, || {
        client.session(TTL).wait().is_ok_and(|session| is_renewed(&session) && is_renewed(&session))
    });
}

// Such a user is refused the read that confirms a renewal.
#[test]
fn a_user_without_permissions_renews_leases_with_and_without_a_grpc_proxy() {
    let server = v3_only().plain().without_auth().start();
    // The proxy does not report itself healthy once users are enabled.
    let (proxy, admin) = (GrpcProxy::of(&server), client_as(&server, "", ""));
    // The proxy renews without a token, which later releases refuse.
    let version = admin.version().wait().expect("a version").server;
    let proxied = ["3.4.23", "3.5.5"].contains(&version.as_str()).then(|| proxy.endpoint());
    for user in ["root", "nobody"] {
        admin.users().add(user, "secret").wait().expect("a user");
    }
    admin.users().grant("root", ["root"]).wait().expect("a role");
    admin.auth().enable().wait().expect("users");
    for endpoint in [server.endpoint()].into_iter().chain(proxied) {
        let client = Client::new(config_at(endpoint).credentials("nobody", "secret")).expect("a client");
        let lease = client.leases().grant(Duration::from_secs(60)).wait().expect("a lease");
        assert_eq!(client.leases().keep_alive(lease.id).wait().expect("a renewal").ttl, Duration::from_secs(60));
        holds_unless_stalled("the session is renewed twice", HARMFUL_STALL, || {
            client.session(TTL).wait().is_ok_and(|session| is_renewed(&session) && is_renewed(&session))
        });
    }
}

#[test]
fn a_session_survives_a_member_that_freezes() {
    let cluster = EtcdCluster::start_with(3, v3_only());
    holds_unless_stalled("the session survives", HARMFUL_STALL, || {
        let member = &cluster.members()[cluster.followers()[0]];
        let client = client_of(member);
        let Some(session) = client.session(TTL).wait().ok().filter(is_renewed) else { return false };
        client.set_endpoints(cluster.endpoints()).expect("endpoints");
        member.stop_process();
        let survived = is_renewed(&session);
        member.continue_process();
        survived
    });
}
