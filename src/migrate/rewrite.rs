//! Guarded writes on the keys and records of one directory. Those of many directories share a request, and each of them
//! passes or fails by itself.

use bytes::Bytes;

use super::destination::DIRECTORIES_PER_REQUEST;
use super::directory::Directory;
use super::error::{Setback, Try};
use super::migration::Migration;
use super::record::TtlRecord;
use crate::common::error::Outcome;
use crate::compat::keys::{format, tree_move};
use crate::compat::txn::{Responses, nested, rights_for};
use crate::v3::refusal_code::RefusalCode;
use crate::v3::wire::messages::{RequestOp, TxnRequest};

/// A rewrite with more operations has a request of its own.
const MAX_SHARED_OPERATIONS: usize = 64;

pub struct Rewrite {
    marker: Bytes,
    guarded: TxnRequest,
    operation_count: usize,
}

impl Rewrite {
    /// It holds only if none of the directory's keys and records has been put since it was read.
    pub fn of_tree(directory: &Directory, operations: Vec<RequestOp>) -> Rewrite {
        let marker = directory.marker_key.clone();
        let operation_count = operations.len();
        let mut compare = directory.conditions();
        compare.push(tree_move::is_unchanged(directory.records.clone(), directory.revision));
        let guarded = tree_move::transaction(marker.clone(), directory.revision, compare, operations);
        Rewrite { marker, guarded, operation_count }
    }

    /// It holds whatever has become of the keys inside.
    pub fn of_ttl_record(directory: &Directory, record: TtlRecord) -> Rewrite {
        let success = vec![record.write(directory.ttl_record_key.clone())];
        let guarded = TxnRequest { compare: directory.conditions(), success, failure: Vec::new() };
        Rewrite { marker: directory.marker_key.clone(), guarded, operation_count: 1 }
    }

    fn is_small(&self) -> bool {
        self.operation_count <= MAX_SHARED_OPERATIONS
    }
}

impl Migration<'_> {
    pub fn commit_rewrite(&self, rewrite: &Rewrite) -> Try<()> {
        match self.send_rewrites(std::slice::from_ref(rewrite)) {
            Ok(results) => results.into_iter().collect(),
            // No comparison sees a delete, but a put that keeps the value fails for a missing key.
            Err(setback) if setback.is(RefusalCode::KeyMissing) => Err(Setback::Changed),
            Err(setback) => Err(setback),
        }
    }

    /// Returns a result for each, in their order. No directory may be inside another.
    pub fn commit_all(&self, rewrites: &[Rewrite]) -> Vec<Try<()>> {
        let runs = rewrites.chunk_by(|left, right| left.is_small() && right.is_small());
        runs.flat_map(|run| run.chunks(DIRECTORIES_PER_REQUEST)).flat_map(|group| self.commit_group(group)).collect()
    }

    fn commit_group(&self, group: &[Rewrite]) -> Vec<Try<()>> {
        if let [rewrite] = group {
            return vec![self.commit_rewrite(rewrite)];
        }
        match self.send_rewrites(group) {
            Ok(results) => results,
            Err(setback) if may_concern_only_some(&setback) => {
                let halves = group.chunks(group.len().div_ceil(2));
                halves.flat_map(|half| self.commit_group(half)).collect()
            }
            Err(setback) => vec![Err(setback); group.len()],
        }
    }

    fn send_rewrites(&self, group: &[Rewrite]) -> Try<Vec<Try<()>>> {
        let mut envelope = TxnRequest { failure: vec![self.layout.rights_for_records()?], ..Default::default() };
        for rewrite in group {
            envelope.success.push(nested(rewrite.guarded.clone()));
            envelope.failure.push(rights_for(rewrite.marker.clone(), format::end_of(&rewrite.marker)));
        }
        let mut responses = Responses::new(self.destination.write(envelope)?);
        let mut results = Vec::new();
        for _ in group {
            // A response that makes no sense must not pass for proof that the new leases have no keys.
            let response = responses.innermost().map_err(|error| error.with_outcome(Outcome::MaybeApplied))?;
            results.push(if response.succeeded { Ok(()) } else { Err(Setback::Changed) });
        }
        Ok(results)
    }
}

fn may_concern_only_some(setback: &Setback) -> bool {
    let is_about_one = setback.is(RefusalCode::KeyMissing) || setback.is(RefusalCode::LeaseNotFound);
    setback.is_not_applied() && (is_about_one || setback.exceeded_limit().is_some())
}
