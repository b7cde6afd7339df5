//! Fuzz targets for frames, header blocks and the Huffman code.

use super::frame::{FrameReader, HEAD_LEN, MAX_HEADER_BYTES, MAX_PAYLOAD, flag, kind};
use super::hpack::{DYNAMIC_TABLE_SIZE, FIRST_DYNAMIC_INDEX, HeaderDecoder, field_size};
use super::{frame, hpack};
use crate::common::fuzz::{FuzzTarget, same_however_split};

pub const TARGETS: &[FuzzTarget] = &[
    FuzzTarget { name: "http2_frames", seeds: || vec![conversation()], check: check_frames },
    FuzzTarget { name: "hpack", seeds: blocks, check: check_block },
    FuzzTarget { name: "huffman", seeds: || vec![compress(b"application/grpc \0\n\xff")], check: check_huffman },
];

/// The header block `:status: 200`.
pub const HEAD: &[u8] = b"\x88";
pub const TRAILERS: &[u8] = b"\x40\x0bgrpc-status\x010";
const REFUSAL: &[u8] = b"\x88\x7e\x0214\x00\x0cgrpc-message\x0bno%20leader";

/// Every kind of frame that a server sends, on the streams 1 to 7.
pub fn conversation() -> Vec<u8> {
    let mut out = Vec::new();
    let mut add = |kind, flags, stream, payload: &[u8]| frame::write(&mut out, kind, flags, stream, payload);
    add(kind::SETTINGS, 0, 0, &[0, 1, 0, 0, 0, 0, 0, 3, 0, 0, 0, 9, 0, 4, 0, 0, 0, 20]);
    add(kind::SETTINGS, flag::ACK, 0, &[]);
    add(kind::WINDOW_UPDATE, 0, 3, &[0, 0, 0, 9]);
    add(kind::PING, 0, 0, &[2, 4, 16, 16, 9, 14, 7, 7]);
    add(kind::HEADERS, flag::END_HEADERS, 1, HEAD);
    add(kind::HEADERS, flag::END_HEADERS | flag::PADDED | flag::PRIORITY, 3, b"\x01\0\0\0\0\0\x88\0");
    add(kind::DATA, 0, 1, b"\0\0\0");
    add(kind::DATA, 0, 3, b"\0\0\0\0\x01a");
    add(kind::DATA, flag::PADDED, 1, b"\x02\0\x02ok\0\0");
    add(kind::HEADERS, flag::END_STREAM, 1, &TRAILERS[..5]);
    add(kind::CONTINUATION, flag::END_HEADERS, 1, &TRAILERS[5..]);
    add(kind::HEADERS, flag::END_HEADERS | flag::END_STREAM, 5, REFUSAL);
    add(kind::RST_STREAM, 0, 7, &[0, 0, 0, 7]);
    add(kind::GOAWAY, 0, 0, b"\0\0\0\x07\0\0\0\0graceful_stop");
    out
}

fn check_frames(input: &[u8]) -> bool {
    let (_, violation) = same_however_split(input, |pieces| {
        let (mut reader, mut buffer, mut frames) = (FrameReader::default(), Vec::new(), Vec::new());
        for piece in pieces {
            buffer.extend_from_slice(piece);
            let mut rest = &buffer[..];
            while let Some(result) = reader.next(&mut rest).transpose() {
                let Ok(frame) = result else { return (frames, result.err()) };
                frames.push(format!("{frame:?}"));
            }
            assert!(rest.len() < HEAD_LEN + MAX_PAYLOAD);
            buffer.drain(..buffer.len() - rest.len());
        }
        (frames, None)
    });
    violation.is_none()
}

fn blocks() -> Vec<Vec<u8>> {
    let evicting = [&b"\x40\x7f\x81\x07"[..], &[b'n'; 1024], b"\x00\x7e\x00\x7e\x00\x7e\x00\xbf"].concat();
    vec![[TRAILERS, REFUSAL].concat(), b"\x3f\xe1\x01\x48\x82\x64\x02\xbe".to_vec(), evicting]
}

/// The header list and the table stay within their limits.
fn check_block(input: &[u8]) -> bool {
    let (mut decoder, mut list_size, mut table_size) = (HeaderDecoder::default(), 0, 0);
    let result = decoder.decode(input, |name, value| list_size += field_size(name, value));
    for index in FIRST_DYNAMIC_INDEX as u8..u8::MAX {
        let block = if index < 0x7f { vec![0x80 | index] } else { vec![0xff, index - 0x7f] };
        if decoder.decode(&block, |name, value| table_size += field_size(name, value)).is_err() {
            break;
        }
    }
    assert!(list_size <= MAX_HEADER_BYTES && table_size <= DYNAMIC_TABLE_SIZE);
    result.is_ok()
}

/// A text has only one valid encoding.
fn check_huffman(input: &[u8]) -> bool {
    let Some(text) = hpack::decode_huffman(input, usize::MAX) else { return false };
    assert_eq!(compress(&text), input);
    assert!(text.is_empty() || hpack::decode_huffman(input, text.len() - 1).is_none());
    true
}

pub fn compress(text: &[u8]) -> Vec<u8> {
    let mut bits = Vec::new();
    for &byte in text {
        let length = hpack::LENGTHS[usize::from(byte)];
        let earlier = hpack::LENGTHS.into_iter().zip(0..=u8::MAX).filter(|other| *other < (length, byte));
        let code: u32 = earlier.map(|(other, _)| 1 << (length - other)).sum();
        bits.extend((0..length).rev().map(|shift| (code >> shift & 1) as u8));
    }
    bits.resize(bits.len().next_multiple_of(8), 1);
    bits.chunks(8).map(|bits| bits.iter().fold(0, |byte, bit| byte << 1 | bit)).collect()
}
