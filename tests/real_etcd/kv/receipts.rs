//! Writes with receipts: each is applied once, and the call knows what happened.

use std::thread;
use std::time::Duration;

use etcd_client::admin::Permission;
use etcd_client::kv::{Compare, DeleteOptions, GetOptions, Kv, OpResponse, PutOptions, Relation, Txn};
use etcd_client::{ApiCode, Client, Context, ErrorKind, Outcome, Result};
use etcd_test_clients::{KeysText, ValueText};
use etcd_test_support::oracle::Stored;
use etcd_test_support::relay::Fault;
use etcd_test_support::{Gate, Relay, wait_until};

use crate::kv::auth::{self, PASSWORD};
use crate::kv::comparable::describe;
use crate::kv::store::{
    Store, assert_names, config, config_at, if_revision, invalid, not_applied, puts, refused, v3_only, with_lease,
};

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
        let client = Client::new(config_at(relay.endpoint()).set("receipts", "m/")).expect("a client");
        client.kv().commit(&if_a(Relation::Equal, "").otherwise().delete("none")).wait().expect("a receipt");
        Scene { client, relay, store }
    }

    /// Loses the response to the first copy of a write, after `meanwhile` has run.
    fn lose_response<T: Send>(&self, write: impl FnOnce(Kv<'_>) -> T + Send, meanwhile: impl FnOnce()) -> T {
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
        self.store.kv().get_with(RECEIPTS, &GetOptions::new().prefix(true)).wait().expect("a get").kvs.keys_text()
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
fn relative(response: &OpResponse, base: i64, before: i64) -> String {
    let shift = |revision: i64| if revision >= before { 1000 + revision - before } else { revision - base };
    let change =
        |kv: Stored| Stored { create_revision: shift(kv.create_revision), mod_revision: shift(kv.mod_revision), ..kv };
    describe(response, &shift, &change)
}

fn put_prev() -> PutOptions {
    PutOptions::new().prev_kv(true)
}

fn if_a(relation: Relation, value: &str) -> Txn {
    Txn::new().when(Compare::value("a", relation, value))
}

#[test]
fn a_lost_response_is_rebuilt_as_etcd_would_have_sent_it() {
    if skips() {
        return;
    }
    let writes: [fn(Kv<'_>) -> Result<OpResponse>; 8] = [
        |kv| kv.put_with("a", "new", &put_prev()).wait().map(OpResponse::Put),
        |kv| kv.put_with("b", "new", &put_prev().prev_revision(0)).start().wait().map(OpResponse::Put),
        |kv| kv.delete_with("", &DeleteOptions::new().from_key(true).prev_kv(true)).wait().map(OpResponse::Delete),
        |kv| kv.delete_with("m/", &DeleteOptions::new().prefix(true)).wait().map(OpResponse::Delete),
        |kv| {
            let txn =
                Txn::new().delete_with("y", &DeleteOptions::new().from_key(true)).put_with("z", "new", &put_prev());
            kv.commit(&txn).wait().map(OpResponse::Txn)
        },
        |kv| {
            let txn = if_a(Relation::Equal, "old").get("a").put("a", "new").get("a").otherwise().get("z");
            kv.commit(&txn).wait().map(OpResponse::Txn)
        },
        |kv| {
            let txn = if_a(Relation::Less, "a").delete("a").otherwise().put_with("z", "new", &put_prev());
            kv.commit(&txn).wait().map(OpResponse::Txn)
        },
        |kv| {
            let first = if_a(Relation::Equal, "new").put("b", "no").otherwise().delete("z").get("z");
            let second = Txn::new().when(Compare::version("none", Relation::Equal, 0).prefix()).get("a");
            kv.commit(&Txn::new().put("a", "new").nested(&first).nested(&second)).wait().map(OpResponse::Txn)
        },
    ];
    for (number, write) in writes.into_iter().enumerate() {
        let expected = {
            let store = Store::with(&["a", "m/own", "z"]);
            let before = store.oracle.put("none", "") + 1;
            store.kv().delete("none").wait().expect("a delete");
            (relative(&write(store.kv()).expect("a write"), store.base, before), store.content())
        };
        for is_lost in [false, true] {
            let scene = Scene::new();
            let before = scene.store.oracle.revision();
            let response = if is_lost { scene.lose_response(write, || ()) } else { write(scene.client.kv()) };
            let found = (relative(&response.expect("a write"), scene.store.base, before), scene.content());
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
    let conflict = not_applied(scene.client.kv().put_with("a", "late", &if_revision(0)).wait(), ErrorKind::Condition);
    assert_eq!(conflict.kv().expect("the current state").value(), b"old");
    scene.store.kv().delete("a").wait().expect("a delete");
    let proposals = || scene.store.server.metric("etcd_server_proposals_applied_total");
    let before = proposals();
    gate.open();
    wait_until("the late copy has arrived", || proposals() > before);
    assert_eq!(scene.store.kv().get("a").wait().expect("a get").count, 0);
}

#[test]
fn a_write_whose_history_is_gone_still_knows_its_outcome() {
    if skips() {
        return;
    }
    let scene = Scene::new();
    let lock = scene.store.client.lock("job").wait().expect("a lock");
    let compact = || _ = scene.store.kv().compact(scene.store.oracle.revision()).wait().expect("a compaction");
    let outcome = |write: &(dyn Fn(Kv<'_>) -> Result<()> + Sync)| {
        scene.lose_response(write, compact).map_err(|failure| (failure.api_code(), failure.outcome()))
    };
    let compacted = |outcome| Err((Some(ApiCode::COMPACTED), outcome));
    assert_eq!(outcome(&|kv| kv.put("a", "1").wait().map(drop)), Ok(()));
    assert_eq!(outcome(&|kv| kv.put_with("a", "2", &put_prev()).wait().map(drop)), compacted(Outcome::Applied));
    assert_eq!(outcome(&|kv| kv.put_with("a", "3", &if_revision(0)).wait().map(drop)), compacted(Outcome::NotApplied));

    let fenced = if_a(Relation::Equal, "").otherwise().delete("z").lock(&lock);
    assert_eq!(outcome(&|kv| kv.commit(&fenced).wait().map(drop)), compacted(Outcome::Applied));
    lock.release().wait().expect("a release");
    not_applied(scene.lose_response(|kv| kv.commit(&fenced).wait(), compact), ErrorKind::LeaseLost);
    assert_eq!(scene.content(), "a=2 m/own=old");
}

#[test]
fn a_get_between_two_writes_of_its_range_cannot_be_rebuilt() {
    if skips() {
        return;
    }
    let txn = Txn::new().put("a", "1").get_with("a", &GetOptions::new().range_end(b"c")).put("b", "2");
    let failure = Scene::new().lose_response(|kv| kv.commit(&txn).wait(), || ()).expect_err("no revision shows that");
    assert_eq!(failure.outcome(), Outcome::Applied, "{failure:?}");
}

#[test]
fn a_receipt_that_is_gone_gives_a_maybe_only_beside_a_lost_response_and_a_compaction() {
    if skips() {
        return;
    }
    let scene = Scene::new();
    let revoke = || scene.store.oracle.leases().into_iter().for_each(|lease| scene.store.oracle.revoke(lease));
    let delete =
        || drop(scene.store.kv().delete_with(RECEIPTS, &DeleteOptions::new().prefix(true)).wait().expect("a delete"));
    for take_away in [&revoke as &dyn Fn(), &delete] {
        take_away();
        let put = scene.client.kv().put_with("a", "1", &put_prev()).wait().expect("a new receipt");
        let version = put.prev_kv.expect("the previous value").version();
        scene.lose_response(|kv| kv.put("a", "2").wait(), take_away).expect("the history has the receipt");
        scene.client.kv().put("a", "3").wait().expect("a new receipt");
        let erase = || {
            take_away();
            scene.store.kv().compact(scene.store.oracle.revision()).wait().expect("a compaction");
        };
        let failure = scene.lose_response(|kv| kv.put("a", "4").wait(), erase).expect_err("no receipt");
        assert_eq!(failure.outcome(), Outcome::MaybeApplied);
        assert_names(&failure, &["receipt", "expired"]);
        assert_eq!(scene.store.kv().get("a").wait().expect("a get").kvs[0].version(), version + 4);
    }
}

#[test]
fn the_next_write_blocks_the_late_copy_of_a_cancelled_one() {
    if skips() {
        return;
    }
    let (scene, context) = (Scene::new(), Context::new());
    let cancel = || context.cancel();
    let put = |_: Kv<'_>| scene.client.kv().put("a", "1").context(&context).wait();
    let failure = scene.lose_response(put, cancel).expect_err("cancelled");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Canceled, Outcome::MaybeApplied));
    let next = scene.client.kv().put_with("a", "2", &put_prev()).wait().expect("a put");
    assert_eq!(next.prev_kv.expect("the previous value").value_text(), "1");
    assert_eq!((scene.content().as_str(), scene.receipts().len()), ("a=2 m/own=old z=old", 1));
}

#[test]
fn receipts_lie_in_the_namespace_are_as_many_as_writes_in_flight_and_go_with_the_client() {
    let store = Store::empty();
    let client = Client::new(config(&store.server).namespace("app/").set("receipts", "r/")).expect("a client");
    client.kv().commit(&Txn::new().get("a")).wait().expect("a read");
    assert_eq!((store.oracle.revision(), store.oracle.leases().len()), (store.base, 0));
    thread::scope(|scope| {
        for _ in 0..4 {
            scope.spawn(|| (0..20).for_each(|_| drop(client.kv().put("a", "1").wait().expect("a put"))));
        }
    });
    let receipts =
        store.kv().get_with("app/r/etcd-receipt/", &GetOptions::new().prefix(true)).wait().expect("a get").kvs;
    assert!(
        (1..=4).contains(&receipts.len()) && receipts.iter().all(|receipt| receipt.lease().is_some()),
        "{receipts:?}"
    );
    invalid(client.kv().delete_with("r/etcd-receipt/", &DeleteOptions::new().prefix(true)).wait(), "receipts");
    invalid(client.kv().put("r/etcd-receipt/mine", "").wait(), "receipts");
    client.close(Duration::from_secs(10)).expect("closed");
    assert_eq!((store.content().as_str(), store.oracle.leases().len()), ("app/a=1", 0));
}

#[test]
fn large_branches_fit_and_a_transaction_without_room_for_a_receipt_is_refused() {
    let store = Store::empty();
    let client = Client::new(config(&store.server).set("receipts", "r/")).expect("a client");
    assert_names(&refused(client.kv().commit(&puts(128)).wait(), ApiCode::TOO_MANY_OPS), &["receipt"]);
    let deep = (0..17).fold(puts(1), |txn, _| Txn::new().nested(&txn));
    invalid(client.kv().commit(&deep).wait(), "16 levels");
    assert_eq!(store.kv().get("0").wait().expect("a get").count, 0);

    assert_eq!(client.kv().commit(&puts(127)).wait().expect("a commit").responses.len(), 127);
    let branch = |txn: Txn, value| (0..126).fold(txn, |txn, key| txn.put(key.to_string(), value));
    let both = branch(branch(Txn::new().when(Compare::value("0", Relation::Equal, "new")), "then").otherwise(), "else");
    for (succeeded, value) in [(true, "then"), (false, "else")] {
        let response = client.kv().commit(&both).wait().expect("a commit");
        assert_eq!((response.succeeded, response.responses.len()), (succeeded, 126));
        assert_eq!(store.kv().get("125").wait().expect("a get").value_text(), value);
    }
    refused(client.kv().put_with("a", "1", &with_lease(7)).wait(), ApiCode::LEASE_NOT_FOUND);
}

#[test]
fn a_receipt_opens_no_door_and_needs_only_its_prefix() {
    let (server, root) = auth::start();
    root.roles().grant_paths("app", ["/drop/*"], Permission::Write).wait().expect("a permission");
    let bob =
        |prefix| Client::new(config(&server).credentials("bob", PASSWORD).set("receipts", prefix)).expect("a client");
    assert_names(
        &refused(bob("/public/").kv().put("/own/a", "1").wait(), ApiCode::PERMISSION_DENIED),
        &["receipts", "/public/"],
    );

    let bob = bob("/own/");
    let failing = || Txn::new().when(Compare::value("/own/a", Relation::Equal, "never"));
    let many = |txn: Txn| (0..100).fold(txn, |txn, key| txn.put(format!("/own/{key}"), ""));
    refused(bob.kv().put("/other", "1").wait(), ApiCode::PERMISSION_DENIED);
    refused(bob.kv().put_with("/drop/a", "1", &put_prev()).wait(), ApiCode::PERMISSION_DENIED);
    for txn in [
        failing().otherwise().put("/other", "1"),
        failing().put("/own/a", "1").otherwise().get("/other"),
        many(many(Txn::new().when(Compare::value("/other", Relation::Equal, ""))).otherwise()),
        many(many(failing()).put("/other", "1").otherwise()),
        many(many(failing()).otherwise()).delete("/other"),
    ] {
        refused(bob.kv().commit(&txn).wait(), ApiCode::PERMISSION_DENIED);
    }
    bob.kv().put("/drop/a", "1").wait().expect("permitted");
    bob.kv().commit(&failing().otherwise().put("/own/a", "1").get("/public/a")).wait().expect("permitted");
    bob.close(Duration::from_secs(10)).expect("closed");
    assert_eq!(
        root.kv().get_with("/", &GetOptions::new().prefix(true)).wait().expect("a get").kvs.keys_text(),
        ["/drop/a", "/own/a"]
    );
}

#[test]
fn in_a_full_store_a_put_knows_its_outcome_and_deletes_still_work() {
    let server = v3_only().extra_args(["--quota-backend-bytes=300000"]).start();
    let old = Client::new(config(&server).set("receipts", "r/")).expect("a client");
    let new = Client::new(config(&server).set("receipts", "r/")).expect("a client");
    let mut results = (0..).map(|key| (key, old.kv().put(format!("{key:04}"), [0; 20_000]).wait()));
    let (stored, failure) = results.find(|(_, result)| result.is_err()).expect("an end");
    refused(failure, ApiCode::NO_SPACE);
    assert_eq!(old.kv().get_with("0", &GetOptions::new().prefix(true)).wait().expect("a get").count, stored);
    refused(new.kv().put("a", "1").wait(), ApiCode::NO_SPACE);
    assert_eq!(old.kv().delete("0000").wait().expect("a delete").deleted, 1);
    assert_eq!(
        new.kv().delete_with("0", &DeleteOptions::new().from_key(true)).wait().expect("a delete").deleted,
        stored - 1
    );
    assert_eq!(new.kv().get_with("r/", &GetOptions::new().prefix(true)).wait().expect("a get").count, 1);
}
