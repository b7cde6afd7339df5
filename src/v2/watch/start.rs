//! The start of a watch from now on, over v2: see `cluster/watch/start.rs`. Keys are compared as the paths of their requests.

use std::sync::Arc;

use super::opening::WatchedKey;
use crate::cluster::Cluster;
use crate::cluster::caller::Caller;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::watch::start::{Start, fix_all};
use crate::common::error::Result;
use crate::common::percent;
use crate::net::deadline::MAX_SHARE;
use crate::net::message::Request;
use crate::rt::future::BoxFuture;
use crate::types::key_path::ABSENT_KEY;
use crate::types::kv::range::KeyRange;
use crate::v2::probe::read_index;

pub fn add(cluster: &Cluster, watched: &WatchedKey) -> Arc<Start> {
    let path = watched.path();
    // The right to watch a tree covers any name in it, and a missing key costs etcd less than a listing.
    let readable = match watched.is_recursive() {
        true => format!("{}{ABSENT_KEY}", path.trim_end_matches('/')),
        false => path.to_string(),
    };
    cluster.starts_over_v2.add(tree_of(&path), readable.into_bytes())
}

/// Fixes the starts of the watches that could hear `write`, which is about to go to this endpoint.
pub fn fix_before<'a>(caller: &'a Caller, write: &Request, endpoint: &'a Endpoint) -> BoxFuture<'a, Result<()>> {
    let written = tree_of(&write.path);
    let starts = caller.cluster.starts_over_v2.hearing(|watched| watched.overlaps(&written));
    let timeout = caller.config().header_timeout.unwrap_or(MAX_SHARE);
    // Any index that a member has reached lies before the write, so the read needs no quorum.
    let read =
        move |path| async move { read_index(caller, endpoint, &Request::get(percent::ascii(path)), timeout).await };
    Box::pin(async move { fix_all(&starts, read).await })
}

/// A key and all below it. Deleting a directory is also an event of each key in it.
fn tree_of(path: &str) -> KeyRange<'static> {
    let path = path.trim_end_matches('/');
    KeyRange { key: format!("{path}/").into_bytes().into(), end: format!("{path}0").into_bytes().into() }
}
