//! The connections of one lane, or of the background thread: idle ones for HTTP/1.1, and channels for gRPC, which all
//! lanes share.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Instant;

use super::grpc::channels::Channels;
use super::http::carrier::Carrier;
use super::http::connection::Connection;
use super::idle::{self, IdleHttp1};
use super::message::Target;
use super::permits::{Permit, PermitShare, Permits};
use super::url::Origin;
use crate::rt::caretaker::Caretaker;
use crate::rt::resources::Resources;

pub struct Pool {
    inner: Arc<Inner>,
    /// Whether requests wait for a permit.
    is_bounded: bool,
    /// Made once, because every native asynchronous call needs it.
    unbounded: OnceLock<Arc<Pool>>,
}

struct Inner {
    http1: Arc<IdleHttp1>,
    channels: Arc<Channels>,
    permits: Permits,
    connects: AtomicU64,
    is_background: bool,
}

impl Resources for Pool {
    type Shared = Channels;

    fn for_all_lanes(caretaker: &Arc<Caretaker>) -> Arc<Channels> {
        Channels::new(caretaker)
    }

    fn for_lane(channels: Arc<Channels>) -> Pool {
        Pool::new(channels, false)
    }

    fn for_background(caretaker: &Arc<Caretaker>) -> Pool {
        Pool::new(Channels::new(caretaker), true)
    }

    fn close_expired(&self, now: Instant) {
        idle::close_expired(&self.inner.http1, &self.inner.channels, now);
    }
}

impl Pool {
    fn new(channels: Arc<Channels>, is_background: bool) -> Pool {
        let http1 = IdleHttp1::new(channels.caretaker());
        let inner = Inner { http1, channels, permits: Permits::default(), connects: AtomicU64::new(0), is_background };
        Pool { inner: Arc::new(inner), is_bounded: is_background, unbounded: OnceLock::new() }
    }

    /// Returns an empty pool of the same client, for a task of the background thread that needs connections of its own.
    pub fn separate(&self) -> Pool {
        Pool::for_background(self.inner.channels.caretaker())
    }

    /// Returns a view of this pool whose requests need no permit. It is for long-lived requests, and for the checks that
    /// detect a stopped member.
    pub fn unbounded(&self) -> Arc<Pool> {
        self.unbounded.get_or_init(|| self.view(false)).clone()
    }

    /// Returns a view of this pool whose requests wait for a permit.
    pub fn bounded(&self) -> Arc<Pool> {
        self.view(true)
    }

    fn view(&self, is_bounded: bool) -> Arc<Pool> {
        Arc::new(Pool { inner: self.inner.clone(), is_bounded, unbounded: OnceLock::new() })
    }

    pub fn is_bounded(&self) -> bool {
        self.is_bounded
    }

    /// Whether it belongs to the background thread, and not to a lane.
    pub fn is_background(&self) -> bool {
        self.inner.is_background
    }

    /// How often a request has needed a new connection.
    pub fn connects(&self) -> u64 {
        self.inner.connects.load(Ordering::Relaxed)
    }

    pub(super) fn count_connect(&self) {
        self.inner.connects.fetch_add(1, Ordering::Relaxed);
    }

    /// Waits for a permit at `origin`.
    pub async fn permit(&self, origin: &Arc<Origin>) -> Option<Permit> {
        self.inner.permits.take(origin).await
    }

    /// Registers a bulk reader, which could use all permits of `origin` and must share them with other readers.
    pub fn register_reader(&self, origin: &Arc<Origin>) -> PermitShare {
        self.inner.permits.register_reader(origin)
    }

    /// Takes an idle HTTP/1.1 connection.
    pub fn take(&self, target: &Target, carrier: Carrier) -> Option<Box<Connection>> {
        let fixed_address = target.addresses.as_ref().and_then(|addresses| addresses.fixed);
        self.inner.http1.take(&target.origin, carrier, fixed_address)
    }

    pub fn put(&self, origin: &Arc<Origin>, connection: Box<Connection>) {
        self.inner.http1.put(origin, connection);
    }

    /// Channels stay open.
    pub fn close_idle_http1(&self) {
        self.inner.http1.close_all();
    }

    pub fn channels(&self) -> &Arc<Channels> {
        &self.inner.channels
    }
}
