//! Set, create, update and compare-and-swap, of files and of directories: one transaction each.

use bytes::Bytes;

use super::call::{Change, KeysCall};
use super::lease::{Lease, Reason};
use super::lifetimes::Lifetimes;
use super::lookup::Found;
use super::refused::StoreError;
use super::tree_key::TreeKey;
use super::{lease, lookup, refresh};
use crate::common::error::Error;
use crate::common::status::Status;
use crate::common::{error, memory};
use crate::net::grpc::status::Code;
use crate::types::keys::{COMPARED, PrevExist, SetOptions};
use crate::types::value::Value;
use crate::v3;
use crate::v3::endpoint_session::{Interrupted, Result};
use crate::v3::messages::{Compare, KeyValue, PutRequest, RequestOp, ResponseHeader, TxnRequest, TxnResponse};
use crate::v3::txn::{Answers, delete, exists, holds, is_empty, is_missing, nested, put, was_changed_at};

/// A plain set that does not know whether its key is there says its value for that case, and once more for the other one.
const LARGEST_SENT_TWICE: usize = 1024;

/// What v2 makes of a set, by its conditions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Set,
    Create,
    Update,
    CompareAndSwap,
}

impl Kind {
    fn of(options: &SetOptions) -> Kind {
        // A directory has no value to compare with.
        let compares = options.prev_index != 0 || (options.prev_value.is_some() && !options.dir);
        match options.prev_exist {
            PrevExist::NoExist => Kind::Create,
            _ if compares => Kind::CompareAndSwap,
            PrevExist::Exist => Kind::Update,
            PrevExist::Ignore => Kind::Set,
        }
    }

    pub fn action(self) -> &'static str {
        match self {
            Kind::Set => "set",
            Kind::Create => "create",
            Kind::Update => "update",
            Kind::CompareAndSwap => "compareAndSwap",
        }
    }
}

pub async fn set(call: KeysCall<'_>, value: Bytes, options: &SetOptions) -> Result<Value> {
    let value = if options.dir { Bytes::new() } else { value };
    let kind = Kind::of(options);
    if options.refresh {
        let refused = match options.ttl {
            _ if !value.is_empty() => Some(StoreError::refresh_with_a_value()),
            None => Some(StoreError::refresh_without_ttl()),
            Some(_) => None,
        };
        if let Some(refused) = refused {
            return Err(call.refuse(refused, &ResponseHeader::default()));
        }
    }
    if call.place.is_root() {
        return Err(call.refuse_at_the_root(StoreError::is_the_root()).await);
    }
    match options.ttl {
        Some(_) if options.dir && matches!(kind, Kind::Set | Kind::Create) => Err(no_ttl_of_directories(call.place)),
        Some(ttl) if options.refresh && kind != Kind::Create => refresh::refresh(call, kind, ttl, options).await,
        _ => {
            let compared = compared(options.prev_value.as_deref().filter(|_| !options.dir))?;
            Write { call, kind, options, value, compared }.run().await
        }
    }
}

pub fn no_ttl_of_directories(place: &TreeKey) -> Interrupted {
    let text = format!(
        "directories have no TTL on etcd v3, and {} is one; give the TTL to the keys in it, which a directory outlives",
        place.key()
    );
    Interrupted::Answered(Error::new(Status::Unsupported, text))
}

type Decided = (ResponseHeader, TxnResponse);

struct Write<'a> {
    call: KeysCall<'a>,
    kind: Kind,
    options: &'a SetOptions,
    value: Bytes,
    /// What the value that is there has to be.
    compared: Option<Bytes>,
}

impl Write<'_> {
    async fn run(self) -> Result<Value> {
        let lease = match self.options.ttl {
            Some(ttl) => {
                Some(lease::grant(self.call.session, &self.call.state.spare_leases, ttl, Reason::Value).await?)
            }
            None => None,
        };
        let decided = self.decide(lease).await;
        let was_refused = match &decided {
            Ok((_, answer)) => !answer.succeeded,
            Err(stop) => stop.excludes_the_write(),
        };
        if let Some(lease) = lease.filter(|_| was_refused) {
            lease::give_back_unused(self.call.session, &self.call.state.spare_leases, lease);
        }
        let (header, answer) = decided?;
        let succeeded = answer.succeeded;
        let mut answers = Answers::of(answer);
        if succeeded {
            self.done(&header, &mut answers, lease).await
        } else {
            self.refused(&header, &mut answers).await
        }
    }

    async fn decide(&self, lease: Option<Lease>) -> Result<Decided> {
        if self.kind != Kind::Set || self.options.dir {
            self.call.refuse_too_deep().await?;
            return self.call.send_txn(&self.in_the_tree(lease)).await;
        }
        let is_small = self.value.len() <= LARGEST_SENT_TWICE;
        let expects_the_key = is_small && self.call.state.overwrite_hint.is_likely();
        if expects_the_key && let Some(decided) = self.overwrite(lease).await? {
            return Ok(decided);
        }
        // Where an earlier copy of the request got no answer, nothing more is sent.
        let may_overwrite = || !expects_the_key && !self.call.session.progress.was_sent_before();
        match self.set_in_any_case(lease).await {
            // Who has no rights above the key may write it all the same where it is there, whatever was expected.
            Err(Interrupted::Refused(refusal)) if refusal.code == Code::PERMISSION_DENIED && may_overwrite() => {
                self.overwrite(lease).await?.ok_or(Interrupted::Refused(refusal))
            }
            decided => decided,
        }
    }

    /// None where the key is not there. The directories above a file are there with it, unless another program made it, which then
    /// had its way: so etcd has to look at nothing else.
    async fn overwrite(&self, lease: Option<Lease>) -> Result<Option<Decided>> {
        let (header, answer) = self.call.send_txn(&self.put_if_there(lease, None)).await?;
        self.call.state.overwrite_hint.note(answer.succeeded);
        Ok(answer.succeeded.then_some((header, answer)))
    }

    async fn set_in_any_case(&self, lease: Option<Lease>) -> Result<Decided> {
        self.call.refuse_too_deep().await?;
        let request = self.in_the_tree(lease);
        if self.value.len() > LARGEST_SENT_TWICE {
            return self.call.send_txn(&request).await;
        }
        let (header, answer) = self.call.send_txn(&self.put_if_there(lease, Some(request))).await?;
        self.call.state.overwrite_hint.note(answer.succeeded);
        let answer = if answer.succeeded { answer } else { Answers::of(answer).nested()? };
        Ok((header, answer))
    }

    fn put_if_there(&self, lease: Option<Lease>, otherwise: Option<TxnRequest>) -> TxnRequest {
        let compare = vec![exists(self.call.place.file())];
        TxnRequest { compare, success: vec![self.put(lease)], failure: otherwise.into_iter().map(nested).collect() }
    }

    /// With all that v2 looks at.
    fn in_the_tree(&self, lease: Option<Lease>) -> TxnRequest {
        let failure = lookup::requests_of_existence(self.call.place);
        TxnRequest { compare: self.conditions(), success: self.changes(lease), failure }
    }

    fn makes_a_directory(&self) -> bool {
        self.options.dir && matches!(self.kind, Kind::Set | Kind::Create)
    }

    fn conditions(&self) -> Vec<Compare> {
        let place = self.call.place;
        let mut conditions = match self.kind {
            Kind::Set | Kind::Create => {
                let mut conditions = no_files_above(place);
                conditions.extend(no_directory(place));
                conditions
            }
            Kind::Update | Kind::CompareAndSwap => vec![exists(place.file())],
        };
        match self.kind {
            Kind::Create => conditions.push(is_missing(place.file())),
            Kind::CompareAndSwap => {
                conditions.extend(comparisons(place, self.compared.clone(), self.options.prev_index));
            }
            Kind::Set | Kind::Update => {}
        }
        conditions
    }

    /// The first answer has what was there.
    fn changes(&self, lease: Option<Lease>) -> Vec<RequestOp> {
        let place = self.call.place;
        let mut changes = match self.makes_a_directory() {
            true => vec![delete(place.file()), put(marker(place))],
            false => vec![self.put(lease)],
        };
        if matches!(self.kind, Kind::Set | Kind::Create) {
            changes.extend(make_directories(place.ancestors().collect()));
        }
        changes
    }

    fn put(&self, lease: Option<Lease>) -> RequestOp {
        put(PutRequest {
            key: self.call.place.file(),
            value: self.value.clone(),
            lease: lease.map_or(0, |lease| lease.id),
            // Who wants no values gets none; a lease that was overwritten then ends by itself.
            prev_kv: !self.options.no_value_on_success,
            ..Default::default()
        })
    }

    async fn done(self, header: &ResponseHeader, answers: &mut Answers, lease: Option<Lease>) -> Result<Value> {
        let Write { call, kind, .. } = &self;
        let previous = match self.makes_a_directory() {
            true => answers.delete()?.prev_kvs.into_iter().next(),
            false => answers.put()?.prev_kv,
        };
        let key = if self.makes_a_directory() { call.place.directory() } else { call.place.file() };
        let created = previous.as_ref().filter(|_| !self.makes_a_directory()).map(|previous| previous.create_revision);
        let node = KeyValue {
            key,
            value: self.value.clone(),
            create_revision: created.unwrap_or(header.revision),
            mod_revision: header.revision,
            lease: lease.map_or(0, |lease| lease.id),
            ..Default::default()
        };
        let wants_nodes = !self.options.no_value_on_success;
        let change = Change {
            action: kind.action(),
            node: wants_nodes.then_some(node),
            was_removed: false,
            previous: previous.filter(|_| wants_nodes),
        };
        call.report(header, change, lease.map(Lifetimes::of_new).unwrap_or_default()).await
    }

    async fn refused(self, header: &ResponseHeader, answers: &mut Answers) -> Result<Value> {
        let place = self.call.place;
        let refused = match (self.kind, lookup::found(place, answers)?) {
            (_, Found::Nothing(refused)) => refused,
            (Kind::Create, _) => StoreError::exists(place),
            (Kind::CompareAndSwap, Found::File(file)) => {
                let value = self.options.prev_value.as_deref().filter(|_| !self.options.dir);
                differs(&file, value, self.options.prev_index)?
                    .unwrap_or_else(|| StoreError::not_as_compared(String::new()))
            }
            (Kind::Update, Found::Directory(inside)) if self.value.is_empty() => {
                return self.update_directory(inside.kvs.into_iter().next()).await;
            }
            (Kind::Set | Kind::Update | Kind::CompareAndSwap, _) => StoreError::not_a_file(place),
        };
        Err(self.call.refuse(refused, header))
    }

    /// Of a directory only the TTL can be updated, and it has none: the update takes an index and changes nothing.
    async fn update_directory(self, first: Option<KeyValue>) -> Result<Value> {
        let place = self.call.place;
        if self.options.ttl.is_some() {
            return Err(no_ttl_of_directories(place));
        }
        let first = first.unwrap_or_default();
        let request = TxnRequest {
            compare: vec![is_missing(place.file()), exists(first.key.clone())],
            success: vec![put(marker(place))],
            failure: lookup::requests_of_existence(place),
        };
        let (header, answer) = self.call.send_txn(&request).await?;
        if !answer.succeeded {
            // It was deleted or replaced between the two transactions: then that is what the update has met.
            let found = lookup::found(place, &mut Answers::of(answer))?;
            let refused = match found {
                Found::Nothing(refused) => refused,
                Found::File(_) | Found::Directory(_) => StoreError::not_found(place),
            };
            return Err(self.call.refuse(refused, &header));
        }
        let before = KeyValue { key: place.directory(), value: Bytes::new(), ..first };
        let node = KeyValue { mod_revision: header.revision, ..before.clone() };
        let wants_nodes = !self.options.no_value_on_success;
        let change = Change {
            action: self.kind.action(),
            node: wants_nodes.then_some(node),
            was_removed: false,
            previous: wants_nodes.then_some(before),
        };
        self.call.report(&header, change, Lifetimes::default()).await
    }
}

pub fn marker(place: &TreeKey) -> PutRequest {
    PutRequest { key: place.directory(), ..Default::default() }
}

pub fn no_files_above(place: &TreeKey) -> Vec<Compare> {
    place.ancestors().map(|above| is_missing(above.file())).collect()
}

/// The marker first: the server need not look at what is in a directory that has one.
pub fn no_directory(place: &TreeKey) -> [Compare; 2] {
    [is_missing(place.directory()), is_empty(place.directory(), place.end())]
}

/// A value to compare with, as requests have it.
pub fn compared(value: Option<&[u8]>) -> error::Result<Option<Bytes>> {
    value.map(|value| memory::copy_bytes(value, COMPARED).map(Bytes::from)).transpose()
}

pub fn comparisons(place: &TreeKey, value: Option<Bytes>, index: u64) -> Vec<Compare> {
    let value = value.map(|value| holds(place.file(), value));
    // No key was ever changed at an index that v3 cannot count.
    let revision = (index != 0).then(|| i64::try_from(index).unwrap_or(i64::MAX));
    value.into_iter().chain(revision.map(|revision| was_changed_at(place.file(), revision))).collect()
}

/// Makes those of the directories that are missing. Where the lowest is there, nobody looks at the others.
pub fn make_directories(directories: Vec<TreeKey>) -> Option<RequestOp> {
    let lowest = directories.last()?.directory();
    let make = |directory: &TreeKey| {
        let compare = vec![is_missing(directory.directory())];
        nested(TxnRequest { compare, success: vec![put(marker(directory))], failure: Vec::new() })
    };
    let success = directories.iter().map(make).collect();
    Some(v3::txn::nested(TxnRequest { compare: vec![is_missing(lowest)], success, failure: Vec::new() }))
}

/// Why a comparison fails, in v2's words; None where it does not.
pub fn differs(file: &KeyValue, value: Option<&[u8]>, index: u64) -> error::Result<Option<StoreError>> {
    const CAUSE: &str = "the two values that differ";
    let modified = crate::v3::decode::index(file.mod_revision);
    let of_value = value.filter(|value| *value != file.value);
    let of_index = (index != 0 && index != modified).then(|| format!("[{index} != {modified}]"));
    let cause = match (of_value, of_index) {
        (None, None) => return Ok(None),
        (None, Some(of_index)) => of_index,
        (Some(value), of_index) => {
            let (wanted, found) = (memory::lossy(value, CAUSE)?, memory::lossy(&file.value, CAUSE)?);
            let separator = if of_index.is_some() { " " } else { "" };
            memory::joined(&["[", &wanted, " != ", &found, "]", separator, &of_index.unwrap_or_default()], CAUSE)?
        }
    };
    Ok(Some(StoreError::not_as_compared(cause)))
}
