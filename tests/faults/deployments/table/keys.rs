//! Set-ups for the keys API: the states of a server, and the paths to it, in which Go's v2 client works.

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use etcd_test_deployments::servers::{PASSWORD, etcd_with_v2};
use etcd_test_support::ProxyKind::{self, HaproxyTcp, NginxHttp1};
use etcd_test_support::{Api, EtcdServer, Fault, Laboratory, Node, Oracle, Relay, ReverseProxy, wait_until};
use serde_json::json;

use crate::faults::{PATIENT, command_in};
use crate::limits::{HAPROXY_TIMEOUTS, QUIET};
use crate::row::Row;
use crate::workload::{Failures, Part, Settings, USUAL, Workload};

/// The longest come first.
pub const ROWS: &[Row] = &[
    Row::promised("keys-lost-history", quiet_key_in_a_busy_store),
    Row::promised("keys-slow-disk", |program| alone(program, |lab| lab.slow_disk(0, Duration::from_millis(2500)).ok())),
    Row::promised("keys-defragmentation", |program| {
        alone(program, |lab| lab.defragment_slowly(0, Duration::from_secs(6)).ok())
    }),
    Row::promised("keys-narrow-user", |program| Some(at(program, with_narrow_user().endpoint(), NARROW))).in_ci(),
    Row::promised("keys-no-space-alarm", |program| alarm(program, "NOSPACE")).in_ci(),
    Row::promised("keys-corruption-alarm", |program| alarm(program, "CORRUPT")),
    Row::promised("keys-no-quorum", no_quorum).in_ci(),
    Row::promised("keys-member-down", |program| one_bad_member(program, |lab, member| Some(lab.kill(member)))),
    Row::promised("keys-member-frozen", |program| one_bad_member(program, |lab, member| Some(lab.freeze(member)))),
    Row::promised("keys-member-isolated", |program| {
        one_bad_member(program, |lab, member| lab.cut_off_from_peers(member).ok())
    }),
    Row::promised("keys-member-black-holed", |program| {
        one_bad_member(program, |lab, member| lab.cut_between(Node::Client, Node::Member(member)).ok())
    }),
    Row::promised("keys-slow-uplink", slow_uplink),
    Row::promised("keys-nginx", |program| behind(NginxHttp1, program, "")),
    Row::promised("keys-nginx-unbuffered", |program| {
        behind(NginxHttp1, program, "proxy_buffering off; proxy_http_version 1.1; keepalive_requests 1;")
    }),
    Row::promised("keys-nginx-timeouts", |program| {
        behind(NginxHttp1, program, "proxy_read_timeout 2s; keepalive_timeout 1s;")
    }),
    Row::promised("keys-nginx-one-directory", behind_a_proxy_for_one_directory),
    Row::promised("keys-haproxy-timeouts", |program| behind(HaproxyTcp, program, HAPROXY_TIMEOUTS)),
];

/// With `QUIET`, this gives two pauses, in which a watcher checks its member.
const LENGTH: Duration = Duration::from_secs(12);

const NARROW: Settings = Settings { user: Some("app"), pause: QUIET.pause, ..PATIENT };

fn at(program: &Path, endpoint: String, settings: Settings) -> Failures {
    Workload::start_on_keys(Command::new(program), &[endpoint], settings).finish_after(LENGTH)
}

fn start_in(lab: &Laboratory, program: &Path, settings: Settings) -> Workload {
    Workload::start_on_keys(command_in(lab, program), &lab.endpoints(), settings)
}

fn with_narrow_user() -> EtcdServer {
    let server = etcd_with_v2().auth("root", PASSWORD).start();
    server.add_narrow_v2_user("app", PASSWORD);
    server
}

/// The watcher of a narrow user loses its connection after more changes of other keys than the history holds.
fn quiet_key_in_a_busy_store(program: &Path) -> Option<Failures> {
    let server = with_narrow_user();
    let (link, root) = (Relay::to(server.endpoint()), server.oracle());
    let mut workload = Workload::start_on_keys(Command::new(program), &[link.endpoint()], NARROW);
    workload.run_for(Duration::ZERO);
    for _ in 0..1200 {
        root.set("/other", "");
        std::thread::sleep(Duration::from_millis(20));
    }
    link.cut();
    Some(workload.finish_after(Duration::ZERO))
}

fn alone(program: &Path, fault: fn(&Laboratory) -> Option<Fault<'_>>) -> Option<Failures> {
    let lab = Laboratory::start_with(1, etcd_with_v2());
    let workload = start_in(&lab, program, PATIENT);
    let _fault = fault(&lab)?;
    Some(workload.finish_after(LENGTH))
}

/// An alarm stops only the v3 store, but `/health` is negative.
fn alarm(program: &Path, name: &str) -> Option<Failures> {
    let server = with_narrow_user();
    let raise = json!({ "action": "ACTIVATE", "memberID": "1", "alarm": name });
    let raised = Oracle::new(server.endpoint()).over(Api::V2).request_json("POST", "/v3/maintenance/alarm", &raise);
    assert!(!server.is_healthy(), "the alarm is not raised: {raised:?}");
    Some(at(program, server.endpoint(), NARROW))
}

/// The last member still answers gets and serves its history.
fn no_quorum(program: &Path) -> Option<Failures> {
    let lab = Laboratory::start_with(3, etcd_with_v2());
    let mut workload = start_in(&lab, program, PATIENT);
    workload.step(Part::Calls, "put");
    // After this read, the member has both changes.
    lab.member(0).oracle().value_by_quorum("/app/key");
    (1..3).for_each(|member| lab.member(member).kill());
    wait_until("the member knows that it has no leader", || lab.member(0).metric("etcd_server_has_leader") == 0);
    workload.step(Part::Calls, "get");
    workload.step(Part::Watch, "watch");
    Some(workload.into_failures())
}

/// A client begins at a random endpoint. Of 15, at least one begins at the bad one in 99.8 % of all runs.
fn one_bad_member(program: &Path, fault: fn(&Laboratory, usize) -> Option<Fault<'_>>) -> Option<Failures> {
    let lab = Laboratory::start_with(3, etcd_with_v2());
    let _fault = fault(&lab, lab.cluster().followers()[0])?;
    let mut runs = (0..15).map(|_| start_in(&lab, program, USUAL).finish_after(Duration::ZERO));
    Some(runs.find(|failures| !failures.is_empty()).unwrap_or_default())
}

/// A set takes 3.5 s, and the watcher's probes wait behind it.
fn slow_uplink(program: &Path) -> Option<Failures> {
    let lab = Laboratory::start_with(3, etcd_with_v2());
    let _slow = lab.slow_uplink(2_500_000, 320_000).ok()?;
    Some(start_in(&lab, program, Settings { value_bytes: 1_000_000, ..PATIENT }).finish_after(LENGTH))
}

/// Such a proxy hides which API the cluster serves, so the program must choose v2, the only one of Go's client.
fn behind_a_proxy_for_one_directory(program: &Path) -> Option<Failures> {
    let server = etcd_with_v2().start();
    let directives = "if ($uri !~ ^/v2/keys/app/) { return 403; }";
    let proxy = ReverseProxy::builder(NginxHttp1, &[server.endpoint()]).directives(directives).start();
    let mut command = Command::new(program);
    command.env("WORKLOAD_ONLY_V2", "1");
    Some(Workload::start_on_keys(command, &[proxy.endpoint()], QUIET).finish_after(LENGTH))
}

fn behind(kind: ProxyKind, program: &Path, directives: &str) -> Option<Failures> {
    let server = etcd_with_v2().start();
    let proxy = ReverseProxy::builder(kind, &[server.endpoint()]).directives(directives).start();
    Some(at(program, proxy.endpoint(), QUIET))
}
