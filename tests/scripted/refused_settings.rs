//! A value that a setter has refused, or half of a login, makes no client with the defaults in its place.

use std::ptr::{null, null_mut};

use etcd_test_harness::Config;
use etcd_test_harness::capi::client::config::*;
use etcd_test_harness::capi::client::settings::etcd_config_set;
use etcd_test_harness::capi::client::tls::{etcd_config_add_ca_file, etcd_config_add_ca_pem};
use etcd_test_harness::capi::status::ETCD_ERR_INVALID_ARGUMENT;

const STRLEN: usize = usize::MAX;

/// Goes on as a program does that leaves the status to `etcd_client_new`.
fn after_refusal(setter: impl FnOnce(*mut etcd_config) -> i32) -> Config {
    Config::new(&[]).change(|config| {
        assert_eq!(setter(config), ETCD_ERR_INVALID_ARGUMENT);
        0
    })
}

#[track_caller]
fn assert_no_client(config: Config, words: &str) {
    let failure = config.client().err().expect(words);
    assert_eq!(failure.status, ETCD_ERR_INVALID_ARGUMENT);
    assert!(failure.message.contains(words), "{failure:?}");
}

#[test]
fn a_null_argument_makes_no_client() {
    // SAFETY: the configuration is alive, and each setter checks its argument for NULL.
    unsafe {
        assert_no_client(after_refusal(|config| etcd_config_add_endpoint(config, null())), "url: is NULL");
        assert_no_client(after_refusal(|config| etcd_config_add_ca_file(config, null())), "authority: path: is NULL");
        assert_no_client(after_refusal(|config| etcd_config_add_ca_pem(config, null(), STRLEN)), "authority: pem");
        assert_no_client(after_refusal(|config| etcd_config_add_ca_pem(config, null(), 0)), "authority: pem");
        assert_no_client(after_refusal(|config| etcd_config_set_v3_root(config, null())), "v3 root");
        assert_no_client(after_refusal(|config| etcd_config_set_keys_prefix(config, null())), "keys prefix");
    }
}

#[test]
fn a_null_value_by_name_makes_no_client() {
    for name in [c"endpoints", c"ca_file", c"username", c"namespace", c"cluster_id", c"protocol", c"headers.x-tenant"] {
        // SAFETY: the configuration is alive, and the value is checked for NULL.
        let config =
            after_refusal(|config| unsafe { etcd_config_set(config, name.as_ptr(), null(), STRLEN, null_mut()) });
        assert_no_client(config, "is NULL");
    }
}

#[test]
fn a_refused_protocol_makes_no_client_until_it_is_replaced() {
    // SAFETY: the configuration is alive.
    let refused = || after_refusal(|config| unsafe { etcd_config_set_protocol(config, 4) });
    assert_no_client(refused(), "protocol: 4 is not");
    refused().set("protocol", "v3").build();
    refused().set("protocol", "").build();
}

#[test]
fn a_password_needs_a_name() {
    let config = || Config::new(&[]);
    assert_no_client(config().set("password", "hush"), "password: has no user name");
    assert_no_client(config().set("password", "hush").set("username", ""), "password: has no user name");
    assert_no_client(Config::new(&["http://:hush@127.0.0.1:1".into()]), "has no user name");
    // SAFETY: the configuration is alive, and the name may be NULL.
    let unnamed = after_refusal(|config| unsafe { etcd_config_set_credentials(config, null(), c"hush".as_ptr()) });
    assert_no_client(unnamed, "password: has no user name");

    let client = config().set("password", "hush").set("username", "ann").build();
    assert_eq!(client.set_credentials("", "hush").expect_err("no name").status, ETCD_ERR_INVALID_ARGUMENT);
    client.set_credentials("", "").expect("no login");
}
