//! Builds watch requests: Go's three parameters, plus `stream` to receive many events on one request.

use crate::common::error::Result;
use crate::common::percent;
use crate::net::message::Request;
use crate::types::key_path;

/// The watched key and whether the watch is recursive: the parts that all its requests share.
#[derive(Debug, Clone)]
pub struct WatchedKey {
    path: String,
    recursive: bool,
}

impl WatchedKey {
    pub fn new(prefix: &str, key: &str, recursive: bool) -> Result<WatchedKey> {
        Ok(WatchedKey { path: key_path::encoded("key", prefix, key)?, recursive })
    }

    /// Requests events from `wait_index` on; 0 means from now on.
    pub fn request(&self, wait_index: u64, stream: bool) -> Request {
        let stream = if stream { "&stream=true" } else { "" };
        let query = format!("recursive={}{stream}&wait=true&waitIndex={wait_index}", self.recursive);
        Request { query: query.into(), ..Request::get(self.path.clone()) }
    }

    /// The watched key as the server names it, or None if the keys prefix is not etcd's own.
    pub fn key(&self) -> Option<String> {
        let encoded = self.path.strip_prefix("/v2/keys")?;
        Some(percent::decode(encoded.trim_end_matches('/')))
    }

    pub fn is_recursive(&self) -> bool {
        self.recursive
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_watch_always_sends_gos_three_parameters() {
        let request = WatchedKey::new("/v2/keys", "/foo bar", true).expect("valid").request(12, false);
        assert_eq!(request.path, "/v2/keys/foo%20bar");
        assert_eq!(request.query, "recursive=true&wait=true&waitIndex=12");
    }

    #[test]
    fn a_stream_is_asked_for_in_sorted_order() {
        let request = WatchedKey::new("/v2/keys", "/foo", false).expect("valid").request(0, true);
        assert_eq!(request.query, "recursive=false&stream=true&wait=true&waitIndex=0");
    }
}
