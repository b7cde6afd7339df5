//! Transactions whose parts are encoded already. On the wire a nested message is the same as its bytes, so prost can put
//! the parts together without decoding them. The field numbers are those of `etcd.proto`.

use bytes::Bytes;
use prost::{Message, Oneof};

use crate::net::grpc::message::PREFIX_LEN;

/// A `TxnRequest`.
#[derive(Message)]
pub struct EncodedTxn {
    #[prost(bytes = "bytes", repeated, tag = "1")]
    pub compare: Vec<Bytes>,
    #[prost(message, repeated, tag = "2")]
    pub success: Vec<EncodedOp>,
    #[prost(message, repeated, tag = "3")]
    pub failure: Vec<EncodedOp>,
}

/// A `TxnResponse`.
#[derive(Message)]
pub struct EncodedTxnResponse {
    #[prost(bytes = "bytes", tag = "1")]
    pub header: Bytes,
    #[prost(bool, tag = "2")]
    pub succeeded: bool,
    #[prost(message, repeated, tag = "3")]
    pub responses: Vec<EncodedOp>,
}

/// A `RequestOp` or a `ResponseOp`.
#[derive(Message)]
pub struct EncodedOp {
    #[prost(oneof = "Encoded", tags = "1, 2, 3, 4")]
    pub content: Option<Encoded>,
}

#[derive(Oneof)]
pub enum Encoded {
    #[prost(bytes = "bytes", tag = "1")]
    Range(Bytes),
    #[prost(bytes = "bytes", tag = "2")]
    Put(Bytes),
    #[prost(bytes = "bytes", tag = "3")]
    DeleteRange(Bytes),
    #[prost(bytes = "bytes", tag = "4")]
    Txn(Bytes),
}

impl From<Encoded> for EncodedOp {
    fn from(content: Encoded) -> EncodedOp {
        EncodedOp { content: Some(content) }
    }
}

/// Shares the memory of `message`, which has its gRPC prefix.
pub fn without_prefix(message: &Bytes) -> Bytes {
    message.slice(PREFIX_LEN.min(message.len())..)
}
