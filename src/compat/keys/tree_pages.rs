//! Reads the keys of a whole tree with their leases at one revision, and without their values.
//!
//! etcd 3.7 leaves out the leases with the values, unless it has to sort by value. But with a limit, such a range loses
//! keys. So a plain range finds where a page ends, and a sorted one without a limit reads that span again.

use bytes::Bytes;

use super::format;
use crate::cluster::attempt::Failed;
use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt, Result};
use crate::v3::wire::messages::range_request::SortTarget;
use crate::v3::wire::messages::{KeyValue, RangeRequest, RangeResponse, ResponseHeader};
use crate::v3::wire::method;

/// The most keys of a page. etcd holds their values in memory while it builds the response.
const PAGE_KEYS: i64 = 1024;

#[derive(Clone)]
pub struct TreePages {
    /// For the next page.
    request: RangeRequest,
    /// The keys that have not been read, if their number is known.
    remaining: Option<i64>,
}

pub struct Page {
    pub header: ResponseHeader,
    pub keys: Vec<KeyValue>,
    pub is_last: bool,
}

impl TreePages {
    /// Reads the tree as it is now.
    pub fn new(marker: Bytes) -> TreePages {
        let request = RangeRequest {
            range_end: format::end_of(&marker),
            key: marker,
            limit: PAGE_KEYS,
            keys_only: true,
            ..Default::default()
        };
        TreePages { request, remaining: None }
    }

    /// Reads the tree as it was at a revision, when it had `count` keys.
    pub fn at(marker: Bytes, revision: i64, count: i64) -> TreePages {
        TreePages { request: RangeRequest { revision, ..TreePages::new(marker).request }, remaining: Some(count) }
    }

    pub async fn next(&mut self, attempt: EndpointAttempt<'_>) -> Result<Page> {
        let page = loop {
            match self.read(attempt).await {
                // It is over the client's limit.
                Err(AttemptError::Failed(Failed::Final(_))) if self.request.limit > 1 => {
                    self.request.limit = (self.request.limit / 8).max(1)
                }
                result => break result?,
            }
        };
        if let Some(last) = page.keys.last() {
            self.request.key = format::after(&last.key);
        }
        let length = i64::try_from(page.keys.len()).unwrap_or(i64::MAX);
        self.remaining = self.remaining.map(|remaining| remaining.saturating_sub(length));
        Ok(page)
    }

    async fn read(&mut self, attempt: EndpointAttempt<'_>) -> Result<Page> {
        if self.remaining.is_some_and(|remaining| remaining <= self.request.limit) {
            return self.read_with_leases(attempt, self.request.range_end.clone()).await;
        }
        let response: RangeResponse = attempt.send_auxiliary(method::RANGE, &self.request).await?;
        let header = response.header.unwrap_or_default();
        if self.request.revision == 0 {
            self.request.revision = header.revision;
        }
        let mut keys = response.kvs;
        // One lease shows that this server leaves none out.
        if let Some(last) = keys.last()
            && keys.iter().all(|key| key.lease == 0)
        {
            keys = self.read_with_leases(attempt, format::after(&last.key)).await?.keys;
        }
        let is_last = !response.more || keys.is_empty();
        Ok(Page { header, keys, is_last })
    }

    /// The revision of the read, which is known after the first page.
    pub fn revision(&self) -> i64 {
        self.request.revision
    }

    async fn read_with_leases(&self, attempt: EndpointAttempt<'_>, range_end: Bytes) -> Result<Page> {
        let request =
            RangeRequest { revision: self.request.revision, ..with_leases(self.request.key.clone(), range_end) };
        let response: RangeResponse = attempt.send_auxiliary(method::RANGE, &request).await?;
        let mut keys = response.kvs;
        keys.sort_unstable_by(|left, right| left.key.cmp(&right.key));
        Ok(Page { header: response.header.unwrap_or_default(), keys, is_last: true })
    }
}

/// Reads all keys of a range with their leases, in any order.
pub fn with_leases(key: Bytes, range_end: Bytes) -> RangeRequest {
    RangeRequest { key, range_end, keys_only: true, sort_target: SortTarget::Value.into(), ..Default::default() }
}
