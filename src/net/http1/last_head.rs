//! The last head of a connection. Those of etcd differ in their digits alone: a head that looks like the one before it means the
//! same, and is not taken apart.

use super::framing::Announcement;
use super::head::Meaning;
use super::headers::Name;

/// `HTTP/1.1 200`, whose digits mean something.
const STATUS_LINE: usize = 12;

#[derive(Debug, Default)]
pub struct LastHead {
    bytes: Vec<u8>,
    meaning: Option<Meaning>,
}

impl LastHead {
    pub fn remember(&mut self, head: &[u8], meaning: Meaning) {
        // Several lengths have to be compared with each other, and an empty line may stand before the status.
        let is_plain = meaning.announcement.length_lines() <= 1 && head.starts_with(b"HTTP/");
        self.meaning = is_plain.then_some(meaning);
        self.bytes.clear();
        self.bytes.extend_from_slice(head);
    }

    /// The length and the meaning of the head at the front of what has come, if it looks like this one.
    pub fn meaning_of(&self, incoming: &[u8]) -> Option<(usize, Meaning)> {
        let meaning = self.meaning?;
        let head = incoming.get(..self.bytes.len())?;
        if head.get(..STATUS_LINE) != self.bytes.get(..STATUS_LINE) || !differ_in_digits_alone(head, &self.bytes) {
            return None;
        }
        let mut announcement = meaning.announcement;
        // Chunks count more than a length.
        if !announcement.is_coded()
            && let Some(length) = meaning.places.value(head, Name::ContentLength)
        {
            announcement = Announcement::default();
            announcement.content_length(length);
        }
        Some((head.len(), Meaning { announcement, ..meaning }))
    }
}

/// Without a branch, so that many bytes are compared at once.
fn differ_in_digits_alone(head: &[u8], other: &[u8]) -> bool {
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

    /// What the second of two heads says, with and without the first before it.
    fn read_behind(first: &str, second: &str) -> [String; 2] {
        let mut last = LastHead::default();
        head::take(&mut BytesMut::from(first), &mut last).expect("sensible").expect("a head");
        [&mut last, &mut LastHead::default()].map(|last| format!("{:?}", head::take(&mut BytesMut::from(second), last)))
    }

    #[test]
    fn a_head_means_the_same_whatever_came_before_it() {
        let twice = HEAD.replace("\r\n\r\n", "\r\nContent-Length: 10\r\n\r\n");
        let chunked = HEAD.replace("\r\n\r\n", "\r\nTransfer-Encoding: chunked\r\n\r\n");
        let behind_a_line = format!("\r\n{HEAD}");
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
            (&behind_a_line, "200", "204"),
        ] {
            let [behind, alone] = read_behind(first, &first.replace(old, new));
            assert_eq!(behind, alone, "{old} -> {new}");
        }
    }

    #[test]
    fn a_head_that_differs_in_digits_is_not_taken_apart_again() {
        let mut last = LastHead::default();
        head::take(&mut BytesMut::from(HEAD), &mut last).expect("sensible").expect("a head");
        assert!(last.meaning_of(HEAD.replace("41", "97").replace("10", "99").as_bytes()).is_some());
        assert!(last.meaning_of(HEAD.replace("41", "123").as_bytes()).is_none());
        assert!(last.meaning_of(HEAD.as_bytes().get(1..).expect("more")).is_none());
    }
}
