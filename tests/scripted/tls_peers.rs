//! Which peers are trusted, which are not, and what the errors say.

use std::io::{Read, Write};
use std::net::Shutdown;
use std::os::unix::net::UnixListener;
use std::process::Command;
use std::sync::Arc;
use std::sync::mpsc::{self, Receiver};

use etcd_client::{Client, Error, ErrorKind, LogLevel, Outcome};
use etcd_test_clients::{Journal, client_over_v2, config_over_v2, kinds, starting_at_first};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::certificates::LOCAL_NAMES;
use etcd_test_support::tls_server::{ANSWER, answer_read_before_write, read_request};
use etcd_test_support::waiting::CEILING;
use etcd_test_support::{Authority, PrivateDir, RawServer, TlsFiles};
use rustls::{ServerConfig, ServerConnection, StreamOwned};

use crate::carriers::is_on_reqwest;
use crate::member::Does::Answers;
use crate::member::Protocol;
use crate::member::tls::TlsMember;
use crate::secrets::texts;
use crate::tls_connections::{server, trusting};

fn refusal<T: std::fmt::Debug>(result: Result<T, Error>) -> String {
    let failure = result.expect_err("TLS refuses");
    assert_eq!((failure.kind(), kinds(&failure)), (ErrorKind::Cluster, vec![ErrorKind::Tls]), "{failure:?}");
    assert_eq!(failure.outcome(), Outcome::NotApplied, "{failure:?}");
    failure.to_string()
}

fn answering(protocol: Protocol, config: ServerConfig) -> TlsMember {
    protocol.tls_member(config, Answers)
}

#[on_both_protocols]
fn one_of_several_authorities_is_enough_and_a_file_may_hold_several(protocol: Protocol) {
    let (authority, member) = protocol.trusted_member(Answers);
    let others = [Authority::new("one"), Authority::new("two")];
    let all = format!("{}{}{}", others[0].pem(), authority.pem(), others[1].pem());
    let config = || protocol.config(&[]).endpoints([member.endpoint()]);
    let client = Client::new(config().set("ca_pem", &all)).expect("a client");
    client.keys().get("/foo").wait().expect("in one text");
    let client = Client::new(config().set("ca_pem", others[0].pem()).set("ca_pem", authority.pem())).expect("a client");
    client.keys().get("/foo").wait().expect("in two texts");
    let only_others = config().set("ca_pem", others[0].pem()).set("ca_pem", others[1].pem());
    let client = Client::new(only_others).expect("a client");
    let message = refusal(client.keys().create("/foo", "bar").wait());
    assert!(message.contains("signed by an unknown authority"), "{message}");
}

#[on_both_protocols]
fn an_intermediate_authority_is_followed_to_the_root(protocol: Protocol) {
    let root = Authority::new("root");
    let intermediate = root.intermediate("intermediate");
    let mut identity = intermediate.server(&LOCAL_NAMES);
    identity.certificate.push_str(intermediate.pem());
    let member = answering(protocol, identity.server_config(None));
    let client = Client::new(protocol.trusting(&root, &[member.endpoint()])).expect("a client");
    client.keys().get("/foo").wait().expect("trusted");
}

// Go takes it too; the verifier under rustls does not.
#[on_both_protocols]
fn a_servers_own_certificate_can_be_the_authority_that_is_given(protocol: Protocol) {
    use etcd_test_support::certificates::year;
    let trusting = |identity: &etcd_test_support::Identity, member: &TlsMember| {
        Client::new(protocol.config(&[]).endpoints([member.endpoint()]).set("ca_pem", &identity.certificate))
            .expect("a client")
    };
    for change in [|_: &mut _| (), Authority::may_sign] {
        let identity = Authority::self_signed(&LOCAL_NAMES, change);
        let member = answering(protocol, identity.server_config(None));
        trusting(&identity, &member).keys().get("/foo").wait().expect("trusted");
        let other = Authority::self_signed(&LOCAL_NAMES, change);
        let message = refusal(trusting(&other, &member).keys().create("/foo", "bar").wait());
        assert!(message.contains("the server's certificate"), "{message}");
    }
    let named = Authority::self_signed(&["other.example.com"], Authority::may_sign);
    let member = answering(protocol, named.server_config(None));
    let message = refusal(trusting(&named, &member).keys().create("/foo", "bar").wait());
    assert!(message.contains("is not for '127.0.0.1': it is for 'other.example.com'"), "{message}");
    let expired = Authority::self_signed(&LOCAL_NAMES, |params| {
        Authority::may_sign(params);
        (params.not_before, params.not_after) = (year(2001), year(2002));
    });
    let member = answering(protocol, expired.server_config(None));
    let message = refusal(trusting(&expired, &member).keys().create("/foo", "bar").wait());
    assert!(message.contains("expired on 2002-01-01"), "{message}");
}

#[on_both_protocols]
fn a_servers_issued_certificate_is_trusted_only_as_it_is(protocol: Protocol) {
    use etcd_test_support::certificates::year;
    let authority = Authority::new("tests");
    let get = |trusted: &str, shown: &etcd_test_support::Identity| {
        let member = answering(protocol, shown.server_config(None));
        let client =
            Client::new(protocol.config(&[]).endpoints([member.endpoint()]).set("ca_pem", trusted)).expect("a client");
        client.keys().create("/foo", "bar").wait()
    };
    let own = authority.server(&LOCAL_NAMES);
    get(&own.certificate, &own).expect("trusted");
    assert!(refusal(get(&own.certificate, &authority.server(&LOCAL_NAMES))).contains("unknown authority"));

    let names_another = authority.server(&["other.example.com"]);
    let expired = authority.server_with(&LOCAL_NAMES, |it| (it.not_before, it.not_after) = (year(2001), year(2002)));
    let early = authority.server_with(&LOCAL_NAMES, |it| it.not_before = year(2200));
    let for_clients = authority.server_with(&LOCAL_NAMES, |it| _ = it.extended_key_usages.remove(0));
    for (identity, why) in [
        (names_another, "is not for '127.0.0.1'"),
        (expired, "expired on 2002-01-01"),
        (early, "is not valid before"),
        (for_clients, "is not meant for servers"),
    ] {
        let message = refusal(get(&identity.certificate, &identity));
        assert!(message.contains(why), "{message}");
    }

    let intermediate = authority.intermediate("intermediate");
    get(intermediate.pem(), &intermediate.server(&LOCAL_NAMES)).expect("an issued authority may sign");
    let pretender = authority.pretender("a server that signs");
    assert!(refusal(get(pretender.pem(), &pretender.server(&LOCAL_NAMES))).contains("may not sign certificates"));
}

#[on_both_protocols]
fn a_certificate_that_is_not_for_servers_is_refused(protocol: Protocol) {
    let authority = Authority::new("tests");
    let identity = authority.server_with(&LOCAL_NAMES, |params| {
        params.extended_key_usages.remove(0);
    });
    let member = answering(protocol, identity.server_config(None));
    let client = Client::new(protocol.trusting(&authority, &[member.endpoint()])).expect("a client");
    let message = refusal(client.keys().create("/foo", "bar").wait());
    assert!(message.contains("is not meant for servers"), "{message}");
}

#[test]
fn a_certificate_without_names_is_told_to_get_some() {
    let authority = Authority::new("tests");
    let member = answering(Protocol::V2, authority.server(&[]).server_config(None));
    let client = Client::new(Protocol::V2.trusting(&authority, &[member.endpoint()])).expect("a client");
    let message = refusal(client.keys().create("/foo", "bar").wait());
    assert!(message.contains("names no host") && message.contains("subjectAltName"), "{message}");
    assert!(!message.contains("server_name"), "{message}");
}

// Go and OpenSSL answer so when the server's key is of a kind that was not offered.
#[test]
fn a_server_that_can_use_nothing_of_the_offer_is_not_given_a_client_certificate() {
    let server = RawServer::start(|_, mut stream| {
        let _ = stream.read(&mut [0; 4096]);
        let _ = stream.write_all(&[21, 3, 3, 0, 2, 2, 40]);
        let _ = stream.shutdown(Shutdown::Write);
    });
    let client = Client::new(trusting(&Authority::new("tests"), &server)).expect("a client");
    let message = refusal(client.keys().create("/foo", "bar").wait());
    assert!(message.contains("handshake_failure") && message.contains("P-521"), "{message}");
    assert!(!message.contains("client certificate"), "{message}");
}

#[on_both_protocols]
fn skip_verify_warns_once_per_client_and_says_why(protocol: Protocol) {
    let (_, member) = protocol.trusted_member(Answers);
    let journal = Journal::new();
    let config = protocol.config(&[]).endpoints([member.endpoint()]).insecure_skip_verify(true);
    let client = Client::new(journal.on(config, LogLevel::Warn)).expect("a client");
    for _ in 0..3 {
        client.keys().get("/foo").wait().expect("trusted blindly");
    }
    let lines = journal.lines();
    assert_eq!(lines.len(), 1, "{lines:?}");
    assert!(lines[0].1.contains("are not verified (Config::insecure_skip_verify)"), "{lines:?}");
}

// In TLS 1.3 the refusal comes where the answer should be; the server has read nothing, so the write may go elsewhere.
#[on_both_protocols]
fn a_write_refused_for_its_certificate_goes_to_the_next_endpoint(protocol: Protocol) {
    let authority = Authority::new("tests");
    let identity = authority.server(&LOCAL_NAMES);
    for version in [&rustls::version::TLS13, &rustls::version::TLS12] {
        let demanding = answering(protocol, identity.server_config_with(Some(&authority), &[version]));
        let open = answering(protocol, identity.server_config(None));
        let config = protocol.trusting(&authority, &[demanding.endpoint(), open.endpoint()]);
        let client = starting_at_first(&config, &demanding.endpoint());
        for _ in 0..5 {
            client.keys().create("/foo", "bar").wait().expect("the other endpoint takes it");
        }
        let only = Client::new(protocol.trusting(&authority, &[demanding.endpoint()])).expect("a client");
        let message = refusal(only.keys().create("/foo", "bar").wait());
        assert!(message.contains("the server demands a client certificate"), "{message}");
        let large = refusal(only.keys().create("/foo", "x".repeat(1 << 20)).wait());
        assert!(large.contains("the server demands a client certificate"), "{large}");
    }
}

// An alert that comes later proves nothing: the server may have acted on the request before it.
#[test]
fn an_alert_after_session_tickets_says_nothing_about_the_request() {
    let (authority, server) = server(|_, mut stream| {
        if answer_read_before_write(&mut stream).is_some() && read_request(&mut stream).is_some() {
            // A record that no key fits: the client answers with an alert, and the call must not be sent again.
            let _ = stream.sock.write_all(&[23, 3, 3, 0, 32]);
            let _ = stream.sock.write_all(&[0; 32]);
            let _ = stream.sock.read(&mut [0; 100]);
        }
    });
    let client = Client::new(trusting(&authority, &server)).expect("a client");
    let failure = client.keys().create("/foo", "bar").wait().expect_err("nonsense");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Tls, Outcome::MaybeApplied), "{failure:?}");
}

#[test]
fn a_plain_request_that_is_answered_with_a_tls_alert_was_not_read() {
    let server = RawServer::start(|_, mut stream| {
        if read_request(&mut stream).is_some() {
            let _ = stream.write_all(&[21, 3, 1, 0, 2, 2, 70]);
            let _ = stream.shutdown(Shutdown::Write);
        }
    });
    let message = refusal(client_over_v2(&server.http()).keys().create("/foo", "bar").wait());
    assert!(message.contains("the server speaks TLS: use https://"), "{message}");
}

#[test]
fn the_refusal_of_gos_http_server_is_understood() {
    let server = RawServer::start(|_, mut stream| {
        if read_request(&mut stream).is_some() {
            let _ =
                stream.write_all(b"HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n");
        }
    });
    let message = refusal(client_over_v2(&server.http()).keys().create("/foo", "bar").wait());
    assert!(message.contains("the server speaks TLS: use https://"), "{message}");
}

#[test]
fn https_to_a_server_of_plain_text_is_told_so_and_sends_nothing_in_plain_text() {
    for answer in ["HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n400 Bad Request", ""] {
        let heard = Arc::new(std::sync::Mutex::new(Vec::new()));
        let hears = heard.clone();
        let server = RawServer::start(move |_, mut stream| {
            let mut bytes = vec![0; 4096];
            let count = stream.read(&mut bytes).unwrap_or(0);
            hears.lock().expect("lock").extend_from_slice(&bytes[..count]);
            let _ = stream.write_all(answer.as_bytes());
            let _ = stream.shutdown(Shutdown::Write);
        });
        let config =
            config_over_v2(&[]).endpoints([server.https()]).credentials("user", "secret").set("system_roots", "true");
        let client = Client::new(config.set("ca_pem", Authority::new("a").pem())).expect("a client");
        let message = refusal(client.keys().create("/foo", "bar").wait());
        assert!(message.contains("does not speak TLS: use http://"), "{message}");
        // reqwest does not tell how far the handshake had got, so a socket of our own repeats it.
        assert_eq!(server.connections(), 1 + usize::from(answer.is_empty() && is_on_reqwest()));
        let heard = heard.lock().expect("lock");
        assert_eq!(heard[0], 22, "a TLS handshake");
        assert!(!String::from_utf8_lossy(&heard).contains("HTTP"));
    }
}

// A TCP balancer without a member hangs up.
#[test]
fn a_call_that_waits_for_etcd_outlasts_hangups_but_not_an_answer_in_plain_text() {
    let server = RawServer::start(|number, mut stream| {
        let _ = stream.read(&mut [0; 4096]);
        if number == 3 {
            let _ = stream.write_all(b"HTTP/1.1 400 Bad Request\r\n\r\n");
        }
        let _ = stream.shutdown(Shutdown::Write);
    });
    let config = config_over_v2(&[]).endpoints([server.https()]).set("ca_pem", Authority::new("a").pem());
    let client = Client::new(config.wait_for_ready(true)).expect("a client");
    let message = refusal(client.kv().put("a", "1").wait());
    assert_eq!(server.connections(), 4, "{message}");
}

/// A server of TLS over a Unix socket, for one connection after another. It closes each after a write, and then says so.
fn unix_server(path: &str, config: ServerConfig) -> Receiver<()> {
    let listener = UnixListener::bind(path).expect("listen");
    let config = Arc::new(config);
    let (tell_closed, closed) = mpsc::channel();
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let session = ServerConnection::new(config.clone()).expect("a session");
            let mut stream = StreamOwned::new(session, stream);
            while let Some(request) = read_request(&mut stream) {
                let _ = stream.write_all(ANSWER.as_bytes());
                let _ = stream.flush();
                if request.starts_with("PUT ") {
                    stream.conn.send_close_notify();
                    let _ = stream.flush();
                    drop(stream);
                    let _ = tell_closed.send(());
                    break;
                }
            }
        }
    });
    closed
}

#[test]
fn tls_over_a_unix_socket_checks_for_localhost_or_the_name_that_is_set() {
    let (dir, authority) = (PrivateDir::on_disk(), Authority::new("tests"));
    let path = |name: &str| dir.path().join(name).display().to_string();
    let closed = unix_server(&path("local"), authority.server(&["localhost"]).server_config(None));
    unix_server(&path("named"), authority.server(&["etcd.example.com"]).server_config(None));
    let config =
        |name: &str| config_over_v2(&[]).endpoints([format!("unixs://{}", path(name))]).set("ca_pem", authority.pem());
    let client = Client::new(config("local")).expect("a client");
    for _ in 0..10 {
        client.keys().create("/foo", "bar").wait().expect("answered");
        // The next write must notice that. It could not if the close were still on its way.
        closed.recv_timeout(CEILING).expect("the server closes");
    }
    let client = Client::new(config("named")).expect("a client");
    let message = refusal(client.keys().create("/foo", "bar").wait());
    assert!(message.contains("is not for 'localhost': it is for 'etcd.example.com'"), "{message}");
    let client = Client::new(config("named").set("server_name", "etcd.example.com")).expect("a client");
    client.keys().create("/foo", "bar").wait().expect("answered");
}

#[test]
fn the_curl_line_of_an_https_endpoint_can_be_pasted_and_shows_no_key() {
    let files = TlsFiles::new();
    let server = answering(Protocol::V2, files.server().server_config(Some(files.authority())));
    let (certificate, key) = files.client_paths();
    let journal = Journal::new();
    let config = config_over_v2(&[]).endpoints([server.endpoint()]).ca_file(files.ca_path());
    let config = config.client_cert_files(&certificate, &key).credentials("user", "hush");
    let client = Client::new(journal.on(config, LogLevel::Debug)).expect("a client");
    client.keys().get("/foo").wait().expect("answered");
    let line = journal.lines().remove(0).1;
    let expected = format!(
        "curl -X GET '{}/v2/keys/foo?quorum=true&recursive=false&sorted=false' --cacert '{}' --cert '{certificate}' --key '{key}'",
        server.endpoint(),
        files.ca_path()
    );
    assert_eq!(line, expected);
    if !etcd_test_support::skips_without_program("curl") {
        let output =
            Command::new("sh").arg("-c").arg(format!("{line} --silent --noproxy '*'")).output().expect("a shell");
        assert!(String::from_utf8_lossy(&output.stdout).contains("\"/foo\""), "{output:?}");
    }
}

#[test]
fn the_curl_line_says_k_for_skip_verify_and_nothing_of_texts_in_memory() {
    let files = TlsFiles::new();
    let server = answering(Protocol::V2, files.server().server_config(None));
    let journal = Journal::new();
    let config = config_over_v2(&[])
        .endpoints([server.endpoint()])
        .insecure_skip_verify(true)
        .set("ca_pem", files.authority().pem());
    let config = config.set("cert_pem", &files.client().certificate).set("key_pem", &files.client().key);
    let client = Client::new(journal.on(config, LogLevel::Debug)).expect("a client");
    client.keys().get("/foo").wait().expect("answered");
    let line = journal.lines().pop().expect("a line").1;
    assert!(line.ends_with("sorted=false' -k"), "{line}");
}

#[on_both_protocols]
fn no_key_is_ever_shown(protocol: Protocol) {
    let files = TlsFiles::new();
    let member = answering(protocol, files.server().server_config(Some(files.authority())));
    let stranger = Authority::new("other").client("stranger");
    let journal = Journal::new();
    let config = protocol
        .trusting(files.authority(), &[member.endpoint()])
        .set("cert_pem", &stranger.certificate)
        .set("key_pem", &stranger.key);
    let client = Client::new(journal.on(config, LogLevel::Debug)).expect("a client");
    let failure = client.keys().create("/foo", "bar").wait().expect_err("refused");
    let shown = format!("{:?} {:?}", texts(&failure), journal.lines());
    let secret = stranger.key.lines().nth(1).expect("a line of the key");
    assert!(!shown.contains(secret) && !shown.contains("PRIVATE"), "{shown}");
    assert!(failure.to_string().contains("the server refused the client certificate"), "{failure:?}");
}
