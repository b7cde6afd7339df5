//! Lets concurrent gets read their files in one request. A get that needs more than its file then goes on alone.

use std::sync::Arc;

use super::get::build_file;
use super::lifetimes::Lifetimes;
use super::nodes::{Nodes, stored};
use super::{KeysProcedure, format, listing};
use crate::common::error::Result;
use crate::types::keys::OwnedOperation;
use crate::types::kv::KvCall;
use crate::types::kv::operation::{Action, Operation};
use crate::types::kv::options::Query;
use crate::types::kv::range::{KeyRange, Namespace};
use crate::types::kv::response::{KvResponse, Responder};
use crate::types::value::Value;
use crate::v3::batch::{Batches, Turn};
use crate::v3::kv::KvRequest;
use crate::v3::wire::messages::{RangeResponse, ResponseHeader};
use crate::v3::{Api, batch};

/// Whether the call begins with a plain read of a file.
pub(super) fn applies(api: &Api, procedure: &KeysProcedure<'_>) -> bool {
    matches!(&*procedure.operation, OwnedOperation::Get { key, .. } if !key.ends_with('/'))
        && !procedure.tree_key.is_root()
        && !procedure.state.no_file_hint.is_likely()
        && (procedure.is_quorum_read || !api.config().refuse_isolated)
}

pub(super) async fn run(batches: &Arc<Batches>, api: &Api, mut procedure: KeysProcedure<'_>) -> Result<Value> {
    let key = procedure.tree_key.file();
    let action = Action::Get(Query { serializable: !procedure.is_quorum_read, ..Query::default() });
    let read = Operation { action, range: KeyRange::single(&key)?, value: b"" };
    let request = KvRequest::new(&KvCall::Single(read), &Namespace::default())?;
    let Some(mut turn) = batch::enter(batches, api, &request) else { return listing::run(api, &mut procedure).await };
    let Some(response) = turn.wait().await? else { return run_alone(turn, &mut procedure).await };
    let response = to_message(&response);
    if let Some(result) = complete(&procedure, &response) {
        turn.end_in_batch(result.is_err());
        return result;
    }
    procedure.batched = Some(response);
    let api = turn.api().into_owned();
    drop(turn);
    listing::run(&api, &mut procedure).await
}

async fn run_alone(turn: Turn<'_>, procedure: &mut KeysProcedure<'_>) -> Result<Value> {
    let result = listing::run(&turn.api(), procedure).await;
    // The time and size of a listing say nothing about the read of a file.
    match &result {
        Ok(Value::Response(response)) if response.node().is_some_and(|node| !node.is_dir) => {
            turn.end_alone(Ok(response.weight()));
        }
        Err(error) if !error.is_key_not_found() => _ = turn.end_alone(Err(error)),
        _ => {}
    }
    result
}

/// Returns None if there is no file, or etcd has to be asked for its TTL.
fn complete(procedure: &KeysProcedure<'_>, response: &RangeResponse) -> Option<Result<Value>> {
    let (file, header, state) = (response.kvs.first()?, response.header.as_ref()?, procedure.state);
    let lifetimes = &match format::own_lease(&file.key, file.lease) {
        lease if lease == 0 || !procedure.operation.wants_ttls() => Lifetimes::default(),
        lease => Lifetimes::from_known(lease, &state.known_leases.current(file, header)?),
    };
    state.no_file_hint.record(false);
    Some(build_file(&procedure.tree_key, Nodes { root: &procedure.root, lifetimes }, header, file))
}

fn to_message(KvResponse { buffer, root, responder }: &KvResponse) -> RangeResponse {
    let Responder { cluster_id, member_id, raft_term } = *responder;
    let header = Some(ResponseHeader { cluster_id, member_id, revision: root.revision, raft_term });
    let kvs = root.entries.iter().map(|entry| stored(entry, buffer)).collect();
    RangeResponse { header, kvs, ..Default::default() }
}
