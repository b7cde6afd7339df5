//! A CA that is given but empty never widens whom the client trusts.

use etcd_test_harness::Config;
use etcd_test_harness::capi::client::log::{ETCD_LOG_INFO, ETCD_LOG_WARN};
use etcd_test_harness::capi::status::ETCD_ERR_INVALID_ARGUMENT;
use etcd_test_support::{Authority, ScriptedServer};

use crate::log::Journal;
use crate::redirects::sending_to;
use crate::tls_files::closing;
use crate::wire::accepted;

const HTTPS: &str = "https://etcd.invalid:2379";
const HTTP: &str = "http://etcd.invalid:2379";

fn config(endpoints: &str) -> Config {
    Config::over_v2(&[]).set("endpoints", endpoints)
}

fn log_of(config: Config, level: i32) -> String {
    let journal = Journal::new();
    journal.on(config, level).build();
    journal.lines().into_iter().map(|(_, line)| line).collect()
}

#[test]
fn empty_contents_are_refused_beside_tls() {
    for endpoints in [HTTPS, "unixs:///etcd.sock", &format!("{HTTP},{HTTPS}")] {
        for contents in ["", "(empty)"] {
            let failure = config(endpoints).set("ca_pem", contents).client().err().expect("refused");
            assert_eq!(failure.status, ETCD_ERR_INVALID_ARGUMENT);
            assert!(failure.message.starts_with("ca_pem: is empty"), "{failure:?}");
        }
    }
}

#[test]
fn empty_contents_are_accepted_if_the_program_says_whom_to_trust() {
    let authority = Authority::new("tests");
    let server = closing(&authority, None);
    let empty = || config(&server.https()).set("ca_pem", "");
    empty().ca_pem(authority.pem()).build().get("/foo").expect("a later CA");
    config(&server.https()).ca_pem(authority.pem()).set("ca_pem", "").build().get("/foo").expect("an earlier CA");
    empty().insecure_skip_verify().build().get("/foo").expect("no verification");
    assert_eq!(log_of(empty().system_roots(true), ETCD_LOG_WARN), "");
}

#[test]
fn a_client_with_empty_contents_works_without_tls_and_cannot_be_led_to_it() {
    let plain = ScriptedServer::always(accepted());
    let encrypted = closing(&Authority::new("tests"), None);
    let client = config(&plain.endpoint()).set("ca_pem", "").build();
    client.get("/foo").expect("no CA is needed");
    let failure = client.set_endpoints(&[encrypted.https()]).expect_err("refused");
    assert!(failure.message.starts_with("ca_pem: is empty"), "{failure:?}");

    let redirecting = sending_to(&encrypted.https());
    client.set_endpoints(&[redirecting.endpoint()]).expect("replaced");
    let failure = client.get("/foo").expect_err("refused");
    assert!(failure.message.contains("ca_pem: is empty"), "{failure:?}");
}

#[test]
fn empty_contents_in_the_variable_of_the_replacements_demand_no_scheme() {
    let client = config("etcd.invalid:2379").set("ca_pem", "(empty)").build();
    assert_eq!(client.endpoints(), [HTTP]);
}

#[test]
fn an_empty_path_is_refused_in_the_same_way() {
    let authority = Authority::new("tests");
    let unset = |endpoint| config(endpoint).set("ca_file", "");
    let failure = unset(HTTPS).client().err().expect("refused");
    assert!(failure.message.starts_with("ca_file: is empty"), "{failure:?}");
    assert_eq!(log_of(unset(HTTP), ETCD_LOG_WARN), "");
    assert_eq!(log_of(unset(HTTPS).system_roots(true), ETCD_LOG_WARN), "");
    assert_eq!(log_of(unset(HTTPS).ca_pem(authority.pem()), ETCD_LOG_WARN), "");
    assert_eq!(log_of(config(HTTPS), ETCD_LOG_WARN), "");
}

#[test]
fn the_log_names_other_protections_that_an_empty_value_has_left_off() {
    for name in ["cluster_id", "receipts"] {
        let log = log_of(config(HTTP).set(name, ""), ETCD_LOG_INFO);
        assert!(log.starts_with(&format!("the setting {name} is empty")), "{log}");
        assert_eq!(log_of(config(HTTP).set(name, "off"), ETCD_LOG_INFO), "");
        assert_eq!(log_of(config(HTTP).set(name, "").set(name, "abc"), ETCD_LOG_INFO), "");
    }
}
