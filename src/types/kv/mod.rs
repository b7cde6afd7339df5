//! The arguments and results of the native v3 key-value calls.
//!
//! Main types: `Operation` (a validated get, put, delete or comparison), `Txn` (a list of them) and `KvResponse`.
//!
//! Start reading at `operation.rs`, which checks the combinations of `options.rs`. `range.rs` turns prefixes into
//! etcd's ranges and defines the namespace. `txn.rs` has the limits of a transaction, and `response.rs` the memory
//! layout of a result. `many.rs` has the arguments of the calls with a list of keys.

pub mod events;
pub mod many;
pub mod operation;
pub mod options;
pub mod range;
pub mod response;
pub mod txn;

use self::operation::Operation;
use self::txn::{Fence, Txn};

/// A key-value call with its arguments.
pub enum KvCall<'a> {
    Single(Operation<'a>),
    /// A put or delete that happens only while a lock is held.
    Fenced(Operation<'a>, &'a Fence),
    Commit(&'a Txn),
    Compact {
        revision: i64,
        physical: bool,
    },
}
