//! The permissions of a role.

use bytes::Bytes;

/// What a role may do with some keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Permission {
    /// Read and watch keys.
    Read,
    /// Set, create and delete keys.
    Write,
    /// Both.
    ReadWrite,
}

impl Permission {
    /// Whether it allows reads.
    pub fn reads(self) -> bool {
        self != Permission::Write
    }

    /// Whether it allows writes.
    pub fn writes(self) -> bool {
        self != Permission::Read
    }
}

/// What a role may read and write: keys, or prefixes that end in `*`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct RolePrefixes {
    /// What it may read.
    pub read: Vec<String>,
    /// What it may write.
    pub write: Vec<String>,
}

/// A permission on a key range of v3.
#[derive(Debug)]
pub struct RangePermission {
    pub key: Bytes,
    /// Empty for one key.
    pub range_end: Bytes,
    pub permission: Permission,
}
