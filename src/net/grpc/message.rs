//! Messages on the wire: a flag, a length, and the bytes.

use bytes::{Buf, BufMut, Bytes};
use prost::Message;

use crate::common::error::Result;
use crate::common::memory;
use crate::common::memory::LARGEST_GUESS;

pub const PREFIX: usize = 5;

/// A request with its prefix.
pub fn encode(message: &impl Message) -> Result<Bytes> {
    let length = message.encoded_len();
    // Asked for as a list, since that is what can fail.
    let mut room = memory::list::<u8>(length.saturating_add(PREFIX), "a request")?;
    room.put_u8(0);
    room.put_u32(u32::try_from(length).unwrap_or(u32::MAX));
    message.encode_raw(&mut room);
    Ok(room.into())
}

/// Why bytes are no message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Malformed {
    /// Nobody asked for compressed messages.
    Compressed,
    Unfinished,
    MoreThanOne,
    TooLarge,
}

/// Puts the pieces of a body together. What comes in one piece is not copied.
#[derive(Debug, Default)]
pub struct Incoming {
    /// The only piece so far, or what is left of it.
    whole: Bytes,
    /// All of them, when there was more than one.
    joined: Vec<u8>,
    /// What is still to come of a message that is left out.
    skipped: usize,
    /// The piece for which there was no memory, until the message is left out.
    unjoined: Bytes,
}

impl Incoming {
    pub fn is_empty(&self) -> bool {
        self.whole.is_empty() && self.joined.is_empty()
    }

    /// Where there is no memory for it, the message can still be left out.
    pub fn add(&mut self, mut piece: Bytes) -> Result<()> {
        let skipped = self.skipped.min(piece.len());
        self.skipped -= skipped;
        piece.advance(skipped);
        if piece.is_empty() {
            return Ok(());
        }
        if self.is_empty() {
            self.whole = piece;
            return Ok(());
        }
        if let Err(error) = self.make_room(piece.len()) {
            self.unjoined = piece;
            return Err(error);
        }
        self.joined.extend_from_slice(&std::mem::take(&mut self.whole));
        self.joined.extend_from_slice(&piece);
        Ok(())
    }

    fn make_room(&mut self, more: usize) -> Result<()> {
        let more = more.saturating_add(self.whole.len());
        // Once for the whole message, which is believed only so far.
        let announced = length(&self.whole).unwrap_or(0).min(LARGEST_GUESS).saturating_add(PREFIX);
        let room = if self.joined.is_empty() { announced.max(more) } else { more };
        memory::grow(&mut self.joined, room, "an answer")
    }

    /// What is here of the next message, with its prefix, and perhaps of others behind it.
    pub fn begun(&self) -> &[u8] {
        if self.joined.is_empty() { &self.whole } else { &self.joined }
    }

    /// Leaves the next message out. Only what is too large is left out, so that no more than its beginning is here.
    pub fn skip(&mut self) {
        let begun = self.begun();
        let length = length(begun).unwrap_or(0).saturating_add(PREFIX);
        let (missing, behind) = (length.saturating_sub(begun.len()), std::mem::take(&mut self.unjoined));
        let rest = match behind.get(missing..) {
            Some(_) if missing > 0 => behind.slice(missing..),
            _ => self.begun().get(length..).map(Bytes::copy_from_slice).unwrap_or_default(),
        };
        let skipped = missing.saturating_sub(behind.len());
        (self.whole, self.joined, self.skipped) = (rest, Vec::new(), skipped);
    }

    /// The next message that is here as a whole, without its prefix.
    pub fn take(&mut self, largest: usize) -> std::result::Result<Option<Bytes>, Malformed> {
        let begun = self.begun();
        let Some(length) = length(begun) else { return Ok(None) };
        if begun.first().is_some_and(|flag| *flag != 0) {
            return Err(Malformed::Compressed);
        }
        if length > largest {
            return Err(Malformed::TooLarge);
        }
        let end = length.saturating_add(PREFIX);
        if begun.len() < end {
            return Ok(None);
        }
        if !self.joined.is_empty() {
            // What follows is in one piece now.
            self.whole = std::mem::take(&mut self.joined).into();
        }
        let mut message = self.whole.split_to(end);
        Ok(Some(message.split_off(PREFIX)))
    }
}

fn length(begun: &[u8]) -> Option<usize> {
    let length: [u8; 4] = begun.get(1..PREFIX)?.try_into().ok()?;
    usize::try_from(u32::from_be_bytes(length)).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::v3::messages::{KeyValue, PutResponse};

    fn message(value: &'static str) -> PutResponse {
        let prev_kv = KeyValue { value: Bytes::from_static(value.as_bytes()), ..KeyValue::default() };
        PutResponse { prev_kv: Some(prev_kv), ..PutResponse::default() }
    }

    #[test]
    fn messages_are_found_wherever_the_pieces_end() {
        let sent = ["one", "", "three"].map(message);
        let wire: Vec<u8> = sent.iter().flat_map(|message| encode(message).expect("memory")).collect();
        for size in 1..=wire.len() {
            let (mut incoming, mut found) = (Incoming::default(), Vec::new());
            for piece in wire.chunks(size) {
                incoming.add(Bytes::copy_from_slice(piece)).expect("memory");
                while let Some(message) = incoming.take(100).expect("a message") {
                    found.push(PutResponse::decode(message).expect("of this kind"));
                }
            }
            assert!(found == sent && incoming.is_empty(), "pieces of {size} bytes");
        }
    }

    #[test]
    fn a_message_that_is_too_large_is_left_out_wherever_the_pieces_end() {
        let sent = ["one", "a message that is too large", "three"].map(message);
        let wire: Vec<u8> = sent.iter().flat_map(|message| encode(message).expect("memory")).collect();
        for size in 1..=wire.len() {
            let (mut incoming, mut found, mut left_out) = (Incoming::default(), Vec::new(), 0);
            for piece in wire.chunks(size) {
                incoming.add(Bytes::copy_from_slice(piece)).expect("memory");
                loop {
                    match incoming.take(12) {
                        Ok(Some(message)) => found.push(PutResponse::decode(message).expect("of this kind")),
                        Ok(None) => break,
                        Err(Malformed::TooLarge) => {
                            incoming.skip();
                            left_out += 1;
                        }
                        Err(malformed) => panic!("{malformed:?}"),
                    }
                }
            }
            assert_eq!((found, left_out), (vec![sent[0].clone(), sent[2].clone()], 1), "pieces of {size} bytes");
        }
    }

    #[test]
    fn a_message_for_which_there_is_no_memory_is_left_out_wherever_the_pieces_end() {
        let sent = ["one", "a message that is large", "three"].map(message);
        let wire: Vec<u8> = sent.iter().flat_map(|message| encode(message).expect("memory")).collect();
        for size in 1..=wire.len() {
            let (mut incoming, mut found, mut left_out) = (Incoming::default(), Vec::new(), 0);
            for piece in wire.chunks(size).map(Bytes::copy_from_slice) {
                // As `add` does it where nothing can be had for another piece of the second message.
                if left_out == 0 && found.len() == 1 && incoming.begun().len() >= PREFIX {
                    incoming.unjoined = piece;
                    incoming.skip();
                    left_out += 1;
                } else {
                    incoming.add(piece).expect("memory");
                }
                while let Some(message) = incoming.take(100).expect("a message") {
                    found.push(PutResponse::decode(message).expect("of this kind"));
                }
            }
            assert_eq!(found.len() + left_out, 3, "pieces of {size} bytes");
            assert_eq!((&found[0], found.last()), (&sent[0], sent.last()), "pieces of {size} bytes");
        }
    }

    #[test]
    fn what_is_no_single_message_is_refused() {
        let wire = encode(&message("one")).expect("memory");
        let only = |pieces: &[&[u8]], largest| {
            let mut incoming = Incoming::default();
            pieces.iter().for_each(|piece| incoming.add(Bytes::copy_from_slice(piece)).expect("memory"));
            incoming.take(largest).map(|message| (message.is_some(), incoming.is_empty()))
        };
        assert_eq!(only(&[&wire], 100), Ok((true, true)));
        assert_eq!(only(&[&wire[..7]], 100), Ok((false, false)));
        assert_eq!(only(&[], 100), Ok((false, true)));
        assert_eq!(only(&[&wire, &wire], 100), Ok((true, false)));
        assert_eq!(only(&[&wire], 3), Err(Malformed::TooLarge));
        assert_eq!(only(&[&[1, 0, 0, 0, 0]], 100), Err(Malformed::Compressed));
    }
}
