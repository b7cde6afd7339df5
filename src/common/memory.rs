//! Memory whose size a caller or an answer decides: where there is none, the call fails, and not the process.

use std::borrow::Cow;

use bytes::{Bytes, BytesMut};

use super::error::{Error, Result};
use super::status::Status;

/// From here on an allocation may fail and be told; a smaller one that fails ends the process, as everywhere in Rust.
pub const LARGE: usize = 64 << 10;

/// Left over by every large allocation for the small ones that come after it.
const SPARE: usize = 1 << 20;

/// The error of a caller who wanted more than there is.
pub fn lacking(bytes: usize, what: &str) -> Error {
    Error::new(Status::NoMemory, format!("there is no memory for {bytes} bytes of {what}"))
}

/// An empty text with room for that many bytes, and not for more.
pub fn text(bytes: usize, what: &str) -> Result<String> {
    if bytes <= LARGE {
        return Ok(String::with_capacity(bytes));
    }
    let mut text = String::new();
    match text.try_reserve_exact(bytes).is_ok() && leaves_some(bytes) {
        true => Ok(text),
        false => Err(lacking(bytes, what)),
    }
}

/// An empty list with room for that many elements, and not for more.
pub fn list<T>(elements: usize, what: &str) -> Result<Vec<T>> {
    let bytes = elements.saturating_mul(size_of::<T>());
    if bytes <= LARGE {
        return Ok(Vec::with_capacity(elements));
    }
    let mut list = Vec::new();
    match list.try_reserve_exact(elements).is_ok() && leaves_some(bytes) {
        true => Ok(list),
        false => Err(lacking(bytes, what)),
    }
}

/// Makes room for more elements, and for some beyond, so that a list which grows is not moved each time.
#[inline]
pub fn grow<T>(list: &mut Vec<T>, more: usize, what: &str) -> Result<()> {
    if list.capacity() - list.len() >= more { Ok(()) } else { grow_slowly(list, more, what) }
}

#[cold]
fn grow_slowly<T>(list: &mut Vec<T>, more: usize, what: &str) -> Result<()> {
    let bytes = list.len().saturating_add(more).saturating_mul(size_of::<T>());
    let grown = list.try_reserve(more).is_ok();
    if grown && leaves_some(bytes) { Ok(()) } else { Err(lacking(bytes, what)) }
}

/// All that the iterator brings.
pub fn collected<T>(elements: impl Iterator<Item = T>, what: &str) -> Result<Vec<T>> {
    let mut collected = list(elements.size_hint().0, what)?;
    for element in elements {
        grow(&mut collected, 1, what)?;
        collected.push(element);
    }
    Ok(collected)
}

/// Appends bytes to a buffer that by itself would grow without asking.
pub fn append(buffer: &mut BytesMut, piece: &[u8], what: &str) -> Result<()> {
    let length = buffer.len().saturating_add(piece.len());
    if length > buffer.capacity() {
        let mut larger = list(length.saturating_mul(2), what)?;
        larger.extend_from_slice(buffer);
        // Nobody else has these bytes, so that they are not copied.
        *buffer = Bytes::from(larger).into();
    }
    buffer.extend_from_slice(piece);
    Ok(())
}

/// Bytes as text, in which U+FFFD stands for what is none.
pub fn lossy<'a>(bytes: &'a [u8], what: &str) -> Result<Cow<'a, str>> {
    const REPLACEMENT: &str = "\u{fffd}";
    if let Ok(text) = std::str::from_utf8(bytes) {
        return Ok(text.into());
    }
    let parts =
        || bytes.utf8_chunks().map(|part| [part.valid(), if part.invalid().is_empty() { "" } else { REPLACEMENT }]);
    let mut text = text(parts().flatten().map(str::len).sum(), what)?;
    text.extend(parts().flatten());
    Ok(text.into())
}

pub fn copy(text: &str, what: &str) -> Result<String> {
    joined(&[text], what)
}

pub fn copy_bytes(bytes: &[u8], what: &str) -> Result<Vec<u8>> {
    let mut copy = list(bytes.len(), what)?;
    copy.extend_from_slice(bytes);
    Ok(copy)
}

/// The parts behind each other.
pub fn joined(parts: &[&str], what: &str) -> Result<String> {
    let mut joined = text(parts.iter().map(|part| part.len()).sum(), what)?;
    parts.iter().for_each(|part| joined.push_str(part));
    Ok(joined)
}

/// Whether there is as much at this moment, for what a foreign library allocates without asking.
pub fn room(bytes: usize, what: &str) -> Result<()> {
    if bytes <= LARGE { Ok(()) } else { list::<u8>(bytes, what).map(drop) }
}

/// Whether there is enough for what is small, where many small things add up.
pub fn spare(what: &str) -> Result<()> {
    room(SPARE, what)
}

/// Small allocations that add up to something large, which is looked for while they are made.
#[derive(Debug, Default)]
pub struct Small(usize);

impl Small {
    pub fn add(&mut self, bytes: usize, what: &str) -> Result<()> {
        /// What an allocator takes besides, and what is around a text.
        const BESIDES: usize = 128;
        self.0 = self.0.saturating_add(bytes).saturating_add(BESIDES);
        if self.0 < SPARE / 4 {
            return Ok(());
        }
        self.0 = 0;
        spare(what)
    }
}

fn leaves_some(bytes: usize) -> bool {
    bytes <= LARGE || Vec::<u8>::new().try_reserve_exact(SPARE).is_ok()
}

/// Why a body beyond `max_body` is not read, and what to do where it is meant to be.
pub fn over_the_limit(max_body: usize) -> String {
    format!("over the limit of {max_body} bytes; etcd_config_set_max_response_bytes sets another one")
}

/// Memory that is set aside for a body before it has arrived.
pub const LARGEST_GUESS: usize = 16 << 20;

#[cfg(test)]
mod tests {
    use super::*;

    /// More than any machine has.
    const ENDLESS: usize = usize::MAX >> 2;

    #[test]
    fn what_is_not_there_is_an_error_with_its_size_and_purpose() {
        let endless = [
            text(ENDLESS, "a value").map(drop),
            list::<u8>(ENDLESS, "a value").map(drop),
            list::<u64>(ENDLESS, "a value").map(drop),
            grow(&mut vec![0_u8], ENDLESS, "a value"),
            room(ENDLESS, "a value"),
        ];
        for error in endless.map(|result| result.expect_err("endless")) {
            assert_eq!(error.status(), Status::NoMemory);
            assert!(error.message().contains("bytes of a value"), "{error}");
        }
    }

    #[test]
    fn a_buffer_grows_by_itself_as_little_as_by_us() {
        let (mut buffer, mut expected) = (BytesMut::new(), Vec::new());
        for number in 0..100_u8 {
            let piece = vec![number; LARGE / 8];
            append(&mut buffer, &piece, "a buffer").expect("room");
            expected.extend_from_slice(&piece);
            if number % 7 == 0 {
                let taken = buffer.split_to(LARGE / 16);
                assert_eq!(taken, expected[..LARGE / 16]);
                expected.drain(..LARGE / 16);
            }
        }
        assert_eq!(buffer, expected);
    }

    #[test]
    fn what_is_no_text_is_shown_as_the_standard_library_shows_it() {
        for bytes in [&b""[..], b"abc", b"a\xffb", b"\xe2\x82", b"\xf0\x9f\x92\xe2\x82\xac\xff\xff"] {
            assert_eq!(lossy(bytes, "a text").expect("room"), String::from_utf8_lossy(bytes));
        }
    }

    #[test]
    fn all_that_an_iterator_brings_is_collected() {
        let odd = (0..100_000_u64).filter(|number| number % 2 == 1);
        assert_eq!(collected(odd.clone(), "numbers").expect("room"), odd.collect::<Vec<_>>());
    }

    #[test]
    fn what_is_there_is_given_and_no_more() {
        assert_eq!(text(LARGE + 1, "a value").expect("room").capacity(), LARGE + 1);
        assert_eq!(joined(&["a", "", "bc"], "a value").expect("room"), "abc");
        let mut list = vec![1, 2];
        grow(&mut list, 1, "a list").expect("room");
        assert!(list.capacity() >= 3);
        room(LARGE, "anything").expect("a small one is always there");
    }
}
