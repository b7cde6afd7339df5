//! Splits a watch body into JSON documents. A document ends where its outermost bracket closes; the newline that etcd
//! appends is not required.

use bytes::{Bytes, BytesMut};

use crate::common::error::Result;
use crate::common::memory;
use crate::v2::json_reader::Nesting;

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

#[cfg(test)]
mod tests {
    use super::*;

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
}
