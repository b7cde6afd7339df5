//! Auto-sync repeats a sync at an interval. On the caller's thread it stops at the first failure; in the background it
//! retries.

use std::pin::pin;
use std::time::Duration;

use tokio_util::sync::CancellationToken;

use super::Client;
use super::call::Call;
use super::dispatcher::Dispatcher;
use crate::cluster::state_log::{StateLog, Trouble};
use crate::common::backoff::pauses;
use crate::common::error::{Error, Result};
use crate::common::faults;
use crate::common::faults::Site;
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::rt::context::{Context, within};
use crate::rt::{callback, clock, park};

/// Limits a background sync if the client has no request timeout. A sync that hangs there would go unnoticed.
const FALLBACK_TIMEOUT: Duration = Duration::from_secs(30);

/// The background auto-sync of a client, if one runs.
#[derive(Debug, Default)]
pub struct AutoSync(Mutex<Option<CancellationToken>>);

impl AutoSync {
    /// Cancels the running auto-sync and stores the token of the next one.
    fn replace(&self, next: Option<CancellationToken>) {
        let mut running = self.0.lock();
        if let Some(running) = std::mem::replace(&mut *running, next) {
            running.cancel();
        }
    }
}

impl Client {
    /// Syncs at once and then every interval, until a sync fails, the context ends or the client is closed.
    pub fn auto_sync(&self, context: Option<&Context>, interval_ms: i64) -> Result<()> {
        let interval = positive_interval(interval_ms)?;
        callback::check_may_block()?;
        let _running = self.enter()?;
        loop {
            let limited = within(context, self.cluster().config.request_timeout);
            self.run(Call::read(Dispatcher::sync), limited.as_ref())?;
            self.sleep(context, interval)?;
        }
    }

    fn sleep(&self, context: Option<&Context>, interval: Duration) -> Result<()> {
        let next = clock::now().checked_add(interval);
        let deadline = context.and_then(Context::deadline);
        let until = [next, deadline].into_iter().flatten().min();
        let mut cancelled = pin!(async {
            match context {
                Some(context) => context.cancelled().await,
                None => std::future::pending().await,
            }
        });
        let mut closed = pin!(self.cluster().closed.closed());
        let either = std::future::poll_fn(|waker| match cancelled.as_mut().poll(waker).is_ready() {
            true => std::task::Poll::Ready(()),
            false => closed.as_mut().poll(waker),
        });
        park::wait_until(either, until);
        match context.map_or(Status::Ok, Context::status) {
            Status::Ok => self.ensure_open(),
            status => Err(Error::new(status, "auto-sync ended: its context was cancelled or has expired")),
        }
    }

    /// Starts auto-sync in the background, replacing any that is already running.
    pub fn start_auto_sync(&self, interval_ms: i64) -> Result<()> {
        let interval = positive_interval(interval_ms)?;
        // Keeps `close` from stopping the background thread before the task is spawned.
        let _running = self.enter()?;
        let stop = CancellationToken::new();
        self.auto_sync.replace(Some(stop.clone()));
        self.spawn(|pool| {
            let dispatcher = self.background_dispatcher(pool);
            async move {
                let _ = stop.run_until_cancelled(sync_forever(dispatcher, interval)).await;
            }
        })
    }

    /// Stops the background auto-sync and cancels its current sync, if any.
    pub fn stop_auto_sync(&self) {
        self.auto_sync.replace(None);
    }
}

fn positive_interval(ms: i64) -> Result<Duration> {
    match u64::try_from(ms) {
        Ok(positive) if positive > 0 => Ok(Duration::from_millis(positive)),
        _ => Err(Error::invalid_argument(
            "interval_ms",
            format_args!("{ms} is not a time between two syncs; give more than 0"),
        )),
    }
}

async fn sync_forever(dispatcher: Dispatcher, interval: Duration) {
    let cluster = dispatcher.cluster();
    let (log, state_log) = (&cluster.config.log, StateLog::default());
    // Jitter keeps many clients from retrying at the same moment.
    let mut retries = pauses::RECHECK.up_to(interval);
    while !cluster.closed.is_closed() {
        faults::here(Site::AutoSync, cluster.ring.current().list().first().map_or(&[], |first| first.url().as_bytes()));
        // Boxed, so that the task is small while it waits.
        let limited = within(None, Some(cluster.config.request_timeout.unwrap_or(FALLBACK_TIMEOUT)));

        let result = Box::pin(dispatcher.with_context(limited).sync()).await;
        let pause = match result {
            Ok(()) => {
                retries.reset();
                state_log.recover(log, format_args!("auto-sync works again"));
                interval
            }
            Err(error) => {
                let retry = retries.next_pause();
                let ms = retry.as_millis();
                state_log.fail(
                    log,
                    Trouble::of(&error),
                    format_args!("auto-sync failed and tries again in {ms} ms: {error}"),
                );
                retry
            }
        };
        clock::sleep(pause).await;
    }
}
