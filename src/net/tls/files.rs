//! Reads the files of certificates and keys, and detects their changes.

use std::collections::BTreeMap;
use std::fs;
use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard};
use std::time::SystemTime;

use super::pem::MAX_BYTES;
use crate::ffi::process;

pub(super) type Contents = BTreeMap<PathBuf, Arc<[u8]>>;

/// Keeps the contents that cannot be read again. Clones share them, and a forked child inherits them with its
/// configuration. The locks admit many readers, because a thread of the parent may have been reading at the fork.
#[derive(Clone, Default)]
pub(super) struct Files {
    /// Everything but regular files, because a pipe gives its contents only once.
    pipes: Arc<RwLock<Contents>>,
    /// For a child that has given up the right to read the files.
    last_usable: Arc<RwLock<Option<Usable>>>,
}

/// All files of a client, at a time when they fitted together.
struct Usable {
    contents: Contents,
    /// The process that has read them.
    process: u32,
}

/// A reload opens no new pipe, because it might wait for a writer for ever, and no further reload would follow.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Reading {
    First,
    Again,
}

impl Files {
    pub(super) fn read(&self, path: &Path, reading: Reading) -> Result<Arc<[u8]>, String> {
        if let Some(text) = self.pipes().get(path) {
            return Ok(text.clone());
        }
        if !fs::metadata(path).is_ok_and(|metadata| !metadata.is_file()) {
            return read(path);
        }
        if reading == Reading::Again {
            return Err(format!("{} is no longer a regular file; put one in its place", path.display()));
        }
        // The lock is held while reading, so that two threads do not each get a part of the contents.
        let mut kept = self.pipes.write().unwrap_or_else(PoisonError::into_inner);
        let text = kept.get(path).cloned().map_or_else(|| read(path), Ok)?;
        kept.insert(path.to_owned(), text.clone());
        Ok(text)
    }

    pub(super) fn is_kept(&self, path: &Path) -> bool {
        self.pipes().contains_key(path)
    }

    fn pipes(&self) -> RwLockReadGuard<'_, Contents> {
        self.pipes.read().unwrap_or_else(PoisonError::into_inner)
    }

    /// Never waits, because a child may have inherited the lock from a thread that it does not have.
    pub(super) fn keep_for_children(&self, contents: Contents) {
        if let Ok(mut last_usable) = self.last_usable.try_write() {
            *last_usable = Some(Usable { contents, process: process::id() });
        }
    }

    /// What the parent of this process has kept for it. Never waits either.
    pub(super) fn inherited(&self) -> Option<Contents> {
        let last_usable = self.last_usable.try_read().ok()?;
        let usable = last_usable.as_ref()?;
        (usable.process != process::id()).then(|| usable.contents.clone())
    }

    /// Returns None for anything but a regular file.
    pub(super) fn stamp(&self, path: &Path) -> Option<Stamp> {
        // A path such as /dev/fd/63 can name another file once its pipe is closed.
        if self.is_kept(path) {
            return None;
        }
        let metadata = fs::metadata(path).ok().filter(fs::Metadata::is_file)?;
        Some(Stamp { modified: metadata.modified().ok(), size: metadata.len(), file_id: file_id(&metadata) })
    }
}

/// The limit keeps an endless file from exhausting memory.
fn read(path: &Path) -> Result<Arc<[u8]>, String> {
    let shown = path.display();
    let mut text = Vec::new();
    let read = File::open(path).and_then(|file| file.take(MAX_BYTES as u64 + 1).read_to_end(&mut text));
    read.map_err(|error| format!("cannot read {shown}: {error}"))?;
    if text.len() > MAX_BYTES { Err(format!("{shown} is larger than {MAX_BYTES} bytes")) } else { Ok(text.into()) }
}

/// The metadata that reveals a change of content: modification time, size, device and inode. Symbolic links are
/// followed, so a retargeted link also counts. Kubernetes updates its secrets that way.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Stamp {
    modified: Option<SystemTime>,
    size: u64,
    file_id: (u64, u64),
}

#[cfg(unix)]
fn file_id(metadata: &fs::Metadata) -> (u64, u64) {
    use std::os::unix::fs::MetadataExt;
    (metadata.dev(), metadata.ino())
}

#[cfg(not(unix))]
fn file_id(_metadata: &fs::Metadata) -> (u64, u64) {
    (0, 0)
}
