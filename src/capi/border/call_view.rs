//! One call, as a hook or the owner of a lazy future reads it.

use std::ffi::{CString, c_void};
use std::sync::atomic::AtomicPtr;
use std::sync::{Arc, OnceLock};

use super::error::{ErrorText, etcd_error};
use crate::api::raw::{Error, Status, Trace};
use crate::ffi::handle::{Handle, Object};
use crate::ffi::{handle, strings};

/// One call, as its hook sees it. Both functions of the hook get the same pointer, which is valid only while they run.
/// That of etcd_future_call is valid as long as its future. Every accessor accepts NULL and then returns NULL or 0.
pub struct etcd_call {
    _opaque: [u8; 0],
}

pub struct CallView {
    pub(crate) trace: Arc<Trace>,
    pub(crate) data: AtomicPtr<c_void>,
    /// Set when the call has ended.
    pub(crate) end: OnceLock<CallEnd>,
}

pub(crate) struct CallEnd {
    pub(crate) status: Status,
    pub(crate) endpoint: Option<CString>,
    pub(crate) error: Option<Object<ErrorText>>,
}

impl Handle for etcd_call {
    type Value = CallView;
    type Storage = handle::Embedded;
    const TAG: u64 = 0x6563_616c_6c76_6965;
}

impl CallView {
    /// Boxed, so that its address stays the same for C.
    pub(crate) fn of(trace: Arc<Trace>) -> Box<Object<CallView>> {
        Box::new(Object::borrowed::<etcd_call>(CallView { trace, data: AtomicPtr::default(), end: OnceLock::new() }))
    }

    /// Notes how the call has ended. Only the first time counts.
    pub(crate) fn finish(&self, error: Option<Error>) {
        self.end.get_or_init(|| CallEnd {
            status: error.as_ref().map_or(Status::Ok, Error::status),
            endpoint: self.trace.endpoint().map(|url| strings::c_string(&url)),
            error: error.map(|error| Object::borrowed::<etcd_error>(ErrorText::new(error))),
        });
    }
}
