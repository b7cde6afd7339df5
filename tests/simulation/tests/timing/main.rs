//! What the client does at which moment. On the simulated clock these tests take no time, and can be exact.
//!
//! A read gets an equal share of its deadline at each endpoint, with one share to spare. A write that must not be sent
//! twice has no spare one. `fixture.rs` has what the files have in common.

mod balance;
mod batched_transactions;
mod batches;
mod connections;
mod contended_updates;
mod deadlines;
mod emptied_leases;
mod finished_work;
mod first_calls;
mod fixture;
mod health;
mod hedging;
mod holders;
mod idle_watches;
mod keys_costs;
mod keys_directories;
mod keys_lifetimes;
mod keys_neighbours;
mod keys_trees;
mod keys_watchers;
mod leases;
mod log;
mod logins;
mod mirrors;
mod nearest;
mod readiness;
mod receipts;
mod scans;
mod servers;
mod sessions;
mod silence;
mod updates;
mod watch_costs;
mod watch_erased_deletes;
mod watch_positions;
mod watch_restores;
mod watch_retries;
mod watch_sharing;
mod writes;

use etcd_client::Client;
use etcd_test_simulation::front::Front;
use etcd_test_simulation::machine::now;
use etcd_test_simulation::world::{Setup, simulate};

use crate::fixture::{lasting, ms};

#[test]
fn a_healthy_cluster_answers_in_no_time_behind_every_front() {
    for front in Front::ALL {
        simulate(Setup { front, ..Setup::default() }, |world| {
            let client = Client::new(world.config()).expect("a client");
            let revision = client.kv().put("a", "1").wait().expect("a put").header.revision;
            assert_eq!(client.kv().get("a").wait().expect("a get").kvs[0].mod_revision(), revision);
            let lock = client.lock_with("job", &lasting(ms(5000))).wait().expect("a lock");
            lock.release().wait().expect("a release");
            client.close(ms(1000)).expect("closed");
            assert_eq!(now(), std::time::Duration::ZERO);
        });
    }
}
