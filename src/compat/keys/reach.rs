//! Which flat keys the transaction of a write names, and what it concludes from them if its comparisons fail.
//!
//! etcd wants the permission for every key in a transaction, also in the branch that does not run. So a write begins with
//! its own key and the marker of its parent. It names more of its ancestors if that marker is missing, and less if it is
//! denied. Nothing here is nested, because old members do not check the permissions of nested operations and new ones do.
//!
//! etcd counts all keys of a range, even for a limit of 1. So the range of an ancestor is read only if it has no marker.

use super::ancestors::{Ancestors, Basis};
use super::call::KeysCall;
use super::conditions::no_directory;
use super::refused::StoreError;
use super::tree_key::TreeKey;
use crate::common::error;
use crate::compat::txn::{
    Responses, exists, has_no_lease, is_missing, put, read_first, read_key, read_one, with_compared_reads,
};
use crate::net::grpc::status::Code;
use crate::v3::endpoint_attempt::{AttemptError, Result};
use crate::v3::wire::messages::{Compare, KeyValue, PutRequest, RequestOp, ResponseHeader, TxnRequest, TxnResponse};

/// What a write has found at its key.
pub enum Found {
    File(KeyValue),
    /// Holds its marker, or else its first key. A write that creates needs neither, and may get an empty one.
    Directory(KeyValue),
    /// The key is missing, or one of its ancestors is a file.
    Nothing(StoreError),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Goal {
    /// The write makes its key and the directories above, if they are missing.
    Create,
    /// The key has to exist, so the write climbs only to name its error.
    Change,
}

/// What the call is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Subject {
    File,
    /// v2's pattern `/dir/*` permits a call on the directory itself only if the key ends with a slash.
    Directory {
        has_final_slash: bool,
    },
}

impl Subject {
    pub fn of(call: KeysCall<'_>, is_directory: bool) -> Subject {
        if is_directory { Subject::Directory { has_final_slash: call.has_final_slash() } } else { Subject::File }
    }
}

/// What a transaction names of the key itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Extent {
    FileAndDirectory,
    /// The key as a file that exists. That can be written whatever is above and below it.
    ExistingFile,
    /// The key as a file, for a user who may not see whether it is a directory.
    OnlyFile,
    /// The key as a directory, for a user who may not see whether it is a file.
    OnlyDirectory,
}

pub struct Reach {
    /// For an in-order create, any key in its directory.
    key: TreeKey,
    goal: Goal,
    subject: Subject,
    extent: Extent,
    ancestors: Ancestors,
    /// Set if the next transaction needs a survey of the ancestors, to the number of levels whose markers were missing.
    due_survey: Option<usize>,
    /// Where it goes on if `Extent::ExistingFile` finds none.
    without_file: Basis,
}

impl Reach {
    pub fn new(key: &TreeKey, goal: Goal, subject: Subject) -> Reach {
        Reach {
            key: key.clone(),
            goal,
            subject,
            extent: Extent::FileAndDirectory,
            ancestors: Ancestors::with_marked_parent(key),
            due_survey: None,
            without_file: Basis::MarkedParent,
        }
    }

    /// For a set that will probably overwrite a file, which costs etcd less to check.
    pub fn expecting_file(key: &TreeKey) -> Reach {
        let mut reach = Reach::new(key, Goal::Create, Subject::File);
        reach.keep_to_file(Basis::MarkedParent);
        reach
    }

    /// For a new key whose parent is known to lack its marker.
    pub fn above_parent(key: &TreeKey) -> Reach {
        Reach { ancestors: Ancestors::with_unmarked_parent(key), ..Reach::new(key, Goal::Create, Subject::File) }
    }

    /// For another name in the same directory.
    pub fn rename(&mut self, key: TreeKey) {
        self.key = key;
    }

    pub fn has_file(&self) -> bool {
        self.extent != Extent::OnlyDirectory
    }

    pub fn has_directory(&self) -> bool {
        !matches!(self.extent, Extent::ExistingFile | Extent::OnlyFile)
    }

    pub fn narrow_to_file(&mut self) {
        // The same try again could lose for ever to a client that keeps putting and deleting the file.
        self.keep_to_file(Basis::UnmarkedParent);
    }

    fn keep_to_file(&mut self, without_file: Basis) {
        self.extent = Extent::ExistingFile;
        self.ancestors = Ancestors::default();
        self.without_file = without_file;
    }

    /// Comparisons that hold if the tree has a place for the key.
    pub fn conditions(&self) -> Vec<Compare> {
        // A create cannot succeed with this comparison, but its lookup tells whether the file exists.
        if self.goal == Goal::Change || self.extent == Extent::ExistingFile {
            return vec![exists(self.key.file())];
        }
        let Ancestors { unmarked, possible_files, anchor, .. } = &self.ancestors;
        let mut conditions = Vec::new();
        if self.has_directory() {
            conditions.extend(no_directory(&self.key));
        }
        conditions.extend(anchor.iter().map(|anchor| exists(anchor.directory())));
        conditions.extend(possible_files.iter().map(|above| is_missing(above.file())));
        // A marker that another client has put meanwhile is put again, so that this is no race to lose.
        conditions.extend(unmarked.iter().map(|above| has_no_lease(above.directory())));
        conditions
    }

    /// The puts of the missing markers.
    pub fn markers(&self) -> Vec<RequestOp> {
        if self.goal == Goal::Change {
            return Vec::new();
        }
        let permitted = self.ancestors.unmarked.iter().take(self.ancestors.marker_count);
        permitted.rev().map(|above| put(marker(above))).collect()
    }

    /// The reads for the failure branch.
    pub fn lookup(&self) -> Vec<RequestOp> {
        let Ancestors { unmarked, possible_files, anchor, .. } = &self.ancestors;
        let mut reads = Vec::new();
        if self.has_file() {
            reads.push(if self.goal == Goal::Create { read_key(self.key.file()) } else { read_one(self.key.file()) });
        }
        if self.has_directory() {
            reads.push(self.read_directory(&self.key));
        }
        reads.extend(possible_files.iter().map(|above| read_key(above.file())));
        reads.extend(unmarked.iter().map(|above| self.read_directory(above)));
        reads.extend(anchor.iter().map(|anchor| read_key(anchor.directory())));
        reads
    }

    fn read_directory(&self, directory: &TreeKey) -> RequestOp {
        match self.goal {
            // etcd 3.7 leaves out the lease if it leaves out the value.
            Goal::Create => read_one(directory.directory()),
            Goal::Change => read_first(directory.directory(), directory.end()),
        }
    }

    /// Sends the transaction that `build` makes for this reach, and builds it again with less as long as it is denied.
    pub async fn send(
        &mut self,
        call: KeysCall<'_>,
        build: impl Fn(&Reach) -> TxnRequest,
    ) -> Result<(ResponseHeader, TxnResponse)> {
        loop {
            if let Some(lost_levels) = self.due_survey.take() {
                self.ancestors = Box::pin(Ancestors::survey(call, &self.key, lost_levels)).await?;
            }
            match call.send_txn(&with_compared_reads(build(self))).await {
                Err(AttemptError::Refused(refusal)) if refusal.code == Code::PERMISSION_DENIED => {
                    if !self.retreat() {
                        return Err(AttemptError::Refused(refusal));
                    }
                }
                result => return result,
            }
        }
    }

    /// Returns false if there is nothing left to do without.
    fn retreat(&mut self) -> bool {
        match (self.ancestors.basis, self.subject) {
            (Basis::MarkedParent, _) => self.keep_to_file(Basis::Survey),
            (Basis::UnmarkedParent, _) => self.due_survey = Some(0),
            (Basis::Unseen, Subject::Directory { has_final_slash: true }) => {
                self.extent = Extent::OnlyDirectory;
                self.due_survey = Some(0);
            }
            (Basis::Unseen, _) => return false,
            (Basis::Survey, _) => return self.retreat_after_survey(),
        }
        true
    }

    /// The survey has shown what the user may read of single keys, but not of ranges, and not what it may write.
    fn retreat_after_survey(&mut self) -> bool {
        let ancestors = &mut self.ancestors;
        if self.goal == Goal::Create && ancestors.marker_count > 0 {
            ancestors.marker_count -= 1;
        } else if self.goal == Goal::Change && ancestors.unmarked.pop().is_some() {
            ancestors.anchor = None;
        } else if self.extent == Extent::FileAndDirectory && self.subject == Subject::File {
            self.extent = Extent::OnlyFile;
        } else {
            return false;
        }
        true
    }

    /// Reads the responses to `lookup`. Returns None if the reach has changed, and the transaction is to be sent again.
    pub fn examine(&mut self, responses: &mut Responses) -> error::Result<Option<Found>> {
        if self.has_file()
            && let Some(file) = responses.read_one()?
        {
            return Ok(Some(Found::File(file)));
        }
        if self.extent == Extent::ExistingFile {
            self.widen();
            return Ok(None);
        }
        if self.has_directory()
            && let Some(first) = responses.read_one()?
        {
            return Ok(Some(Found::Directory(first)));
        }
        self.examine_ancestors(responses)
    }

    fn widen(&mut self) {
        self.extent = Extent::FileAndDirectory;
        match self.without_file {
            Basis::MarkedParent => self.ancestors = Ancestors::with_marked_parent(&self.key),
            Basis::UnmarkedParent => self.ancestors = Ancestors::with_unmarked_parent(&self.key),
            Basis::Survey | Basis::Unseen => self.due_survey = Some(0),
        }
    }

    fn examine_ancestors(&mut self, responses: &mut Responses) -> error::Result<Option<Found>> {
        for above in &self.ancestors.possible_files {
            if responses.read_one()?.is_some() {
                return Ok(Some(Found::Nothing(StoreError::not_a_directory(above))));
            }
        }
        let mut highest_missing = &self.key;
        for (level, above) in self.ancestors.unmarked.iter().enumerate() {
            match responses.read_one()? {
                Some(_) if self.goal == Goal::Change => {
                    return Ok(Some(Found::Nothing(StoreError::not_found(highest_missing))));
                }
                Some(marker) if marker.lease != 0 => {
                    self.ancestors.anchor_at(level);
                    return Ok(None);
                }
                _ => highest_missing = above,
            }
        }
        if self.ancestors.anchor.is_some() && responses.read_one()?.is_none() {
            match self.ancestors.basis {
                Basis::MarkedParent => self.ancestors = Ancestors::with_unmarked_parent(&self.key),
                _ => self.due_survey = Some(self.ancestors.unmarked.len() + 1),
            }
            return Ok(None);
        }
        if self.goal == Goal::Create && self.has_directory() {
            // The only comparison left is that of the key's range, so it is a directory without a marker.
            return Ok(Some(Found::Directory(KeyValue::default())));
        }
        Ok(Some(Found::Nothing(StoreError::not_found(highest_missing))))
    }
}

pub fn marker(directory: &TreeKey) -> PutRequest {
    PutRequest { key: directory.directory(), ..Default::default() }
}

/// The marker of a directory, or a stand-in with the revisions of its first key.
pub fn as_marker(directory: &TreeKey, first: KeyValue) -> KeyValue {
    let key = directory.directory();
    let lease = if first.key == key { first.lease } else { 0 };
    KeyValue { key, lease, ..first }
}
