//! Permissions on ranges, and users without a password.

use etcd_test_harness::Config;
use etcd_test_harness::capi::admin::roles::*;
use etcd_test_harness::capi::client::config::ETCD_PROTOCOL_V3;
use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::capi::status::*;
use etcd_test_support::TlsFiles;

use super::{builder, config, refused};
use crate::server_faults::looks_up_the_user_of_an_invalid_watch;

#[test]
fn ranges_are_whole_keys_whatever_the_namespace() {
    let server = builder().auth("root", "toor").start();
    let root = config(&server).credentials("root", "toor").namespace("ns/").v3_root("/root").build();
    let auth = root.auth();
    refused(auth.role_grant_range("app", "a", Some(""), ETCD_READ), ETCD_ERR_AUTH, ETCD_API_ROLE_NOT_FOUND);
    assert!(auth.role_ranges("app").expect_err("no role").is_role_not_found);
    auth.role_add("app").and_then(|()| auth.user_add("bob", "secret")).expect("a role and a user");
    auth.user_grant("bob", &["app"]).expect("granted");
    let ranges = [
        ("", None, ETCD_READ, ["\0", "\0"]),
        ("a\0b", Some(""), ETCD_WRITE, ["a\0b", ""]),
        ("c", Some("e"), ETCD_READ_WRITE, ["c", "e"]),
        ("p/", None, ETCD_WRITE, ["p/", "p0"]),
        ("x", Some("\0"), ETCD_WRITE, ["x", "\0"]),
    ];
    for (key, end, permission, _) in ranges {
        auth.role_grant_range("app", key, end, permission).expect(key);
    }
    assert_eq!(
        auth.role_ranges("app").expect("ranges"),
        ranges.map(|(.., permission, stored)| (stored.map(String::from), permission))
    );

    let bob = config(&server).credentials("bob", "secret").build();
    for (inside, outside) in [("a\0b", "a"), ("d", "e"), ("p/1", "p0"), ("z", "w")] {
        bob.kv().put(inside, "1").and_then(|_| bob.kv().get(outside)).expect(inside);
        refused(bob.kv().put(outside, "1"), ETCD_ERR_API, ETCD_API_PERMISSION_DENIED);
    }
    refused(bob.auth().role_grant_range("app", "", None, ETCD_WRITE), ETCD_ERR_AUTH, ETCD_API_PERMISSION_DENIED);
    refused(auth.role_revoke_range("app", "c", Some("d")), ETCD_ERR_AUTH, ETCD_API_PERMISSION_NOT_GRANTED);
    let before = auth.revision();
    for (key, end, ..) in ranges {
        auth.role_revoke_range("app", key, end).expect(key);
    }
    assert_eq!(auth.role_ranges("app"), Ok(vec![]));
    match root.version().expect("a version").0.starts_with("3.4.") {
        true => refused(before, ETCD_ERR_UNSUPPORTED, 0),
        false => assert_eq!(auth.revision(), Ok(before.expect("a revision") + 5)),
    }
}

#[test]
fn a_client_with_a_password_and_a_certificate_of_no_user_leaves_no_error_in_the_log() {
    let files = TlsFiles::new();
    let server = builder().client_cert_auth(&files).auth("root", "toor").extra_args(["--logger=zap"]).start();
    let identity = files.authority().client("stranger");
    // Two endpoints make the client ask for the id of their cluster.
    let endpoints = [server.endpoint(), server.endpoint().replace("127.0.0.1", "localhost")];
    let config = Config::new(&[]).endpoints(&endpoints).ca_file(&files.ca_path()).patient().credentials("root", "toor");
    let client = config.client_cert_pem(&identity.certificate, &identity.key).protocol(ETCD_PROTOCOL_V3).build();
    client.kv().put("k", "v").expect("a put");
    let has_error = server.log().contains("cannot find a user");
    assert!(!has_error || looks_up_the_user_of_an_invalid_watch(&client), "{}", server.log());
}

#[test]
fn a_user_without_a_password_is_known_by_the_certificate() {
    let files = TlsFiles::new();
    let server = builder().client_cert_auth(&files).start();
    let named = |name: &str| {
        let identity = files.authority().client(name);
        let config = Config::new(&[]).endpoints(&[server.endpoint()]).protocol(ETCD_PROTOCOL_V3).patient();
        config.ca_file(&files.ca_path()).client_cert_pem(&identity.certificate, &identity.key)
    };
    let root = named("root").build();
    let auth = root.auth();
    auth.user_add_without_password("root").and_then(|()| auth.enable()).expect("enabled");
    auth.user_add_without_password("worker").and_then(|()| auth.role_add("jobs")).expect("a user and a role");
    refused(auth.user_add_without_password("worker"), ETCD_ERR_AUTH, ETCD_API_USER_EXISTS);
    auth.role_grant_range("jobs", "jobs/", None, ETCD_WRITE)
        .and_then(|()| auth.user_grant("worker", &["jobs"]))
        .expect("granted");

    let put = |config: Config, key| config.build().kv().put(key, "1");
    put(named("worker"), "jobs/1").expect("permitted");
    refused(put(named("worker"), "other"), ETCD_ERR_API, ETCD_API_PERMISSION_DENIED);
    refused(put(named("stranger"), "jobs/1"), ETCD_ERR_API, ETCD_API_PERMISSION_DENIED);
    refused(put(named("stranger").credentials("worker", ""), "jobs/1"), ETCD_ERR_API, ETCD_API_AUTH_FAILED);
}
