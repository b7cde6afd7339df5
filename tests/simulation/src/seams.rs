//! Connects the seams of the library, `src/common/simulation.rs`, to the simulated machine and network.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::future::{pending, poll_fn};
use std::io;
use std::net::SocketAddr;
use std::pin::{Pin, pin};
use std::sync::LazyLock;
use std::task::{Context, Poll};
use std::time::{Duration, Instant, SystemTime};

use etcd_client::testing::simulation::{self, Branch, CURRENT, Simulation, Task};
use futures_lite::FutureExt;

use crate::machine::{self, Process};
use crate::network::{self, Host};

/// The library only looks at differences between instants.
static ORIGIN: LazyLock<Instant> = LazyLock::new(|| Instant::now() + UPTIME_AT_START);
const UPTIME_AT_START: Duration = Duration::from_secs(3600);
const UNIX_TIME_AT_START: Duration = Duration::from_secs(1_800_000_000);

/// How often the library has reached each of its rare branches.
pub type Branches = BTreeMap<Branch, u64>;

thread_local! {
    static HOSTS: RefCell<Vec<(Process, Host)>> = const { RefCell::new(Vec::new()) };
    static BRANCHES: RefCell<Branches> = const { RefCell::new(BTreeMap::new()) };
    /// See `Simulation::hurry`.
    pub(crate) static HURRY: Cell<u32> = const { Cell::new(1) };
}

/// While it lives, the library runs in the simulation on this thread.
pub(crate) struct Seams;

impl Seams {
    pub(crate) fn open() -> Seams {
        HOSTS.take();
        BRANCHES.take();
        HURRY.set(1);
        CURRENT.set(Some(&OperatingSystem));
        Seams
    }

    pub(crate) fn branches(&self) -> Branches {
        BRANCHES.take()
    }
}

impl Drop for Seams {
    fn drop(&mut self) {
        CURRENT.set(None);
    }
}

/// Lets the library open connections from this process.
pub(crate) fn place(process: Process, host: Host) {
    HOSTS.with_borrow_mut(|hosts| hosts.push((process, host)));
}

pub(crate) fn current_host() -> Host {
    let found = HOSTS.with_borrow(|hosts| hosts.iter().find(|(process, _)| *process == Process::current()).copied());
    found.expect("the process of a client").1
}

struct OperatingSystem;

impl simulation::Timer for machine::Timer {}

fn timer_at(at: Instant) -> machine::Timer {
    machine::sleep_until(at.saturating_duration_since(*ORIGIN))
}

async fn expiry(until: Option<Instant>) {
    match until {
        Some(until) => timer_at(until).await,
        None => pending().await,
    }
}

impl Simulation for OperatingSystem {
    fn now(&self) -> Instant {
        machine::count_read();
        *ORIGIN + Process::current().clock()
    }

    fn uptime(&self) -> Duration {
        machine::count_read();
        UPTIME_AT_START + machine::now()
    }

    fn wall_time(&self) -> SystemTime {
        SystemTime::UNIX_EPOCH + UNIX_TIME_AT_START + machine::now()
    }

    fn random(&self) -> u64 {
        Process::current().random(|random| random.u64(..))
    }

    fn timer(&self, at: Instant) -> Pin<Box<dyn simulation::Timer>> {
        Box::pin(timer_at(at))
    }

    fn start_runtime(&self, main: Task) {
        machine::start_runtime(main);
    }

    fn spawn(&self, task: Task) {
        machine::spawn(task);
    }

    fn block(&self, poll: &mut dyn FnMut(&mut Context<'_>) -> Poll<()>, until: Option<Instant>) {
        machine::block_on(poll_fn(poll).or(expiry(until)));
    }

    fn wait_while(&self, condition: &mut dyn FnMut() -> bool, until: Option<Instant>) {
        machine::wait_while(condition, pin!(expiry(until)));
    }

    fn resolve(&self, host: &str, port: u16) -> io::Result<Vec<SocketAddr>> {
        network::resolve(host, port)
    }

    fn connect(&self, address: SocketAddr) -> Task<io::Result<Box<dyn simulation::Socket>>> {
        let from = current_host();
        Box::pin(async move {
            let to = Host::at(address).ok_or(io::ErrorKind::HostUnreachable)?;
            Ok(Box::new(network::connect(from, to).await?) as Box<dyn simulation::Socket>)
        })
    }

    fn reach(&self, branch: Branch) {
        BRANCHES.with_borrow_mut(|branches| *branches.entry(branch).or_default() += 1);
    }

    fn hurry(&self) -> u32 {
        HURRY.get()
    }
}
