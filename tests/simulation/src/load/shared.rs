//! What the loads and faults of a run share.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use etcd_client::coordination::Session;
use etcd_client::{Client, Config, Protocol};

use crate::machine::Signal;
use crate::properties::Judge;
use crate::properties::availability::Availability;
use crate::properties::calls::Calls;
use crate::properties::cost::Effort;
use crate::properties::holders::Holders;
use crate::properties::returns::OpenCalls;
use crate::properties::shared_keys::SharedKeys;
use crate::properties::trouble::Trouble;
use crate::schedule::{Kind, Schedule};
use crate::world::World;

/// Longer than the longest TTL of a load and an election, and than four idle timeouts of a watcher.
pub const RECOVERY: Duration = Duration::from_secs(45);

pub struct Shared {
    pub schedule: Schedule,
    pub world: Rc<World>,
    pub judge: Rc<Judge>,
    pub calls: Calls,
    pub holders: Holders,
    pub shared_keys: SharedKeys,
    pub open_calls: OpenCalls,
    pub effort: RefCell<Effort>,
    pub trouble: Trouble,
    pub availability: Availability,
    /// The member of each client that has been given only one.
    pub only_members: RefCell<BTreeMap<usize, usize>>,
    /// They stay open until the end, so that an entry that they have left in the queue shows.
    pub sessions: RefCell<Vec<Rc<Session>>>,
    /// `Duration::MAX` while it is wrong.
    pub password_was_wrong_until: Cell<Option<Duration>>,
    pub lulls: Cell<usize>,
    pub lull_ended: Signal,
    /// Set when the run has given up on the loads that are left.
    pub is_over: Cell<bool>,
}

impl Shared {
    pub fn new(schedule: Schedule, world: Rc<World>, judge: Rc<Judge>) -> Shared {
        let (calls, holders, open_calls, effort, trouble, sessions, lulls, lull_ended, is_over) = Default::default();
        Shared {
            schedule,
            world,
            judge,
            calls,
            holders,
            shared_keys: SharedKeys::default(),
            open_calls,
            effort,
            trouble,
            availability: Availability::default(),
            only_members: RefCell::default(),
            password_was_wrong_until: Cell::default(),
            sessions,
            lulls,
            lull_ended,
            is_over,
        }
    }

    pub fn new_client(&self, number: usize) -> Client {
        Client::new(self.config(number)).expect("a client")
    }

    /// The clients differ in their settings.
    pub fn config(&self, number: usize) -> Config {
        let (world, settings) = (&self.world, self.schedule.settings);
        let mut config = match number {
            // A proxy for gRPC would not tell it that the cluster has no v2.
            1 if !world.setup.front.is_proxy() => world.config().protocol(Protocol::Auto),
            2 => world.config().set("max_response_bytes", (4 << 20).to_string()),
            _ => world.config(),
        };
        if settings.has_receipts(number) {
            config = config.set("receipts", "receipts/");
        }
        if settings.batch_writes {
            config = config.set("batch_writes", "true");
        }
        if settings.batch_transactions {
            config = config.set("batch_transactions", "true");
        }
        if settings.combine_updates {
            config = config.set("combine_updates", "true");
        }
        if settings.wait_for_ready {
            config = config.wait_for_ready(true);
        }
        if settings.names_cluster {
            config = config.set("cluster_id", format!("{:x}", world.etcd.cluster().id));
        }
        if settings.nearest {
            config = config.set("selection", "nearest");
        }
        if settings.balanced {
            config = config.set("selection", "balanced");
        }
        config
    }

    /// A client's time to recover. A slow link that never heals gets the time to carry the store twice to each load.
    pub fn patience(&self, client: usize) -> Duration {
        let loads = self.schedule.loads.iter().filter(|load| load.client == client).count() as u64;
        let transfers = self.schedule.faults.iter().filter_map(|fault| match (fault.kind, fault.for_ms) {
            (
                Kind::SlowLink { client: slow, bytes_per_second } | Kind::SharedLink { client: slow, bytes_per_second },
                None,
            ) if slow == client => {
                Some(Duration::from_secs(2 * self.world.etcd.store().history_bytes() * loads / bytes_per_second))
            }
            _ => None,
        });
        RECOVERY + transfers.sum::<Duration>()
    }
}
