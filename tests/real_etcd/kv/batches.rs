//! Concurrent calls share requests, and each gets what it would have got alone.

use std::collections::BTreeSet;
use std::thread;

use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Context, Future, KvDelete, KvGet, KvPut, KvResult};
use etcd_test_support::{EtcdCluster, EtcdServer, GrpcProxy, transport, wait_until};

use crate::kv::auth;
use crate::kv::store::{Store, config, if_revision, not_applied, refused, v3_only, with_lease, with_ttl_ms};

pub(super) const CROWD: usize = 40;

fn batching(server: &EtcdServer) -> Config {
    config(server).set("batch_writes", "true")
}

pub(super) fn key(number: usize) -> String {
    format!("/own/{number:03}")
}

/// Starts all calls before it waits for any.
pub(super) fn at_once(start: impl Fn(usize) -> Future) -> Vec<KvResult> {
    (0..CROWD).map(start).collect::<Vec<_>>().iter().map(Future::finish_kv).collect()
}

fn get_all(client: &Client, options: &KvGet<'_>) -> Vec<KvResult> {
    at_once(|number| client.kv().get_async(key(number), options))
}

fn put_all(client: &Client, value: &[u8], options: &KvPut) -> Vec<KvResult> {
    at_once(|number| client.kv().put_async(key(number), value, options))
}

#[track_caller]
pub(super) fn assert_all_ok(results: &[KvResult]) {
    assert!(results.iter().all(Result::is_ok), "{:?}", results.iter().find(|result| result.is_err()));
}

fn batches(client: &Client) -> f64 {
    client.metric("batches_total")
}

/// Whether calls meet depends on the scheduler.
pub(super) fn until_combined(client: &Client, mut round: impl FnMut()) {
    let before = batches(client);
    wait_until("calls share a request", || {
        round();
        batches(client) > before
    });
}

#[test]
fn combined_gets_return_what_lone_ones_do() {
    let store = Store::empty();
    (0..CROWD).step_by(2).for_each(|number| _ = store.oracle.put(format!("n/{}", key(number)), "v".repeat(number)));
    let alone = config(&store.server).namespace("n/").set("batch_reads", "false").build();
    let (plain, past) = (KvGet::default(), store.base + 3);
    for options in [
        plain,
        KvGet { serializable: true, ..plain },
        KvGet { keys_only: true, ..plain },
        KvGet { count_only: true, ..plain },
        KvGet { revision: past, ..plain },
        KvGet { mod_revisions: (past, 0), limit: 1, ..plain },
    ] {
        let (client, expected) = (store.in_namespace("n/"), get_all(&alone, &options));
        until_combined(&client, || assert_eq!(get_all(&client, &options), expected, "{options:?}"));
    }
    assert_eq!(batches(&alone), 0.0);
}

#[test]
fn threads_share_requests_though_some_give_up() {
    let store = Store::empty();
    let client = batching(&store.server).build();
    let work = |number: usize| {
        let (key, mut expected) = (key(number), Vec::new());
        for round in 0..40_usize {
            let context = Context::new();
            let result = thread::scope(|scope| {
                if number.is_multiple_of(8) {
                    scope.spawn(|| context.cancel());
                }
                client.kv_with(Some(&context)).put(format!("{key}/{round}"), round.to_string())
            });
            match result {
                Ok(put) => {
                    let found = client.kv().get(format!("{key}/{round}")).expect("a get");
                    assert_eq!((found.value(), found.kv().mod_revision), (&*round.to_string(), put.revision));
                }
                Err(failure) if number.is_multiple_of(8) && failure.status == ETCD_ERR_CANCELED => {
                    expected.extend((failure.outcome == ETCD_NOT_APPLIED).then(|| format!("{key}/{round}")));
                }
                Err(failure) => panic!("{failure:?}"),
            }
        }
        expected
    };
    let unwritten: Vec<String> = thread::scope(|scope| {
        let threads: Vec<_> = (0..80).map(|number| scope.spawn(move || work(number))).collect();
        threads.into_iter().flat_map(|thread| thread.join().expect("no panic")).collect()
    });
    assert!(store.oracle.all().iter().all(|stored| !unwritten.iter().any(|key| key.as_bytes() == stored.key)));
    assert!(client.metric("batched_calls_total") > 2.0 * batches(&client) && batches(&client) > 0.0);
}

#[test]
fn writes_share_a_revision_only_on_request_and_only_without_a_condition() {
    let store = Store::empty();
    let revisions = |results: Vec<KvResult>| -> BTreeSet<_> {
        results.into_iter().map(|put| put.expect("a put").revision).collect()
    };
    assert_eq!(revisions(put_all(&store.client, b"", &KvPut::default())).len(), CROWD);
    store.oracle.clear();

    let client = batching(&store.server).build();
    for options in [if_revision(0), with_ttl_ms(100_000), KvPut { prev_kv: true, ..KvPut::default() }] {
        assert_eq!(revisions(put_all(&client, b"", &options)).len(), CROWD, "{options:?}");
    }
    assert_eq!(revisions(put_all(&client, &[0; 10_000], &KvPut::default())).len(), CROWD);
    assert_eq!(revisions(at_once(|_| client.kv().put_async("same", "", &KvPut::default()))).len(), CROWD);
    let session = client.session(None, 0).expect("a session");
    let locks: Vec<_> = (0..CROWD).map(|number| session.acquire_async(None, format!("lock{number}"), "")).collect();
    locks.iter().for_each(|lock| drop(lock.completed().take_lock().expect("a lock")));
    assert_eq!(batches(&client), 0.0);

    // Over TLS the client has a user, whose puts with a lease go alone.
    let lease = transport::encrypted().is_none().then(|| store.oracle.grant());
    until_combined(&client, || {
        for (number, put) in put_all(&client, b"v", &KvPut { lease, ..KvPut::default() }).into_iter().enumerate() {
            let found = client.kv().get(key(number)).expect("a get");
            assert_eq!((found.kv().mod_revision, found.kv().lease), (put.expect("a put").revision, lease.unwrap_or(0)));
        }
    });
    until_combined(&client, || {
        (0..CROWD).step_by(2).for_each(|number| _ = store.oracle.put(format!("d{number}"), ""));
        let deletes = at_once(|number| client.kv().delete_async(format!("d{number}"), &KvDelete::default()));
        assert!(deletes.into_iter().map(|delete| delete.expect("a delete").count).eq([1, 0].repeat(CROWD / 2)));
    });
}

#[test]
fn each_call_has_its_own_hook_and_metrics_and_one_with_a_traceparent_goes_alone() {
    let store = Store::empty();
    let (hooked, calls) = config(&store.server).hook_without_traceparent();
    let (client, mut count) = (hooked.build(), 0);
    until_combined(&client, || count += get_all(&client, &KvGet::default()).len());
    for call in calls.iter().take(count) {
        assert_eq!((&*call.operation, call.attempts, call.endpoint), ("kv_get", 1, Some(store.server.endpoint())));
    }
    assert_eq!(client.metric("calls_total"), count as f64);

    let (traced, _calls) = config(&store.server).hook();
    let traced = traced.build();
    (0..10).for_each(|_| assert_all_ok(&get_all(&traced, &KvGet::default())));
    assert_eq!(batches(&traced), 0.0);
}

#[test]
fn a_refused_call_fails_alone_and_does_not_double_the_requests_of_the_others() {
    let (server, _) = auth::start();
    let bob = batching(&server).credentials("bob", auth::PASSWORD).build();
    let requests = || ["Range", "Put", "Txn"].map(|method| server.count_of_calls(method)).iter().sum::<u64>();
    // First the denied key stays the same, and then it is another one each time.
    for (is_same, most) in [(true, 3 * 2 * 40 * CROWD / 4), (false, 5 * 2 * 40 * CROWD / 4)] {
        let before = requests();
        for round in 0..40 {
            let key = |number| {
                if number == 20 { format!("/denied/{}", if is_same { 0 } else { round }) } else { key(number) }
            };
            let gets = at_once(|number| bob.kv().get_async(key(number), &KvGet::default()));
            for mut results in [gets, at_once(|number| bob.kv().put_async(key(number), "", &KvPut::default()))] {
                assert!(refused(results.remove(20), ETCD_API_PERMISSION_DENIED).message.contains(&key(20)));
                assert_all_ok(&results);
            }
        }
        assert!(requests() - before < most as u64, "{} requests", requests() - before);
    }
}

#[test]
fn a_missing_lease_or_revision_fails_only_its_own_call() {
    let store = Store::empty();
    for is_write in [true, false] {
        let client = batching(&store.server).build();
        until_combined(&client, || {
            let mut results = at_once(|number| match (is_write, number) {
                (true, 20) => client.kv().put_async("bad", "", &with_lease(77)),
                (true, _) => client.kv().put_async(key(number), "", &KvPut::default()),
                (false, _) => client
                    .kv()
                    .get_async(key(number), &KvGet { revision: i64::from(number == 20) << 40, ..KvGet::default() }),
            });
            refused(results.remove(20), if is_write { ETCD_API_LEASE_NOT_FOUND } else { ETCD_API_FUTURE_REVISION });
            assert_all_ok(&results);
        });
    }
}

#[test]
fn the_permissions_of_a_lease_and_of_a_new_login_hold() {
    let (server, root) = auth::start();
    let lease = root.lease_grant(None, 100_000, 0).expect("a lease").id;
    root.kv().put_with("/secret", "", &with_lease(lease)).expect("a put");
    let client = batching(&server).credentials("root", "toor").build();
    let secrets = || at_once(|_| client.kv().get_async("/secret", &KvGet::default()));
    until_combined(&client, || assert_all_ok(&secrets()));
    client.set_credentials("bob", auth::PASSWORD).expect("new credentials");
    let many = client.kv().put_many(&[key(1), key(2)], &["", ""], &with_lease(lease));
    for result in put_all(&client, b"", &with_lease(lease)).into_iter().chain(secrets()).chain([many]) {
        refused(result, ETCD_API_PERMISSION_DENIED);
    }
}

#[test]
fn lowered_limits_are_learnt() {
    let server = v3_only().extra_args(["--max-txn-ops=6", "--max-request-bytes=10000"]).start();
    for (value, has_receipts) in [(&[0; 10][..], false), (&[0; 10], true), (&[0; 3000], false)] {
        let config = batching(&server);
        let client = if has_receipts { config.receipts("r/") } else { config }.build();
        wait_until("writes share a revision", || {
            let puts = put_all(&client, value, &KvPut::default());
            assert_all_ok(&get_all(&client, &KvGet::default()));
            puts.into_iter().map(|put| put.expect("a put").revision).collect::<BTreeSet<_>>().len() < CROWD * 3 / 4
        });
    }
}

#[test]
fn the_limit_on_a_response_holds_for_each_call() {
    let store = Store::empty();
    (0..CROWD)
        .for_each(|number| _ = store.oracle.put(key(number), vec![b'v'; if number == 20 { 30_000 } else { 9000 }]));
    let client = batching(&store.server).max_response_bytes(20_000).build();
    until_combined(&client, || {
        let mut results = get_all(&client, &KvGet::default());
        not_applied(results.remove(20), ETCD_ERR_TOO_LARGE);
        assert!(results.into_iter().all(|get| get.expect("a get").kv().value.len() == 9000));
    });
    let strict = batching(&store.server).max_response_bytes(200).build();
    until_combined(&strict, || assert_all_ok(&put_all(&strict, b"", &KvPut::default())));
}

#[test]
fn large_values_are_soon_read_alone() {
    let store = Store::empty();
    (0..CROWD).for_each(|number| _ = store.oracle.put(key(number), vec![b'v'; 200_000]));
    (0..2).for_each(|_| assert_all_ok(&get_all(&store.client, &KvGet::default())));
    let before = batches(&store.client);
    (0..12).for_each(|_| assert_all_ok(&get_all(&store.client, &KvGet::default())));
    assert_eq!(batches(&store.client), before);
}

#[test]
fn a_full_store_still_serves_gets_and_deletes() {
    let server = v3_only().extra_args(["--quota-backend-bytes=2000000"]).start();
    let filler = config(&server).build();
    for has_receipts in [false, true] {
        (0..CROWD).for_each(|number| drop(filler.kv().put(format!("{has_receipts}{number}"), "").expect("a put")));
    }
    (0..).find(|number| filler.kv().put(format!("fill{number}"), [0; 100_000]).is_err());
    for has_receipts in [false, true] {
        let new = || if has_receipts { batching(&server).receipts("r/") } else { batching(&server) }.build();
        assert_all_ok(&get_all(&new(), &KvGet::default()));
        let client = new();
        let deletes =
            at_once(|number| client.kv().delete_async(format!("{has_receipts}{number}"), &KvDelete::default()));
        assert!(deletes.into_iter().all(|delete| delete.expect("a delete").count == 1));
        assert!(
            put_all(&new(), b"", &KvPut::default())
                .into_iter()
                .all(|put| put.expect_err("full").api_code == ETCD_API_NO_SPACE)
        );
    }
    assert!(filler.kv().get_many(&["fill0", "none"], &KvGet::default()).expect("two gets").1[0].is_some());
}

#[test]
fn a_learner_serves_serializable_gets() {
    // A learner refuses logins.
    let mut cluster = EtcdCluster::start_with(1, v3_only().plain().without_auth());
    let voter = config(&cluster.members()[0]).build();
    voter.kv().put(key(7), "v").expect("a put");
    cluster.grow(|url| drop(voter.members_add_learner(url).expect("a learner")));
    let (client, options) = (config(&cluster[1]).build(), KvGet { serializable: true, ..KvGet::default() });
    wait_until("the learner has the key", || {
        client.kv().get_with(key(7), &options).is_ok_and(|found| found.count == 1)
    });
    until_combined(&client, || assert_eq!(get_all(&client, &options)[7].as_ref().expect("a get").value(), "v"));
    assert!(client.kv().get_many(&[key(6), key(7)], &options).expect("two gets").1[1].is_some());
    assert_eq!(client.metric("failovers_total"), 0.0);
}

#[test]
fn a_part_of_a_batch_names_its_member_also_from_the_cache_of_a_proxy() {
    if transport::skips_over_tls("the proxy has no certificates") {
        return;
    }
    let store = Store::with(&(0..CROWD).map(key).collect::<Vec<_>>());
    let (proxy, expected) = (GrpcProxy::of(&store.server), store.kv().responder_of_put());
    for endpoint in [store.server.endpoint(), proxy.endpoint()] {
        let (client, options) =
            (Config::new(&[endpoint]).patient().build(), KvGet { serializable: true, ..KvGet::default() });
        let start = |number| client.kv().get_async(key(number), &options);
        until_combined(&client, || {
            (0..CROWD)
                .map(start)
                .collect::<Vec<_>>()
                .iter()
                .for_each(|get| assert_eq!(get.finish_responder(), expected));
        });
        (0..CROWD).for_each(|number| assert_eq!(start(number).finish_responder(), expected));
    }
}
