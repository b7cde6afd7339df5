//! Which flat keys the transaction of a write names, and what it concludes from them if its comparisons fail.
//!
//! etcd wants the permission for every key in a transaction, also in the branch that does not run. So a write begins with
//! its own key and the marker of its parent. It climbs one directory for each marker that is missing, and names less if it
//! is denied. Nothing here is nested, because old members do not check the permissions of nested operations and new ones do.
//!
//! etcd counts all keys of a range, even for a limit of 1. So the range of an ancestor is read only if it has no marker.

use super::call::KeysCall;
use super::conditions::no_directory;
use super::refused::StoreError;
use super::tree_key::TreeKey;
use crate::common::error;
use crate::compat::txn::{
    Responses, exists, has_no_lease, is_missing, put, read_first, read_key, read_one, with_compared_reads,
};
use crate::net::grpc::status::{Code, Refusal};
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

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Extent {
    /// The key, this many directories above it that lack their markers, and the marker of the next one, the *anchor*.
    Anchored(usize),
    /// The same for a user whose rights end with the highest of those directories.
    Unanchored(usize),
    /// The key as a file that exists. That can be written whatever is above and below it.
    ExistingFile,
    /// The key as a file, for a user who may not see whether it is a directory.
    OnlyFile,
    /// The key as a directory, for a user who may not see whether it is a file.
    OnlyDirectory,
}

pub struct Reach {
    goal: Goal,
    extent: Extent,
    subject: Subject,
    /// Where it goes on if `Extent::ExistingFile` finds none.
    without_file: Extent,
}

impl Reach {
    pub fn new(goal: Goal, subject: Subject) -> Reach {
        Reach { goal, extent: Extent::Anchored(0), subject, without_file: Extent::Anchored(0) }
    }

    /// For a set that will probably overwrite a file, which costs etcd less to check.
    pub fn expecting_file() -> Reach {
        Reach { extent: Extent::ExistingFile, ..Reach::new(Goal::Create, Subject::File) }
    }

    /// For a new key whose parent is known to lack its marker.
    pub fn above_parent() -> Reach {
        Reach { extent: Extent::Anchored(1), ..Reach::new(Goal::Create, Subject::File) }
    }

    pub fn has_file(&self) -> bool {
        self.extent != Extent::OnlyDirectory
    }

    pub fn has_directory(&self) -> bool {
        !matches!(self.extent, Extent::ExistingFile | Extent::OnlyFile)
    }

    pub fn narrow_to_file(&mut self) {
        self.extent = Extent::ExistingFile;
        // The same try again could lose for ever to a client that keeps putting and deleting the file.
        self.without_file = Extent::Anchored(1);
    }

    /// The ancestors that are taken to lack their markers, from the parent upwards.
    fn unmarked(&self, key: &TreeKey) -> Vec<TreeKey> {
        match self.extent {
            Extent::Anchored(count @ 1..) | Extent::Unanchored(count) => key.ancestors().rev().take(count).collect(),
            _ => Vec::new(),
        }
    }

    /// The ancestors whose names must not be those of files.
    fn possible_files(&self, key: &TreeKey) -> Vec<TreeKey> {
        let mut ancestors = self.unmarked(key);
        if let Extent::Unanchored(_) = self.extent {
            ancestors.pop();
        }
        ancestors
    }

    /// The root is no anchor, because it exists without a marker.
    fn anchor(&self, key: &TreeKey) -> Option<TreeKey> {
        let Extent::Anchored(count) = self.extent else { return None };
        key.ancestors().nth_back(count)
    }

    /// Comparisons that hold if the tree has a place for the key.
    pub fn conditions(&self, key: &TreeKey) -> Vec<Compare> {
        // A create cannot succeed with this comparison, but its lookup tells whether the file exists.
        if self.goal == Goal::Change || self.extent == Extent::ExistingFile {
            return vec![exists(key.file())];
        }
        if self.extent == Extent::OnlyFile {
            return Vec::new();
        }
        let mut conditions = Vec::from(no_directory(key));
        conditions.extend(self.anchor(key).map(|anchor| exists(anchor.directory())));
        conditions.extend(self.possible_files(key).iter().map(|above| is_missing(above.file())));
        // A marker that another client has put meanwhile is put again, so that this is no race to lose.
        conditions.extend(self.unmarked(key).iter().map(|above| has_no_lease(above.directory())));
        conditions
    }

    /// The puts of the missing markers.
    pub fn markers(&self, key: &TreeKey) -> Vec<RequestOp> {
        match self.goal {
            Goal::Create => self.unmarked(key).iter().rev().map(|above| put(marker(above))).collect(),
            Goal::Change => Vec::new(),
        }
    }

    /// The reads for the failure branch.
    pub fn lookup(&self, key: &TreeKey) -> Vec<RequestOp> {
        let mut reads = Vec::new();
        if self.has_file() {
            reads.push(if self.goal == Goal::Create { read_key(key.file()) } else { read_one(key.file()) });
        }
        if self.has_directory() {
            reads.push(self.read_directory(key));
        }
        reads.extend(self.possible_files(key).iter().map(|above| read_key(above.file())));
        reads.extend(self.unmarked(key).iter().map(|above| self.read_directory(above)));
        reads.extend(self.anchor(key).map(|anchor| read_key(anchor.directory())));
        reads
    }

    fn read_directory(&self, directory: &TreeKey) -> RequestOp {
        match self.goal {
            // etcd 3.7 leaves out the lease if it leaves out the value.
            Goal::Create => read_one(directory.directory()),
            Goal::Change => read_first(directory.directory(), directory.end()),
        }
    }

    /// Sends a transaction of this reach. Returns None if it was denied, and is to be built again with less.
    pub async fn send(
        &mut self,
        call: KeysCall<'_>,
        request: TxnRequest,
    ) -> Result<Option<(ResponseHeader, TxnResponse)>> {
        match call.send_txn(&with_compared_reads(request)).await {
            Err(AttemptError::Refused(refusal)) if self.retreat(&refusal) => Ok(None),
            result => result.map(Some),
        }
    }

    fn retreat(&mut self, refusal: &Refusal) -> bool {
        if refusal.code != Code::PERMISSION_DENIED {
            return false;
        }
        self.without_file = Extent::Unanchored(0);
        self.extent = match (self.extent, self.subject) {
            (Extent::Anchored(0), _) => Extent::ExistingFile,
            (Extent::Anchored(count), _) => Extent::Unanchored(count),
            (Extent::Unanchored(count @ 1..), _) => Extent::Unanchored(count - 1),
            (Extent::Unanchored(0), Subject::File) => Extent::OnlyFile,
            (Extent::Unanchored(0) | Extent::ExistingFile, Subject::Directory { has_final_slash: true }) => {
                Extent::OnlyDirectory
            }
            _ => return false,
        };
        true
    }

    /// Reads the responses to `lookup`. Returns None if the reach has changed, and the transaction is to be built again.
    pub fn examine(&mut self, key: &TreeKey, responses: &mut Responses) -> error::Result<Option<Found>> {
        if self.has_file()
            && let Some(file) = responses.read_one()?
        {
            return Ok(Some(Found::File(file)));
        }
        if self.extent == Extent::OnlyFile {
            return Ok(Some(Found::Nothing(StoreError::not_found(key))));
        }
        if self.extent == Extent::ExistingFile {
            self.extent = self.without_file;
            return Ok(None);
        }
        if let Some(first) = responses.read_one()? {
            return Ok(Some(Found::Directory(first)));
        }
        for above in self.possible_files(key) {
            if responses.read_one()?.is_some() {
                return Ok(Some(Found::Nothing(StoreError::not_a_directory(&above))));
            }
        }
        let unmarked = self.unmarked(key);
        let mut highest_missing = key;
        for (level, above) in unmarked.iter().enumerate() {
            match responses.read_one()? {
                Some(_) if self.goal == Goal::Change => {
                    return Ok(Some(Found::Nothing(StoreError::not_found(highest_missing))));
                }
                Some(marker) if marker.lease != 0 => {
                    self.extent = Extent::Anchored(level);
                    return Ok(None);
                }
                _ => highest_missing = above,
            }
        }
        if self.anchor(key).is_some() && responses.read_one()?.is_none() {
            self.extent = Extent::Anchored(unmarked.len() + 1);
            return Ok(None);
        }
        Ok(Some(match self.goal {
            // The only comparison left is that of the key's range, so it is a directory without a marker.
            Goal::Create => Found::Directory(KeyValue::default()),
            Goal::Change => Found::Nothing(StoreError::not_found(highest_missing)),
        }))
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
