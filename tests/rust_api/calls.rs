//! How a call runs and ends.

use std::io::Read;
use std::net::TcpListener;
use std::pin::Pin;
use std::sync::mpsc;
use std::task::{self, Waker};
use std::time::Duration;

use etcd_client::kv::{GetOptions, GetResponse, Scan};
use etcd_client::{
    ApiCode, Call, CallInfo, Client, Config, Context, Error, ErrorKind, LogLevel, Outcome, Pending, Wording,
};
use etcd_test_support::{EtcdServer, wait_until};
use tokio::runtime::Builder;

use crate::{PATIENCE, block_on, client_of, holds_in_a_child};

/// A server that never answers, and the configuration of a client that waits for it for ever.
fn silent_server() -> (TcpListener, Config) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let config = Config::new().endpoints([format!("http://{}", listener.local_addr().unwrap())]);
    (listener, config.request_timeout(Duration::ZERO).connect_timeout(Duration::ZERO))
}

const _: () = {
    const fn is_shared<T: Send + Sync + 'static>() {}
    const fn is_sent<T: Send + 'static>() {}
    is_shared::<(Client, Config, Context, Error, Scan, Pending<GetResponse>)>();
    is_sent::<Call<GetResponse>>();
};

#[test]
fn a_call_is_awaited_without_tokio_and_wakes_the_latest_task() {
    let server = EtcdServer::start();
    let client = client_of(&server);
    server.stop_process();
    let mut put = client.kv().put("key", "value").timeout(PATIENCE).start();
    assert!(Pin::new(&mut put).poll(&mut task::Context::from_waker(Waker::noop())).is_pending());
    server.continue_process();
    block_on(put).unwrap();
    assert_eq!(block_on(client.kv().get("key")).unwrap().kvs[0].value(), b"value");
}

#[test]
fn everything_works_inside_a_tokio_runtime() {
    let server = EtcdServer::start();
    for mut builder in [Builder::new_current_thread(), Builder::new_multi_thread()] {
        let [waited_for, awaited, turned_outside] = [(); 3].map(|()| client_of(&server));
        turned_outside.kv().get("key").wait().unwrap();
        let task = async move {
            waited_for.kv().put("key", "value").wait().unwrap();
            assert_eq!(awaited.kv().get("key").await.unwrap().kvs[0].value(), b"value");
            assert_eq!(awaited.kv().delete("key").start().wait().unwrap().deleted, 1);
            awaited.close(PATIENCE).unwrap();
            assert_eq!(awaited.kv().get("key").await.unwrap_err().kind(), ErrorKind::Closed);
            drop(waited_for);
            drop(turned_outside);
        };
        let runtime = builder.build().unwrap();
        runtime.block_on(runtime.spawn(task)).unwrap();
    }
}

#[test]
fn a_call_does_nothing_until_it_starts_and_keeps_its_client_alive() {
    let server = EtcdServer::start();
    let client = client_of(&server);
    let put = client.kv().put("key", "value");
    assert!(client.kv().get("key").wait().unwrap().kvs.is_empty());
    drop(client);
    block_on(put).unwrap();
    assert_eq!(client_of(&server).kv().get("key").wait().unwrap().count, 1);
}

#[test]
fn dropping_a_future_cancels_its_call_and_not_its_context() {
    let (listener, config) = silent_server();
    let context = Context::new();
    let get = Client::new(config).unwrap().kv().get("key").context(&context).start();
    let (mut connection, _) = listener.accept().unwrap();
    connection.set_read_timeout(Some(PATIENCE)).unwrap();
    drop(get);
    // Only the call keeps the client alive, and so this connection.
    connection.read_to_end(&mut Vec::new()).unwrap();
    assert_eq!(context.ended(), None);
}

#[test]
fn a_context_or_a_timeout_ends_a_call() {
    let (_listener, config) = silent_server();
    let client = Client::new(config).unwrap();
    let context = Context::new();
    let put = client.kv().put("key", "value").context(&context.child()).timeout(PATIENCE).start();
    context.cancel();
    let error = block_on(put).unwrap_err();
    assert_eq!((error.kind(), error.outcome()), (ErrorKind::Canceled, Outcome::NotApplied));

    let get = || client.kv().get("key").timeout(Duration::from_millis(20));
    assert_eq!(get().wait().unwrap_err().kind(), ErrorKind::DeadlineExceeded);
    assert_eq!(block_on(get()).unwrap_err().kind(), ErrorKind::DeadlineExceeded);
}

#[test]
fn a_forked_child_can_only_drop_what_it_has_inherited() {
    let server = EtcdServer::start();
    let client = client_of(&server);
    let scan = client.kv().scan("", &GetOptions::new().prefix(true)).unwrap();
    client.kv().get("key").wait().unwrap();
    server.stop_process();
    let put = client.kv().put("key", "value").timeout(PATIENCE).start();
    let mut inherited = Some((client, put, scan));
    let are_refused = holds_in_a_child(|| {
        let (client, put, _scan) = inherited.take().unwrap();
        let errors = [client.kv().get("key").wait().err(), put.wait().err(), client.close(PATIENCE).err()];
        errors.iter().all(|error| error.as_ref().map(Error::kind) == Some(ErrorKind::Forked))
    });
    server.continue_process();
    assert!(are_refused);
    let (_client, put, scan) = inherited.unwrap();
    put.wait().unwrap();
    assert_eq!(scan.into_iter().count(), 1);
}

#[test]
fn a_refused_setting_is_named_and_no_secret_is_shown() {
    let config = Config::new().credentials("ann", "hunter2").set("request_timeout", "soon").set("protocol", "v3");
    assert!(!format!("{config:?}").contains("hunter2"));
    let error = Client::new(config).unwrap_err();
    assert_eq!((error.kind(), error.setting()), (ErrorKind::InvalidArgument, Some("request_timeout")));
}

#[test]
fn the_log_gets_the_attempts() {
    let server = EtcdServer::start();
    let (sender, messages) = mpsc::channel();
    let log = move |_, message: &str| drop(sender.send(message.to_owned()));
    let client = Client::new(Config::new().endpoints([server.endpoint()]).log(LogLevel::Debug, log)).unwrap();
    client.kv().get("key").wait().unwrap();
    assert!(messages.try_iter().any(|message| message.contains(&server.endpoint())));
}

#[test]
fn the_hook_sees_a_call_only_if_it_runs() {
    let server = EtcdServer::start();
    let (sender, calls) = mpsc::channel();
    let config = Config::new().endpoints([server.endpoint()]).hook(move |_| {
        let sender = sender.clone();
        move |call: &CallInfo, error: Option<&Error>| {
            sender.send((call.operation(), error.and_then(Error::api_code))).unwrap()
        }
    });
    let client = Client::new(config).unwrap();
    drop(client.kv().put("key", "value"));
    client.kv().get("key").wait().unwrap();
    block_on(client.leases().revoke(7)).unwrap_err();
    let seen: Vec<_> = calls.try_iter().collect();
    assert_eq!(seen, [("kv_get", None), ("lease_revoke", Some(ApiCode::LEASE_NOT_FOUND))]);
}

#[test]
fn the_hook_hears_that_a_dropped_future_was_cancelled() {
    let (_listener, config) = silent_server();
    let (sender, ends) = mpsc::channel();
    let config = config.hook(move |_| {
        let sender = sender.clone();
        move |_: &CallInfo, error: Option<&Error>| sender.send(error.map(Error::kind)).unwrap()
    });
    drop(Client::new(config).unwrap().kv().get("key").start());
    assert_eq!(ends.try_iter().collect::<Vec<_>>(), [Some(ErrorKind::Canceled)]);
}

#[test]
fn the_end_of_a_context_can_be_waited_for_and_awaited() {
    let context = Context::new();
    assert_eq!(context.wait_timeout(Duration::from_millis(1)).unwrap(), None);
    let short = context.child_with_timeout(Duration::from_millis(20));
    assert_eq!(block_on(short.done()).unwrap(), ErrorKind::DeadlineExceeded);
    context.cancel();
    assert_eq!(context.wait().unwrap(), ErrorKind::Canceled);
    assert_eq!(block_on(context.done()).unwrap().name(), "ETCD_ERR_CANCELED");
}

#[test]
fn advice_comes_in_the_words_that_are_asked_for() {
    let client = Client::new(Config::new().endpoints(["http://127.0.0.1:1"])).unwrap();
    let error = client.kv().scan("key", &GetOptions::new().prefix(true).from_key(true)).unwrap_err();
    assert!(error.message_in(Wording::Etcdc).contains("--prefix and --from-key"), "{error}");
}

#[test]
fn each_code_has_the_name_that_the_header_gives_it() {
    let lines: Vec<_> = include_str!("../../include/etcd_client.h").lines().collect();
    let mut compared = 0;
    for (at, line) in lines.iter().enumerate() {
        let Some((name, number)) = line.strip_prefix("#define ETCD_API_").and_then(|rest| rest.split_once(' ')) else {
            continue;
        };
        // No supported release sends these.
        if !lines[at - 2..at].concat().contains("(etcd 0.4)") {
            assert_eq!(format!("{:?}", ApiCode::from(number.parse::<i32>().unwrap())), name);
            compared += 1;
        }
    }
    assert!(compared > 60, "{compared}");
}

#[test]
fn a_pending_call_is_ready_when_it_has_ended_or_was_inherited() {
    let (_listener, config) = silent_server();
    let client = Client::new(config).unwrap();
    let context = Context::new();
    let get = client.kv().get("key").context(&context).start();
    assert!(!get.is_ready());
    assert!(holds_in_a_child(|| get.is_ready()));
    context.cancel();
    wait_until("the call has ended", || get.is_ready());
    assert_eq!(get.wait().unwrap_err().kind(), ErrorKind::Canceled);
}
