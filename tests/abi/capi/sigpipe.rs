//! reqwest's writes raise SIGPIPE. The application gets none of those, and loses none of its own.

use std::io::Write;
use std::net::Shutdown;
use std::os::unix::net::UnixListener;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};

use etcd_test_harness::Client;
use etcd_test_harness::capi::status::*;
use etcd_test_support::tls_server::{ANSWER, read_request};
use etcd_test_support::{PrivateDir, Reply, ScriptedServer};

use crate::alone::in_a_process_of_its_own;

static DELIVERED: AtomicUsize = AtomicUsize::new(0);

extern "C" fn count(_: i32) {
    DELIVERED.fetch_add(1, SeqCst);
}

/// Returns whether it was blocked before.
fn set_blocked(is_blocked: bool) -> bool {
    // SAFETY: zeroed sets are valid, and the mask is that of this thread.
    unsafe {
        let (mut signals, mut before) = std::mem::zeroed();
        libc::sigaddset(&mut signals, libc::SIGPIPE);
        libc::pthread_sigmask(if is_blocked { libc::SIG_BLOCK } else { libc::SIG_UNBLOCK }, &signals, &mut before);
        libc::sigismember(&before, libc::SIGPIPE) == 1
    }
}

/// A Unix socket that is shut down for reading looks open to its peer, until that writes.
fn write_to_a_broken_pipe() {
    let dir = PrivateDir::on_disk();
    let path = dir.path().join("socket");
    let listener = UnixListener::bind(&path).expect("listen");
    let serving = std::thread::spawn(move || {
        let mut stream = listener.accept().expect("accepted").0;
        read_request(&mut stream).expect("a request");
        stream.shutdown(Shutdown::Read).and_then(|()| stream.write_all(ANSWER.as_bytes())).map(|()| stream)
    });
    let client = Client::of(&format!("unix://{}", path.display()));
    client.get("/foo").expect("answered");
    let _open = serving.join().expect("no panic").expect("written");
    let failure = client.create("/foo", "bar").expect_err("broken");
    assert!(failure.status == ETCD_ERR_IO && failure.message.contains("Broken pipe"), "{failure:?}");
}

#[test]
fn only_the_applications_own_signals_reach_it() {
    in_a_process_of_its_own("sigpipe::only_the_applications_own_signals_reach_it", || {
        // SAFETY: the handler only counts.
        let thread = unsafe {
            libc::signal(libc::SIGPIPE, count as *const () as libc::sighandler_t);
            libc::pthread_self()
        };
        // SAFETY: the thread outlives the server.
        let signal = move || assert_eq!(unsafe { libc::pthread_kill(thread, libc::SIGPIPE) }, 0);
        for (is_blocked, own) in [(false, 0), (true, 0), (true, 1)] {
            set_blocked(is_blocked);
            (0..own).for_each(|_| signal());
            write_to_a_broken_pipe();
            assert_eq!((set_blocked(false), DELIVERED.swap(0, SeqCst)), (is_blocked, own));
        }
        let server = ScriptedServer::by(move |_| {
            signal();
            Reply::raw(ANSWER)
        });
        Client::of(&server.endpoint()).get("/foo").expect("answered");
        assert_eq!(DELIVERED.load(SeqCst), 1, "a signal that is sent during a call");
    });
}
