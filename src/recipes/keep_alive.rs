//! Keeps a key of the keys API alive, by refreshing its TTL on the background thread.

use std::pin::Pin;
use std::time::Duration;

use crate::client::call::Call;
use crate::client::dispatcher::Dispatcher;
use crate::cluster::call::unless_interrupted;
use crate::cluster::retry::{Cause, is_outage};
use crate::cluster::state_log::{StateLog, Trouble, write_end};
use crate::common::backoff::pauses;
use crate::common::error::{Error, Outcome, Quoted, Result};
use crate::common::memory;
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::clock::CHECK_INTERVAL;
use crate::rt::context::within;
use crate::rt::future::hedge;
use crate::rt::ownership::Ownership;
use crate::types::keys::{Operation, PREV_VALUE_LABEL, PrevExist, SetOptions, Ttl};

pub struct KeepAlive {
    key: String,
    options: SetOptions,
    ttl: Duration,
}

impl KeepAlive {
    /// An empty `prev_value` matches any value, because v2 cannot compare with the empty one.
    pub fn new(key: &str, prev_value: &[u8], ttl_ms: i64) -> Result<KeepAlive> {
        let ttl = Ttl::from_ms(ttl_ms).map_err(|_| {
            Error::invalid_argument("ttl_ms", format_args!("{ttl_ms} is not between 1 ms and 200 years"))
        })?;
        let options = SetOptions {
            prev_value: Some(memory::copy_bytes(prev_value, PREV_VALUE_LABEL)?).filter(|value| !value.is_empty()),
            prev_exist: PrevExist::Exist,
            ttl: Some(ttl),
            refresh: true,
            no_value_on_success: true,
            ..SetOptions::default()
        };
        Ok(KeepAlive { key: memory::copy(key, "a key")?, options, ttl: Duration::from_secs(ttl.seconds()) })
    }

    pub fn into_call(self) -> Call<()> {
        let call = Call::write(|mut dispatcher| {
            // Over v2, refreshes that are due together would otherwise open a connection each.
            dispatcher.caller.pool = dispatcher.caller.pool.bounded();
            self.run(dispatcher)
        });
        call.unlimited()
    }

    /// Ends only with an error.
    async fn run(self, dispatcher: Dispatcher) -> Result<()> {
        let (context, cluster) = (dispatcher.caller.context.as_ref(), dispatcher.cluster());
        let interval = self.ttl / 3;
        // The last tenth is a margin for clocks that run at different rates.
        let lifetime = self.ttl / 10 * 9;
        let timeout = cluster.config.request_timeout.unwrap_or(Duration::MAX);
        let mut retries = pauses::WAITER;
        // By `uptime`, because the TTL runs on during a suspend.
        let (mut confirmed_at, mut due_at) = (clock::uptime(), Duration::ZERO);
        let (mut outcome, mut last_failure) = (Outcome::NotApplied, None);
        let mut patience = interval;
        let (state_log, log, name) = (StateLog::default(), &cluster.config.log, Quoted(self.key.as_bytes()));
        loop {
            let pause = dispatcher.state.uptime_timers.sleep_until(due_at);
            unless_interrupted(context, &cluster.closed, pause).await.map_err(|error| error.with_outcome(outcome))?;
            let (sent_at, lost_at) = (clock::uptime(), confirmed_at + lifetime);
            if lost_at <= sent_at {
                let error = unconfirmed(confirmed_at, last_failure);
                write_end(log, format_args!("keep-alive {name}"), Some(error.message()));
                return Err(error.with_outcome(outcome));
            }
            // It ends before the timeout only after a suspend.
            let key = Ownership::until(lost_at + CHECK_INTERVAL);
            let limited = within(Some(&key.context(context)), Some(timeout.min(lost_at - sent_at)));
            match self.refresh_hedged(dispatcher.with_context(limited), patience).await {
                Ok(sent_at) => {
                    (confirmed_at, outcome, last_failure) = (sent_at, Outcome::Applied, None);
                    retries.reset();
                    state_log.recover(log, format_args!("keep-alive {name} refreshes its key again"));
                    due_at = sent_at + interval;
                    patience = interval.max(clock::uptime().saturating_sub(sent_at) * 5 / 4);
                }
                Err(error)
                    if error.status() == Status::DeadlineExceeded || Cause::of(&error) <= Cause::Misconfigured =>
                {
                    state_log.fail(
                        log,
                        Trouble::of(&error),
                        format_args!("keep-alive {name} could not refresh its key: {error}"),
                    );
                    (outcome, last_failure) = (outcome.max(error.outcome()), Some(error));
                    due_at = lost_at.min(clock::uptime() + retries.next_pause().min(interval / 2));
                }
                Err(error) if error.status() == Status::LeaseLost && key.ended().is_some() => {
                    outcome = outcome.max(error.outcome());
                }
                Err(error) => return Err(error.with_outcome(outcome)),
            }
        }
    }

    /// Starts a second refresh if the first takes longer than `patience`. A silent connection needs the second, and a
    /// long link the first. Returns when the one that has succeeded was sent.
    async fn refresh_hedged(&self, dispatcher: Dispatcher, patience: Duration) -> Result<Duration> {
        let (began, main) = (clock::now(), async { Ok(self.refresh(dispatcher.clone()).await) });
        // A refusal is an answer: the key is gone, or belongs to somebody else.
        let second = async {
            match self.refresh(dispatcher.clone()).await {
                Err(error) if is_outage(&error) => Err(error),
                answer => Ok(answer),
            }
        };
        let result = Box::pin(hedge(main, patience, second)).await?;
        result.map_err(
            |error| if clock::since(began) < patience { error } else { error.with_outcome(Outcome::MaybeApplied) },
        )
    }

    /// Boxed, so that the task is small while it waits.
    fn refresh(&self, dispatcher: Dispatcher) -> Pin<Box<impl Future<Output = Result<Duration>>>> {
        Box::pin(async move {
            let (operation, sent_at) =
                (Operation::Set { key: &self.key, value: b"", options: &self.options }, clock::uptime());
            dispatcher.keys(operation.try_to_owned()?).await.map(|_| sent_at)
        })
    }
}

fn unconfirmed(confirmed_at: Duration, last_failure: Option<Error>) -> Error {
    let ms = clock::uptime().saturating_sub(confirmed_at).as_millis();
    let why = last_failure.as_ref().map_or("this process did not run", Error::message);
    let text = format!("no refresh was confirmed for {ms} ms, so the key may expire and must be set again: {why}");
    Error::new(Status::LeaseLost, text).with_list(last_failure.map(|error| error.list().to_vec()).unwrap_or_default())
}
