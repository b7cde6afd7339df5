//! Mirrors: reads without the network.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use crate::api::kv::{GetOptions, GetResponse, Header, KeyValue};
use crate::api::output::FromValue;
use crate::api::owned::Owned;
use crate::api::values::to_i64;
use crate::api::{Call, Client, Error, Result};
use crate::common::error::{Error as RawError, Result as RawResult};
use crate::common::status::Status;
use crate::recipes::mirror::replica::LocalResponse;
use crate::recipes::mirror::{self, CURRENT};
use crate::rt::context::Context as RawContext;
use crate::types::value::{ChangeClaim, Value};

impl Client {
    /// Creates a mirror of all keys that begin with `prefix`, and returns at once. It reads the keys in the background.
    ///
    /// # Errors
    ///
    /// The client is closed, or no thread could be started.
    pub fn mirror(&self, prefix: impl AsRef<[u8]>) -> Result<Mirror> {
        let prefix = prefix.as_ref();
        let object = self.call(|core| mirror::Mirror::start(core.clone(), prefix)).map_err(Error)?;
        Ok(Mirror { owned: Owned { client: self.clone(), object: Arc::new(object) } })
    }
}

/// A copy in memory of all keys below a prefix, which follows etcd through outages and compactions until it is dropped.
/// Many threads can read it at once. Its waits have no time limit by default, and an outage does not end them.
///
/// ```
/// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
/// let mirror = client.mirror("config/")?;
/// let put = client.kv().put("config/level", "debug").wait()?;
/// mirror.wait_for(put.header.revision).wait()?;
/// assert_eq!(mirror.get("config/level")?.unwrap().value(), b"debug");
/// # Ok::<(), etcd_client::Error>(())
/// ```
#[must_use = "dropping it ends the mirror"]
pub struct Mirror {
    owned: Owned<mirror::Mirror>,
}

impl Mirror {
    /// Waits until the mirror has all changes up to `revision`. 0 waits for the first state.
    pub fn wait_for(&self, revision: i64) -> Call<()> {
        Call::of_wait(self.client(), || self.owned.object.clone().wait_call(revision))
    }

    /// Waits until the mirror has all that was committed before the call, so that a get after it is linearizable.
    pub fn sync(&self) -> Call<()> {
        self.wait_for(CURRENT)
    }

    /// Waits until a key has changed after `known_revision`, and gives the revision for the next call. The first state
    /// counts as a change, and so does that of a cluster that was replaced.
    pub fn changed(&self, known_revision: i64) -> Call<i64> {
        Call::of_wait(self.client(), || self.owned.object.clone().changed_call(known_revision))
    }

    /// Reads a key, which includes the prefix. While etcd is unreachable, it gives the last known state.
    ///
    /// # Errors
    ///
    /// [`ErrorKind::NotReady`](crate::ErrorKind::NotReady) before the first state. Also if the key is not below the
    /// prefix, or the client is closed.
    pub fn get(&self, key: impl AsRef<[u8]>) -> Result<Option<KeyValue>> {
        match self.read(key.as_ref(), None).map_err(Error)? {
            LocalResponse::Key { found, .. } => Ok(found.map(|found| KeyValue::new(&found.buffer, found.entry))),
            other => Ok(to_response(other).map_err(Error)?.kvs.pop()),
        }
    }

    /// Like [`Kv::get_with`](crate::kv::Kv::get_with), but from memory.
    ///
    /// # Errors
    ///
    /// As for [`get`](Mirror::get). Also if the options have `revision`.
    pub fn get_with(&self, key: impl AsRef<[u8]>, options: &GetOptions) -> Result<GetResponse> {
        self.read(key.as_ref(), Some(options)).and_then(to_response).map_err(Error)
    }

    /// The revision up to which the mirror has all changes. `None` before the first state, and in a forked child.
    pub fn revision(&self) -> Option<i64> {
        Some(self.usable().ok()?.revision()).filter(|revision| *revision != 0)
    }

    /// The time since the mirror was last known to be current. While it is connected, that stays below the setting
    /// `max_mirror_age`. `None` before the first state, and in a forked child.
    pub fn age(&self) -> Option<Duration> {
        self.usable().ok()?.age()
    }

    /// How often the mirror has taken the state of a cluster that was restored or replaced. Revisions from before and
    /// after cannot be compared.
    pub fn replacements(&self) -> usize {
        self.usable().map_or(0, mirror::Mirror::replacements)
    }
}

impl Mirror {
    pub(crate) fn client(&self) -> &Client {
        &self.owned.client
    }

    pub(crate) fn read(&self, key: &[u8], options: Option<&GetOptions>) -> RawResult<LocalResponse> {
        self.usable()?.get(key, options.map(GetOptions::checked).transpose()?)
    }

    /// Passes the value of a key to `read`, without a copy.
    pub(crate) fn read_value<T>(&self, key: &[u8], read: impl FnOnce(&[u8]) -> T) -> RawResult<Option<T>> {
        self.usable()?.read_value(key, read)
    }

    /// It runs inside `Client::call`.
    pub(crate) fn wait_for_revision(&self, context: Option<&RawContext>, revision: i64) -> RawResult<()> {
        self.owned.object.clone().wait(context, revision)
    }

    /// It runs inside `Client::call`.
    pub(crate) fn wait_for_change(&self, context: Option<&RawContext>, known_revision: i64) -> RawResult<i64> {
        self.owned.object.clone().changed(context, known_revision)
    }

    /// Borrowed, because all readers would contend for a reference count.
    fn usable(&self) -> RawResult<&mirror::Mirror> {
        if self.client().is_inherited() {
            return Err(RawError::new(
                Status::Forked,
                "the mirror was made before fork(); make a new one in the child",
            ));
        }
        Ok(&self.owned.object)
    }
}

fn to_response(local: LocalResponse) -> RawResult<GetResponse> {
    let (revision, kvs): (i64, Vec<KeyValue>) = match local {
        LocalResponse::Key { revision, found } => {
            (revision, found.iter().map(|found| KeyValue::new(&found.buffer, found.entry)).collect())
        }
        LocalResponse::Whole { revision, tree } => {
            (revision, tree.map(|record| KeyValue::new(&record.share(), record.entry()))?)
        }
        LocalResponse::Range(range) => return GetResponse::of(&range, &range.root),
    };
    let header = Header { revision, cluster_id: 0, member_id: 0, raft_term: 0 };
    Ok(GetResponse { header, count: to_i64(kvs.len()), kvs, more: false })
}

/// The revision of a change, which counts as reported only now.
impl FromValue for i64 {
    type Raw = ChangeClaim;

    fn from_value(value: Value, _: &Client) -> RawResult<i64> {
        ChangeClaim::try_from(value).map(|claim| claim())
    }
}

impl Drop for Mirror {
    fn drop(&mut self) {
        if let Ok(mirror) = self.usable() {
            mirror.stop();
        }
    }
}

impl fmt::Debug for Mirror {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Mirror").finish_non_exhaustive()
    }
}
