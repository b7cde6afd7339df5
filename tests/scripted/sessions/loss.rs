//! When a session counts as lost, and who learns of it.

use std::ffi::{c_char, c_void};
use std::sync::{LazyLock, mpsc};
use std::time::{Duration, Instant};
use std::{ptr, thread};

use etcd_test_harness::Config;
use etcd_test_harness::capi::config::{ETCD_LOG_WARN, etcd_config_set_log};
use etcd_test_harness::capi::status::*;
use etcd_test_support::waiting::CEILING;
use etcd_test_support::{Gate, GrpcReply, ScriptedGrpc, holds_for_some_ttl, wait_until};

use super::server::*;

#[test]
fn the_time_counts_from_the_sending_of_a_renewal() {
    holds_for_some_ttl(|ttl_ms| {
        let (arrivals, arrived) = mpsc::channel();
        let server = serving(RENEW, move |call| {
            let _ = arrivals.send(Instant::now());
            thread::sleep(Duration::from_millis(200));
            answer(call)
        });
        let session = client_of(&[&server]).session(None, ttl_ms).expect("a session");
        if !is_renewed(&session) {
            return false;
        }
        let since_arrival = arrived.try_iter().last().expect("a renewal").elapsed().as_millis() as i64;
        assert!(session.left_ms() + since_arrival <= HOUR_MS - HOUR_MS / 100);
        true
    });
}

#[test]
fn answers_about_other_leases_do_not_count_and_a_callback_learns_of_the_loss() {
    holds_for_some_ttl(|ttl_ms| {
        let server = serving(RENEW, |call| renewal(call, lease(call) ^ 1, 3600));
        let Ok(session) = client_of(&[&server]).session(None, ttl_ms) else { return false };
        let (context, (reasons, reason)) = (session.context(None), mpsc::channel());
        let _told = context.on_end(None, move |failure| reasons.send(failure.status).expect("a receiver"));
        assert_eq!(reason.recv_timeout(CEILING), Ok(ETCD_ERR_LEASE_LOST));
        assert_eq!(
            (session.status(), session.left_ms(), session.detach()),
            (ETCD_ERR_LEASE_LOST, 0, ETCD_ERR_LEASE_LOST)
        );
        assert_eq!(session.close(None).expect_err("lost").status, ETCD_ERR_LEASE_LOST);
        true
    });
}

#[test]
fn a_loss_interrupts_a_call_while_the_background_thread_is_stuck() {
    static RESUME: LazyLock<Gate> = LazyLock::new(Gate::new);
    extern "C" fn block(_: *mut c_void, _: i32, _: *const c_char) {
        if thread::current().name() == Some("etcd-client") {
            while !RESUME.is_open() {
                thread::park_timeout(Duration::from_millis(20));
            }
        }
    }
    // An asynchronous call would run on the stuck thread.
    if std::env::var("ETCD_TEST_CALLS").is_ok_and(|calls| calls == "async") {
        return;
    }
    // The failure of the stream is logged, which blocks the thread.
    let server = ScriptedGrpc::by(|call| match method(call) {
        RENEW => GrpcReply::silence().close(),
        "Put" => GrpcReply::silence(),
        _ => answer(call),
    });
    holds_for_some_ttl(|ttl_ms| {
        // SAFETY: the configuration is alive, and the callback has no user data.
        let set_log =
            |config| unsafe { etcd_config_set_log(config, ETCD_LOG_WARN, Some(block), ptr::null_mut(), None) };
        let client = Config::new(&[server.endpoint()]).patient().change(set_log).build();
        let Ok(session) = client.session(None, ttl_ms) else { return false };
        let context = session.context(None).child();
        let put = || client.kv_with(Some(&context)).put("k", "v").expect_err("interrupted");
        let (interrupted, later) = (put(), put());
        assert_eq!(
            (interrupted.status, later.status, later.outcome),
            (ETCD_ERR_LEASE_LOST, ETCD_ERR_LEASE_LOST, ETCD_NOT_APPLIED)
        );
        interrupted.outcome == ETCD_MAYBE_APPLIED
    });
    RESUME.open();
}

#[test]
fn a_revoked_lease_is_lost_at_the_next_renewal() {
    holds_for_some_ttl(|ttl_ms| {
        let (server, started) = (serving(RENEW, |call| renewal(call, lease(call), 0)), Instant::now());
        let Ok(session) = client_of(&[&server]).session(None, ttl_ms) else { return false };
        wait_until("the loss", || session.status() == ETCD_ERR_LEASE_LOST);
        (started.elapsed().as_millis() as i64) < ttl_ms * 2 / 3
    });
}
