//! Concurrent calls share requests, and each gets what it would have got alone.

use std::collections::BTreeSet;
use std::fmt::Debug;
use std::sync::mpsc;
use std::thread;
use std::time::Duration;

use etcd_client::kv::{GetOptions, GetResponse, PutOptions, PutResponse};
use etcd_client::{ApiCode, CallInfo, Client, Config, Context, Error, ErrorKind, Outcome, Output, Pending, Result};
use etcd_test_clients::{ValueText, metric};
use etcd_test_support::{EtcdCluster, EtcdServer, GrpcProxy, transport, wait_until};

use crate::kv::auth;
use crate::kv::comparable::{Found, responder, to_found};
use crate::kv::store::{
    Store, assert_names, at_revision, client_of, config, config_at, if_revision, not_applied, refused, v3_only,
    with_lease, with_ttl_ms,
};

pub(super) const CROWD: usize = 40;

fn batching(server: &EtcdServer) -> Config {
    config(server).set("batch_writes", "true")
}

pub(super) fn key(number: usize) -> String {
    format!("/own/{number:03}")
}

/// Starts all calls before it waits for any.
pub(super) fn at_once<T: Output>(start: impl Fn(usize) -> Pending<T>) -> Vec<Result<T>> {
    let running: Vec<_> = (0..CROWD).map(start).collect();
    running.into_iter().map(Pending::wait).collect()
}

fn get_all(client: &Client, options: &GetOptions) -> Vec<Result<GetResponse>> {
    at_once(|number| client.kv().get_with(key(number), options).start())
}

fn put_all(client: &Client, value: &[u8], options: &PutOptions) -> Vec<Result<PutResponse>> {
    at_once(|number| client.kv().put_with(key(number), value, options).start())
}

#[track_caller]
pub(super) fn assert_all_ok(results: &[Result<impl Debug>]) {
    assert!(results.iter().all(Result::is_ok), "{:?}", results.iter().find(|result| result.is_err()));
}

/// The call with the number 20 must have this refusal, which is returned, and all others must have succeeded.
#[track_caller]
fn refused_alone(mut results: Vec<Result<impl Debug>>, code: ApiCode) -> Error {
    let failure = refused(results.remove(20), code);
    assert_all_ok(&results);
    failure
}

fn batches(client: &Client) -> f64 {
    metric(client, "batches_total")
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
    let alone = Client::new(config(&store.server).namespace("n/").set("batch_reads", "false")).expect("a client");
    let past = store.base + 3;
    let find_all = |client: &Client, options: &GetOptions| -> Vec<Found> {
        get_all(client, options).into_iter().map(|get| to_found(&get.expect("a get"))).collect()
    };
    for options in [
        GetOptions::new(),
        GetOptions::new().serializable(true),
        GetOptions::new().keys_only(true),
        GetOptions::new().count_only(true),
        GetOptions::new().revision(past),
        GetOptions::new().mod_revisions(past, 0).limit(1),
    ] {
        let (client, expected) = (store.in_namespace("n/"), find_all(&alone, &options));
        until_combined(&client, || assert_eq!(find_all(&client, &options), expected, "{options:?}"));
    }
    assert_eq!(batches(&alone), 0.0);
}

#[test]
fn threads_share_requests_though_some_give_up() {
    let store = Store::empty();
    let client = Client::new(batching(&store.server)).expect("a client");
    let work = |number: usize| {
        let (key, mut expected) = (key(number), Vec::new());
        for round in 0..40_usize {
            let context = Context::new();
            let result = thread::scope(|scope| {
                if number.is_multiple_of(8) {
                    scope.spawn(|| context.cancel());
                }
                client.kv().put(format!("{key}/{round}"), round.to_string()).context(&context).wait()
            });
            match result {
                Ok(put) => {
                    let found = client.kv().get(format!("{key}/{round}")).wait().expect("a get");
                    assert_eq!(
                        (found.value_text(), found.kvs[0].mod_revision()),
                        (&*round.to_string(), put.header.revision)
                    );
                }
                Err(failure) if number.is_multiple_of(8) && failure.kind() == ErrorKind::Canceled => {
                    expected.extend((failure.outcome() == Outcome::NotApplied).then(|| format!("{key}/{round}")));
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
    assert!(metric(&client, "batched_calls_total") > 2.0 * batches(&client) && batches(&client) > 0.0);
}

#[test]
fn writes_share_a_revision_only_on_request_and_only_without_a_condition() {
    let store = Store::empty();
    let revisions = |results: Vec<Result<PutResponse>>| -> BTreeSet<_> {
        results.into_iter().map(|put| put.expect("a put").header.revision).collect()
    };
    assert_eq!(revisions(put_all(&store.client, b"", &PutOptions::new())).len(), CROWD);
    store.oracle.clear();

    let client = Client::new(batching(&store.server)).expect("a client");
    for options in [if_revision(0), with_ttl_ms(100_000), PutOptions::new().prev_kv(true)] {
        assert_eq!(revisions(put_all(&client, b"", &options)).len(), CROWD, "{options:?}");
    }
    assert_eq!(revisions(put_all(&client, &[0; 10_000], &PutOptions::new())).len(), CROWD);
    assert_eq!(revisions(at_once(|_| client.kv().put("same", "").start())).len(), CROWD);
    let session = client.session(Duration::ZERO).wait().expect("a session");
    let locks: Vec<_> = (0..CROWD).map(|number| session.lock(format!("lock{number}")).start()).collect();
    for lock in locks {
        drop(lock.wait().expect("a lock"));
    }
    assert_eq!(batches(&client), 0.0);

    // Over TLS the client has a user, whose puts with a lease go alone.
    let lease = transport::encrypted().is_none().then(|| store.oracle.grant());
    let options = lease.map_or_else(PutOptions::new, with_lease);
    until_combined(&client, || {
        for (number, put) in put_all(&client, b"v", &options).into_iter().enumerate() {
            let found = client.kv().get(key(number)).wait().expect("a get");
            assert_eq!(
                (found.kvs[0].mod_revision(), found.kvs[0].lease()),
                (put.expect("a put").header.revision, lease)
            );
        }
    });
    until_combined(&client, || {
        (0..CROWD).step_by(2).for_each(|number| _ = store.oracle.put(format!("d{number}"), ""));
        let deletes = at_once(|number| client.kv().delete(format!("d{number}")).start());
        assert!(deletes.into_iter().map(|delete| delete.expect("a delete").deleted).eq([1, 0].repeat(CROWD / 2)));
    });
}

#[test]
fn each_call_has_its_own_hook_and_metrics_and_one_with_a_traceparent_goes_alone() {
    let store = Store::empty();
    let (sender, calls) = mpsc::channel();
    let hooked = config(&store.server).hook(move |_| {
        let sender = sender.clone();
        move |call: &CallInfo, _: Option<&Error>| _ = sender.send((call.operation(), call.attempts(), call.endpoint()))
    });
    let (client, mut count) = (Client::new(hooked).expect("a client"), 0);
    until_combined(&client, || count += get_all(&client, &GetOptions::new()).len());
    for call in calls.iter().take(count) {
        assert_eq!(call, ("kv_get", 1, Some(store.server.endpoint())));
    }
    assert_eq!(metric(&client, "calls_total"), count as f64);

    let traced = config(&store.server).hook(|call| {
        call.set_traceparent("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01").expect("a traceparent");
        |_: &CallInfo, _: Option<&Error>| {}
    });
    let traced = Client::new(traced).expect("a client");
    (0..10).for_each(|_| assert_all_ok(&get_all(&traced, &GetOptions::new())));
    assert_eq!(batches(&traced), 0.0);
}

#[test]
fn a_refused_call_fails_alone_and_does_not_double_the_requests_of_the_others() {
    let (server, _) = auth::start();
    let bob = Client::new(batching(&server).credentials("bob", auth::PASSWORD)).expect("a client");
    let requests = || ["Range", "Put", "Txn"].map(|method| server.count_of_calls(method)).iter().sum::<u64>();
    // First the denied key stays the same, and then it is another one each time.
    for (is_same, most) in [(true, 3 * 2 * 40 * CROWD / 4), (false, 5 * 2 * 40 * CROWD / 4)] {
        let before = requests();
        for round in 0..40 {
            let key = |number| {
                if number == 20 { format!("/denied/{}", if is_same { 0 } else { round }) } else { key(number) }
            };
            let gets = at_once(|number| bob.kv().get(key(number)).start());
            let puts = at_once(|number| bob.kv().put(key(number), "").start());
            assert_names(&refused_alone(gets, ApiCode::PERMISSION_DENIED), &[&key(20)]);
            assert_names(&refused_alone(puts, ApiCode::PERMISSION_DENIED), &[&key(20)]);
        }
        assert!(requests() - before < most as u64, "{} requests", requests() - before);
    }
}

#[test]
fn a_missing_lease_or_revision_fails_only_its_own_call() {
    let store = Store::empty();
    let writer = Client::new(batching(&store.server)).expect("a client");
    until_combined(&writer, || {
        let puts = at_once(|number| match number {
            20 => writer.kv().put_with("bad", "", &with_lease(77)).start(),
            _ => writer.kv().put(key(number), "").start(),
        });
        refused_alone(puts, ApiCode::LEASE_NOT_FOUND);
    });
    let reader = Client::new(batching(&store.server)).expect("a client");
    until_combined(&reader, || {
        let gets = at_once(|number| match number {
            20 => reader.kv().get_with(key(number), &at_revision(1 << 40)).start(),
            _ => reader.kv().get(key(number)).start(),
        });
        refused_alone(gets, ApiCode::FUTURE_REVISION);
    });
}

#[test]
fn the_permissions_of_a_lease_and_of_a_new_login_hold() {
    let (server, root) = auth::start();
    let lease = root.leases().grant(Duration::from_secs(100)).wait().expect("a lease").id;
    root.kv().put_with("/secret", "", &with_lease(lease)).wait().expect("a put");
    let client = Client::new(batching(&server).credentials("root", "toor")).expect("a client");
    let secrets = || at_once(|_| client.kv().get("/secret").start());
    until_combined(&client, || assert_all_ok(&secrets()));
    client.set_credentials("bob", auth::PASSWORD).expect("new credentials");
    let many = client.kv().put_many_with([(key(1), ""), (key(2), "")], &with_lease(lease));
    refused(many.wait(), ApiCode::PERMISSION_DENIED);
    for put in put_all(&client, b"", &with_lease(lease)) {
        refused(put, ApiCode::PERMISSION_DENIED);
    }
    for get in secrets() {
        refused(get, ApiCode::PERMISSION_DENIED);
    }
}

#[test]
fn lowered_limits_are_learnt() {
    let server = v3_only().extra_args(["--max-txn-ops=6", "--max-request-bytes=10000"]).start();
    for (value, has_receipts) in [(&[0; 10][..], false), (&[0; 10], true), (&[0; 3000], false)] {
        let config = batching(&server);
        let config = if has_receipts { config.set("receipts", "r/") } else { config };
        let client = Client::new(config).expect("a client");
        wait_until("writes share a revision", || {
            let puts = put_all(&client, value, &PutOptions::new());
            assert_all_ok(&get_all(&client, &GetOptions::new()));
            puts.into_iter().map(|put| put.expect("a put").header.revision).collect::<BTreeSet<_>>().len()
                < CROWD * 3 / 4
        });
    }
}

#[test]
fn the_limit_on_a_response_holds_for_each_call() {
    let store = Store::empty();
    (0..CROWD)
        .for_each(|number| _ = store.oracle.put(key(number), vec![b'v'; if number == 20 { 30_000 } else { 9000 }]));
    let client = Client::new(batching(&store.server).set("max_response_bytes", "20000")).expect("a client");
    until_combined(&client, || {
        let mut results = get_all(&client, &GetOptions::new());
        not_applied(results.remove(20), ErrorKind::TooLarge);
        assert!(results.into_iter().all(|get| get.expect("a get").kvs[0].value().len() == 9000));
    });
    let strict = Client::new(batching(&store.server).set("max_response_bytes", "200")).expect("a client");
    until_combined(&strict, || assert_all_ok(&put_all(&strict, b"", &PutOptions::new())));
}

#[test]
fn large_values_are_soon_read_alone() {
    let store = Store::empty();
    (0..CROWD).for_each(|number| _ = store.oracle.put(key(number), vec![b'v'; 200_000]));
    (0..2).for_each(|_| assert_all_ok(&get_all(&store.client, &GetOptions::new())));
    let before = batches(&store.client);
    (0..12).for_each(|_| assert_all_ok(&get_all(&store.client, &GetOptions::new())));
    assert_eq!(batches(&store.client), before);
}

#[test]
fn a_full_store_still_serves_gets_and_deletes() {
    let server = v3_only().extra_args(["--quota-backend-bytes=2000000"]).start();
    let filler = client_of(&server);
    for has_receipts in [false, true] {
        (0..CROWD)
            .for_each(|number| drop(filler.kv().put(format!("{has_receipts}{number}"), "").wait().expect("a put")));
    }
    (0..).find(|number| filler.kv().put(format!("fill{number}"), [0; 100_000]).wait().is_err());
    for has_receipts in [false, true] {
        let config = if has_receipts { batching(&server).set("receipts", "r/") } else { batching(&server) };
        let new = || Client::new(config.clone()).expect("a client");
        assert_all_ok(&get_all(&new(), &GetOptions::new()));
        let client = new();
        let deletes = at_once(|number| client.kv().delete(format!("{has_receipts}{number}")).start());
        assert!(deletes.into_iter().all(|delete| delete.expect("a delete").deleted == 1));
        assert!(
            put_all(&new(), b"", &PutOptions::new())
                .into_iter()
                .all(|put| put.expect_err("full").api_code() == Some(ApiCode::NO_SPACE))
        );
    }
    assert!(filler.kv().get_many(["fill0", "none"]).wait().expect("two gets").kvs[0].is_some());
}

#[test]
fn a_learner_serves_serializable_gets() {
    // A learner refuses logins.
    let mut cluster = EtcdCluster::start_with(1, v3_only().plain().without_auth());
    let voter = client_of(&cluster.members()[0]);
    voter.kv().put(key(7), "v").wait().expect("a put");
    cluster.grow(|url| drop(voter.members().add_learner([url]).wait().expect("a learner")));
    let (client, options) = (client_of(&cluster[1]), GetOptions::new().serializable(true));
    wait_until("the learner has the key", || {
        client.kv().get_with(key(7), &options).wait().is_ok_and(|found| found.count == 1)
    });
    until_combined(&client, || assert_eq!(get_all(&client, &options)[7].as_ref().expect("a get").value_text(), "v"));
    assert!(client.kv().get_many_with([key(6), key(7)], &options).wait().expect("two gets").kvs[1].is_some());
    assert_eq!(metric(&client, "failovers_total"), 0.0);
}

#[test]
fn a_part_of_a_batch_names_its_member_also_from_the_cache_of_a_proxy() {
    if transport::skips_over_tls("the proxy has no certificates") {
        return;
    }
    let store = Store::with(&(0..CROWD).map(key).collect::<Vec<_>>());
    let proxy = GrpcProxy::of(&store.server);
    let expected = responder(store.kv().put("a", "").wait().expect("a put").header);
    for endpoint in [store.server.endpoint(), proxy.endpoint()] {
        let client = Client::new(config_at(endpoint)).expect("a client");
        let options = GetOptions::new().serializable(true);
        let start = |number| client.kv().get_with(key(number), &options).start();
        until_combined(&client, || {
            for get in at_once(start) {
                assert_eq!(responder(get.expect("a get").header), expected);
            }
        });
        for number in 0..CROWD {
            assert_eq!(responder(start(number).wait().expect("a get").header), expected);
        }
    }
}
