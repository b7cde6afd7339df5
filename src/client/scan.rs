//! A scan: its position, and the pages that the application has not taken yet.

use std::sync::Arc;

use tokio::sync::Mutex;

use super::Client;
use super::dispatcher::Dispatcher;
use crate::cluster::call::unless_interrupted;
use crate::common::error::Result;
use crate::types::kv::operation::Operation;
use crate::types::kv::pages::{PageClaim, Pages};
use crate::v3::scan;
use crate::v3::scan::Cursor;

pub struct Scan {
    /// Calls wait for each other, because the application cannot know when that of a freed future ends.
    cursor: Mutex<Cursor>,
    pages: Arc<Pages>,
}

impl Scan {
    /// Sends nothing.
    pub fn new(client: &Client, get: &Operation<'_>, page_len: i64) -> Result<Scan> {
        client.ensure_open()?;
        let cursor = Cursor::new(get, page_len, client.cluster.config.max_body)?;
        Ok(Scan { cursor: Mutex::new(cursor), pages: Arc::default() })
    }

    pub async fn next(self: Arc<Scan>, dispatcher: Dispatcher) -> Result<PageClaim> {
        let api = dispatcher.into_v3().with_shared_deadline();
        let mut cursor =
            unless_interrupted(api.caller.context.as_ref(), &api.cluster().closed, self.cursor.lock()).await?;
        let new = if self.pages.has_unclaimed() { None } else { scan::next_page(&api, &mut cursor).await? };
        Ok(self.pages.claim(new))
    }
}
