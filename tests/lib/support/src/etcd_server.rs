//! One real etcd of a test's own, which can be killed, frozen and started again.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use crate::certificates::TlsFiles;
use crate::child_process::{self, Change};
use crate::etcd_builder::ENABLE_V2;
pub use crate::etcd_builder::EtcdServerBuilder;
use crate::etcd_program::{Api, EtcdProgram, missing_etcd};
use crate::laboratory::Host;
use crate::oracle::Oracle;
use crate::peer_proposal;
use crate::plain_http;
use crate::ports::ReservedPort;
use crate::private_dir::PrivateDir;
use crate::transport;
use crate::waiting::{CEILING, wait_until};

/// Pause between two looks at `/health`.
const HEALTH_TICK: Duration = Duration::from_millis(20);

/// A private etcd on free ports of 127.0.0.1, with its data in a directory of its own.
///
/// Every method takes `&self`, so a second thread may kill the server while the first one is in a call to it. The
/// process dies with this object and with the test process.
#[derive(Debug)]
pub struct EtcdServer {
    name: String,
    client_port: ReservedPort,
    metrics_port: ReservedPort,
    endpoint: String,
    tls: Option<Arc<TlsFiles>>,
    credentials: Option<(&'static str, &'static str)>,
    dir: PrivateDir,
    data: PathBuf,
    /// The machine of a laboratory that it runs on; None on loopback.
    host: Option<Arc<Host>>,
    arguments: Vec<String>,
    process: Mutex<Process>,
    peer_url: String,
    /// Kept for the restarts.
    _peer_port: ReservedPort,
}

#[derive(Debug)]
struct Process {
    program: EtcdProgram,
    api: Api,
    /// None while it is dead.
    child: Option<Child>,
    /// Whether SIGSTOP was the last of SIGSTOP and SIGCONT.
    frozen: bool,
}

/// Why a server did not become healthy.
pub(crate) enum StartFailure {
    /// Another process listens on one of the ports: new ports may help.
    PortTaken,
    /// Anything else, in words.
    Other(String),
}

fn copy_directory(from: &Path, to: &Path) {
    let status = Command::new("cp").arg("-Rp").arg(from).arg(to).status().expect("run cp");
    assert!(status.success(), "copy {}", from.display());
}

impl EtcdServer {
    /// Starts one healthy server that serves the v2 API.
    pub fn start() -> Self {
        Self::builder().start()
    }

    /// What can be chosen before the start.
    pub fn builder() -> EtcdServerBuilder {
        transport::apply(EtcdServerBuilder::new())
    }

    /// The client address: `http://127.0.0.1:PORT`, or https, the same over all restarts.
    pub fn endpoint(&self) -> String {
        self.endpoint.clone()
    }

    /// An independent look at it, with all that it demands of its clients.
    ///
    /// In a laboratory it looks from the server's own machine, so that no fault of the network is in its way.
    pub fn oracle(&self) -> Oracle {
        self.inside(|| self.oracle_from_here())
    }

    /// The same from the network namespace of this thread.
    pub(crate) fn oracle_from_here(&self) -> Oracle {
        let oracle = match &self.tls {
            Some(files) => Oracle::with_tls(&self.endpoint, files),
            None => Oracle::new(&self.endpoint),
        };
        let oracle = oracle.over(self.process().api);
        match self.credentials {
            Some((user, password)) => oracle.as_user(user, password),
            None => oracle,
        }
    }

    /// Waits for the last write that a new cluster makes by itself: its version.
    ///
    /// That write can come four seconds after the server is healthy, and takes an index of the v2 store. Until then, a member that
    /// joins ends as incompatible.
    pub(crate) fn wait_for_cluster_version(&self) {
        // Some tests give the client port a certificate that no client accepts.
        let ask = || match self.tls.is_some() && self.peer_url.starts_with("http://") {
            true => self.inside(|| Oracle::new(&self.peer_url).try_get("/version")).map(|answer| answer.json()),
            false => self.ask("/version"),
        };
        wait_until("the cluster has the version of its members", || {
            let Some(versions) = ask() else { return false };
            let release = |name: &str| Some(versions[name].as_str()?.split('.').take(2).collect::<Vec<_>>());
            release("etcdserver").is_some() && release("etcdserver") == release("etcdcluster")
        });
    }

    /// Makes the root user that the builder was told of, and switches auth on.
    pub(crate) fn switch_auth_on(&self) {
        let Some((user, password)) = self.credentials else { return };
        assert_eq!(user, "root", "nobody else can do everything");
        let oracle = self.oracle();
        if self.process().api == Api::V3 {
            return oracle.switch_auth_on();
        }
        let cluster_id = oracle.get("/v2/keys/").header("x-etcd-cluster-id").expect("the cluster's id").to_owned();
        wait_until("the root user is there, and auth is on", || {
            if self.peer_url.starts_with("http://") {
                self.inside(|| peer_proposal::user(&self.peer_url, &cluster_id, user, password));
            } else {
                oracle.request_json("PUT", "/v2/auth/users/root", &json!({ "user": user, "password": password }));
            }
            let enabled = oracle.request("PUT", "/v2/auth/enable", &[]);
            assert!(matches!(enabled.status, 200 | 409), "cannot switch auth on: {enabled:?}");
            // 409: the user has not arrived.
            enabled.status == 200
        });
    }

    /// Adds a user of the v2 API who may read and write only below `/NAME/`, and takes all rights from guests.
    pub fn add_narrow_v2_user(&self, name: &str, password: &str) {
        let root = self.oracle();
        let rights = |pattern: &str| json!({ "kv": { "read": [pattern], "write": [pattern] } });
        for (role, change, pattern) in [(name, "permissions", &*format!("/{name}/*")), ("guest", "revoke", "/*")] {
            let body = json!({ "role": role, change: rights(pattern) });
            let answer = root.request_json("PUT", &format!("/v2/auth/roles/{role}"), &body);
            assert!(matches!(answer.status, 200 | 201), "cannot set the rights of {role}: {answer:?}");
        }
        let cluster_id = root.get("/v2/keys/").header("x-etcd-cluster-id").expect("the cluster's id").to_owned();
        wait_until("the user is there", || {
            self.inside(|| peer_proposal::user(&self.peer_url, &cluster_id, name, password));
            root.get(&format!("/v2/auth/users/{name}")).status == 200
        });
    }

    /// The body of a GET, if the server answers it with 200 and JSON.
    pub(crate) fn ask(&self, target: &str) -> Option<Value> {
        if self.tls.is_none() && self.credentials.is_none() && self.process().api == Api::V2 {
            return self.inside(|| plain_http::get_json(&self.endpoint, target));
        }
        self.oracle().try_get(target).filter(|answer| answer.status == 200).map(|answer| answer.json())
    }

    /// The client port.
    pub fn port(&self) -> u16 {
        self.client_port.port()
    }

    /// Where the other members find it.
    pub fn peer_url(&self) -> &str {
        &self.peer_url
    }

    /// The endpoint of a Unix socket, where the builder was told to listen at `unix://NAME`; etcd wants the name to look like
    /// `host:port`.
    pub fn unix_endpoint(&self, name: &str) -> String {
        format!("unix://{}", self.dir.path().join(name).display())
    }

    /// The member's name.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Whether the process exists and is not frozen.
    pub fn is_running(&self) -> bool {
        let process = self.process();
        process.child.is_some() && !process.frozen
    }

    /// The process's id, while it exists.
    pub fn pid(&self) -> Option<u32> {
        self.process().child.as_ref().map(Child::id)
    }

    /// Kills the process with SIGKILL and waits for its end; from then on connections are refused.
    pub fn kill(&self) {
        let mut process = self.process();
        if let Some(mut child) = process.child.take() {
            child.kill().expect("kill etcd");
            child.wait().expect("collect the killed etcd");
        }
        process.frozen = false;
    }

    /// Asks the process to shut down with SIGTERM, and waits for its end.
    pub fn terminate(&self) {
        child_process::signal(self.process().child.as_ref().expect("only a living etcd can shut down"), libc::SIGTERM);
        wait_until("etcd has shut down", || self.has_ended());
    }

    /// Freezes the process with SIGSTOP and waits until all its threads have stopped.
    ///
    /// The kernel still accepts connections for it, but no byte ever comes back.
    pub fn stop_process(&self) {
        let mut process = self.process();
        let child = process.child.as_ref().expect("only a living etcd can be stopped");
        child_process::signal(child, libc::SIGSTOP);
        child_process::wait_for_change(child, Change::Stop);
        process.frozen = true;
    }

    /// Lets a frozen process go on with SIGCONT.
    pub fn continue_process(&self) {
        let mut process = self.process();
        let child = process.child.as_ref().expect("only a living etcd can be continued");
        if process.frozen {
            child_process::signal(child, libc::SIGCONT);
            child_process::wait_for_change(child, Change::Continue);
            process.frozen = false;
        }
    }

    /// Kills the process if it lives, starts it again on the same ports and data, and waits until it is healthy.
    ///
    /// A member of a cluster becomes healthy only with a majority: see [`EtcdServer::start_again`].
    pub fn restart(&self) {
        self.start_again();
        self.wait_healthy();
    }

    /// Kills the process, throws its data away and starts it again, as happens to a container without a volume: the same
    /// cluster by name and id, whose indexes restart.
    pub fn start_anew(&self) {
        self.forget_data();
        self.restart();
        self.wait_for_cluster_version();
    }

    /// Copies the data directory, as a snapshot of the volume does. Unlike etcd's own, it has the v2 store too.
    pub fn back_up(&self) -> PrivateDir {
        let backup = PrivateDir::on_disk();
        self.stop_process();
        copy_directory(&self.data, &backup.path().join("data"));
        self.continue_process();
        backup
    }

    /// Kills the process, and starts it again on the data of `backup`.
    pub fn restore(&self, backup: &PrivateDir) {
        self.forget_data();
        copy_directory(&backup.path().join("data"), &self.data);
        self.restart();
    }

    /// Kills the process if it lives, and throws its data away.
    pub(crate) fn forget_data(&self) {
        self.kill();
        std::fs::remove_dir_all(&self.data).expect("throw the data away");
    }

    /// Kills the process if it lives and starts it again on the same ports and data, without waiting for health.
    pub fn start_again(&self) {
        self.start_again_with(&[]);
    }

    /// The same with more arguments, for this start alone.
    pub fn start_again_with(&self, more: &[&str]) {
        self.kill();
        let mut process = self.process();
        process.child = Some(self.spawn(&process.program, more));
    }

    /// Kills the process if it lives, starts an etcd of that version on the same ports and data, and waits until it is healthy.
    pub fn upgrade(&self, version: &str) {
        self.kill();
        let mut process = self.process();
        process.program = EtcdProgram::of_version(version);
        if !process.program.knows_enable_v2() {
            process.api = Api::V3;
        }
        drop(process);
        self.restart();
    }

    /// Whether the server serves clients, and `/health` says that it has a leader and can commit.
    pub fn is_healthy(&self) -> bool {
        let answer = self.inside(|| plain_http::get_json(&self.health_endpoint(), "/health"));
        let health = answer.map(|answer| answer["health"].clone());
        health.is_some_and(|health| health == "true" || health == true) && (self.tls.is_none() || self.serves_clients())
    }

    /// Whether the client port reads its connections, which it does only once the member has published its URLs.
    ///
    /// An election can lose that proposal. The member repeats it after six seconds, and its metrics port says "healthy" meanwhile.
    pub fn serves_clients(&self) -> bool {
        self.inside(|| plain_http::reacts(&self.client_port.endpoint()))
    }

    /// How many calls of that method of gRPC it has received since its start, as it counts them itself.
    pub fn count_of_calls(&self, method: &str) -> u64 {
        let (_, metrics) =
            self.inside(|| plain_http::get(&self.health_endpoint(), "/metrics")).expect("the server's metrics");
        let method = format!("grpc_method=\"{method}\"");
        // A stream counts as handled only when the server notices its end, which can be after the client's call returns.
        let is_count = |line: &&str| line.starts_with("grpc_server_started_total{") && line.contains(&method);
        let count = |line: &str| line.rsplit(' ').next().and_then(|count| count.parse::<u64>().ok()).expect("a count");
        metrics.lines().filter(is_count).map(count).sum()
    }

    /// The value of a metric that has no labels.
    pub fn metric(&self, name: &str) -> u64 {
        let (_, metrics) =
            self.inside(|| plain_http::get(&self.health_endpoint(), "/metrics")).expect("the server's metrics");
        // Large numbers are written with an exponent.
        metrics.lines().find_map(|line| line.strip_prefix(name)?.trim().parse::<f64>().ok()).expect("the metric") as u64
    }

    /// Where health is told in plain text.
    fn health_endpoint(&self) -> String {
        if self.tls.is_some() { self.metrics_port.endpoint() } else { self.endpoint.clone() }
    }

    /// Waits until [`EtcdServer::is_healthy`]; panics with the server's log after 30 seconds or when it has ended.
    pub fn wait_healthy(&self) {
        match self.try_wait_healthy() {
            Ok(()) => (),
            Err(StartFailure::PortTaken) => panic!("{}: somebody took its port:\n{}", self.name, self.log()),
            Err(StartFailure::Other(why)) => panic!("{why}"),
        }
    }

    /// All that the server has written to its standard output and error since its first start.
    pub fn log(&self) -> String {
        let bytes = std::fs::read(self.dir.path().join("log")).unwrap_or_default();
        String::from_utf8_lossy(&bytes).into_owned()
    }

    /// Starts the process of a member whose ports are known; `cluster` is the value of `--initial-cluster`.
    pub(crate) fn launch(
        builder: &EtcdServerBuilder,
        client_port: ReservedPort,
        peer_port: ReservedPort,
        cluster: &str,
    ) -> Self {
        let dir = PrivateDir::in_memory();
        let metrics_port = builder.reserve_metrics_port();
        let arguments = builder.arguments(&dir, &client_port, &peer_port, &metrics_port, cluster);
        let server = Self {
            name: builder.base_name().into(),
            endpoint: builder.endpoint_on(&client_port),
            client_port,
            metrics_port,
            tls: builder.tls.as_ref().map(|setup| Arc::clone(&setup.files)),
            credentials: builder.credentials,
            data: builder.data_directory(&dir),
            host: builder.host.clone(),
            dir,
            arguments,
            process: Mutex::new(Process {
                program: builder.program.clone(),
                api: builder.api(),
                child: None,
                frozen: false,
            }),
            peer_url: peer_port.endpoint(),
            _peer_port: peer_port,
        };
        server.start_again();
        server
    }

    pub(crate) fn try_wait_healthy(&self) -> Result<(), StartFailure> {
        let start = Instant::now();
        while !self.is_healthy() {
            if self.has_ended() {
                let log = self.log();
                let taken = log.contains("address already in use");
                let why = format!("{} is dead, so it will not become healthy; its log:\n{log}", self.name);
                return Err(if taken { StartFailure::PortTaken } else { StartFailure::Other(why) });
            }
            if start.elapsed() > CEILING {
                let why = format!("{} is not healthy after {CEILING:?}; its log:\n{}", self.name, self.log());
                return Err(StartFailure::Other(why));
            }
            thread::sleep(HEALTH_TICK);
        }
        Ok(())
    }

    /// Whether the process is dead, killed by the test or by itself.
    pub fn has_ended(&self) -> bool {
        let mut process = self.process();
        let Some(child) = &mut process.child else { return true };
        let ended = child.try_wait().expect("look at the etcd process").is_some();
        if ended {
            (process.child, process.frozen) = (None, false);
        }
        ended
    }

    fn spawn(&self, program: &EtcdProgram, more: &[&str]) -> Child {
        let mut command = program.command();
        let log = File::options().create(true).append(true).open(self.dir.path().join("log")).expect("open the log");
        let known = |argument: &&String| program.knows_enable_v2() || !argument.starts_with(ENABLE_V2);
        command
            .args(self.arguments.iter().filter(known))
            .args(more)
            .stdout(log.try_clone().expect("share the log"))
            .stderr(log);
        // Where etcd makes a Unix socket that it listens on.
        command.current_dir(self.dir.path());
        if let Some(host) = &self.host {
            host.confine(&mut command);
        }
        child_process::spawn_for_life(command).unwrap_or_else(|error| missing_etcd(&error))
    }

    /// Runs `work` on the server's machine.
    fn inside<T: Send>(&self, work: impl FnOnce() -> T + Send) -> T {
        match &self.host {
            Some(host) => host.enter(work),
            None => work(),
        }
    }

    fn process(&self) -> MutexGuard<'_, Process> {
        self.process.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for EtcdServer {
    fn drop(&mut self) {
        self.kill();
    }
}
