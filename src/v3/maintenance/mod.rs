//! etcd's Maintenance service, and the probes of a server.
//!
//! Main types: `Recipient` (the server that a call is for), `MoveLeader` and `Snapshot`.
//!
//! Start reading at `request.rs`. `member.rs` has the calls about one member's database, and `alarms.rs` those about
//! alarms. `leader.rs` transfers the leadership, `snapshot.rs` receives a database, and `probes.rs` asks for version,
//! health and revision.

pub mod alarms;
mod leader;
pub mod member;
mod probes;
mod request;
pub mod snapshot;

pub use self::leader::MoveLeader;
pub use self::probes::{ABSENT_KEY, Health, Revision, ServesV3, Version, probe_read};
pub use self::request::Recipient;
