//! The requests that a client sends on a watch stream.

use bytes::Bytes;

use super::subscription::Subscription;
use crate::cluster::config::Config;
use crate::v3::messages::watch_create_request::FilterType;
use crate::v3::messages::watch_request::RequestUnion;
use crate::v3::messages::{WatchCancelRequest, WatchCreateRequest, WatchProgressRequest, WatchRequest};

/// Creates the watch of a subscription with the given id. A `start_revision` of 0 means from now on.
pub fn create(watch_id: i64, subscription: &Subscription, start_revision: u64) -> WatchRequest {
    let filters = [
        subscription.skip_puts.then_some(FilterType::Noput),
        subscription.skip_deletes.then_some(FilterType::Nodelete),
    ];
    request(RequestUnion::CreateRequest(WatchCreateRequest {
        key: subscription.keys.start.clone(),
        range_end: subscription.keys.end.clone(),
        start_revision: i64::try_from(start_revision).unwrap_or(i64::MAX),
        progress_notify: true,
        filters: filters.into_iter().flatten().map(Into::into).collect(),
        prev_kv: subscription.prev_kv,
        watch_id,
        fragment: subscription.wants_fragments,
    }))
}

/// Creates a watch that filters out all events, only to get a response. The user should be permitted to watch `key`.
pub fn probe(watch_id: i64, key: Bytes) -> WatchRequest {
    request(RequestUnion::CreateRequest(probe_request(watch_id, key)))
}

/// A probe of an empty range. etcd refuses it, which is a response too and leaves no watch to cancel.
pub fn empty_probe(watch_id: i64, key: Bytes) -> WatchRequest {
    let create = WatchCreateRequest { range_end: key.clone(), ..probe_request(watch_id, key) };
    request(RequestUnion::CreateRequest(create))
}

fn probe_request(watch_id: i64, key: Bytes) -> WatchCreateRequest {
    let filters = vec![FilterType::Noput.into(), FilterType::Nodelete.into()];
    WatchCreateRequest { key, filters, watch_id, ..Default::default() }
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

pub fn response_limit(config: &Config) -> usize {
    config.max_body.max(MIN_RESPONSE_LIMIT)
}
