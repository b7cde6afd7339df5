//! Set, create, update, compare-and-swap and refresh, of files and of directories.
//!
//! A refresh is a set that keeps the value. Its lease has an id by which watchers know to report no event.

use bytes::Bytes;

use super::call::{Change, KeysCall, Written};
use super::conditions::{SetKind, comparisons, expected_value, is_met, mismatch, no_directory};
use super::directory::{self, DirectoryUpdate};
use super::format::Reason;
use super::held_lease::HeldLease;
use super::overwrite::guard_failed;
use super::reach::{Found, Goal, Reach, Subject, marker};
use super::refused::StoreError;
use crate::compat::txn::{Responses, delete, is_missing, put, was_changed_before};
use crate::types::keys::SetOptions;
use crate::types::value::Value;
use crate::v3::endpoint_attempt::Result;
use crate::v3::wire::messages::{PutRequest, ResponseHeader, TxnRequest};

/// With a `guard`, a plain set passes only as `overwrite.rs` describes.
pub async fn set(call: KeysCall<'_>, value: Bytes, options: &SetOptions, guard: Option<i64>) -> Result<Value> {
    let value = if options.dir { Bytes::new() } else { value };
    if options.refresh && !value.is_empty() {
        return Err(call.refuse(StoreError::refresh_with_a_value(), &ResponseHeader::default()));
    }
    if options.refresh && options.ttl.is_none() {
        return Err(call.refuse(StoreError::refresh_without_ttl(), &ResponseHeader::default()));
    }
    if call.tree_key.is_root() {
        return Err(call.refuse_root(StoreError::root_is_read_only()).await);
    }
    let expected_value = expected_value(options.prev_value.as_deref().filter(|_| !options.dir))?;
    let set = Set { kind: SetKind::of(options), options, value, expected_value };
    if set.goal() == Goal::Create {
        call.refuse_too_deep_to_create(call.tree_key.depth()).await?;
    } else {
        call.refuse_too_deep().await?;
    }
    let reason = if set.makes_a_directory() && options.ttl.is_some() {
        call.require_current_server().await?;
        directory::reason(call, call.tree_key)?
    } else if set.is_refresh() {
        Reason::Refresh
    } else {
        Reason::Value
    };
    let held = HeldLease::default();
    match guard {
        Some(guard) => call.write(options.ttl, reason, &held, |call| set.overwrite(call, &held, guard)).await,
        None => call.write(options.ttl, reason, &held, |call| set.apply(call, &held)).await,
    }
}

struct Set<'a> {
    kind: SetKind,
    options: &'a SetOptions,
    value: Bytes,
    /// The value that the key must have.
    expected_value: Option<Bytes>,
}

impl Set<'_> {
    /// v2 ignores the option in a create.
    fn is_refresh(&self) -> bool {
        self.options.refresh && self.kind != SetKind::Create
    }

    fn makes_a_directory(&self) -> bool {
        self.options.dir && matches!(self.kind, SetKind::Set | SetKind::Create)
    }

    fn may_update_a_directory(&self) -> bool {
        self.kind == SetKind::Update && self.value.is_empty()
    }

    fn goal(&self) -> Goal {
        match self.kind {
            SetKind::Set | SetKind::Create if !self.is_refresh() => Goal::Create,
            _ => Goal::Change,
        }
    }

    async fn apply(&self, mut call: KeysCall<'_>, held: &HeldLease) -> Result<Written> {
        let key = call.tree_key;
        let is_directory = self.makes_a_directory() || (self.may_update_a_directory() && call.has_final_slash());
        let mut reach = Reach::new(call, self.goal(), Subject::of(call, is_directory));
        loop {
            let (header, response) = reach.send(call, |reach| self.txn(call, reach)).await?;
            if response.succeeded {
                return self.change(call, &reach, header, Responses::new(response)).map(Written::Change);
            }
            let Some(found) = reach.examine(&mut Responses::new(response))? else {
                call = held.replace_if_aged(call).await?;
                continue;
            };
            let store_error = match (self.kind, found) {
                (_, Found::Nothing(store_error)) => store_error,
                (SetKind::Create, _) => StoreError::exists(key),
                (_, Found::File(file)) => {
                    let value = self.expected_value.as_deref();
                    if is_met(&file, value, self.options.prev_index) && reach.adapt_to_file() {
                        continue;
                    }
                    match self.kind {
                        SetKind::Set => StoreError::not_a_file(key),
                        _ => mismatch(&file, value, self.options.prev_index)?,
                    }
                }
                (_, Found::Directory(first)) if self.may_update_a_directory() => {
                    let call = KeysCall { lease: 0, ..call };
                    let update = DirectoryUpdate { call, options: self.options, first, found_at: header };
                    match Box::pin(update.run()).await? {
                        Some(response) => return Ok(Written::WithoutLease(response)),
                        None => continue,
                    }
                }
                (_, Found::Directory(_)) => StoreError::not_a_file(key),
            };
            return Err(call.refuse(store_error, &header));
        }
    }

    async fn overwrite(&self, call: KeysCall<'_>, held: &HeldLease, guard: i64) -> Result<Written> {
        call.notes.leases_sent.lock().extend(held.get());
        let guarded_txn = |reach: &Reach| {
            let mut txn = self.txn(call, reach);
            txn.compare.push(was_changed_before(call.tree_key.file(), guard.saturating_add(1)));
            txn
        };
        let mut reach = Reach::expecting_file(call);
        loop {
            let (header, response) = reach.send(call, guarded_txn).await?;
            if response.succeeded {
                return self.change(call, &reach, header, Responses::new(response)).map(Written::Change);
            }
            match reach.examine(&mut Responses::new(response))? {
                // Only the lease of its directory was another than expected.
                Some(Found::File(file)) if file.mod_revision <= guard && reach.adapt_to_file() => {}
                _ => {
                    reach.hand_over(call);
                    return Err(guard_failed());
                }
            }
        }
    }

    fn txn(&self, call: KeysCall<'_>, reach: &Reach) -> TxnRequest {
        let key = call.tree_key;
        let mut compare = Vec::new();
        if self.kind == SetKind::Create && reach.has_file() {
            compare.push(is_missing(key.file()));
        }
        if self.kind == SetKind::CompareAndSwap {
            compare.extend(comparisons(key, self.expected_value.clone(), self.options.prev_index));
        }
        compare.extend(reach.conditions());
        // The keys that the file hides would not get the lease of the new marker.
        if self.makes_a_directory() && !reach.may_create() {
            compare.extend(no_directory(key));
        }

        let lease = if call.lease != 0 { call.lease } else { reach.inherited_lease() };
        let mut success = Vec::new();
        if self.makes_a_directory() {
            if reach.has_file() {
                success.push(delete(key.file()));
            }
            success.push(put(marker(key, lease)));
        } else if !reach.has_file() {
            // This never runs, but makes etcd check that the user may write the directory.
            success.push(put(marker(key, 0)));
        } else {
            success.push(put(PutRequest {
                key: key.file(),
                value: self.value.clone(),
                lease,
                ignore_value: self.is_refresh(),
                // Even if the caller wants no nodes, the previous lease has to be released.
                prev_kv: true,
                ..Default::default()
            }));
        }
        success.extend(reach.markers());
        TxnRequest { compare, success, failure: reach.lookup() }
    }

    fn change(
        &self,
        call: KeysCall<'_>,
        reach: &Reach,
        header: ResponseHeader,
        mut responses: Responses,
    ) -> Result<Change> {
        let action = self.kind.action();
        if self.makes_a_directory() {
            let previous = if reach.has_file() { responses.delete()?.prev_kvs.pop() } else { None };
            return Ok(Change { previous, ..Change::created(action, header, marker(call.tree_key, call.lease)) });
        }
        let file = PutRequest {
            key: call.tree_key.file(),
            value: self.value.clone(),
            lease: call.lease,
            ..Default::default()
        };
        let mut change = Change { previous: responses.put()?.prev_kv, ..Change::created(action, header, file) };
        if let Some(previous) = &change.previous {
            change.node.create_revision = previous.create_revision;
            if self.is_refresh() {
                change.node.value = previous.value.clone();
            }
        }
        Ok(change)
    }
}
