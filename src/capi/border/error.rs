//! The error object and its accessors.

use std::ffi::{CString, c_char};
use std::ptr;

use once_cell::race::OnceBox;

use super::key_value::{EntryView, etcd_kv};
use super::{guard, key_value};
use crate::api::Outcome;
use crate::api::raw::{Error, Language, Status, is_transient};
use crate::capi::status::{etcd_outcome, etcd_status};
use crate::ffi::handle;
use crate::ffi::handle::{Handle, Object};
use crate::ffi::strings::{c_string, large_c_string};

/// The details of a failed call. Immutable: any number of threads may read it. Every accessor accepts NULL and then
/// returns ETCD_OK, NULL, 0 or false. Strings and list entries are borrowed from the error.
pub struct etcd_error {
    _opaque: [u8; 0],
}

/// An error with its strings converted for C.
pub struct ErrorText {
    error: Error,
    /// For C. The other languages get theirs when they ask.
    wording: Wording,
    translations: [OnceBox<Wording>; Language::ALL.len()],
    endpoint: Option<CString>,
    api_message: Option<CString>,
    api_cause: Option<CString>,
    list: Vec<Object<ErrorText>>,
    /// Points into `error`.
    key_value: Option<Object<EntryView>>,
}

struct Wording {
    message: CString,
    detail: CString,
}

impl Wording {
    fn new(error: &Error, language: Language) -> Wording {
        let translated = |text: &str| c_string(&language.translate(text));
        Wording { message: translated(&error.message_with_outcome()), detail: translated(&error.detail()) }
    }
}

/// The language or command whose user reads a message: one of the ETCD_LANGUAGE_ constants.
pub type etcd_language = i32;

/// Advice names the functions of this header.
pub const ETCD_LANGUAGE_C: etcd_language = 0;
/// Advice names the methods of etcd_client.hpp.
pub const ETCD_LANGUAGE_CPP: etcd_language = 1;
/// Advice names the fields and functions of the Go package.
pub const ETCD_LANGUAGE_GO: etcd_language = 2;
/// Advice names the arguments and methods of the Python package.
pub const ETCD_LANGUAGE_PYTHON: etcd_language = 3;
/// Advice names the arguments and methods of the Ruby package.
pub const ETCD_LANGUAGE_RUBY: etcd_language = 4;
/// Advice names the flags and commands of etcdc.
pub const ETCD_LANGUAGE_ETCDC: etcd_language = 5;

impl Handle for etcd_error {
    type Value = ErrorText;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x6565_7272_6f72_3131;
}

impl ErrorText {
    pub(crate) fn new(error: Error) -> ErrorText {
        ErrorText {
            wording: Wording::new(&error, Language::C),
            translations: Default::default(),
            endpoint: error.endpoint().map(c_string),
            api_message: error.server().and_then(|server| non_empty(&server.message)),
            api_cause: error.server().and_then(|server| non_empty(&server.cause)),
            list: error
                .list()
                .iter()
                .map(|entry| Object::borrowed::<etcd_error>(ErrorText::new(entry.clone())))
                .collect(),
            key_value: error.key_value().map(|found| key_value::view(&found.buffer, found.entry)),
            error,
        }
    }

    fn wording_in(&self, language: etcd_language) -> &Wording {
        let translated = Language::from_number(language).and_then(|language| {
            let translate = || Box::new(Wording::new(&self.error, language));
            guard::infallible(None, || Some(self.translations.get(language as usize)?.get_or_init(translate)))
        });
        translated.unwrap_or(&self.wording)
    }
}

fn non_empty(text: &str) -> Option<CString> {
    // The error must be reported even if there is no memory for its full text.
    (!text.is_empty()).then(|| {
        large_c_string(text, "an error")
            .unwrap_or_else(|no_memory| c_string(&Language::C.translate(no_memory.message())))
    })
}

pub fn give(error: Error) -> *mut etcd_error {
    handle::give(ErrorText::new(error))
}

unsafe fn read<T>(error: *const etcd_error, otherwise: T, body: impl FnOnce(&ErrorText) -> Option<T>) -> T {
    handle::borrow(error).and_then(body).unwrap_or(otherwise)
}

/// Returns the status of the failed call, or ETCD_OK if error is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_status(error: *const etcd_error) -> etcd_status {
    read(error, Status::Ok.number(), |text| Some(text.error.status().number()))
}

/// Returns one line that says what happened, where, and what to do next, or NULL if error is NULL. If many endpoints
/// failed, it names a few of them and each reason once; etcd_error_detail lists them all. It ends by saying so if the
/// write was applied, or may have been: see etcd_error_outcome.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_message(error: *const etcd_error) -> *const c_char {
    read(error, ptr::null(), |text| Some(text.wording.message.as_ptr()))
}

/// Returns one line per endpoint tried ("error #0: ..." and so on), like the Go client's ClusterError.Detail(). Returns
/// the message if the error has no list, and NULL if error is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_detail(error: *const etcd_error) -> *const c_char {
    read(error, ptr::null(), |text| Some(text.wording.detail.as_ptr()))
}

/// Like etcd_error_message, but its advice names what the user of `language` would write, such as ca_file= in Python
/// for etcd_config_add_ca_file. An unknown language counts as ETCD_LANGUAGE_C.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_message_in(error: *const etcd_error, language: etcd_language) -> *const c_char {
    read(error, ptr::null(), |text| Some(text.wording_in(language).message.as_ptr()))
}

/// Like etcd_error_detail, in the words of etcd_error_message_in.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_detail_in(error: *const etcd_error, language: etcd_language) -> *const c_char {
    read(error, ptr::null(), |text| Some(text.wording_in(language).detail.as_ptr()))
}

/// Returns the URL of the endpoint that failed, without credentials, or NULL if the error concerns none or several.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_endpoint(error: *const etcd_error) -> *const c_char {
    read(error, ptr::null(), |text| text.endpoint.as_ref().map(|endpoint| endpoint.as_ptr()))
}

/// Returns the HTTP status of the response, or 0 if there was none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_http_status(error: *const etcd_error) -> i32 {
    read(error, 0, |text| Some(text.error.http_status().into()))
}

/// Returns the gRPC status code of etcd's refusal, such as 3 for INVALID_ARGUMENT, or 0 if there was none. It can
/// differ between versions of etcd; etcd_error_api_code does not.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_grpc_code(error: *const etcd_error) -> i32 {
    read(error, 0, |text| text.error.grpc_code().try_into().ok())
}

/// Returns the number with which the operating system has failed or broken the connection, such as ECONNREFUSED, or 0 if
/// there is none. After a dialer has failed, it is the negative number that the dialer returned. An error of several
/// endpoints has these in its list.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_system_code(error: *const etcd_error) -> i32 {
    read(error, 0, |text| Some(text.error.system_code()))
}

/// Returns the ETCD_API_ constant that names etcd's refusal, or 0 if there is none. The keys API and its watchers
/// return the codes of v2, which are below 1000, over both protocols; unknown ones are returned unchanged. The
/// v3 API, and the members and auth APIs over v3, return codes from 1001 on, the same for every version of etcd.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_api_code(error: *const etcd_error) -> i32 {
    read(error, 0, |text| text.error.server().map(|server| server.code))
}

/// Returns etcd's error message, such as "Compare failed", or NULL if there is none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_api_message(error: *const etcd_error) -> *const c_char {
    read(error, ptr::null(), |text| text.api_message.as_ref().map(|message| message.as_ptr()))
}

/// Returns the cause that etcd reported, such as "[wanted != actual]" or the missing key, or NULL if there is none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_api_cause(error: *const etcd_error) -> *const c_char {
    read(error, ptr::null(), |text| text.api_cause.as_ref().map(|cause| cause.as_ptr()))
}

/// Returns the index of etcd's store when it refused the request, or 0 if there is none. After ETCD_API_KEY_NOT_FOUND,
/// a watch can start from this index. After ETCD_ERR_CONDITION it is the store's revision. It is 0 after a read that
/// met ETCD_API_COMPACTED, because etcd does not say there which revisions it still has.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_api_index(error: *const etcd_error) -> u64 {
    read(error, 0, |text| text.error.server().map(|server| server.index))
}

/// Returns whether the write was applied: ETCD_NOT_APPLIED, ETCD_MAYBE_APPLIED or ETCD_APPLIED. Returns
/// ETCD_NOT_APPLIED for a read and if error is NULL. After ETCD_ERR_PANIC, a read too may give ETCD_MAYBE_APPLIED.
///
/// A write that etcd refuses was not applied, unless the store is full. To retry after ETCD_MAYBE_APPLIED, give every
/// try the same previous revision or index as its condition, also for a delete, whose late copy could remove a newer
/// value. If a retry fails with ETCD_ERR_CONDITION and etcd_error_kv has a value that only you write, an earlier copy
/// has passed. Another value proves nothing, because yours may have been overwritten. A condition that the key does not
/// exist is weaker, because it holds again after a delete.
///
/// In the keys API, a second copy fails with ETCD_API_COMPARE_FAILED, or with ETCD_API_NODE_EXIST if it is a create. To
/// check an in-order create, search the directory for its value.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_outcome(error: *const etcd_error) -> etcd_outcome {
    read(error, Outcome::NotApplied as i32, |text| Some(text.error.outcome() as i32))
}

/// Returns how many keys etcd_kv_put_many has written, from the start of its list. Returns 0 for any other call, and after
/// ETCD_ERR_PANIC and ETCD_ERR_INTERNAL, when only the outcome is known.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_written_count(error: *const etcd_error) -> usize {
    read(error, 0, |text| Some(text.error.written().certainly))
}

/// Returns how many keys after those of etcd_error_written_count may have been written. They are one transaction, so either
/// all of them were or none was.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_maybe_written_count(error: *const etcd_error) -> usize {
    read(error, 0, |text| Some(text.error.written().maybe))
}

/// Returns the key's current state after ETCD_ERR_CONDITION, and the holder's after ETCD_ERR_LOCKED, borrowed from the
/// error. Returns NULL if the key does not exist, and for any other status. etcd_error_api_index is the store's revision at which that state was read.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_kv(error: *const etcd_error) -> *const etcd_kv {
    read(error, ptr::null(), |text| text.key_value.as_ref().map(handle::inside))
}

/// Returns the number of attempts in the error's list. The list holds the failure of every endpoint, in the order
/// tried.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_list_len(error: *const etcd_error) -> usize {
    read(error, 0, |text| Some(text.list.len()))
}

/// Returns an entry of the list, or NULL if index is out of range. The entry is borrowed from the error: do not free
/// it.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_list_get(error: *const etcd_error, index: usize) -> *const etcd_error {
    read(error, ptr::null(), |text| handle::element(&text.list, index))
}

/// Returns true if etcd reported that the key, or a part of its path, does not exist. Only etcd_keys_* and watchers
/// report this; for etcd_kv_get and etcd_kv_delete, a missing key is no error.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_is_key_not_found(error: *const etcd_error) -> bool {
    read(error, false, |text| Some(text.error.is_key_not_found()))
}

/// Returns true if etcd's auth API reported that the user does not exist.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_is_user_not_found(error: *const etcd_error) -> bool {
    read(error, false, |text| Some(text.error.is_user_not_found()))
}

/// Returns true if etcd's auth API reported that the role does not exist.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_is_role_not_found(error: *const etcd_error) -> bool {
    read(error, false, |text| Some(text.error.is_role_not_found()))
}

/// Returns true if the context was cancelled.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_is_canceled(error: *const etcd_error) -> bool {
    read(error, false, |text| Some(text.error.status() == Status::Canceled))
}

/// Returns true if the context's deadline or the client's request timeout expired.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_is_deadline(error: *const etcd_error) -> bool {
    read(error, false, |text| Some(text.error.status() == Status::DeadlineExceeded))
}

/// Returns true if no endpoint returned a usable response. The error's list gives the reason for each endpoint.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_is_cluster(error: *const etcd_error) -> bool {
    read(error, false, |text| Some(text.error.status() == Status::Cluster))
}

/// Returns true if waiting can cure this error of a watcher, so that the caller should read again: no member is in reach
/// or has a leader, etcd is overloaded, or memory is scarce. The watcher pauses by itself, and loses no event.
///
/// Returns false if somebody has to act, as after a wrong certificate, a refused login or a lost history. It also does if
/// the call's context has ended, and if error is NULL. It does not tell whether a write may be repeated: see
/// etcd_error_outcome.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_is_transient(error: *const etcd_error) -> bool {
    read(error, false, |text| Some(is_transient(&text.error)))
}

/// Frees an error. NULL and entries of an error's list are ignored. Needs no client. May be called from any thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_error_free(error: *mut etcd_error) {
    guard::free(error)
}
