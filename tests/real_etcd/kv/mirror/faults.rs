//! A mirror whose server fails, refuses it, or loses its history.

use std::thread;
use std::time::Instant;

use etcd_test_harness::capi::admin::roles::ETCD_READ;
use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Config, Context, Mirror};
use etcd_test_support::{GrpcProxy, Relay, wait_until};

use super::{blocked, keys, loaded, patient, reach};
use crate::kv::store::{config, not_applied, refused, v3_only};

fn wait_until_the_age_restarts(mirror: &Mirror) {
    let started = Instant::now();
    wait_until("the mirror is confirmed", || started.elapsed().as_millis() as i64 > mirror.age_ms());
}

#[test]
fn an_outage_ends_no_wait_and_makes_the_mirror_older() {
    let server = v3_only().start();
    let revision = server.oracle().v3().put("m/a", "");
    let client = config(&server).build();
    let early = loaded(&client, "m/");
    wait_until_the_age_restarts(&early);

    server.kill();
    let late = client.kv().mirror("m/").expect("a mirror");
    thread::scope(|scope| {
        blocked(scope, || reach(&late, 0));
        blocked(scope, || early.changed(Some(&patient()), revision).expect("a change"));
        not_applied(early.wait(Some(&Context::with_timeout_ms(300)), -1), ETCD_ERR_DEADLINE_EXCEEDED);
        assert!(early.age_ms() >= 300);
        assert_eq!(keys(&early), ["m/a"]);
        not_applied(late.get("m/a"), ETCD_ERR_NOT_READY);
        assert_eq!((late.revision(), late.age_ms()), (0, -1));
        wait_until("an error names the server", || {
            let failure = late.wait(Some(&Context::with_timeout_ms(1)), 0).expect_err("no state");
            failure.detail.contains(&server.port().to_string())
        });
        server.restart();
        server.oracle().v3().put("m/b", "");
    });
    assert_eq!(keys(&early), ["m/a", "m/b"]);
    assert!(late.age_ms() >= 0);
}

#[test]
fn a_younger_cluster_replaces_the_keys_and_ends_waits() {
    let server = v3_only().start();
    let old = (0..10).map(|_| server.oracle().v3().put("m/old", "")).max().expect("a revision");
    let mirror = loaded(&config(&server).build(), "m/");
    let context = patient();
    thread::scope(|scope| {
        blocked(scope, || refused(mirror.wait(Some(&context), old + 1), ETCD_API_FUTURE_REVISION));
        server.start_anew();
        server.oracle().v3().put("m/new", "");
        reach(&mirror, -1);
    });
    assert_eq!(keys(&mirror), ["m/new"]);
    assert_eq!(mirror.changed(Some(&context), old).expect("the replacement"), 2);
    not_applied(mirror.changed(Some(&Context::with_timeout_ms(50)), 2), ETCD_ERR_DEADLINE_EXCEEDED);
}

#[test]
fn revisions_that_only_a_read_confirmed_are_not_skipped_on_a_younger_cluster() {
    let server = v3_only().start();
    let mirror = loaded(&config(&server).build(), "m/");
    (0..5).for_each(|_| reach(&mirror, server.oracle().v3().put("other", "")));
    server.start_anew();
    server.oracle().v3().put("m/a", "");
    wait_until("the mirror has the key", || keys(&mirror) == ["m/a"]);
}

#[test]
fn the_state_after_a_compaction_is_a_change_only_if_it_differs() {
    let (server, absent) = (v3_only().start(), v3_only().start());
    absent.kill();
    let (client, writer) = (config(&server).build(), config(&server).build());
    let [.., known] = ["m/a", "m/b", "n/a"].map(|key| server.oracle().v3().put(key, ""));
    let (changed, unchanged) = (loaded(&client, "m/"), loaded(&client, "n/"));
    client.set_endpoints(&[absent.endpoint()]).expect("an endpoint");
    server.restart();
    writer.kv().delete("m/a").expect("a delete");
    let last = server.oracle().v3().put("other", "");
    writer.kv().compact(last, true).expect("a compaction");
    client.set_endpoints(&[server.endpoint()]).expect("an endpoint");

    changed.changed(Some(&patient()), known).expect("a change");
    assert_eq!(keys(&changed), ["m/b"]);
    reach(&unchanged, last);
    not_applied(unchanged.changed(Some(&Context::with_timeout_ms(50)), known), ETCD_ERR_DEADLINE_EXCEEDED);
}

#[test]
fn a_refusal_ends_waits_until_the_user_may_read_the_prefix() {
    let server = v3_only().plain().auth("root", "toor").start();
    let root = config(&server).credentials("root", "toor").build();
    root.auth().user_add("bob", "secret").expect("a user");
    root.auth().role_add("app").expect("a role");
    root.auth().user_grant("bob", &["app"]).expect("a grant");
    let mirror = config(&server).credentials("bob", "secret").build().kv().mirror("/m/").expect("a mirror");
    refused(mirror.wait(Some(&patient()), 0), ETCD_API_PERMISSION_DENIED);
    refused(mirror.changed(Some(&patient()), 0), ETCD_API_PERMISSION_DENIED);

    root.auth().role_grant("app", &["/m/*"], ETCD_READ).expect("a permission");
    wait_until("the mirror has a state", || mirror.revision() > 0);
    root.kv().put("/m/a", "1").and_then(|_| root.kv().put("/other", "")).expect("puts");
    reach(&mirror, -1);
    assert_eq!(mirror.get("/m/a").expect("a get").value(), "1");
    // Nobody waits, and this user may not read the key that the library otherwise asks for.
    wait_until_the_age_restarts(&mirror);
}

#[test]
fn it_stays_current_behind_a_proxy_that_reports_no_progress() {
    let server = v3_only().plain().without_auth().start();
    let proxy = GrpcProxy::of(&server);
    let mirror = loaded(&Config::new(&[proxy.endpoint()]).patient().build(), "m/");
    reach(&mirror, server.oracle().v3().put("other", ""));
    let last = server.oracle().v3().put("other", "");
    wait_until_the_age_restarts(&mirror);
    assert_eq!(mirror.revision(), last);
}

#[test]
fn two_mirrors_whose_watches_a_proxy_has_merged_stay_current() {
    let server = v3_only().plain().without_auth().start();
    let proxy = GrpcProxy::of(&server);
    let client = Config::new(&[proxy.endpoint()]).patient().build();
    let first = loaded(&client, "m/");
    wait_until_the_age_restarts(&first);
    let second = loaded(&client, "m/");
    wait_until_the_age_restarts(&second);
    wait_until_the_age_restarts(&second);
    let metrics = client.metrics(None).expect("metrics");
    assert!(metrics.lines().any(|line| line.ends_with("watch_reconnects_total 0")), "{metrics}");
}

#[test]
fn two_mirrors_whose_watches_a_proxy_has_merged_both_notice_a_younger_cluster() {
    let server = v3_only().plain().without_auth().start();
    (0..10).for_each(|_| _ = server.oracle().v3().put("m/old", ""));
    let proxy = GrpcProxy::of(&server);
    let relay = Relay::to(proxy.endpoint());
    let client = Config::new(&[relay.endpoint()]).patient().build();
    let mirrors = [(); 2].map(|()| loaded(&client, "m/"));
    mirrors.iter().for_each(wait_until_the_age_restarts);

    drop(proxy);
    server.start_anew();
    server.oracle().v3().put("m/new", "");
    let restarted = GrpcProxy::of(&server);
    relay.route_to(restarted.endpoint());
    wait_until("both have the new key", || mirrors.iter().all(|mirror| keys(mirror) == ["m/new"]));
}
