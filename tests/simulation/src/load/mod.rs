//! The programs that use the clients. Each is a simulated thread that calls the library, and has what it is told checked.
//!
//! Start reading at `program.rs`, which makes and checks a call. The other files have the kinds of `Work`.

mod admin;
mod calls;
mod crowd;
mod keys;
mod locks;
mod mirror;
mod newcomers;
mod program;
mod registration;
mod shared;
mod shared_keys;
mod updates;
mod watcher;

pub use self::keys::DIRECTORY;
pub use self::program::Program;
use self::program::{Limit, blocking};
pub use self::registration::SERVICES;
pub use self::shared::{RECOVERY, Shared};
use crate::properties::Check;
use crate::schedule::Work;

impl Program {
    /// Returns after the load has ended and has recovered, or has been given up on.
    pub fn run(&self) {
        match self.load.work {
            Work::Calls { pause_ms, large_bytes, limits } => calls::run(self, pause_ms, large_bytes, limits),
            Work::Updates { pause_ms, limits } => updates::run(self, pause_ms, limits),
            Work::Burst { calls } => calls::burst(self, calls),
            Work::Crowd { threads, limits } => {
                crowd::run(self, threads, move |member| calls::plain_in_rounds(member, limits))
            }
            Work::TransactionCrowd { threads, limits } => {
                crowd::run(self, threads, move |member| calls::transactions_in_rounds(member, limits))
            }
            Work::UpdateCrowd { threads, limits } => {
                crowd::run(self, threads, move |member| updates::run_in_rounds(member, limits))
            }
            Work::MirrorCrowd { threads, limits } => mirror::run_crowd(self, threads, limits),
            Work::Fill { at_ms, keys, bytes } => calls::fill(self, at_ms, keys, bytes),
            Work::Scan { page_len } => calls::scan(self, page_len),
            Work::Watcher(watching) => watcher::run(self, watching),
            Work::Mirror { keys, renews_ms } => mirror::run(self, keys, renews_ms),
            Work::Lock { ttl_s, hold_ms, reads_percent, limits } => {
                locks::run(self, ttl_s, hold_ms, reads_percent, limits)
            }
            Work::Observer => locks::observe(self),
            Work::Registration { ttl_s, change_ms } => registration::run(self, ttl_s, change_ms),
            Work::Leases => admin::leases(self),
            Work::Newcomers => newcomers::run(self),
            Work::Admin => admin::run(self),
            Work::KeysCalls { pause_ms, limits } => keys::run(self, pause_ms, limits),
            Work::KeysWatcher => keys::watch(self),
            Work::KeysKeepAlive { ttl_s } => keys::keep_alive(self, ttl_s),
            Work::SharedKeys { role, pause_ms, is_tenant } => shared_keys::run(self, role, pause_ms, is_tenant),
            Work::SharedKeysRush { role, at_ms, pause_ms } => shared_keys::rush(self, role, at_ms, pause_ms),
            Work::SharedKeysWatcher { is_tenant } => shared_keys::watch(self, is_tenant),
        }
        self.eventually(Check::CallsFail, || {
            let kv = self.client.kv();
            let put = self.call("put", Limit::Default, blocking(kv.put("recovered", "")));
            let got = put.and_then(|_| self.call("get", Limit::Default, blocking(kv.get("recovered"))));
            got.map(drop).map_err(|failure| failure.to_string())
        });
    }
}
