//! gRPC message framing: a compression flag, a length and the payload. Enforces the size limit on received messages.

use bytes::{Buf, BufMut, Bytes};
use prost::Message;

use crate::common::error::Result;
use crate::common::memory;
use crate::common::memory::MAX_PREALLOCATION;

pub const PREFIX_LEN: usize = 5;

/// So many bytes of a message tell whom it concerns: they hold etcd's header and a watch id.
pub const HEAD_LEN: usize = 256;

/// Encodes a request with its prefix.
pub fn encode(message: &impl Message) -> Result<Bytes> {
    let length = message.encoded_len();
    // Uses a `Vec`, because its allocation can fail without aborting.
    let mut buffer = memory::vec_with_capacity::<u8>(length.saturating_add(PREFIX_LEN), "a request")?;
    buffer.put_u8(0);
    buffer.put_u32(u32::try_from(length).unwrap_or(u32::MAX));
    message.encode_raw(&mut buffer);
    Ok(buffer.into())
}

/// Why a body has no acceptable message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Malformed {
    /// The client never offers compression.
    Compressed,
    Unfinished,
    MoreThanOne,
    TooLarge,
}

/// Reassembles messages from the pieces of a body. A message that arrives in one piece is not copied.
#[derive(Debug, Default)]
pub struct MessageBuffer {
    /// The only piece so far, or what is left of it.
    single: Bytes,
    /// The concatenated pieces, if there was more than one.
    joined: Vec<u8>,
    /// The bytes of a skipped message that have yet to arrive.
    to_skip: usize,
    /// The piece that could not be appended for lack of memory, kept for `skip`.
    unjoined: Bytes,
}

impl MessageBuffer {
    pub fn is_empty(&self) -> bool {
        self.single.is_empty() && self.joined.is_empty()
    }

    /// Appends a piece. After an allocation failure, the message can still be skipped.
    pub fn add(&mut self, mut piece: Bytes) -> Result<()> {
        let skipped = self.to_skip.min(piece.len());
        self.to_skip -= skipped;
        piece.advance(skipped);
        if piece.is_empty() {
            return Ok(());
        }
        if self.is_empty() {
            self.single = piece;
            return Ok(());
        }
        if let Err(error) = self.reserve(piece.len()) {
            self.unjoined = piece;
            return Err(error);
        }
        self.joined.extend_from_slice(&std::mem::take(&mut self.single));
        self.joined.extend_from_slice(&piece);
        Ok(())
    }

    fn reserve(&mut self, more: usize) -> Result<()> {
        let more = more.saturating_add(self.single.len());
        // Allocate once for the whole message. The announced size is untrusted, so cap it.
        let announced = length(&self.single).unwrap_or(0).min(MAX_PREALLOCATION).saturating_add(PREFIX_LEN);
        let capacity = if self.joined.is_empty() { announced.max(more) } else { more };
        memory::reserve(&mut self.joined, capacity, "an answer")
    }

    /// The received part of the next message, with its prefix and any later messages.
    pub fn buffered(&self) -> &[u8] {
        if self.joined.is_empty() { &self.single } else { &self.joined }
    }

    /// The first `HEAD_LEN` bytes of the next message, or all of a shorter one. None until they have arrived.
    pub fn head(&self) -> Option<&[u8]> {
        self.buffered().get(PREFIX_LEN..)?.get(..length(self.buffered())?.min(HEAD_LEN))
    }

    /// Skips the next message, including the part that has yet to arrive. Used only for messages that are too large.
    pub fn skip(&mut self) {
        let buffered = self.buffered();
        let length = length(buffered).unwrap_or(0).saturating_add(PREFIX_LEN);
        let (missing, unjoined) = (length.saturating_sub(buffered.len()), std::mem::take(&mut self.unjoined));
        let rest = match unjoined.get(missing..) {
            Some(_) if missing > 0 => unjoined.slice(missing..),
            _ => self.buffered().get(length..).map(Bytes::copy_from_slice).unwrap_or_default(),
        };
        let to_skip = missing.saturating_sub(unjoined.len());
        (self.single, self.joined, self.to_skip) = (rest, Vec::new(), to_skip);
    }

    /// Returns the next message without its prefix, or None if it is incomplete. One that is too large has its `head`.
    pub fn take(&mut self, max_size: usize) -> Result<Option<Bytes>, Malformed> {
        let buffered = self.buffered();
        let end = match framed_length(buffered, max_size) {
            Ok(Some(end)) => end,
            Ok(None) => return Ok(None),
            Err(Malformed::TooLarge) if self.head().is_none() => return Ok(None),
            Err(malformed) => return Err(malformed),
        };
        if buffered.len() < end {
            return Ok(None);
        }
        if !self.joined.is_empty() {
            // The remainder becomes a single piece.
            self.single = std::mem::take(&mut self.joined).into();
        }
        let mut message = self.single.split_to(end);
        Ok(Some(message.split_off(PREFIX_LEN)))
    }
}

/// The length, with its prefix, of the message that starts in `buffered`. None if the prefix is incomplete.
pub fn framed_length(buffered: &[u8], max_size: usize) -> Result<Option<usize>, Malformed> {
    let Some(length) = length(buffered) else { return Ok(None) };
    if buffered.first().is_some_and(|flag| *flag != 0) {
        return Err(Malformed::Compressed);
    }
    if length > max_size {
        return Err(Malformed::TooLarge);
    }
    Ok(Some(length.saturating_add(PREFIX_LEN)))
}

fn length(buffered: &[u8]) -> Option<usize> {
    let length: [u8; 4] = buffered.get(1..PREFIX_LEN)?.try_into().ok()?;
    usize::try_from(u32::from_be_bytes(length)).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// prost encodes a string as a message with one field.
    fn message(value: &str) -> String {
        value.to_owned()
    }

    #[test]
    fn messages_are_found_wherever_the_pieces_end() {
        let sent = ["one", "", "three"].map(message);
        let wire: Vec<u8> = sent.iter().flat_map(|message| encode(message).expect("memory")).collect();
        for size in 1..=wire.len() {
            let (mut incoming, mut found) = (MessageBuffer::default(), Vec::new());
            for piece in wire.chunks(size) {
                incoming.add(Bytes::copy_from_slice(piece)).expect("memory");
                while let Some(message) = incoming.take(100).expect("a message") {
                    found.push(String::decode(message).expect("of this kind"));
                }
            }
            assert!(found == sent && incoming.is_empty(), "pieces of {size} bytes");
        }
    }

    #[test]
    fn a_message_that_is_too_large_is_left_out_wherever_the_pieces_end() {
        let sent = ["one", &"too large".repeat(HEAD_LEN), "three"].map(message);
        let wire: Vec<u8> = sent.iter().flat_map(|message| encode(message).expect("memory")).collect();
        for size in 1..=wire.len() {
            let (mut incoming, mut found, mut skipped) = (MessageBuffer::default(), Vec::new(), 0);
            for piece in wire.chunks(size) {
                incoming.add(Bytes::copy_from_slice(piece)).expect("memory");
                loop {
                    match incoming.take(12) {
                        Ok(Some(message)) => found.push(String::decode(message).expect("of this kind")),
                        Ok(None) => break,
                        Err(Malformed::TooLarge) => {
                            assert_eq!(incoming.head().map(<[u8]>::len), Some(HEAD_LEN), "pieces of {size} bytes");
                            incoming.skip();
                            skipped += 1;
                        }
                        Err(malformed) => panic!("{malformed:?}"),
                    }
                }
            }
            assert_eq!((found, skipped), (vec![sent[0].clone(), sent[2].clone()], 1), "pieces of {size} bytes");
        }
    }

    #[test]
    fn a_message_for_which_there_is_no_memory_is_left_out_wherever_the_pieces_end() {
        let sent = ["one", "a message that is large", "three"].map(message);
        let wire: Vec<u8> = sent.iter().flat_map(|message| encode(message).expect("memory")).collect();
        for size in 1..=wire.len() {
            let (mut incoming, mut found, mut skipped) = (MessageBuffer::default(), Vec::new(), 0);
            for piece in wire.chunks(size).map(Bytes::copy_from_slice) {
                // Simulates `add` running out of memory for another piece of the second message.
                if skipped == 0 && found.len() == 1 && incoming.buffered().len() >= PREFIX_LEN {
                    incoming.unjoined = piece;
                    incoming.skip();
                    skipped += 1;
                } else {
                    incoming.add(piece).expect("memory");
                }
                while let Some(message) = incoming.take(100).expect("a message") {
                    found.push(String::decode(message).expect("of this kind"));
                }
            }
            assert_eq!(found.len() + skipped, 3, "pieces of {size} bytes");
            assert_eq!((&found[0], found.last()), (&sent[0], sent.last()), "pieces of {size} bytes");
        }
    }

    #[test]
    fn what_is_no_single_message_is_refused() {
        let wire = encode(&message("one")).expect("memory");
        let only = |pieces: &[&[u8]], max_size| {
            let mut incoming = MessageBuffer::default();
            pieces.iter().for_each(|piece| incoming.add(Bytes::copy_from_slice(piece)).expect("memory"));
            incoming.take(max_size).map(|message| (message.is_some(), incoming.is_empty()))
        };
        assert_eq!(only(&[&wire], 100), Ok((true, true)));
        assert_eq!(only(&[&wire[..7]], 100), Ok((false, false)));
        assert_eq!(only(&[], 100), Ok((false, true)));
        assert_eq!(only(&[&wire, &wire], 100), Ok((true, false)));
        assert_eq!(only(&[&wire], 3), Err(Malformed::TooLarge));
        assert_eq!(only(&[&[1, 0, 0, 0, 0]], 100), Err(Malformed::Compressed));
    }
}
