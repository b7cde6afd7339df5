//! With `batch_transactions`, concurrent transactions share requests, and each gets what it would have got alone.

use std::collections::BTreeSet;
use std::thread;

use etcd_client::kv::{Compare, DeleteOptions, Kv, OpResponse, PutOptions, Relation, Txn, TxnResponse};
use etcd_client::{ApiCode, Call, Client, Config, ErrorKind, Output, Result};
use etcd_test_clients::{ValueText, metric};
use etcd_test_support::oracle::Stored;
use etcd_test_support::{EtcdServer, wait_until};

use crate::kv::auth;
use crate::kv::batches::{CROWD, assert_all_ok, at_once, key, until_combined};
use crate::kv::comparable::{describe, revision_of};
use crate::kv::store::{Store, at_revision, config, if_revision, not_applied, refused, v3_only, with_lease};

fn batching(server: &EtcdServer) -> Config {
    config(server).set("batch_transactions", "true")
}

/// Whether its release checks the permissions in nested transactions.
fn takes_batches(client: &Client) -> bool {
    let release = client.version().wait().expect("a version").server;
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

fn revisions(results: Vec<Result<TxnResponse>>) -> Vec<i64> {
    results.into_iter().map(|result| result.expect("a write").header.revision).collect()
}

fn overwrite(key: &str) -> Txn {
    Txn::new().when(Compare::version(key, Relation::Greater, -1)).put(key, "new")
}

/// Makes the responses for different keys comparable. The call has run at `revision`.
fn relative(response: &OpResponse, key: &str, revision: i64) -> String {
    describe(response, &|own| own - revision, &|kv| {
        assert_eq!(kv.key, key.as_bytes());
        Stored { key: Vec::new(), create_revision: 0, mod_revision: (kv.mod_revision == revision).into(), ..kv }
    })
}

/// Waits for a call of any kind that is running.
type Wait = Box<dyn FnOnce() -> Result<OpResponse>>;

fn start<T: Output + 'static>(call: Call<T>, kind: fn(T) -> OpResponse) -> Wait {
    let pending = call.start();
    Box::new(move || pending.wait().map(kind))
}

fn if_value(key: &str, value: &str) -> Txn {
    Txn::new().when(Compare::value(key, Relation::Equal, value))
}

#[test]
fn each_call_gets_the_result_that_it_gets_alone() {
    const WRITES: usize = 4;
    // Each gets a key with the value "old", and its mod revision. The first `WRITES` change it.
    let calls: [fn(Kv<'_>, &str, i64) -> Wait; 7] = [
        |kv, key, current| start(kv.put_with(key, "new", &if_revision(current).prev_kv(true)), OpResponse::Put),
        |kv, key, current| start(kv.delete_with(key, &DeleteOptions::new().prev_revision(current)), OpResponse::Delete),
        |kv, key, _| start(kv.commit(&if_value(key, "old").get(key).put(key, "new").get(key)), OpResponse::Txn),
        |kv, key, _| start(kv.commit(&if_value(key, "").otherwise().get(key).nested(&overwrite(key))), OpResponse::Txn),
        |kv, key, _| start(kv.commit(&if_value(key, "").put(key, "new").otherwise().get(key)), OpResponse::Txn),
        |kv, key, _| start(kv.put_with(key, "new", &if_revision(0)), OpResponse::Put),
        |kv, key, _| start(kv.delete_with(key, &DeleteOptions::new().prev_revision(1)), OpResponse::Delete),
    ];
    let store = Store::empty();
    let (alone, keys) = (store.in_namespace("n/"), (0..CROWD).map(key).collect::<Vec<_>>());
    let run = |client: &Client| {
        store.kv().delete_with("n//own/", &DeleteOptions::new().prefix(true)).wait().expect("a delete");
        let current = alone.kv().put_many(keys.iter().map(|key| (key, "old"))).wait().expect("the keys").revision;
        let before = store.oracle.put("other", "");
        let (mut written, mut seen) = (Vec::new(), Vec::new());
        let waits: Vec<_> =
            (0..CROWD).map(|number| calls[number % calls.len()](client.kv(), &keys[number], current)).collect();
        let results: Vec<_> = waits.into_iter().map(|wait| wait()).collect();
        for (number, result) in results.into_iter().enumerate() {
            let revision = match &result {
                Ok(response) => revision_of(response),
                Err(failure) => failure.api_index().expect("a revision").cast_signed(),
            };
            assert!(revision >= before, "{result:?}");
            written.extend((number % calls.len() < WRITES).then_some(revision));
            let value_at = |revision| {
                let found = alone.kv().get_with(&keys[number], &at_revision(revision)).wait();
                found.expect("a get").kvs.pop().map(|kv| kv.value().to_vec())
            };
            let result = result.map(|response| relative(&response, &keys[number], revision));
            let result = result.map_err(|failure| {
                let current = failure.kv().map(|kv| (kv.key().to_vec(), kv.value().to_vec()));
                (failure.kind(), failure.outcome(), failure.endpoint().map(str::to_owned), current)
            });
            seen.push((result, value_at(revision - 1), value_at(revision)));
        }
        (written, seen)
    };
    let (_, expected) = run(&alone);
    let client = Client::new(batching(&store.server).namespace("n/")).expect("a client");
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
    for config in [batching(&store.server), batching(&store.server).set("receipts", "r/")] {
        let client = Client::new(config).expect("a client");
        let increment = |key: &str| {
            let (mut count, mut revision) = (0, 0);
            loop {
                let current = match client.kv().put_with(key, "+".repeat(count + 1), &if_revision(revision)).wait() {
                    Ok(put) => return put.header.revision,
                    refusal => not_applied(refusal, ErrorKind::Condition).kv().expect("the key"),
                };
                (count, revision) = (current.value().len(), current.mod_revision());
            }
        };
        until_shared(&client, || {
            store.kv().delete_with("/own/", &DeleteOptions::new().prefix(true)).wait().expect("a delete");
            let work = &|number: usize| [(); INCREMENTS].map(|()| increment(&key(number % KEYS)));
            let written = thread::scope(|scope| {
                let threads: Vec<_> = (0..THREADS).map(|number| scope.spawn(move || work(number))).collect();
                threads.into_iter().flat_map(|thread| thread.join().expect("no panic")).collect()
            });
            for number in 0..KEYS {
                let writers = (number..THREADS).step_by(KEYS).count();
                assert_eq!(store.kv().get(key(number)).wait().expect("a get").value_text().len(), writers * INCREMENTS);
            }
            written
        });
    }
}

#[test]
fn of_two_calls_that_exclude_each_other_only_one_writes() {
    let store = Store::empty();
    let client = Client::new(batching(&store.server).namespace("n/")).expect("a client");
    for compares_range in [false, true] {
        until_shared(&client, || {
            store.oracle.clear();
            let results = at_once(|number| {
                let if_rival_is_absent = match compares_range {
                    true => Txn::new().when(Compare::version(key(number ^ 1), Relation::Equal, 0).prefix()),
                    false => Txn::new().when(Compare::version(key(number ^ 1) + "/claim", Relation::Equal, 0)),
                };
                // Most have no rival, and fill the batches.
                let txn = if number % 8 < 2 { if_rival_is_absent } else { Txn::new() };
                client.kv().commit(&txn.put(key(number) + "/claim", "")).start()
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
    let former = store.client.lock("job").wait().expect("a lock");
    let of_former = overwrite(&key(20)).lock(&former);
    former.release().wait().expect("a release");
    let lock = store.client.lock("job").wait().expect("a lock");
    for config in [batching(&store.server), batching(&store.server).set("receipts", "r/")] {
        let client = Client::new(config.namespace("n/")).expect("a client");
        until_shared(&client, || {
            let fenced = |number| if number == 20 { of_former.clone() } else { overwrite(&key(number)).lock(&lock) };
            let mut results = at_once(|number| client.kv().commit(&fenced(number)).start());
            not_applied(results.remove(20), ErrorKind::LeaseLost);
            revisions(results)
        });
        assert_eq!(client.kv().get(key(20)).wait().expect("a get").count, 0);
    }
}

#[test]
fn a_refusal_fails_only_its_own_call() {
    let (server, root) = auth::start();
    let revision = root.kv().put("/secret", "old").wait().expect("a put").header.revision;
    root.kv().compact(revision).wait().expect("a compaction");
    let keeps_value = PutOptions::new().ignore_value(true);
    for (bad, code) in [
        (overwrite("/secret"), ApiCode::PERMISSION_DENIED),
        (overwrite("/own/bad").get("/secret"), ApiCode::PERMISSION_DENIED),
        (Txn::new().put_with("/own/bad", "", &with_lease(77)), ApiCode::LEASE_NOT_FOUND),
        (Txn::new().put_with("/own/bad", "", &keeps_value), ApiCode::KEY_MISSING),
        (overwrite("/own/bad").get_with("/own/bad", &at_revision(revision - 1)), ApiCode::COMPACTED),
        (overwrite("/own/bad").put("/own/bad", ""), ApiCode::DUPLICATE_KEY),
    ] {
        let bob = Client::new(batching(&server).credentials("bob", auth::PASSWORD)).expect("a client");
        let round = || {
            let mut results = at_once(|number| match number {
                20 => bob.kv().commit(&bad).start(),
                _ => bob.kv().commit(&overwrite(&key(number))).start(),
            });
            refused(results.remove(20), code);
            assert_all_ok(&results);
        };
        if takes_batches(&root) {
            until_combined(&bob, round);
        } else {
            round();
            assert_eq!(metric(&bob, "batches_total"), 0.0, "a user's transactions go alone on an old release");
        }
    }
}

#[test]
fn a_lowered_limit_on_operations_is_learnt() {
    let server = v3_only().extra_args(["--max-txn-ops=10"]).start();
    for config in [batching(&server), batching(&server).set("receipts", "r/")] {
        let client = Client::new(config).expect("a client");
        let commit = |number| client.kv().commit(&overwrite(&key(number)).get("a").get("b")).start();
        until_shared(&client, || revisions(at_once(commit)));
    }
}
