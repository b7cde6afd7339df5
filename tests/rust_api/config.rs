//! What a configuration tells about itself.

use etcd_client::Config;
use etcd_test_support::TlsFiles;

#[test]
fn a_login_is_found_wherever_it_was_given() {
    let plain = || Config::new().endpoints(["http://etcd.invalid"]);
    assert!(!plain().has_login());
    assert!(!plain().set("headers", "x-team: one").has_login());
    let logins = [
        plain().credentials("user", "secret"),
        plain().set("username", "user").set("password", "secret"),
        plain().set("token", "secret"),
        plain().set("headers", "Authorization: secret"),
        Config::new().endpoints(["http://etcd.invalid", "http://user:secret@other.invalid"]),
    ];
    for (number, config) in logins.into_iter().enumerate() {
        assert_eq!((config.has_login(), config.has_client_cert()), (true, false), "case {number}");
    }
}

#[test]
fn a_client_certificate_is_found_in_a_file_and_in_memory() {
    let files = TlsFiles::new();
    let (certificate, key) = files.client_paths();
    let trusting = || Config::new().ca_file(files.ca_path());
    assert!(!trusting().has_client_cert());
    let read = |path: &str| std::fs::read(path).unwrap();
    let certificates = [
        trusting().client_cert_files(&certificate, &key),
        trusting().set("cert_file", &certificate).set("key_file", &key),
        trusting().set("cert_pem", read(&certificate)).set("key_pem", read(&key)),
    ];
    for (number, config) in certificates.into_iter().enumerate() {
        assert_eq!((config.has_login(), config.has_client_cert()), (false, true), "case {number}");
    }
}
