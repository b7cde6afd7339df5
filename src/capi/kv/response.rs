//! The response of a native key-value call, and its accessors.

use std::ffi::c_char;
use std::ptr;
use std::sync::Arc;

use bytes::Bytes;
use once_cell::race::OnceBox;
use smallvec::SmallVec;

use crate::api::Outcome;
use crate::api::coordination::raw::{Record, Tree};
use crate::api::kv::raw::{KvResponse, PageClaim, Part, PartKind, Responder, pack, pack_with_types};
use crate::api::raw::memory::{self, SmallAllocations};
use crate::api::raw::{KeyValue, Packed, Result};
use crate::capi::border::key_value::{EntryView, etcd_kv};
use crate::capi::border::{guard, key_value};
use crate::ffi::handle::{Handle, Object};
use crate::ffi::{handle, out};

const WHAT: &str = "an answer";

/// The result of a key-value call. Its key-values and parts are borrowed from it. Immutable: any number of threads may
/// read it. Every accessor accepts NULL and then returns NULL, 0 or false.
pub struct etcd_kv_response {
    _opaque: [u8; 0],
}

impl Handle for etcd_kv_response {
    type Value = Arc<PartView>;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x656b_7672_6573_706f;
}

/// A response or a part of one, with handles for its key-values and its own parts.
pub struct PartView {
    storage: Storage,
    responder: Responder,
    revision: i64,
    count: i64,
    more: bool,
    succeeded: bool,
    entries: SmallVec<Object<EntryView>, 1>,
    parts: Vec<Object<Arc<PartView>>>,
    packed: OnceBox<Packed>,
}

/// Owns the keys and values to which the handles point.
enum Storage {
    Buffer(Bytes),
    Mirror(Tree),
}

impl PartView {
    fn new(response: &KvResponse, part: &Part, allocations: &mut SmallAllocations) -> Result<Arc<PartView>> {
        let mut parts = memory::vec_with_capacity(part.parts.len(), WHAT)?;
        for part in &part.parts {
            allocations.add(size_of::<PartView>() + part.entries.len() * size_of::<Object<EntryView>>(), WHAT)?;
            parts.push(Object::borrowed::<etcd_kv_response>(PartView::new(response, part, allocations)?));
        }
        PartView::with_parts(response, part, parts)
    }

    /// Not inlined, so that the frames of the recursion stay small.
    #[inline(never)]
    fn with_parts(response: &KvResponse, part: &Part, parts: Vec<Object<Arc<PartView>>>) -> Result<Arc<PartView>> {
        let (buffer, responder) = (response.buffer.clone(), response.responder);
        let entries = if let [only] = part.entries.as_slice() {
            SmallVec::inline([key_value::view(&buffer, *only)])
        } else {
            let mut entries = memory::vec_with_capacity(part.entries.len(), WHAT)?;
            entries.extend(part.entries.iter().map(|entry| key_value::view(&buffer, *entry)));
            entries.into()
        };
        let Part { revision, count, more, succeeded, .. } = *part;
        Ok(Arc::new(PartView {
            storage: Storage::Buffer(buffer),
            responder,
            revision,
            count,
            more,
            succeeded,
            entries,
            parts,
            packed: OnceBox::new(),
        }))
    }

    fn packed(&self) -> Option<&Packed> {
        self.packed.get_or_try_init(|| self.pack().map(Box::new)).ok()
    }

    fn pack(&self) -> Result<Packed> {
        let entries = self.entries.iter().map(|view| &view.value().entry);
        match &self.storage {
            Storage::Buffer(buffer) => pack(buffer, entries),
            Storage::Mirror(tree) => {
                let buffers = tree.map(Record::buffer)?;
                pack_with_types(buffers.iter().zip(entries).map(|(buffer, entry)| (None, *buffer, entry)))
            }
        }
    }

    fn from_mirror(storage: Storage, entries: SmallVec<Object<EntryView>, 1>, revision: i64) -> Arc<PartView> {
        let (count, (parts, packed, responder)) = (entries.len() as i64, Default::default());
        Arc::new(PartView { storage, responder, revision, count, more: false, succeeded: true, entries, parts, packed })
    }
}

/// Gives the response to C, unless `output` is NULL.
pub(crate) unsafe fn put(output: *mut *mut etcd_kv_response, response: KvResponse, is_write: bool) -> Result<()> {
    if !output.is_null() {
        let outcome = match (is_write, response.root.kind) {
            (false, _) => Outcome::NotApplied,
            // Without the response, the caller cannot know which branch ran.
            (true, PartKind::Txn) => Outcome::MaybeApplied,
            (true, _) => Outcome::Applied,
        };
        let view = PartView::new(&response, &response.root, &mut SmallAllocations::default());
        out::put(output, handle::give(view.map_err(|error| error.with_outcome(outcome))?));
    }
    Ok(())
}

/// Like `put`, for the get of one key from a mirror.
pub(crate) unsafe fn put_one(output: *mut *mut etcd_kv_response, found: Option<KeyValue>, revision: i64) {
    if output.is_null() {
        return;
    }
    let (entries, buffer) = match found {
        Some(KeyValue { buffer, entry }) => (SmallVec::inline([key_value::view(&buffer, entry)]), buffer),
        None => Default::default(),
    };
    out::put(output, handle::give(PartView::from_mirror(Storage::Buffer(buffer), entries, revision)));
}

/// Like `put`, for all keys of a mirror.
pub(crate) unsafe fn put_tree(output: *mut *mut etcd_kv_response, tree: Tree, revision: i64) -> Result<()> {
    if !output.is_null() {
        let entries = tree.map(|record| key_value::view(record.buffer(), record.entry()))?;
        out::put(output, handle::give(PartView::from_mirror(Storage::Mirror(tree), entries.into(), revision)));
    }
    Ok(())
}

/// Like `put`, for a page of a scan. Leaves `output` as it is after the last page.
pub(crate) unsafe fn put_page(output: *mut *mut etcd_kv_response, claim: PageClaim) -> Result<()> {
    claim.take(&|page| {
        if !output.is_null() {
            let view = PartView::new(page, &page.root, &mut SmallAllocations::default())?;
            out::put(output, handle::give(view));
        }
        Ok(())
    })
}

/// Returns the store's revision at the time of the response, also for a read of an older revision. After a write, it is
/// the mod revision that the write gave. For a page of a scan, and for etcd_kv_get_many, it is the revision that all the
/// keys show.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_response_revision(response: *const etcd_kv_response) -> i64 {
    handle::borrow(response).map_or(0, |view| view.revision)
}

/// Returns the id of the cluster that has sent the response. Returns 0 for a response from a mirror, and if the server
/// does not tell.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_response_cluster_id(response: *const etcd_kv_response) -> u64 {
    handle::borrow(response).map_or(0, |view| view.responder.cluster_id)
}

/// Returns the id of the member that has sent the response, or 0 as etcd_kv_response_cluster_id does. etcd_member_id has
/// the same number in hexadecimal.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_response_member_id(response: *const etcd_kv_response) -> u64 {
    handle::borrow(response).map_or(0, |view| view.responder.member_id)
}

/// Returns the Raft term of the member that has sent the response, or 0 as etcd_kv_response_cluster_id does. It rises
/// with each election.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_response_raft_term(response: *const etcd_kv_response) -> u64 {
    handle::borrow(response).map_or(0, |view| view.responder.raft_term)
}

/// Returns whether all comparisons of a transaction held. Returns true for the response of any other operation.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_response_succeeded(response: *const etcd_kv_response) -> bool {
    handle::borrow(response).is_some_and(|view| view.succeeded)
}

/// Returns the number of key-values: those that a get found, or with the option prev_kv those that a put replaced or a
/// delete removed. A transaction has its key-values in its parts.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_response_len(response: *const etcd_kv_response) -> usize {
    handle::borrow(response).map_or(0, |view| view.entries.len())
}

/// Returns a key-value, borrowed from the response, or NULL if index is out of range, or is that of a key which
/// etcd_kv_get_many did not find.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_response_get(response: *const etcd_kv_response, index: usize) -> *const etcd_kv {
    let is_found = |view: &&Arc<PartView>| view.entries.get(index).is_some_and(|found| found.value().entry.key.len > 0);
    handle::borrow(response)
        .filter(is_found)
        .and_then(|view| handle::element(&view.entries, index))
        .unwrap_or(ptr::null())
}

/// Returns the number of keys in the range of a get, whatever its limit and its revision filters, or the number of keys
/// that a delete removed. Returns 0 for a put and a transaction.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_response_count(response: *const etcd_kv_response) -> i64 {
    handle::borrow(response).map_or(0, |view| view.count)
}

/// Returns true if the limit of a get left out keys.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_response_more(response: *const etcd_kv_response) -> bool {
    handle::borrow(response).is_some_and(|view| view.more)
}

/// Returns the number of operations in the branch of a transaction that ran, or 0 for any other response.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_response_part_count(response: *const etcd_kv_response) -> usize {
    handle::borrow(response).map_or(0, |view| view.parts.len())
}

/// Returns the response to an operation of the branch that ran, in the order in which they were added, or NULL if index
/// is out of range. The part is borrowed from the response: do not free it.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_response_part(
    response: *const etcd_kv_response,
    index: usize,
) -> *const etcd_kv_response {
    handle::borrow(response).and_then(|view| handle::element(&view.parts, index)).unwrap_or(ptr::null())
}

/// Returns a response or a part as an object that can outlive the original, or NULL if response is NULL. The caller
/// frees it with etcd_kv_response_free. No data is copied, so the clone of a part keeps the keys and values of the
/// whole response in memory.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_response_clone(response: *const etcd_kv_response) -> *mut etcd_kv_response {
    guard::infallible(ptr::null_mut(), || handle::borrow(response).cloned().map_or(ptr::null_mut(), handle::give))
}

/// Returns all key-values in one block, for languages in which each call is expensive. The block is built at the first
/// call, is borrowed from the response, and is aligned for int64_t. `len` may be NULL, and receives its size in bytes.
/// Returns NULL if response is NULL or there is no memory for the block.
///
/// For each of the etcd_kv_response_len key-values, the block has six int64_t in the machine's byte order: key length,
/// value length, version, create revision, mod revision, lease. After all these numbers come the bytes, without
/// separators: key, value, key, value. For a key that etcd_kv_get_many did not find, all six numbers are 0.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_response_packed(response: *const etcd_kv_response, len: *mut usize) -> *const c_char {
    let block = guard::infallible(None, || handle::borrow(response)?.packed().map(Packed::block));
    out::put(len, block.map_or(0, <[u8]>::len));
    block.map_or(ptr::null(), |block| block.as_ptr().cast())
}

/// Frees a response. NULL and borrowed parts are ignored. Needs no client. May be called from any thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_response_free(response: *mut etcd_kv_response) {
    guard::free(response)
}
