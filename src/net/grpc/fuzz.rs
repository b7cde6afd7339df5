//! Fuzz targets for the framing of messages and for the status of a call.

use bytes::Bytes;
use http::{HeaderMap, HeaderValue};

use super::message::{HEAD_LEN, Malformed, MessageBuffer, PREFIX_LEN};
use super::response::{UnaryBody, ending_in_trailers};
use crate::common::fuzz::{FuzzTarget, same_however_split, texts};

pub const TARGETS: &[FuzzTarget] = &[
    FuzzTarget { name: "grpc_messages", seeds: || texts(BODIES), check: check_messages },
    FuzzTarget { name: "grpc_status", seeds: || texts(&["\x0eno leader%0A%E2%82%AC 100%"]), check: check_status },
];

const MAX_MESSAGE: usize = 12;
const BODIES: &[&str] = &["\0\0\0\0\x03one", "\0\0\0\0\0\0\0\0\0\x0dfar too large\0\0\0\0\x03two"];

/// Streaming and unary calls find the same messages.
fn check_messages(input: &[u8]) -> bool {
    let messages = same_however_split(input, |pieces| {
        let (mut buffer, mut messages) = (MessageBuffer::default(), Vec::new());
        for piece in pieces {
            buffer.add(Bytes::copy_from_slice(piece)).expect("memory");
            while let Some(message) = buffer.take(MAX_MESSAGE).transpose() {
                match message {
                    Ok(message) => messages.push(message),
                    Err(Malformed::TooLarge) => buffer.skip(),
                    Err(_) => return messages,
                }
            }
            assert!(buffer.buffered().len() < PREFIX_LEN + MAX_MESSAGE.max(HEAD_LEN));
        }
        messages
    });
    let response = same_however_split(input, |mut pieces| {
        let mut body = UnaryBody::new(MAX_MESSAGE);
        pieces.try_for_each(|piece| body.add(piece)).ok()?;
        body.take_message().ok()
    });
    assert_eq!(response.as_ref(), messages.first().filter(|only| PREFIX_LEN + only.len() == input.len()));
    !messages.is_empty()
}

/// The input is a code and a message. The message is kept, on one line.
fn check_status(input: &[u8]) -> bool {
    let [code @ 1..=u8::MAX, text @ ..] = input else { return false };
    let Ok(message) = HeaderValue::from_bytes(text) else { return false };
    let mut trailers = HeaderMap::new();
    trailers.insert("grpc-status", u16::from(*code).into());
    trailers.insert("grpc-message", message);
    let Ok(Err(refusal)) = ending_in_trailers(Some(&trailers)) else { panic!("no refusal") };
    assert_eq!((refusal.code.0, refusal.message.is_empty()), (u32::from(*code), text.is_empty()));
    assert!(!refusal.message.contains(char::is_control) && refusal.message.chars().count() <= text.len());
    true
}
