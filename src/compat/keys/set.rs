//! Set, create, update and compare-and-swap, of files and of directories: one transaction each.

use bytes::Bytes;

use super::call::{Change, KeysCall};
use super::conditions::{
    SetKind, comparisons, directory_ttl_error, expected_value, mismatch, no_directory, no_files_above,
};
use super::lease::{Lease, Reason};
use super::lookup::Found;
use super::refresh::refresh;
use super::refused::StoreError;
use super::tree_key::TreeKey;
use super::{lease, lookup};
use crate::compat::txn::{Responses, delete, exists, is_missing, nested, put};
use crate::net::grpc::status::Code;
use crate::types::keys::SetOptions;
use crate::types::value::Value;
use crate::v3::endpoint_attempt::{AttemptError, Result};
use crate::v3::wire::messages::{Compare, KeyValue, PutRequest, RequestOp, ResponseHeader, TxnRequest, TxnResponse};

/// A plain set sends a value of up to this size twice in one transaction: for an existing key and for a missing one.
const MAX_SENT_TWICE: usize = 1024;

pub async fn set(call: KeysCall<'_>, value: Bytes, options: &SetOptions) -> Result<Value> {
    let value = if options.dir { Bytes::new() } else { value };
    let kind = SetKind::of(options);
    if options.refresh {
        let store_error = match options.ttl {
            _ if !value.is_empty() => Some(StoreError::refresh_with_a_value()),
            None => Some(StoreError::refresh_without_ttl()),
            Some(_) => None,
        };
        if let Some(store_error) = store_error {
            return Err(call.refuse(store_error, &ResponseHeader::default()));
        }
    }
    if call.tree_key.is_root() {
        return Err(call.refuse_root(StoreError::root_is_read_only()).await);
    }
    match options.ttl {
        Some(_) if options.dir && matches!(kind, SetKind::Set | SetKind::Create) => {
            Err(directory_ttl_error(call.tree_key))
        }
        Some(ttl) if options.refresh && kind != SetKind::Create => refresh(call, kind, ttl, options).await,
        _ => {
            let expected_value = expected_value(options.prev_value.as_deref().filter(|_| !options.dir))?;
            Write { call, kind, options, value, expected_value }.run().await
        }
    }
}

type TxnReply = (ResponseHeader, TxnResponse);

struct Write<'a> {
    call: KeysCall<'a>,
    kind: SetKind,
    options: &'a SetOptions,
    value: Bytes,
    /// The value that the key must have.
    expected_value: Option<Bytes>,
}

impl Write<'_> {
    async fn run(self) -> Result<Value> {
        let lease = match self.options.ttl {
            Some(ttl) => Some(lease::grant(self.call, ttl, Reason::Value).await?),
            None => None,
        };
        let result = self.send(lease).await;
        let was_refused = match &result {
            Ok((_, response)) => !response.succeeded,
            Err(attempt_error) => attempt_error.is_not_applied(),
        };
        if let Some(lease) = lease.filter(|_| was_refused) {
            lease::release_unused(self.call.attempt, &self.call.state.spare_leases, lease);
        }
        let (header, response) = result?;
        let succeeded = response.succeeded;
        let mut responses = Responses::new(response);
        if succeeded {
            self.on_success(&header, &mut responses, lease).await
        } else {
            self.on_failure(&header, &mut responses).await
        }
    }

    async fn send(&self, lease: Option<Lease>) -> Result<TxnReply> {
        if self.kind != SetKind::Set || self.options.dir {
            return self.call.send_txn(&self.checked_txn(lease).await?).await;
        }
        let is_small = self.value.len() <= MAX_SENT_TWICE;
        let expects_the_key = is_small && self.call.state.overwrite_hint.is_likely();
        if expects_the_key && let Some(result) = self.overwrite(lease).await? {
            return Ok(result);
        }
        // Send nothing more if an earlier copy of the request got no response.
        let may_overwrite = || !expects_the_key && !self.call.attempt.progress.was_sent_before();
        match self.create_or_overwrite(lease).await {
            // A user without permission for the ancestors may still overwrite an existing key, whatever the hint
            // predicted.
            Err(AttemptError::Refused(refusal)) if refusal.code == Code::PERMISSION_DENIED && may_overwrite() => {
                self.overwrite(lease).await?.ok_or(AttemptError::Refused(refusal))
            }
            result => result,
        }
    }

    /// Overwrites the key; returns None if it is missing. No other check is needed: the ancestors of a file exist,
    /// unless another program created it without them, which is accepted.
    async fn overwrite(&self, lease: Option<Lease>) -> Result<Option<TxnReply>> {
        let (header, response) = self.call.send_txn(&self.put_if_exists(lease, None)).await?;
        self.call.state.overwrite_hint.record(response.succeeded);
        Ok(response.succeeded.then_some((header, response)))
    }

    async fn create_or_overwrite(&self, lease: Option<Lease>) -> Result<TxnReply> {
        let request = self.checked_txn(lease).await?;
        if self.value.len() > MAX_SENT_TWICE {
            return self.call.send_txn(&request).await;
        }
        let (header, response) = self.call.send_txn(&self.put_if_exists(lease, Some(request))).await?;
        self.call.state.overwrite_hint.record(response.succeeded);
        let response = if response.succeeded { response } else { Responses::new(response).nested()? };
        Ok((header, response))
    }

    fn put_if_exists(&self, lease: Option<Lease>, otherwise: Option<TxnRequest>) -> TxnRequest {
        let compare = vec![exists(self.call.tree_key.file())];
        TxnRequest { compare, success: vec![self.put(lease)], failure: otherwise.into_iter().map(nested).collect() }
    }

    /// The transaction with all of v2's checks.
    async fn checked_txn(&self, lease: Option<Lease>) -> Result<TxnRequest> {
        let failure = lookup::for_write(self.call).await?;
        Ok(TxnRequest { compare: self.conditions(), success: self.changes(lease), failure })
    }

    fn makes_a_directory(&self) -> bool {
        self.options.dir && matches!(self.kind, SetKind::Set | SetKind::Create)
    }

    fn conditions(&self) -> Vec<Compare> {
        let tree_key = self.call.tree_key;
        let mut conditions = match self.kind {
            SetKind::Set | SetKind::Create => {
                let mut conditions = no_files_above(tree_key);
                conditions.extend(no_directory(tree_key));
                conditions
            }
            SetKind::Update | SetKind::CompareAndSwap => vec![exists(tree_key.file())],
        };
        match self.kind {
            SetKind::Create => conditions.push(is_missing(tree_key.file())),
            SetKind::CompareAndSwap => {
                conditions.extend(comparisons(tree_key, self.expected_value.clone(), self.options.prev_index));
            }
            SetKind::Set | SetKind::Update => {}
        }
        conditions
    }

    /// The response to the first operation contains the previous node.
    fn changes(&self, lease: Option<Lease>) -> Vec<RequestOp> {
        let tree_key = self.call.tree_key;
        let mut changes = match self.makes_a_directory() {
            true => vec![delete(tree_key.file()), put(marker(tree_key))],
            false => vec![self.put(lease)],
        };
        if matches!(self.kind, SetKind::Set | SetKind::Create) {
            changes.extend(make_directories(tree_key.ancestors().collect()));
        }
        changes
    }

    fn put(&self, lease: Option<Lease>) -> RequestOp {
        put(PutRequest {
            key: self.call.tree_key.file(),
            value: self.value.clone(),
            lease: lease.map_or(0, |lease| lease.id),
            // Without the previous node its lease is unknown, and is left to expire.
            prev_kv: !self.options.no_value_on_success,
            ..Default::default()
        })
    }

    async fn on_success(
        self,
        header: &ResponseHeader,
        responses: &mut Responses,
        lease: Option<Lease>,
    ) -> Result<Value> {
        let Write { call, kind, .. } = &self;
        let previous = match self.makes_a_directory() {
            true => responses.delete()?.prev_kvs.into_iter().next(),
            false => responses.put()?.prev_kv,
        };
        let key = if self.makes_a_directory() { call.tree_key.directory() } else { call.tree_key.file() };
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
        call.report(header, change, lease).await
    }

    async fn on_failure(self, header: &ResponseHeader, responses: &mut Responses) -> Result<Value> {
        let tree_key = self.call.tree_key;
        let store_error = match (self.kind, lookup::found(self.call, responses)?) {
            (_, Found::Nothing(store_error)) => store_error,
            (SetKind::Create, _) => StoreError::exists(tree_key),
            (SetKind::CompareAndSwap, Found::File(file)) => {
                let value = self.options.prev_value.as_deref().filter(|_| !self.options.dir);
                mismatch(&file, value, self.options.prev_index)?
                    .unwrap_or_else(|| StoreError::compare_failed(String::new()))
            }
            (SetKind::Update, Found::Directory(inside)) if self.value.is_empty() => {
                return self.update_directory(inside.kvs.into_iter().next()).await;
            }
            (SetKind::Set | SetKind::Update | SetKind::CompareAndSwap, _) => StoreError::not_a_file(tree_key),
        };
        Err(self.call.refuse(store_error, header))
    }

    /// Only a directory's TTL can be updated, and on v3 it has none. So the update uses up an index and changes
    /// nothing.
    async fn update_directory(self, first: Option<KeyValue>) -> Result<Value> {
        let tree_key = self.call.tree_key;
        if self.options.ttl.is_some() {
            return Err(directory_ttl_error(tree_key));
        }
        let first = first.unwrap_or_default();
        let request = TxnRequest {
            compare: vec![is_missing(tree_key.file()), exists(first.key.clone())],
            success: vec![put(marker(tree_key))],
            failure: lookup::for_write(self.call).await?,
        };
        let (header, response) = self.call.send_txn(&request).await?;
        if !response.succeeded {
            // The directory was deleted or replaced between the two transactions. Report that state.
            let found = lookup::found(self.call, &mut Responses::new(response))?;
            let store_error = match found {
                Found::Nothing(store_error) => store_error,
                Found::File(_) | Found::Directory(_) => StoreError::not_found(tree_key),
            };
            return Err(self.call.refuse(store_error, &header));
        }
        let before = KeyValue { key: tree_key.directory(), value: Bytes::new(), ..first };
        let node = KeyValue { mod_revision: header.revision, ..before.clone() };
        let wants_nodes = !self.options.no_value_on_success;
        let change = Change {
            action: self.kind.action(),
            node: wants_nodes.then_some(node),
            was_removed: false,
            previous: wants_nodes.then_some(before),
        };
        self.call.report(&header, change, None).await
    }
}

pub fn marker(tree_key: &TreeKey) -> PutRequest {
    PutRequest { key: tree_key.directory(), ..Default::default() }
}

/// Creates the missing directories. If the deepest one exists, the others are not checked.
pub fn make_directories(directories: Vec<TreeKey>) -> Option<RequestOp> {
    let deepest = directories.last()?.directory();
    let make = |directory: &TreeKey| {
        let compare = vec![is_missing(directory.directory())];
        nested(TxnRequest { compare, success: vec![put(marker(directory))], failure: Vec::new() })
    };
    let success = directories.iter().map(make).collect();
    Some(nested(TxnRequest { compare: vec![is_missing(deepest)], success, failure: Vec::new() }))
}
