//! The key-values of the v3 API. Start at [`Kv`].

mod get_options;
mod many;
pub(crate) mod raw;
mod response;
mod scan;
mod txn;
mod watch_options;
mod watcher;
mod write_options;

pub use self::get_options::GetOptions;
pub use self::response::{DeleteResponse, GetManyResponse, GetResponse, Header, OpResponse, PutResponse, TxnResponse};
pub use self::scan::{Pages, Scan};
pub use self::txn::{Compare, Txn};
pub use self::watch_options::WatchOptions;
pub use self::watcher::{Batch, Batches, Event, EventKind, Watcher};
pub use self::write_options::{DeleteOptions, PutOptions};
pub use super::key_value::KeyValue;
pub use crate::types::kv::operation::Relation;
pub use crate::types::kv::options::SortField;

use super::{Call, Client};
use crate::types::kv::KvCall;
use crate::types::kv::options::non_negative;

/// The key-value calls of a client. They always speak v3. Keys and values may contain any byte.
///
/// A read is linearizable unless its options say otherwise, and is retried on each endpoint. A write that may have
/// reached etcd is sent again only where that is safe. After a failure, [`Error::outcome`](crate::Error::outcome) says
/// whether it was applied.
///
/// ```
/// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
/// use etcd_client::kv::GetOptions;
///
/// let kv = client.kv();
/// kv.put("fruit/apple", "red").wait()?;
/// kv.put("fruit/lime", "green").wait()?;
/// let fruit = kv.get_with("fruit/", &GetOptions::new().prefix(true)).wait()?;
/// assert_eq!(fruit.kvs[1].value(), b"green");
/// assert_eq!(kv.delete("fruit/apple").wait()?.deleted, 1);
/// # Ok::<(), etcd_client::Error>(())
/// ```
#[derive(Debug, Clone, Copy)]
pub struct Kv<'a> {
    pub(super) client: &'a Client,
}

impl Client {
    /// The key-values of the v3 API.
    pub fn kv(&self) -> Kv<'_> {
        Kv { client: self }
    }
}

impl Kv<'_> {
    /// Reads a key. A missing key is no error: the response then has no key-values.
    pub fn get(self, key: impl AsRef<[u8]>) -> Call<GetResponse> {
        self.get_with(key, &GetOptions::new())
    }

    /// Reads a key or a range of keys.
    pub fn get_with(self, key: impl AsRef<[u8]>, options: &GetOptions) -> Call<GetResponse> {
        let key = key.as_ref();
        Call::new(self.client, c"kv_get", |core| core.kv_call(&KvCall::Single(options.get(key)?)))
    }

    /// Sets the value of a key. The key becomes permanent, whatever lease it had.
    pub fn put(self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Call<PutResponse> {
        self.put_with(key, value, &PutOptions::new())
    }

    /// Sets the value of a key, with a lease or under a condition.
    pub fn put_with(self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>, options: &PutOptions) -> Call<PutResponse> {
        let key = key.as_ref();
        let value = value.as_ref();
        Call::new(self.client, c"kv_put", |core| core.kv_call(&options.put(key, value)?))
    }

    /// Deletes a key. A missing key is no error.
    pub fn delete(self, key: impl AsRef<[u8]>) -> Call<DeleteResponse> {
        self.delete_with(key, &DeleteOptions::new())
    }

    /// Deletes a key or a range of keys.
    pub fn delete_with(self, key: impl AsRef<[u8]>, options: &DeleteOptions) -> Call<DeleteResponse> {
        let key = key.as_ref();
        Call::new(self.client, c"kv_delete", |core| core.kv_call(&options.delete(key)?))
    }

    /// Runs a transaction atomically. A comparison that does not hold is no error: see [`TxnResponse::succeeded`].
    pub fn commit(self, txn: &Txn) -> Call<TxnResponse> {
        Call::new(self.client, c"kv_commit", |core| core.kv_call(&KvCall::Commit(txn.checked()?)))
    }

    /// Discards the history before `revision`, in the whole store and not only in the client's namespace.
    pub fn compact(self, revision: i64) -> Call<Header> {
        self.compaction(revision, false)
    }

    /// Like [`compact`](Kv::compact), and waits until the member has removed that history from its database.
    pub fn compact_physically(self, revision: i64) -> Call<Header> {
        self.compaction(revision, true)
    }

    pub(crate) fn compaction(self, revision: i64, physical: bool) -> Call<Header> {
        Call::new(self.client, c"kv_compact", |core| {
            core.kv_call(&KvCall::Compact { revision: non_negative("revision", revision)?, physical })
        })
    }
}
