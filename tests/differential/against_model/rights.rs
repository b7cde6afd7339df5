//! What a user with narrow rights may do: alone, in both branches of a transaction, deep inside one, and with leases.

use etcd_test_simulation::etcd::messages::permission::Type;
use etcd_test_simulation::etcd::messages::request_op::Request;
use etcd_test_simulation::etcd::messages::*;

use crate::server::{Server, assert_alike};
use crate::tokens::{LEASE_WITH_KEY, enable_auth};
use crate::wire::Wire;

const TENANT: &str = "tenant";
const OWN_LEASE: i64 = 9;
/// The keys API nests so deep for an append.
const DEPTH: usize = 9;

const GRANTS: [(&str, &str, Type); 5] = [
    ("/a/", "/a0", Type::Readwrite),
    ("/a0", "/b", Type::Readwrite),
    ("/one", "", Type::Readwrite),
    ("/read/", "/read0", Type::Read),
    ("/write/", "/write0", Type::Write),
];
const RANGES: [(&str, &str); 9] = [
    ("/a", ""),
    ("/a/", ""),
    ("/a/", "/a0"),
    ("/a/x", "/b"),
    ("/a/x", "/c"),
    ("/one", ""),
    ("/one/", "/one0"),
    ("/read/x", ""),
    ("/write/x", ""),
];

#[test]
fn each_operation_at_each_place_of_a_transaction() {
    assert_alike(|server| {
        let wire = log_in_as_tenant(server);
        for operation in RANGES.into_iter().flat_map(|(key, end)| operations(key, end)) {
            let unused = TxnRequest { failure: branch(operation.clone()), ..Default::default() };
            let deep = (0..DEPTH).fold(running(operation.clone()), |inner, _| running(Request::RequestTxn(inner)));
            for txn in [running(operation), unused, deep] {
                wire.compare::<TxnResponse>("KV/Txn", &txn);
            }
        }
    });
}

#[test]
fn a_lease_with_a_key_of_another_user() {
    assert_alike(|server| {
        let wire = log_in_as_tenant(server);
        for id in [OWN_LEASE, LEASE_WITH_KEY] {
            wire.compare::<PutResponse>("KV/Put", &PutRequest { key: "/a/x".into(), lease: id, ..Default::default() });
            wire.compare::<LeaseKeepAliveResponse>("Lease/LeaseKeepAlive", &LeaseKeepAliveRequest { id });
            for keys in [false, true] {
                let request = LeaseTimeToLiveRequest { id, keys };
                let answer = wire.call::<LeaseTimeToLiveResponse>("Lease/LeaseTimeToLive", &request);
                server.note(request, answer.map(|answer| answer.keys));
            }
            wire.compare::<LeaseRevokeResponse>("Lease/LeaseRevoke", &LeaseRevokeRequest { id });
        }
    });
}

fn operations(key: &'static str, end: &'static str) -> Vec<Request> {
    let put = PutRequest { key: key.into(), ..Default::default() };
    let delete = DeleteRangeRequest { key: key.into(), range_end: end.into(), prev_kv: false };
    let compare = Compare { key: key.into(), range_end: end.into(), ..Default::default() };
    vec![
        Request::RequestPut(PutRequest { value: "1".into(), lease: OWN_LEASE, ..put.clone() }),
        Request::RequestPut(PutRequest { ignore_value: true, lease: LEASE_WITH_KEY, ..put.clone() }),
        Request::RequestPut(PutRequest { ignore_lease: true, prev_kv: true, ..put }),
        Request::RequestRange(RangeRequest { key: key.into(), range_end: end.into(), ..Default::default() }),
        Request::RequestTxn(TxnRequest { compare: vec![compare], ..Default::default() }),
        Request::RequestDeleteRange(DeleteRangeRequest { prev_kv: true, ..delete.clone() }),
        Request::RequestDeleteRange(delete),
    ]
}

fn running(operation: Request) -> TxnRequest {
    TxnRequest { success: branch(operation), ..Default::default() }
}

fn branch(operation: Request) -> Vec<RequestOp> {
    vec![RequestOp { request: Some(operation) }]
}

fn log_in_as_tenant<'a>(server: &'a Server<'a>) -> Wire<'a> {
    let (root, _) = enable_auth(server);
    root.call::<()>("Lease/LeaseGrant", &LeaseGrantRequest { ttl: 3600, id: OWN_LEASE }).expect("a lease");
    root.call::<()>("Auth/RoleAdd", &AuthRoleRequest { role: TENANT.into() }).expect("a role");
    for (key, end, kind) in GRANTS {
        let perm = Some(Permission { perm_type: kind.into(), key: key.into(), range_end: end.into() });
        let grant = AuthRoleGrantPermissionRequest { name: TENANT.into(), perm };
        root.call::<()>("Auth/RoleGrantPermission", &grant).expect("a permission");
    }
    let user = AuthUserPasswordRequest { name: TENANT.into(), password: TENANT.into(), options: None };
    root.call::<()>("Auth/UserAdd", &user).expect("a user");
    let role = AuthUserGrantRoleRequest { user: TENANT.into(), role: TENANT.into() };
    root.call::<()>("Auth/UserGrantRole", &role).expect("the user's role");
    let token = root.log_in(TENANT, TENANT).expect("a token");
    root.with_token(Some(&token))
}
