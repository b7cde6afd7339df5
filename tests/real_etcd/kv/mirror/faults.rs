//! A mirror whose server fails, refuses it, or loses its history.

use std::thread;
use std::time::Instant;

use etcd_client::admin::Permission;
use etcd_client::coordination::Mirror;
use etcd_client::{ApiCode, Client, ErrorKind};
use etcd_test_clients::{PATIENT, ValueText, metric, ms};
use etcd_test_support::{GrpcProxy, Relay, wait_until};

use super::{blocked, keys, loaded, patient, reach, sync};
use crate::kv::store::{client_as, client_of, config_at, mentions, not_applied, refused, v3_only};

fn wait_until_the_age_restarts(mirror: &Mirror) {
    let started = Instant::now();
    wait_until("the mirror is confirmed", || started.elapsed() > mirror.age().expect("a state"));
}

#[test]
fn an_outage_ends_no_wait_and_makes_the_mirror_older() {
    let server = v3_only().start();
    let revision = server.oracle().v3().put("m/a", "");
    let client = client_of(&server);
    let early = loaded(&client, "m/");
    wait_until_the_age_restarts(&early);

    server.kill();
    let late = client.mirror("m/").expect("a mirror");
    thread::scope(|scope| {
        blocked(scope, || reach(&late, 0));
        blocked(scope, || early.changed(revision).timeout(PATIENT).wait().expect("a change"));
        not_applied(early.sync().timeout(ms(300)).wait(), ErrorKind::DeadlineExceeded);
        assert!(early.age() >= Some(ms(300)));
        assert_eq!(keys(&early), ["m/a"]);
        not_applied(late.get("m/a"), ErrorKind::NotReady);
        assert_eq!((late.revision(), late.age()), (None, None));
        wait_until("an error names the server", || {
            let failure = late.wait_for(0).timeout(ms(1)).wait().expect_err("no state");
            mentions(&failure, &server.port().to_string())
        });
        server.restart();
        server.oracle().v3().put("m/b", "");
    });
    assert_eq!(keys(&early), ["m/a", "m/b"]);
    assert!(late.age().is_some());
}

#[test]
fn a_younger_cluster_replaces_the_keys_and_ends_waits() {
    let server = v3_only().start();
    let old = (0..10).map(|_| server.oracle().v3().put("m/old", "")).max().expect("a revision");
    let mirror = loaded(&client_of(&server), "m/");
    let context = patient();
    thread::scope(|scope| {
        blocked(scope, || refused(mirror.wait_for(old + 1).context(&context).wait(), ApiCode::FUTURE_REVISION));
        server.start_anew();
        server.oracle().v3().put("m/new", "");
        sync(&mirror);
    });
    assert_eq!(keys(&mirror), ["m/new"]);
    assert_eq!(mirror.changed(old).context(&context).wait().expect("the replacement"), 2);
    not_applied(mirror.changed(2).timeout(ms(50)).wait(), ErrorKind::DeadlineExceeded);
}

#[test]
fn revisions_that_only_a_read_confirmed_are_not_skipped_on_a_younger_cluster() {
    let server = v3_only().start();
    let mirror = loaded(&client_of(&server), "m/");
    (0..5).for_each(|_| reach(&mirror, server.oracle().v3().put("other", "")));
    server.start_anew();
    server.oracle().v3().put("m/a", "");
    wait_until("the mirror has the key", || keys(&mirror) == ["m/a"]);
}

#[test]
fn the_state_after_a_compaction_is_a_change_only_if_it_differs() {
    let (server, absent) = (v3_only().start(), v3_only().start());
    absent.kill();
    let (client, writer) = (client_of(&server), client_of(&server));
    let [.., known] = ["m/a", "m/b", "n/a"].map(|key| server.oracle().v3().put(key, ""));
    let (changed, unchanged) = (loaded(&client, "m/"), loaded(&client, "n/"));
    client.set_endpoints([absent.endpoint()]).expect("an endpoint");
    server.restart();
    writer.kv().delete("m/a").wait().expect("a delete");
    let last = server.oracle().v3().put("other", "");
    writer.kv().compact_physically(last).wait().expect("a compaction");
    client.set_endpoints([server.endpoint()]).expect("an endpoint");

    changed.changed(known).timeout(PATIENT).wait().expect("a change");
    assert_eq!(keys(&changed), ["m/b"]);
    reach(&unchanged, last);
    not_applied(unchanged.changed(known).timeout(ms(50)).wait(), ErrorKind::DeadlineExceeded);
}

#[test]
fn a_refusal_ends_waits_until_the_user_may_read_the_prefix() {
    let server = v3_only().plain().auth("root", "toor").start();
    let root = client_as(&server, "root", "toor");
    root.users().add("bob", "secret").wait().expect("a user");
    root.roles().add("app").wait().expect("a role");
    root.users().grant("bob", ["app"]).wait().expect("a grant");
    let mirror = client_as(&server, "bob", "secret").mirror("/m/").expect("a mirror");
    refused(mirror.wait_for(0).timeout(PATIENT).wait(), ApiCode::PERMISSION_DENIED);
    refused(mirror.changed(0).timeout(PATIENT).wait(), ApiCode::PERMISSION_DENIED);

    root.roles().grant_paths("app", ["/m/*"], Permission::Read).wait().expect("a permission");
    wait_until("the mirror has a state", || mirror.revision().is_some());
    root.kv().put("/m/a", "1").wait().and_then(|_| root.kv().put("/other", "").wait()).expect("puts");
    sync(&mirror);
    assert_eq!(mirror.get("/m/a").expect("a get").expect("the key").value_text(), "1");
    // Nobody waits, and this user may not read the key that the library otherwise asks for.
    wait_until_the_age_restarts(&mirror);
}

#[test]
fn it_stays_current_behind_a_proxy_that_reports_no_progress() {
    let server = v3_only().plain().without_auth().start();
    let proxy = GrpcProxy::of(&server);
    let mirror = loaded(&Client::new(config_at(proxy.endpoint())).expect("a client"), "m/");
    reach(&mirror, server.oracle().v3().put("other", ""));
    let last = server.oracle().v3().put("other", "");
    wait_until_the_age_restarts(&mirror);
    assert_eq!(mirror.revision(), Some(last));
}

#[test]
fn two_mirrors_whose_watches_a_proxy_has_merged_stay_current() {
    let server = v3_only().plain().without_auth().start();
    let proxy = GrpcProxy::of(&server);
    let client = Client::new(config_at(proxy.endpoint())).expect("a client");
    let first = loaded(&client, "m/");
    wait_until_the_age_restarts(&first);
    let second = loaded(&client, "m/");
    wait_until_the_age_restarts(&second);
    wait_until_the_age_restarts(&second);
    assert_eq!(metric(&client, "watch_reconnects_total"), 0.0);
}

#[test]
fn two_mirrors_whose_watches_a_proxy_has_merged_both_notice_a_younger_cluster() {
    let server = v3_only().plain().without_auth().start();
    (0..10).for_each(|_| _ = server.oracle().v3().put("m/old", ""));
    let proxy = GrpcProxy::of(&server);
    let relay = Relay::to(proxy.endpoint());
    let client = Client::new(config_at(relay.endpoint())).expect("a client");
    let mirrors = [(); 2].map(|()| loaded(&client, "m/"));
    mirrors.iter().for_each(wait_until_the_age_restarts);

    drop(proxy);
    server.start_anew();
    server.oracle().v3().put("m/new", "");
    let restarted = GrpcProxy::of(&server);
    relay.route_to(restarted.endpoint());
    wait_until("both have the new key", || mirrors.iter().all(|mirror| keys(mirror) == ["m/new"]));
}
