//! Asks a member whether it has a quorum, and for the store's index. etcd checks the user's rights before it asks the
//! quorum, so the probe needs a key that the user may read. Watches and gets offer theirs.

use std::sync::Arc;
use std::time::Duration;

use super::{call, json, keys, monitoring, not_served};
use crate::cluster::caller::Caller;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::probe::V2Store;
use crate::common::error::{Error, Result};
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::net::cluster_id::ClusterId;
use crate::net::deadline::Budget;
use crate::net::exchange::Sender;
use crate::net::message::{Request, Target};
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::types::key_path::ABSENT_KEY;
use crate::types::keys::{GetOptions, Operation};
use crate::types::maintenance::Release;

/// What a client knows about the keys that its probes may read, as encoded paths.
#[derive(Default)]
pub struct ProbeKeys {
    /// The path that is tried first, because a refusal costs etcd a password hash and a line in its log.
    preferred: Mutex<Option<String>>,
    offered: Mutex<Option<Arc<str>>>,
}

impl ProbeKeys {
    /// Offers the path of a watch or a get, in case the usual key is refused.
    pub fn offer(&self, offered: Arc<str>) {
        *self.offered.lock() = Some(offered);
    }

    /// The offered key itself comes last: it may be large, but a right without `*` covers nothing else.
    fn candidates(&self, usual: &str) -> Vec<String> {
        let mut paths = vec![self.preferred.lock().clone().unwrap_or_else(|| usual.to_owned())];
        if let Some(offered) = self.offered.lock().as_deref() {
            paths.extend([format!("{}{ABSENT_KEY}", offered.trim_end_matches('/')), offered.to_owned()]);
        }
        paths.dedup();
        paths
    }
}

/// Returns the store index that the quorum has agreed on, or 0 if the member reports none. Returns None if the user
/// may read none of the keys.
pub async fn read_with_quorum(
    caller: &Caller,
    endpoint: &Endpoint,
    known: &ProbeKeys,
    timeout: Duration,
) -> Result<Option<u64>> {
    let options = GetOptions { quorum: Some(true), ..GetOptions::default() };
    let operation = Operation::Get { key: ABSENT_KEY, options: &options };
    let mut request = keys::request::keys_request(&caller.config().keys, &operation)?;
    let started = clock::now();
    let mut remaining = timeout;
    for path in known.candidates(&request.path) {
        // Before the read, so that a probe which runs out of time is continued by the next.
        *known.preferred.lock() = Some(path.clone());
        request.path = path;
        if let Some(index) = read_index(caller, endpoint, &request, remaining).await? {
            return Ok(Some(index));
        }
        remaining = timeout.saturating_sub(clock::since(started));
    }
    *known.preferred.lock() = None;
    Ok(None)
}

/// Returns None if the user may not read the key, and 0 if the member reports no index.
pub async fn read_index(
    caller: &Caller,
    endpoint: &Endpoint,
    request: &Request,
    timeout: Duration,
) -> Result<Option<u64>> {
    match call::send_for_head(caller, endpoint, request, timeout).await {
        Ok(response) if matches!(response.http_status, 401 | 403) => Ok(None),
        Ok(response) => Ok(Some(keys::response::index_of(&response).unwrap_or(0))),
        // A server that responds is alive, even if it serves no keys.
        Err(error) if (1..500).contains(&error.http_status()) => Ok(Some(0)),
        Err(error) => Err(error),
    }
}

/// `/health` also reads through the quorum, and needs no permission.
pub async fn check_health(caller: &Caller, endpoint: &Endpoint, timeout: Duration) -> Result<()> {
    let response = call::send(caller, endpoint, &monitoring::health_request(), timeout).await?;
    if !monitoring::is_unhealthy(&response) {
        return Ok(());
    }
    let text = format!("{} calls itself not healthy: it has no leader, or no majority", endpoint.url());
    Err(Error::new(Status::NoLeader, text).at(endpoint.url()).with_http_status(response.http_status))
}

/// Lists the top of the store, without credentials. Returns None without a clear answer. The caller limits the time.
pub async fn look_into_store(sender: Sender<'_>, endpoint: &Endpoint) -> Option<V2Store> {
    /// The most bytes to read. The listing of an empty store is far smaller, and so is a refusal.
    const MAX_BODY: usize = 4096;
    let request = Request::get("/v2/keys/");
    let target = endpoint.request_target(endpoint.path_and_query(&request.path, "")).anonymous();
    let progress = Progress::default();
    let streaming = sender.send_streaming(&request, &target, &Budget::default(), &progress).await.ok()?;
    let cluster = ClusterId::from_headers(&streaming.headers);
    let response = match streaming.complete(sender.pool, &target, MAX_BODY).await {
        Ok(response) => response,
        Err(error) if error.status() == Status::TooLarge => return cluster.map(V2Store::InUse),
        Err(_) => return None,
    };
    if not_served::is_not_served(&response) || not_served::is_grpc_only(&response) {
        return Some(V2Store::NotServed);
    }
    match response.http_status {
        200 if has_children(&response.body) => cluster.map(V2Store::InUse),
        200 => cluster.map(V2Store::Empty),
        401 | 403 => cluster.map(V2Store::InUse),
        _ => None,
    }
}

fn has_children(listing: &[u8]) -> bool {
    let children = json::parse(listing).and_then(|listing| listing.get("node")?.get("nodes")?.entries());
    children.is_some_and(|mut children| children.next().is_some())
}

/// Reads `/version`, which needs no credentials, and gets none. The caller limits the time.
pub async fn fetch_release(sender: Sender<'_>, target: &Target) -> Option<Release> {
    let response = sender.ask(monitoring::version_request(), target, &Budget::default()).await.ok()?;
    Release::parse(&monitoring::decode_version(&response, "").ok()?.server)
}
