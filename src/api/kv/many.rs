//! The calls that read or write a list of keys.

use super::{GetManyResponse, GetOptions, Header, Kv, PutOptions};
use crate::api::Call;
use crate::client::kv;
use crate::common::error::Result;
use crate::types::kv::many::{KeyList, ManyGets, ManyPuts};

impl Kv<'_> {
    /// Reads any number of keys at one revision, with up to 128 of them in each request. Unless the call has a
    /// deadline, each request gets the client's request timeout.
    ///
    /// ```
    /// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
    /// client.kv().put_many([("a", "1"), ("b", "2")]).wait()?;
    /// let response = client.kv().get_many(["b", "missing"]).wait()?;
    /// assert_eq!(response.kvs[0].as_ref().unwrap().value(), b"2");
    /// assert!(response.kvs[1].is_none());
    /// # Ok::<(), etcd_client::Error>(())
    /// ```
    pub fn get_many(self, keys: impl IntoIterator<Item: AsRef<[u8]>>) -> Call<GetManyResponse> {
        self.get_many_with(keys, &GetOptions::new())
    }

    /// Like [`get_many`](Kv::get_many). It takes the options `revision`, `serializable` and `keys_only`.
    pub fn get_many_with(
        self,
        keys: impl IntoIterator<Item: AsRef<[u8]>>,
        options: &GetOptions,
    ) -> Call<GetManyResponse> {
        self.get_list(key_list(keys), options)
    }

    /// Sets any number of keys in their order, with up to 128 of them in each request. Gives the header of the last.
    ///
    /// It is not atomic, and stops at the first failure. [`Error::written_count`](crate::Error::written_count) then says
    /// how far it got.
    pub fn put_many(self, pairs: impl IntoIterator<Item = (impl AsRef<[u8]>, impl AsRef<[u8]>)>) -> Call<Header> {
        self.put_many_with(pairs, &PutOptions::new())
    }

    /// Like [`put_many`](Kv::put_many). It takes the options `lease` and `lock`.
    pub fn put_many_with(
        self,
        pairs: impl IntoIterator<Item = (impl AsRef<[u8]>, impl AsRef<[u8]>)>,
        options: &PutOptions,
    ) -> Call<Header> {
        self.put_lists(key_and_value_lists(pairs), options)
    }

    pub(crate) fn get_list(self, keys: Result<KeyList>, options: &GetOptions) -> Call<GetManyResponse> {
        Call::new(self.client, c"kv_get_many", |_| ManyGets::new(keys?, Some(options.checked()?)).map(kv::get_many))
    }

    pub(crate) fn put_lists(self, lists: Result<(KeyList, KeyList)>, options: &PutOptions) -> Call<Header> {
        Call::new(self.client, c"kv_put_many", |_| {
            let (keys, values) = lists?;
            ManyPuts::new(keys, values, Some(options.checked()?)).map(kv::put_many)
        })
    }
}

fn key_list(keys: impl IntoIterator<Item: AsRef<[u8]>>) -> Result<KeyList> {
    let mut list = KeyList::default();
    for key in keys {
        list.push(key.as_ref())?;
    }
    Ok(list)
}

fn key_and_value_lists(
    pairs: impl IntoIterator<Item = (impl AsRef<[u8]>, impl AsRef<[u8]>)>,
) -> Result<(KeyList, KeyList)> {
    let mut keys = KeyList::default();
    let mut values = KeyList::default();
    for (key, value) in pairs {
        keys.push(key.as_ref())?;
        values.push(value.as_ref())?;
    }
    Ok((keys, values))
}
