//! Set-ups in which etcd, nginx or HAProxy limits connections, streams or requests.
//!
//! clientv3 needs one connection with three streams: for the watch, for the renewals and for a call.

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use etcd_test_deployments::servers::etcd;
use etcd_test_support::ProxyKind::{self, HaproxyHttp2, HaproxyTcp, Nginx};
use etcd_test_support::ReverseProxy;

use crate::row::Row;
use crate::workload::{BEYOND_THE_TTL, Failures, Settings, USUAL, Workload};

pub const ROWS: &[Row] = &[
    Row::like_go("etcd-ping-limit", |program| direct(program, IDLE, &["--grpc-keepalive-min-time=1h"])),
    Row::like_go("etcd-keepalive", |program| {
        direct(program, QUIET, &["--grpc-keepalive-interval=1s", "--grpc-keepalive-timeout=1s"])
    }),
    Row::promised("etcd-1-stream", |program| direct(program, QUIET, &["--max-concurrent-streams=1"])),
    Row::like_go("etcd-3-streams", |program| direct(program, QUIET, &["--max-concurrent-streams=3"])).in_ci(),
    Row::like_go("etcd-request-size", |program| {
        direct(program, USUAL, &["--max-request-bytes=256", "--max-txn-ops=2"])
    }),
    Row::promised("nginx-1-stream", |program| behind(Nginx, program, QUIET, "", "http2_max_concurrent_streams 1;")),
    Row::like_go("nginx-3-streams", |program| behind(Nginx, program, QUIET, "", "http2_max_concurrent_streams 3;")),
    Row::like_go("nginx-keepalive-requests", |program| behind(Nginx, program, USUAL, "", "keepalive_requests 1;")),
    Row::like_go("nginx-keepalive-time", |program| behind(Nginx, program, USUAL, "", "keepalive_time 1s;")).in_ci(),
    Row::like_go("nginx-keepalive-timeout", |program| behind(Nginx, program, QUIET, "", "keepalive_timeout 1s;"))
        .in_ci(),
    // Over HTTP/2, nginx counts each open stream as a connection.
    Row::like_go("nginx-limit-conn", |program| {
        behind(Nginx, program, USUAL, "limit_conn_zone $server_port zone=all:1m;", "limit_conn all 3;")
    }),
    Row::like_go("nginx-limit-req", |program| {
        behind(
            Nginx,
            program,
            USUAL,
            "limit_req_zone $server_port zone=all:1m rate=2r/s;",
            "limit_req zone=all burst=100;",
        )
    }),
    Row::like_go("nginx-timeouts", |program| {
        behind(Nginx, program, QUIET, "", "grpc_read_timeout 2s; grpc_send_timeout 2s; client_body_timeout 2s;")
    }),
    Row::like_go("haproxy-3-streams", |program| {
        behind(HaproxyHttp2, program, QUIET, "tune.h2.max-concurrent-streams 3", "")
    }),
    // Blocking calls and the background thread cannot share a connection, where Go needs only one: docs/guide/limits.md.
    Row::like_go("haproxy-maxconn", |program| behind(HaproxyTcp, program, USUAL, "", "maxconn 2")),
    Row::like_go("haproxy-server-maxconn", |program| {
        behind(HaproxyHttp2, program, USUAL, "", "default-server maxconn 3")
    }),
    Row::like_go("haproxy-connection-rate", |program| behind(HaproxyTcp, program, USUAL, "", "rate-limit sessions 1")),
    Row::like_go("haproxy-http-timeouts", |program| behind(HaproxyHttp2, program, QUIET, "", HAPROXY_TIMEOUTS)),
    Row::like_go("haproxy-tcp-timeouts", |program| behind(HaproxyTcp, program, QUIET, "", HAPROXY_TIMEOUTS)),
];

pub const HAPROXY_TIMEOUTS: &str = "timeout client 2s\ntimeout server 2s";

/// Idle timeouts expire between the rounds. The pause is no multiple of them, so that no put races with a close.
pub const QUIET: Settings = Settings { pause: Duration::from_millis(7700), ..USUAL };

/// A client that pings has the time to do so too often.
const IDLE: Settings = Settings { pause: Duration::from_secs(35), ..USUAL };

fn direct(program: &Path, settings: Settings, flags: &[&str]) -> Option<Failures> {
    let server = etcd().extra_args(flags.iter().copied()).start();
    Some(Workload::start(Command::new(program), &[server.endpoint()], settings).finish_after(BEYOND_THE_TTL))
}

fn behind(kind: ProxyKind, program: &Path, settings: Settings, global: &str, directives: &str) -> Option<Failures> {
    let server = etcd().start();
    let proxy =
        ReverseProxy::builder(kind, &[server.endpoint()]).global_directives(global).directives(directives).start();
    Some(Workload::start(Command::new(program), &[proxy.endpoint()], settings).finish_after(BEYOND_THE_TTL))
}
