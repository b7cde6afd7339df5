//! Sessions, locks, registrations, mirrors and updates.

pub(crate) mod raw;
