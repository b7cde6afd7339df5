//! The programs that use the clients. Each is a simulated thread that calls the C API, and has what it is told checked.
//!
//! Start reading at `program.rs`, through which every call goes. The other files have the kinds of `Work`.

mod admin;
mod calls;
mod keys;
mod locks;
mod mirror;
mod program;
mod registration;
mod watcher;

pub use self::keys::DIRECTORY;
use self::program::Limit;
pub use self::program::{Program, RECOVERY, Shared};
pub use self::registration::SERVICES;
use crate::properties::Check;
use crate::schedule::Work;

impl Program {
    /// Returns after the load has ended and has recovered, or has been given up on.
    pub fn run(&self) {
        match self.load.work {
            Work::Calls { pause_ms, large_bytes, limits } => calls::run(self, pause_ms, large_bytes, limits),
            Work::Burst { calls } => calls::burst(self, calls),
            Work::Fill { at_ms, keys, bytes } => calls::fill(self, at_ms, keys, bytes),
            Work::Scan { page_len } => calls::scan(self, page_len),
            Work::Watcher(watching) => watcher::run(self, watching),
            Work::Mirror { keys, renews_ms } => mirror::run(self, keys, renews_ms),
            Work::Lock { ttl_s, hold_ms, limits } => locks::run(self, ttl_s, hold_ms, limits),
            Work::Observer => locks::observe(self),
            Work::Registration { ttl_s, change_ms } => registration::run(self, ttl_s, change_ms),
            Work::Leases => admin::leases(self),
            Work::Admin => admin::run(self),
            Work::KeysCalls { pause_ms, limits } => keys::run(self, pause_ms, limits),
            Work::KeysWatcher => keys::watch(self),
            Work::KeysKeepAlive { ttl_s } => keys::keep_alive(self, ttl_s),
        }
        self.eventually(Check::CallsFail, || {
            self.call("get", Limit::Default, |context| self.client.kv_with(context).get("absent"))
                .map(drop)
                .map_err(|failure| failure.message)
        });
    }
}
