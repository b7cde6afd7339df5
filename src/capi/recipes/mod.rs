//! Sessions, registrations, locks and mirrors. Each object keeps its client alive.
//!
//! Main types: `etcd_session`, `etcd_registration`, `etcd_lock` and `etcd_mirror`.
//!
//! Start reading at `session.rs`, on which locks are built.

pub mod lock;
pub mod lock_fence;
pub mod lock_for_lease;
pub mod mirror;
pub mod registration;
pub mod session;
pub mod stm;
