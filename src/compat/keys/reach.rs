//! Which flat keys the transaction of a write names, and what it concludes from them if its comparisons fail.
//!
//! etcd wants the permission for every key in a transaction, also in the branch that does not run. So a write begins with
//! its own key and the marker of its parent. It names more of its ancestors if that marker is missing, and less if it is
//! denied. Its transaction nests nothing, because old members do not check the permissions of nested operations and new ones do.
//!
//! | the transaction | what the next one names |
//! |---|---|
//! | finds the parent's marker missing | also that marker, and the one above it |
//! | finds a higher marker missing | the ancestors that a survey finds |
//! | finds another lease than it expected | the same, with that lease |
//! | finds a file where the tree has no place for one | that file and its parent's marker |
//! | is denied | only the file; if that is missing, what a survey finds readable; then a marker less each time |
//!
//! etcd counts all keys of a range, even for a limit of 1. So the range of an ancestor is read only if it has no marker.

use bytes::Bytes;

use super::ancestors::{Ancestors, Basis};
use super::call::KeysCall;
use super::conditions::no_directory;
use super::format::LAST_DIRECTORY_ID;
use super::inheritance::Inheritance;
use super::refused::StoreError;
use super::tree_key::TreeKey;
use crate::common::error;
use crate::compat::txn::{
    Responses, exists, has_lease, has_lease_above, is_missing, never, put, read_first, read_key, read_one,
    with_compared_reads,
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
    /// The same, and nothing is put that could inherit a lease.
    Delete,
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
    has_own_ttl: bool,
    /// None if the transaction compares no lease.
    inheritance: Option<Inheritance>,
    /// Whether the last transaction has expected the wrong lease.
    had_wrong_lease: bool,
    /// Whether a lookup has shown the lease of the file itself.
    knows_lease_of_file: bool,
}

impl Reach {
    pub fn new(call: KeysCall<'_>, goal: Goal, subject: Subject) -> Reach {
        Reach::of_key(call, call.tree_key, goal, subject)
    }

    fn of_key(call: KeysCall<'_>, key: &TreeKey, goal: Goal, subject: Subject) -> Reach {
        Reach {
            key: key.clone(),
            goal,
            subject,
            extent: Extent::FileAndDirectory,
            ancestors: Ancestors::with_marked_parent(key),
            due_survey: None,
            without_file: Basis::MarkedParent,
            has_own_ttl: call.lease != 0,
            inheritance: call.notes.inheritance.lock().take(),
            had_wrong_lease: false,
            knows_lease_of_file: false,
        }
    }

    /// For a set that only overwrites a file.
    pub fn expecting_file(call: KeysCall<'_>) -> Reach {
        Reach { extent: Extent::ExistingFile, ..Reach::new(call, Goal::Create, Subject::File) }
    }

    /// For a new key whose parent is known to lack its marker.
    pub fn above_parent(call: KeysCall<'_>, key: &TreeKey) -> Reach {
        let ancestors = Ancestors::with_unmarked_parent(key);
        Reach { ancestors, ..Reach::of_key(call, key, Goal::Create, Subject::File) }
    }

    /// Leaves what it has learnt of the directory to the next reach of the call.
    pub fn hand_over(self, call: KeysCall<'_>) {
        *call.notes.inheritance.lock() = self.inheritance;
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

    /// The lease for a key without a TTL of its own, or 0.
    pub fn inherited_lease(&self) -> i64 {
        self.inheritance.as_ref().map_or(0, Inheritance::lease)
    }

    /// For a transaction that has failed although its file exists and meets the caller's conditions. Returns whether
    /// there is another to try.
    pub fn adapt_to_file(&mut self) -> bool {
        if self.had_wrong_lease {
            return true;
        }
        if !self.may_create() || !self.has_directory() {
            return false;
        }
        // A v3 program has put it without its directories, or has put keys below it.
        self.extent = Extent::ExistingFile;
        self.ancestors = Ancestors::with_marked_parent(&self.key);
        // The same try again could lose for ever to a client that keeps putting and deleting the file.
        self.without_file = Basis::UnmarkedParent;
        true
    }

    /// With `Extent::ExistingFile` a create cannot succeed, but its lookup tells whether the file exists.
    pub fn may_create(&self) -> bool {
        self.goal == Goal::Create && self.extent != Extent::ExistingFile
    }

    /// The flat key whose lease tells whether the write is inside a directory with a TTL.
    fn lease_source(&self) -> Option<Bytes> {
        if self.goal == Goal::Delete {
            return None;
        }
        let directory = if self.may_create() { self.ancestors.nearest_marked() } else { self.ancestors.parent() };
        if let Some(directory) = directory {
            return Some(directory.directory());
        }
        // A user who may not see the parent must at least not take the file from the lease of its directory.
        let is_parent_hidden = self.ancestors.parent().is_none() && !self.has_directory();
        is_parent_hidden.then(|| self.key.file())
    }

    /// Comparisons that hold if the tree has a place for the key.
    pub fn conditions(&self) -> Vec<Compare> {
        let Ancestors { unmarked, possible_files, anchor, .. } = &self.ancestors;
        let mut conditions = Vec::new();
        if self.may_create() {
            if self.has_directory() {
                conditions.extend(no_directory(&self.key));
            }
            conditions.extend(anchor.iter().map(|anchor| exists(anchor.directory())));
            conditions.extend(possible_files.iter().map(|above| is_missing(above.file())));
            // A marker that another client has put meanwhile is put again, so that this is no race to lose.
            conditions.extend(unmarked.iter().map(|above| has_lease(above.directory(), 0)));
        } else if self.has_file() {
            conditions.push(exists(self.key.file()));
        } else {
            conditions.push(never(self.key.directory()));
        }
        conditions.extend(self.lease_condition());
        conditions
    }

    fn lease_condition(&self) -> Option<Compare> {
        let inheritance = self.inheritance.as_ref()?;
        if *inheritance.source() != self.key.file() || inheritance.lease() != 0 {
            return Some(inheritance.condition());
        }
        // Each write gives a file with a TTL another lease, so a busy neighbour could win an exact comparison for ever.
        if self.knows_lease_of_file {
            None
        } else if self.has_own_ttl {
            Some(has_lease_above(self.key.file(), LAST_DIRECTORY_ID))
        } else {
            Some(inheritance.condition())
        }
    }

    /// The puts of the missing markers.
    pub fn markers(&self) -> Vec<RequestOp> {
        if !self.may_create() {
            return Vec::new();
        }
        let permitted = self.ancestors.unmarked.iter().take(self.ancestors.marker_count);
        permitted.rev().map(|above| put(marker(above, self.inherited_lease()))).collect()
    }

    /// The reads for the failure branch. etcd 3.7 leaves out the lease of a key if it leaves out the value.
    pub fn lookup(&self) -> Vec<RequestOp> {
        let Ancestors { unmarked, possible_files, anchor, .. } = &self.ancestors;
        let mut reads = Vec::new();
        if let Some(inheritance) = &self.inheritance {
            reads.push(read_one(inheritance.source().clone()));
        }
        if self.has_file() {
            reads.push(if self.goal == Goal::Create { read_key(self.key.file()) } else { read_one(self.key.file()) });
        }
        if self.has_directory() {
            if self.goal != Goal::Create {
                reads.push(read_first(self.key.directory(), self.key.end()));
            }
            reads.push(read_one(self.key.directory()));
        }
        if self.extent != Extent::ExistingFile {
            reads.extend(possible_files.iter().map(|above| read_key(above.file())));
            reads.extend(unmarked.iter().map(|above| self.read_unmarked(above)));
            reads.extend(anchor.iter().map(|anchor| read_key(anchor.directory())));
        }
        reads
    }

    fn read_unmarked(&self, directory: &TreeKey) -> RequestOp {
        match self.goal {
            Goal::Create => read_one(directory.directory()),
            Goal::Change | Goal::Delete => read_first(directory.directory(), directory.end()),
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
            if self.may_create() && !self.ancestors.unmarked.is_empty() {
                // An older server would ignore the lease of a marker that it puts again.
                call.require_current_server().await?;
            }
            let source = self.lease_source();
            if source.as_ref() != self.inheritance.as_ref().map(Inheritance::source) {
                self.inheritance = source.map(Inheritance::new);
            }
            let request = with_compared_reads(build(self));
            let result = match &mut self.inheritance {
                Some(inheritance) => inheritance.send(call, request).await,
                None => call.send_txn(&request).await,
            };
            match result {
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
            (Basis::MarkedParent, _) => {
                self.extent = Extent::ExistingFile;
                self.ancestors = Ancestors::default();
                self.without_file = Basis::Survey;
            }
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
        } else if self.goal != Goal::Create && ancestors.unmarked.pop().is_some() {
            ancestors.anchor = None;
            ancestors.root = None;
        } else if self.extent == Extent::FileAndDirectory && self.subject == Subject::File {
            self.extent = Extent::OnlyFile;
        } else {
            return false;
        }
        true
    }

    /// Reads the responses to `lookup`. Returns None if the reach has changed, and the transaction is to be sent again.
    pub fn examine(&mut self, responses: &mut Responses) -> error::Result<Option<Found>> {
        self.had_wrong_lease = false;
        if let Some(inheritance) = &mut self.inheritance {
            self.had_wrong_lease = inheritance.learn(responses.read_one()?.as_ref());
            if *inheritance.source() == self.key.file() && !self.knows_lease_of_file {
                self.knows_lease_of_file = true;
                self.had_wrong_lease = true;
            }
        }
        if self.has_file()
            && let Some(file) = responses.read_one()?
        {
            return Ok(Some(Found::File(file)));
        }
        if self.extent == Extent::ExistingFile {
            self.widen();
            return Ok(None);
        }
        if self.has_directory() {
            let first = if self.goal == Goal::Create { None } else { responses.read_one()? };
            if let Some(marker_or_first) = responses.read_one()?.or(first) {
                return Ok(Some(Found::Directory(marker_or_first)));
            }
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
                Some(_) if self.goal != Goal::Create => {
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
        if self.goal == Goal::Create && self.had_wrong_lease {
            return Ok(None);
        }
        if self.goal == Goal::Create && self.has_directory() {
            // The only comparison left is that of the key's range, so it is a directory without a marker.
            return Ok(Some(Found::Directory(KeyValue::default())));
        }
        Ok(Some(Found::Nothing(StoreError::not_found(highest_missing))))
    }
}

pub fn marker(directory: &TreeKey, lease: i64) -> PutRequest {
    PutRequest { key: directory.directory(), lease, ..Default::default() }
}

/// The marker of a directory, or a stand-in with the revisions of its first key.
pub fn as_marker(directory: &TreeKey, first: KeyValue) -> KeyValue {
    let key = directory.directory();
    let lease = if first.key == key { first.lease } else { 0 };
    KeyValue { key, lease, ..first }
}
