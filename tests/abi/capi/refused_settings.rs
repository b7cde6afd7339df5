//! A program may leave the status of its setters to `etcd_client_new`, which puts no default in place of a refused value.

use std::ptr::{null, null_mut};

use etcd_client::capi::client::config::*;
use etcd_client::capi::client::settings::etcd_config_set;
use etcd_client::capi::client::tls::*;
use etcd_client::capi::status::*;
use etcd_test_support::{Reply, ScriptedServer, TlsFiles};

use crate::harness::{Config, ETCD_STRLEN};
use crate::raw::c;

fn after_refusal(setter: impl FnOnce(*mut etcd_config) -> i32) -> Config {
    Config::new(&[]).change(|config| {
        assert_eq!(setter(config), ETCD_ERR_INVALID_ARGUMENT);
        ETCD_OK
    })
}

/// Returns the whole text of the failure.
#[track_caller]
fn assert_no_client(words: &str, setter: impl FnOnce(*mut etcd_config) -> i32) -> String {
    let failure = after_refusal(setter).client().err().expect(words);
    assert_eq!(failure.status, ETCD_ERR_INVALID_ARGUMENT);
    assert!(failure.message.contains(words), "{failure:?}");
    assert_eq!(failure.detail, failure.message, "an error without a list has no other detail");
    failure.message
}

#[test]
fn a_null_argument_makes_no_client() {
    let path = c"/key".as_ptr();
    // SAFETY: the configuration is alive, and each setter checks its argument for NULL.
    unsafe {
        assert_no_client("url: is NULL", |config| etcd_config_add_endpoint(config, null()));
        assert_no_client("authority: path: is NULL", |config| etcd_config_add_ca_file(config, null()));
        assert_no_client("authority: pem", |config| etcd_config_add_ca_pem(config, null(), ETCD_STRLEN));
        assert_no_client("authority: pem", |config| etcd_config_add_ca_pem(config, null(), 0));
        assert_no_client("client certificate", |config| etcd_config_set_client_cert_files(config, null(), path));
        assert_no_client("v3 root", |config| etcd_config_set_v3_root(config, null()));
        assert_no_client("keys prefix", |config| etcd_config_set_keys_prefix(config, null()));
        assert_no_client("has no user name", |config| etcd_config_set_credentials(config, null(), c"hush".as_ptr()));
    }
}

#[test]
fn a_null_value_by_name_makes_no_client() {
    for name in [c"endpoints", c"ca_file", c"username", c"namespace", c"cluster_id", c"protocol", c"headers.x-tenant"] {
        // SAFETY: the configuration is alive, and the value is checked for NULL.
        let set = |config| unsafe { etcd_config_set(config, name.as_ptr(), null(), ETCD_STRLEN, null_mut()) };
        assert_no_client("is NULL", set);
    }
}

#[test]
fn null_as_both_name_and_password_removes_the_credentials() {
    let server = ScriptedServer::always(Reply::etcd(200, 1, r#"{"action":"get","node":{"key":"/a"}}"#));
    let config = Config::over_v2(&[server.endpoint()]).credentials("user", "pass");
    // SAFETY: the configuration is alive, and both texts may be NULL.
    let config = config.change(|config| unsafe { etcd_config_set_credentials(config, null(), null()) });
    config.build().get("/a").expect("a response");
    assert_eq!(server.requests()[0].header("authorization"), None);
}

#[test]
fn a_later_value_by_name_replaces_what_a_setter_has_refused() {
    // SAFETY: the configuration is alive.
    let unknown = |config| unsafe { etcd_config_set_protocol(config, 4) };
    assert_no_client("protocol: 4 is not", unknown);
    for (value, protocol) in [("v3", ETCD_PROTOCOL_V3), ("", ETCD_PROTOCOL_AUTO)] {
        assert_eq!(after_refusal(unknown).set("protocol", value).build().protocol(), protocol);
    }
}

#[test]
fn a_limit_of_responses_must_be_positive() {
    for bytes in [0, -1] {
        // SAFETY: the configuration is alive.
        after_refusal(|config| unsafe { etcd_config_set_max_response_bytes(config, bytes) });
    }
}

#[test]
fn an_unfit_key_is_refused_at_once_and_not_quoted() {
    let (files, strangers) = (TlsFiles::new(), TlsFiles::new());
    let (own, other) = (files.client(), strangers.client());
    let (certificate, key) = (c(&own.certificate), c(&other.key));
    let (certificate, key) = (certificate.as_ptr(), key.as_ptr());
    // SAFETY: the configuration and the texts are alive.
    let messages = unsafe {
        [
            assert_no_client("authority", |config| etcd_config_add_ca_pem(config, key, ETCD_STRLEN)),
            assert_no_client("client certificate", |config| {
                etcd_config_set_client_cert_pem(config, certificate, ETCD_STRLEN, key, ETCD_STRLEN)
            }),
        ]
    };
    let secret = other.key.lines().nth(1).expect("the first line of the key");
    assert!(messages.iter().all(|message| !message.contains(secret)), "{messages:?}");
}

#[test]
fn the_password_in_a_refused_url_is_not_quoted() {
    let url = c"http://user:secret@h:port".as_ptr();
    // SAFETY: the configuration is alive, and the text is a literal.
    let messages = unsafe {
        [
            assert_no_client("url: ", |config| etcd_config_add_endpoint(config, url)),
            assert_no_client("proxy: ", |config| etcd_config_set_proxy(config, url)),
        ]
    };
    assert!(messages.iter().all(|message| !message.contains("secret")), "{messages:?}");
}
