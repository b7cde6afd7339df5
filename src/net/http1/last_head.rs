//! Caches the last response head of a connection. Consecutive heads from etcd usually differ only in digits, and such a
//! head need not be parsed again.

use super::framing::FramingHeaders;
use super::head::HeadInfo;
use super::headers::Name;

/// The length of `HTTP/1.1 200`. These digits must match exactly.
const STATUS_PREFIX_BYTES: usize = 12;

#[derive(Debug, Default)]
pub struct LastHead {
    bytes: Vec<u8>,
    info: Option<HeadInfo>,
}

impl LastHead {
    pub fn remember(&mut self, head: &[u8], info: HeadInfo) {
        // Repeated lengths must be compared with each other, and a leading empty line shifts the status.
        let is_cacheable = info.framing_headers.length_lines() <= 1 && head.starts_with(b"HTTP/");
        self.info = is_cacheable.then_some(info);
        self.bytes.clear();
        self.bytes.extend_from_slice(head);
    }

    /// Returns the length and information of the head at the front of `incoming`, if it matches the cached one.
    pub fn lookup(&self, incoming: &[u8]) -> Option<(usize, HeadInfo)> {
        let info = self.info?;
        let head = incoming.get(..self.bytes.len())?;
        if head.get(..STATUS_PREFIX_BYTES) != self.bytes.get(..STATUS_PREFIX_BYTES)
            || !differ_only_in_digits(head, &self.bytes)
        {
            return None;
        }
        let mut framing_headers = info.framing_headers;
        // Transfer-Encoding overrides Content-Length.
        if !framing_headers.has_transfer_encoding()
            && let Some(length) = info.ranges.value(head, Name::ContentLength)
        {
            framing_headers = FramingHeaders::default();
            framing_headers.content_length(length);
        }
        Some((head.len(), HeadInfo { framing_headers, ..info }))
    }
}

/// Branchless, so that the compiler can vectorize it. Inlined, with the call profile, it does not.
#[inline(never)]
fn differ_only_in_digits(head: &[u8], other: &[u8]) -> bool {
    let is_alike = |(one, other): (&u8, &u8)| (one == other) | (one.is_ascii_digit() & other.is_ascii_digit());
    head.iter().zip(other).fold(true, |all, pair| all & is_alike(pair))
}

#[cfg(test)]
mod tests {
    use bytes::BytesMut;

    use super::*;
    use crate::net::http1::head;

    const HEAD: &str =
        "HTTP/1.1 200 OK\r\nX-Etcd-Index: 41\r\nDate: Sun, 22 Nov 2026 19:45:47 GMT\r\nContent-Length: 10\r\n\r\n";

    /// Parses `second` with and without `first` in the cache.
    fn parse_after(first: &str, second: &str) -> [String; 2] {
        let mut last = LastHead::default();
        head::take(&mut BytesMut::from(first), &mut last).expect("sensible").expect("a head");
        [&mut last, &mut LastHead::default()].map(|last| format!("{:?}", head::take(&mut BytesMut::from(second), last)))
    }

    #[test]
    fn a_head_means_the_same_whatever_came_before_it() {
        let twice = HEAD.replace("\r\n\r\n", "\r\nContent-Length: 10\r\n\r\n");
        let chunked = HEAD.replace("\r\n\r\n", "\r\nTransfer-Encoding: chunked\r\n\r\n");
        let after_empty_line = format!("\r\n{HEAD}");
        for (first, old, new) in [
            (HEAD, "", ""),
            (HEAD, "41", "97"),
            (HEAD, "41", "9x"),
            (HEAD, "41", "123"),
            (HEAD, "Length: 10", "Length: 99"),
            (HEAD, "Length: 10", "Length: 1x"),
            (HEAD, "HTTP/1.1", "HTTP/1.0"),
            (HEAD, "200", "204"),
            (HEAD, "200", "100"),
            (HEAD, "Date", "Dote"),
            (HEAD, "\r\n\r\n", "\r\n"),
            (HEAD, "\r\n\r\n", "\r\nConnection: close\r\n\r\n"),
            (&twice, "Length: 10\r\n\r\n", "Length: 11\r\n\r\n"),
            (&chunked, "Length: 10", "Length: 99"),
            (&after_empty_line, "200", "204"),
        ] {
            let [cached, uncached] = parse_after(first, &first.replace(old, new));
            assert_eq!(cached, uncached, "{old} -> {new}");
        }
    }

    #[test]
    fn a_head_that_differs_in_digits_is_not_taken_apart_again() {
        let mut last = LastHead::default();
        head::take(&mut BytesMut::from(HEAD), &mut last).expect("sensible").expect("a head");
        assert!(last.lookup(HEAD.replace("41", "97").replace("10", "99").as_bytes()).is_some());
        assert!(last.lookup(HEAD.replace("41", "123").as_bytes()).is_none());
        assert!(last.lookup(HEAD.as_bytes().get(1..).expect("more")).is_none());
    }
}
