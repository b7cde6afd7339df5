//! The one type of response that all calls of the v3 API have in C.

use std::ptr::{null, null_mut};
use std::thread;

use etcd_client::capi::kv::etcd_kv_commit;
use etcd_client::capi::kv::response::*;
use etcd_client::capi::status::*;

use crate::fixture::{Etcd, config, fails};
use crate::harness::{Failure, KvGet, KvPut, Txn};
use crate::raw::Owned;

#[test]
fn the_packed_block_has_all_numbers_and_then_all_keys_and_values() {
    let etcd = Etcd::empty();
    let (first, second, lease) = (etcd.oracle.put("n/a", "old"), etcd.oracle.put("n/bb", "old"), etcd.oracle.grant());
    let client = config(etcd.server.endpoint()).namespace("n/").build();
    let leased = KvPut { lease: Some(lease), ..KvPut::default() };
    let txn = Txn::new().put_with("bb", "\0", &leased).get_with("", &KvGet::prefix());
    let mut response = null_mut();
    // SAFETY: everything lives for the call.
    assert_eq!(unsafe { etcd_kv_commit(client.raw(), null(), txn.raw(), &mut response, null_mut()) }, ETCD_OK);
    let response = Owned::new(response, etcd_kv_response_free);

    let numbers = [1, 3, 1, first, first, 0, 2, 1, 2, second, second + 1, lease].map(i64::to_ne_bytes);
    let mut len = 0;
    // SAFETY: the response is alive, and the library says how many bytes there are.
    unsafe {
        let block = etcd_kv_response_packed(etcd_kv_response_part(response.get(), 1), &mut len);
        assert_eq!(std::slice::from_raw_parts(block.cast::<u8>(), len), [numbers.as_flattened(), b"aoldbb\0"].concat());
        etcd_kv_response_packed(etcd_kv_response_part(response.get(), 0), &mut len);
    }
    assert_eq!(len, 0);
}

#[test]
fn only_a_transaction_has_parts_and_all_else_has_succeeded() {
    let etcd = Etcd::empty();
    let (kv, lock) = (etcd.client.kv(), etcd.hold("holder"));
    let committed = kv.commit(&Txn::new().put("t", "v").get("t")).expect("a commit");
    assert_eq!((committed.kvs.len(), committed.parts.len()), (0, 2));

    // The swap and the fenced put are transactions only on the wire.
    let plain = [
        kv.get("missing"),
        kv.delete("missing"),
        kv.put("k", "v"),
        kv.put_with("new", "v", &KvPut { prev_revision: Some(0), ..KvPut::default() }),
        kv.put_fenced("k", "v", &KvPut::default(), &lock),
    ];
    let plain = plain.map(|result| result.expect("a response"));
    assert!(plain.iter().all(|response| response.count == 0), "{plain:?}");
    for response in plain.iter().chain(&committed.parts) {
        assert!(response.succeeded && response.parts.is_empty(), "{response:?}");
    }
}

#[test]
fn the_revisions_of_combined_updates_rise_with_their_values() {
    let etcd = Etcd::empty();
    let client = config(etcd.server.endpoint()).set("combine_updates", "true").build();
    let add = |_| {
        let mut seen = 0;
        let updated = client.kv().update("n", |value| {
            seen = value.and_then(|value| value.parse().ok()).unwrap_or(0);
            Some((seen + 1).to_string())
        });
        (updated.expect("an update").revision, seen)
    };
    let mut updates: Vec<_> = thread::scope(|scope| {
        let threads: Vec<_> = (0..20).map(|_| scope.spawn(|| (0..10).map(add).collect::<Vec<_>>())).collect();
        threads.into_iter().flat_map(|thread| thread.join().expect("no panic")).collect()
    });
    updates.sort_unstable();
    assert!(updates.iter().map(|(_, seen)| *seen).eq(0..200), "{updates:?}");
    assert_eq!(updates[199].0, etcd.oracle.revision());
    assert!(client.kv().get("n").expect("a get").kv().version < 200, "no commit was shared");
}

#[test]
fn an_update_that_deletes_or_does_nothing_returns_the_revision_of_the_store() {
    let etcd = Etcd::empty();
    let written = etcd.oracle.put("k", "old");
    let revisions = [(); 2].map(|()| etcd.client.kv().update("k", |_| None).expect("an update").revision);
    assert_eq!(revisions, [written + 1; 2]);
}

#[test]
fn a_transact_returns_the_revision_of_its_commit_or_the_status_of_its_function() {
    let etcd = Etcd::empty();
    let put_and_return = |value: &str, result: Result<(), Failure>| {
        etcd.client.kv().transact(|stm| {
            stm.put("k", value);
            result.clone()
        })
    };
    let committed = put_and_return("kept", Ok(())).expect("a commit");
    fails(put_and_return("given up", Err(Failure { status: ETCD_ERR_LOCKED, ..Failure::default() })), ETCD_ERR_LOCKED);
    let stored = etcd.client.kv().get("k").expect("a get");
    assert_eq!((stored.value(), stored.kv().mod_revision), ("kept", committed.revision));
}
