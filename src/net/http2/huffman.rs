//! Decodes the Huffman code of HTTP/2's headers, bit by bit: a server compresses a header once per connection.

const MAX_BITS: usize = 30;

/// The length of each byte's code (RFC 7541, appendix B). The code is canonical: codes count up in the order of length,
/// then of byte.
pub(super) const LENGTHS: [u8; 256] = [
    13, 23, 28, 28, 28, 28, 28, 28, 28, 24, 30, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 30, 28, 28, 28, 28, 28, 28,
    28, 28, 28, 6, 10, 10, 12, 13, 6, 8, 11, 10, 10, 8, 11, 8, 6, 6, 6, 5, 5, 5, 6, 6, 6, 6, 6, 6, 6, 7, 8, 15, 6, 12,
    10, 13, 6, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 8, 7, 8, 13, 19, 13, 14, 6, 15, 5, 6,
    5, 6, 5, 6, 6, 6, 5, 7, 7, 6, 6, 6, 5, 6, 7, 6, 5, 5, 6, 7, 7, 7, 7, 7, 15, 11, 14, 13, 28, 20, 22, 20, 20, 22, 22,
    22, 23, 22, 23, 23, 23, 23, 23, 24, 23, 24, 24, 22, 23, 24, 23, 23, 23, 23, 21, 22, 23, 22, 23, 23, 24, 22, 21, 20,
    22, 22, 23, 23, 21, 23, 22, 22, 24, 21, 22, 23, 23, 21, 21, 22, 21, 23, 22, 23, 23, 20, 22, 22, 22, 23, 22, 22, 23,
    26, 26, 20, 19, 22, 23, 22, 25, 26, 26, 26, 27, 27, 26, 24, 25, 19, 21, 26, 27, 27, 26, 27, 24, 21, 21, 26, 26, 28,
    27, 27, 27, 20, 24, 20, 21, 22, 21, 21, 23, 22, 22, 25, 25, 24, 24, 26, 23, 26, 27, 26, 26, 27, 27, 27, 27, 27, 28,
    27, 27, 27, 27, 27, 26,
];

struct Code {
    /// How many codes have each length.
    counts: [u8; MAX_BITS + 1],
    /// The bytes in the order of their codes.
    bytes: [u8; 256],
}

#[allow(clippy::indexing_slicing, reason = "the compiler evaluates it")]
static CODE: Code = {
    let mut code = Code { counts: [0; MAX_BITS + 1], bytes: [0; 256] };
    let (mut step, mut found) = (0, 0);
    while found < 256 {
        let (length, byte) = (step / 256, step % 256);
        if LENGTHS[byte] as usize == length {
            code.counts[length] += 1;
            code.bytes[found] = byte as u8;
            found += 1;
        }
        step += 1;
    }
    code
};

/// Returns None if the input is invalid, or the text is longer than `max_len`.
pub fn decode(input: &[u8], max_len: usize) -> Option<Vec<u8>> {
    let mut text = Vec::new();
    // The bits read so far, their number, the first code of that length, and how many codes are shorter.
    let (mut bits, mut length, mut first, mut shorter) = (0, 0, 0, 0);
    for bit in input.iter().flat_map(|byte| (0..8).rev().map(move |shift| usize::from(byte >> shift & 1))) {
        (bits, length) = (bits << 1 | bit, length + 1);
        let count = usize::from(*CODE.counts.get(length)?);
        if bits - first >= count {
            (first, shorter) = ((first + count) << 1, shorter + count);
            continue;
        }
        if text.len() == max_len {
            return None;
        }
        text.push(*CODE.bytes.get(shorter + bits - first)?);
        (bits, length, first, shorter) = (0, 0, 0, 0);
    }
    // The last byte is filled with ones.
    (length < 8 && bits + 1 == 1 << length).then_some(text)
}
