//! What the watchers of both APIs share.

use std::sync::Arc;
use std::task::{self, Poll, ready};

use super::future::FutureHandle;
use super::owned::Owned;
use super::{Call, Client, Output, Pending, pending};
use crate::client::watcher::{Source, Watcher};
use crate::cluster::config::timeout_from_ms;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::rt::callback::target::{CallbackTarget, HostQueue};
use crate::rt::context::Context;
use crate::types::value::{Kind, Receive};

/// A watch that ends when it is dropped.
pub struct Watch<S: Source>(pub(super) Owned<Watcher<S>>);

impl<S: Source> Watch<S> {
    pub(super) fn new(client: &Client, watcher: Watcher<S>) -> Watch<S> {
        Watch(Owned { client: client.clone(), object: Arc::new(watcher) })
    }

    pub(crate) fn client(&self) -> &Client {
        &self.0.client
    }

    pub(crate) fn ready(&self) -> Call<()> {
        Call::of_wait(self.client(), || Ok(self.watcher().ready_call()))
    }

    fn next<T: Output>(&self) -> Call<T> {
        let watcher = self.watcher();
        Call::of_next(self.client(), move |context| watcher.start_next(context))
    }

    /// A reference of the call's own, because another thread of a C program may free the watch meanwhile.
    fn watcher(&self) -> Arc<Watcher<S>> {
        self.0.object.clone()
    }
}

/// The forms for C. All but `stop` run inside `Client::call`.
impl<S: Source> Watch<S> {
    pub(crate) fn wait_until_ready(&self, context: Option<&Context>) -> Result<()> {
        self.watcher().ready(context)
    }

    pub(crate) fn wait_for_next(&self, context: Option<&Context>, receive: Receive<'_, S::Item>) -> Result<()> {
        self.watcher().next(context, receive)
    }

    pub(crate) fn try_next(&self, context: Option<&Context>, receive: Receive<'_, S::Item>) -> Result<()> {
        self.watcher().try_next(context, receive)
    }

    pub(crate) fn start_next(&self, kind: Kind, context: Option<&Context>) -> Result<FutureHandle> {
        let client = self.client().clone();
        Ok(FutureHandle::new(kind, self.watcher().start_next(context)?, None, client))
    }

    /// Passes each item and error to `callback`. An item that `convert` fails on stays in the watcher.
    pub(crate) fn deliver<V>(
        &self,
        queue: Option<Arc<HostQueue>>,
        convert: impl Fn(&mut S::Item) -> Result<V> + Send + 'static,
        callback: impl Fn(Result<V>) + Send + 'static,
    ) -> Result<()> {
        let target = CallbackTarget::new(queue, self.client().core().callbacks().clone());
        let owned = self.0.clone();
        self.watcher().start(target, move |event: Result<()>| {
            let has_item = event.is_ok();
            let take = || event.and_then(|()| received(|receive| owned.object.take(receive), &convert));
            let taken = owned.client.poison_on_panic(take);
            let failure = taken.as_ref().err().filter(|_| has_item).map(Error::status);
            callback(taken);
            failure
        })
    }

    pub(crate) fn stop(&self, timeout_ms: i64) -> Result<()> {
        let owned = self.0.clone();
        owned.client.call_even_if_poisoned(|_| owned.object.stop(timeout_from_ms("timeout_ms", timeout_ms)?))
    }
}

impl<S: Source> Drop for Watch<S> {
    fn drop(&mut self) {
        if !self.client().is_inherited() {
            self.0.object.end();
        }
    }
}

/// Returns what `convert` makes of the item that `take` offers.
pub(super) fn received<I, V>(
    take: impl FnOnce(Receive<'_, I>) -> Result<()>,
    convert: impl Fn(&mut I) -> Result<V>,
) -> Result<V> {
    let mut converted = None;
    take(&mut |item| {
        converted = Some(convert(item)?);
        Ok(())
    })?;
    converted.ok_or_else(|| Error::new(Status::Internal, "a watcher has no event"))
}

/// A watch as a stream and an iterator of `T`. Both end after an error that waiting cannot cure.
pub(super) struct Reader<S: Source, T> {
    /// The call that the stream has started.
    running: Option<Pending<T>>,
    pub(super) watch: Watch<S>,
    has_ended: bool,
}

impl<S: Source, T: Output> Reader<S, T> {
    pub(super) fn new(watch: Watch<S>) -> Reader<S, T> {
        Reader { running: None, watch, has_ended: false }
    }

    pub(super) fn next_call(&mut self) -> Call<T> {
        self.running = None;
        self.watch.next()
    }

    pub(super) fn poll_item(&mut self, context: &mut task::Context<'_>) -> Poll<Option<super::Result<T>>> {
        if self.has_ended {
            return Poll::Ready(None);
        }
        let result = ready!(pending::poll_next(&mut self.running, context, || self.watch.next()));
        Poll::Ready(Some(self.item(result)))
    }

    pub(super) fn wait_for_item(&mut self) -> Option<super::Result<T>> {
        if self.has_ended {
            return None;
        }
        let result = self.next_call().wait();
        Some(self.item(result))
    }

    fn item(&mut self, result: super::Result<T>) -> super::Result<T> {
        self.has_ended = result.as_ref().is_err_and(|error| !error.is_transient());
        result
    }
}
