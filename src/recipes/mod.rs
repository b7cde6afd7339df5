//! What is built on a client's calls and watches: sessions, locks, registrations, mirrors, updates, and keys that
//! are kept alive. The client knows none of them.
//!
//! Main types: `Session` (a lease that renews itself), `Lock`, `Registration` (a key that stays while the process
//! lives), `Mirror` (a local copy of a prefix) and `Stm` (reads and writes that are committed together).
//!
//! Start reading at `session.rs`, then `lock/acquire.rs`. `request.rs` has what their requests share.
#![forbid(unsafe_code)]

pub mod keep_alive;
pub mod lock;
pub mod mirror;
pub mod registration;
pub(super) mod request;
pub mod session;
pub mod stm;
