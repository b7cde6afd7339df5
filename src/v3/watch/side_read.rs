//! The reads with which a watch stream checks itself. `Stream::ask` sends them.

use bytes::Bytes;

use super::requests::MIN_RESPONSE_LIMIT;
use crate::common::error::Result;
use crate::net::grpc::call::CallResult;
use crate::net::grpc::message::encode;
use crate::net::grpc::request::GrpcRequest;
use crate::rt::future::BoxFuture;
use crate::v3::login::Login;
use crate::v3::stream::Stream;
use crate::v3::wire::messages::RangeRequest;
use crate::v3::wire::method;

/// It is sent when it is first polled.
pub type SideRead = BoxFuture<'static, CallResult>;

pub fn side_read(stream: &Stream, read: &RangeRequest, token: Option<http::HeaderValue>) -> Result<SideRead> {
    Ok(stream.ask(GrpcRequest::read(method::RANGE, encode(read)?, token), MIN_RESPONSE_LIMIT))
}

/// A linearizable read of one key, without its value.
pub fn quorum_read(stream: &Stream, key: Bytes, login: Option<&Login>) -> Result<SideRead> {
    side_read(
        stream,
        &RangeRequest { key, keys_only: true, ..RangeRequest::default() },
        login.and_then(Login::token_for_probes),
    )
}
