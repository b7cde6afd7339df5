//! The hook around each call, and the label of the operation in the metrics.

use std::sync::mpsc::channel;
use std::thread::{self, ThreadId};

use etcd_client::{CallInfo, Client, Config, Error, ErrorKind};
use etcd_test_clients::{client_over_v2, config_over_v2, metric, starting_at_first};
use etcd_test_support::{GrpcReply, Reply, ScriptedGrpc, ScriptedServer, refused_endpoint};

use crate::watching::ready;

const TRACEPARENT: &str = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

/// What the second half of the hook has seen.
#[derive(Debug, PartialEq, Eq)]
struct HookedCall {
    operation: &'static str,
    endpoint: Option<String>,
    attempts: u32,
    failure: Option<ErrorKind>,
    thread: ThreadId,
}

/// Gives each call a `traceparent`, and then tries to add a header through it.
fn tracing(config: Config) -> Config {
    config.hook(|call| {
        call.set_traceparent(TRACEPARENT).expect("a valid one");
        call.set_traceparent(&format!("{TRACEPARENT}\r\nrefused: yes")).expect_err("two lines");
        |_: &CallInfo, _: Option<&Error>| {}
    })
}

fn denying() -> ScriptedGrpc {
    ScriptedGrpc::always(GrpcReply::refusal(7, "etcdserver: permission denied"))
}

#[test]
fn a_hook_hears_of_each_call_on_the_thread_of_the_caller() {
    let (dead, server) = (refused_endpoint(), denying());
    let (sender, calls) = channel();
    let config = config_over_v2(&[dead.endpoint(), server.endpoint()]).hook(move |_| {
        let sender = sender.clone();
        move |call: &CallInfo, error: Option<&Error>| {
            let heard = HookedCall {
                operation: call.operation(),
                endpoint: call.endpoint(),
                attempts: call.attempts(),
                failure: error.map(Error::kind),
                thread: thread::current().id(),
            };
            sender.send(heard).expect("the test listens");
        }
    });
    let client = starting_at_first(&config, &dead.endpoint());
    client.kv().put("a", "1").wait().expect_err("denied");
    client.kv().get("").wait().expect_err("no call");
    let pending = ready(client.kv().get("a").start());
    let (endpoint, thread) = (Some(server.endpoint()), thread::current().id());
    let heard = |operation, attempts| HookedCall {
        operation,
        endpoint: endpoint.clone(),
        attempts,
        failure: Some(ErrorKind::Api),
        thread,
    };
    assert_eq!(Vec::from_iter(calls.try_iter()), [heard("kv_put", 2)]);
    pending.wait().expect_err("denied");
    assert_eq!(Vec::from_iter(calls.try_iter()), [heard("kv_get", 1)]);
}

#[test]
fn the_traceparent_reaches_the_server_over_v3_and_v2() {
    let v3 = denying();
    let client = Client::new(tracing(config_over_v2(&[v3.endpoint()]))).expect("a client");
    client.kv().get("a").wait().expect_err("denied");
    client_over_v2(&v3.endpoint()).kv().get("a").wait().expect_err("denied");
    let sent: Vec<_> = v3.calls().iter().map(|request| request.header("traceparent").map(str::to_owned)).collect();
    assert_eq!(sent, [Some(TRACEPARENT.to_owned()), None]);

    let v2 = ScriptedServer::always(Reply::new(404));
    let client = Client::new(tracing(config_over_v2(&[v2.endpoint()]))).expect("a client");
    client.keys().get("/a").wait().expect_err("no keys");
    assert_eq!((v2.requests()[0].header("traceparent"), v2.requests()[0].header("refused")), (Some(TRACEPARENT), None));
}

#[test]
fn on_request_the_metrics_count_each_operation_apart() {
    let server = denying();
    let client = Client::new(config_over_v2(&[server.endpoint()]).set("operation_label", "true")).expect("a client");
    client.kv().get("a").wait().expect_err("denied");
    client.kv().get("a").start().wait().expect_err("denied");
    client.kv().put("a", "1").wait().expect_err("denied");
    let names = [
        r#"calls_total{operation="kv_get"}"#,
        r#"attempts_total{operation="kv_put"}"#,
        r#"call_duration_seconds_bucket{operation="kv_get",le="+Inf"}"#,
    ];
    assert_eq!(names.map(|name| metric(&client, name)), [2.0, 1.0, 2.0]);
    assert_eq!(client.metrics("etcd_client").expect("metrics").matches("# TYPE etcd_client_calls_total").count(), 1);
}
