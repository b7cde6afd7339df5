//! Decodes watch events, and filters out history events that a live watch would not have received.

use bytes::Bytes;

use super::request::WatchedKey;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::net::message::HttpResponse;
use crate::types::response::{Action, Node, Response};
use crate::v2::keys;

/// Returns the event in `document` and its index. `head` supplies the response headers.
pub fn decode(document: Bytes, head: &HttpResponse, endpoint: &str) -> Result<(Response, u64)> {
    let response = HttpResponse { http_status: head.http_status, headers: head.headers.clone(), body: document };
    let mut event = keys::response::decode(&response, endpoint, crate::common::error::Effect::Read)?;
    let index = event.node().map_or(0, |node| node.modified_index);
    if index == 0 {
        let text = format!("{endpoint} sent an event without a node or its index; the endpoint is probably not etcd");
        return Err(Error::new(Status::InvalidResponse, text).at(endpoint).with_http_status(response.http_status));
    }
    // The header has the store index at the start of the watch, which is stale for later events of a stream.
    event.raise_index(index);
    Ok((event, index))
}

/// True if a live watch would have received the event. The history also returns hidden keys, and deleted directories
/// whose name is only a string prefix of the watched key.
pub fn is_visible_to(watched: &WatchedKey, event: &Response) -> bool {
    let Some(watched_key) = watched.key() else { return true };
    let Some(node) = event.node() else { return true };
    let key = String::from_utf8_lossy(event.text(node.key));
    if let Some(below) = below(&watched_key, &key) {
        return below.is_empty() || (watched.is_recursive() && !below.contains("/_"));
    }
    // Removing an ancestor directory also removes the key.
    below(&key, &watched_key).is_some() && removes_directory(event.action(), event, node)
}

fn removes_directory(action: Action, event: &Response, node: &Node) -> bool {
    let was_dir = event.prev_node().is_some_and(|node| node.is_dir);
    matches!(action, Action::Delete | Action::Expire) && (node.is_dir || was_dir)
}

/// The part of `key` after `directory`: empty for the same key, `/...` for a key below it.
fn below<'a>(directory: &str, key: &'a str) -> Option<&'a str> {
    let rest = key.strip_prefix(directory)?;
    (rest.is_empty() || rest.starts_with('/')).then_some(rest)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::net::http1::headers::Headers;

    fn is_visible(watched: &str, recursive: bool, event: &str) -> bool {
        let head = HttpResponse { http_status: 200, headers: Headers::default(), body: Bytes::new() };
        let (event, _) = decode(Bytes::copy_from_slice(event.as_bytes()), &head, "http://h").expect("an event");
        is_visible_to(&WatchedKey::new("/v2/keys", watched, recursive).expect("valid"), &event)
    }

    fn set(key: &str) -> String {
        format!(r#"{{"action":"set","node":{{"key":"{key}","value":"v","modifiedIndex":7,"createdIndex":7}}}}"#)
    }

    fn delete_dir(key: &str) -> String {
        format!(
            r#"{{"action":"delete","node":{{"key":"{key}","dir":true,"modifiedIndex":7,"createdIndex":1}},"prevNode":{{"key":"{key}","dir":true,"modifiedIndex":1,"createdIndex":1}}}}"#
        )
    }

    #[test]
    fn a_watch_gets_its_key_and_a_recursive_one_everything_below() {
        assert!(is_visible("/a", false, &set("/a")));
        assert!(is_visible("/a/", true, &set("/a/b/c")));
        assert!(is_visible("/", true, &set("/a")));
        assert!(!is_visible("/a", false, &set("/a/b")));
        assert!(!is_visible("/a", true, &set("/ab")));
    }

    #[test]
    fn hidden_keys_below_are_not_seen_and_a_hidden_key_that_is_watched_is() {
        assert!(!is_visible("/", true, &set("/_secret")));
        assert!(!is_visible("/a", true, &set("/a/b/_h/c")));
        assert!(is_visible("/a/_h", true, &set("/a/_h/c")));
        assert!(is_visible("/_h", false, &set("/_h")));
    }

    #[test]
    fn a_deleted_directory_is_seen_below_it_and_not_beside_it() {
        assert!(is_visible("/a/b", false, &delete_dir("/a")));
        assert!(is_visible("/a/b", true, &delete_dir("/a")));
        assert!(!is_visible("/ab", true, &delete_dir("/a")), "etcd's history reports it all the same");
        assert!(!is_visible("/a/b", false, &set("/a")));
    }

    #[test]
    fn an_event_without_a_node_is_an_invalid_response() {
        let head = HttpResponse { http_status: 200, headers: Headers::default(), body: Bytes::new() };
        for body in [r#"{"action":"set"}"#, r#"{"action":"set","node":{"key":"/a"}}"#, "{}", "null", "[]"] {
            let error = decode(Bytes::from_static(body.as_bytes()), &head, "http://h").expect_err(body);
            assert_eq!(error.status(), Status::InvalidResponse, "{body}");
        }
    }
}
