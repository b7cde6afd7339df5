//! Reads the files of certificates and keys, and detects their changes.

use std::collections::BTreeMap;
use std::fs;
use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::SystemTime;

use super::pem::MAX_BYTES;
use crate::common::mutex::Mutex;

/// Keeps the contents of everything but regular files, because a pipe gives them only once. Clones share them.
#[derive(Clone, Default)]
pub(super) struct Files(Arc<Mutex<BTreeMap<PathBuf, Arc<[u8]>>>>);

/// A reload opens no new pipe, because it might wait for a writer for ever, and no further reload would follow.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Reading {
    First,
    Again,
}

impl Files {
    pub(super) fn read(&self, path: &Path, reading: Reading) -> Result<Arc<[u8]>, String> {
        if let Some(text) = self.0.lock().get(path) {
            return Ok(text.clone());
        }
        if !fs::metadata(path).is_ok_and(|metadata| !metadata.is_file()) {
            return read(path);
        }
        if reading == Reading::Again {
            return Err(format!("{} is no longer a regular file; put one in its place", path.display()));
        }
        // The lock is held while reading, so that two threads do not each get a part of the contents.
        let mut kept = self.0.lock();
        let text = kept.get(path).cloned().map_or_else(|| read(path), Ok)?;
        kept.insert(path.to_owned(), text.clone());
        Ok(text)
    }

    pub(super) fn is_kept(&self, path: &Path) -> bool {
        self.0.lock().contains_key(path)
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
