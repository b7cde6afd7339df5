//! A cluster, what stands in front of it, and clients: all that a test in simulated time needs.

use std::rc::Rc;
use std::time::Duration;

use etcd_client::{Config, LogLevel, Protocol};
use serde::{Deserialize, Serialize};

use crate::etcd::{Etcd, PASSWORD, Rules, USER, Version};
use crate::front::Front;
use crate::machine::{self, Process, Stuck};
use crate::network::{self, Host};
use crate::seams::{self, Branches, Seams};
use crate::trace::{self, Level, Lines, Trace};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Setup {
    pub version: Version,
    pub members: usize,
    pub front: Front,
    pub has_users: bool,
    /// One way, on average. With 0, a healthy cluster answers in no time at all.
    pub latency_us: u64,
    #[serde(default)]
    pub rules: Rules,
}

impl Setup {
    pub fn has_narrow_user(self) -> bool {
        self.has_users && self.rules.has_narrow_rights
    }
}

impl Default for Setup {
    fn default() -> Setup {
        Setup {
            version: Version::V3_7_4,
            members: 3,
            front: Front::Nothing,
            has_users: false,
            latency_us: 0,
            rules: Rules::default(),
        }
    }
}

pub struct World {
    pub setup: Setup,
    /// Member 0 leads at first.
    pub etcd: Rc<Etcd>,
    pub endpoints: Vec<String>,
}

/// How a simulation has ended.
pub struct Ending<T> {
    pub result: Result<T, Stuck>,
    pub trace: Trace,
    pub branches: Branches,
}

/// Runs a test as a thread of client 0. It may block, start other threads, and break the world. With the variable
/// `TRACE` it prints all that happens.
#[track_caller]
pub fn simulate<T: 'static>(setup: Setup, test: impl FnOnce(&World) -> T + 'static) -> T {
    let main = |world: Rc<World>| World::start_process(0).spawn_thread(move || test(&world)).join();
    let lines = if std::env::var_os("TRACE").is_some() { Lines::Print } else { Lines::Skip };
    World::run(0, setup, lines, main).result.expect("the end of the test")
}

/// Blocks the simulated thread, by the clock of its process.
pub fn sleep(duration: Duration) {
    machine::block_on(machine::sleep(duration));
}

impl World {
    /// Runs `main` as a thread of `Process::WORLD`.
    pub fn run<T: 'static>(
        seed: u64,
        setup: Setup,
        lines: Lines,
        main: impl FnOnce(Rc<World>) -> T + 'static,
    ) -> Ending<T> {
        let (seams, latency) = (Seams::open(), Duration::from_micros(setup.latency_us));
        trace::begin(lines);
        network::reset(seed, latency);
        let result = machine::run(seed, move || {
            let etcd = Etcd::start(setup.version, setup.members, setup.has_users, latency);
            etcd.rules.set(setup.rules);
            main(Rc::new(World { setup, etcd, endpoints: setup.front.start(setup.members) }))
        });
        Ending { result, trace: trace::end(), branches: seams.branches() }
    }

    /// A process on the host of this client.
    pub fn start_process(client: usize) -> Process {
        let process = Process::start();
        seams::place(process, Host::Client(client));
        process
    }

    /// For a client that speaks v3, and logs in if it has to.
    pub fn config(&self) -> Config {
        self.config_for(&self.endpoints)
    }

    pub fn config_for(&self, endpoints: &[String]) -> Config {
        let config = etcd_test_clients::config(endpoints).protocol(Protocol::V3);
        let config = if self.setup.has_users { config.credentials(USER, PASSWORD) } else { config };
        // At the debug level calls would take another path.
        if trace::has_lines() { config.log(LogLevel::Info, log) } else { config }
    }
}

fn log(_: LogLevel, message: &str) {
    trace::write(Level::Notice, format_args!("{} logs: {message}", seams::current_host()));
}
