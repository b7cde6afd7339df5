//! Makes a write safe to send again, so that it ends with a certain result.
//!
//! A *receipt* is a key of this client alone. A write becomes a transaction that runs only if its receipt is unchanged,
//! and that changes it. So of all copies at most one runs, and each of the others reads which branch that one took.
//!
//! ```text
//! if   the receipt has the mod revision that the client saw last
//! then the write; put the receipt = "<number of the write> <branches taken>"
//! else get the receipt
//! ```
//!
//! Main types: `Write` (a request, and the transaction that guards it), `Receipts` (a client's idle receipts and their
//! leases) and `Delivery` (one write on its way).
//!
//! Start reading at `delivery.rs`. `write.rs` builds the transaction and takes its response apart. `replay.rs` rebuilds
//! a lost response from etcd's history. `pool.rs` keeps the receipts.

pub mod delivery;
pub mod pool;
pub mod replay;
pub mod write;
