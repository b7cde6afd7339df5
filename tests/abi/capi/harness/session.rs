use std::ptr::dangling_mut;

use ::etcd_client::capi::border::error::etcd_error;
use ::etcd_client::capi::recipes::session::*;

use crate::harness::client::raw;
use crate::harness::lease::checked;
use crate::harness::{Client, Context, Failure, Future};

/// A session; freed when dropped.
#[derive(Debug)]
pub struct Session(*mut etcd_session);

// SAFETY: the header says that a session may be used from many threads at once.
unsafe impl Send for Session {}
// SAFETY: as above.
unsafe impl Sync for Session {}

impl Client {
    pub fn session(&self, context: Option<&Context>, ttl_ms: i64) -> Result<Session, Failure> {
        // SAFETY: client and context are alive, the out-parameters are ours.
        session_result(|session, error| unsafe { etcd_session_new(self.raw(), raw(context), ttl_ms, session, error) })
    }
}

impl Session {
    pub fn raw(&self) -> *mut etcd_session {
        self.0
    }

    pub fn status(&self) -> i32 {
        // SAFETY: the session is alive.
        unsafe { etcd_session_status(self.0) }
    }

    pub fn close(&self, context: Option<&Context>) -> Result<(), Failure> {
        // SAFETY: session and context are alive, the out-parameter is ours.
        checked(|error| unsafe { etcd_session_close(self.0, raw(context), error) })
    }

    pub fn close_async(&self, context: Option<&Context>) -> Future {
        // SAFETY: session and context are alive.
        Future::of(unsafe { etcd_session_close_async(self.0, raw(context)) })
    }

    pub fn detach(&self) -> i32 {
        // SAFETY: the session is alive.
        unsafe { etcd_session_detach(self.0) }
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        // SAFETY: the session is ours.
        unsafe { etcd_session_free(self.0) }
    }
}

fn session_result(call: impl FnOnce(*mut *mut etcd_session, *mut *mut etcd_error) -> i32) -> Result<Session, Failure> {
    let mut session = dangling_mut();
    let result = checked(|error| call(&mut session, error));
    assert_eq!(result.is_ok(), !session.is_null(), "a session on success and only then");
    result.map(|()| Session(session))
}
