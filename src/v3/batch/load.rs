//! Adds up what the calls of a batch take of the limits on a request and its response.

use crate::net::grpc::upload::MAX_SMALL_REQUEST;
use crate::v3::kv::{Footprint, KvRequest};
use crate::v3::server_limits::Room;

/// Leaves room for a receipt in a request that does not count as an upload.
const MAX_BYTES: usize = MAX_SMALL_REQUEST * 3 / 4;

#[derive(Clone, Copy, Default)]
pub struct Load {
    calls: usize,
    bytes: usize,
    /// The operations of the longest nested transaction. etcd does not count those of the others.
    pub nested: usize,
    /// The most bytes that the nested transactions return.
    response: usize,
}

impl Load {
    pub fn of(request: &KvRequest, footprint: Option<&Footprint>) -> Load {
        let (nested, response) = footprint.map_or((0, 0), |footprint| (footprint.operations, footprint.max_response));
        Load { calls: 1, bytes: request.message.len(), nested, response }
    }

    pub fn with(self, other: Load) -> Load {
        Load {
            calls: self.calls + other.calls,
            bytes: self.bytes + other.bytes,
            nested: self.nested.max(other.nested),
            response: self.response.saturating_add(other.response),
        }
    }

    /// The limit on bytes is low enough for the last call to exceed it.
    pub fn has_room_for(self, call: Load, room: &Room) -> bool {
        let Load { calls, nested, response, .. } = self.with(call);
        calls + nested <= room.operations && response <= room.response && self.bytes < room.bytes.min(MAX_BYTES)
    }
}
