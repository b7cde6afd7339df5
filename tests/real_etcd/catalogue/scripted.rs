//! A scripted server in the place of the fake transports of Go's tests.

use etcd_client::keys::Response;
use etcd_client::{Client, Error};
use etcd_test_clients::{client_over_v2, config_over_v2};
use etcd_test_support::{Reply, Request, ScriptedServer};

pub(crate) type Answer = Result<Response, Error>;

/// An answer that every keys call accepts.
pub(crate) fn accepted() -> Reply {
    Reply::etcd(200, 7, r#"{"action":"get","node":{"key":"/foo","value":"bar","modifiedIndex":7,"createdIndex":7}}"#)
}

/// An answer of etcd's, with no header but the index.
pub(crate) fn indexed(http_status: u16, index: &str, body: &str) -> Reply {
    Reply::json(http_status, body).header("X-Etcd-Index", index)
}

/// What a call makes of an answer.
pub(crate) fn of_answer<T>(reply: Reply, call: impl FnOnce(&Client) -> T) -> T {
    let server = ScriptedServer::always(reply);
    call(&client_over_v2(&server.endpoint()))
}

/// The one request that a call sends to a server below `prefix`, without the question for the version before a first refresh.
pub(crate) fn sent_below(prefix: &str, call: impl FnOnce(&Client) -> Answer) -> Request {
    let server = ScriptedServer::always(accepted());
    let client = Client::new(config_over_v2(&[server.endpoint()]).set("keys_prefix", prefix)).expect("a client");
    call(&client).expect("accepted");
    let requests: Vec<_> = server.requests().into_iter().filter(|request| request.target != "/version").collect();
    <[Request; 1]>::try_from(requests).expect("one request")[0].clone()
}

/// The one request that a call sends.
pub(crate) fn sent(call: impl FnOnce(&Client) -> Answer) -> Request {
    sent_below("/v2/keys", call)
}

/// Method, target, Content-Type and body.
pub(crate) fn parts(request: &Request) -> (&str, &str, Option<&str>, &str) {
    (&request.method, &request.target, request.header("content-type"), request.text())
}
