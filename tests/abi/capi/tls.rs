//! TLS as a good guest in its process: no signal, no thread, nothing loaded before it is needed.

use std::io::{Read, Write};
use std::os::unix::net::UnixListener;
use std::sync::Arc;

use etcd_client::capi::client::config::ETCD_PROTOCOL_V2;
use etcd_client::capi::status::*;
use etcd_test_support::certificates::LOCAL_NAMES;
use etcd_test_support::tls_server::{ANSWER, answer_all};
use etcd_test_support::{Authority, PrivateDir, RawServer};
use rustls::{ServerConnection, StreamOwned};

use crate::alone::{in_a_process_of_its_own, threads};
use crate::harness::Config;

#[test]
fn a_tls_connection_that_breaks_under_a_write_raises_no_sigpipe() {
    in_a_process_of_its_own("tls::a_tls_connection_that_breaks_under_a_write_raises_no_sigpipe", || {
        // As in a C program; Rust's own tests ignore it.
        // SAFETY: it only sets the signal's default action.
        unsafe { libc::signal(libc::SIGPIPE, libc::SIG_DFL) };
        let authority = Authority::new("tests");
        let config = authority.server(&LOCAL_NAMES).server_config(None);
        let tcp = RawServer::tls(config.clone(), |_, stream| hang_up_under_a_write(stream));
        let dir = PrivateDir::on_disk();
        let path = dir.path().join("socket");
        let listener = UnixListener::bind(&path).expect("listen");
        std::thread::spawn(move || {
            let config = Arc::new(config);
            block_sigpipe();
            for stream in listener.incoming().flatten() {
                let session = ServerConnection::new(config.clone()).expect("a session");
                std::thread::spawn(move || hang_up_under_a_write(StreamOwned::new(session, stream)));
            }
        });
        let large = "x".repeat(4 << 20);
        for endpoint in [tcp.https(), format!("unixs://{}", path.display())] {
            let config = Config::new(&[]).endpoints(&[endpoint]).ca_pem(authority.pem());
            // Otherwise a large value waits until it is known which API is served.
            let client = config.protocol(ETCD_PROTOCOL_V2).build();
            for _ in 0..10 {
                let failure = client.create("/a", &large).expect_err("closed");
                assert_eq!((failure.status, failure.outcome), (ETCD_ERR_IO, ETCD_MAYBE_APPLIED), "{failure:?}");
            }
        }
    });
}

/// Answers the read that precedes it.
fn hang_up_under_a_write(mut stream: impl Read + Write) {
    let mut start = [0; 1000];
    while stream.read(&mut start).is_ok_and(|count| start[..count].starts_with(b"GET ")) {
        let _ = stream.write_all(ANSWER.as_bytes()).and_then(|()| stream.flush());
    }
}

/// For a thread that is a server: the standard library writes to a Unix socket without a word about signals, and the client may
/// have gone, since it looks at what a port speaks.
fn block_sigpipe() {
    // SAFETY: the set is made before it is used, and the mask is that of this thread.
    unsafe {
        let mut signals = std::mem::zeroed();
        libc::sigemptyset(&mut signals);
        libc::sigaddset(&mut signals, libc::SIGPIPE);
        libc::pthread_sigmask(libc::SIG_BLOCK, &signals, std::ptr::null_mut());
    }
}

#[test]
fn a_call_over_tls_starts_no_thread() {
    in_a_process_of_its_own("tls::a_call_over_tls_starts_no_thread", || {
        let authority = Authority::new("tests");
        let config = authority.server(&LOCAL_NAMES).server_config(None);
        let server = RawServer::tls(config, |_, mut stream| answer_all(&mut stream));
        let client = Config::over_v2(&[]).endpoints(&[server.https()]).ca_pem(authority.pem()).build();
        client.get("/a").expect("answered");
        // The server has one for accepting and one for the connection, and both wait.
        let before = threads();
        for _ in 0..10 {
            client.create("/a", "b").expect("answered");
        }
        assert_eq!(threads(), before);
        assert!(before.iter().all(|(_, name)| !name.starts_with("etcd-")), "{before:?}");
    });
}
