//! A scan: its position, and the pages that the application has not taken yet.

use std::sync::Arc;

use tokio::sync::Mutex;

use super::Client;
use super::admission::Queue;
use super::call::Call;
use crate::cluster::call::unless_interrupted;
use crate::common::error::Result;
use crate::rt::lane::admission::AnsweredBy;
use crate::types::kv::operation::{Action, Operation};
use crate::types::kv::pages::{PageClaim, Pages};
use crate::v3::scan::Cursor;
use crate::v3::{Api, scan};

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

    pub fn next(self: Arc<Scan>) -> Call<PageClaim> {
        let queue = Queue::Native(self.answered_by);
        Call::read(|dispatcher| self.claim_page(dispatcher.into_v3().with_shared_deadline())).in_queue(queue)
    }

    async fn claim_page(self: Arc<Scan>, api: Api) -> Result<PageClaim> {
        let mut cursor =
            unless_interrupted(api.caller.context.as_ref(), &api.cluster().closed, self.cursor.lock()).await?;
        let new = if self.pages.has_unclaimed() { None } else { scan::next_page(&api, &mut cursor).await? };
        Ok(self.pages.claim(new))
    }
}
