//! The reads with which a watch stream checks itself. `Stream::ask` sends them.

use bytes::Bytes;

use super::requests::MIN_RESPONSE_LIMIT;
use crate::common::error::Result;
use crate::net::grpc::call::CallResult;
use crate::net::grpc::message::encode;
use crate::net::grpc::request::GrpcRequest;
use crate::rt::future::BoxFuture;
use crate::v3::Api;
use crate::v3::login::Login;
use crate::v3::probes::{ABSENT_KEY, login_for_probes};
use crate::v3::stream::Stream;
use crate::v3::wire::messages::RangeRequest;
use crate::v3::wire::method;

/// It is sent when it is first polled.
pub type SideRead = BoxFuture<'static, CallResult>;

pub fn side_read(stream: &Stream, read: &RangeRequest, token: Option<http::HeaderValue>) -> Result<SideRead> {
    Ok(stream.ask(GrpcRequest::read(method::RANGE, encode(read)?, token), MIN_RESPONSE_LIMIT))
}

/// A linearizable read of one key, without its value. The stream's own login may have expired, which its watches
/// survive.
pub fn quorum_read(api: &Api, stream: &Stream, key: Bytes) -> Result<SideRead> {
    let login = match stream.has_former_user() {
        // etcd has not accepted the new one yet.
        true => stream.login.clone().filter(|login| !login.is_rejected()),
        false => login_for_probes(api, stream.endpoint()),
    };
    let token = login.as_deref().and_then(Login::token).cloned();
    // kine 0.13 refuses to leave values out, and the absent key has none.
    let keys_only = key != ABSENT_KEY;
    let read = side_read(stream, &RangeRequest { key, keys_only, ..RangeRequest::default() }, token)?;
    Ok(Box::pin(async move {
        let result = read.await;
        if let (Ok(Err(refusal)), Some(login)) = (&result, login) {
            login.on_refused_probe(refusal);
        }
        result
    }))
}
