//! The promises hold behind real proxies: nginx and HAProxy stand in front of three members.
//!
//! `histories.rs` runs the other histories of this suite through them. `habits.rs` has a test for each thing that a
//! proxy does and a member does not. `make test-proxies` installs the proxies and runs both.

mod habits;
mod histories;
