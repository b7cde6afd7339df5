//! The calls of one thread.

use etcd_client::keys::{DeleteOptions, PrevExist, SetOptions};
use etcd_test_checker::Seeded;
use etcd_test_checker::shared_keys::SECOND;
use serde::{Deserialize, Serialize};

use super::recorder::Recorder;

/// A TTL that no run sees the end of.
pub const HOUR: u64 = 3600;
const LONG_TTLS: &[u64] = &[HOUR, HOUR, 2 * HOUR];
/// None is below etcd's minimum.
const BRIEF_TTLS: &[u64] = &[2, 3, 3, 5];

/// All keys in this directory expire within seconds.
pub const BRIEF_KEYS: &str = "/app/brief";
/// Nobody deletes these keys, and none expires, so no write in doubt can explain the loss of one.
const LASTING_KEYS: &str = "/app/lasting";
const TREES: &str = "/app/trees";
const QUEUES: &str = "/app/queues";
const BUSY_KEY: &str = "/app/lasting/0";
const BUSY_QUEUE: &str = "/app/queues/0";
const JOBS: &str = "/app/jobs";
/// Its directories have TTLs, and none is below that of a key in it.
const SERVICES: &str = "/app/services";
const SERVICE_TTLS: &[u64] = &[3, 3, 3, 4];

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Role {
    /// Makes every kind of call, also on the busy key and the busy queue.
    #[default]
    Mixed,
    /// Makes, fills, refreshes and changes directories with TTLs.
    Registrar,
    /// Appends to the busy queue.
    Appender,
    /// Refreshes the busy key.
    Refresher,
    /// Sets the busy key, and wants no nodes back.
    QuietSetter,
    /// Sets the busy key.
    Setter,
    /// Gets the busy key, without a quorum.
    Reader,
    /// Appends jobs with a long TTL.
    Producer,
    /// Deletes those jobs one by one.
    Consumer,
    /// Deletes their whole queue.
    Sweeper,
}

pub struct Worker<'a> {
    recorder: Recorder<'a>,
    thread: u64,
    random: Seeded,
    values: u64,
}

impl<'a> Worker<'a> {
    /// No other worker may have the same `thread`.
    pub fn new(recorder: Recorder<'a>, thread: u64, random: Seeded) -> Worker<'a> {
        Worker { recorder, thread, random, values: 0 }
    }

    /// Makes one call, or a few that belong together.
    pub fn step(&mut self, role: Role) {
        let recorder = self.recorder;
        let quiet = SetOptions::new().no_value_on_success(true);
        match role {
            Role::Mixed => self.use_anything(),
            Role::Registrar => self.use_service(),
            Role::Appender => recorder.append(BUSY_QUEUE, &self.new_value(), None),
            Role::Refresher if self.values > 0 => recorder.refresh(BUSY_KEY, HOUR, SetOptions::new()),
            Role::Refresher | Role::Setter => recorder.set(BUSY_KEY, &self.new_value(), Some(HOUR), SetOptions::new()),
            Role::QuietSetter => recorder.set(BUSY_KEY, &self.new_value(), Some(HOUR), quiet),
            Role::Reader => drop(recorder.get(BUSY_KEY, false)),
            Role::Producer => recorder.append(JOBS, &self.new_value(), Some(HOUR)),
            Role::Consumer => self.consume(JOBS, usize::MAX),
            Role::Sweeper => recorder.delete(JOBS, DeleteOptions::new().recursive(true)),
        }
    }

    fn use_anything(&mut self) {
        match self.random.below(4) {
            0 => self.use_lasting_key(),
            1 => self.use_brief_key(),
            2 => self.use_tree(),
            _ => self.use_queue(),
        }
    }

    fn use_lasting_key(&mut self) {
        let key = format!("{LASTING_KEYS}/{}", self.random.below(3));
        let value = self.new_value();
        match self.random.below(10) {
            0..2 => self.read(LASTING_KEYS),
            2 => self.recorder.set(&key, &value, None, SetOptions::new()),
            _ => self.use_key(&key, LONG_TTLS),
        }
    }

    fn use_brief_key(&mut self) {
        // The names move on with the time, so that even a busy load leaves keys to expire.
        let first = self.recorder.stage.now() / (3 * SECOND);
        let key = format!("{BRIEF_KEYS}/{}", first + self.random.below(2));
        match self.random.below(10) {
            0..3 => self.read(BRIEF_KEYS),
            3 => self.recorder.delete(&key, DeleteOptions::new()),
            _ => self.use_key(&key, BRIEF_TTLS),
        }
    }

    fn use_tree(&mut self) {
        let tree = format!("{TREES}/{}", self.random.below(2));
        let branch = format!("{tree}/{}", self.random.below(2));
        let key = format!("{branch}/{}", self.random.below(2));
        match self.random.below(10) {
            0 => self.read(TREES),
            1 => self.recorder.delete(&tree, DeleteOptions::new().recursive(true)),
            2 => self.recorder.delete(&branch, DeleteOptions::new().recursive(true)),
            3..5 => self.use_key(&key, BRIEF_TTLS),
            _ => self.use_key(&key, LONG_TTLS),
        }
    }

    fn use_service(&mut self) {
        // The names move on with the time, so that the directories are left to expire.
        let number = self.recorder.stage.now() / (2 * SECOND) + self.random.below(2);
        let service = format!("{SERVICES}/{number}");
        let key = format!("{service}/{}", self.random.choose(&["host", "port", "deep/er/key"]));
        let ttl = Some(*self.random.choose(SERVICE_TTLS));
        let value = self.new_value();
        let plain = SetOptions::new();
        let update = SetOptions::new().prev_exist(PrevExist::Exist);
        match self.random.below(40) {
            0..8 => self.read(SERVICES),
            8..14 => self.recorder.set_directory(&service, ttl, plain.prev_exist(PrevExist::NoExist)),
            14..18 => self.recorder.set_directory(&service, ttl, update.refresh(true)),
            18..21 => self.recorder.set_directory(&service, ttl, update),
            21 if number.is_multiple_of(4) => self.recorder.set_directory(&service, None, update),
            22 => self.recorder.delete(&service, DeleteOptions::new().recursive(true)),
            23..26 => self.recorder.set(&format!("{service}/beat"), &value, Some(3), plain),
            26 => self.recorder.set(&key, &value, Some(2), plain),
            27..30 => self.recorder.append(&format!("{service}/jobs"), &value, None),
            30..33 => self.recorder.set(&key, &value, None, update),
            _ => self.recorder.set(&key, &value, None, plain),
        }
    }

    fn use_queue(&mut self) {
        let queue = format!("{QUEUES}/{}", self.random.below(2));
        let ttl = *self.random.choose(&[None, Some(3), Some(HOUR)]);
        let value = self.new_value();
        match self.random.below(10) {
            0 => self.recorder.delete(&queue, DeleteOptions::new().recursive(true)),
            1..4 => self.consume(&queue, 1),
            _ => self.recorder.append(&queue, &value, ttl),
        }
    }

    fn use_key(&mut self, key: &str, ttls: &[u64]) {
        let ttl = *self.random.choose(ttls);
        let value = self.new_value();
        let plain = SetOptions::new();
        match self.random.below(12) {
            0 => self.read(key),
            1..5 => self.recorder.set(key, &value, Some(ttl), plain),
            5 => self.recorder.set(key, &value, Some(ttl), plain.no_value_on_success(true)),
            6 => self.recorder.set(key, &value, Some(ttl), plain.prev_exist(PrevExist::NoExist)),
            7 => self.recorder.refresh(key, ttl, plain),
            8 => self.recorder.refresh(key, ttl, plain.prev_exist(PrevExist::Exist)),
            _ => self.swap(key, &value, ttl),
        }
    }

    fn swap(&mut self, key: &str, value: &str, ttl: u64) {
        let Some(found) = self.recorder.get(key, true).unwrap_or_default().pop() else { return };
        let same_index = SetOptions::new().prev_index(found.modified_index);
        let same_value = SetOptions::new().prev_value(&found.value);
        match self.random.below(3) {
            0 => self.recorder.set(key, value, Some(ttl), same_index),
            1 => self.recorder.set(key, value, Some(ttl), same_value),
            _ => self.recorder.refresh(key, ttl, same_value),
        }
    }

    fn consume(&self, queue: &str, most: usize) {
        for entry in self.recorder.get(queue, true).unwrap_or_default().iter().take(most) {
            self.recorder.delete(&entry.key, DeleteOptions::new().prev_index(entry.modified_index));
        }
    }

    fn read(&mut self, key: &str) {
        let quorum = self.random.below(2) == 0;
        self.recorder.get(key, quorum);
    }

    fn new_value(&mut self) -> String {
        self.values += 1;
        format!("{}-{}", self.thread, self.values)
    }
}
