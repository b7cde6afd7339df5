//! What the settings that are given by name send and log.

use etcd_client::{Client, ErrorKind, LogLevel, Outcome};
use etcd_test_clients::{Journal, config, config_over_v2, metric};
use etcd_test_support::{Authority, GrpcReply, Reply, ScriptedGrpc, ScriptedServer};

use crate::wire::accepted;

fn denying() -> ScriptedGrpc {
    ScriptedGrpc::always(GrpcReply::refusal(7, "etcdserver: permission denied"))
}

fn warnings(journal: &Journal) -> Vec<String> {
    journal.lines().into_iter().map(|(_, line)| line).collect()
}

#[test]
fn headers_reach_the_endpoints_of_both_apis_and_no_stranger() {
    let with_headers = |endpoint| config(&[endpoint]).set("headers", "X-Tenant: blue, x-zone: a");
    let v3 = denying();
    let client = Client::new(with_headers(v3.endpoint())).expect("a client");
    client.kv().get("a").wait().expect_err("denied");
    assert_eq!(
        ["x-tenant", "x-zone"].map(|name| v3.calls()[0].header(name).map(str::to_owned)),
        ["blue", "a"].map(|value| Some(value.to_owned()))
    );

    let stranger = ScriptedServer::always(accepted());
    let v2 = ScriptedServer::always(Reply::new(307).header("Location", &format!("{}/x", stranger.endpoint())));
    let client = Client::new(with_headers(v2.endpoint())).expect("a client");
    client.keys().get("/a").wait().expect("followed");
    assert_eq!(v2.requests()[0].header("x-tenant"), Some("blue"));
    assert!(stranger.requests().iter().all(|request| request.header("x-tenant").is_none()));
}

#[test]
fn a_running_client_sends_its_new_authorization_on_the_same_connection() {
    let (v2, v3) = (ScriptedServer::always(accepted()), denying());
    let client_of = |endpoint| {
        Client::new(config_over_v2(&[endpoint]).set("headers", "Authorization: Bearer one")).expect("a client")
    };
    let (keys, kv) = (client_of(v2.endpoint()), client_of(v3.endpoint()));
    for next in ["Bearer two", "", ""] {
        drop(keys.keys().get("/a").wait());
        drop(kv.kv().get("a").wait());
        for client in [&keys, &kv] {
            client.set_header("authorization", next).expect("set");
        }
    }
    let expected = [Some("Bearer one"), Some("Bearer two"), None];
    assert!(v2.requests().iter().map(|request| request.header("authorization")).eq(expected));
    assert!(v3.calls().iter().map(|call| call.header("authorization")).eq(expected));
    assert_eq!([&keys, &kv].map(|client| metric(client, "connections_total")), [1.0; 2]);
}

#[test]
fn a_client_has_either_a_login_or_an_authorization_header() {
    let config = || config(&["http://127.0.0.1:1".into()]);
    let with_header = Client::new(config().set("headers.authorization", "x")).expect("a client");
    let with_login = Client::new(config().credentials("a", "b")).expect("a client");
    for refusal in [
        with_header.set_credentials("a", "b"),
        with_header.set_token("a.b"),
        with_login.set_header("Authorization", "x"),
        Client::new(config().credentials("a", "b").set("headers.authorization", "x")).map(drop),
    ] {
        let failure = refusal.expect_err("two logins");
        assert!(
            failure.kind() == ErrorKind::InvalidArgument && failure.to_string().contains("leave one"),
            "{failure:?}"
        );
    }
}

#[test]
fn the_header_host_names_the_server_and_a_404_advises_it() {
    let (v2, v3) = (ScriptedServer::always(accepted()), ScriptedGrpc::always(GrpcReply::http_status(404)));
    let client_of = |endpoint| Client::new(config(&[endpoint]).set("headers", "host: etcd.test")).expect("a client");
    client_of(v2.endpoint()).keys().get("/a").wait().expect("a get");
    assert_eq!(v2.requests()[0].header("host"), Some("etcd.test"));
    let message = client_of(v3.endpoint()).kv().get("a").wait().expect_err("not found").to_string();
    assert!(message.contains("HTTP 404") && message.contains("header host"), "{message}");
    assert_eq!((v3.calls()[0].header(":authority"), v3.calls()[0].header("host")), (Some("etcd.test"), None));
}

#[test]
fn the_error_of_an_endpoint_without_a_scheme_names_the_setting_that_chose_tls() {
    let server = ScriptedServer::always(accepted());
    let message = |endpoint: String| {
        let config = config(&[endpoint]).set("insecure_skip_verify", "false");
        // The machine may have no certificate authorities.
        let client = Client::new(config.set("ca_pem", Authority::new("tests").pem())).expect("a client");
        client.keys().get("/a").wait().expect_err("TLS").to_string()
    };
    assert!(message(server.endpoint().replace("http://", "")).contains("uses TLS when insecure_skip_verify is given"));
    assert!(!message(server.endpoint().replace("http://", "https://")).contains("insecure_skip_verify"));
}

#[test]
fn a_message_names_each_endpoint_and_each_cause_once() {
    let (servers, journal) = ([(); 3].map(|()| ScriptedGrpc::always(GrpcReply::http_status(502))), Journal::new());
    let endpoints = servers.each_ref().map(ScriptedGrpc::endpoint);
    let client = Client::new(journal.on(config(&endpoints), LogLevel::Warn)).expect("a client");
    let message = client.kv().get("a").wait().expect_err("502").to_string();
    assert_eq!(message.matches("HTTP 502").count(), 1, "{message}");
    assert!(endpoints.iter().all(|endpoint| message.contains(endpoint)), "{message}");
    assert_eq!(warnings(&journal).iter().map(|line| line.matches("http://").count()).max(), Some(1));
}

#[test]
fn the_value_of_a_header_that_a_server_repeats_is_hidden() {
    let server = ScriptedGrpc::always(GrpcReply::refusal(7, "the key hush-hush-hush is unknown"));
    let client = Client::new(config(&[server.endpoint()]).set("headers.x-key", "hush-hush-hush")).expect("a client");
    let message = client.kv().get("a").wait().expect_err("denied").to_string();
    assert!(message.contains("the key *** is unknown"), "{message}");
}

#[test]
fn a_path_is_refused_over_v3() {
    let (v2, v3) = (ScriptedServer::always(accepted()), denying());
    let client_of =
        |endpoint| Client::new(config(&[format!("{endpoint}/team-a")]).credentials("ann", "hush")).expect("a client");
    client_of(v2.endpoint()).keys().get("/a").wait().expect("a get");
    let client = client_of(v3.endpoint());
    let watcher = client.kv().watch("a").expect("a watcher");
    for failure in
        [client.kv().put("a", "v").wait().err(), client.keys().get("/a").wait().err(), watcher.ready().wait().err()]
    {
        let failure = failure.expect("a path");
        assert!(failure.to_string().contains("/team-a has a path or a query"), "{failure:?}");
        assert_eq!(failure.outcome(), Outcome::NotApplied);
    }
    assert_eq!(v3.calls(), []);
}

#[test]
fn a_password_with_a_line_end_gets_a_warning_that_does_not_show_it() {
    let journal = Journal::new();
    let config = journal.on(config(&["http://127.0.0.1:1".into()]), LogLevel::Warn);
    Client::new(config.set("username", "ann").set("password", "hush\r")).expect("a client");
    let expected = "the setting password ends with a carriage return or a line feed, which counts as part of its value";
    assert_eq!(warnings(&journal), [expected]);
}
