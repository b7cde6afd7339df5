//! etcd's KV service: get, put, delete, transactions and compaction.
//!
//! Main types: `KvRequest` (a call, encoded once, and what its response must look like) and `Decoder`.
//!
//! Start reading at `request.rs`, then `call.rs`, which runs a request. `encode.rs` fills in prost's messages.
//! `decode.rs` reads responses with `wire/reader.rs`, because prost would count a reference for each key and value.
//! `leases.rs` grants and revokes the leases of puts with a TTL, and `last_puts.rs` remembers whose they are.
//! `receipt.rs` sends a write through `v3/receipts`. `combined.rs` makes the transactions of `v3/batch`, and
//! `footprint.rs` tells which transactions can be nested in one. `replacement.rs` splits a delete that would make etcd
//! lose a key. `guarded.rs` has the writes that can be sent again without a receipt.

mod call;
mod combined;
pub mod decode;
mod encode;
mod footprint;
mod guarded;
pub mod last_puts;
mod leases;
mod receipt;
mod replacement;
mod request;

pub use self::call::{record_native_call, run};
pub use self::combined::{BatchAnswer, KeyCall, SingleKey};
pub use self::footprint::Footprint;
pub use self::leases::new_lease_id;
pub use self::receipt::send_as_is;
pub use self::request::KvRequest;
