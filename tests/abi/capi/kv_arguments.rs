//! The arguments of the v3 API that only C can give: special lengths, NULL outputs, negative numbers and unknown constants.

use std::ptr::{null, null_mut};

use etcd_client::capi::border::future::etcd_future_take;
use etcd_client::capi::kv::arguments::*;
use etcd_client::capi::kv::get_options::*;
use etcd_client::capi::kv::scan::etcd_kv_scan_next;
use etcd_client::capi::kv::{etcd_kv_commit, etcd_kv_delete, etcd_kv_get, etcd_kv_put};
use etcd_client::capi::status::*;
use etcd_test_support::{GrpcReply, ScriptedGrpc};

use crate::fixture::{Etcd, NAME, TTL_MS, invalid};
use crate::harness::{Client, ETCD_PREFIX, ETCD_STRLEN, KvDelete, KvGet, KvPut, KvWatch, Txn, kv_result};
use crate::raw::Owned;

fn with_keys(keys: &[&str]) -> Etcd {
    let etcd = Etcd::empty();
    for key in keys {
        etcd.oracle.put(key, key);
    }
    etcd
}

fn assert_sends_nothing(calls: impl FnOnce(&Client)) {
    let server = ScriptedGrpc::always(GrpcReply::silence());
    calls(&Client::of(&server.endpoint()));
    assert_eq!(server.connections(), 0);
}

#[test]
fn the_length_of_a_range_end_decides_its_meaning() {
    let etcd = with_keys(&["a", "b", "bb", "c"]);
    let (client, zero) = (etcd.client.raw(), c"".as_ptr());
    for (end, len, count) in [(null(), ETCD_PREFIX, 2), (null(), 0, 1), (zero, 1, 3), (zero, ETCD_STRLEN, 1)] {
        let options = Owned::new(etcd_kv_get_options_new(), etcd_kv_get_options_free);
        // SAFETY: the client, the options and the texts are alive.
        let result = kv_result(|out, error| unsafe {
            assert_eq!(etcd_kv_get_options_set_range_end(options.get(), end, len), ETCD_OK);
            etcd_kv_get(client, null(), c"b".as_ptr(), 1, options.get(), out, error)
        });
        assert_eq!(result.expect("a get").count, count, "length {len}");
    }
}

#[test]
fn a_write_without_outputs_takes_effect() {
    let etcd = with_keys(&["b"]);
    let (client, a, b) = (etcd.client.raw(), c"a".as_ptr(), c"b".as_ptr());
    let txn = Txn::new().put("c", "committed");
    // SAFETY: the client, the transaction and the texts are alive.
    unsafe {
        assert_eq!(etcd_kv_put(client, null(), a, ETCD_STRLEN, null(), 0, null(), null_mut(), null_mut()), ETCD_OK);
        assert_eq!(etcd_kv_delete(client, null(), b, ETCD_STRLEN, null(), null_mut(), null_mut()), ETCD_OK);
        assert_eq!(etcd_kv_commit(client, null(), txn.raw(), null_mut(), null_mut()), ETCD_OK);
    }
    assert_eq!(etcd.values(), ["", "committed"]);
}

#[test]
fn a_scan_without_an_output_skips_a_page() {
    let etcd = with_keys(&["a", "b", "c"]);
    let scan = etcd.client.kv().scan("", &KvGet::prefix(), 1).expect("a scan");
    let future = scan.next_async(None);
    // SAFETY: the future and the scan are alive, and the outputs may be NULL.
    unsafe {
        assert_eq!(etcd_future_take(future.completed().raw(), null_mut()), ETCD_OK);
        assert_eq!(etcd_kv_scan_next(scan.raw(), null(), null_mut(), null_mut()), ETCD_OK);
    }
    assert_eq!(scan.page().keys(), ["c"]);
}

#[test]
fn a_call_names_the_setter_that_failed() {
    assert_sends_nothing(|client| {
        let kv = client.kv();
        for (name, options) in [
            ("etcd_kv_get_options_set_limit", KvGet { limit: -1, ..KvGet::prefix() }),
            ("etcd_kv_get_options_set_revision", KvGet { revision: -1, ..KvGet::prefix() }),
            ("etcd_kv_get_options_set_sort", KvGet { sort: Some((ETCD_KV_LEASE, false)), ..KvGet::prefix() }),
            ("etcd_kv_get_options_set_mod_revisions", KvGet { mod_revisions: (0, -1), ..KvGet::prefix() }),
        ] {
            invalid(kv.get_with("k", &options), name);
            invalid(kv.commit(&Txn::new().get_with("k", &options)), name);
            invalid(kv.scan("k", &options, 0), name);
        }
        for (name, options) in [
            ("etcd_kv_put_options_set_lease", KvPut { lease: Some(0), ..KvPut::default() }),
            ("etcd_kv_put_options_set_ttl_ms", KvPut { ttl_ms: Some(-1), ..KvPut::default() }),
            ("etcd_kv_put_options_set_prev_revision", KvPut { prev_revision: Some(-1), ..KvPut::default() }),
        ] {
            invalid(kv.put_with("k", "v", &options), name);
        }
        let negative = KvDelete { prev_revision: Some(-1), ..KvDelete::default() };
        invalid(kv.delete_with("k", &negative), "etcd_kv_delete_options_set_prev_revision");
        invalid(kv.watch("k", &KvWatch { idle_timeout_ms: Some(-1), ..KvWatch::default() }), "set_idle_timeout_ms");
    });
}

#[test]
fn a_commit_names_the_builder_call_that_got_an_unfit_constant() {
    assert_sends_nothing(|client| {
        for (name, txn) in [
            ("etcd_kv_txn_if failed", Txn::new().if_field("k", ETCD_KV_KEY, ETCD_EQUAL, 0)),
            ("etcd_kv_txn_if failed", Txn::new().if_field("k", ETCD_KV_VALUE, ETCD_EQUAL, 0)),
            ("etcd_kv_txn_if_value", Txn::new().if_value("k", 4, "")),
            ("etcd_kv_txn_if_range", Txn::new().if_prefix("k", ETCD_KV_VERSION, 4, 0)),
            ("etcd_kv_txn_if_range", Txn::new().if_prefix("k", 6, ETCD_EQUAL, 0)),
        ] {
            assert_eq!(txn.status(), ETCD_ERR_INVALID_ARGUMENT, "{name}");
            // The later failure must not replace the first one.
            invalid(client.kv().commit(&txn.put("", "v")), name);
        }
    });
}

#[test]
fn negative_numbers_and_unknown_flags_are_refused_by_name() {
    assert_sends_nothing(|client| {
        invalid(client.session(None, -1), "ttl_ms");
        invalid(client.register("k", "v", -1), "ttl_ms");
        invalid(client.lock_with(None, NAME, -1, 0), "ttl_ms");
        invalid(client.lock_with(None, NAME, TTL_MS, 4), "flags");
        invalid(client.keep_key_alive("/k", "v", -1), "ttl_ms");
        invalid(client.kv().scan("k", &KvGet::prefix(), -1), "page_len");
    });
}
