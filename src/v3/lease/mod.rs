//! Leases: the single calls, and the renewal of a client's sessions over one connection.
//!
//! Main types: `Lease` (a lease that this client renews), `Leases` (all of them) and `Keeper` (the task that renews
//! them).
//!
//! Start reading at `keeper.rs`, which decides when a renewal is sent and to which member. `stream.rs` has the renewals
//! of one connection. `proof.rs` says when a renewal counts, and `confirmer.rs` asks for that. `registry.rs` has what
//! the keeper shares with the sessions, and `call.rs` has the single calls. `auxiliary.rs` has the requests for the
//! leases behind TTLs, and `emptied.rs` revokes those that have lost their key.

pub mod auxiliary;
mod call;
mod confirmer;
pub mod emptied;
mod keeper;
pub mod open_revokes;
mod proof;
pub mod registry;
mod stream;

pub use self::call::{Traced, is_not_found};
pub use self::keeper::Keeper;
pub use self::proof::is_proven;
pub use self::registry::Lease;
