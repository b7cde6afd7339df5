//! A slow disk does not make a snapshot pile up in memory.

use std::thread;
use std::time::Duration;

use etcd_test_support::{EtcdServer, PrivateDir};

use crate::alone::{allocated, in_a_process_of_its_own};
use crate::harness::Config;

#[test]
fn memory_does_not_grow_with_the_database() {
    in_a_process_of_its_own("snapshot_memory::memory_does_not_grow_with_the_database", || {
        let (server, directory) = (EtcdServer::start(), PrivateDir::on_disk());
        let client = Config::new(&[server.endpoint()]).patient().build();
        for key in 1..=40 {
            client.kv().put([key], vec![key; 1 << 20]).expect("a put");
        }
        let (before, mut peak) = (allocated(), 0);
        let progress = |received, _| {
            // The first chunk takes until the library stops receiving.
            while received <= 32 << 10 && allocated() > peak {
                peak = allocated();
                thread::sleep(Duration::from_millis(500));
            }
            peak = peak.max(allocated());
        };
        client.snapshot(&server.endpoint(), &directory.path().join("a.db"), progress).expect("saved");
        assert!(peak < before + (20 << 20), "{before} bytes grew to {peak}");
    });
}
