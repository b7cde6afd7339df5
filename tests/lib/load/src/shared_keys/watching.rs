//! A watcher of the whole directory, which tells at once when a key goes.

use etcd_test_checker::shared_keys::{Outcome, Request};
use etcd_test_checker::watch_events::{Seen, Watched};
use etcd_test_harness::{Failure, Response, Watch, Watcher};

use super::DIRECTORY;
use super::recorder::{Recorder, file};

const WAIT_MS: i64 = 500;

pub struct Watching<'a> {
    recorder: Recorder<'a>,
    watcher: Watcher,
    began_at: u64,
    pub watched: Watched,
}

impl<'a> Watching<'a> {
    pub fn new(recorder: Recorder<'a>, after_index: u64) -> Watching<'a> {
        let options = Watch { after_index, recursive: true, resync: true, ..Watch::default() };
        let watcher = recorder.client.watch(DIRECTORY, &options).expect("a watcher");
        let name = format!("the watcher of client {}", recorder.number);
        let watched = Watched { name, after_index, seen: Vec::new(), until: after_index };
        Watching { recorder, watcher, began_at: recorder.stage.now(), watched }
    }

    /// Waits a moment for the next event.
    pub fn next(&self) -> Result<Response, Failure> {
        self.watcher.next_within(WAIT_MS)
    }

    pub fn record(&mut self, event: &Response) {
        if event.action == "resync" {
            self.watched.seen.push(Seen::Resync { index: event.index });
            self.watched.until = event.index;
            return;
        }
        let node = event.node.as_ref().expect("a node");
        let index = node.modified_index;
        let mut call = self.recorder.begin(&node.key, Request::Event);
        call.start = self.began_at;
        call.outcome = Outcome::Done { index };
        // An expiry shows no TTL, and over v3 a delete can be reported as one.
        if event.action != "expire" {
            call.previous = event.prev_node.as_ref().and_then(file);
        }
        if matches!(event.action.as_str(), "delete" | "compareAndDelete" | "expire") {
            call.listed_at = Some(index);
        } else if !node.is_dir {
            call.nodes.extend(file(node));
            self.watched.seen.push(Seen::Event { key: node.key.clone(), value: Some(node.value.clone()), index });
        }
        self.watched.until = index;
        self.recorder.stage.record(call);
    }
}
