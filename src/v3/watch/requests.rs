//! What a client says on a watch stream.

use std::ops::Range;

use bytes::Bytes;

use crate::v3::messages::watch_create_request::FilterType;
use crate::v3::messages::watch_request::RequestUnion;
use crate::v3::messages::{WatchCancelRequest, WatchCreateRequest, WatchProgressRequest, WatchRequest};

/// A watch of these keys, which is to have that id.
pub fn creation(watch_id: i64, keys: Range<Bytes>, start_revision: u64) -> WatchRequest {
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

/// A watch of which nothing but the answer is wanted. The key is one that the user may watch.
pub fn question(watch_id: i64, key: Bytes) -> WatchRequest {
    let filters = vec![FilterType::Noput.into(), FilterType::Nodelete.into()];
    request(RequestUnion::CreateRequest(WatchCreateRequest { key, filters, watch_id, ..Default::default() }))
}

pub fn cancellation(watch_id: i64) -> WatchRequest {
    request(RequestUnion::CancelRequest(WatchCancelRequest { watch_id }))
}

/// Asks how far the store is.
pub fn progress() -> WatchRequest {
    request(RequestUnion::ProgressRequest(WatchProgressRequest {}))
}

fn request(union: RequestUnion) -> WatchRequest {
    WatchRequest { request_union: Some(union) }
}
