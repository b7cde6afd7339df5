//! Writes with receipts: each is applied once, and the call knows what happened.

use std::thread;

use etcd_test_harness::capi::kv::arguments::*;
use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Context, Kv, KvDelete, KvGet, KvPut, KvResponse, KvResult, Txn};
use etcd_test_support::relay::Fault;
use etcd_test_support::{Gate, Relay, wait_until};

use crate::kv::auth::{self, PASSWORD};
use crate::kv::store::*;

const RECEIPTS: &str = "m/etcd-receipt/";

/// A store with three keys around the receipts, and a client that has one receipt and reaches it through a relay.
struct Scene {
    client: Client,
    relay: Relay,
    store: Store,
}

impl Scene {
    fn new() -> Scene {
        let store = Store::with(&["a", "m/own", "z"]);
        let relay = Relay::to(store.server.endpoint());
        // The relay finds a request by its text.
        let client = Config::new(&[relay.endpoint()]).patient().receipts("m/").build();
        client.kv().commit(&Txn::new().if_value("a", ETCD_EQUAL, "").otherwise().delete("none")).expect("a receipt");
        Scene { client, relay, store }
    }

    /// Loses the response to the first copy of a write, after `meanwhile` has run.
    fn lose_response(&self, write: impl FnOnce(Kv<'_>) -> KvResult + Send, meanwhile: impl FnOnce()) -> KvResult {
        let before = self.store.oracle.revision();
        self.relay.break_next("etcd-receipt/", Fault::LoseResponses);
        thread::scope(|scope| {
            let writing = scope.spawn(|| write(self.client.kv()));
            wait_until("the first copy has run", || self.store.oracle.revision() > before);
            meanwhile();
            self.relay.cut();
            writing.join().expect("no panic")
        })
    }

    fn receipts(&self) -> Vec<String> {
        self.store.kv().get_with(RECEIPTS, &KvGet::prefix()).expect("a get").keys()
    }

    fn content(&self) -> String {
        let content = self.store.content();
        let is_own = |word: &&str| word.contains('=') && !word.starts_with(RECEIPTS);
        content.split(' ').filter(is_own).collect::<Vec<_>>().join(" ")
    }
}

/// The relay cannot read TLS.
fn skips() -> bool {
    etcd_test_support::transport::encrypted().is_some()
}

/// The same for stores whose keys were written at other revisions: those count from the first key's, or the write's.
fn relative(mut response: KvResponse, base: i64, before: i64) -> KvResponse {
    let shift = |revision: i64| if revision >= before { 1000 + revision - before } else { revision - base };
    response.revision = shift(response.revision);
    for kv in &mut response.kvs {
        (kv.create_revision, kv.mod_revision) = (shift(kv.create_revision), shift(kv.mod_revision));
    }
    KvResponse { parts: response.parts.into_iter().map(|part| relative(part, base, before)).collect(), ..response }
}

const PUT_PREV: KvPut =
    KvPut { prev_kv: true, lease: None, ttl_ms: None, ignore_value: false, ignore_lease: false, prev_revision: None };

fn delete_prev(options: KvDelete<'_>) -> KvDelete<'_> {
    KvDelete { prev_kv: true, ..options }
}

#[test]
fn a_lost_response_is_rebuilt_as_etcd_would_have_sent_it() {
    if skips() {
        return;
    }
    let writes: [fn(Kv<'_>) -> KvResult; 8] = [
        |kv| kv.put_with("a", "new", &PUT_PREV),
        |kv| kv.put_async("b", "new", &KvPut { prev_revision: Some(0), ..PUT_PREV }).finish_kv(),
        |kv| kv.delete_with("", &delete_prev(KvDelete::from_key())),
        |kv| kv.delete_with("m/", &KvDelete::prefix()),
        |kv| kv.commit(&Txn::new().delete_with("y", &KvDelete::from_key()).put_with("z", "new", &PUT_PREV)),
        |kv| {
            kv.commit(
                &Txn::new().if_value("a", ETCD_EQUAL, "old").get("a").put("a", "new").get("a").otherwise().get("z"),
            )
        },
        |kv| {
            kv.commit(&Txn::new().if_value("a", ETCD_LESS, "a").delete("a").otherwise().put_with("z", "new", &PUT_PREV))
        },
        |kv| {
            let nested = Txn::new().if_value("a", ETCD_EQUAL, "new").put("b", "no").otherwise().delete("z").get("z");
            kv.commit(
                &Txn::new()
                    .put("a", "new")
                    .txn(&nested)
                    .txn(&Txn::new().if_prefix("none", ETCD_KV_VERSION, ETCD_EQUAL, 0).get("a")),
            )
        },
    ];
    for (number, write) in writes.into_iter().enumerate() {
        let expected = {
            let store = Store::with(&["a", "m/own", "z"]);
            let before = store.oracle.put("none", "") + 1;
            store.kv().delete("none").expect("a delete");
            (relative(write(store.kv()).expect("a write"), store.base, before), store.content())
        };
        for is_lost in [false, true] {
            let scene = Scene::new();
            let before = scene.store.oracle.revision();
            let response = if is_lost { scene.lose_response(write, || ()) } else { write(scene.client.kv()) };
            let found = (relative(response.expect("a write"), scene.store.base, before), scene.content());
            assert_eq!(found, expected, "write {number}, lost: {is_lost}");
            assert_eq!((scene.store.oracle.revision(), scene.receipts().len()), (before + 1, 1), "write {number}");
        }
    }
}

#[test]
fn a_late_copy_changes_nothing_even_if_its_comparison_has_come_true() {
    if skips() {
        return;
    }
    let (scene, gate) = (Scene::new(), Gate::new());
    scene.relay.break_next("late", Fault::Delay(gate.clone()));
    let conflict = not_applied(scene.client.kv().put_with("a", "late", &if_revision(0)), ETCD_ERR_CONDITION);
    assert_eq!(conflict.kv.expect("the current state").value, b"old");
    scene.store.kv().delete("a").expect("a delete");
    let proposals = || scene.store.server.metric("etcd_server_proposals_applied_total");
    let before = proposals();
    gate.open();
    wait_until("the late copy has arrived", || proposals() > before);
    assert_eq!(scene.store.kv().get("a").expect("a get").count, 0);
}

#[test]
fn a_write_whose_history_is_gone_still_knows_its_outcome() {
    if skips() {
        return;
    }
    let scene = Scene::new();
    let lock = scene.store.client.lock(None, "job", "", 60_000).expect("a lock");
    let compact = || scene.store.kv().compact(scene.store.oracle.revision(), false).expect("a compaction");
    let outcome = |write: &(dyn Fn(Kv<'_>) -> KvResult + Sync)| {
        scene.lose_response(write, compact).map(drop).map_err(|failure| (failure.api_code, failure.outcome))
    };
    assert_eq!(outcome(&|kv| kv.put("a", "1")), Ok(()));
    assert_eq!(outcome(&|kv| kv.put_with("a", "2", &PUT_PREV)), Err((ETCD_API_COMPACTED, ETCD_APPLIED)));
    assert_eq!(outcome(&|kv| kv.put_with("a", "3", &if_revision(0))), Err((ETCD_API_COMPACTED, ETCD_NOT_APPLIED)));

    let fenced = Txn::new().if_value("a", ETCD_EQUAL, "").otherwise().delete("z").set_lock(&lock);
    assert_eq!(outcome(&|kv| kv.commit(&fenced)), Err((ETCD_API_COMPACTED, ETCD_APPLIED)));
    lock.release(None).expect("a release");
    not_applied(scene.lose_response(|kv| kv.commit(&fenced), compact), ETCD_ERR_LEASE_LOST);
    assert_eq!(scene.content(), "a=2 m/own=old");
}

#[test]
fn a_get_between_two_writes_of_its_range_cannot_be_rebuilt() {
    if skips() {
        return;
    }
    let txn = Txn::new().put("a", "1").get_with("a", &KvGet::until(b"c")).put("b", "2");
    let failure = Scene::new().lose_response(|kv| kv.commit(&txn), || ()).expect_err("no revision shows that");
    assert_eq!(failure.outcome, ETCD_APPLIED, "{failure:?}");
}

#[test]
fn a_receipt_that_is_gone_gives_a_maybe_only_beside_a_lost_response_and_a_compaction() {
    if skips() {
        return;
    }
    let scene = Scene::new();
    let revoke = || scene.store.oracle.leases().into_iter().for_each(|lease| scene.store.oracle.revoke(lease));
    let delete = || drop(scene.store.kv().delete_with(RECEIPTS, &KvDelete::prefix()).expect("a delete"));
    for take_away in [&revoke as &dyn Fn(), &delete] {
        take_away();
        let version = scene.client.kv().put_with("a", "1", &PUT_PREV).expect("a new receipt").kv().version;
        scene.lose_response(|kv| kv.put("a", "2"), take_away).expect("the history has the receipt");
        scene.client.kv().put("a", "3").expect("a new receipt");
        let erase = || {
            take_away();
            scene.store.kv().compact(scene.store.oracle.revision(), false).expect("a compaction");
        };
        let failure = scene.lose_response(|kv| kv.put("a", "4"), erase).expect_err("no receipt");
        assert_eq!(failure.outcome, ETCD_MAYBE_APPLIED);
        assert_names(&failure, &["receipt", "expired"]);
        assert_eq!(scene.store.kv().get("a").expect("a get").kv().version, version + 4);
    }
}

#[test]
fn the_next_write_blocks_the_late_copy_of_a_cancelled_one() {
    if skips() {
        return;
    }
    let (scene, context) = (Scene::new(), Context::new());
    let cancel = || context.cancel();
    let put = |_: Kv<'_>| scene.client.kv_with(Some(&context)).put("a", "1");
    let failure = scene.lose_response(put, cancel).expect_err("cancelled");
    assert_eq!((failure.status, failure.outcome), (ETCD_ERR_CANCELED, ETCD_MAYBE_APPLIED));
    assert_eq!(scene.client.kv().put_with("a", "2", &PUT_PREV).expect("a put").value(), "1");
    assert_eq!((scene.content().as_str(), scene.receipts().len()), ("a=2 m/own=old z=old", 1));
}

#[test]
fn receipts_lie_in_the_namespace_are_as_many_as_writes_in_flight_and_go_with_the_client() {
    let store = Store::empty();
    let client = config(&store.server).namespace("app/").receipts("r/").build();
    client.kv().commit(&Txn::new().get("a")).expect("a read");
    assert_eq!((store.oracle.revision(), store.oracle.leases().len()), (store.base, 0));
    thread::scope(|scope| {
        for _ in 0..4 {
            scope.spawn(|| (0..20).for_each(|_| drop(client.kv().put("a", "1").expect("a put"))));
        }
    });
    let receipts = store.kv().get_with("app/r/etcd-receipt/", &KvGet::prefix()).expect("a get").kvs;
    assert!((1..=4).contains(&receipts.len()) && receipts.iter().all(|receipt| receipt.lease != 0), "{receipts:?}");
    invalid(client.kv().delete_with("r/etcd-receipt/", &KvDelete::prefix()), "receipts");
    invalid(client.kv().put("r/etcd-receipt/mine", ""), "receipts");
    client.close(10_000).expect("closed");
    assert_eq!((store.content().as_str(), store.oracle.leases().len()), ("app/a=1", 0));
}

#[test]
fn large_branches_fit_and_a_transaction_without_room_for_a_receipt_is_refused() {
    let store = Store::empty();
    let client = config(&store.server).receipts("r/").build();
    assert_names(&refused(client.kv().commit(&puts(128)), ETCD_API_TOO_MANY_OPS), &["receipt"]);
    let deep = (0..17).fold(puts(1), |txn, _| Txn::new().txn(&txn));
    invalid(client.kv().commit(&deep), "16 levels");
    assert_eq!(store.kv().get("0").expect("a get").count, 0);

    assert_eq!(client.kv().commit(&puts(127)).expect("a commit").parts.len(), 127);
    let branch = |txn: Txn, value| (0..126).fold(txn, |txn, key| txn.put(key.to_string(), value));
    let both = branch(branch(Txn::new().if_value("0", ETCD_EQUAL, "new"), "then").otherwise(), "else");
    for (succeeded, value) in [(true, "then"), (false, "else")] {
        let response = client.kv().commit(&both).expect("a commit");
        assert_eq!((response.succeeded, response.parts.len()), (succeeded, 126));
        assert_eq!(store.kv().get("125").expect("a get").value(), value);
    }
    refused(client.kv().put_with("a", "1", &with_lease(7)), ETCD_API_LEASE_NOT_FOUND);
}

#[test]
fn a_receipt_opens_no_door_and_needs_only_its_prefix() {
    let (server, root) = auth::start();
    root.auth()
        .role_grant("app", &["/drop/*"], etcd_test_harness::capi::admin::roles::ETCD_WRITE)
        .expect("a permission");
    let bob = |prefix| config(&server).credentials("bob", PASSWORD).receipts(prefix).build();
    assert_names(
        &refused(bob("/public/").kv().put("/own/a", "1"), ETCD_API_PERMISSION_DENIED),
        &["receipts", "/public/"],
    );

    let bob = bob("/own/");
    let failing = || Txn::new().if_value("/own/a", ETCD_EQUAL, "never");
    let many = |txn: Txn| (0..100).fold(txn, |txn, key| txn.put(format!("/own/{key}"), ""));
    for result in [
        bob.kv().put("/other", "1"),
        bob.kv().put_with("/drop/a", "1", &PUT_PREV),
        bob.kv().commit(&failing().otherwise().put("/other", "1")),
        bob.kv().commit(&failing().put("/own/a", "1").otherwise().get("/other")),
        bob.kv().commit(&many(many(Txn::new().if_value("/other", ETCD_EQUAL, "")).otherwise())),
        bob.kv().commit(&many(many(failing()).put("/other", "1").otherwise())),
        bob.kv().commit(&many(many(failing()).otherwise()).delete("/other")),
    ] {
        refused(result, ETCD_API_PERMISSION_DENIED);
    }
    bob.kv().put("/drop/a", "1").expect("permitted");
    bob.kv().commit(&failing().otherwise().put("/own/a", "1").get("/public/a")).expect("permitted");
    bob.close(10_000).expect("closed");
    assert_eq!(root.kv().get_with("/", &KvGet::prefix()).expect("a get").keys(), ["/drop/a", "/own/a"]);
}

#[test]
fn in_a_full_store_a_put_knows_its_outcome_and_deletes_still_work() {
    let server = v3_only().extra_args(["--quota-backend-bytes=300000"]).start();
    let (old, new) = (config(&server).receipts("r/").build(), config(&server).receipts("r/").build());
    let mut results = (0..).map(|key| (key, old.kv().put(format!("{key:04}"), [0; 20_000])));
    let (stored, failure) = results.find(|(_, result)| result.is_err()).expect("an end");
    refused(failure, ETCD_API_NO_SPACE);
    assert_eq!(old.kv().get_with("0", &KvGet::prefix()).expect("a get").count, stored);
    refused(new.kv().put("a", "1"), ETCD_API_NO_SPACE);
    assert_eq!(old.kv().delete("0000").expect("a delete").count, 1);
    assert_eq!(new.kv().delete_with("0", &KvDelete::from_key()).expect("a delete").count, stored - 1);
    assert_eq!(new.kv().get_with("r/", &KvGet::prefix()).expect("a get").count, 1);
}
