//! v2's calls on an etcd that serves only v3. This folder emulates the key tree, TTLs, watch events, members, users and
//! roles, and reports failures with v2's codes and texts. Native v3 operations belong in the v3 folder.
//!
//! Main types: `State` (a client's state between calls), `TreeKey` (a v2 key among v3's flat keys) and `CompatWatch`
//! (the task of a watcher).
//!
//! Start reading at `members.rs`, the simplest API, and `unary.rs`, which runs calls of one request. `keys/mod.rs` is
//! the entry point of get, set and delete, and `txn.rs` builds their transactions. `watch/mod.rs` resumes a watch after
//! a reconnect. `auth/roles.rs` translates v2's permissions for v3.
#![forbid(unsafe_code)]

pub mod auth;
pub mod keys;
pub mod members;
pub mod txn;
mod unary;
pub mod watch;

pub use self::keys::state::State;
