//! Servers of both protocols whose answers are large in every way that an answer can be: by a value, by the number of nodes, members,
//! names or permissions, and by the reason of a refusal.

use etcd_client::testing::messages::request_op::Request as Asked;
use etcd_client::testing::messages::response_op::Response as Told;
use etcd_client::testing::messages::watch_request::RequestUnion;
use etcd_client::testing::messages::*;
use etcd_test_support::{GrpcCall, GrpcReply, Reply, Request};
use prost::Message;

/// In bytes, so that a value is large in every form.
pub(crate) const VALUE: usize = 70_000;

/// Entries of a list, which is large by their number.
const MANY: usize = 2800;

/// A comparison with anything fails there.
pub(crate) const REFUSED: &str = "/refused";

/// With a line break here and there, which is escaped in JSON.
fn value() -> String {
    "some text\n".repeat(VALUE / 10)
}

pub(crate) fn of_v2(request: &Request) -> Reply {
    let value = value().replace('\n', "\\n");
    let repeated = |piece: &str| format!("[{}{piece}]", format!("{piece},").repeat(MANY - 1));
    let file = |key: &str| format!(r#"{{"key":"{key}","value":"{value}","modifiedIndex":7,"createdIndex":7}}"#);
    match request.path() {
        "/v2/keys/nodes" => {
            let nodes = repeated(r#"{"key":"/nodes/k","value":"v","modifiedIndex":7,"createdIndex":7}"#);
            Reply::etcd(200, 7, &format!(r#"{{"action":"get","node":{{"key":"/nodes","dir":true,"nodes":{nodes}}}}}"#))
        }
        "/v2/keys/refused" => {
            let cause = format!("[{value} != {value}]");
            Reply::etcd(
                412,
                7,
                &format!(r#"{{"errorCode":101,"message":"Compare failed","cause":"{cause}","index":7}}"#),
            )
        }
        "/v2/members" => {
            let member = r#"{"id":"1","name":"n","peerURLs":["http://h:1"],"clientURLs":["http://h:2"]}"#;
            match request.method.as_str() {
                "GET" => Reply::json(200, &format!(r#"{{"members":{}}}"#, repeated(member))),
                _ => Reply::json(201, member),
            }
        }
        "/v2/auth/users" => Reply::json(200, &format!(r#"{{"users":{}}}"#, repeated(r#"{"user":"u","roles":[]}"#))),
        "/v2/auth/users/u" => Reply::json(200, &format!(r#"{{"user":"u","roles":{}}}"#, repeated(r#""r""#))),
        "/v2/auth/roles" => Reply::json(200, &format!(r#"{{"roles":{}}}"#, repeated(r#"{"role":"r"}"#))),
        "/v2/auth/roles/r" => {
            let kv = format!(r#"{{"read":{0},"write":{0}}}"#, repeated(r#""/k""#));
            Reply::json(200, &format!(r#"{{"role":"r","permissions":{{"kv":{kv}}}}}"#))
        }
        "/v2/stats/self" => Reply::json(200, &repeated(&format!("\"{}\"", "statistics ".repeat(10)))),
        path => {
            let key = path.strip_prefix("/v2/keys").unwrap_or("/");
            if request.target.contains("wait=true") {
                let event = file(key).replace("\"modifiedIndex\":7", "\"modifiedIndex\":8");
                return Reply::etcd(200, 7, &format!(r#"{{"action":"set","node":{event},"prevNode":{}}}"#, file(key)));
            }
            let (node, previous) = (file(key), file(key));
            Reply::etcd(200, 7, &format!(r#"{{"action":"set","node":{node},"prevNode":{previous}}}"#))
        }
    }
}

pub(crate) fn of_v3(call: &GrpcCall) -> GrpcReply {
    GrpcReply::message(&match call.method.rsplit('/').next().expect("a method") {
        "Range" => range(&decode(call)).encode_to_vec(),
        "Txn" => transaction(&decode(call)).encode_to_vec(),
        "Watch" => return watched(call),
        "MemberAdd" => MemberAddResponse { member: Some(member()), members: members(), header: None }.encode_to_vec(),
        "MemberList" => MemberListResponse { members: members(), header: None }.encode_to_vec(),
        "UserList" | "UserGet" | "RoleList" => {
            AuthNamesResponse { names: (0..MANY).map(|number| format!("r{number}")).collect(), header: None }
                .encode_to_vec()
        }
        "RoleGet" => {
            let permission = |number| Permission { key: format!("/k{number}").into(), ..Permission::default() };
            AuthRoleGetResponse { perm: (0..MANY).map(permission).collect(), header: None }.encode_to_vec()
        }
        "Status" => StatusResponse { version: value(), storage_version: value(), leader: 1, ..Default::default() }
            .encode_to_vec(),
        _ => Vec::new(),
    })
}

fn decode<M: Message + Default>(call: &GrpcCall) -> M {
    M::decode(call.message()).expect("a message of etcd")
}

fn header() -> Option<ResponseHeader> {
    Some(ResponseHeader { revision: 30, ..ResponseHeader::default() })
}

fn member() -> Member {
    Member { id: 1, name: "n".into(), client_urls: vec!["http://h:2".into()], ..Member::default() }
}

fn members() -> Vec<Member> {
    vec![member(); MANY]
}

fn file(key: &[u8]) -> KeyValue {
    let (key, value) = (key.to_vec().into(), value().into());
    KeyValue { key, value, create_revision: 7, mod_revision: 7, ..KeyValue::default() }
}

/// `/nodes` is a directory with many files, and everything else a file.
fn range(request: &RangeRequest) -> RangeResponse {
    let is_directory = request.key.ends_with(b"/");
    let kvs = match &request.key[..] {
        b"/nodes/" => (0..MANY).map(|number| KeyValue { value: "v".into(), ..named(number) }).collect(),
        b"/nodes" => Vec::new(),
        _ if is_directory || request.key.starts_with(b"\0") => Vec::new(),
        key => vec![file(key)],
    };
    RangeResponse { header: header(), kvs, ..RangeResponse::default() }
}

fn named(number: usize) -> KeyValue {
    KeyValue { key: format!("/nodes/k{number:05}").into(), ..KeyValue::default() }
}

fn transaction(request: &TxnRequest) -> TxnResponse {
    let told = |operation: &RequestOp| match operation.request.as_ref().expect("a request") {
        Asked::RequestRange(request) => Told::ResponseRange(range(request)),
        Asked::RequestPut(put) => Told::ResponsePut(PutResponse { prev_kv: Some(file(&put.key)), header: None }),
        Asked::RequestDeleteRange(request) => {
            Told::ResponseDeleteRange(DeleteRangeResponse { prev_kvs: vec![file(&request.key)], ..Default::default() })
        }
        Asked::RequestTxn(request) => Told::ResponseTxn(transaction(request)),
    };
    let succeeded = !request.compare.iter().any(|compare| compare.key == REFUSED);
    let operations = if succeeded { &request.success } else { &request.failure };
    let responses = operations.iter().map(|operation| ResponseOp { response: Some(told(operation)) }).collect();
    TxnResponse { header: header(), succeeded, responses }
}

/// Brings one large event to each watch but that which asks for nothing.
fn watched(call: &GrpcCall) -> GrpcReply {
    let Some(RequestUnion::CreateRequest(create)) = decode::<WatchRequest>(call).request_union else {
        return GrpcReply::silence();
    };
    let watch_id = i64::try_from(call.earlier).expect("few");
    let head = if call.earlier == 0 { GrpcReply::head() } else { GrpcReply::default() };
    let answer = |created, events| WatchResponse { header: header(), watch_id, created, events, ..Default::default() };
    let begun = head.data(&answer(true, Vec::new()).encode_to_vec());
    if create.key.starts_with(b"\0") {
        return begun;
    }
    let kv = KeyValue { mod_revision: 31, version: 2, ..file(&create.key) };
    let event = Event { prev_kv: Some(file(&create.key)), kv: Some(kv), ..Event::default() };
    begun.data(&answer(false, vec![event]).encode_to_vec())
}
