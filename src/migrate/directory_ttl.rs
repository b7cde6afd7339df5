//! Decides which TTL the copy of a directory gets, and brings many of them into line together.
//!
//! The marker is copied like any other and then gets its lease, which the keys below inherit. Where v3 cannot do what v2
//! does, the copy lasts longer than the source, and never less long.
//!
//! A *round* reads all directories, chooses an action for each, and takes those of one kind together. Only the directories
//! that have met a setback or a refusal go into the next round.

use super::directory::Directory;
use super::entry::Entry;
use super::error::{Result, Setback, Side, Try};
use super::lapse::has_lapsed;
use super::migration::Migration;
use super::report::Finding;
use super::rewrite::Rewrite;
use super::ttl_move::{Plan, Progress};
use crate::compat::keys::tree_move::MAX_MOVED_KEYS;

/// The source rounds what is left up, and the destination rounds it down.
const ROUNDING_SECONDS: i64 = 3;

/// Programs that write over v3 this often have switched.
const MAX_LOST_TRIES: u32 = 32;

struct Job<'e> {
    entry: &'e Entry,
    /// Why the last round could not move the directory to a new lease.
    refusal: Option<Finding>,
    lost_tries: u32,
    /// What the action of this round amounts to, if it succeeds.
    outcome: Outcome,
}

#[derive(Clone, Copy, Default)]
struct Outcome {
    finding: Option<Finding>,
    /// Set if the copy has a TTL that follows the source.
    carried_seconds: Option<i64>,
}

enum Action {
    Nothing,
    SaveRecord,
    Renew,
    Move { seconds: i64 },
    RemoveTtl,
}

type Results<'e> = Vec<(Job<'e>, Try<Progress>)>;

impl Migration<'_> {
    /// Brings the TTLs of the copies into line with the entries, whose markers have been applied. None of them is inside
    /// another.
    pub fn carry_ttls(&mut self, entries: &[Entry]) -> Result<()> {
        self.expiring.extend(entries.iter().map(|entry| entry.path.clone()));
        let new_job = |entry| Job { entry, refusal: None, lost_tries: 0, outcome: Outcome::default() };
        let mut jobs: Vec<Job<'_>> = entries.iter().map(new_job).collect();
        let mut failures = 0;
        while !jobs.is_empty() {
            let mut failure = None;
            for (mut job, result) in self.run_round(std::mem::take(&mut jobs))? {
                match result {
                    Ok(Progress::Done) => self.conclude(job.entry, job.outcome),
                    Ok(Progress::Unfinished) => jobs.push(job),
                    Err(Setback::Changed) if job.lost_tries + 1 == MAX_LOST_TRIES => self.postpone(job.entry),
                    Err(Setback::Changed) => {
                        job.lost_tries += 1;
                        job.refusal = None;
                        jobs.push(job);
                    }
                    Err(setback) => {
                        failure.get_or_insert(setback);
                        jobs.push(job);
                    }
                }
            }
            if let Some(setback) = failure {
                self.recover(Side::Destination, setback, &mut failures)?;
            }
        }
        Ok(())
    }

    fn conclude(&mut self, entry: &Entry, outcome: Outcome) {
        match outcome.carried_seconds {
            Some(seconds) => self.carried.insert(entry.path.clone(), seconds),
            None => self.carried.remove(&entry.path),
        };
        if let Some(finding) = outcome.finding {
            self.report.found(finding, &entry.path);
        }
    }

    /// The copy may have less time left than the source, so it is renewed, and a follower tries again at once.
    fn postpone(&mut self, entry: &Entry) {
        let mut outcome = Outcome { finding: Some(Finding::Busy), carried_seconds: None };
        let renewed_seconds = self.renew_own_lease(&entry.path);
        if self.options.follows() {
            outcome.carried_seconds = renewed_seconds;
            self.rereads.schedule_at_once(&entry.path);
        }
        self.conclude(entry, outcome);
    }

    fn renew_own_lease(&self, path: &str) -> Option<i64> {
        let directories = self.read_directories([path].into_iter()).ok()?;
        let directory = self.with_lease_times(directories).pop()?.ok()?;
        if directory.lease == 0 || directory.has_foreign_ttl() {
            return None;
        }
        self.renew_directories(&[&directory]).pop()?.ok()?;
        Some(directory.times.granted_seconds)
    }

    fn run_round<'e>(&mut self, jobs: Vec<Job<'e>>) -> Result<Results<'e>> {
        let paths = jobs.iter().map(|job| job.entry.path.as_str());
        let directories = self.persist(Side::Destination, |migration| migration.read_directories(paths.clone()))?;
        let mut results = Results::new();
        let mut saves = Vec::new();
        let mut renewals = Vec::new();
        let mut moves = Vec::new();
        for (mut job, directory) in jobs.into_iter().zip(self.with_lease_times(directories)) {
            let mut directory = match directory {
                Ok(directory) => directory,
                Err(setback) => {
                    results.push((job, Err(setback)));
                    continue;
                }
            };
            job.outcome = Outcome::default();
            match self.choose_action(&mut job, &mut directory) {
                Action::Nothing => results.push((job, Ok(Progress::Done))),
                Action::SaveRecord => saves.push((job, directory)),
                Action::Renew => renewals.push((job, directory)),
                Action::Move { seconds } => moves.push((job, directory, seconds)),
                Action::RemoveTtl => results.push((job, self.remove_ttl(&directory))),
            }
        }

        let renewed = self.renew_directories(&Vec::from_iter(renewals.iter().map(|(_, directory)| directory)));
        let records = saves.iter().map(|(_, directory)| Rewrite::of_ttl_record(directory, directory.record));
        let saved = self.commit_all(&Vec::from_iter(records));
        for ((job, _), result) in renewals.into_iter().chain(saves).zip(renewed.into_iter().chain(saved)) {
            results.push((job, result.map(|()| Progress::Done)));
        }
        self.move_all(moves, &mut results)?;
        Ok(results)
    }

    /// A dry run only looks for what would stand in the way.
    fn move_all<'e>(&mut self, moves: Vec<(Job<'e>, Directory, i64)>, results: &mut Results<'e>) -> Result<()> {
        let directories = Vec::from_iter(moves.iter().map(|(_, directory, _)| directory));
        let all_contents = self.persist(Side::Destination, |migration| migration.read_all_contents(&directories))?;
        let mut planned = Vec::new();
        for ((job, directory, seconds), contents) in moves.into_iter().zip(all_contents) {
            match self.plan_move(&directory, contents, job.entry.created_index, seconds) {
                Ok(Plan::Move(plan)) => planned.push((job, directory, plan)),
                Ok(Plan::Refused(refusal)) => results.push(refused(job, refusal)),
                Err(setback) => results.push((job, Err(setback))),
            }
        }
        let moved = if self.options.is_dry_run() {
            vec![Ok(()); planned.len()]
        } else {
            self.move_to_new_leases(&Vec::from_iter(planned.iter().map(|(_, directory, plan)| (directory, plan))))
        };
        for ((job, _, plan), result) in planned.into_iter().zip(moved) {
            match result {
                Ok(()) => {
                    for path in plan.lost_ttls() {
                        self.report.found(Finding::LongerTtl, path);
                    }
                    results.push((job, Ok(Progress::Done)));
                }
                Err(setback) if setback.exceeded_limit().is_some() => results.push(refused(job, Finding::TooManyKeys)),
                Err(setback) => results.push((job, Err(setback))),
            }
        }
        Ok(())
    }

    /// Sets the job's outcome, and the record that the action is to write.
    fn choose_action(&self, job: &mut Job<'_>, directory: &mut Directory) -> Action {
        let entry = job.entry;
        if directory.marker.is_none() && !self.options.is_dry_run() {
            return settle_missing_copy(job, directory);
        }
        if self.belongs_to_others(directory) {
            job.outcome.finding = Some(Finding::Newer);
            return Action::Nothing;
        }
        if entry.expiration == 0 {
            return self.drop_ttl(job, directory);
        }
        if directory.inherits_lease() || (self.options.is_dry_run() && self.carried_above(&entry.path).is_some()) {
            job.outcome.finding = Some(Finding::NestedTtl);
            return Action::Nothing;
        }
        // The keys API could not give such a directory another TTL, so its program could not keep it alive.
        if entry.key_count.max(directory.key_count) > MAX_MOVED_KEYS {
            job.outcome.finding = Some(Finding::TooManyKeys);
            return self.drop_ttl(job, directory);
        }
        self.set_ttl(job, directory)
    }

    /// Force takes over a TTL of the keys API, but not the lease of a v3 program.
    fn belongs_to_others(&self, directory: &Directory) -> bool {
        directory.has_foreign_ttl() && (!self.source_wins || directory.own_lease() != directory.lease)
    }

    fn set_ttl(&self, job: &mut Job<'_>, directory: &mut Directory) -> Action {
        let entry = job.entry;
        let seconds = self.lease_seconds(entry);
        let times = directory.times;
        let has_lease = directory.lease != 0;
        let has_changed = entry.expiration != directory.record.expiration || directory.has_foreign_ttl();
        if has_lease && !has_changed && times.seconds_left + ROUNDING_SECONDS >= seconds {
            job.outcome.carried_seconds = Some(times.granted_seconds);
            return Action::Nothing;
        }
        let is_long_enough = has_lease && times.granted_seconds >= seconds;
        let must_move = !is_long_enough || (has_changed && is_too_long(directory, entry, seconds));
        directory.record.lease = directory.lease;
        directory.record.expiration = entry.expiration;
        if must_move {
            if job.refusal.is_none() {
                job.outcome.carried_seconds = Some(seconds);
                return Action::Move { seconds };
            }
            job.outcome.finding = job.refusal;
        }
        if !is_long_enough {
            return self.drop_ttl(job, directory);
        }
        job.outcome.carried_seconds = Some(times.granted_seconds);
        if self.options.is_dry_run() {
            Action::Nothing
        } else if times.seconds_left < seconds {
            Action::Renew
        } else {
            Action::SaveRecord
        }
    }

    fn drop_ttl(&self, job: &mut Job<'_>, directory: &Directory) -> Action {
        if directory.lease == 0 {
            return Action::Nothing;
        }
        if self.options.is_dry_run() {
            // The keys inside still see the lease that would be gone, and must not be refused for it.
            job.outcome.carried_seconds = Some(i64::MAX);
            return Action::Nothing;
        }
        Action::RemoveTtl
    }
}

fn refused(job: Job<'_>, refusal: Finding) -> (Job<'_>, Try<Progress>) {
    (Job { refusal: Some(refusal), ..job }, Ok(Progress::Unfinished))
}

fn settle_missing_copy(job: &mut Job<'_>, directory: &mut Directory) -> Action {
    // It has expired a moment ago. Only the record as it is shows that to the next pass.
    if has_lapsed(directory, job.entry) {
        job.outcome.finding = Some(Finding::ExpiredEarly);
        return Action::Nothing;
    }
    if directory.record.lease == 0 || directory.record.expiration == job.entry.expiration {
        return Action::Nothing;
    }
    // It has been deleted over v3. Unless a refresh before that is recorded, the delete would later look like an expiry.
    directory.record.expiration = job.entry.expiration;
    Action::SaveRecord
}

/// v2 shows the full TTL only in an event, and otherwise what is left. A renewal in place spares watchers an event for each
/// key, so a refreshed directory keeps a lease that is up to twice as long as it needs.
fn is_too_long(directory: &Directory, entry: &Entry, seconds: i64) -> bool {
    let granted_seconds = directory.times.granted_seconds;
    if granted_seconds <= seconds || directory.was_renewed_by_others() {
        return false;
    }
    entry.full_ttl.is_some() || entry.expiration < directory.record.expiration || granted_seconds > 2 * seconds
}
