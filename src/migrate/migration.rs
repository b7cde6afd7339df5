//! The state of one run, and how it repeats a step that has failed.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::calls::Calls;
use super::destination::Destination;
use super::error::{Error, Result, Setback, Side, Try, is_worth_repeating};
use super::options::Options;
use super::path;
use super::pending::{Pending, Rereads};
use super::record::Layout;
use super::report::{Event, Report};
use crate::api::{self, Client};
use crate::cluster::config::Protocol;
use crate::common::error::Error as CallError;
use crate::compat::keys::format::{self, Reason};
use crate::v3::refusal_code::RefusalCode;

/// How often a step may fail, unless the run follows. With the pauses, that is enough for an election.
const MAX_FAILURES: u32 = 5;
const PAUSE: Duration = Duration::from_secs(1);

pub struct Migration<'a> {
    pub options: &'a Options,
    pub source: Calls<'a>,
    pub destination: Destination<'a>,
    pub report: Report<'a>,
    /// It knows the place of the records once the source has been listed.
    pub layout: Layout,
    /// The highest that was seen.
    pub source_index: u64,
    /// The index of each tree's latest listing.
    pub listed_at: BTreeMap<&'a str, u64>,
    /// Whether the checks before the first write have passed.
    pub has_begun: bool,
    /// The option `force`, until the programs are told to switch.
    pub source_wins: bool,

    pub pending: Pending,
    pub rereads: Rereads,

    /// The paths of this run, and the single keys of earlier ones.
    pub named: BTreeSet<String>,
    /// The copies that a guard has kept.
    pub kept: BTreeSet<String>,
    /// The directories whose copies may have a TTL from a migration.
    pub expiring: BTreeSet<String>,
    /// The seconds of those whose TTL this run keeps in line with the source.
    pub carried: BTreeMap<String, i64>,
    /// Those that a follower has seen go over v2, while their copies may still have that TTL.
    pub ended: BTreeSet<String>,
    /// The index at which a directory was found to have gone since it was listed.
    pub vanished: BTreeMap<String, u64>,

    /// For a dry run: the copies that would be gone by now.
    pub removed: BTreeSet<String>,
    /// For a comparison: the paths that the destination should have.
    pub expected: BTreeSet<String>,
    /// For a comparison: the latest in-order name of each queue.
    pub last_names: BTreeMap<String, u64>,
}

impl<'a> Migration<'a> {
    pub fn new(
        source: &'a Client,
        destination: &'a Client,
        options: &'a Options,
        receiver: &'a mut dyn FnMut(Event<'_>),
    ) -> Result<Migration<'a>> {
        let source = Calls::new(source);
        let destination = Calls::new(destination);
        let root = &destination.config().keys.root;
        check_options(options, source.config().protocol, root)?;
        Ok(Migration {
            options,
            source,
            destination: Destination::new(destination),
            report: Report::new(receiver),
            layout: Layout::new(root, ""),
            source_index: 0,
            listed_at: BTreeMap::new(),
            has_begun: false,
            source_wins: options.force,
            pending: Pending::default(),
            rereads: Rereads::default(),
            named: options.paths.named().map(str::to_owned).collect(),
            kept: BTreeSet::new(),
            expiring: BTreeSet::new(),
            carried: BTreeMap::new(),
            ended: BTreeSet::new(),
            vanished: BTreeMap::new(),
            removed: BTreeSet::new(),
            expected: BTreeSet::new(),
            last_names: BTreeMap::new(),
        })
    }

    /// The TTL in seconds that this run has given to a directory above the path.
    pub fn carried_above(&self, path: &str) -> Option<i64> {
        path::ancestors(path).rev().find_map(|above| self.carried.get(above).copied())
    }

    /// Tries a step until it succeeds, or the run has to end.
    pub fn persist<T>(&mut self, side: Side, mut step: impl FnMut(&mut Self) -> Try<T>) -> Result<T> {
        let mut failures = 0;
        loop {
            match step(self) {
                Ok(output) => return Ok(output),
                Err(setback) => self.recover(side, setback, &mut failures)?,
            }
        }
    }

    /// Returns when the step should be tried again. `failures` counts those of one step.
    pub fn recover(&mut self, side: Side, setback: Setback, failures: &mut u32) -> Result<()> {
        let error = match setback {
            Setback::Changed => return Ok(()),
            Setback::InvalidRecord(key) => return Err(Error::InvalidRecord(key)),
            Setback::Failed(error) => error,
        };
        *failures = failures.saturating_add(1);
        let has_patience = *failures < MAX_FAILURES || self.options.keeps_following();
        if !self.has_begun || !has_patience || !is_worth_repeating(&error) {
            return Err(Error::Failed(side, self.exported(side, error)));
        }
        // A directory may expire at any moment, which is no news.
        if *failures == 1 && !RefusalCode::LeaseNotFound.is_in(&error) {
            let error = self.exported(side, error);
            self.report.retrying(side, &error);
        }
        std::thread::sleep(PAUSE);
        Ok(())
    }

    pub fn exported(&self, side: Side, error: CallError) -> api::Error {
        match side {
            Side::Source => self.source.exported(error),
            Side::Destination => self.destination.calls.exported(error),
        }
    }
}

fn check_options(options: &Options, source_protocol: Protocol, root: &str) -> Result<()> {
    if source_protocol != Protocol::V2 {
        return Err(Error::InvalidOptions("the source's protocol must be set to v2"));
    }
    if options.no_markers && (options.renumber || options.directory_ttls) {
        return Err(Error::InvalidOptions("queues and the TTLs of directories need markers"));
    }
    let deepest_marker = format::marker_of(&format!("{root}{}", "/a".repeat(path::MAX_DEPTH)));
    if options.directory_ttls && Reason::for_directory(deepest_marker.as_bytes()).is_none() {
        return Err(Error::InvalidOptions(
            "for the TTLs of directories, the root of the copies may have at most 213 levels",
        ));
    }
    Ok(())
}
