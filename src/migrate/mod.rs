//! Copies trees from etcd's v2 store to the keys API over v3, as `etcdc migrate` does.
//!
//! Main types: [`Options`] (what to copy, and how), [`Event`] (what a run tells while it works) and [`Summary`].
//!
//! Start reading at `pass.rs`, which lists the source, or at `follow.rs`, which gets its events. Both queue entries in
//! `pending.rs`. `apply.rs` reads their copies and records (`record.rs`), lets `decision.rs` choose a step for each, and
//! `transaction.rs` takes those on the condition that nothing has changed since. A directory's TTL is a step of its own, in
//! `directory_ttl.rs`. All progress is in the destination, so any step can be repeated after a failure or a kill.
//!
//! It writes flat keys, because the keys API cannot write a copy together with its record.
#![forbid(unsafe_code)]
#![deny(missing_docs)]

mod apply;
mod backlog;
mod batch;
mod calls;
mod contents;
mod decision;
mod destination;
mod directory;
mod directory_ttl;
mod entry;
mod error;
mod follow;
#[cfg(any(test, feature = "test-fuzz"))]
pub(crate) mod fuzz;
mod lapse;
mod leases;
mod listing;
mod migration;
mod options;
mod pass;
mod path;
mod pending;
mod record;
mod removals;
mod report;
mod rewrite;
mod scan;
mod source;
mod transaction;
mod ttl_move;
mod verify;

pub use self::error::{Error, Refusal, Side};
use self::migration::Migration;
pub use self::options::{InvalidPath, Mode, Options, Paths};
pub use self::report::{Event, Finding, Note, Stage, Summary};
use crate::api::Client;

/// Copies or compares the paths, and returns the summary of the last pass through them. It blocks, never changes the
/// source, and prints nothing. `report` is called on this thread.
///
/// The source's protocol must be v2. The copies go below the destination's v3 root.
///
/// # Errors
///
/// A key that cannot be copied is a [`Finding`], and no error. After any error the same call finishes the job.
pub fn run(
    source: &Client,
    destination: &Client,
    options: &Options,
    mut report: impl FnMut(Event<'_>),
) -> Result<Summary, Error> {
    let mut migration = Migration::new(source, destination, options, &mut report)?;
    match &options.mode {
        Mode::Follow { .. } => migration.follow(),
        Mode::Copy | Mode::DryRun | Mode::Verify => migration.run_last_pass(),
    }
}
