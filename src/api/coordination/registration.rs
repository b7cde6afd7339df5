//! Registrations: a key that stays in etcd while the process lives.

use std::ffi::CStr;
use std::fmt;
use std::time::Duration;

use crate::api::owned::Owned;
use crate::api::values::to_ms;
use crate::api::{Call, Client, Error, Result};
use crate::common::error::Result as RawResult;
use crate::recipes::registration;
use crate::rt::context::Context as RawContext;

const CLOSE: &CStr = c"registration_close";

impl Client {
    /// Starts to keep `key` in etcd, and returns at once. `ttl` is how long the key may outlast the process; zero means 60
    /// seconds. The first write replaces whatever is there.
    ///
    /// # Errors
    ///
    /// The key is empty, or the client is closed.
    pub fn register(&self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>, ttl: Duration) -> Result<Registration> {
        self.register_ms(key.as_ref(), value.as_ref(), to_ms(ttl)).map_err(Error)
    }

    pub(crate) fn register_ms(&self, key: &[u8], value: &[u8], ttl_ms: i64) -> RawResult<Registration> {
        let object = self.call(|core| registration::Registration::start(core, key, value, ttl_ms))?;
        Ok(Registration { owned: Owned { client: self.clone(), object } })
    }
}

/// Keeps one key in etcd, and writes it again after it was lost. If another program overwrites the key, the registration
/// ends with [`ErrorKind::Condition`](crate::ErrorKind::Condition).
///
/// Dropping it deletes the key in the background. [`close`](Registration::close) waits for that.
///
/// ```
/// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
/// use std::time::Duration;
///
/// let registration = client.register("services/web/1", "10.0.0.7:80", Duration::from_secs(10))?;
/// registration.confirm().wait()?;
/// assert_eq!(client.kv().get("services/web/1").wait()?.kvs[0].value(), b"10.0.0.7:80");
/// registration.close().wait()?;
/// # Ok::<(), etcd_client::Error>(())
/// ```
#[must_use = "dropping it deletes the key"]
pub struct Registration {
    owned: Owned<registration::Registration>,
}

impl Registration {
    /// Waits until etcd confirms that it has the key with the latest value. An outage does not end the wait before its
    /// deadline.
    pub fn confirm(&self) -> Call<()> {
        Call::of_wait(self.client(), || Ok(self.owned.object.clone().wait_call()))
    }

    /// Changes the value, which is written in the background.
    ///
    /// # Errors
    ///
    /// Another program has overwritten the key, or the client is closed.
    pub fn set_value(&self, value: impl AsRef<[u8]>) -> Result<()> {
        let value = value.as_ref();
        // Another thread of a C program may free its handle while the value is copied.
        let owned = self.owned.clone();
        owned.client.call(|_| owned.object.set_value(value)).map_err(Error)
    }

    /// Ends the registration, and deletes its key. If a request fails, the client deletes the key in the background.
    pub fn close(self) -> Call<()> {
        Call::deferred(self.client().clone(), CLOSE, move |_| Ok(self.owned.object.clone().close()?.keeping(self)))
    }
}

impl Registration {
    pub(crate) fn client(&self) -> &Client {
        &self.owned.client
    }

    /// It runs inside `Client::call`.
    pub(crate) fn wait_until_confirmed(&self, context: Option<&RawContext>) -> RawResult<()> {
        self.owned.object.clone().wait(context)
    }

    /// The registration has ended when this returns.
    pub(crate) fn close_now(&self) -> Call<()> {
        Call::new(self.client(), CLOSE, |_| self.owned.object.clone().close())
    }
}

impl Drop for Registration {
    fn drop(&mut self) {
        if !self.client().is_inherited() {
            self.owned.object.end_calls();
        }
    }
}

impl fmt::Debug for Registration {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Registration").finish_non_exhaustive()
    }
}
