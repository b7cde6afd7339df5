//! A server for the Lease service. It renews every lease for an hour, so that a session needs only one renewal.

use std::time::Duration;

use etcd_client::Client;
use etcd_client::coordination::Session;
use etcd_client::testing::messages::*;
use etcd_test_clients::{PATIENT, config, starting_at_first};
use etcd_test_support::{GrpcCall, GrpcReply, ScriptedGrpc, wait_until};
use prost::Message;

pub(super) const GRANT: &str = "LeaseGrant";
pub(super) const RENEW: &str = "LeaseKeepAlive";
pub(super) const REVOKE: &str = "LeaseRevoke";
/// The client has ended its side of a stream.
const END: &str = "End";
pub(super) const HOUR: Duration = Duration::from_hours(1);
/// For a session whose time matters, and the stall of the machine that can spoil such a test.
pub(super) const SHORT_TTL: Duration = Duration::from_secs(1);
pub(super) const HARMFUL_STALL: Duration = Duration::from_millis(200);

pub(super) fn method(call: &GrpcCall) -> &str {
    if call.body.is_empty() { END } else { call.method.rsplit('/').next().expect("a method") }
}

pub(super) fn calls(server: &ScriptedGrpc, name: &str) -> Vec<GrpcCall> {
    server.calls().into_iter().filter(|call| method(call) == name).collect()
}

/// The lease of a renewal or a revocation.
pub(super) fn lease(call: &GrpcCall) -> i64 {
    LeaseRevokeRequest::decode(call.message()).expect("a request").id
}

/// The start of a reply to a message of a stream.
pub(super) fn on_stream(call: &GrpcCall) -> GrpcReply {
    if call.earlier == 0 { GrpcReply::head() } else { GrpcReply::silence() }
}

pub(super) fn renewal(call: &GrpcCall, id: i64, ttl: i64) -> GrpcReply {
    on_stream(call).data(&LeaseKeepAliveResponse { header: None, id, ttl }.encode_to_vec())
}

pub(super) fn answer(call: &GrpcCall) -> GrpcReply {
    let header = Some(ResponseHeader { revision: 30, ..ResponseHeader::default() });
    match method(call) {
        RENEW => renewal(call, lease(call), HOUR.as_secs().cast_signed()),
        GRANT => {
            let LeaseGrantRequest { id, ttl } = Message::decode(call.message()).expect("a request");
            GrpcReply::message(&LeaseGrantResponse { header, id, ttl, error: String::new() }.encode_to_vec())
        }
        "Watch" if crate::member::v3::asks_for_cluster_id(call) => GrpcReply::message(b""),
        END | "Watch" => GrpcReply::silence(),
        _ => GrpcReply::message(&LeaseRevokeResponse { header }.encode_to_vec()),
    }
}

/// Lets `reply` answer one method.
pub(super) fn serving(
    name: &'static str,
    mut reply: impl FnMut(&GrpcCall) -> GrpcReply + Send + 'static,
) -> ScriptedGrpc {
    ScriptedGrpc::by(move |call| if method(call) == name { reply(call) } else { answer(call) })
}

/// Gives this reply to the first call of a method.
pub(super) fn failing_once(name: &'static str, reply: GrpcReply) -> ScriptedGrpc {
    let mut reply = Some(reply);
    serving(name, move |call| reply.take().unwrap_or_else(|| answer(call)))
}

/// A client that starts at the first server.
pub(super) fn client_of(servers: &[&ScriptedGrpc]) -> Client {
    let endpoints: Vec<_> = servers.iter().map(|server| server.endpoint()).collect();
    starting_at_first(&config(&endpoints).request_timeout(PATIENT), &endpoints[0])
}

/// Waits until the session is renewed or lost.
pub(super) fn is_renewed(session: &Session) -> bool {
    wait_until("a renewal or the loss", || session.time_left() > HOUR / 2 || session.check().is_err());
    session.check().is_ok()
}
