//! The version, health and statistics of servers, and what a client knows about its own work.

use std::sync::Arc;
use std::time::Duration;

use super::values::{owned, to_ms};
use super::{Call, Client, Context, Error, Result, ServerVersion};
use crate::client::call::Call as RawCall;
use crate::client::dispatcher::Dispatcher;
use crate::common::error::{Error as RawError, Result as RawResult};
use crate::rt::callback;
use crate::rt::callback::target::{CallbackTarget, HostQueue};
use crate::rt::context::Context as RawContext;

impl Client {
    /// Reads the versions of the server that answers, and of its cluster.
    pub fn version(&self) -> Call<ServerVersion> {
        Call::new(self, c"client_version", |_| Ok(RawCall::read(Dispatcher::version)))
    }

    /// Asks whether the member at `endpoint` has a leader and can commit. `None` asks the first endpoint that answers.
    pub fn health(&self, endpoint: Option<&str>) -> Call<bool> {
        Call::new(self, c"client_health", |_| {
            let endpoint = endpoint.map(owned).transpose()?;
            Ok(RawCall::read(|dispatcher| dispatcher.health(endpoint)))
        })
    }

    /// Reads the statistics of v2 as the server's JSON. `kind` is "self", "store" or "leader".
    pub fn stats(&self, kind: &str) -> Call<String> {
        Call::new(self, c"client_stats", |_| {
            let kind = owned(kind)?;
            Ok(RawCall::read(|dispatcher| dispatcher.stats(kind)))
        })
    }

    /// The client's counters in the text format of Prometheus. Every name begins with `prefix` and an underscore.
    ///
    /// ```
    /// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
    /// client.kv().get("key").wait()?;
    /// assert!(client.metrics("etcd_client")?.contains("# TYPE etcd_client_"));
    /// # Ok::<(), etcd_client::Error>(())
    /// ```
    ///
    /// # Errors
    ///
    /// The prefix is not 1 to 200 letters, digits and underscores, or begins with a digit.
    pub fn metrics(&self, prefix: &str) -> Result<String> {
        self.call(|core| core.metrics().to_text(prefix)).map_err(Error)
    }

    /// Calls `on_change` with the reason when the cluster becomes unreachable, and with `None` when it is reachable again.
    /// The client finds out by a quorum read after each `interval`, until `context` or the client ends. `on_change` runs
    /// on a thread of the client, and cannot wait for a call.
    ///
    /// # Errors
    ///
    /// The client is closed, or no thread could be started.
    pub fn on_reachability(
        &self,
        context: &Context,
        interval: Duration,
        on_change: impl Fn(Option<Error>) + Send + 'static,
    ) -> Result<()> {
        let on_change = move |failure: Option<RawError>| callback::call(|| on_change(failure.map(Error)));
        self.call(|_| self.monitor_reachability(Some(&context.0), to_ms(interval), None, Box::new(on_change)))
            .map_err(Error)
    }

    /// It runs inside `Client::call`.
    pub(crate) fn monitor_reachability(
        &self,
        context: Option<&RawContext>,
        interval_ms: i64,
        queue: Option<Arc<HostQueue>>,
        on_change: Box<dyn Fn(Option<RawError>) + Send>,
    ) -> RawResult<()> {
        let target = CallbackTarget::new(queue, self.core().callbacks().clone());
        self.core().monitor_reachability(context, interval_ms, target, on_change)
    }
}
