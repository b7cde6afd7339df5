//! The options of a watcher.

use std::time::Duration;

use crate::api::values::{Refusal, to_limit};
use crate::common::error::Result;
use crate::types::kv::options::WatcherOptions;
use crate::types::kv::range::RangeEnd;

/// The options of a watcher. The call that gets them reports the first value that was refused.
#[derive(Debug, Clone, Default)]
#[must_use]
pub struct WatchOptions {
    pub(crate) raw: WatcherOptions,
    refusal: Refusal,
}

impl WatchOptions {
    /// The defaults.
    pub fn new() -> Self {
        Self::default()
    }

    /// Watches all keys that begin with the key. An empty key then means all keys.
    pub fn prefix(mut self, on: bool) -> Self {
        self.raw.range.prefix = on;
        self
    }

    /// Watches the key and all greater keys, in byte order.
    pub fn from_key(mut self, on: bool) -> Self {
        self.raw.range.from_key = on;
        self
    }

    /// Watches the keys from the key up to but excluding `end`. It excludes `prefix` and `from_key`.
    pub fn range_end(self, end: impl AsRef<[u8]>) -> Self {
        self.change("«etcd_kv_watcher_options_set_range_end»", |options| {
            options.raw.range.set_end(RangeEnd::Key(end.as_ref()))
        })
    }

    /// Starts with the first change after `revision`, such as that of a response, a batch or an earlier watcher. A revision
    /// that the cluster has not reached counts as lost history.
    pub fn after_revision(self, revision: i64) -> Self {
        self.change("«etcd_kv_watcher_options_set_after_revision»", |options| {
            options.raw.settings.set_after_revision(revision)
        })
    }

    /// Starts with the changes of `revision` itself, and waits for it if need be, as etcdctl's `--rev` does. It excludes
    /// `after_revision`.
    pub fn start_revision(self, revision: i64) -> Self {
        self.change("«etcd_kv_watcher_options_set_start_revision»", |options| {
            options.raw.settings.set_start_revision(revision)
        })
    }

    /// Gives the whole state as the first batch, and again in place of an error if the history is lost. With a revision to
    /// start from, the state comes only then.
    pub fn state(mut self, on: bool) -> Self {
        self.raw.settings.state = on;
        self
    }

    /// Gives each change the key-value before it.
    pub fn prev_kv(mut self, on: bool) -> Self {
        self.raw.settings.prev_kv = on;
        self
    }

    /// Leaves out the changes that are puts. A state is still whole.
    pub fn skip_puts(mut self, on: bool) -> Self {
        self.raw.settings.skip_puts = on;
        self
    }

    /// Leaves out the changes that are deletes.
    pub fn skip_deletes(mut self, on: bool) -> Self {
        self.raw.settings.skip_deletes = on;
        self
    }

    /// The time within which the watch leaves a member that has stopped. The shortest of a client's watchers applies to
    /// all. Zero turns the checks off. Default: 10 seconds.
    pub fn idle_timeout(mut self, timeout: Duration) -> Self {
        self.raw.settings.idle_timeout = to_limit(timeout);
        self
    }

    pub(super) fn checked(&self) -> Result<&WatcherOptions> {
        self.refusal.check()?;
        Ok(&self.raw)
    }

    fn change(mut self, method: &str, change: impl FnOnce(&mut Self) -> Result<()>) -> Self {
        let result = change(&mut self);
        self.refusal.note_step(method, result);
        self
    }
}
