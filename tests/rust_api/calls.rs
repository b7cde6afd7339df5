//! How a call runs and ends.

use std::io::Read;
use std::net::TcpListener;
use std::pin::Pin;
use std::sync::mpsc;
use std::task::{self, Waker};
use std::time::Duration;

use etcd_client::kv::{GetOptions, GetResponse, Scan};
use etcd_client::{Call, Client, Config, Context, Error, ErrorKind, LogLevel, Outcome, Pending};
use etcd_test_support::EtcdServer;
use tokio::runtime::Builder;

use crate::{block_on, client_of};

const PATIENCE: Duration = Duration::from_secs(30);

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
    // SAFETY: the child uses only the library, and leaves by `_exit`.
    let child = unsafe { libc::fork() };
    if child == 0 {
        let errors = [client.kv().get("key").wait().err(), put.wait().err(), client.close(PATIENCE).err()];
        let are_refused = errors.iter().all(|error| error.as_ref().map(Error::kind) == Some(ErrorKind::Forked));
        drop(scan);
        drop(client);
        // SAFETY: it has no preconditions.
        unsafe { libc::_exit(i32::from(!are_refused)) };
    }
    let mut status = -1;
    // SAFETY: the status is writable.
    unsafe { libc::waitpid(child, &mut status, 0) };
    server.continue_process();
    assert_eq!(status, 0);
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
