use std::ptr::{dangling_mut, null_mut};

use ::etcd_client::capi::border::error::etcd_error;
use ::etcd_client::capi::kv::arguments::ETCD_EVENT_DELETE;
use ::etcd_client::capi::kv::events::*;
use ::etcd_client::capi::kv::watcher::*;

use super::{KeyValue, Kv, bytes};
use crate::harness::client::{outcome, raw};
use crate::harness::{Context, Failure};

type EventsResult = Result<KvEvents, Failure>;

/// Options of a native watcher. No setter's status is checked: the call reports one that failed.
#[derive(Debug, Clone, Copy, Default)]
pub struct KvWatch {
    pub after_revision: Option<i64>,
    pub state: bool,
    pub idle_timeout_ms: Option<i64>,
}

impl KvWatch {
    pub fn after(self, revision: i64) -> Self {
        Self { after_revision: Some(revision), ..self }
    }

    pub fn with_state(self) -> Self {
        Self { state: true, ..self }
    }
}

/// A batch, copied out of its object.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct KvEvents {
    pub is_state: bool,
    pub revision: i64,
    pub events: Vec<KvEvent>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct KvEvent {
    pub is_delete: bool,
    pub kv: KeyValue,
    pub prev_kv: Option<KeyValue>,
}

impl KvEvents {
    pub(crate) fn read(batch: *const etcd_kv_events) -> KvEvents {
        // SAFETY: the batch is alive.
        unsafe {
            let (len, is_state) = (etcd_kv_events_len(batch), etcd_kv_events_is_state(batch));
            assert!(len > 0 || is_state, "only a state can be empty");
            assert!(etcd_kv_events_type(batch, len) == -1 && etcd_kv_events_kv(batch, len).is_null());
            let event = |index| KvEvent {
                is_delete: etcd_kv_events_type(batch, index) == ETCD_EVENT_DELETE,
                kv: KeyValue::read(etcd_kv_events_kv(batch, index)).expect("a key-value"),
                prev_kv: KeyValue::read(etcd_kv_events_prev_kv(batch, index)),
            };
            KvEvents { is_state, revision: etcd_kv_events_revision(batch), events: (0..len).map(event).collect() }
        }
    }
}

/// A native watcher; freed when dropped.
#[derive(Debug)]
pub struct KvWatcher(*mut etcd_kv_watcher);

// SAFETY: the header says that a watcher may be used from many threads at once.
unsafe impl Send for KvWatcher {}
// SAFETY: as above.
unsafe impl Sync for KvWatcher {}

impl Kv<'_> {
    pub fn watch(&self, key: impl AsRef<[u8]>, watch: &KvWatch) -> Result<KvWatcher, Failure> {
        let ((key, len), mut watcher, mut error) = (bytes(&key), dangling_mut(), null_mut());
        // SAFETY: everything lives for the call; the options are freed after it.
        let status = unsafe {
            let options = etcd_kv_watcher_options_new();
            etcd_kv_watcher_options_set_state(options, watch.state.into());
            if let Some(revision) = watch.after_revision {
                etcd_kv_watcher_options_set_after_revision(options, revision);
            }
            if let Some(ms) = watch.idle_timeout_ms {
                etcd_kv_watcher_options_set_idle_timeout_ms(options, ms);
            }
            let status = etcd_kv_watcher_new(self.client.raw(), key, len, options, &mut watcher, &mut error);
            etcd_kv_watcher_options_free(options);
            status
        };
        assert_eq!(status == 0, !watcher.is_null(), "a watcher on success and only then");
        outcome(status, error).map(|()| KvWatcher(watcher))
    }
}

impl KvWatcher {
    pub fn raw(&self) -> *mut etcd_kv_watcher {
        self.0
    }

    pub fn ready(&self) -> Result<(), Failure> {
        self.ready_with(None)
    }

    pub fn ready_with(&self, context: Option<&Context>) -> Result<(), Failure> {
        let mut error = null_mut();
        // SAFETY: watcher and context are alive.
        let status = unsafe { etcd_kv_watcher_ready(self.0, raw(context), &mut error) };
        outcome(status, error)
    }

    pub fn next_with(&self, context: Option<&Context>) -> EventsResult {
        // SAFETY: watcher and context are alive, the out-parameters are ours.
        events_result(|events, error| unsafe { etcd_kv_watcher_next(self.0, raw(context), events, error) })
    }

    pub fn stop(&self, timeout_ms: i64) -> i32 {
        // SAFETY: the watcher is alive.
        unsafe { etcd_kv_watcher_stop(self.0, timeout_ms) }
    }

    pub fn revision(&self) -> i64 {
        // SAFETY: the watcher is alive.
        unsafe { etcd_kv_watcher_revision(self.0) }
    }
}

impl Drop for KvWatcher {
    fn drop(&mut self) {
        // SAFETY: the watcher is ours.
        unsafe { etcd_kv_watcher_free(self.0) }
    }
}

fn events_result(call: impl FnOnce(*mut *mut etcd_kv_events, *mut *mut etcd_error) -> i32) -> EventsResult {
    let (mut events, mut error) = (dangling_mut(), null_mut());
    let status = call(&mut events, &mut error);
    assert_eq!(status == 0, !events.is_null(), "a batch on success and only then");
    let result = outcome(status, error).map(|()| KvEvents::read(events));
    // SAFETY: the batch is ours or NULL.
    unsafe { etcd_kv_events_free(events) };
    result
}
