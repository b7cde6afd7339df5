//! With `batch_transactions`, concurrent transactions share requests, and each gets what it would have got alone.

use std::collections::BTreeSet;
use std::thread;

use etcd_test_harness::capi::kv::arguments::*;
use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Future, Kv, KvDelete, KvPut, KvResponse, KvResult, Txn};
use etcd_test_support::{EtcdServer, wait_until};

use crate::kv::auth;
use crate::kv::batches::{CROWD, assert_all_ok, at_once, key, until_combined};
use crate::kv::store::{Store, at_revision, config, if_revision, not_applied, refused, v3_only, with_lease};

fn batching(server: &EtcdServer) -> Config {
    config(server).set("batch_transactions", "true")
}

/// Whether its release checks the permissions in nested transactions.
fn takes_batches(client: &Client) -> bool {
    let release = client.version().expect("a version").0;
    let numbers: Vec<u32> = release.split('.').map(|number| number.parse().expect("a number")).collect();
    !matches!(numbers[..], [3, 4, ..42] | [3, 5, ..28] | [3, 6, ..9])
}

/// Repeats `round`, which returns the revisions of its writes, until many are shared. On an older server none may be.
fn until_shared(client: &Client, mut round: impl FnMut() -> Vec<i64>) {
    let is_expected = takes_batches(client);
    wait_until("writes share their revisions", || {
        let revisions = round();
        let distinct = BTreeSet::from_iter(&revisions).len();
        assert!(is_expected || distinct == revisions.len(), "{revisions:?}");
        !is_expected || distinct < revisions.len() * 3 / 4
    });
}

fn revisions(results: Vec<KvResult>) -> Vec<i64> {
    results.into_iter().map(|result| result.expect("a write").revision).collect()
}

fn overwrite(key: &str) -> Txn {
    Txn::new().if_field(key, ETCD_KV_VERSION, ETCD_GREATER, -1).put(key, "new")
}

/// Makes the responses for different keys comparable. The call has run at `revision`.
fn relative(mut response: KvResponse, key: &str, revision: i64) -> KvResponse {
    response.revision -= revision;
    for kv in &mut response.kvs {
        assert_eq!(std::mem::take(&mut kv.key), key.as_bytes());
        (kv.create_revision, kv.mod_revision) = (0, (kv.mod_revision == revision).into());
    }
    KvResponse { parts: response.parts.into_iter().map(|part| relative(part, key, revision)).collect(), ..response }
}

#[test]
fn each_call_gets_the_result_that_it_gets_alone() {
    const WRITES: usize = 4;
    // Each gets a key with the value "old", and its mod revision. The first `WRITES` change it.
    let calls: [fn(Kv<'_>, &str, i64) -> Future; 7] = [
        |kv, key, current| kv.put_async(key, "new", &KvPut { prev_kv: true, ..if_revision(current) }),
        |kv, key, current| kv.delete_async(key, &KvDelete { prev_revision: Some(current), ..KvDelete::default() }),
        |kv, key, _| kv.commit_async(&Txn::new().if_value(key, ETCD_EQUAL, "old").get(key).put(key, "new").get(key)),
        |kv, key, _| {
            kv.commit_async(&Txn::new().if_value(key, ETCD_EQUAL, "").otherwise().get(key).txn(&overwrite(key)))
        },
        |kv, key, _| kv.commit_async(&Txn::new().if_value(key, ETCD_EQUAL, "").put(key, "new").otherwise().get(key)),
        |kv, key, _| kv.put_async(key, "new", &if_revision(0)),
        |kv, key, _| kv.delete_async(key, &KvDelete { prev_revision: Some(1), ..KvDelete::default() }),
    ];
    let store = Store::empty();
    let (alone, keys) = (store.in_namespace("n/"), (0..CROWD).map(key).collect::<Vec<_>>());
    let run = |client: &Client| {
        store.kv().delete_with("n//own/", &KvDelete::prefix()).expect("a delete");
        let current = alone.kv().put_many(&keys, &["old"; CROWD], &KvPut::default()).expect("the keys").revision;
        let before = store.oracle.put("other", "");
        let (mut written, mut seen) = (Vec::new(), Vec::new());
        let results = at_once(|number| calls[number % calls.len()](client.kv(), &keys[number], current));
        for (number, result) in results.into_iter().enumerate() {
            let revision =
                result.as_ref().map_or_else(|failure| failure.api_index as i64, |response| response.revision);
            assert!(revision >= before, "{result:?}");
            written.extend((number % calls.len() < WRITES).then_some(revision));
            let value_at = |revision| {
                let found = alone.kv().get_with(&keys[number], &at_revision(revision));
                found.expect("a get").kvs.pop().map(|kv| kv.value)
            };
            let result = result.map(|response| relative(response, &keys[number], revision));
            let result = result.map_err(|it| (it.status, it.outcome, it.endpoint, it.kv.map(|kv| (kv.key, kv.value))));
            seen.push((result, value_at(revision - 1), value_at(revision)));
        }
        (written, seen)
    };
    let (_, expected) = run(&alone);
    let client = batching(&store.server).namespace("n/").build();
    until_shared(&client, || {
        let (written, seen) = run(&client);
        seen.iter().zip(&expected).for_each(|(seen, expected)| assert_eq!(seen, expected));
        written
    });
}

#[test]
fn threads_that_swap_shared_keys_lose_no_increment() {
    // A swap that meets its rival in a batch goes alone, and usually wins. So only some keys have two threads.
    const THREADS: usize = 40;
    const KEYS: usize = 32;
    const INCREMENTS: usize = 5;
    let store = Store::empty();
    for config in [batching(&store.server), batching(&store.server).receipts("r/")] {
        let client = config.build();
        let increment = |key: &str| {
            let (mut count, mut revision) = (0, 0);
            loop {
                let current = match client.kv().put_with(key, "+".repeat(count + 1), &if_revision(revision)) {
                    Ok(put) => return put.revision,
                    refusal => not_applied(refusal, ETCD_ERR_CONDITION).kv.expect("the key"),
                };
                (count, revision) = (current.value.len(), current.mod_revision);
            }
        };
        until_shared(&client, || {
            store.kv().delete_with("/own/", &KvDelete::prefix()).expect("a delete");
            let work = &|number: usize| [(); INCREMENTS].map(|()| increment(&key(number % KEYS)));
            let written = thread::scope(|scope| {
                let threads: Vec<_> = (0..THREADS).map(|number| scope.spawn(move || work(number))).collect();
                threads.into_iter().flat_map(|thread| thread.join().expect("no panic")).collect()
            });
            for number in 0..KEYS {
                let writers = (number..THREADS).step_by(KEYS).count();
                assert_eq!(store.kv().get(key(number)).expect("a get").value().len(), writers * INCREMENTS);
            }
            written
        });
    }
}

#[test]
fn of_two_calls_that_exclude_each_other_only_one_writes() {
    let store = Store::empty();
    let client = batching(&store.server).namespace("n/").build();
    for compares_range in [false, true] {
        until_shared(&client, || {
            store.oracle.clear();
            let results = at_once(|number| {
                let if_rival_is_absent = match compares_range {
                    true => Txn::new().if_prefix(key(number ^ 1), ETCD_KV_VERSION, ETCD_EQUAL, 0),
                    false => Txn::new().if_field(key(number ^ 1) + "/claim", ETCD_KV_VERSION, ETCD_EQUAL, 0),
                };
                // Most have no rival, and fill the batches.
                let txn = if number % 8 < 2 { if_rival_is_absent } else { Txn::new() };
                client.kv().commit_async(&txn.put(key(number) + "/claim", ""))
            });
            let winners: Vec<_> = results.into_iter().filter(|it| it.as_ref().expect("a commit").succeeded).collect();
            assert_eq!(winners.len(), CROWD - CROWD / 8);
            revisions(winners)
        });
    }
}

#[test]
fn writes_under_one_lock_share_a_request_with_those_of_a_former_holder() {
    let store = Store::empty();
    let former = store.client.lock(None, "job", "", 60_000).expect("a lock");
    former.release(None).expect("a release");
    let lock = store.client.lock(None, "job", "", 60_000).expect("a lock");
    for config in [batching(&store.server), batching(&store.server).receipts("r/")] {
        let client = config.namespace("n/").build();
        until_shared(&client, || {
            let fenced = |number| overwrite(&key(number)).set_lock(if number == 20 { &former } else { &lock });
            let mut results = at_once(|number| client.kv().commit_async(&fenced(number)));
            not_applied(results.remove(20), ETCD_ERR_LEASE_LOST);
            revisions(results)
        });
        assert_eq!(client.kv().get(key(20)).expect("a get").count, 0);
    }
}

#[test]
fn a_refusal_fails_only_its_own_call() {
    let (server, root) = auth::start();
    let revision = root.kv().put("/secret", "old").expect("a put").revision;
    root.kv().compact(revision, false).expect("a compaction");
    let keeps_value = KvPut { ignore_value: true, ..KvPut::default() };
    for (bad, code) in [
        (overwrite("/secret"), ETCD_API_PERMISSION_DENIED),
        (overwrite("/own/bad").get("/secret"), ETCD_API_PERMISSION_DENIED),
        (Txn::new().put_with("/own/bad", "", &with_lease(77)), ETCD_API_LEASE_NOT_FOUND),
        (Txn::new().put_with("/own/bad", "", &keeps_value), ETCD_API_KEY_MISSING),
        (overwrite("/own/bad").get_with("/own/bad", &at_revision(revision - 1)), ETCD_API_COMPACTED),
        (overwrite("/own/bad").put("/own/bad", ""), ETCD_API_DUPLICATE_KEY),
    ] {
        let bob = batching(&server).credentials("bob", auth::PASSWORD).build();
        let round = || {
            let mut results = at_once(|number| match number {
                20 => bob.kv().commit_async(&bad),
                _ => bob.kv().commit_async(&overwrite(&key(number))),
            });
            refused(results.remove(20), code);
            assert_all_ok(&results);
        };
        if takes_batches(&root) {
            until_combined(&bob, round);
        } else {
            round();
            assert_eq!(bob.metric("batches_total"), 0.0, "a user's transactions go alone on an old release");
        }
    }
}

#[test]
fn a_lowered_limit_on_operations_is_learnt() {
    let server = v3_only().extra_args(["--max-txn-ops=10"]).start();
    for config in [batching(&server), batching(&server).receipts("r/")] {
        let client = config.build();
        let commit = |number| client.kv().commit_async(&overwrite(&key(number)).get("a").get("b"));
        until_shared(&client, || revisions(at_once(commit)));
    }
}
