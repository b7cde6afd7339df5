//! One run of the application's function: what it has read, and what it wants written. Nothing here does I/O.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;

use crate::client::turns::KnownKeys;
use crate::common::error::{Error, Result};
use crate::common::key_value::{Entry, KeyValue, Span};
use crate::common::memory;
use crate::common::status::Status;
use crate::types::kv::operation::{Action, Operand, Operation, Relation};
use crate::types::kv::options::PutOptions;
use crate::types::kv::range::KeyRange;
use crate::types::kv::response::{KvResponse, Part, Responder};
use crate::types::kv::txn::{MAX_OPERATIONS, Txn};
use crate::v3::Api;
use crate::v3::read_set::ReadSet;
use crate::v3::watch::commits::{MIN_RESTORE_TIME, Moment};
use crate::v3::wire::messages;

/// etcd or a proxy may refuse a larger value, and then no other update should have built on it.
const MAX_COMBINED_VALUE: usize = 512 << 10;

#[derive(Default)]
pub struct Run {
    /// The keys that the run before has read. The first read fetches them too.
    expected_keys: Vec<Vec<u8>>,
    /// What a commit has shown since the reads of the run before. It can take the place of the first read.
    pub known: Option<Arc<KnownKeys>>,
    /// 0 before the first read.
    pub revision: i64,
    pub read_at: Option<Moment>,
    pub responder: Responder,
    /// Where the request of another call was answered, if the first read has come from that.
    pub shared_endpoint: Option<Arc<str>>,
    keys: BTreeMap<Vec<u8>, Key>,
    /// Whether its key came from a chain, so that only a commit can confirm the value.
    pub is_tentative: bool,
    /// The reads that were asked for and have not begun.
    pub queued_reads: usize,
    pub is_committing: bool,
    /// Why this run cannot be committed.
    pub failure: Option<Error>,
}

#[derive(Default)]
struct Key {
    /// What the store had at the run's revision, if that is known.
    stored: Option<Option<KeyValue>>,
    /// Whether the commit depends on that.
    is_read: bool,
    change: Option<Change>,
}

enum Change {
    Put {
        key_value: KeyValue,
        /// None keeps the stored lease.
        options: Option<PutOptions>,
    },
    Delete,
}

impl Key {
    /// All 0 for a missing key.
    fn stored_entry(&self) -> Entry {
        self.stored.as_ref().and_then(|found| Some(found.as_ref()?.entry)).unwrap_or_default()
    }

    /// Its change, unless that deletes a key which was read as missing.
    fn write(&self) -> Option<&Change> {
        let is_missing = self.is_read && self.stored_entry().mod_revision == 0;
        self.change.as_ref().filter(|change| !(is_missing && matches!(change, Change::Delete)))
    }
}

impl Run {
    pub fn check(&self) -> Result<()> {
        self.failure.clone().map_or(Ok(()), Err)
    }

    pub fn begin_read(&mut self) {
        self.queued_reads = self.queued_reads.saturating_sub(1);
    }

    pub fn begin_commit(&mut self) -> Result<()> {
        self.check()?;
        (self.is_committing, self.known) = (true, None);
        match self.queued_reads {
            0 => Ok(()),
            _ => Err(Error::new(Status::Canceled, "a read was given up or is still waiting, so nothing was written")),
        }
    }

    pub fn start_again(&mut self, known: Option<Arc<KnownKeys>>) {
        let read = std::mem::take(&mut self.keys).into_iter().filter(|(_, key)| key.is_read);
        let expected_keys = read.map(|(name, _)| name).take(MAX_OPERATIONS - 1).collect();
        *self = Run { expected_keys, known, ..Run::default() };
    }

    /// Frees the keys. Every later step fails with `failure`.
    pub fn end(&mut self, failure: Error) {
        *self = Run { failure: Some(failure), ..Run::default() };
    }

    pub fn is_empty(&self) -> bool {
        self.keys.is_empty()
    }

    pub fn has_writes(&self) -> bool {
        self.keys.values().any(|key| key.write().is_some())
    }

    /// The keys to ask etcd for, before `read` can return this one.
    pub fn keys_to_fetch(&mut self, name: &[u8]) -> Result<Vec<Vec<u8>>> {
        if self.keys.get(name).is_some_and(|key| key.stored.is_some() || key.change.is_some()) {
            return Ok(Vec::new());
        }
        let mut wanted = std::mem::take(&mut self.expected_keys);
        if !wanted.iter().any(|other| other == name) {
            wanted.push(memory::copy_bytes(name, "a key")?);
        }
        // With an older state the commit would have to read again anyway.
        let is_usable = |known: &Arc<KnownKeys>| {
            known.at.age() < MIN_RESTORE_TIME && wanted.iter().all(|name| known.keys.contains_key(name))
        };
        let Some(known) = self.known.take().filter(is_usable) else { return Ok(wanted) };
        (self.revision, self.read_at, self.responder) = (known.revision, Some(known.at), known.responder);
        self.shared_endpoint.clone_from(&known.endpoint);
        for name in wanted {
            let stored = known.keys.get(&name).cloned().flatten();
            self.set_stored(name, stored);
        }
        Ok(Vec::new())
    }

    pub fn set_stored(&mut self, name: Vec<u8>, stored: Option<KeyValue>) {
        self.keys.entry(name).or_default().stored = Some(stored);
    }

    pub fn read(&mut self, name: Vec<u8>) -> Option<KeyValue> {
        let key = self.keys.entry(name).or_default();
        key.is_read |= key.change.is_none();
        match &key.change {
            Some(Change::Put { key_value, .. }) => Some(key_value.clone()),
            Some(Change::Delete) => None,
            None => key.stored.clone().flatten(),
        }
    }

    /// Without `options`, the key keeps the lease that it has.
    pub fn put(&mut self, name: Vec<u8>, key_value: KeyValue, options: Option<PutOptions>) {
        let key = self.keys.entry(name).or_default();
        let options = options.or(match key.change {
            Some(Change::Put { options, .. }) => options,
            Some(Change::Delete) => Some(PutOptions::default()),
            None => None,
        });
        key.change = Some(Change::Put { key_value, options });
    }

    pub fn delete(&mut self, name: Vec<u8>) {
        self.keys.entry(name).or_default().change = Some(Change::Delete);
    }

    pub fn discard_writes(&mut self) {
        self.keys.values_mut().for_each(|key| key.change = None);
        self.keys.retain(|_, key| key.stored.is_some());
    }

    /// Whether `known` is from after this run's reads. A restore can set the revision back, so the time counts too.
    pub fn precedes(&self, known: &KnownKeys) -> bool {
        self.read_at.is_some_and(|at| at <= known.at)
            && self.revision < known.revision
            && self.responder.cluster_id == known.responder.cluster_id
    }

    /// Whether `known` shows that the commit would fail.
    pub fn is_outdated_by(&self, known: &KnownKeys) -> bool {
        let has_changed = |(name, key): (&Vec<u8>, &Key)| {
            let now = known.keys.get(name).map(|now| now.as_ref().map_or(0, |found| found.entry.mod_revision));
            key.is_read && now.is_some_and(|now| now != key.stored_entry().mod_revision)
        };
        self.precedes(known) && self.keys.iter().any(has_changed)
    }

    /// The keys that it has read, as its successful commit has left them.
    pub fn after_commit(&mut self, api: &Api, response: &KvResponse, commit_time: Duration) -> KnownKeys {
        let revision = response.root.revision;
        let read = std::mem::take(&mut self.keys).into_iter().filter(|(_, key)| key.is_read);
        let keys = read.filter_map(|(name, key)| {
            let before = key.stored_entry();
            let after = match key.change {
                None => key.stored?,
                Some(Change::Delete) => None,
                // Only the request knows the new lease.
                Some(Change::Put { options: Some(PutOptions { ttl_seconds: Some(_), .. }), .. }) => return None,
                Some(Change::Put { key_value: KeyValue { buffer, entry }, options }) => {
                    let entry = Entry {
                        version: before.version.saturating_add(1),
                        create_revision: if before.mod_revision == 0 { revision } else { before.create_revision },
                        mod_revision: revision,
                        lease: options.map_or(before.lease, |options| options.lease),
                        ..entry
                    };
                    Some(KeyValue { buffer, entry })
                }
            };
            Some((name, after))
        });
        KnownKeys::new(api, keys.collect(), response, commit_time)
    }

    /// Returns its key and the new value, if any. None if no chain can take this run: a delete or another lease has effects
    /// that a later put must not hide.
    pub fn as_link(&self) -> Option<(&[u8], Option<KeyValue>)> {
        let name = self.only_key()?;
        match &self.keys.get(name)?.change {
            None => Some((name, None)),
            Some(Change::Put { key_value, options: None }) if key_value.buffer.len() <= MAX_COMBINED_VALUE => {
                Some((name, Some(key_value.clone())))
            }
            Some(_) => None,
        }
    }

    /// The keys that a put must read to keep their lease. The commit then depends on them.
    pub fn keys_of_unknown_leases(&mut self) -> Result<Vec<Vec<u8>>> {
        let mut unknown = Vec::new();
        for (name, key) in &mut self.keys {
            key.is_read |= matches!(key.change, Some(Change::Put { options: None, .. }));
            if key.is_read && key.stored.is_none() {
                memory::reserve(&mut unknown, 1, "a transaction")?;
                unknown.push(memory::copy_bytes(name, "a key")?);
            }
        }
        Ok(unknown)
    }

    /// The first key that it reads and changes.
    pub fn key_to_queue_for(&self) -> Option<&[u8]> {
        let (name, _) = self.keys.iter().find(|(_, key)| key.is_read && key.change.is_some())?;
        self.failure.is_none().then_some(name)
    }

    /// The key of a run that has read one key, and touches no other.
    pub fn only_key(&self) -> Option<&[u8]> {
        self.keys.iter().next().filter(|(_, key)| key.is_read && self.keys.len() == 1).map(|(name, _)| &**name)
    }

    /// None if no key that it has read exists.
    pub fn read_set(&self, api: &Api) -> Result<Option<Box<ReadSet>>> {
        let mut keys = Vec::new();
        for KeyValue { buffer, entry } in
            self.keys.values().filter(|key| key.is_read).filter_map(|key| key.stored.as_ref()?.as_ref())
        {
            let (key, _) = api.config().namespace.in_store(&KeyRange::single(entry.key.of(buffer))?)?;
            let (value, mod_revision, lease) =
                (buffer.slice_ref(entry.value.of(buffer)), entry.mod_revision, entry.lease);
            memory::reserve(&mut keys, 1, "a transaction")?;
            keys.push(messages::KeyValue { key: key.into(), value, mod_revision, lease, ..Default::default() });
        }
        Ok(self
            .read_at
            .filter(|_| !keys.is_empty())
            .map(|read_at| Box::new(ReadSet { keys, read_at, cluster_id: self.responder.cluster_id })))
    }

    /// None if the run changes nothing. For `ignores_leases`, see `Api::prefers_ignore_lease`.
    pub fn transaction(&self, ignores_leases: bool) -> Result<Option<Txn>> {
        let mut txn = Txn::default();
        for (name, key) in self.keys.iter().filter(|(_, key)| key.is_read) {
            let is_unchanged = Action::Compare(Relation::Equal, Operand::ModRevision(key.stored_entry().mod_revision));
            txn.add(&operation(name, is_unchanged, b"")?)?;
        }
        for (name, key) in &self.keys {
            let (action, value) = match key.write() {
                None => continue,
                Some(Change::Delete) => (Action::Delete { prev_kv: false, prev_revision: None }, &b""[..]),
                Some(Change::Put { key_value: KeyValue { buffer, entry }, options }) => {
                    let keeping_lease = match key.stored_entry().lease {
                        lease if lease != 0 && ignores_leases => {
                            PutOptions { ignore_lease: true, ..PutOptions::default() }
                        }
                        lease => PutOptions { lease, ..PutOptions::default() },
                    };
                    (Action::Put(options.unwrap_or(keeping_lease)), entry.value.of(buffer))
                }
            };
            txn.add(&operation(name, action, value)?)?;
        }
        Ok(self.has_writes().then_some(txn))
    }

    pub fn response(&self, buffer: Bytes, root: Part) -> Box<KvResponse> {
        Box::new(KvResponse { buffer, root: Part { revision: self.revision, ..root }, responder: self.responder })
    }
}

pub fn operation<'a>(key: &'a [u8], action: Action, value: &'a [u8]) -> Result<Operation<'a>> {
    Ok(Operation { action, range: KeyRange::single(key)?, value })
}

/// A put that waits for the commit, in the form in which a get returns it. It has no revisions yet.
pub fn pending(key: &[u8], value: &[u8]) -> Result<KeyValue> {
    let mut buffer = memory::vec_with_capacity(key.len() + value.len() + 2, "a value")?;
    let [key, value] = [key, value].map(|bytes| {
        let span = Span { start: buffer.len() as u32, len: bytes.len() as u32 };
        buffer.extend_from_slice(bytes);
        buffer.push(0);
        span
    });
    Ok(KeyValue { buffer: buffer.into(), entry: Entry { key, value, ..Entry::default() } })
}
