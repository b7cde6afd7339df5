//! What programs use to work together: a [`Session`], a [`Lock`] or leader, a [`Registration`], a [`Mirror`], and the
//! read, change and write of an [`Stm`].
//!
//! Each object keeps its client alive. Dropping one never blocks, and does nothing in a forked child. What it leaves to
//! the background, [`Client::close`](crate::Client::close) waits for.

mod acquire;
mod fence;
mod lock;
mod mirror;
pub(crate) mod raw;
mod registration;
mod session;
mod stm;

pub use self::acquire::LockOptions;
pub use self::lock::Lock;
pub use self::mirror::Mirror;
pub use self::registration::Registration;
pub use self::session::Session;
pub use self::stm::{Stm, StmOptions};
