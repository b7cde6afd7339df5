//! The events of a watch. Its body is split into JSON documents, each of which ends where its outermost bracket closes;
//! the newline that etcd appends is not required. Events of the history that a live watch would not have received are
//! left out.

use bytes::{Bytes, BytesMut};

use super::opening::WatchedKey;
use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::common::status::Status;
use crate::net::message::HttpResponse;
use crate::types::response::{Action, Node, Response};
use crate::v2::json::Nesting;
use crate::v2::keys;

#[derive(Debug, Default)]
pub struct DocumentSplitter {
    buffer: BytesMut,
    /// How many bytes of the buffer have been scanned.
    scanned: usize,
    nesting: Nesting,
}

impl DocumentSplitter {
    pub fn add(&mut self, piece: &[u8]) -> Result<()> {
        memory::append(&mut self.buffer, piece, "an event of a watch")
    }

    /// The next complete document, if there is one.
    pub fn take(&mut self) -> Option<Bytes> {
        if self.scanned == 0 {
            self.skip_whitespace();
        }
        // A value without brackets, such as a number, ends with its line.
        let is_end = |byte: &u8| self.nesting.depth_after(*byte) == Some(0) && matches!(byte, b'}' | b']' | b'\n');
        let end = self.buffer.iter().skip(self.scanned).position(is_end).map(|offset| self.scanned + offset + 1);
        self.scanned = self.buffer.len();
        let document = self.buffer.split_to(end?).freeze();
        self.scanned = 0;
        self.release_when_empty();
        Some(document)
    }

    /// Whether the body ended in the middle of a document.
    pub fn is_unfinished(&mut self) -> bool {
        self.skip_whitespace();
        !self.buffer.is_empty()
    }

    pub fn unfinished_bytes(&self) -> usize {
        self.buffer.len()
    }

    fn skip_whitespace(&mut self) {
        let blank = self.buffer.iter().take_while(|byte| byte.is_ascii_whitespace()).count();
        let _ = self.buffer.split_to(blank);
        self.scanned = self.scanned.saturating_sub(blank);
        self.release_when_empty();
    }

    /// Otherwise an empty buffer would keep the capacity of the largest burst.
    fn release_when_empty(&mut self) {
        if self.buffer.is_empty() {
            self.buffer = BytesMut::new();
        }
    }
}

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
    use crate::net::http::headers::Headers;

    fn split(pieces: &[&[u8]]) -> (Vec<String>, bool) {
        let mut documents = DocumentSplitter::default();
        let mut found = Vec::new();
        for piece in pieces {
            documents.add(piece).expect("room");
            while let Some(document) = documents.take() {
                found.push(String::from_utf8_lossy(&document).trim().to_owned());
            }
        }
        (found, documents.is_unfinished())
    }

    #[test]
    fn documents_are_found_wherever_the_pieces_end() {
        let body = "{\"a\":\"}\\\"{\"}\n{\"b\":[{},{}]}\n\n{}{\"c\":1}\n";
        let expected: Vec<String> =
            ["{\"a\":\"}\\\"{\"}", "{\"b\":[{},{}]}", "{}", "{\"c\":1}"].map(String::from).into();
        for size in 1..=body.len() {
            let pieces: Vec<&[u8]> = body.as_bytes().chunks(size).collect();
            assert_eq!(split(&pieces), (expected.clone(), false), "pieces of {size} bytes");
        }
    }

    #[test]
    fn a_cut_document_is_noticed() {
        assert_eq!(split(&[b"{}\n{\"a\":"]), (vec!["{}".to_owned()], true));
        assert_eq!(split(&[b"\"abc"]), (vec![], true));
    }

    #[test]
    fn what_is_no_object_is_handed_on_for_the_parser_to_refuse() {
        assert_eq!(split(&[b"nonsense\n{}\n"]).0, ["nonsense", "{}"]);
        assert_eq!(split(&[b"}{}"]).0, ["}", "{}"]);
    }

    #[test]
    fn what_was_taken_leaves_no_memory_behind() {
        let mut documents = DocumentSplitter::default();
        documents.add(&b"{}\n".repeat(1000)).expect("memory");
        while documents.take().is_some() {}
        assert_eq!(documents.buffer.capacity(), 0);
    }

    #[test]
    fn white_space_is_nothing() {
        assert_eq!(split(&[b" \n\r\n "]), (vec![], false));
    }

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
