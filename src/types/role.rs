//! The permissions of a role.

use bytes::Bytes;

/// What a role may do below a prefix.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Permission {
    Read,
    Write,
    ReadWrite,
}

impl Permission {
    pub fn reads(self) -> bool {
        self != Permission::Write
    }

    pub fn writes(self) -> bool {
        self != Permission::Read
    }
}

/// What a role may read and write: keys, or prefixes that end in `*`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RolePrefixes {
    pub read: Vec<String>,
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
