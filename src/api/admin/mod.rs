//! The administration of a cluster: [`Members`], [`Auth`] with its [`Users`] and [`Roles`], and [`Maintenance`].
//!
//! A write is sent to another endpoint only if the first cannot have applied it.

mod auth;
mod maintenance;
mod members;
pub(crate) mod raw;
mod roles;

pub use self::auth::{Auth, Users};
pub use self::maintenance::{Alarm, AlarmKind, Maintenance};
pub use self::members::{Member, Members};
pub use self::roles::{KeyRange, RangePermission, Roles};
pub use crate::types::maintenance::{Downgrade, KvHash, MemberStatus};
pub use crate::types::role::{Permission, RolePrefixes};
