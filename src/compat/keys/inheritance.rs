//! A write inside a directory that has a TTL. Every marker there has the directory's lease, and so has every file without a
//! TTL of its own. So etcd removes the tree in one revision, with no client running.
//!
//! A write compares the lease of the nearest marker, and first expects none. So other directories cost no further request.

use bytes::Bytes;

use super::call::KeysCall;
use super::directory_refusals as refusals;
use super::format::{self, end_of};
use super::lease;
use crate::compat::txn::{Responses, envelope, has_lease, nested};
use crate::net::grpc::status::Code;
use crate::types::keys::Ttl;
use crate::v3::endpoint_attempt::{AttemptError, Result};
use crate::v3::wire::messages::{Compare, KeyValue, RequestOp, ResponseHeader, TxnRequest, TxnResponse};
use crate::v3::wire::method;

/// What a write takes to be the lease of a flat key, the *source*.
#[derive(Default)]
pub struct Inheritance {
    source: Bytes,
    source_lease: i64,
    /// The write's own lease that the directory has been found to outlast, or 0.
    outlasted_lease: i64,
    /// Whether the user has been found to have the rights for the whole directory.
    has_rights: bool,
}

impl Inheritance {
    pub fn new(source: Bytes) -> Inheritance {
        Inheritance { source, ..Inheritance::default() }
    }

    pub fn source(&self) -> &Bytes {
        &self.source
    }

    pub fn source_lease(&self) -> i64 {
        self.source_lease
    }

    pub fn condition(&self) -> Compare {
        has_lease(self.source.clone(), self.source_lease)
    }

    /// Takes the source as it was read, and returns whether its lease is another than expected.
    pub fn learn(&mut self, source: Option<&KeyValue>) -> bool {
        let found = source.map_or(0, |source| source.lease);
        if found == self.source_lease {
            return false;
        }
        self.source_lease = found;
        self.outlasted_lease = 0;
        self.has_rights = false;
        true
    }

    /// The marker of the directory whose TTL applies.
    pub fn directory(&self) -> Option<Bytes> {
        let length = format::directory_of(&self.source, self.source_lease)?.len();
        Some(self.source.slice(..length))
    }

    /// For a key without a TTL of its own. The lease of a v3 program is never inherited.
    pub fn lease(&self) -> i64 {
        if self.directory().is_some() { self.source_lease } else { 0 }
    }

    /// Sends a transaction that nests nothing, and that has `condition` among its comparisons.
    pub async fn send(&mut self, call: KeysCall<'_>, request: TxnRequest) -> Result<(ResponseHeader, TxnResponse)> {
        if self.directory().is_none() {
            return call.send_txn(&request).await;
        }
        let (header, response) = Box::pin(self.send_nested(call, vec![nested(request)])).await?;
        Ok((header, Responses::new(response).innermost()?))
    }

    /// Sends operations below the source in an envelope. Inside a directory with a TTL that covers the whole directory,
    /// because only new members want the rights for all keys on a put's lease.
    pub async fn send_nested(
        &mut self,
        call: KeysCall<'_>,
        operations: Vec<RequestOp>,
    ) -> Result<(ResponseHeader, TxnResponse)> {
        let Some(directory) = self.directory() else {
            return call.send_txn(&envelope(operations, self.source.clone(), end_of(&self.source))).await;
        };
        let sending = async {
            self.prepare(call, &directory).await?;
            call.send_txn(&envelope(operations, directory.clone(), end_of(&directory))).await
        };
        match sending.await {
            Err(AttemptError::Refused(refusal)) if refusal.code == Code::PERMISSION_DENIED => {
                Err(refusals::writer_sees_only_a_part(call, &refusal, &directory))
            }
            result => result,
        }
    }

    async fn prepare(&mut self, call: KeysCall<'_>, directory: &Bytes) -> Result<()> {
        if format::is_of_directory(call.lease) {
            return Err(refusals::inside_another(call, directory));
        }
        if let Some(ttl) = call.ttl()
            && call.lease != 0
            && call.lease != self.outlasted_lease
        {
            self.outlast(call, directory, ttl).await?;
            self.outlasted_lease = call.lease;
        }
        Ok(())
    }

    /// Renews the directory if it would end before a key with this TTL, which has a lease of its own.
    async fn outlast(&mut self, call: KeysCall<'_>, directory: &Bytes, ttl: Ttl) -> Result<()> {
        let left = lease::time_to_live(call.attempt, self.source_lease).await?;
        // The transaction finds out what has become of the directory.
        if left.granted_ttl == 0 {
            return Ok(());
        }
        // etcd raises a TTL to its minimum.
        let seconds = call.state.known_leases.last(call.lease).map_or(0, |own| own.seconds()).max(lease::seconds(ttl));
        if seconds > left.granted_ttl {
            return Err(refusals::key_outlasts_directory(call, directory, left.granted_ttl));
        }
        if seconds > left.ttl {
            // Old members let anybody renew a lease, so a writer that is denied again and again would keep the directory alive.
            if !self.has_rights {
                let check_of_rights = envelope(Vec::new(), directory.clone(), end_of(directory));
                call.attempt.send_auxiliary::<TxnResponse>(method::TXN, &check_of_rights).await?;
                self.has_rights = true;
            }
            lease::renew(call.attempt, self.source_lease).await?;
        }
        Ok(())
    }
}
