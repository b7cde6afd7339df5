//! The update or refresh of a directory, which can only be about its TTL.
//!
//! The same TTL again renews the lease in place, because all plain keys of the tree are on it. Any other change needs
//! another lease, and `tree_move.rs` takes the tree there.

use std::sync::atomic::Ordering;

use super::call::{Change, KeysCall};
use super::directory_refusals as refusals;
use super::format::{self, Reason};
use super::inheritance::Inheritance;
use super::known_leases::Known;
use super::lease;
use super::lifetimes::Lifetimes;
use super::reach::{as_marker, marker};
use super::tree_key::TreeKey;
use super::tree_move;
use crate::compat::txn::{exists, put};
use crate::types::keys::{SetOptions, Ttl};
use crate::types::value::Value;
use crate::v3::endpoint_attempt::Result;
use crate::v3::lease::is_proven;
use crate::v3::watch::commits::Moment;
use crate::v3::wire::messages::{KeyValue, LeaseTimeToLiveResponse, ResponseHeader, TxnRequest};

pub struct DirectoryUpdate<'a> {
    pub call: KeysCall<'a>,
    pub options: &'a SetOptions,
    /// The directory's marker, or else its first key.
    pub first: KeyValue,
    /// Of the transaction that has found it.
    pub found_at: ResponseHeader,
}

impl DirectoryUpdate<'_> {
    /// Returns None if the directory has changed since it was found.
    pub async fn run(self) -> Result<Option<Value>> {
        let marker = self.marker();
        let expiring = format::directory_of(&marker.key, marker.lease);
        let has_ttl = expiring == Some(&marker.key[..]);
        match (self.options.ttl, expiring) {
            (None, _) if has_ttl => tree_move::run(self.call, None).await,
            (None, _) => self.touch().await,
            (Some(ttl), _) if has_ttl => self.renew_or_change_ttl(ttl).await,
            (Some(_), Some(outer)) => Err(refusals::inside_another(self.call, outer)),
            (Some(ttl), None) => {
                self.call.require_current_server().await?;
                let lease = lease::grant(self.call.attempt, ttl, reason(self.call, self.call.tree_key)?).await?;
                tree_move::run(self.call, Some(lease)).await
            }
        }
    }

    fn marker(&self) -> KeyValue {
        as_marker(self.call.tree_key, self.first.clone())
    }

    /// The directory has no TTL and gets none. So the update uses up an index and changes nothing.
    async fn touch(&self) -> Result<Option<Value>> {
        let Some(change) = self.put_marker_again().await? else { return Ok(None) };
        self.call.report(change, None).await.map(Some)
    }

    /// This gives watchers their event. The marker keeps the lease of a directory, and loses that of a v3 program.
    async fn put_marker_again(&self) -> Result<Option<Change>> {
        let previous = self.marker();
        let mut inheritance = Inheritance::new(previous.key.clone());
        inheritance.learn(Some(&previous));
        let lease = inheritance.lease();
        let request = TxnRequest {
            compare: vec![exists(self.first.key.clone()), inheritance.condition()],
            success: vec![put(marker(self.call.tree_key, lease))],
            failure: Vec::new(),
        };
        let (header, response) = inheritance.send(self.call, request).await?;
        Ok(response.succeeded.then(|| self.change(header, lease)))
    }

    fn change(&self, header: ResponseHeader, lease: i64) -> Change {
        let node = KeyValue { mod_revision: header.revision, lease, ..self.marker() };
        Change { action: "update", header, node, was_removed: false, previous: Some(self.marker()) }
    }

    async fn renew_or_change_ttl(&self, ttl: Ttl) -> Result<Option<Value>> {
        let call = self.call;
        let asked_at = Moment::now();
        let left: LeaseTimeToLiveResponse = lease::time_to_live(call.attempt, self.first.lease).await?;
        let before = call.state.known_leases.interpret(self.first.lease, &left, asked_at);
        if left.granted_ttl != lease::seconds(ttl) {
            let lease = lease::grant(call.attempt, ttl, reason(call, call.tree_key)?).await?;
            // etcd raises a TTL to its minimum, so it can still be the same.
            if lease.time_left.seconds() != left.granted_ttl {
                return tree_move::run(call, Some(lease)).await;
            }
            call.state.lease_pool.give_back(call.attempt, lease);
        }
        self.renew(before).await
    }

    async fn renew(&self, before: Known) -> Result<Option<Value>> {
        let call = self.call;
        let id = self.first.lease;
        let asked_at = Moment::now();
        // It counts from now on, because the attempt can be cancelled while it waits.
        call.notes.renewals.fetch_add(1, Ordering::Relaxed);
        let renewal = lease::renew(call.attempt, id).await;
        let has_renewed = match &renewal {
            Ok(renewal) => renewal.ttl > 0,
            Err(attempt_error) => !attempt_error.is_not_applied(),
        };
        if !has_renewed {
            call.notes.renewals.fetch_sub(1, Ordering::Relaxed);
        }
        let renewal = renewal?;
        // The TTL counts from the start of the call, so the transaction before the renewal can be its proof.
        if !has_renewed || !is_proven(&renewal.header.unwrap_or_default(), &self.found_at) {
            return Ok(None);
        }
        let after = Known::new(renewal.ttl, asked_at);
        let change = if self.options.refresh {
            self.change(self.found_at, id)
        } else {
            let Some(change) = self.put_marker_again().await? else { return Ok(None) };
            change
        };
        call.on_applied(&change);
        call.respond(&change, &Lifetimes::from_known(id, &after), &Lifetimes::from_known(id, &before)).map(Some)
    }
}

/// For the lease of a directory that the call writes.
pub fn reason(call: KeysCall<'_>, directory: &TreeKey) -> Result<Reason> {
    Reason::for_directory(&directory.directory()).ok_or_else(|| refusals::too_deep(call))
}
