//! The hook around each call, and the label of the operation in the metrics.

use std::thread;

use etcd_test_harness::capi::client::config::ETCD_PROTOCOL_V2;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, HookedCall, KvGet, TRACEPARENT};
use etcd_test_support::{GrpcReply, Reply, ScriptedGrpc, ScriptedServer, refused_endpoint};

fn denying() -> ScriptedGrpc {
    ScriptedGrpc::always(GrpcReply::refusal(7, "etcdserver: permission denied"))
}

#[test]
fn a_hook_hears_of_each_call_on_the_thread_of_the_caller() {
    let (dead, server) = (refused_endpoint(), denying());
    let (client, calls) = loop {
        let (config, calls) = Config::over_v2(&[dead.endpoint(), server.endpoint()]).hook();
        let client = config.build();
        if client.endpoints()[0] == dead.endpoint() {
            break (client, calls);
        }
    };
    client.kv().put("a", "1").expect_err("denied");
    client.kv().get("").expect_err("no call");
    let future = client.kv().get_async("a", &KvGet::default());
    future.wait(-1);
    let (endpoint, thread) = (Some(server.endpoint()), thread::current().id());
    let heard = |operation: &str, attempts| HookedCall {
        operation: operation.into(),
        endpoint: endpoint.clone(),
        attempts,
        status: ETCD_ERR_API,
        thread,
    };
    assert_eq!(Vec::from_iter(calls.try_iter()), [heard("kv_put", 2)]);
    future.take_kv().expect_err("denied");
    drop(future);
    assert_eq!(Vec::from_iter(calls.try_iter()), [heard("kv_get", 1)]);
}

#[test]
fn the_traceparent_reaches_the_server_over_v3_and_v2() {
    let v3 = denying();
    Config::over_v2(&[v3.endpoint()]).hook().0.build().kv().get("a").expect_err("denied");
    Client::over_v2(&v3.endpoint()).kv().get("a").expect_err("denied");
    let sent: Vec<_> = v3.calls().iter().map(|request| request.header("traceparent").map(str::to_owned)).collect();
    assert_eq!(sent, [Some(TRACEPARENT.to_owned()), None]);

    let v2 = ScriptedServer::always(Reply::new(404));
    Config::new(&[v2.endpoint()]).protocol(ETCD_PROTOCOL_V2).hook().0.build().get("/a").expect_err("no keys");
    assert_eq!((v2.requests()[0].header("traceparent"), v2.requests()[0].header("refused")), (Some(TRACEPARENT), None));
}

#[test]
fn on_request_the_metrics_count_each_operation_apart() {
    let server = denying();
    let client = Config::over_v2(&[server.endpoint()]).operation_label().build();
    let _ =
        [client.kv().get("a"), client.kv().get_async("a", &KvGet::default()).finish_kv(), client.kv().put("a", "1")];
    let names = [
        r#"calls_total{operation="kv_get"}"#,
        r#"attempts_total{operation="kv_put"}"#,
        r#"call_duration_seconds_bucket{operation="kv_get",le="+Inf"}"#,
    ];
    assert_eq!(names.map(|name| client.metric(name)), [2.0, 1.0, 2.0]);
    assert_eq!(client.metrics(None).expect("metrics").matches("# TYPE etcd_client_calls_total").count(), 1);
}
