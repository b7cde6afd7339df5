//! Permissions on ranges, and users without a password.

use etcd_client::admin::{KeyRange, Permission};
use etcd_client::{ApiCode, Client, Config, ErrorKind, Outcome, Protocol};
use etcd_test_clients::{PATIENT, text};
use etcd_test_support::TlsFiles;

use super::{builder, config, refused};
use crate::server_faults::looks_up_the_user_of_an_invalid_watch;

#[test]
fn ranges_are_whole_keys_whatever_the_namespace() {
    let server = builder().auth("root", "toor").start();
    let root = Client::new(config(&server).credentials("root", "toor").namespace("ns/").set("v3_root", "/root"))
        .expect("a client");
    let auth = root.auth();
    let users = root.users();
    let roles = root.roles();
    refused(
        roles.grant_range("app", KeyRange::Key(b"a"), Permission::Read).wait(),
        ErrorKind::Auth,
        ApiCode::ROLE_NOT_FOUND,
    );
    assert!(roles.ranges("app").wait().expect_err("no role").is_role_not_found());
    roles.add("app").wait().and_then(|()| users.add("bob", "secret").wait()).expect("a role and a user");
    users.grant("bob", ["app"]).wait().expect("granted");
    let ranges = [
        (KeyRange::Prefix(b""), Permission::Read, ["\0", "\0"]),
        (KeyRange::Key(b"a\0b"), Permission::Write, ["a\0b", ""]),
        (KeyRange::Between(b"c", b"e"), Permission::ReadWrite, ["c", "e"]),
        (KeyRange::Prefix(b"p/"), Permission::Write, ["p/", "p0"]),
        (KeyRange::From(b"x"), Permission::Write, ["x", "\0"]),
    ];
    for (range, permission, [key, _]) in ranges {
        roles.grant_range("app", range, permission).wait().expect(key);
    }
    let granted = roles.ranges("app").wait().expect("ranges");
    let granted: Vec<_> =
        granted.iter().map(|range| ([text(&range.key), text(&range.range_end)], range.permission)).collect();
    assert_eq!(granted, ranges.map(|(.., permission, stored)| (stored.map(String::from), permission)));

    let bob = Client::new(config(&server).credentials("bob", "secret")).expect("a client");
    for (inside, outside) in [("a\0b", "a"), ("d", "e"), ("p/1", "p0"), ("z", "w")] {
        bob.kv().put(inside, "1").wait().and_then(|_| bob.kv().get(outside).wait()).expect(inside);
        refused(bob.kv().put(outside, "1").wait(), ErrorKind::Api, ApiCode::PERMISSION_DENIED);
    }
    refused(
        bob.roles().grant_range("app", KeyRange::Prefix(b""), Permission::Write).wait(),
        ErrorKind::Auth,
        ApiCode::PERMISSION_DENIED,
    );
    refused(
        roles.revoke_range("app", KeyRange::Between(b"c", b"d")).wait(),
        ErrorKind::Auth,
        ApiCode::PERMISSION_NOT_GRANTED,
    );
    let before = auth.revision().wait();
    for (range, _, [key, _]) in ranges {
        roles.revoke_range("app", range).wait().expect(key);
    }
    assert_eq!(roles.ranges("app").wait().expect("ranges"), []);
    if root.version().wait().expect("a version").server.starts_with("3.4.") {
        let failure = before.expect_err("etcd 3.4 has none");
        let told = (failure.kind(), failure.api_code(), failure.outcome());
        assert_eq!(told, (ErrorKind::Unsupported, None, Outcome::NotApplied), "{failure:?}");
    } else {
        assert_eq!(auth.revision().wait().expect("a revision"), before.expect("a revision") + 5);
    }
}

#[test]
fn a_client_with_a_password_and_a_certificate_of_no_user_leaves_no_error_in_the_log() {
    let files = TlsFiles::new();
    let server = builder().client_cert_auth(&files).auth("root", "toor").extra_args(["--logger=zap"]).start();
    let identity = files.authority().client("stranger");
    // Two endpoints make the client ask for the id of their cluster.
    let endpoints = [server.endpoint(), server.endpoint().replace("127.0.0.1", "localhost")];
    let config = etcd_test_clients::config(&[])
        .endpoints(&endpoints)
        .ca_file(files.ca_path())
        .request_timeout(PATIENT)
        .credentials("root", "toor");
    let client =
        Client::new(config.set("cert_pem", &identity.certificate).set("key_pem", &identity.key).protocol(Protocol::V3))
            .expect("a client");
    client.kv().put("k", "v").wait().expect("a put");
    let has_error = server.log().contains("cannot find a user");
    assert!(!has_error || looks_up_the_user_of_an_invalid_watch(&client), "{}", server.log());
}

#[test]
fn a_user_without_a_password_is_known_by_the_certificate() {
    let files = TlsFiles::new();
    let server = builder().client_cert_auth(&files).start();
    let named = |name: &str| {
        let identity = files.authority().client(name);
        let config = etcd_test_clients::config(&[])
            .endpoints([server.endpoint()])
            .protocol(Protocol::V3)
            .request_timeout(PATIENT);
        config.ca_file(files.ca_path()).set("cert_pem", &identity.certificate).set("key_pem", &identity.key)
    };
    let root = Client::new(named("root")).expect("a client");
    let auth = root.auth();
    let users = root.users();
    let roles = root.roles();
    users.add_without_password("root").wait().and_then(|()| auth.enable().wait()).expect("enabled");
    users.add_without_password("worker").wait().and_then(|()| roles.add("jobs").wait()).expect("a user and a role");
    refused(users.add_without_password("worker").wait(), ErrorKind::Auth, ApiCode::USER_EXISTS);
    roles.grant_range("jobs", KeyRange::Prefix(b"jobs/"), Permission::Write).wait().expect("granted");
    users.grant("worker", ["jobs"]).wait().expect("granted");

    let put = |config: Config, key| Client::new(config).expect("a client").kv().put(key, "1").wait();
    put(named("worker"), "jobs/1").expect("permitted");
    refused(put(named("worker"), "other"), ErrorKind::Api, ApiCode::PERMISSION_DENIED);
    refused(put(named("stranger"), "jobs/1"), ErrorKind::Api, ApiCode::PERMISSION_DENIED);
    refused(put(named("stranger").credentials("worker", ""), "jobs/1"), ErrorKind::Api, ApiCode::AUTH_FAILED);
}
