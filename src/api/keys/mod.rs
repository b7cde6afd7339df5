//! The keys API: the directories and TTLs of etcd v2, over either protocol. Start at [`Keys`].

mod options;
pub(crate) mod raw;
mod response;
mod watcher;

use std::ffi::CStr;
use std::time::Duration;

pub use self::options::{CreateInOrderOptions, DeleteOptions, GetOptions, SetOptions};
pub use self::response::{Node, Response};
pub use self::watcher::{Events, WatchOptions, Watcher};
use super::values::to_ms;
use super::{Call, Client};
use crate::recipes::keep_alive::KeepAlive;
use crate::types::keys::Operation;
pub use crate::types::keys::PrevExist;
pub use crate::types::response::Action;

/// The calls of the keys API, which stores a tree of directories and files. Where etcd still serves v2, that is a store
/// of its own, whose values must be UTF-8. For new code, use [`Client::kv`].
///
/// A get sees every acknowledged write, and a write is applied at most once. A refusal has an
/// [`ApiCode`](crate::ApiCode), also that for a missing key.
///
/// ```
/// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
/// use etcd_client::keys::GetOptions;
///
/// let keys = client.keys();
/// keys.set("/fruit/apple", "red").wait()?;
/// keys.set("/fruit/lime", "green").wait()?;
/// let listing = keys.get_with("/fruit", &GetOptions::new().sort(true)).wait()?;
/// let colours: Vec<_> = listing.node().unwrap().children().map(|child| child.value()).collect();
/// assert_eq!(colours, [&b"red"[..], b"green"]);
/// # Ok::<(), etcd_client::Error>(())
/// ```
#[derive(Debug, Clone, Copy)]
pub struct Keys<'a> {
    client: &'a Client,
}

impl Client {
    /// The keys API.
    pub fn keys(&self) -> Keys<'_> {
        Keys { client: self }
    }
}

impl Keys<'_> {
    /// Reads a key, or lists a directory.
    pub fn get(self, key: &str) -> Call<Response> {
        self.get_with(key, &GetOptions::new())
    }

    /// Reads a key or a tree.
    pub fn get_with(self, key: &str, options: &GetOptions) -> Call<Response> {
        Call::new(self.client, c"keys_get", |core| core.keys_call(&Operation::Get { key, options: &options.raw }))
    }

    /// Sets the value of a key, and removes its TTL.
    pub fn set(self, key: &str, value: impl AsRef<[u8]>) -> Call<Response> {
        self.set_with(key, value, &SetOptions::new())
    }

    /// Sets a key with a TTL or under a condition, or creates a directory.
    pub fn set_with(self, key: &str, value: impl AsRef<[u8]>, options: &SetOptions) -> Call<Response> {
        self.write(c"keys_set", key, value.as_ref(), options)
    }

    /// Creates a key, or fails with [`ApiCode::NODE_EXIST`](crate::ApiCode::NODE_EXIST).
    pub fn create(self, key: &str, value: impl AsRef<[u8]>) -> Call<Response> {
        self.write(c"keys_create", key, value.as_ref(), &SetOptions::new().prev_exist(PrevExist::NoExist))
    }

    /// Sets a key that exists, or fails with [`ApiCode::KEY_NOT_FOUND`](crate::ApiCode::KEY_NOT_FOUND).
    pub fn update(self, key: &str, value: impl AsRef<[u8]>) -> Call<Response> {
        self.write(c"keys_update", key, value.as_ref(), &SetOptions::new().prev_exist(PrevExist::Exist))
    }

    /// Creates a key below `dir`, with a name that sorts in the order of creation. The response's node has the name.
    pub fn create_in_order(self, dir: &str, value: impl AsRef<[u8]>) -> Call<Response> {
        self.create_in_order_with(dir, value, &CreateInOrderOptions::new())
    }

    /// Like [`create_in_order`](Keys::create_in_order), with a TTL or for a directory.
    pub fn create_in_order_with(
        self,
        dir: &str,
        value: impl AsRef<[u8]>,
        options: &CreateInOrderOptions,
    ) -> Call<Response> {
        let value = value.as_ref();
        Call::new(self.client, c"keys_create_in_order", |core| {
            core.keys_call(&Operation::CreateInOrder { dir, value, options: options.checked()? })
        })
    }

    /// Deletes a key that is no directory.
    pub fn delete(self, key: &str) -> Call<Response> {
        self.delete_with(key, &DeleteOptions::new())
    }

    /// Deletes a key under a condition, or a directory.
    pub fn delete_with(self, key: &str, options: &DeleteOptions) -> Call<Response> {
        Call::new(self.client, c"keys_delete", |core| {
            core.keys_call(&Operation::Delete { key, options: options.checked()? })
        })
    }

    /// Refreshes the TTL of a key at once, and then after each third of `ttl`. Unless `prev_value` is empty, only a key
    /// with that value is refreshed. The call has no time limit, and ends only with an error that says why.
    pub fn keep_alive(self, key: &str, prev_value: impl AsRef<[u8]>, ttl: Duration) -> Call<()> {
        self.keep_alive_ms(key, prev_value.as_ref(), to_ms(ttl))
    }

    pub(crate) fn keep_alive_ms(self, key: &str, prev_value: &[u8], ttl_ms: i64) -> Call<()> {
        Call::new(self.client, c"keys_keep_alive", |_| {
            KeepAlive::new(key, prev_value, ttl_ms).map(KeepAlive::into_call)
        })
    }

    fn write(self, name: &'static CStr, key: &str, value: &[u8], options: &SetOptions) -> Call<Response> {
        Call::new(self.client, name, |core| core.keys_call(&Operation::Set { key, value, options: options.checked()? }))
    }
}
