//! The status, the hash and the defragmentation of one member's database.

use super::Recipient;
use crate::common::error::{Effect, Result};
use crate::net::grpc::message::encode;
use crate::types::maintenance::{KvHash, MemberStatus};
use crate::v3::messages::{DefragmentRequest, HashKvRequest, HashKvResponse, StatusRequest, StatusResponse};
use crate::v3::method;

pub async fn status(member: Recipient) -> Result<MemberStatus> {
    let status: StatusResponse = member.send(method::STATUS, encode(&StatusRequest {})?, Effect::Read).await?;
    let header = status.header.unwrap_or_default();
    let downgrade = status.downgrade_info.unwrap_or_default();
    Ok(MemberStatus {
        cluster_id: header.cluster_id,
        member_id: header.member_id,
        leader_id: status.leader,
        revision: header.revision,
        version: status.version,
        storage_version: status.storage_version,
        db_size: status.db_size,
        db_size_in_use: status.db_size_in_use,
        db_quota: status.db_size_quota,
        raft_index: status.raft_index,
        raft_term: status.raft_term,
        raft_applied_index: status.raft_applied_index,
        is_learner: status.is_learner,
        is_downgrading: downgrade.enabled,
        downgrade_version: downgrade.target_version,
        errors: status.errors,
    })
}

pub async fn hash_kv(member: Recipient, revision: i64) -> Result<KvHash> {
    let hashed: HashKvResponse =
        member.send(method::HASH_KV, encode(&HashKvRequest { revision })?, Effect::Read).await?;
    // Before 3.6, etcd does not say which revision it has hashed.
    let revision = match (hashed.hash_revision, revision) {
        (0, 0) => hashed.header.unwrap_or_default().revision,
        (0, revision) | (revision, _) => revision,
    };
    Ok(KvHash { hash: hashed.hash, revision, compact_revision: hashed.compact_revision })
}

/// Never sent twice, because each run blocks the member.
pub async fn defragment(member: Recipient) -> Result<()> {
    member.send(method::DEFRAGMENT, encode(&DefragmentRequest {})?, Effect::OneShotWrite).await
}
