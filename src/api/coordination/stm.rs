//! Read, change, write: the loops `update` and `transact`, and the steps that they are made of.

use std::cell::{Cell, RefCell};
use std::ffi::CStr;
use std::fmt;

use super::Lock;
use crate::api::kv::{Header, KeyValue, Kv, PutOptions};
use crate::api::output::FromValue;
use crate::api::owned::Owned;
use crate::api::values::Refusal;
use crate::api::{Call, Client, Context, Error, Output, Result};
use crate::common::error::{Error as RawError, Result as RawResult};
use crate::common::status::Status;
use crate::recipes::stm;
use crate::rt::callback;
use crate::rt::context::Context as RawContext;
use crate::types::kv::KvCall;
use crate::types::kv::response::KvResponse;
use crate::types::kv::txn::Fence;
use crate::types::value::Value;

const GET: &CStr = c"kv_stm_get";
const COMMIT: &CStr = c"kv_stm_commit";

/// Stands for the error of the program's own function. No read and no commit has this status.
const GIVEN_UP: Status = Status::AlreadyTaken;

impl Kv<'_> {
    /// Changes one key depending on its value: see [`Stm::update`]. It blocks for at most the client's request timeout.
    ///
    /// ```
    /// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
    /// let append = |old: Option<&[u8]>| Some([old.unwrap_or_default(), &b"x"[..]].concat());
    /// client.kv().update("tally", append)?;
    /// assert_eq!(client.kv().update("tally", append)?.unwrap(), b"xx");
    /// # Ok::<(), etcd_client::Error>(())
    /// ```
    ///
    /// # Errors
    ///
    /// As for [`Stm::transact`].
    pub fn update(
        self,
        key: impl AsRef<[u8]>,
        change: impl FnMut(Option<&[u8]>) -> Option<Vec<u8>>,
    ) -> Result<Option<Vec<u8>>> {
        self.stm(&StmOptions::new())?.update(key, change)
    }

    /// Changes several keys depending on their values: see [`Stm::transact`]. It blocks for at most the client's request
    /// timeout.
    ///
    /// # Errors
    ///
    /// As for `Stm::transact`.
    pub fn transact<T, E: From<Error>>(self, function: impl FnMut(&Stm) -> Result<T, E>) -> Result<T, E> {
        self.stm(&StmOptions::new())?.transact(function)
    }

    /// Creates an STM, for an update with a lock or a context, or in asynchronous code. Sends nothing.
    ///
    /// # Errors
    ///
    /// The lock's session is detached, or the client is closed.
    pub fn stm(self, options: &StmOptions) -> Result<Stm> {
        options.refusal.check().map_err(Error)?;
        let stm = self.client.call(|_| self.new_stm(options.fence.clone())).map_err(Error)?;
        Ok(Stm { context: options.context.clone(), ..stm })
    }

    /// It runs inside `Client::call`.
    pub(crate) fn new_stm(self, fence: Option<Fence>) -> RawResult<Stm> {
        let object = stm::Stm::new(self.client.core().clone(), fence)?;
        Ok(Stm { owned: Owned { client: self.client.clone(), object }, context: None })
    }
}

/// The options of an [`Stm`].
#[derive(Debug, Clone, Default)]
#[must_use]
pub struct StmOptions {
    fence: Option<Fence>,
    context: Option<Context>,
    refusal: Refusal,
}

impl StmOptions {
    /// The defaults.
    pub fn new() -> Self {
        Self::default()
    }

    /// Lets the commit happen only if `lock` is still held in the store.
    pub fn lock(mut self, lock: &Lock) -> Self {
        self.refusal.note(lock.client().call(|_| lock.put_fence(&mut self.fence)));
        self
    }

    /// Limits all runs by `context`. By default they share the client's request timeout, from the creation of the STM.
    pub fn context(self, context: &Context) -> Self {
        Self { context: Some(context.clone()), ..self }
    }
}

/// The reads and writes of a change that depends on what it reads. All reads see one revision, and the writes wait for
/// the commit, which applies them if nothing that was read has changed. Clones are the same STM.
///
/// [`transact`](Stm::transact) repeats a function that blocks. Asynchronous code has a loop of its own, which begins
/// again if the commit fails with [`ErrorKind::Condition`](crate::ErrorKind::Condition). The STM remembers a step that
/// has failed, and the commit then writes nothing and reports it.
///
/// ```
/// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
/// use etcd_client::ErrorKind;
/// use etcd_client::coordination::StmOptions;
///
/// # client.kv().put("inbox", "letter").wait()?;
/// # tokio::runtime::Builder::new_current_thread().build().unwrap().block_on(async {
/// let stm = client.kv().stm(&StmOptions::new())?;
/// loop {
///     if let Ok(Some(letter)) = stm.get("inbox").await {
///         stm.put("archive", letter.value())?;
///         stm.delete("inbox")?;
///     }
///     match stm.commit().await {
///         Err(error) if error.kind() == ErrorKind::Condition => continue,
///         result => break result,
///     }
/// }
/// # })?;
/// assert_eq!(client.kv().get("archive").wait()?.kvs[0].value(), b"letter");
/// # Ok::<(), etcd_client::Error>(())
/// ```
#[derive(Clone)]
pub struct Stm {
    owned: Owned<stm::Stm>,
    context: Option<Context>,
}

impl Stm {
    /// Reads one key. After a put or delete of the key it gives that state, whose revisions are 0.
    pub fn get(&self, key: impl AsRef<[u8]>) -> Call<Option<KeyValue>> {
        let stm = self.owned.object.clone();
        let key = key.as_ref().to_vec();
        self.limited(Call::deferred(self.client().clone(), GET, move |has_context| {
            stm.remember(stm.clone().get(&key, has_context))
        }))
    }

    /// Sets the value of a key at the commit. The key keeps its lease.
    ///
    /// # Errors
    ///
    /// The key is empty, an earlier step has failed, or the commit has begun.
    pub fn put(&self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Result<()> {
        self.put_with(key, value, &PutOptions::new())
    }

    /// Like [`put`](Stm::put), with a lease or a TTL.
    ///
    /// # Errors
    ///
    /// As for `put`. Also if the options have anything else.
    pub fn put_with(&self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>, options: &PutOptions) -> Result<()> {
        let key = key.as_ref();
        let value = value.as_ref();
        self.step(|| self.add_put(key, value, options)).map_err(Error)
    }

    /// Deletes a key at the commit.
    ///
    /// # Errors
    ///
    /// As for [`put`](Stm::put).
    pub fn delete(&self, key: impl AsRef<[u8]>) -> Result<()> {
        let key = key.as_ref();
        self.step(|| self.add_delete(key)).map_err(Error)
    }

    /// Forgets the writes of this run, for a loop that gives up. Returns whether the run has read a value that no commit
    /// has confirmed, which happens only with the setting `combine_updates`. Then commit before you act on that value.
    pub fn discard(&self) -> bool {
        self.step(|| Ok(self.owned.object.discard())).unwrap_or(false)
    }

    /// Applies the writes in one transaction, once all reads have ended. After a conflict it fails with
    /// [`ErrorKind::Condition`](crate::ErrorKind::Condition), and the STM is ready for the next run. Any other result ends
    /// the STM.
    pub fn commit(&self) -> Call<Header> {
        let stm = self.owned.object.clone();
        self.limited(Call::deferred(self.client().clone(), COMMIT, |has_context| Ok(stm.commit(has_context))))
    }

    /// Runs `function` and commits, and does both again after each conflict. So the function should have no other effect,
    /// and must not commit. It blocks, and returns what the last run has returned.
    ///
    /// # Errors
    ///
    /// That of the function, after which nothing was written. Or that of a read or the commit: see [`Error::outcome`].
    pub fn transact<T, E: From<Error>>(self, function: impl FnMut(&Stm) -> Result<T, E>) -> Result<T, E> {
        let function = RefCell::new(function);
        let last_result = Cell::new(None);
        let run = || {
            let result = function.borrow_mut()(&self);
            let status = if result.is_ok() { Status::Ok } else { GIVEN_UP };
            last_result.set(Some(result));
            Ok(Some(status))
        };
        let committed = self.repeat(self.context.as_ref().map(|context| &context.0), &run);
        let failure = match (committed, last_result.into_inner()) {
            (Ok(_), Some(result)) => return result,
            (Err(error), Some(Err(reason))) if error.status() == GIVEN_UP => return Err(reason),
            (Err(error), _) => error,
            (Ok(_), None) => RawError::new(Status::Internal, "an STM was committed without a run"),
        };
        Err(Error(failure).into())
    }

    /// Like [`transact`](Stm::transact), for one key. `change` gets its value and returns the new one, where `None` stands
    /// for a missing key. The key keeps its lease. Returns what was written.
    ///
    /// # Errors
    ///
    /// As for `transact`.
    pub fn update(
        self,
        key: impl AsRef<[u8]>,
        mut change: impl FnMut(Option<&[u8]>) -> Option<Vec<u8>>,
    ) -> Result<Option<Vec<u8>>> {
        let key = key.as_ref();
        self.transact(|stm| {
            let new = change(stm.get(key).wait()?.as_ref().map(KeyValue::value));
            match &new {
                Some(value) => stm.put(key, value)?,
                None => stm.delete(key)?,
            }
            Ok(new)
        })
    }

    fn limited<T: Output>(&self, call: Call<T>) -> Call<T> {
        match &self.context {
            Some(context) => call.context(context),
            None => call,
        }
    }
}

impl Stm {
    pub(crate) fn client(&self) -> &Client {
        &self.owned.client
    }

    /// Runs a step that sends nothing. After its failure, the commit writes nothing.
    pub(crate) fn step<T>(&self, step: impl FnOnce() -> RawResult<T>) -> RawResult<T> {
        self.client().call(|_| self.owned.object.remember(step()))
    }

    /// It runs inside `step`.
    pub(crate) fn add_put(&self, key: &[u8], value: &[u8], options: &PutOptions) -> RawResult<()> {
        match options.put(key, value)? {
            KvCall::Single(put) => self.owned.object.put(&put),
            _ => Err(RawError::invalid_argument(
                "options",
                "«_set_lock» does not work here; give the lock to the whole call",
            )),
        }
    }

    /// It runs inside `step`.
    pub(crate) fn add_delete(&self, key: &[u8]) -> RawResult<()> {
        self.owned.object.delete(key)
    }

    /// The read counts from now on. A key that C could not give counts as a read that has failed.
    pub(crate) fn get_now(&self, key: RawResult<&[u8]>, has_context: bool) -> Call<Option<KeyValue>> {
        let stm = &self.owned.object;
        Call::new(self.client(), GET, |_| stm.remember(key.and_then(|key| stm.clone().get(key, has_context))))
    }

    pub(crate) fn commit_now(&self, has_context: bool) -> Call<Header> {
        Call::new(self.client(), COMMIT, |_| Ok(self.owned.object.clone().commit(has_context)))
    }

    /// Runs `function` and commits, until there is no conflict. It returns a status, or None for a number that is none.
    pub(crate) fn repeat(
        &self,
        context: Option<&RawContext>,
        function: &dyn Fn() -> RawResult<Option<Status>>,
    ) -> RawResult<Box<KvResponse>> {
        callback::check_may_block()?;
        // The function may have forked.
        let function = || function().and_then(|status| self.client().call(|_| Ok(status)));
        let commit = || self.commit_now(context.is_some()).wait_raw(context, |committed, _| Ok(committed));
        self.owned.object.repeat(&function, &commit)
    }
}

impl FromValue for Option<KeyValue> {
    type Raw = Box<KvResponse>;

    fn from_value(value: Value, _: &Client) -> RawResult<Option<KeyValue>> {
        let response = Box::<KvResponse>::try_from(value)?;
        Ok(response.root.entries.first().map(|entry| KeyValue::new(&response.buffer, *entry)))
    }
}

impl fmt::Debug for Stm {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Stm").finish_non_exhaustive()
    }
}
