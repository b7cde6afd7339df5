//! Saves a snapshot. The background thread receives it and the calling thread writes it, so that neither a slow disk
//! nor the application's callback delays other calls.

use std::sync::Arc;

use super::Client;
use super::dispatcher::Dispatcher;
use super::snapshot_file::{DIGEST_LEN, SnapshotFile};
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::rt::context::Context;
use crate::rt::event_queue::{EventQueue, Producer};
use crate::rt::{callback, park};
use crate::v3::maintenance::snapshot::{Received, Snapshot};

/// Takes the bytes received and the bytes that remain.
type OnProgress<'a> = &'a dyn Fn(u64, u64);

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
        let (context, queue) = (Context::new(context), Arc::<EventQueue<Received>>::default());
        self.spawn(|pool| receive(self.dispatcher(pool, Some(context.clone())), endpoint, Producer(queue.clone())))?;
        let saved = self.save(&queue, file, &context, progress);
        // The task can end only when the queue has room for its result.
        context.cancel();
        while next(&queue).is_some() {}
        saved
    }

    fn save(
        &self,
        queue: &EventQueue<Received>,
        mut file: SnapshotFile,
        context: &Context,
        progress: OnProgress<'_>,
    ) -> Result<()> {
        while let Some(received) = next(queue) {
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
}

async fn receive(dispatcher: Dispatcher, endpoint: String, queue: Producer<Received>) {
    let result = match dispatcher.recipient(Some(&endpoint)) {
        Ok(member) => member.run(&Snapshot(&queue.0)).await.map(|answered| answered.endpoint),
        Err(error) => Err(error),
    };
    queue.0.add(Received::End(result), 0).await;
}

fn next(queue: &EventQueue<Received>) -> Option<Received> {
    park::wait_until(queue.take(), None).flatten()
}
