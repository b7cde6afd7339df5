//! The ways in which a native watch loses the history after its position, and their errors.

use crate::common::error::{Error, ServerError};
use crate::common::status::Status;
use crate::net::grpc::status::Code;
use crate::v3::decode::index;
use crate::v3::refusal_code::RefusalCode;

#[derive(Clone, Copy)]
pub enum Lost {
    /// The history begins at revision `first`.
    Compacted {
        first: i64,
    },
    /// An old server has compacted at this revision, and so erased any deletes in it.
    ErasedDeletes {
        revision: i64,
    },
    /// The cluster has only reached revision `current`.
    Future {
        current: i64,
    },
    OtherCluster,
}

impl Lost {
    pub fn error(self, position: i64) -> Error {
        let why = match self {
            Lost::Compacted { first } => format!("the history has been compacted at revision {first}"),
            Lost::ErasedDeletes { revision } => {
                format!("the history has been compacted at revision {revision}, whose deletes this etcd erases")
            }
            Lost::Future { current } => {
                format!("the cluster is only at revision {current}, and may have been restored")
            }
            Lost::OtherCluster => "the cluster has been replaced".to_owned(),
        };
        let (code, what, index) = match self {
            Lost::Compacted { first } => (RefusalCode::Compacted, "has been compacted", index(first - 1)),
            Lost::ErasedDeletes { revision } => (RefusalCode::Compacted, "has been compacted", index(revision)),
            _ => (RefusalCode::FutureRevision, "is a future revision", 0),
        };
        let text = format!(
            "the watch cannot continue after revision {position}: {why}; read the keys and watch again, as \
             etcd_kv_watcher_options_set_state does"
        );
        let message = format!("etcdserver: mvcc: required revision {what}");
        let server = ServerError { code: code.number(), message, cause: String::new(), index };
        Error::new(Status::Api, text).with_server(server).with_grpc_code(Code::OUT_OF_RANGE.0)
    }
}
