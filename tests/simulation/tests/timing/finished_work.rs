//! The leases of finished work do not pile up. That shows only after more time than the load of a schedule has.

use std::rc::Rc;
use std::time::Duration;

use etcd_client::Client;
use etcd_test_checker::Seeded;
use etcd_test_checker::shared_keys::Call;
use etcd_test_load::shared_keys::{Recorder, Role, Stage, Worker};
use etcd_test_simulation::etcd::Etcd;
use etcd_test_simulation::properties::shared_keys::SharedKeys;
use etcd_test_simulation::properties::{Judge, calls};
use etcd_test_simulation::world::{Setup, simulate, sleep};

/// Together they are well beyond the 1,024 leases and the minute for which a client keeps them.
const SECONDS: usize = 90;
const JOBS_PER_SECOND: usize = 15;

struct Healthy {
    etcd: Rc<Etcd>,
    history: SharedKeys,
}

impl Stage for Healthy {
    fn now(&self) -> u64 {
        calls::now()
    }

    fn is_calm(&self) -> bool {
        true
    }

    fn record(&self, call: Call) {
        self.history.add(&self.etcd, call);
    }
}

fn check(producing: Role, finishing: Option<Role>) {
    simulate(Setup { latency_us: 100, ..Setup::default() }, move |world| {
        let stage = Healthy { etcd: world.etcd.clone(), history: SharedKeys::default() };
        let clients = [(); 2].map(|()| Client::new(world.config()).expect("a client"));
        let recorder = |number: usize| Recorder { stage: &stage, client: &clients[number], number };
        let mut producer = Worker::new(recorder(0), 0, Seeded::new(0));
        let mut finisher = Worker::new(recorder(1), 1, Seeded::new(1));
        for _ in 0..SECONDS {
            for _ in 0..JOBS_PER_SECOND {
                producer.step(producing);
            }
            if let Some(role) = finishing {
                finisher.step(role);
            }
            sleep(Duration::from_secs(1));
        }
        let judge = Judge::default();
        stage.history.check(&world.etcd, &judge);
        assert_eq!(judge.verdict().violations, []);
    });
}

#[test]
fn jobs_that_another_client_deletes() {
    check(Role::Producer, Some(Role::Consumer));
}

#[test]
fn jobs_whose_queue_another_client_deletes() {
    check(Role::Producer, Some(Role::Sweeper));
}

#[test]
fn sets_that_want_no_nodes_back() {
    check(Role::QuietSetter, None);
}
