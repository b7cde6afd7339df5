//! Reads certificate and key files with a size limit, and detects changes to them.

use std::fs;
use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

/// Far larger than any certificate bundle. Keeps an endless file from exhausting memory.
const MAX_BYTES: u64 = crate::net::tls::pem::MAX_BYTES as u64;

pub(super) fn read(path: &Path) -> Result<Vec<u8>, String> {
    let shown = path.display();
    let mut text = Vec::new();
    let read = File::open(path).and_then(|file| file.take(MAX_BYTES + 1).read_to_end(&mut text));
    read.map_err(|error| format!("cannot read {shown}: {error}"))?;
    if text.len() as u64 > MAX_BYTES { Err(format!("{shown} is larger than {MAX_BYTES} bytes")) } else { Ok(text) }
}

/// The metadata that reveals a change of content: modification time, size, device and inode. Symbolic links are
/// followed, so a retargeted link also counts. Kubernetes updates its secrets that way.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Stamp {
    modified: Option<SystemTime>,
    size: u64,
    file_id: (u64, u64),
}

/// Returns the stamp of each file, or None for a missing one.
pub(super) fn stamps<'a>(paths: impl Iterator<Item = &'a PathBuf>) -> Vec<Option<Stamp>> {
    paths.map(|path| fs::metadata(path).ok().map(|metadata| stamp(&metadata))).collect()
}

fn stamp(metadata: &fs::Metadata) -> Stamp {
    Stamp { modified: metadata.modified().ok(), size: metadata.len(), file_id: file_id(metadata) }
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
