//! The administration of a cluster: members, users, roles and maintenance.
//!
//! Main types: `MemberText` (a member, as C reads it) and `RangeList` (the permissions of a role on ranges).
//!
//! Start reading at `auth.rs`, whose calls are the simplest: a blocking function and its `_async` form make the same
//! call of `api`.

pub mod auth;
pub mod maintenance;
pub mod member_status;
pub mod members;
pub mod ranges;
pub mod roles;
