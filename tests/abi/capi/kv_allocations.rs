//! The native key-value calls without memory: each reports it, and the process lives.

use std::ptr::{null, null_mut};

use etcd_client::capi::client::config::ETCD_PROTOCOL_AUTO;
use etcd_client::capi::kv::get_options::*;
use etcd_client::capi::kv::response::*;
use etcd_client::capi::kv::write_options::*;
use etcd_client::capi::kv::*;
use etcd_client::capi::status::*;
use etcd_test_support::ScriptedGrpc;

use crate::harness::{Client, Txn};
use crate::large_allocations::{Call, Error, Given, each_large_allocation_fails_once, given};
use crate::large_answers::{REFUSED, of_v3};
use crate::little_memory::in_a_process_beside;
use crate::raw::Owned;
use crate::refusing_allocator::refusing_all;

const CALLS: &[Call] = &[
    Call { name: "get many keys", status: ETCD_OK, run: |given, error| get(given, b"/nodes/", b"", error) },
    Call {
        name: "get with large keys",
        status: ETCD_OK,
        run: |given, error| get(given, &given.value, &given.value, error),
    },
    Call { name: "compare and swap", status: ETCD_OK, run: |given, error| swap(given, "/value", error) },
    Call { name: "compare in vain", status: ETCD_ERR_CONDITION, run: |given, error| swap(given, REFUSED, error) },
    Call { name: "commit", status: ETCD_OK, run: commit },
];

fn pack_and_free(call: impl FnOnce(*mut *mut etcd_kv_response) -> i32) -> i32 {
    let mut response = null_mut();
    let status = call(&mut response);
    // SAFETY: the response is ours, or NULL.
    unsafe {
        etcd_kv_response_packed(response, null_mut());
        etcd_kv_response_free(response);
    }
    status
}

fn get(given: &Given, prefix: &[u8], after: &[u8], error: Error) -> i32 {
    let options = Owned::new(etcd_kv_get_options_new(), etcd_kv_get_options_free);
    // SAFETY: everything lives for the calls.
    pack_and_free(|response| unsafe {
        etcd_kv_get_options_set_prefix(options.get(), 1);
        etcd_kv_get_options_set_after_key(options.get(), after.as_ptr().cast(), after.len());
        etcd_kv_get(given.client.get(), null(), prefix.as_ptr().cast(), prefix.len(), options.get(), response, error)
    })
}

fn swap(given: &Given, key: &str, error: Error) -> i32 {
    let options = Owned::new(etcd_kv_put_options_new(), etcd_kv_put_options_free);
    let (client, value, len) = (given.client.get(), given.value.as_ptr().cast(), given.value.len());
    // SAFETY: everything lives for the calls.
    pack_and_free(|response| unsafe {
        etcd_kv_put_options_set_prev_revision(options.get(), 7);
        etcd_kv_put(client, null(), key.as_ptr().cast(), key.len(), value, len, options.get(), response, error)
    })
}

fn commit(given: &Given, error: Error) -> i32 {
    let nested = (0..1000).fold(Txn::new().put("/value", &given.value), |txn, _| txn.get("/nodes"));
    let txn = Txn::new().txn(&nested);
    // SAFETY: everything lives for the call.
    pack_and_free(|response| unsafe { etcd_kv_commit(given.client.get(), null(), txn.raw(), response, error) })
}

#[test]
fn a_call_lives_without_any_of_its_large_allocations() {
    let server = || {
        let server = ScriptedGrpc::by(of_v3);
        let endpoint = server.endpoint();
        (server, endpoint)
    };
    in_a_process_beside(server, "kv_allocations::a_call_lives_without_any_of_its_large_allocations", |endpoint| {
        let given = given(endpoint, ETCD_PROTOCOL_AUTO);
        CALLS.iter().for_each(|call| each_large_allocation_fails_once(&given, call));
    });
}

#[test]
fn options_and_transactions_that_could_not_be_allocated_fail_every_call() {
    let server = ScriptedGrpc::by(of_v3);
    let client = Client::of(&server.endpoint());
    let (options, txn) = refusing_all(|| (etcd_kv_delete_options_new(), Txn::new().delete("k")));
    // SAFETY: everything lives for the calls.
    unsafe {
        assert_eq!(etcd_kv_delete_options_set_prev_revision(options, 7), ETCD_ERR_NO_MEMORY);
        let status = etcd_kv_delete(client.raw(), null(), c"k".as_ptr(), 1, options, null_mut(), null_mut());
        assert_eq!(status, ETCD_ERR_NO_MEMORY);
        etcd_kv_delete_options_free(options);
    }
    assert_eq!(client.kv().commit(&txn).expect_err("no memory").status, ETCD_ERR_NO_MEMORY);
    assert_eq!(server.connections(), 0);
}
