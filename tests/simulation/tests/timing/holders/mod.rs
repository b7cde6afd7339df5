//! Sessions, locks and registrations: what counts as proof that they are held, and what they cost.

mod crowds;
mod losses;
mod proof;
mod readers;
mod requests;
mod restores;

use std::time::Duration;

use etcd_client::Client;
use etcd_client::coordination::{LockOptions, Session};
use etcd_test_simulation::etcd::KeyRange;
use etcd_test_simulation::world::World;

const TTL: Duration = Duration::from_secs(30);
const HOUR: Duration = Duration::from_hours(1);

fn session(client: &Client, ttl: Duration) -> Session {
    client.session(ttl).wait().expect("a session")
}

fn as_reader() -> LockOptions {
    LockOptions::new().shared(true)
}

/// The values of the keys below a prefix, in the order of their creation.
fn values(world: &World, prefix: &str) -> Vec<String> {
    let (store, range) = (world.etcd.store(), KeyRange::prefix(prefix));
    let mut entries: Vec<_> = store.range(&range, store.revision).collect();
    entries.sort_by_key(|entry| entry.create_revision);
    entries.iter().map(|entry| String::from_utf8_lossy(&entry.value).into_owned()).collect()
}

fn seconds(count: u64) -> Duration {
    Duration::from_secs(count)
}
