//! Converts strings and bytes between C and Rust.

use std::ffi::{CStr, CString, c_char};
use std::slice;

use crate::common::error::{Error, Result};
use crate::common::{memory, percent};

/// `ETCD_STRLEN`: the length that means NUL-terminated.
pub const STRLEN: usize = usize::MAX;

/// `ETCD_PREFIX`: the length of a range end that selects a prefix.
pub const PREFIX: usize = usize::MAX - 1;

/// Far more than etcd accepts. A larger length is a caller's mistake, and is rejected before any byte is read.
const MAX_BYTES: usize = 256 << 20;

/// No useful URL, name, path or password is longer. The limit keeps their allocations small, so only values and lists
/// need out-of-memory handling.
const MAX_TEXT: usize = 64 << 10;

/// NUL-terminated UTF-8.
///
/// # Safety
/// `text` is NULL or points to a NUL-terminated string that lives as long as the borrow.
pub unsafe fn text<'a>(argument: &str, text: *const c_char) -> Result<&'a str> {
    // SAFETY: the caller passes NULL or a NUL-terminated string that outlives the borrow.
    unsafe { optional_text(argument, text) }?.ok_or_else(|| Error::invalid_argument(argument, "is NULL"))
}

/// Like `text`, but copies the string, for a call that may outlive it.
///
/// # Safety
/// As for `text`, until this returns.
pub unsafe fn owned_text(argument: &str, text: *const c_char) -> Result<String> {
    // SAFETY: the caller passes NULL or a NUL-terminated string, which is copied here.
    Ok(unsafe { self::text(argument, text) }?.to_owned())
}

/// NUL-terminated UTF-8, or None for NULL.
///
/// # Safety
/// As for `text`.
pub unsafe fn optional_text<'a>(argument: &str, text: *const c_char) -> Result<Option<&'a str>> {
    if text.is_null() {
        return Ok(None);
    }
    // SAFETY: the caller guarantees that a non-NULL string is NUL-terminated.
    let bytes = unsafe { CStr::from_ptr(text) }.to_bytes();
    if bytes.len() > MAX_TEXT {
        let why = format!("has {} bytes, which is more than the {MAX_TEXT} that are accepted", bytes.len());
        return Err(Error::invalid_argument(argument, why));
    }
    percent::utf8(argument, bytes).map(Some)
}

/// Pointer and length. Length STRLEN means NUL-terminated; NULL with length 0 is empty.
///
/// # Safety
/// `bytes` is NULL, or readable for `len` bytes (up to its NUL for STRLEN) as long as the borrow lives.
pub unsafe fn bytes<'a>(argument: &str, bytes: *const c_char, len: usize) -> Result<&'a [u8]> {
    if len == 0 {
        return Ok(&[]);
    }
    if bytes.is_null() {
        return Err(Error::invalid_argument(argument, "is NULL, but its length is not 0"));
    }
    // SAFETY: with `STRLEN`, the caller guarantees a terminating NUL.
    let up_to_nul = (len == STRLEN).then(|| unsafe { CStr::from_ptr(bytes) }.to_bytes());
    let len = up_to_nul.map_or(len, <[u8]>::len);
    if len > MAX_BYTES {
        if len == PREFIX {
            let why = "has the length ETCD_PREFIX, which is only for a NULL range_end; give its real length, and select \
                       a prefix with the option «_set_prefix»";
            return Err(Error::invalid_argument(argument, why));
        }
        let why = format!("a length of {len} bytes is more than the {MAX_BYTES} that are accepted");
        return Err(Error::invalid_argument(argument, why));
    }
    if let Some(bytes) = up_to_nul {
        return Ok(bytes);
    }
    // SAFETY: not NULL, at most `MAX_BYTES`, and the caller guarantees `len` readable bytes.
    Ok(unsafe { slice::from_raw_parts(bytes.cast(), len) })
}

/// Converts a string for C. An embedded NUL would truncate it, so it becomes U+FFFD.
pub fn c_string(text: &str) -> CString {
    CString::new(text.replace('\0', "\u{fffd}")).unwrap_or_default()
}

/// Like `c_string`, for a string that may be large. `what` names it in the out-of-memory error.
pub fn large_c_string(text: &str, what: &str) -> Result<CString> {
    const REPLACEMENT: &str = "\u{fffd}";
    let nuls = text.bytes().filter(|byte| *byte == 0).count();
    let mut bytes = memory::vec_with_capacity(text.len() + nuls * REPLACEMENT.len() + 1, what)?;
    for (number, part) in text.split('\0').enumerate() {
        bytes.extend_from_slice(if number > 0 { REPLACEMENT.as_bytes() } else { b"" });
        bytes.extend_from_slice(part.as_bytes());
    }
    // There is room for the NUL that this adds.
    Ok(CString::new(bytes).unwrap_or_default())
}

/// Transfers a string to C; `take_back` frees it.
pub fn give(text: CString) -> *mut c_char {
    text.into_raw()
}

/// Frees a string returned by `give`. NULL is ignored.
///
/// # Safety
/// `text` is NULL, or came from `give` and is not used any more.
pub unsafe fn take_back(text: *mut c_char) {
    if !text.is_null() {
        // SAFETY: the caller guarantees that a non-NULL string came from `give`.
        drop(unsafe { CString::from_raw(text) });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bad_utf8_is_named_with_its_offset() {
        // SAFETY: a NUL-terminated literal.
        let error = unsafe { text("key", c"ab\xff".as_ptr()) }.expect_err("not UTF-8");
        assert!(error.message().starts_with("key: is not UTF-8: byte 0xff at offset 2"), "{error}");
    }

    #[test]
    fn bytes_are_taken_by_length_or_up_to_the_nul() {
        let text = [b'a', 0, b'b', 0];
        let literal = text.as_ptr().cast();
        // SAFETY: the literal has 4 bytes with its NUL; NULL is allowed with length 0.
        unsafe {
            assert_eq!(bytes("v", literal, 3).expect("3 bytes"), b"a\0b");
            assert_eq!(bytes("v", literal, STRLEN).expect("up to the NUL"), b"a");
            assert_eq!(bytes("v", std::ptr::null(), 0).expect("empty"), b"");
            assert!(bytes("v", std::ptr::null(), 1).is_err());
            assert!(bytes("v", std::ptr::null(), STRLEN).is_err());
            assert!(bytes("v", literal, usize::MAX - 1).is_err());
            assert!(bytes("v", literal, MAX_BYTES + 1).is_err());
        }
    }

    #[test]
    fn a_nul_inside_outgoing_text_does_not_cut_it() {
        for text in ["", "a", "a\0b", "\0\0"] {
            let expected = text.replace('\0', "\u{fffd}");
            assert_eq!(c_string(text).to_str(), Ok(expected.as_str()));
            assert_eq!(large_c_string(text, "a text").expect("room").to_str(), Ok(expected.as_str()));
        }
    }

    #[test]
    fn text_length_is_limited() {
        let longest = CString::new("x".repeat(MAX_TEXT)).expect("no NUL");
        let longer = CString::new("x".repeat(MAX_TEXT + 1)).expect("no NUL");
        // SAFETY: both are NUL-terminated and alive.
        let (longest, longer) = unsafe { (text("url", longest.as_ptr()), text("url", longer.as_ptr())) };
        assert!(longest.is_ok());
        assert!(longer.expect_err("too long").message().starts_with("url: has 65537 bytes"));
    }

    #[test]
    fn the_length_etcd_prefix_is_refused_by_name() {
        // SAFETY: this length is refused before any byte is read.
        let error = unsafe { bytes("key", c"k".as_ptr(), PREFIX) }.expect_err("no length");
        assert!(error.message().contains("ETCD_PREFIX") && error.message().contains("_set_prefix"), "{error}");
    }
}
