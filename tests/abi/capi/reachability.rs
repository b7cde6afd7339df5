//! The callback of `etcd_client_on_reachability` on a queue, and without a context.

use std::sync::mpsc::RecvTimeoutError;
use std::time::Duration;

use etcd_test_support::{refused_endpoint, wait_until};

use crate::harness::{Client, Queue};

const PATIENCE: Duration = Duration::from_secs(60);

#[test]
fn the_callback_ends_with_its_queue_or_else_with_its_client() {
    let dead = refused_endpoint();
    let (client, queue) = (Client::over_v2(&dead.endpoint()), Queue::default());
    let [queued, direct] = [Some(&queue), None].map(|queue| client.on_reachability(None, queue));
    wait_until("the queue runs its callback", || queue.poll(0, 1) == 1);
    for changes in [&queued, &direct] {
        assert!(changes.recv_timeout(PATIENCE).expect("a change").is_some());
    }
    drop(queue);
    assert_eq!(queued.recv_timeout(PATIENCE), Err(RecvTimeoutError::Disconnected));
    drop(client);
    assert_eq!(direct.recv_timeout(PATIENCE), Err(RecvTimeoutError::Disconnected));
}
