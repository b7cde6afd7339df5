use std::ptr::{dangling_mut, null_mut};

use ::etcd_client::capi::border::error::etcd_error;
use ::etcd_client::capi::kv::arguments::ETCD_EVENT_DELETE;
use ::etcd_client::capi::kv::events::*;
use ::etcd_client::capi::kv::watcher::*;
use ::etcd_client::capi::status::ETCD_ERR_CLUSTER;

use super::{KeyValue, Kv, bytes};
use crate::calls::is_asynchronous;
use crate::client::{outcome, raw};
use crate::{Context, Failure, Future};

type EventsResult = Result<KvEvents, Failure>;

/// Options of a native watcher. No setter's status is checked: the call reports one that failed.
#[derive(Debug, Clone, Copy, Default)]
pub struct KvWatch<'a> {
    pub prefix: bool,
    pub from_key: bool,
    pub range_end: Option<&'a [u8]>,
    pub after_revision: Option<i64>,
    pub start_revision: Option<i64>,
    pub state: bool,
    pub prev_kv: bool,
    pub skip_puts: bool,
    pub skip_deletes: bool,
    pub idle_timeout_ms: Option<i64>,
}

impl KvWatch<'_> {
    pub fn prefix() -> Self {
        Self { prefix: true, ..Self::default() }
    }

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
    pub fn watch(&self, key: impl AsRef<[u8]>, watch: &KvWatch<'_>) -> Result<KvWatcher, Failure> {
        let ((key, len), mut watcher, mut error) = (bytes(&key), dangling_mut(), null_mut());
        // SAFETY: everything lives for the call; the options are freed after it.
        let status = unsafe {
            let options = etcd_kv_watcher_options_new();
            etcd_kv_watcher_options_set_prefix(options, watch.prefix.into());
            etcd_kv_watcher_options_set_from_key(options, watch.from_key.into());
            etcd_kv_watcher_options_set_state(options, watch.state.into());
            etcd_kv_watcher_options_set_prev_kv(options, watch.prev_kv.into());
            etcd_kv_watcher_options_set_skip_puts(options, watch.skip_puts.into());
            etcd_kv_watcher_options_set_skip_deletes(options, watch.skip_deletes.into());
            if let Some(end) = watch.range_end {
                etcd_kv_watcher_options_set_range_end(options, end.as_ptr().cast(), end.len());
            }
            if let Some(revision) = watch.after_revision {
                etcd_kv_watcher_options_set_after_revision(options, revision);
            }
            if let Some(revision) = watch.start_revision {
                etcd_kv_watcher_options_set_start_revision(options, revision);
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
        if is_asynchronous() {
            return self.next_async(context).finish_events();
        }
        // SAFETY: watcher and context are alive, the out-parameters are ours.
        events_result(|events, error| unsafe { etcd_kv_watcher_next(self.0, raw(context), events, error) })
    }

    pub fn next_within(&self, ms: i64) -> EventsResult {
        self.next_with(Some(&Context::with_timeout_ms(ms)))
    }

    pub fn next_async(&self, context: Option<&Context>) -> Future {
        // SAFETY: watcher and context are alive.
        Future::of(unsafe { etcd_kv_watcher_next_async(self.0, raw(context)) })
    }

    /// The next result within a minute that is not an outage.
    pub fn result(&self) -> EventsResult {
        let context = Context::with_timeout_ms(60_000);
        loop {
            match self.next_with(Some(&context)) {
                Err(failure) if failure.status == ETCD_ERR_CLUSTER => {}
                result => return result,
            }
        }
    }

    /// Like `result`, which must be a batch.
    #[track_caller]
    pub fn batch(&self) -> KvEvents {
        self.result().expect("a batch")
    }

    /// The events of the next batches, until there are at least `count`.
    #[track_caller]
    pub fn events(&self, count: usize) -> Vec<KvEvent> {
        let mut events = Vec::new();
        while events.len() < count {
            events.extend(self.batch().events);
        }
        events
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

impl Future {
    /// Waits and takes.
    pub fn finish_events(&self) -> EventsResult {
        assert_eq!(self.wait(-1), 0);
        // SAFETY: the future is alive, the out-parameters are ours.
        events_result(|events, error| unsafe { etcd_future_take_kv_events(self.raw(), events, error) })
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
