//! A read on the watch stream's own connection: through a load balancer, another connection could reach another member
//! while this one is dead. A proxy may still send it to any member, so only its header says what it proves.

use std::task::{Context, Poll, ready};

use bytes::Bytes;

use super::requests::MIN_RESPONSE_LIMIT;
use crate::common::error::Result;
use crate::net::grpc::call::{Call, CallResult};
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::exchange::is_unavailable_at_proxy;
use crate::net::grpc::message::encode;
use crate::net::grpc::request::GrpcRequest;
use crate::net::grpc::status::Refusal;
use crate::v3::login::Login;
use crate::v3::refusal;
use crate::v3::refusal::Elections;
use crate::v3::refusal_code::RefusalKind;
use crate::v3::stream::Stream;
use crate::v3::wire::messages::RangeRequest;
use crate::v3::wire::method;

/// Enough to get past the dead members behind a proxy that chooses at random.
const MAX_UNDELIVERED: u32 = 16;

pub struct SideRead {
    request: GrpcRequest,
    call: Call,
    elections: Elections,
    /// How often a proxy has failed to pass it on.
    undelivered: u32,
}

impl SideRead {
    pub fn start(stream: &Stream, read: &RangeRequest, login: Option<&Login>) -> Result<SideRead> {
        let request = GrpcRequest::read(method::RANGE, encode(read)?, login.and_then(Login::token).cloned());
        let call = stream.start_call(request.clone(), MIN_RESPONSE_LIMIT);
        Ok(SideRead { request, call, elections: Elections::default(), undelivered: 0 })
    }

    /// A linearizable read of one key, without its value.
    pub fn with_quorum(stream: &Stream, key: Bytes, login: Option<&Login>) -> Result<SideRead> {
        SideRead::start(stream, &RangeRequest { key, keys_only: true, ..RangeRequest::default() }, login)
    }

    pub fn resend(&mut self, stream: &Stream) {
        self.call = stream.start_call(self.request.clone(), MIN_RESPONSE_LIMIT);
    }

    /// Sends the read again after a failure that says nothing about the stream's member.
    pub fn poll(&mut self, context: &mut Context<'_>, stream: &Stream) -> Poll<CallResult> {
        loop {
            match ready!(self.call.poll_response(context)) {
                Ok(Err(refusal)) if self.elections.allow_resend(&refusal) => {}
                result if is_undelivered(&result) && self.undelivered < MAX_UNDELIVERED => self.undelivered += 1,
                result => return Poll::Ready(result),
            }
            self.resend(stream);
        }
    }
}

/// HAProxy resets the request if its member is gone.
pub fn is_undelivered(result: &CallResult) -> bool {
    is_unavailable_at_proxy(result) || matches!(result, Err(ConnectionError::Reset(_)))
}

/// etcd checks permissions after a linearizable read, so such a refusal also proves the quorum.
pub fn proves_quorum(refusal: &Refusal) -> bool {
    refusal::classify(refusal) == RefusalKind::Refused
}
