//! Which requests reqwest carries and which hyper, and what reqwest must be told for that to make no difference.

use std::io::Write;
use std::os::unix::net::UnixListener;
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use etcd_client::keys::WatchOptions;
use etcd_client::{Client, ErrorKind, Outcome};
use etcd_test_clients::{PATIENT, ValueText, client_over_v2, config_over_v2};
use etcd_test_support::tls_server::{ANSWER, read_request, wait_for_close};
use etcd_test_support::{Authority, ConnectProxy, PrivateDir, RawServer, Reply, Request, ScriptedServer};

use crate::operations::success;
use crate::watching::{after, event, indexes, is_watch, next, stream, wait_index, watch};

/// Whether the other tests' clients use reqwest in this run.
pub(crate) fn is_on_reqwest() -> bool {
    std::env::var("ETCD_TEST_V2_TRANSPORT").map_or(true, |carrier| carrier == "reqwest")
}

/// reqwest adds this header to every request, and nothing else does.
fn is_from_reqwest(request: &Request) -> bool {
    request.header("accept") == Some("*/*")
}

fn is_head_from_reqwest(head: &str) -> bool {
    head.contains("\r\nAccept: */*\r\n")
}

/// A server with a certificate for `name`. It tells the name that each client has asked for, and its first head.
fn tls_server(name: &str) -> (Authority, RawServer, Receiver<(Option<String>, String)>) {
    let (authority, (sender, heard)) = (Authority::new("tests"), channel());
    let server = RawServer::tls(authority.server(&[name]).server_config(None), move |_, mut stream| {
        if let Some(head) = read_request(&mut stream) {
            sender.send((stream.conn.server_name().map(String::from), head)).expect("the test listens");
            stream.write_all(ANSWER.as_bytes()).expect("written");
        }
    });
    (authority, server, heard)
}

#[test]
fn ordinary_calls_and_watches_use_reqwest_from_the_first_one_on() {
    let server = ScriptedServer::by(|request| if is_watch(request) { stream(30, &[event(31)]) } else { success() });
    let client = client_over_v2(&server.endpoint());
    client.keys().set("/k", "v").wait().expect("set");
    client.keys().get("/k").wait().expect("read");
    client.keys().set("/k", "v").start().wait().expect("set");
    assert_eq!(next(&mut watch(&client, &WatchOptions::new())).value_text(), "v31");
    // The server's response does not fit these, which makes no difference to their requests.
    drop(client.version().wait());
    drop(client.members().add(["http://a:1"]).wait());
    drop(client.auth().is_enabled().wait());
    drop(client.health(None).wait());
    let requests = server.requests();
    assert!(requests.len() >= 8 && requests.iter().all(|it| is_from_reqwest(it) == is_on_reqwest()), "{requests:?}");
}

#[test]
fn hyper_carries_a_large_request_and_not_the_one_after_it() {
    let server = ScriptedServer::always(success());
    let client = client_over_v2(&server.endpoint());
    for length in [30_000, 40_000, 1] {
        client.keys().set("/k", "v".repeat(length)).wait().expect("set");
    }
    let writes = server.requests().into_iter().filter(|request| request.method == "PUT");
    assert_eq!(writes.map(|it| is_from_reqwest(&it)).collect::<Vec<_>>(), [is_on_reqwest(), false, is_on_reqwest()]);
}

#[test]
fn a_chosen_address_gets_the_true_host_and_the_name_that_is_set() {
    // reqwest would connect to an address that stands for the name.
    for (name, asked_for) in [("etcd.invalid", Some("etcd.invalid")), ("127.0.0.2", None)] {
        let (authority, server, heard) = tls_server(name);
        let host = format!("localhost:{}", server.address().port());
        let config = config_over_v2(&[]).endpoints([format!("https://{host}")]).set("ca_pem", authority.pem());
        let client = Client::new(config.set("server_name", name)).expect("a client");
        client.keys().get("/foo").wait().expect(name);
        let (indicated, head) = heard.recv().expect("a request");
        assert!(head.contains(&format!("\r\nHost: {host}\r\n")), "{head}");
        assert_eq!(indicated.as_deref(), asked_for);
        assert_eq!(is_head_from_reqwest(&head), is_on_reqwest() && asked_for.is_some(), "{head}");
    }
}

#[test]
fn a_proxy_is_asked_for_the_endpoint_whatever_name_its_certificate_must_have() {
    for name in ["etcd.invalid", "other.invalid"] {
        let (authority, server, heard) = tls_server(name);
        let proxy = ConnectProxy::to(server.address());
        let config = config_over_v2(&[]).endpoints(["https://etcd.invalid:2379"]).set("ca_pem", authority.pem());
        let config = config.set("proxy", format!("http://user:hush@{}", proxy.address()));
        let client = Client::new(config.set("server_name", name)).expect("a client");
        client.keys().get("/foo").wait().expect(name);
        let (tunnels, (indicated, head)) = (proxy.heard(), heard.recv().expect("a request"));
        assert!(matches!(&tunnels[..], [only] if only.starts_with("CONNECT etcd.invalid:2379 ")), "{tunnels:?}");
        assert!(head.starts_with("GET /v2/") && head.contains("\r\nHost: etcd.invalid:2379\r\n"), "{head}");
        assert!(!head.contains("Proxy-Authorization"), "{head}");
        assert_eq!(indicated.as_deref(), Some(name));
        assert!(!is_head_from_reqwest(&head), "{head}");
    }
}

#[test]
fn hyper_carries_requests_to_a_forwarding_proxy() {
    let proxy = ScriptedServer::always(success());
    let config = config_over_v2(&["http://etcd.invalid:2379".into()]).set("proxy", proxy.endpoint());
    let client = Client::new(config).expect("a client");
    client.keys().get("/k").wait().expect("forwarded");
    assert!(!is_from_reqwest(&proxy.requests()[0]));
}

#[test]
fn hyper_carries_requests_over_a_unix_socket() {
    let dir = PrivateDir::on_disk();
    let path = dir.path().join("socket");
    let listener = UnixListener::bind(&path).expect("listen");
    let serving = std::thread::spawn(move || {
        let mut stream = listener.accept().expect("accepted").0;
        read_request(&mut stream).inspect(|_| stream.write_all(ANSWER.as_bytes()).expect("written"))
    });
    let client = Client::new(config_over_v2(&[format!("unix://{}", path.display())])).expect("a client");
    client.keys().get("/foo").wait().expect("answered");
    assert!(!is_head_from_reqwest(&serving.join().expect("no panic").expect("a request")));
}

// reqwest can parse no URL with a zone. The mapped address needs no IPv6 on the loopback interface.
#[test]
fn an_address_with_a_zone_is_reached_directly_and_by_a_redirect() {
    let server = ScriptedServer::always(success());
    let endpoint = format!("http://[::ffff:127.0.0.1%251]:{}", server.address().port());
    let redirecting = ScriptedServer::always(Reply::new(307).header("Location", &format!("{endpoint}/v2/keys/k")));
    for endpoint in [endpoint, redirecting.endpoint()] {
        let client = Client::new(config_over_v2(&[endpoint])).expect("a client");
        client.keys().create("/k", "v").wait().expect("created");
    }
    assert_eq!(server.requests().iter().map(is_from_reqwest).collect::<Vec<_>>(), [is_on_reqwest(); 2]);
}

#[test]
fn a_distant_port_for_grpc_alone_is_recognised() {
    let server = RawServer::start(|_, mut stream| {
        std::thread::sleep(Duration::from_millis(1200));
        let empty_settings = [0, 0, 0, 4, 0, 0, 0, 0, 0];
        drop(stream.write_all(&empty_settings));
        wait_for_close(&stream);
    });
    let client = Client::new(config_over_v2(&[server.http()]).request_timeout(PATIENT)).expect("a client");
    let failure = client.keys().create("/k", "v").wait().expect_err("it speaks no HTTP/1.1");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::ApiNotServed, Outcome::NotApplied), "{failure:?}");
}

// hyper ends a body after 16 KiB of them.
#[test]
fn a_watch_loses_nothing_to_the_extensions_of_its_chunks() {
    let server = ScriptedServer::by(|request| {
        let (first, extension) = (wait_index(request), "x".repeat(1000));
        let chunks = (first..=70).map(event).map(|line| format!("{:x};{extension}\r\n{line}\r\n", line.len()));
        let head = format!("HTTP/1.1 200 OK\r\nX-Etcd-Index: {}\r\nTransfer-Encoding: chunked", first - 1);
        Reply::raw(format!("{head}\r\n\r\n{}", chunks.collect::<String>()))
    });
    let client = client_over_v2(&server.endpoint());
    assert_eq!(indexes(&mut watch(&client, &after(30)), 40), Vec::from_iter(31..=70));
}
