//! String lists, and strings that the caller owns.

use std::ffi::{CString, c_char};
use std::ptr;

use super::guard;
use crate::api::raw::{Result, memory};
use crate::capi::status::etcd_status;
use crate::ffi::handle::Handle;
use crate::ffi::{handle, out, strings};

/// A list of strings. Use it from one thread at a time while adding strings; afterwards any number of threads may read
/// it.
pub struct etcd_strings {
    _opaque: [u8; 0],
}

impl Handle for etcd_strings {
    type Value = Vec<CString>;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x6573_7472_696e_6773;
}

/// Hands a new list to C, unless `output` is NULL.
pub(crate) unsafe fn put<T: AsRef<str>>(output: *mut *mut etcd_strings, texts: &[T]) -> Result<()> {
    out::put_with(output, || c_strings(texts).map(handle::give))
}

pub(crate) fn c_strings<T: AsRef<str>>(texts: &[T]) -> Result<Vec<CString>> {
    let mut list = memory::vec_with_capacity(texts.len(), "a list of strings")?;
    // Many small strings can add up to a large amount.
    memory::check_available(
        texts.iter().map(|text| text.as_ref().len() + ALLOCATION_OVERHEAD).sum(),
        "a list of strings",
    )?;
    for text in texts {
        list.push(strings::large_c_string(text.as_ref(), "a string of a list")?);
    }
    Ok(list)
}

/// An upper bound on the allocator's overhead per string.
const ALLOCATION_OVERHEAD: usize = 48;

/// Borrows the strings of a list argument that must not be NULL.
pub(crate) unsafe fn texts<'a>(argument: &str, list: *const etcd_strings) -> Result<Vec<&'a str>> {
    let list = guard::required(argument, list)?;
    let mut texts = memory::vec_with_capacity(list.len(), "a list of strings")?;
    // They were UTF-8 when they were added.
    texts.extend(list.iter().map(|text| text.to_str().unwrap_or_default()));
    Ok(texts)
}

/// Like `texts`, but copies them, for a call that may outlive the list.
pub(crate) unsafe fn owned(argument: &str, list: *const etcd_strings) -> Result<Vec<String>> {
    let texts = texts(argument, list)?;
    memory::check_available(texts.iter().map(|text| text.len() + ALLOCATION_OVERHEAD).sum(), "a list of strings")?;
    memory::collect(texts.into_iter().map(str::to_owned), "a list of strings")
}

/// Creates an empty list. The caller frees it with etcd_strings_free. Returns NULL only when out of memory.
#[unsafe(no_mangle)]
pub extern "C" fn etcd_strings_new() -> *mut etcd_strings {
    guard::infallible(ptr::null_mut(), || handle::give(Vec::new()))
}

/// Appends a copy of `text` to the list.
///
/// ETCD_ERR_INVALID_ARGUMENT: strings or text is NULL, text is not UTF-8, or the list belongs to another object.
/// ETCD_ERR_NO_MEMORY: the list is unchanged.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_strings_add(strings: *mut etcd_strings, text: *const c_char) -> etcd_status {
    guard::change(strings, |list| {
        let text = strings::text("text", text)?;
        memory::check_headroom("a list of strings")?;
        memory::reserve(list, 1, "a list of strings")?;
        list.push(strings::large_c_string(text, "a string of a list")?);
        Ok(())
    })
}

/// Returns the number of strings, or 0 if strings is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_strings_len(strings: *const etcd_strings) -> usize {
    handle::borrow(strings).map_or(0, Vec::len)
}

/// Returns a string, or NULL if index is out of range or strings is NULL. The string is borrowed, and is valid until
/// the list is modified or freed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_strings_get(strings: *const etcd_strings, index: usize) -> *const c_char {
    let text = handle::borrow(strings).and_then(|list| list.get(index));
    text.map_or(ptr::null(), |text| text.as_ptr())
}

/// Frees a list. NULL and lists that belong to another object are ignored. May be called from any thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_strings_free(strings: *mut etcd_strings) {
    guard::free(strings)
}

/// Frees a string that the library returned as `char *`. NULL is ignored. May be called from any thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_string_free(text: *mut c_char) {
    guard::infallible((), || strings::take_back(text));
}
