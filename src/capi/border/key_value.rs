//! A key-value of the native v3 API, and its accessors.

use std::ffi::c_char;
use std::ptr;

use crate::api::raw::{Entry, Span};
use crate::ffi::handle::{Handle, Object};
use crate::ffi::{handle, out};

/// A key with its value, revisions and lease. It is borrowed from a response or an error, and is never freed.
/// Immutable: any number of threads may read it. Every accessor accepts NULL and then returns NULL or 0.
pub struct etcd_kv {
    _opaque: [u8; 0],
}

impl Handle for etcd_kv {
    type Value = EntryView;
    type Storage = handle::Embedded;
    const TAG: u64 = 0x656b_7665_6e74_7279;
}

/// An entry with the address of its buffer. The owner of the view keeps the buffer alive.
pub struct EntryView {
    buffer: *const u8,
    pub(crate) entry: Entry,
}

// SAFETY: the buffer is immutable, and the pointer is only passed to C.
unsafe impl Send for EntryView {}
// SAFETY: as for `Send`.
unsafe impl Sync for EntryView {}

pub(crate) fn view(buffer: &[u8], entry: Entry) -> Object<EntryView> {
    Object::borrowed::<etcd_kv>(EntryView { buffer: buffer.as_ptr(), entry })
}

unsafe fn bytes(kv: *const etcd_kv, len: *mut usize, field: impl Fn(&Entry) -> Span) -> *const c_char {
    let view = handle::borrow(kv);
    out::put(len, view.map_or(0, |view| field(&view.entry).len as usize));
    view.map_or(ptr::null(), |view| view.buffer.wrapping_add(field(&view.entry).start as usize).cast())
}

/// Returns the key, without the client's namespace. It is borrowed, may contain any byte, and is followed by a NUL.
/// `len` may be NULL, and receives the length without that NUL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_key(kv: *const etcd_kv, len: *mut usize) -> *const c_char {
    bytes(kv, len, |entry| entry.key)
}

/// Returns the value; an empty one is "", not NULL. It is borrowed, may contain any byte, and is followed by a NUL.
/// `len` may be NULL, and receives the length without that NUL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_value(kv: *const etcd_kv, len: *mut usize) -> *const c_char {
    bytes(kv, len, |entry| entry.value)
}

/// Returns the number of puts since the key was created: 1 for a new key.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_version(kv: *const etcd_kv) -> i64 {
    handle::borrow(kv).map_or(0, |view| view.entry.version)
}

/// Returns the revision that created the key.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_create_revision(kv: *const etcd_kv) -> i64 {
    handle::borrow(kv).map_or(0, |view| view.entry.create_revision)
}

/// Returns the revision that last changed the key, as etcd_kv_put_options_set_prev_revision expects it.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_mod_revision(kv: *const etcd_kv) -> i64 {
    handle::borrow(kv).map_or(0, |view| view.entry.mod_revision)
}

/// Returns the id of the key's lease, which is not a TTL, or 0 if the key is permanent.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_lease(kv: *const etcd_kv) -> i64 {
    handle::borrow(kv).map_or(0, |view| view.entry.lease)
}
