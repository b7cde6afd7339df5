//! Saves a snapshot. The background thread receives it and the calling thread writes it, so that neither a slow disk
//! nor the application's callback delays other calls. The file has a temporary name until its content is verified and
//! on the disk.

use std::fs::File;
use std::io::Write;
use std::path::PathBuf;
use std::sync::Arc;
use std::{fs, io, path};

use ring::digest;
use tokio::sync::{Mutex, mpsc};

use super::Client;
use super::dispatcher::Dispatcher;
use crate::common::error::{Error, Result};
use crate::common::random;
use crate::common::status::Status;
use crate::rt::callback;
use crate::rt::context::Context;
use crate::rt::runtime::Limit;
use crate::v3::snapshot::{Received, Snapshot};

/// How far the transfer may be ahead of the disk. etcd's chunks have 32 KiB.
const MAX_QUEUED_CHUNKS: usize = 32;

/// Takes the bytes received and the bytes that remain.
type OnProgress<'a> = &'a dyn Fn(u64, u64);

type Queue = Arc<Mutex<mpsc::Receiver<Received>>>;

impl Client {
    pub fn snapshot(
        &self,
        context: Option<&Context>,
        endpoint: String,
        path: &str,
        progress: OnProgress<'_>,
    ) -> Result<()> {
        callback::check_may_block()?;
        let _running = self.enter()?;
        let file = SnapshotFile::create(path)?;
        let context = Context::new(context);
        let (sender, queue) = mpsc::channel(MAX_QUEUED_CHUNKS);
        let queue = &Arc::new(Mutex::new(queue));
        self.spawn(|pool| receive(self.dispatcher(pool, Some(context.clone())), endpoint, sender))?;
        let saved = self.save(queue, file, &context, progress);
        // The task can end only when the queue has room for its result.
        context.cancel();
        while let Ok(Some(_)) = self.next_received(queue, &context) {}
        saved
    }

    fn save(&self, queue: &Queue, mut file: SnapshotFile, context: &Context, progress: OnProgress<'_>) -> Result<()> {
        while let Some(received) = self.next_received(queue, context)? {
            match received {
                Received::Chunk { bytes, remaining } => {
                    file.append(&bytes)?;
                    let is_complete = remaining == 0 && file.ends_with_digest();
                    progress(file.size(), if is_complete { 0 } else { remaining.saturating_add(DIGEST_LEN as u64) });
                }
                Received::End(endpoint) => return file.commit(&endpoint?),
            }
            // The task may have ended long ago, with the rest of the snapshot in the queue.
            self.ensure_open()?;
            let status = context.status();
            if status != Status::Ok {
                let (why, size) = (status.text().to_string_lossy(), file.size());
                return Err(Error::new(status, format!("{why} after {size} bytes of the snapshot; no file was saved")));
            }
        }
        // The thread outlives this call, so only a panic ends the task without a result.
        self.poison().check()?;
        Err(Error::new(Status::Panic, "the task that receives the snapshot has panicked"))
    }

    /// Waits as a call does, and so returns even if the background thread stands still.
    fn next_received(&self, queue: &Queue, context: &Context) -> Result<Option<Received>> {
        let queue = queue.clone();
        let receiving = Box::pin(async move { queue.lock().await.recv().await });
        let limit = Limit { context: Some(context), deadline: context.deadline(), may_share_request: false };
        self.runtime.run(receiving, limit).map_err(Error::not_applied)
    }
}

async fn receive(dispatcher: Dispatcher, endpoint: String, queue: mpsc::Sender<Received>) {
    let result = match dispatcher.recipient(Some(&endpoint)) {
        Ok(member) => member.run(&Snapshot(&queue)).await.map(|answered| answered.endpoint),
        Err(error) => Err(error),
    };
    drop(queue.send(Received::End(result)).await);
}

/// A snapshot ends with the SHA-256 of everything before it. etcd's restore expects it in the file too.
const DIGEST_LEN: usize = digest::SHA256_OUTPUT_LEN;

pub struct SnapshotFile {
    file: File,
    /// Absolute, because another thread may change the working directory.
    path: PathBuf,
    temporary: PathBuf,
    size: u64,
    /// Covers everything before `tail`.
    digest: digest::Context,
    /// The last `DIGEST_LEN` bytes.
    tail: Vec<u8>,
}

impl SnapshotFile {
    pub fn create(name: &str) -> Result<SnapshotFile> {
        let unusable = |why: io::Error| Error::invalid_argument("path", format_args!("cannot create '{name}': {why}"));
        let path = path::absolute(name).map_err(unusable)?;
        // The rename would replace a device, and fail on a directory only after the whole transfer.
        if name.ends_with(path::is_separator) || fs::metadata(&path).is_ok_and(|existing| !existing.is_file()) {
            return Err(Error::invalid_argument("path", format_args!("'{name}' is not a regular file")));
        }
        let temporary = path.with_file_name(format!("etcd-snapshot-{:016x}.part", random::generator().u64(..)));
        let mut options = File::options();
        #[cfg(unix)]
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
        let file = options.write(true).create_new(true).open(&temporary).map_err(unusable)?;
        Ok(SnapshotFile {
            file,
            path,
            temporary,
            size: 0,
            digest: digest::Context::new(&digest::SHA256),
            tail: Vec::new(),
        })
    }

    pub fn size(&self) -> u64 {
        self.size
    }

    pub fn append(&mut self, bytes: &[u8]) -> Result<()> {
        self.file.write_all(bytes).map_err(|why| self.write_error(&why))?;
        self.size += bytes.len() as u64;
        let (start, end) = bytes.split_at(bytes.len().saturating_sub(DIGEST_LEN));
        let displaced = (self.tail.len() + end.len()).saturating_sub(DIGEST_LEN);
        self.digest.update(self.tail.drain(..displaced).as_slice());
        self.digest.update(start);
        self.tail.extend_from_slice(end);
        Ok(())
    }

    pub fn ends_with_digest(&self) -> bool {
        self.size > DIGEST_LEN as u64 && self.digest.clone().finish().as_ref() == self.tail
    }

    /// Verifies what `endpoint` has sent, and gives the file its name.
    pub fn commit(self, endpoint: &str) -> Result<()> {
        if !self.ends_with_digest() {
            let size = self.size;
            let text = format!(
                "the {size} bytes of the snapshot from {endpoint} do not end with their SHA-256 digest, so no file was \
                 saved; try again, or ask another member"
            );
            return Err(Error::new(Status::InvalidResponse, text).at(endpoint));
        }
        let renamed = self.file.sync_all().and_then(|()| fs::rename(&self.temporary, &self.path));
        renamed.map_err(|why| self.write_error(&why))?;
        // Makes the new name survive a power failure, on the systems that can sync a directory.
        if let Some(Ok(directory)) = self.path.parent().map(File::open) {
            let _ = directory.sync_all();
        }
        Ok(())
    }

    fn write_error(&self, why: &io::Error) -> Error {
        let text =
            format!("cannot write the snapshot '{}': {why}; make room, or choose another path", self.path.display());
        Error::new(Status::Io, text)
    }
}

impl Drop for SnapshotFile {
    /// After a commit there is nothing to remove.
    fn drop(&mut self) {
        let _ = fs::remove_file(&self.temporary);
    }
}
