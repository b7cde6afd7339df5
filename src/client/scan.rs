//! A scan: its position, and the pages that the application has not taken yet.

use std::sync::Arc;

use tokio::sync::Mutex;

use super::Client;
use super::admission::Queue;
use super::dispatcher::Dispatcher;
use super::futures::PendingResult;
use crate::cluster::call::unless_interrupted;
use crate::common::error::{Outcome, Result};
use crate::rt::context::Context;
use crate::rt::lane::admission::AnsweredBy;
use crate::types::kv::operation::{Action, Operation};
use crate::types::kv::pages::{PageClaim, Pages};
use crate::v3::scan;
use crate::v3::scan::Cursor;

pub struct Scan {
    /// Calls wait for each other, because the application cannot know when that of a freed future ends.
    cursor: Mutex<Cursor>,
    pages: Arc<Pages>,
    answered_by: AnsweredBy,
}

impl Scan {
    /// Sends nothing.
    pub fn new(client: &Client, get: &Operation<'_>, page_len: i64) -> Result<Scan> {
        client.ensure_open()?;
        let cursor = Cursor::new(get, page_len, client.cluster.config.max_body)?;
        let answered_by = match get.action {
            Action::Get(query) if query.serializable => AnsweredBy::Member,
            _ => AnsweredBy::Cluster,
        };
        Ok(Scan { cursor: Mutex::new(cursor), pages: Arc::default(), answered_by })
    }

    /// Runs `next` on the background thread.
    pub fn start_next(
        self: Arc<Scan>,
        client: &Arc<Client>,
        cancel: &Context,
        pending: &Arc<PendingResult>,
    ) -> Result<Outcome> {
        let queue = Queue::Native(self.answered_by);
        client.spawn_call(queue, cancel, Outcome::NotApplied, pending, |dispatcher| self.next(dispatcher))
    }

    pub async fn next(self: Arc<Scan>, dispatcher: Dispatcher) -> Result<PageClaim> {
        let api = dispatcher.into_v3().with_shared_deadline();
        let mut cursor =
            unless_interrupted(api.caller.context.as_ref(), &api.cluster().closed, self.cursor.lock()).await?;
        let new = if self.pages.has_unclaimed() { None } else { scan::next_page(&api, &mut cursor).await? };
        Ok(self.pages.claim(new))
    }
}
