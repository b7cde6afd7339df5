//! Sends several small calls as one transaction, because etcd spends far more time on a request than on a key.
//!
//! A *batch* is the calls that share a request. A call joins one only while other calls are under way, and never one that
//! has left. If a server refuses a batch, each of its calls goes alone, and so gets its own error. A call that is a
//! transaction itself is nested in that of the batch.
//!
//! Main types: `Batches` (a client's open batches), `Batch` and `Seat` (one call's place in it).
//!
//! Start reading at `call.rs`. `queue.rs` decides whether a call waits and when its batch leaves, and `backoff.rs` when
//! calls had better go alone. `load.rs` tells when a batch is full.
//! `seats.rs` keeps the calls of a batch, and the task of its request. `transaction.rs` sends it, within the limits
//! that `v3/server_limits.rs` has learned. `many.rs` uses that for one call with many keys.

mod backoff;
mod call;
mod latency;
mod load;
pub mod many;
mod queue;
mod seats;
pub mod transaction;

pub use self::call::{Turn, enter, is_wanted, run};
pub use self::queue::Batches;
