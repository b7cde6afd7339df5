//! Gives the copy of a directory a TTL, another one or none, by moving its markers and plain files to another lease.
//!
//! Their records move in the same transaction, because the copies would otherwise count as changed. The old lease is left to
//! expire, since watchers may still ask it.

use super::contents::{Contents, Member, Origin};
use super::destination::unix_time_in;
use super::directory::Directory;
use super::error::Try;
use super::migration::Migration;
use super::path;
use super::record::{Record, TtlRecord};
use super::report::Finding;
use super::rewrite::Rewrite;
use crate::compat::keys::format::Reason;
use crate::compat::keys::tree_move::{self, MAX_MOVED_KEYS};
use crate::compat::txn::put;
use crate::v3::wire::messages::RequestOp;

/// The keys that go to a directory's new lease.
pub struct Move {
    members: Vec<Member>,
    reason: Reason,
    seconds: i64,
}

impl Move {
    /// The source's paths of the files whose own TTL does not fit into the new one.
    pub fn lost_ttls(&self) -> impl Iterator<Item = &str> {
        let files = self.members.iter().filter(|member| member.lease != 0 && !member.has_directory_lease());
        files.filter_map(|member| Some(member.untouched.as_ref()?.path.as_str()))
    }
}

pub enum Plan {
    Move(Move),
    Refused(Finding),
}

/// Whether the step that has succeeded was the last one.
#[derive(PartialEq, Eq)]
pub enum Progress {
    Done,
    Unfinished,
}

impl Migration<'_> {
    /// `created_index` is that of the source's directory.
    pub fn plan_move(&self, directory: &Directory, contents: Contents, created_index: u64, seconds: i64) -> Try<Plan> {
        let Some(reason) = Reason::for_directory(&directory.marker_key) else {
            return Ok(Plan::Refused(Finding::TooDeep));
        };
        // A longer TTL harms no key, whoever has written it.
        if directory.lease != 0 && seconds >= directory.times.granted_seconds {
            return Ok(Plan::Move(Move { members: sharing_lease(directory, contents), reason, seconds }));
        }
        for member in contents.members.values() {
            if let Some(objection) = self.objection(directory, &contents, member, created_index) {
                return Ok(Plan::Refused(objection));
            }
        }
        let is_plain = |member: &Member| member.lease == 0 || member.lease == directory.lease;
        let (mut members, files): (Vec<_>, Vec<_>) = contents.members.into_values().partition(is_plain);
        let times = self.destination.lease_times(files.iter().map(|file| file.lease));
        for (file, times) in files.into_iter().zip(times) {
            if !self.fits_into(times?.granted_seconds, seconds) {
                members.push(file);
            }
        }
        Ok(Plan::Move(Move { members, reason, seconds }))
    }

    /// Why the key must not expire sooner than it does now, if there is a reason.
    fn objection(
        &self,
        directory: &Directory,
        contents: &Contents,
        member: &Member,
        created_index: u64,
    ) -> Option<Finding> {
        if member.has_directory_lease() && member.lease != directory.lease {
            return Some(Finding::NestedTtl);
        }
        let Some(origin) = &member.untouched else { return Some(Finding::TtlLeftOut) };
        let may_expire = origin.record.may_share_lease || origin.record.lasts_until != 0;
        let has_parent = member.key == directory.marker_key
            || contents.members.contains_key(&self.layout.copy(path::parent(&origin.path)));
        if may_expire && has_parent && !self.is_kept(directory, origin, created_index) {
            return None;
        }
        Some(Finding::TtlLeftOut)
    }

    /// Whether its source has gone with a directory, so that a program may have switched to it: see `removals.rs`.
    fn is_kept(&self, directory: &Directory, origin: &Origin, created_index: u64) -> bool {
        // No listing of the directory has dealt with a hidden key, so only its age tells.
        let is_hidden = !path::is_listed_in(path::name_of(&directory.path), &origin.path);
        let is_old_file = !path::is_directory(&origin.path) && origin.record.modified_index < created_index;
        self.kept.contains(&origin.path) || (is_hidden && is_old_file)
    }

    /// Moves each tree to a new lease in one transaction, or leaves it. Returns a result for each, in their order.
    pub fn move_to_new_leases(&self, moves: &[(&Directory, &Move)]) -> Vec<Try<()>> {
        let started_at = unix_time_in(0);
        let grants = self.destination.grant(moves.iter().map(|(_, planned)| (planned.reason, planned.seconds)));
        let mut results: Vec<Try<()>> = grants.iter().map(|granted| granted.clone().map(drop)).collect();
        let mut rewrites = Vec::new();
        let mut sent = Vec::new();
        for (((directory, planned), granted), result) in moves.iter().zip(grants).zip(&mut results) {
            let Ok(granted) = granted else { continue };
            let lasts_until = started_at.saturating_add_signed(granted.seconds);
            let record = TtlRecord { lease: granted.id, lasts_until, ..directory.record };
            rewrites.push(whole_move(directory, &planned.members, record));
            sent.push((granted.id, result));
        }
        let mut unused = Vec::new();
        for ((lease, result), committed) in sent.into_iter().zip(self.commit_all(&rewrites)) {
            // Only a lease that has certainly got no key may be revoked.
            if committed.as_ref().is_err_and(|setback| setback.is_not_applied()) {
                unused.push(lease);
            }
            *result = committed;
        }
        self.destination.revoke(unused.into_iter());
        results
    }

    /// A tree that is too large for one transaction leaves its lease in parts, because all of it would otherwise expire. The
    /// last part has the marker.
    pub fn remove_ttl(&self, directory: &Directory) -> Try<Progress> {
        let members = sharing_lease(directory, self.read_contents(directory)?);
        let below = || members.iter().filter(|member| member.key != directory.marker_key);
        let mut limit = MAX_MOVED_KEYS;
        loop {
            let (rewrite, progress) = if below().count() <= limit {
                (whole_move(directory, &members, TtlRecord::default()), Progress::Done)
            } else {
                let operations = below().rev().take(limit).flat_map(|member| moves_of(member, 0)).collect();
                (Rewrite::of_tree(directory, operations), Progress::Unfinished)
            };
            match self.commit_rewrite(&rewrite) {
                Err(setback) if limit > 1 && setback.exceeded_limit().is_some() => limit /= 2,
                result => return result.map(|()| progress),
            }
        }
    }
}

fn sharing_lease(directory: &Directory, contents: Contents) -> Vec<Member> {
    contents.members.into_values().filter(|member| member.lease == directory.lease).collect()
}

fn whole_move(directory: &Directory, members: &[Member], record: TtlRecord) -> Rewrite {
    let mut operations: Vec<RequestOp> = members.iter().flat_map(|member| moves_of(member, record.lease)).collect();
    operations.push(record.write(directory.ttl_record_key.clone()));
    Rewrite::of_tree(directory, operations)
}

/// A file stays untouched only if its record gets the same revision.
fn moves_of(member: &Member, lease: i64) -> Vec<RequestOp> {
    let mut operations = vec![put(tree_move::to_lease(member.key.clone(), lease))];
    if let Some(origin) = &member.untouched
        && !member.is_marker()
    {
        operations.push(Record { may_share_lease: true, ..origin.record }.put(origin.record_key.clone()));
    }
    operations
}
