//! Fallible allocation, for sizes that a caller or a response controls. When memory runs out, the call fails and the
//! process survives. The `what` parameters name the allocation's purpose in the error message.

use std::borrow::Cow;
use std::hint::black_box;

use bytes::{Bytes, BytesMut};

use super::error::{Error, Result};
use super::status::Status;

/// A failed allocation above this size returns an error. A smaller one may abort the process, as usual in Rust.
pub const LARGE: usize = 64 << 10;

/// Every large allocation must leave this much free for the small ones that follow.
const HEADROOM: usize = 1 << 20;

/// The error for a failed allocation.
pub fn out_of_memory(bytes: usize, what: &str) -> Error {
    Error::new(Status::NoMemory, format!("there is no memory for {bytes} bytes of {what}"))
}

/// Returns an empty string with a capacity of exactly `bytes`.
pub fn string_with_capacity(bytes: usize, what: &str) -> Result<String> {
    if bytes <= LARGE {
        return Ok(String::with_capacity(bytes));
    }
    let mut text = String::new();
    match text.try_reserve_exact(bytes).is_ok() && has_headroom_after(bytes) {
        true => Ok(text),
        false => Err(out_of_memory(bytes, what)),
    }
}

/// Returns an empty vector with a capacity of exactly `elements`.
pub fn vec_with_capacity<T>(elements: usize, what: &str) -> Result<Vec<T>> {
    let bytes = elements.saturating_mul(size_of::<T>());
    if bytes <= LARGE {
        return Ok(Vec::with_capacity(elements));
    }
    let mut list = Vec::new();
    match list.try_reserve_exact(elements).is_ok() && has_headroom_after(bytes) {
        true => Ok(list),
        false => Err(out_of_memory(bytes, what)),
    }
}

/// Reserves capacity for at least `additional` more elements. Growth is amortized, as in `Vec::reserve`.
#[inline]
pub fn reserve<T>(list: &mut Vec<T>, additional: usize, what: &str) -> Result<()> {
    if list.capacity() - list.len() >= additional { Ok(()) } else { grow_cold(list, additional, what) }
}

#[cold]
fn grow_cold<T>(list: &mut Vec<T>, additional: usize, what: &str) -> Result<()> {
    let bytes = list.len().saturating_add(additional).saturating_mul(size_of::<T>());
    let grown = list.try_reserve(additional).is_ok();
    if grown && has_headroom_after(bytes) { Ok(()) } else { Err(out_of_memory(bytes, what)) }
}

/// A fallible `Iterator::collect`.
pub fn collect<T>(elements: impl Iterator<Item = T>, what: &str) -> Result<Vec<T>> {
    let mut collected = vec_with_capacity(elements.size_hint().0, what)?;
    for element in elements {
        reserve(&mut collected, 1, what)?;
        collected.push(element);
    }
    Ok(collected)
}

/// Appends to a `BytesMut`, which has no fallible way to grow.
pub fn append(buffer: &mut BytesMut, piece: &[u8], what: &str) -> Result<()> {
    let length = buffer.len().saturating_add(piece.len());
    if length > buffer.capacity() {
        let mut larger = vec_with_capacity(length.saturating_mul(2), what)?;
        larger.extend_from_slice(buffer);
        // The bytes have a single owner, so the conversion does not copy them.
        *buffer = Bytes::from(larger).into();
    }
    buffer.extend_from_slice(piece);
    Ok(())
}

/// A fallible `String::from_utf8_lossy`: invalid sequences become U+FFFD.
pub fn lossy<'a>(bytes: &'a [u8], what: &str) -> Result<Cow<'a, str>> {
    const REPLACEMENT: &str = "\u{fffd}";
    if let Ok(text) = std::str::from_utf8(bytes) {
        return Ok(text.into());
    }
    let parts =
        || bytes.utf8_chunks().map(|part| [part.valid(), if part.invalid().is_empty() { "" } else { REPLACEMENT }]);
    let mut text = string_with_capacity(parts().flatten().map(str::len).sum(), what)?;
    text.extend(parts().flatten());
    Ok(text.into())
}

pub fn copy(text: &str, what: &str) -> Result<String> {
    concat(&[text], what)
}

pub fn copy_bytes(bytes: &[u8], what: &str) -> Result<Vec<u8>> {
    let mut copy = vec_with_capacity(bytes.len(), what)?;
    copy.extend_from_slice(bytes);
    Ok(copy)
}

/// Concatenates `parts`.
pub fn concat(parts: &[&str], what: &str) -> Result<String> {
    let mut joined = string_with_capacity(parts.iter().map(|part| part.len()).sum(), what)?;
    parts.iter().for_each(|part| joined.push_str(part));
    Ok(joined)
}

/// Checks that `bytes` can be allocated right now. Call it before a dependency allocates that much infallibly.
pub fn check_available(bytes: usize, what: &str) -> Result<()> {
    if bytes <= LARGE { Ok(()) } else { vec_with_capacity(bytes, what).map(drop_probe) }
}

/// Checks that the headroom for small allocations is still free.
pub fn check_headroom(what: &str) -> Result<()> {
    check_available(HEADROOM, what)
}

/// Adds up small allocations and checks the headroom at intervals, because their sum can be large.
#[derive(Debug, Default, Clone, Copy)]
pub struct SmallAllocations(usize);

impl SmallAllocations {
    pub fn add(&mut self, bytes: usize, what: &str) -> Result<()> {
        /// Allows for the allocator's bookkeeping and the structure that holds a string.
        const OVERHEAD: usize = 128;
        self.0 = self.0.saturating_add(bytes).saturating_add(OVERHEAD);
        if self.0 < HEADROOM / 4 {
            return Ok(());
        }
        // After a failure, the next allocation checks again, however small it is.
        check_headroom(what).inspect(|()| self.0 = 0)
    }
}

fn has_headroom_after(bytes: usize) -> bool {
    let mut probe = Vec::new();
    bytes <= LARGE || probe.try_reserve_exact(HEADROOM).map(|()| drop_probe(probe)).is_ok()
}

/// Frees memory that was allocated only to see whether it exists. The optimiser removes an allocation that nothing
/// uses, and assumes that it has succeeded.
fn drop_probe(mut probe: Vec<u8>) {
    black_box(probe.as_mut_ptr());
}

/// The message for a body larger than `max_body`, with advice on raising the limit.
pub fn over_limit_message(max_body: usize) -> String {
    format!("over the limit of {max_body} bytes; «etcd_config_set_max_response_bytes» sets another one")
}

/// The most memory that is reserved for a body before it arrives.
pub const MAX_PREALLOCATION: usize = 16 << 20;

#[cfg(test)]
mod tests {
    use super::*;

    /// More than any machine has.
    const HUGE: usize = usize::MAX >> 2;

    #[test]
    fn what_is_not_there_is_an_error_with_its_size_and_purpose() {
        let results = [
            string_with_capacity(HUGE, "a value").map(drop),
            vec_with_capacity::<u8>(HUGE, "a value").map(drop),
            vec_with_capacity::<u64>(HUGE, "a value").map(drop),
            reserve(&mut vec![0_u8], HUGE, "a value"),
            check_available(HUGE, "a value"),
        ];
        for error in results.map(|result| result.expect_err("endless")) {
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
        assert_eq!(collect(odd.clone(), "numbers").expect("room"), odd.collect::<Vec<_>>());
    }

    #[test]
    fn what_is_there_is_given_and_no_more() {
        assert_eq!(string_with_capacity(LARGE + 1, "a value").expect("room").capacity(), LARGE + 1);
        assert_eq!(concat(&["a", "", "bc"], "a value").expect("room"), "abc");
        let mut list = vec![1, 2];
        reserve(&mut list, 1, "a list").expect("room");
        assert!(list.capacity() >= 3);
        check_available(LARGE, "anything").expect("a small one is always there");
    }
}
