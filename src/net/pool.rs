//! The connections of a client: idle ones for HTTP/1.1, and channels for gRPC.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Instant;

use tokio::sync::Notify;

use super::grpc::channels::Channels;
use super::http::carrier::Carrier;
use super::http::connection::Connection;
use super::idle::IdleHttp1;
use super::message::Target;
use super::permits::{BLOCKING_PERMITS_PER_ORIGIN, Permit, PermitShare, Permits};
use super::url::Origin;
use crate::common::mutex::Mutex;
use crate::rt::clock;

pub struct Pool {
    inner: Arc<Inner>,
    /// Those that requests wait for, if any.
    permits: Option<Arc<Permits>>,
    /// Made once, because every native asynchronous call needs it.
    unbounded: OnceLock<Arc<Pool>>,
}

#[derive(Default)]
struct Inner {
    http1: Arc<IdleHttp1>,
    channels: Channels,
    /// Of asynchronous calls and background work.
    permits: Arc<Permits>,
    connects: AtomicU64,
    /// The origins to which a connection is opening whose call has ended. None if the pool wants no such connections.
    orphans: Option<Mutex<Vec<Arc<Origin>>>>,
    /// Notified when it has got such a connection for HTTP/1.1.
    adopted: Notify,
}

/// Lets a connection go on opening without its call, until it is dropped.
pub struct OrphanPlace<'a>(&'a Mutex<Vec<Arc<Origin>>>, Arc<Origin>);

impl Drop for OrphanPlace<'_> {
    fn drop(&mut self) {
        self.0.lock().retain(|origin| *origin != self.1);
    }
}

impl Pool {
    pub fn of_client() -> Arc<Pool> {
        let inner = Arc::new(Inner { orphans: Some(Mutex::default()), ..Inner::default() });
        Arc::new(Pool { permits: Some(inner.permits.clone()), inner, unbounded: OnceLock::new() })
    }

    /// For a task that needs connections of its own.
    pub fn separate() -> Arc<Pool> {
        Arc::new(Pool { inner: Arc::default(), permits: None, unbounded: OnceLock::new() })
    }

    /// Returns a view of this pool whose requests need no permit. It is for long-lived requests, and for the checks that
    /// detect a stopped member.
    pub fn unbounded(&self) -> Arc<Pool> {
        self.unbounded.get_or_init(|| self.view(None)).clone()
    }

    /// Returns a view of this pool whose requests wait for a permit.
    pub fn bounded(&self) -> Arc<Pool> {
        self.view(Some(self.inner.permits.clone()))
    }

    /// Returns a view with permits of its own, so that no amount of other work holds up a blocking call.
    pub fn for_blocking_calls(&self) -> Arc<Pool> {
        self.view(Some(Arc::new(Permits::new(BLOCKING_PERMITS_PER_ORIGIN))))
    }

    fn view(&self, permits: Option<Arc<Permits>>) -> Arc<Pool> {
        Arc::new(Pool { inner: self.inner.clone(), permits, unbounded: OnceLock::new() })
    }

    pub fn is_bounded(&self) -> bool {
        self.permits.is_some()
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
        self.permits.as_ref()?.take(origin).await
    }

    /// Registers a bulk reader, which could use all permits of `origin` and must share them with other readers.
    pub fn register_reader(&self, origin: &Arc<Origin>) -> PermitShare {
        self.inner.permits.register_reader(origin)
    }

    /// Takes an idle HTTP/1.1 connection.
    pub fn take(&self, target: &Target, carrier: Carrier) -> Option<Box<Connection>> {
        let fixed_address = target.addresses.as_ref().and_then(|addresses| addresses.fixed);
        self.inner.http1.take(&target.origin, carrier, fixed_address, clock::now())
    }

    pub fn put(&self, origin: &Arc<Origin>, connection: Box<Connection>) {
        self.inner.http1.put(origin, connection);
    }

    /// Returns None if another connection to `origin` goes on already. A dead host would otherwise get one for each call.
    pub(super) fn admit_orphan(&self, origin: &Arc<Origin>) -> Option<OrphanPlace<'_>> {
        let orphans = self.inner.orphans.as_ref()?;
        let mut origins = orphans.lock();
        if origins.contains(origin) {
            return None;
        }
        origins.push(origin.clone());
        Some(OrphanPlace(orphans, origin.clone()))
    }

    /// Keeps an HTTP/1.1 connection that has opened after its call had ended.
    pub(super) fn adopt(&self, target: &Target, mut connection: Box<Connection>) {
        connection.count_as_used();
        self.put(&target.origin, connection);
        self.inner.adopted.notify_waiters();
    }

    /// Waits for such a connection.
    pub(super) async fn take_adopted(&self, target: &Target, carrier: Carrier) -> Box<Connection> {
        loop {
            self.inner.adopted.notified().await;
            if let Some(connection) = self.take(target, carrier) {
                return connection;
            }
        }
    }

    /// Closes the HTTP/1.1 connections to `origin` that have not been used since `since`.
    pub(super) fn close_unproven(&self, origin: &Arc<Origin>, since: Instant) {
        self.inner.http1.close_unproven(origin, since);
    }

    /// Channels stay open.
    pub fn close_idle_http1(&self) {
        self.inner.http1.close_all();
    }

    pub fn channels(&self) -> &Channels {
        &self.inner.channels
    }
}
