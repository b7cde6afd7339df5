//! A CA that is given but empty never widens whom the client trusts.

use etcd_client::{Client, Config, ErrorKind, LogLevel};
use etcd_test_clients::{Journal, config_over_v2};
use etcd_test_support::{Authority, ScriptedServer};

use crate::redirects::sending_to;
use crate::tls_files::closing;
use crate::wire::accepted;

const HTTPS: &str = "https://etcd.invalid:2379";
const HTTP: &str = "http://etcd.invalid:2379";

fn config(endpoints: &str) -> Config {
    config_over_v2(&[]).set("endpoints", endpoints)
}

fn log_of(config: Config, level: LogLevel) -> String {
    let journal = Journal::new();
    Client::new(journal.on(config, level)).expect("a client");
    journal.lines().into_iter().map(|(_, line)| line).collect()
}

#[test]
fn empty_contents_are_refused_beside_tls() {
    for endpoints in [HTTPS, "unixs:///etcd.sock", &format!("{HTTP},{HTTPS}")] {
        for contents in ["", "(empty)"] {
            let failure = Client::new(config(endpoints).set("ca_pem", contents)).expect_err("refused");
            assert_eq!(failure.kind(), ErrorKind::InvalidArgument);
            assert!(failure.to_string().starts_with("ca_pem: is empty"), "{failure:?}");
        }
    }
}

#[test]
fn empty_contents_are_accepted_if_the_program_says_whom_to_trust() {
    let authority = Authority::new("tests");
    let server = closing(&authority, None);
    let empty = || config(&server.https()).set("ca_pem", "");
    let client = Client::new(empty().set("ca_pem", authority.pem())).expect("a client");
    client.keys().get("/foo").wait().expect("a later CA");
    let client =
        Client::new(config(&server.https()).set("ca_pem", authority.pem()).set("ca_pem", "")).expect("a client");
    client.keys().get("/foo").wait().expect("an earlier CA");
    let client = Client::new(empty().insecure_skip_verify(true)).expect("a client");
    client.keys().get("/foo").wait().expect("no verification");
    assert_eq!(log_of(empty().set("system_roots", "true"), LogLevel::Warn), "");
}

#[test]
fn a_client_with_empty_contents_works_without_tls_and_cannot_be_led_to_it() {
    let plain = ScriptedServer::always(accepted());
    let encrypted = closing(&Authority::new("tests"), None);
    let client = Client::new(config(&plain.endpoint()).set("ca_pem", "")).expect("a client");
    client.keys().get("/foo").wait().expect("no CA is needed");
    let failure = client.set_endpoints([encrypted.https()]).expect_err("refused");
    assert!(failure.to_string().starts_with("ca_pem: is empty"), "{failure:?}");

    let redirecting = sending_to(&encrypted.https());
    client.set_endpoints([redirecting.endpoint()]).expect("replaced");
    let failure = client.keys().get("/foo").wait().expect_err("refused");
    assert!(failure.to_string().contains("ca_pem: is empty"), "{failure:?}");
}

#[test]
fn empty_contents_in_the_variable_of_the_replacements_demand_no_scheme() {
    let client = Client::new(config("etcd.invalid:2379").set("ca_pem", "(empty)")).expect("a client");
    assert_eq!(client.endpoints().expect("the endpoints"), [HTTP]);
}

#[test]
fn an_empty_path_is_refused_in_the_same_way() {
    let authority = Authority::new("tests");
    let unset = |endpoint| config(endpoint).set("ca_file", "");
    let failure = Client::new(unset(HTTPS)).expect_err("refused");
    assert!(failure.to_string().starts_with("ca_file: is empty"), "{failure:?}");
    assert_eq!(log_of(unset(HTTP), LogLevel::Warn), "");
    assert_eq!(log_of(unset(HTTPS).set("system_roots", "true"), LogLevel::Warn), "");
    assert_eq!(log_of(unset(HTTPS).set("ca_pem", authority.pem()), LogLevel::Warn), "");
    assert_eq!(log_of(config(HTTPS), LogLevel::Warn), "");
}

#[test]
fn the_log_names_other_protections_that_an_empty_value_has_left_off() {
    for name in ["cluster_id", "receipts"] {
        let log = log_of(config(HTTP).set(name, ""), LogLevel::Info);
        assert!(log.starts_with(&format!("the setting {name} is empty")), "{log}");
        assert_eq!(log_of(config(HTTP).set(name, "off"), LogLevel::Info), "");
        assert_eq!(log_of(config(HTTP).set(name, "").set(name, "abc"), LogLevel::Info), "");
    }
}
