//! What the harness hides: NULL arguments, special lengths, clones and the packed block.

// The packed block is read as C reads it.
#![allow(clippy::disallowed_methods)]

use std::ptr::{null, null_mut};

use etcd_test_harness::capi::kv::get_options::*;
use etcd_test_harness::capi::kv::response::*;
use etcd_test_harness::capi::kv::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, ETCD_PREFIX, ETCD_STRLEN, KvGet, Txn, kv_result};

use crate::kv::store::{Store, puts, with_lease};

/// The caller frees the response.
fn commit(client: &Client, txn: &Txn) -> *mut etcd_kv_response {
    let mut response = null_mut();
    // SAFETY: everything lives for the call.
    assert_eq!(unsafe { etcd_kv_commit(client.raw(), null(), txn.raw(), &mut response, null_mut()) }, ETCD_OK);
    response
}

#[test]
fn options_and_outputs_may_be_null() {
    let store = Store::with(&["b"]);
    let (client, a, b) = (store.client.raw(), c"a".as_ptr(), c"b".as_ptr());
    // SAFETY: the client and the texts are alive.
    unsafe {
        assert_eq!(etcd_kv_put(client, null(), a, ETCD_STRLEN, null(), 0, null(), null_mut(), null_mut()), ETCD_OK);
        assert_eq!(etcd_kv_get(client, null(), a, ETCD_STRLEN, null(), null_mut(), null_mut()), ETCD_OK);
        assert_eq!(etcd_kv_delete(client, null(), b, ETCD_STRLEN, null(), null_mut(), null_mut()), ETCD_OK);
        assert_eq!(etcd_kv_commit(client, null(), puts(1).raw(), null_mut(), null_mut()), ETCD_OK);
    }
    assert_eq!(store.content(), "0=new a=");
}

#[test]
fn the_length_of_a_range_end_decides_its_meaning() {
    let store = Store::with(&["a", "b", "bb", "c"]);
    let (client, zero) = (store.client.raw(), c"".as_ptr());
    for (end, len, count) in [(null(), ETCD_PREFIX, 2), (null(), 0, 1), (zero, 1, 3), (zero, ETCD_STRLEN, 1)] {
        // SAFETY: the client and the texts are alive; the options are freed at the end.
        unsafe {
            let options = etcd_kv_get_options_new();
            assert_eq!(etcd_kv_get_options_set_range_end(options, end, len), ETCD_OK);
            let result = kv_result(|out, error| etcd_kv_get(client, null(), c"b".as_ptr(), 1, options, out, error));
            assert_eq!(result.expect("a get").count, count, "length {len}");
            etcd_kv_get_options_free(options);
        }
    }
}

#[test]
fn the_clone_of_a_part_outlives_the_response_and_the_client() {
    let response = commit(&Store::with(&["a"]).client, &Txn::new().get("missing").get("a"));
    // SAFETY: the response is ours, and not used after its free.
    let clone = kv_result(|out, _| unsafe {
        *out = etcd_kv_response_clone(etcd_kv_response_part(response, 1));
        etcd_kv_response_free(response);
        ETCD_OK
    });
    assert_eq!(clone.expect("a clone").value(), "old");
}

#[test]
fn the_packed_block_has_all_numbers_and_then_all_keys_and_values() {
    let store = Store::with(&["n/a", "n/bb"]);
    let (base, lease) = (store.base, store.oracle.grant());
    let txn = Txn::new().put_with("bb", "\0", &with_lease(lease)).get_with("", &KvGet::prefix());
    let response = commit(&store.in_namespace("n/"), &txn);
    let numbers = [1, 3, 1, base + 1, base + 1, 0, 2, 1, 2, base + 2, base + 3, lease].map(i64::to_ne_bytes);
    let mut len = 0;
    // SAFETY: the response is ours, and the block is read before its free.
    unsafe {
        let block = etcd_kv_response_packed(etcd_kv_response_part(response, 1), &mut len);
        assert_eq!(std::slice::from_raw_parts(block.cast::<u8>(), len), [numbers.as_flattened(), b"aoldbb\0"].concat());
        etcd_kv_response_packed(etcd_kv_response_part(response, 0), &mut len);
        assert_eq!(len, 0);
        etcd_kv_response_free(response);
    }
}

#[test]
fn a_response_names_its_cluster_member_and_term_also_with_a_receipt() {
    let store = Store::empty();
    let header = &store.oracle.ask("/v3/maintenance/status", &serde_json::json!({}))["header"];
    let expected = ["cluster_id", "member_id", "raft_term"]
        .map(|name| header[name].as_str().expect(name).parse::<u64>().expect(name));
    let with_receipts = crate::kv::store::config(&store.server).receipts("r/").build();
    assert_eq!([store.kv(), with_receipts.kv()].map(|kv| kv.responder_of_put()), [expected; 2]);
}
