//! Where a running client connects, and as whom.

use std::time::Duration;

use super::values::{texts, to_ms};
use super::{Call, Client, Context, Error, Protocol, Result};
use crate::client::call::Call as RawCall;
use crate::client::discovery;
use crate::client::dispatcher::Dispatcher;
use crate::common::error::Result as RawResult;
use crate::ffi::panics;
use crate::net::cluster_id::ClusterId;
use crate::net::dns::name_servers::NameServers;
use crate::rt::context::Context as RawContext;

impl Client {
    /// The endpoints without their credentials, in the order in which they are tried.
    ///
    /// # Errors
    ///
    /// This is a forked child, or the client is poisoned.
    pub fn endpoints(&self) -> Result<Vec<String>> {
        self.call(|core| Ok(core.endpoints())).map_err(Error)
    }

    /// Replaces the endpoints. A call in flight uses them from its next round of tries.
    ///
    /// # Errors
    ///
    /// The list is empty, a URL is invalid, or the client is closed. Nothing was changed.
    pub fn set_endpoints(&self, urls: impl IntoIterator<Item: Into<String>>) -> Result<()> {
        let urls = texts(urls);
        self.call(|core| core.set_endpoints(urls.iter().map(String::as_str))).map_err(Error)
    }

    /// Replaces the user name and password. Sessions, locks and watchers go on. A wrong password shows in the next call.
    ///
    /// # Errors
    ///
    /// The name has a colon, there is a password without a name, or the client is closed.
    pub fn set_credentials(&self, username: &str, password: &str) -> Result<()> {
        self.call(|core| core.set_credentials(username, password)).map_err(Error)
    }

    /// Replaces the token, or the user name and password. Call it before the old token expires. An empty one means no
    /// credentials.
    ///
    /// # Errors
    ///
    /// The token is not visible ASCII, the client sends an authorization header, or it is closed.
    pub fn set_token(&self, token: &str) -> Result<()> {
        self.call(|core| core.set_token(token)).map_err(Error)
    }

    /// Sets a header of all later requests, such as the authorization that a proxy wants. An empty value removes it.
    ///
    /// # Errors
    ///
    /// The setting `headers` would refuse it, it is a second login, or the client is closed.
    pub fn set_header(&self, name: &str, value: &str) -> Result<()> {
        let value = Some(value).filter(|value| !value.is_empty());
        self.call(|core| core.set_header(name, value)).map_err(Error)
    }

    /// The limit of each call that has neither a timeout nor a context.
    pub fn request_timeout(&self) -> Option<Duration> {
        self.core().cluster.config.request_timeout
    }

    /// The protocol of the keys API. It is [`Protocol::Auto`] until a call has detected it, and then never changes.
    pub fn protocol(&self) -> Protocol {
        self.core().protocol()
    }

    /// The id of the cluster that answers this client's calls, also with refusals. `None` until a call has learned it.
    pub fn cluster_id(&self) -> Option<u64> {
        self.core().cluster.membership.id().map(ClusterId::number)
    }

    /// Replaces the endpoints with the URLs that the members advertise. The configured ones stay as a last resort.
    pub fn sync(&self) -> Call<()> {
        Call::new(self, c"client_sync", |_| Ok(RawCall::read(Dispatcher::sync)))
    }

    /// Syncs now and then after each `interval`, on the client's background thread. A failure is logged, and tried again
    /// sooner. Ten seconds to a minute is a good interval.
    ///
    /// # Errors
    ///
    /// The interval is zero, or the client is closed.
    pub fn start_auto_sync(&self, interval: Duration) -> Result<()> {
        self.start_auto_sync_ms(to_ms(interval)).map_err(Error)
    }

    /// Ends what [`start_auto_sync`](Client::start_auto_sync) has begun. The endpoints stay as they are.
    ///
    /// # Errors
    ///
    /// This is a forked child, or the client is poisoned.
    pub fn stop_auto_sync(&self) -> Result<()> {
        let stopped = self.call(|core| {
            core.stop_auto_sync();
            Ok(())
        });
        stopped.map_err(Error)
    }

    pub(crate) fn start_auto_sync_ms(&self, interval_ms: i64) -> RawResult<()> {
        self.call(|core| core.start_auto_sync(interval_ms))
    }

    /// Syncs on this thread until that fails. It runs inside `Client::call`.
    pub(crate) fn auto_sync(&self, context: Option<&RawContext>, interval_ms: i64) -> RawResult<()> {
        self.core().auto_sync(context, interval_ms)
    }
}

/// Looks up endpoints in the SRV records `_etcd-client-ssl._tcp` and `_etcd-client._tcp` of a domain.
///
/// ```no_run
/// use etcd_client::{Client, Config, Discovery};
///
/// let endpoints = Discovery::new().lookup("example.com")?;
/// let client = Client::new(Config::new().endpoints(endpoints))?;
/// # Ok::<(), etcd_client::Error>(())
/// ```
#[derive(Debug, Clone, Default)]
#[must_use]
pub struct Discovery {
    service_name: Option<String>,
    name_servers: Option<Vec<String>>,
    context: Option<Context>,
}

impl Discovery {
    /// A lookup that asks the system's name servers, for at most 5 seconds.
    pub fn new() -> Discovery {
        Discovery::default()
    }

    /// Appends a dash and `name` to the names of both services.
    pub fn service_name(self, name: impl Into<String>) -> Discovery {
        Discovery { service_name: Some(name.into()), ..self }
    }

    /// Asks these servers in place of the system's, in order. Each is an address such as `10.0.0.1` or `[::1]:5353`.
    pub fn name_servers(self, addresses: impl IntoIterator<Item: Into<String>>) -> Discovery {
        Discovery { name_servers: Some(texts(addresses)), ..self }
    }

    /// Ends the lookup with `context`, and not after 5 seconds.
    pub fn context(self, context: &Context) -> Discovery {
        Discovery { context: Some(context.clone()), ..self }
    }

    /// Blocks, and returns the URLs. Those with https come first: discard the others if you must not use plain text.
    ///
    /// # Errors
    ///
    /// [`ErrorKind::Dns`](super::ErrorKind::Dns) if neither name has a usable record.
    pub fn lookup(&self, domain: &str) -> Result<Vec<String>> {
        panics::catch(|| self.find(domain)).and_then(|found| found).map_err(Error)
    }

    fn find(&self, domain: &str) -> RawResult<Vec<String>> {
        let servers = match &self.name_servers {
            Some(addresses) => NameServers::from_addresses(addresses.iter().map(String::as_str))?,
            None => NameServers::from_system()?,
        };
        let context = self.context.as_ref().map(|context| &context.0);
        discovery::discover(servers, domain, self.service_name.as_deref(), context)
    }
}
