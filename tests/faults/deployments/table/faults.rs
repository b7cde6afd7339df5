//! Set-ups in which something is broken, slow or forbidden, while the cluster still works.

use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;
use std::time::Duration;

use etcd_test_deployments::dialogue::Dialogue;
use etcd_test_deployments::servers::{add_narrow_user, etcd, etcd_with_login, etcd_with_web_tokens};
use etcd_test_support::relay::Mode;
use etcd_test_support::{
    DnsReply, DnsServer, Laboratory, Node, PrivateDir, Relay, go_program, report_skip, wait_until,
};

use crate::row::Row;
use crate::workload::{BEYOND_THE_TTL, Failures, KEY, Part, Settings, USUAL, Workload};

/// The longest come first.
pub const ROWS: &[Row] = &[
    Row::promised("500-sessions-at-follower", many_sessions_at_a_follower),
    Row::promised("connection-age", large_history_over_ageing_connections),
    Row::like_go("slow-disk", |program| slow_disk(program, Duration::from_millis(1500))),
    Row::like_go("slower-disk-without-lock", slower_disk_without_lock),
    Row::like_go("defragmentation", defragmentation),
    Row::promised("dns-outage", |program| dns_outage(program, SERVER_FAILURE)).in_ci(),
    Row::promised("dns-outage-jwt", dns_outage_while_tokens_expire).in_ci(),
    Row::promised("dns-silence", |program| dns_outage(program, DnsReply::Silence)),
    Row::promised("no-descriptors", no_descriptors).in_ci(),
    Row::like_go("large-put", |program| large_puts(program, None, 320_000)).in_ci(),
    Row::like_go("large-put-receipts", |program| large_puts(program, Some("receipts/"), 16_000)).in_ci(),
    Row::promised("narrow-user", narrow_user).in_ci(),
    Row::promised("member-without-leader", member_without_leader),
    Row::promised("endpoint-down", endpoint_down).in_ci(),
    Row::promised("endpoint-black-holed", endpoint_black_holed),
];

pub const PATIENT: Settings = Settings { timeout: Duration::from_secs(60), ..USUAL };
const SERVER_FAILURE: DnsReply = DnsReply::Code(2);

fn many_sessions_at_a_follower(program: &Path) -> Option<Failures> {
    let lab = Laboratory::start_with(3, etcd());
    // Two cables lie between any two members.
    let delays = (0..3).map(|member| lab.delay(member, Duration::from_millis(5)).ok());
    let _delays = delays.collect::<Option<Vec<_>>>()?;
    let mut workload = start_in(&lab, program, USUAL);
    if lab.member(lab.cluster().leader()).count_of_calls("LeaseGrant") > 0 {
        lab.change_leader();
    }
    (1..500).for_each(|_| workload.open_session());
    Some(workload.finish_after(2 * BEYOND_THE_TTL))
}

/// The history is one batch, which takes longer to arrive than a connection takes to get its GOAWAY.
fn large_history_over_ageing_connections(program: &Path) -> Option<Failures> {
    static PROXY: LazyLock<PathBuf> =
        LazyLock::new(|| go_program::build("tests/lib/go/v3/ageing-proxy", "go-ageing-proxy").unwrap());
    let server = etcd().start();
    let store = server.oracle().v3();
    for _ in 0..160 {
        store.put(KEY, vec![0; 100_000]);
    }
    let mut command = Command::new(&*PROXY);
    command.args([server.endpoint().trim_start_matches("http://"), "3s"]);
    let proxy = Dialogue::start(command);
    let link = Relay::to(proxy.next_line());
    link.set_mode(Mode::Slow { delay: Duration::ZERO, bytes_per_second: 1_500_000 });
    Some(Workload::start(Command::new(program), &[link.endpoint()], PATIENT).finish_after(BEYOND_THE_TTL))
}

fn slow_disk(program: &Path, flush: Duration) -> Option<Failures> {
    let lab = Laboratory::start_with(1, etcd());
    let workload = start_in(&lab, program, PATIENT);
    let _slow = lab.slow_disk(0, flush).ok()?;
    Some(workload.finish_after(BEYOND_THE_TTL))
}

/// etcd holds a renewal for up to three flushes. With the third of the TTL before it, that is more than the lease lasts.
fn slower_disk_without_lock(program: &Path) -> Option<Failures> {
    let mut failures = slow_disk(program, Duration::from_millis(2500))?;
    failures.remove(&Part::Lock);
    Some(failures)
}

/// It ends before the 7 s after which etcd itself gives a write up.
fn defragmentation(program: &Path) -> Option<Failures> {
    let lab = Laboratory::start_with(1, etcd());
    let workload = start_in(&lab, program, PATIENT);
    let _stalled = lab.defragment_slowly(0, Duration::from_secs(6)).ok()?;
    Some(workload.finish_after(BEYOND_THE_TTL))
}

/// The outage begins before the first renewal.
fn dns_outage(program: &Path, reply: DnsReply) -> Option<Failures> {
    lose_the_name(&Laboratory::start_with(1, etcd()), program, USUAL, Duration::ZERO, reply)
}

fn dns_outage_while_tokens_expire(program: &Path) -> Option<Failures> {
    let lab = Laboratory::start_with(1, etcd_with_web_tokens(8));
    lose_the_name(&lab, program, Settings { user: Some("root"), ..USUAL }, Duration::from_secs(5), SERVER_FAILURE)
}

/// The client has a hosts file of its own. Once that is emptied, its lookups reach a name server that gives this reply.
fn lose_the_name(
    lab: &Laboratory,
    program: &Path,
    settings: Settings,
    after: Duration,
    reply: DnsReply,
) -> Option<Failures> {
    if let Some(why) = lab.without_namespaces() {
        report_skip(format_args!("an outage of the name server: {why}"));
        return None;
    }
    let (dir, endpoint) = (PrivateDir::in_memory(), lab.member(0).endpoint());
    let (address, port) = endpoint.trim_start_matches("http://").split_once(':').unwrap();
    fs::write(dir.path().join("hosts"), format!("{address} etcd.test\n")).unwrap();
    fs::write(dir.path().join("resolv.conf"), "nameserver 127.0.0.1\n").unwrap();
    let script = r#"mount --bind hosts /etc/hosts && mount --bind resolv.conf /etc/resolv.conf && exec "$0" "$@""#;
    let mut command = command_in(lab, "unshare");
    command.args(["--mount", "sh", "-c", script]).arg(program).current_dir(dir.path());

    lab.in_client_namespace(|| {
        let _name_server = DnsServer::on_port_53(move |_| reply.clone());
        let mut workload = Workload::start(command, &[format!("http://etcd.test:{port}")], settings);
        if !after.is_zero() {
            workload.run_for(after);
        }
        fs::write(dir.path().join("hosts"), "").unwrap();
        Some(workload.finish_after(BEYOND_THE_TTL))
    })
}

fn no_descriptors(program: &Path) -> Option<Failures> {
    let server = etcd().start();
    let workload = Workload::start(Command::new(program), &[server.endpoint()], USUAL);
    workload.use_up_descriptors();
    Some(workload.finish_after(BEYOND_THE_TTL))
}

/// A put takes 3.5 s, which is within its timeout, but twice the share of one of three endpoints.
///
/// In a long queue, a probe waits behind the upload. With a short one, a second copy of the put gets half of the link.
fn large_puts(program: &Path, receipts: Option<&'static str>, queue_bytes: u32) -> Option<Failures> {
    let lab = Laboratory::start_with(3, etcd());
    let _slow = lab.slow_uplink(2_500_000, queue_bytes).ok()?;
    Some(start_in(&lab, program, Settings { value_bytes: 1_000_000, receipts, ..USUAL }).finish_after(BEYOND_THE_TTL))
}

/// The pauses are long enough for the client to check its quiet streams.
fn narrow_user(program: &Path) -> Option<Failures> {
    let server = etcd_with_login().start();
    add_narrow_user(&server, "app");
    let settings = Settings { user: Some("app"), receipts: Some("app/"), pause: Duration::from_secs(8), ..USUAL };
    Some(Workload::start(Command::new(program), &[server.endpoint()], settings).finish_after(BEYOND_THE_TTL))
}

fn member_without_leader(program: &Path) -> Option<Failures> {
    let lab = Laboratory::start_with(3, etcd());
    let member = lab.cluster().followers()[0];
    let _isolated = lab.cut_off_from_peers(member).ok()?;
    wait_until("the member knows that it has no leader", || lab.member(member).metric("etcd_server_has_leader") == 0);
    Some(new_clients(&lab, program))
}

fn endpoint_down(program: &Path) -> Option<Failures> {
    let lab = Laboratory::start_with(3, etcd());
    lab.member(lab.cluster().followers()[0]).kill();
    Some(new_clients(&lab, program))
}

fn endpoint_black_holed(program: &Path) -> Option<Failures> {
    let lab = Laboratory::start_with(3, etcd());
    let _cut = lab.cut_between(Node::Client, Node::Member(0)).ok()?;
    Some(new_clients(&lab, program))
}

/// A client begins at a random endpoint. Of 15, at least one begins at the bad one in 99.8 % of all runs.
fn new_clients(lab: &Laboratory, program: &Path) -> Failures {
    let mut runs = (0..15).map(|_| start_in(lab, program, USUAL).finish_after(Duration::ZERO));
    runs.find(|failures| !failures.is_empty()).unwrap_or_default()
}

fn start_in(lab: &Laboratory, program: &Path, settings: Settings) -> Workload {
    Workload::start(command_in(lab, program), &lab.endpoints(), settings)
}

pub fn command_in(lab: &Laboratory, program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(program);
    lab.confine_to_client(&mut command);
    command
}
