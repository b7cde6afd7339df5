//! Certificates as etcd itself and openssl make them, at real etcds: those of Debian, and etcd 3.7 where it was built.

use etcd_client::Client;
use etcd_test_clients::config;
use etcd_test_support::etcd_program::skips_without;
use etcd_test_support::{EtcdServer, EtcdServerBuilder, PrivateDir, free_port};

use super::tls::tls_failure;

/// What tests/lib/support/openssl/make has made.
fn made(name: &str) -> String {
    format!("{}/tests/lib/support/openssl/{name}", etcd_test_support::stage::repository().display())
}

/// The etcds to look at, each with more flags for it.
fn etcds() -> Vec<(EtcdServerBuilder, Vec<String>)> {
    let builder = || EtcdServer::builder().plain().without_auth();
    let mut etcds = vec![(builder(), Vec::new())];
    if !skips_without(&["3.7"]) {
        // 3.4 cannot be kept from TLS 1.3.
        for version in ["TLS1.2", "TLS1.3"] {
            etcds.push((builder().version("3.7"), vec![format!("--tls-max-version={version}")]));
        }
    }
    etcds
}

/// An etcd and its second URL, where it speaks TLS as the flags say; the tests themselves look at the first one.
fn speaking_tls(builder: EtcdServerBuilder, flags: Vec<String>) -> (EtcdServer, String) {
    let url = format!("https://127.0.0.1:{}", free_port());
    (builder.also_listening(&url).extra_args(flags).start(), url)
}

fn shown_by_server(name: &str) -> Vec<String> {
    ["cert", "key"].map(|which| format!("--{which}-file={}", made(name))).into()
}

// They are signed on P-521.
#[test]
fn what_etcd_makes_for_itself_can_be_trusted() {
    for (builder, mut flags) in etcds() {
        let dir = PrivateDir::in_memory();
        let data = dir.path().join("data").display().to_string();
        flags.extend(["--auto-tls".to_owned(), format!("--data-dir={data}")]);
        let (etcd, url) = speaking_tls(builder, flags);
        let config = || config(&[]).endpoints([&url]);
        let trusting = Client::new(config().ca_file(format!("{data}/fixtures/client/cert.pem"))).expect("a client");
        trusting.keys().set("/a", "one").wait().expect("trusted");
        assert_eq!(etcd.oracle().value("/a").as_deref(), Some("one"));
        let client = Client::new(config().insecure_skip_verify(true)).expect("a client");
        client.keys().set("/a", "two").wait().expect("trusted blindly");
        let client = Client::new(config().ca_file(made("authority.pem"))).expect("a client");
        let message = tls_failure(client.keys().create("/b", "one").wait());
        // What helps is to give the certificate itself: etcd 3.7 makes one that may sign others.
        assert!(message.contains("the server's certificate is") && message.contains("Config::ca_file"), "{message}");
    }
}

// Certificates of X.509 version 1, and keys without their public part, on each curve; the authority signs by SHA-512.
#[test]
fn what_openssl_makes_for_clients_is_accepted() {
    for (builder, mut flags) in etcds() {
        flags.extend(shown_by_server("server-p521.pem"));
        flags.extend(["--client-cert-auth".to_owned(), format!("--trusted-ca-file={}", made("authority.pem"))]);
        let (etcd, url) = speaking_tls(builder, flags);
        let config = || config(&[]).endpoints([&url]).ca_file(made("authority.pem"));
        for curve in ["p256", "p384", "p521"] {
            for form in ["sec1", "pkcs8"] {
                let name = format!("client-{curve}-{form}.pem");
                let client = Client::new(config().set("cert_file", made(&name))).expect("a client");
                client.keys().set("/a", &name).wait().expect(&name);
                assert_eq!(etcd.oracle().value("/a"), Some(name));
            }
        }
        let client = Client::new(config()).expect("a client");
        let message = tls_failure(client.keys().create("/b", "one").wait());
        assert!(message.contains("demand") && message.contains("client certificate"), "{message}");
    }
}

#[test]
fn a_servers_certificate_of_version_1_is_taken_blindly_alone() {
    for (builder, mut flags) in etcds() {
        flags.extend(shown_by_server("server-v1.pem"));
        let (etcd, url) = speaking_tls(builder, flags);
        let config = || config(&[]).endpoints([&url]);
        let client = Client::new(config().insecure_skip_verify(true)).expect("a client");
        client.keys().set("/a", "one").wait().expect("trusted blindly");
        assert_eq!(etcd.oracle().value("/a").as_deref(), Some("one"));
        let client = Client::new(config().ca_file(made("authority.pem"))).expect("a client");
        let message = tls_failure(client.keys().create("/b", "one").wait());
        assert!(message.contains("X.509 version 1") && message.contains("subjectAltName"), "{message}");
    }
}
