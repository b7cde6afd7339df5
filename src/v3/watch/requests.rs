//! The requests that a client sends on a watch stream.

use std::ops::Range;

use bytes::Bytes;

use crate::v3::messages::watch_create_request::FilterType;
use crate::v3::messages::watch_request::RequestUnion;
use crate::v3::messages::{WatchCancelRequest, WatchCreateRequest, WatchProgressRequest, WatchRequest};

/// Creates a watch of `keys` with the given id.
pub fn create(watch_id: i64, keys: Range<Bytes>, start_revision: u64) -> WatchRequest {
    request(RequestUnion::CreateRequest(WatchCreateRequest {
        key: keys.start,
        range_end: keys.end,
        start_revision: i64::try_from(start_revision).unwrap_or(i64::MAX),
        progress_notify: true,
        prev_kv: true,
        watch_id,
        fragment: true,
        ..Default::default()
    }))
}

/// Creates a watch that filters out all events, only to get a response. The user should be permitted to watch `key`.
pub fn probe(watch_id: i64, key: Bytes) -> WatchRequest {
    let filters = vec![FilterType::Noput.into(), FilterType::Nodelete.into()];
    request(RequestUnion::CreateRequest(WatchCreateRequest { key, filters, watch_id, ..Default::default() }))
}

pub fn cancel(watch_id: i64) -> WatchRequest {
    request(RequestUnion::CancelRequest(WatchCancelRequest { watch_id }))
}

/// Requests the store's current revision.
pub fn progress() -> WatchRequest {
    request(RequestUnion::ProgressRequest(WatchProgressRequest {}))
}

fn request(union: RequestUnion) -> WatchRequest {
    WatchRequest { request_union: Some(union) }
}

/// The lowest size limit for a watch response. A batch of events can reach 1.5 MB or more, however small each event is.
pub const MIN_RESPONSE_LIMIT: usize = 8 << 20;
