//! Threads that create entries in order, and what is in the directory at the end.

use std::sync::atomic::{AtomicBool, Ordering};

use etcd_client::Client;
use etcd_client::keys::GetOptions;
use etcd_test_checker::Clock;
use etcd_test_checker::in_order_queue::{Create, Entry, Outcome};
use etcd_test_clients::text;

use crate::load_client::LoadClient;

/// One thread's creates, until it is told to stop.
pub(crate) fn create(client: &LoadClient, dir: &str, thread: usize, clock: Clock, stop: &AtomicBool) -> Vec<Create> {
    let one = |number: usize| {
        let value = format!("{thread}-{number}");
        let start = clock.now();
        let result = client.keys().create_in_order(dir, &value).wait();
        let end = clock.now();
        let outcome = match result {
            Ok(created) => Outcome::Acknowledged { key: text(created.node().expect("a node").key()) },
            Err(error) => match client.outcome_of(&error) {
                etcd_client::Outcome::NotApplied => Outcome::NotApplied,
                etcd_client::Outcome::MaybeApplied => Outcome::Maybe,
                etcd_client::Outcome::Applied => panic!("applied, and no answer that tells the key: {error:?}"),
            },
        };
        Create { value, start, end, outcome }
    };
    (0..).take_while(|_| !stop.load(Ordering::Relaxed)).map(one).collect()
}

pub(crate) fn entries(client: &Client, dir: &str) -> Vec<Entry> {
    let everything = GetOptions::new().recursive(true).sort(true).quorum(true);
    let listing = client.keys().get_with(dir, &everything).wait().expect("the cluster is healthy");
    let directory = listing.node().expect("a node");
    directory.children().map(|node| Entry { key: text(node.key()), value: text(node.value()) }).collect()
}
