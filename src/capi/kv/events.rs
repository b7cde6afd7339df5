//! A batch of a native watcher, and its accessors.

use std::ffi::c_char;
use std::ptr;
use std::sync::Arc;

use bytes::Bytes;
use once_cell::race::OnceBox;

use super::arguments::{ETCD_EVENT_DELETE, ETCD_EVENT_PUT, etcd_event_type};
use crate::api::kv::raw::{EVENTS, Events, pack_with_types};
use crate::api::raw::{Claim, Kind, Packed, Result, memory};
use crate::capi::border::error::etcd_error;
use crate::capi::border::future::etcd_future;
use crate::capi::border::key_value::{EntryView, etcd_kv};
use crate::capi::border::{future, guard, key_value};
use crate::capi::status::etcd_status;
use crate::ffi::handle::{Handle, Object};
use crate::ffi::{handle, out};

/// What an etcd_kv_watcher delivers: the whole state, or all changes of one or more revisions, in order. Its key-values
/// are borrowed from it. Immutable: any number of threads may read it. Every accessor accepts NULL and then returns
/// NULL, 0 or false, except etcd_kv_events_type.
pub struct etcd_kv_events {
    _opaque: [u8; 0],
}

impl Handle for etcd_kv_events {
    type Value = Arc<EventsView>;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x656b_7665_7665_6e74;
}

/// A batch with handles for its key-values.
pub struct EventsView {
    is_state: bool,
    revision: i64,
    /// Each buffer with the number of consecutive entries that point into it.
    buffers: Vec<(Bytes, usize)>,
    entries: Vec<Object<EntryView>>,
    /// Empty if no event is a delete.
    deletes: Vec<bool>,
    /// Empty if no event has a previous key-value. An empty key stands for none.
    previous: Vec<Object<EntryView>>,
    packed: OnceBox<Packed>,
}

impl EventsView {
    /// Frees the tables of each chunk as soon as it is converted, so that a large state is not in memory twice.
    pub(crate) fn new(events: &mut Events) -> Result<Arc<EventsView>> {
        let has_deletes = events.chunks.iter().any(|chunk| !chunk.deletes.is_empty());
        let has_previous = events.chunks.iter().any(|chunk| !chunk.previous.is_empty());
        let mut buffers = memory::vec_with_capacity(events.chunks.len(), EVENTS)?;
        let mut entries = memory::vec_with_capacity(events.len(), EVENTS)?;
        let mut deletes = memory::vec_with_capacity(if has_deletes { events.len() } else { 0 }, EVENTS)?;
        let mut previous = memory::vec_with_capacity(if has_previous { events.len() } else { 0 }, EVENTS)?;
        for chunk in std::mem::take(&mut events.chunks) {
            for (index, entry) in chunk.entries.iter().enumerate() {
                entries.push(key_value::view(&chunk.buffer, *entry));
                if has_deletes {
                    deletes.push(chunk.is_delete(index));
                }
                if has_previous {
                    previous
                        .push(key_value::view(&chunk.buffer, chunk.previous.get(index).copied().unwrap_or_default()));
                }
            }
            buffers.push((chunk.buffer, chunk.entries.len()));
        }
        let Events { is_state, revision, .. } = *events;
        Ok(Arc::new(EventsView { is_state, revision, buffers, entries, deletes, previous, packed: OnceBox::new() }))
    }

    fn event_type(&self, index: usize) -> etcd_event_type {
        if self.deletes.get(index) == Some(&true) { ETCD_EVENT_DELETE } else { ETCD_EVENT_PUT }
    }

    fn packed(&self) -> Option<&Packed> {
        let buffers = self.buffers.iter().flat_map(|(buffer, len)| std::iter::repeat_n(&**buffer, *len));
        let rows = buffers.zip(&self.entries).enumerate();
        let rows = rows.map(|(index, (buffer, view))| (Some(self.event_type(index)), buffer, &view.value().entry));
        self.packed.get_or_try_init(|| pack_with_types(rows).map(Box::new)).ok()
    }
}

/// Gives the batch to C, unless `output` is NULL.
pub(crate) unsafe fn put(output: *mut *mut etcd_kv_events, events: &mut Events) -> Result<()> {
    if !output.is_null() {
        out::put(output, handle::give(EventsView::new(events)?));
    }
    Ok(())
}

/// Returns true if the events are the whole state, which replaces everything known before. They are then puts, in the
/// order of keys. Only a state can be empty.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_events_is_state(events: *const etcd_kv_events) -> bool {
    handle::borrow(events).is_some_and(|view| view.is_state)
}

/// Returns the revision up to which all changes were delivered with these events. Another watch can start after it.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_events_revision(events: *const etcd_kv_events) -> i64 {
    handle::borrow(events).map_or(0, |view| view.revision)
}

/// Returns the number of events.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_events_len(events: *const etcd_kv_events) -> usize {
    handle::borrow(events).map_or(0, |view| view.entries.len())
}

/// Returns ETCD_EVENT_PUT or ETCD_EVENT_DELETE, or -1 if events is NULL or index is out of range. Later versions will
/// deliver other types only where an option asks for them.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_events_type(events: *const etcd_kv_events, index: usize) -> etcd_event_type {
    handle::borrow(events).filter(|view| index < view.entries.len()).map_or(-1, |view| view.event_type(index))
}

/// Returns the key-value after an event, borrowed from `events`, or NULL if index is out of range. After a delete it
/// has only the key and the mod revision.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_events_kv(events: *const etcd_kv_events, index: usize) -> *const etcd_kv {
    handle::borrow(events).and_then(|view| handle::element(&view.entries, index)).unwrap_or(ptr::null())
}

/// Returns the key-value before an event, borrowed from `events`. Returns NULL without
/// etcd_kv_watcher_options_set_prev_kv, in a state, if the key did not exist, if etcd has compacted the previous value,
/// or if index is out of range.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_events_prev_kv(events: *const etcd_kv_events, index: usize) -> *const etcd_kv {
    let previous = handle::borrow(events).and_then(|view| view.previous.get(index));
    previous.filter(|view| view.value().entry.key.len > 0).map_or(ptr::null(), handle::inside)
}

/// Returns all events in one block, like etcd_kv_response_packed, but with seven int64_t for each: the event's type,
/// and then the six numbers of its key-value. Previous key-values are not in it. The block is borrowed from `events`.
/// `len` may be NULL, and receives its size in bytes. Returns NULL if events is NULL or there is no memory for the block.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_events_packed(events: *const etcd_kv_events, len: *mut usize) -> *const c_char {
    let block = guard::infallible(None, || handle::borrow(events)?.packed().map(Packed::block));
    out::put(len, block.map_or(0, <[u8]>::len));
    block.map_or(ptr::null(), |block| block.as_ptr().cast())
}

/// Returns a handle that can outlive the original and its callback, or NULL if events is NULL. No data is copied. The
/// caller frees it with etcd_kv_events_free.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_events_clone(events: *const etcd_kv_events) -> *mut etcd_kv_events {
    guard::infallible(ptr::null_mut(), || handle::borrow(events).cloned().map_or(ptr::null_mut(), handle::give))
}

/// Frees the events. NULL and the argument of a callback are ignored. Needs no client. May be called from any thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_events_free(events: *mut etcd_kv_events) {
    guard::free(events)
}

/// Like etcd_future_take_response, for etcd_kv_watcher_next_async. If `events` is NULL, they are skipped. The
/// caller frees them with etcd_kv_events_free.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_kv_events(
    future: *mut etcd_future,
    events: *mut *mut etcd_kv_events,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(events, ptr::null_mut());
    future::take(future, Some(Kind::KvEvents), error, |value, _| {
        Claim::<Events>::try_from(value)?(&mut |batch| put(events, batch))
    })
}
