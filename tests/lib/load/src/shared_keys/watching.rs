//! A watcher of the whole directory, which tells at once when a key goes.

use std::time::Duration;

use etcd_client::Result;
use etcd_client::keys::{Action, Response, WatchOptions, Watcher};
use etcd_test_checker::shared_keys::{Outcome, Request};
use etcd_test_checker::watch_events::{Seen, Watched};
use etcd_test_clients::text;

use super::DIRECTORY;
use super::recorder::{Recorder, file};

const WAIT: Duration = Duration::from_millis(500);

pub struct Watching<'a> {
    recorder: Recorder<'a>,
    watcher: Watcher,
    began_at: u64,
    pub watched: Watched,
}

impl<'a> Watching<'a> {
    pub fn new(recorder: Recorder<'a>, after_index: u64) -> Watching<'a> {
        let options = WatchOptions::new().after_index(after_index).recursive(true).resync(true);
        let watcher = recorder.client.keys().watch_with(DIRECTORY, &options).expect("a watcher");
        let name = format!("the watcher of client {}", recorder.number);
        let watched = Watched { name, after_index, seen: Vec::new(), until: after_index };
        Watching { recorder, watcher, began_at: recorder.stage.now(), watched }
    }

    /// Waits a moment for the next event.
    #[expect(clippy::should_implement_trait, reason = "the events have no end")]
    pub fn next(&mut self) -> Result<Response> {
        self.watcher.next().timeout(WAIT).wait()
    }

    pub fn record(&mut self, event: &Response) {
        if event.action() == Action::Resync {
            self.watched.seen.push(Seen::Resync { index: event.index() });
            self.watched.until = event.index();
            return;
        }
        let node = event.node().expect("a node");
        let index = node.modified_index();
        let key = text(node.key());
        let mut call = self.recorder.begin(&key, Request::Event);
        call.start = self.began_at;
        call.outcome = Outcome::Done { index };
        // An expiry shows no TTL, and over v3 a delete can be reported as one.
        if event.action() != Action::Expire {
            call.previous = event.prev_node().and_then(file);
        }
        if matches!(event.action(), Action::Delete | Action::CompareAndDelete | Action::Expire) {
            call.listed_at = Some(index);
        } else if !node.is_dir() {
            call.nodes.extend(file(node));
            self.watched.seen.push(Seen::Event { key, value: Some(text(node.value())), index });
        }
        self.watched.until = index;
        self.recorder.stage.record(call);
    }
}
