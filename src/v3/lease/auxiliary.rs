//! Grants and revokes the leases that give the keys of both APIs their TTLs. Neither request can apply the caller's
//! write.

use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt, Result};
use crate::v3::refusal_code::RefusalCode;
use crate::v3::wire::messages::{LeaseGrantRequest, LeaseGrantResponse, LeaseRevokeRequest, LeaseRevokeResponse};
use crate::v3::wire::method;

/// Returns None if a lease with this id exists.
pub async fn grant(attempt: EndpointAttempt<'_>, id: i64, ttl_seconds: i64) -> Result<Option<LeaseGrantResponse>> {
    match attempt.send_auxiliary(method::LEASE_GRANT, &LeaseGrantRequest { id, ttl: ttl_seconds }).await {
        Err(AttemptError::Refused(refusal)) if RefusalCode::LeaseExists.is(&refusal) => Ok(None),
        result => result.map(Some),
    }
}

/// The lease expires anyway, so this is not worth a login.
pub async fn revoke(attempt: EndpointAttempt<'_>, id: i64) -> Result<LeaseRevokeResponse> {
    attempt.send_with_token(method::LEASE_REVOKE, &LeaseRevokeRequest { id }, attempt.last_token()).await
}
