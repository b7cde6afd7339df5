//! Reads a whole tree at one revision, for a write that needs the leases of its keys. The values come along, because
//! etcd 3.7 would leave out the leases with them.

use super::tree_key::TreeKey;
use crate::cluster::attempt::Failed;
use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt, Result};
use crate::v3::wire::messages::{KeyValue, RangeRequest, RangeResponse, ResponseHeader};
use crate::v3::wire::method;

/// The first page is short, because the size of its values is unknown.
const FIRST_PAGE_KEYS: i64 = 16;
const PAGE_KEYS: usize = 1024;
const PAGE_BYTES: usize = 1 << 20;

/// Holds the request for the next page.
pub struct TreePages(RangeRequest);

pub struct Page {
    pub header: ResponseHeader,
    pub keys: Vec<KeyValue>,
    pub is_last: bool,
    /// Whether it is about as large as pages get.
    pub is_full: bool,
}

impl TreePages {
    /// A revision of 0 stands for the newest.
    pub fn new(tree: &TreeKey, revision: i64) -> TreePages {
        TreePages(RangeRequest {
            key: tree.directory(),
            range_end: tree.end(),
            revision,
            limit: FIRST_PAGE_KEYS,
            ..Default::default()
        })
    }

    pub async fn next(&mut self, attempt: EndpointAttempt<'_>) -> Result<Page> {
        let request = &mut self.0;
        let response: RangeResponse = loop {
            match attempt.send_auxiliary(method::RANGE, request).await {
                // It is over the client's limit.
                Err(AttemptError::Failed(Failed::Final(_))) if request.limit > 1 => {
                    request.limit = (request.limit / 8).max(1)
                }
                result => break result?,
            }
        };
        let page_bytes = PAGE_BYTES.min(attempt.api.config().max_body / 2);
        let header = response.header.unwrap_or_default();
        let keys = response.kvs;
        let bytes: usize = keys.iter().map(|kv| kv.key.len() + kv.value.len()).sum();
        if request.revision == 0 {
            request.revision = header.revision;
        }
        if let Some(last) = keys.last() {
            let fitting = page_bytes / (bytes / keys.len()).max(1);
            request.limit = i64::try_from(fitting.clamp(1, PAGE_KEYS)).unwrap_or(1);
            request.key = [&last.key[..], b"\0"].concat().into();
        }
        let is_last = !response.more || keys.is_empty();
        let is_full = keys.len() >= PAGE_KEYS || bytes >= page_bytes / 2;
        Ok(Page { header, keys, is_last, is_full })
    }
}
