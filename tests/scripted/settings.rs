//! What the settings that are given by name send and log.

use etcd_test_harness::Config;
use etcd_test_harness::capi::client::log::ETCD_LOG_WARN;
use etcd_test_support::{GrpcReply, Reply, ScriptedGrpc, ScriptedServer};

use crate::log::Journal;
use crate::wire::accepted;

fn denying() -> ScriptedGrpc {
    ScriptedGrpc::always(GrpcReply::refusal(7, "etcdserver: permission denied"))
}

fn warnings(journal: &Journal) -> Vec<String> {
    journal.lines().into_iter().map(|(_, line)| line).collect()
}

#[test]
fn headers_reach_the_endpoints_of_both_apis_and_no_stranger() {
    let with_headers = |endpoint| Config::new(&[endpoint]).set("headers", "X-Tenant: blue, x-zone: a");
    let v3 = denying();
    with_headers(v3.endpoint()).build().kv().get("a").expect_err("denied");
    assert_eq!(
        ["x-tenant", "x-zone"].map(|name| v3.calls()[0].header(name).map(str::to_owned)),
        ["blue", "a"].map(|value| Some(value.to_owned()))
    );

    let stranger = ScriptedServer::always(accepted());
    let v2 = ScriptedServer::always(Reply::new(307).header("Location", &format!("{}/x", stranger.endpoint())));
    with_headers(v2.endpoint()).build().get("/a").expect("followed");
    assert_eq!(v2.requests()[0].header("x-tenant"), Some("blue"));
    assert!(stranger.requests().iter().all(|request| request.header("x-tenant").is_none()));
}

#[test]
fn the_value_of_a_header_that_a_server_repeats_is_hidden() {
    let server = ScriptedGrpc::always(GrpcReply::refusal(7, "the key hush-hush-hush is unknown"));
    let client = Config::new(&[server.endpoint()]).set("headers.x-key", "hush-hush-hush").build();
    let message = client.kv().get("a").expect_err("denied").message;
    assert!(message.contains("the key *** is unknown"), "{message}");
}

#[test]
fn a_path_gets_one_warning_and_only_over_v3() {
    let (v2, v3, journal) = (ScriptedServer::always(accepted()), denying(), Journal::new());
    let client_of = |endpoint| journal.on(Config::new(&[format!("{endpoint}/team-a")]), ETCD_LOG_WARN).build();
    client_of(v2.endpoint()).get("/a").expect("a get");
    assert_eq!(warnings(&journal), [""; 0]);
    let client = client_of(v3.endpoint());
    (0..2).for_each(|_| drop(client.kv().get("a").expect_err("denied")));
    assert!(matches!(&warnings(&journal)[..], [line] if line.contains("/team-a apply only to the v2 API")));
}

#[test]
fn a_password_with_a_line_end_gets_a_warning_that_does_not_show_it() {
    let journal = Journal::new();
    journal.on(Config::new(&["http://127.0.0.1:1".into()]), ETCD_LOG_WARN).set("password", "hush\r").build();
    let expected = "the setting password ends with a carriage return or a line feed, which counts as part of its value";
    assert_eq!(warnings(&journal), [expected]);
}
