//! Real etcds that serve clients over TLS: what connects, what is refused, and in what words.

use std::sync::Arc;

use etcd_client::keys::WatchOptions;
use etcd_client::{ApiCode, Client, Config, Error, ErrorKind, Outcome};
use etcd_test_clients::{ValueText, client, config, kinds, ms};
use etcd_test_support::certificates::{LOCAL_NAMES, keys};
use etcd_test_support::{Authority, EtcdCluster, EtcdServer, TlsFiles};

use super::at_most_once::pause;

fn trusting(endpoint: &str, files: &TlsFiles) -> Config {
    config(&[]).endpoints([endpoint]).ca_file(files.ca_path())
}

fn tls_etcd() -> (EtcdServer, Arc<TlsFiles>) {
    let files = TlsFiles::new();
    (EtcdServer::builder().plain().tls(&files).start(), files)
}

fn demanding_etcd() -> (EtcdServer, Arc<TlsFiles>) {
    let files = TlsFiles::new();
    (EtcdServer::builder().plain().client_cert_auth(&files).start(), files)
}

/// The only endpoint's failure, which must be one of TLS that left nothing behind.
pub(crate) fn tls_failure<T: std::fmt::Debug>(result: Result<T, Error>) -> String {
    let failure = result.expect_err("TLS refuses");
    assert_eq!((failure.kind(), kinds(&failure)), (ErrorKind::Cluster, vec![ErrorKind::Tls]), "{failure:?}");
    assert_eq!(failure.outcome(), Outcome::NotApplied, "{failure:?}");
    assert!(!failure.to_string().contains('\n'), "{failure:?}");
    failure.to_string()
}

#[test]
fn keys_are_set_and_read_over_tls() {
    let (etcd, files) = tls_etcd();
    let client = Client::new(trusting(&etcd.endpoint(), &files)).expect("a client");
    client.keys().set("/a", "one").wait().expect("set");
    assert_eq!(client.keys().get("/a").wait().expect("got").value_text(), "one");
    assert_eq!(etcd.oracle().value("/a").as_deref(), Some("one"));
    let large = "é".repeat(500_000);
    client.keys().set("/large", &large).wait().expect("set");
    assert!(client.keys().get("/large").wait().expect("got").value_text() == large);
    let long = format!("/{}", "a".repeat(8000));
    client.keys().set(&long, "one").wait().expect("the limit of 4096 bytes is one of plain connections");
    client.keys().delete(&long).wait().expect("deleted");
}

#[test]
fn localhost_and_a_pem_text_do_as_well() {
    let (etcd, files) = tls_etcd();
    let endpoint = format!("https://localhost:{}", etcd.port());
    let client =
        Client::new(config(&[]).endpoints([&endpoint]).set("ca_pem", files.authority().pem())).expect("a client");
    client.keys().set("/a", "one").wait().expect("set");
    assert_eq!(client.endpoints().expect("the endpoints"), [endpoint]);
}

#[test]
fn an_unknown_authority_is_named_as_such() {
    let (etcd, _) = tls_etcd();
    let other = TlsFiles::new();
    let client = Client::new(trusting(&etcd.endpoint(), &other)).expect("a client");
    let message = tls_failure(client.keys().create("/a", "one").wait());
    assert!(message.contains("signed by an unknown authority"), "{message}");
    // The system does not know it either.
    let client = Client::new(config(&[]).endpoints([etcd.endpoint()])).expect("a client");
    let message = tls_failure(client.keys().create("/a", "one").wait());
    assert!(message.contains("Config::ca_file"), "{message}");
    assert_eq!(etcd.oracle().value("/a"), None);
}

#[test]
fn a_revoked_certificate_is_named_as_a_cause() {
    let (etcd, files) = demanding_etcd();
    let (revoked, list) = files.authority().revoked_client();
    let list_path = files.directory().join("revoked.crl");
    std::fs::write(&list_path, list).expect("written");
    etcd.start_again_with(&["--client-crl-file", list_path.to_str().expect("UTF-8")]);
    etcd.wait_healthy();
    let both = files.write("revoked.pem", &(revoked.certificate + &revoked.key));
    let client = Client::new(trusting(&etcd.endpoint(), &files).set("cert_file", &both)).expect("a client");
    let message = client.kv().get("a").wait().expect_err("revoked").to_string();
    assert!(message.contains("refused the client certificate as revoked"), "{message}");
}

#[test]
fn a_wrong_host_name_is_told_with_the_names_that_would_be_right() {
    let authority = Authority::new("names");
    let (server, client) = (authority.server(&["etcd.example.com", "10.1.2.3"]), authority.client("c"));
    let files = TlsFiles::of(authority, server, client);
    let etcd = EtcdServer::builder().plain().tls(&files).start();
    let client = Client::new(trusting(&etcd.endpoint(), &files)).expect("a client");
    let message = tls_failure(client.keys().create("/a", "one").wait());
    for part in ["is not for '127.0.0.1'", "'etcd.example.com', '10.1.2.3'", "the setting server_name"] {
        assert!(message.contains(part), "{message}");
    }
    for name in ["etcd.example.com", "10.1.2.3"] {
        let client = Client::new(trusting(&etcd.endpoint(), &files).set("server_name", name)).expect("a client");
        client.keys().set("/a", "one").wait().expect(name);
    }
    let client =
        Client::new(trusting(&etcd.endpoint(), &files).set("server_name", "other.example.com")).expect("a client");
    let message = tls_failure(client.keys().get("/a").wait());
    assert!(message.contains("is not for 'other.example.com'"), "{message}");
}

#[test]
fn skip_verify_takes_any_certificate() {
    let (etcd, _) = tls_etcd();
    let client = Client::new(config(&[]).endpoints([etcd.endpoint()]).insecure_skip_verify(true)).expect("a client");
    client.keys().set("/a", "one").wait().expect("set");
    assert_eq!(client.keys().get("/a").wait().expect("got").value_text(), "one");
}

#[test]
fn a_missing_client_certificate_is_demanded_in_words() {
    let (etcd, files) = demanding_etcd();
    for _ in 0..5 {
        let client = Client::new(trusting(&etcd.endpoint(), &files)).expect("a client");
        let message = tls_failure(client.keys().create("/a", "one").wait());
        assert!(message.contains("the server demands a client certificate"), "{message}");
    }
}

#[test]
fn a_client_certificate_of_another_authority_is_refused_in_words() {
    let (etcd, files) = demanding_etcd();
    let stranger = Authority::new("another").client("stranger");
    for _ in 0..5 {
        let config =
            trusting(&etcd.endpoint(), &files).set("cert_pem", &stranger.certificate).set("key_pem", &stranger.key);
        let client = Client::new(config).expect("a client");
        let message = tls_failure(client.keys().create("/a", "one").wait());
        assert!(message.contains("the server refused the client certificate"), "{message}");
    }
}

#[test]
fn client_certificates_of_every_kind_and_form_are_accepted() {
    let (etcd, files) = demanding_etcd();
    let kinds = [
        (keys::RSA_PKCS8, vec![keys::RSA_PKCS1, keys::RSA_PKCS8]),
        (keys::P256_PKCS8, vec![keys::P256_SEC1, keys::P256_PKCS8]),
        (keys::P384_PKCS8, vec![keys::P384_SEC1, keys::P384_PKCS8]),
    ];
    for (position, (signing, forms)) in kinds.into_iter().enumerate() {
        let certificate = files.authority().client_with("kind", signing, |_| ()).certificate;
        let certificate_path = files.write(&format!("{position}.pem"), &certificate);
        for (form, key) in forms.into_iter().enumerate() {
            let key_path = files.write(&format!("{position}-{form}.key"), key);
            let from_files = trusting(&etcd.endpoint(), &files).client_cert_files(&certificate_path, &key_path);
            let client = Client::new(from_files).expect("a client");
            client.keys().set("/a", "one").wait().expect("accepted");
            let from_text = trusting(&etcd.endpoint(), &files).set("cert_pem", &certificate).set("key_pem", key);
            let client = Client::new(from_text).expect("a client");
            client.keys().set("/a", "one").wait().expect("accepted");
        }
    }
    let both = files.write("both.pem", &format!("{}{}", files.client().certificate, files.client().key));
    let config = trusting(&etcd.endpoint(), &files).set("cert_file", &both);
    let client = Client::new(config).expect("a client");
    client.keys().set("/a", "one").wait().expect("certificate and key in one file");
}

#[test]
fn a_cluster_with_client_certificates_and_a_password_is_used_as_any_other() {
    let files = TlsFiles::new();
    let builder = EtcdServer::builder().plain().client_cert_auth(&files).auth("root", "pass:word");
    let cluster = EtcdCluster::start_with(3, builder);
    let (certificate, key) = files.client_paths();
    let config = |password: &str| {
        let config = config(&[]).endpoints(cluster.endpoints()).ca_file(files.ca_path());
        config.client_cert_files(&certificate, &key).credentials("root", password)
    };
    let client = Client::new(config("pass:word")).expect("a client");
    client.keys().set("/a", "one").wait().expect("set");
    assert_eq!(cluster[1].oracle().value_by_quorum("/a").as_deref(), Some("one"));
    cluster[0].kill();
    pause();
    client.keys().set("/a", "two").wait().expect("the others answer");
    assert_eq!(cluster[1].oracle().value_by_quorum("/a").as_deref(), Some("two"));
    let after_index = client.keys().get("/a").wait().expect("got").index();
    let mut watcher =
        client.keys().watch_with("/watched", &WatchOptions::new().after_index(after_index)).expect("a watcher");
    for value in ["one", "two", "three"] {
        client.keys().set("/watched", value).wait().expect("set");
    }
    for value in ["one", "two", "three"] {
        assert_eq!(watcher.next().timeout(ms(30_000)).wait().expect("an event").value_text(), value);
    }
    let wrong = Client::new(config("wrong")).expect("a client");
    let failure = wrong.keys().set("/a", "three").wait().expect_err("another password");
    assert_eq!((failure.kind(), failure.api_code()), (ErrorKind::Api, Some(ApiCode::UNAUTHORIZED)), "{failure:?}");
}

#[test]
fn an_ipv6_endpoint_works_in_plain_text_and_over_tls() {
    let files = TlsFiles::new();
    for encrypted in [false, true] {
        let port = etcd_test_support::free_port();
        let scheme = if encrypted { "https" } else { "http" };
        let url = format!("{scheme}://[::1]:{port}");
        let builder = EtcdServer::builder().plain();
        let builder = if encrypted { builder.tls(&files) } else { builder };
        let etcd = builder.also_listening(&url).start();
        let client = Client::new(trusting(&url, &files)).expect("a client");
        client.keys().set("/a", "one").wait().expect("set");
        assert_eq!(
            (etcd.oracle().value("/a").as_deref(), client.endpoints().expect("the endpoints")),
            (Some("one"), vec![url])
        );
    }
}

#[test]
fn plain_text_to_a_tls_port_is_told_to_use_https() {
    let (etcd, _) = tls_etcd();
    let plain = etcd.endpoint().replace("https://", "http://");
    for _ in 0..2 {
        let failure = client(&plain).keys().get("/a").wait().expect_err("nobody answers");
        assert_eq!(kinds(&failure), [ErrorKind::Tls], "{failure:?}");
        assert!(failure.to_string().contains("the server speaks TLS: use https://"), "{failure:?}");
    }
}

#[test]
fn tls_to_a_plain_port_is_told_to_use_http() {
    let etcd = EtcdServer::builder().plain().start();
    let encrypted = etcd.endpoint().replace("http://", "https://");
    let client = Client::new(trusting(&encrypted, &TlsFiles::new())).expect("a client");
    let message = tls_failure(client.keys().create("/a", "one").wait());
    // etcd answers, or closes the connection, whichever comes first.
    assert!(message.contains("does not speak TLS") && message.contains("use http://"), "{message}");
    assert_eq!(etcd.oracle().value("/a"), None, "it never falls back to plain text");
}

#[test]
fn an_expired_client_certificate_is_refused_in_words() {
    let (etcd, files) = demanding_etcd();
    let expired = files.authority().client_with("late", keys::P256_PKCS8, |params| {
        params.not_before = etcd_test_support::certificates::year(2001);
        params.not_after = etcd_test_support::certificates::year(2002);
    });
    let config = trusting(&etcd.endpoint(), &files).set("cert_pem", &expired.certificate).set("key_pem", &expired.key);
    let client = Client::new(config).expect("a client");
    let message = tls_failure(client.keys().create("/a", "one").wait());
    assert!(message.contains("the server refused the client certificate"), "{message}");
}

#[test]
fn an_expired_server_certificate_is_told_with_its_date() {
    use etcd_test_support::certificates::year;
    for (from, to, part) in [(2001, 2002, "expired on 2002-01-01"), (2190, 2191, "is not valid before 2190-01-01")] {
        let authority = Authority::new("dates");
        let server = authority.server_with(&LOCAL_NAMES, |params| {
            (params.not_before, params.not_after) = (year(from), year(to));
        });
        let client = authority.client("c");
        let files = TlsFiles::of(authority, server, client);
        let etcd = EtcdServer::builder().plain().tls(&files).start();
        let client = Client::new(trusting(&etcd.endpoint(), &files)).expect("a client");
        let message = tls_failure(client.keys().create("/a", "one").wait());
        assert!(message.contains(part) && message.contains("the local clock says"), "{message}");
    }
}
