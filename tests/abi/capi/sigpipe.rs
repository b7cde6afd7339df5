//! reqwest's writes raise SIGPIPE. The application gets none of those, and loses none of its own.

use std::ffi::{c_char, c_void};
use std::io::Write;
use std::ptr;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};

use etcd_client::capi::client::log::{ETCD_LOG_DEBUG, etcd_config_set_log};
use etcd_test_support::tls_server::ANSWER;
use etcd_test_support::{Reply, ScriptedServer};

use crate::alone::in_a_process_of_its_own;
use crate::harness::{Client, Config};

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

/// A TCP peer cannot be made to vanish between two writes of reqwest. The log runs inside a call too, and stands in for it.
fn write_to_a_broken_pipe() {
    static IS_DUE: AtomicBool = AtomicBool::new(false);
    extern "C" fn write(_: *mut c_void, _: i32, _: *const c_char) {
        if IS_DUE.swap(false, SeqCst) {
            let (reader, mut writer) = std::io::pipe().expect("a pipe");
            drop(reader);
            writer.write_all(b"x").expect_err("a broken pipe");
        }
    }
    let server = ScriptedServer::always(Reply::raw(ANSWER));
    // SAFETY: the configuration is alive, and the callback has no user data.
    let set_log = |config| unsafe { etcd_config_set_log(config, ETCD_LOG_DEBUG, Some(write), ptr::null_mut(), None) };
    let client = Config::new(&[server.endpoint()]).change(set_log).build();
    IS_DUE.store(true, SeqCst);
    client.get("/foo").expect("answered");
    assert!(!IS_DUE.load(SeqCst), "the call has logged nothing");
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
