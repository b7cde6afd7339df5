//! Watches on the etcds of `space`, from the moment at which the server knows them.

use std::thread;
use std::time::Duration;

use etcd_client::keys::{Response, WatchOptions, Watcher};
use etcd_test_support::{v2_gateway, wait_until};

use crate::space::Space;

const PATIENCE: Duration = Duration::from_secs(20);

/// The next event, which must come.
pub(crate) fn next(watcher: &mut Watcher) -> Response {
    watcher.next().timeout(PATIENCE).wait().expect("an event")
}

impl Space {
    /// A watch of a key of the test's own directory, starting after an index.
    pub(crate) fn watch_after(&self, after_index: u64, name: &str, recursive: bool) -> Watcher {
        let options = WatchOptions::new().after_index(after_index).recursive(recursive);
        self.client.keys().watch_with(&self.key(name), &options).expect("a watcher")
    }

    /// The first event of a watch from now on, and what `write` returns, which is called once the server has the watch.
    /// Needs a server of one's own: watches are counted there.
    pub(crate) fn first_event<T>(&self, name: &str, recursive: bool, write: impl FnOnce() -> T) -> (Response, T) {
        // A gateway keeps watching after a poll has ended, so etcd's count tells nothing.
        if v2_gateway::is_wanted() {
            let mut watcher = self.watch_after(0, name, recursive);
            watcher.ready().timeout(PATIENCE).wait().expect("the gateway has the watch");
            let written = write();
            return (next(&mut watcher), written);
        }
        let watchers = || self.oracle.get("/v2/stats/store").json()["watchers"].as_u64();
        wait_until("the watches of earlier tests are gone", || watchers() == Some(0));
        let mut watcher = self.watch_after(0, name, recursive);
        thread::scope(|scope| {
            let event = scope.spawn(|| next(&mut watcher));
            wait_until("the server has the watch", || watchers() == Some(1));
            let written = write();
            (event.join().expect("no panic"), written)
        })
    }
}
