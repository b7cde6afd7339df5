//! When calls share a request, and what each of them keeps for itself.

use std::time::Duration;

use etcd_client::kv::{GetResponse, PutResponse};
use etcd_client::{ApiCode, Call, Client, Config, Context, ErrorKind, Outcome, Pending};
use etcd_test_clients::{ValueText, metric};
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::etcd::messages::TxnRequest;
use etcd_test_simulation::etcd::{Command, Refusal, Request, Version};
use etcd_test_simulation::machine::{self, now};
use etcd_test_simulation::network::{self, Condition};
use etcd_test_simulation::world::{Setup, World, simulate, sleep};

use crate::fixture::Asked::*;
use crate::fixture::*;

/// So many calls go alone before the next one waits.
pub(super) const ALONE: usize = 2;

/// Its connections are open, and it knows that the members take transactions.
fn client(world: &World, members: &[usize], configure: impl Fn(Config) -> Config) -> Client {
    let client = client_with(world, members, |config| configure(config.set("batch_writes", "true")));
    treat(world, |_, _| ServeAfter(ms(1)));
    succeed(puts(&client, None, "warm", ALONE + 2));
    succeed(gets(&client, None, ALONE + 2));
    treat(world, |_, _| Serve);
    sleep(ms(1));
    client
}

fn gets(client: &Client, context: Option<&Context>, count: usize) -> Vec<Pending<GetResponse>> {
    (0..count).map(|number| within(context, client.kv().get(format!("k{number}"))).start()).collect()
}

fn puts(client: &Client, context: Option<&Context>, prefix: &str, count: usize) -> Vec<Pending<PutResponse>> {
    (0..count).map(|number| within(context, client.kv().put(format!("{prefix}{number}"), "v")).start()).collect()
}

/// Starts the puts of `k0` to `k7`. Only the one at `position` gets the context.
pub(super) fn start_eight(
    position: usize,
    context: &Context,
    put: impl Fn(String) -> Call<PutResponse>,
) -> Vec<Pending<PutResponse>> {
    (0..8).map(|number| within((number == position).then_some(context), put(format!("k{number}"))).start()).collect()
}

/// The number of operations in each transaction since then.
fn batches_since(world: &World, since: Duration) -> Vec<usize> {
    let requests = world.etcd.requests();
    let txns =
        requests.iter().filter(|request| request.from == CLIENT && request.at >= since && &*request.method == "Txn");
    txns.map(|request| decode::<TxnRequest>(request).success.len()).collect()
}

pub(super) fn exists(world: &World, key: &str) -> bool {
    world.etcd.store().get(key.as_bytes(), i64::MAX).is_some()
}

#[test]
fn a_lone_call_goes_at_once_and_as_it_is() {
    on_cluster(|world| {
        let client = client_with(world, &[1], |config| config.set("batch_writes", "true"));
        for _ in 0..10 {
            client.kv().put("k", "v").wait().and_then(|_| client.kv().get("k").wait()).expect("a response");
        }
        assert_eq!((now(), batches_since(world, ms(0)).len(), metric(&client, "batches_total")), (ms(0), 0, 0.0));
    });
}

#[test]
fn a_call_does_not_wait_for_the_answer_of_a_distant_server() {
    for callers in [2, 16, 64] {
        on_cluster(move |world| {
            let client = client_of(world, &[1]);
            treat(world, |_, _| ServeAfter(ms(30)));
            (0..2).for_each(|_| succeed(gets(&client, None, callers)));
            let ((), took) = timed(|| succeed(gets(&client, None, callers)));
            assert!(took < ms(34), "{callers}: {took:?}");
        });
    }
}

#[test]
fn calls_that_go_alone_all_the_time_do_not_hold_a_batch_back() {
    on_cluster(|world| {
        let client = client(world, &[1], |config| config);
        treat_at(world, &[1], Write, ServeAfter(ms(5)));
        let put = || client.kv().put("hot", "").start();
        let first: Vec<_> = (0..=ALONE).map(|_| put()).collect();
        let later = (0..100).map(|_| (sleep(Duration::from_micros(200)), put()).1);
        let _later: Vec<_> = later.collect();
        for mut put in first {
            result_now(&mut put).expect("a put");
        }
    });
}

#[test]
fn the_callers_of_futures_come_to_share_one_batch() {
    const CALLERS: usize = 16;
    on_cluster(|world| {
        let client = client(world, &[1], |config| config);
        treat(world, |_, _| ServeAfter(Duration::from_micros(300)));
        let mut futures = gets(&client, None, CALLERS);
        for _ in 0..10 {
            let call_again = |future: Pending<GetResponse>| {
                future.wait().expect("a response");
                let next = client.kv().get("k").start();
                sleep(Duration::from_micros(10));
                next
            };
            futures = futures.into_iter().map(call_again).collect();
        }
        succeed(futures);
        let batches = batches_since(world, now() - ms(2));
        assert!(batches.iter().min() >= Some(&(CALLERS - ALONE)), "{batches:?}");
    });
}

#[test]
fn with_nothing_in_flight_a_get_leaves_at_once_although_results_are_not_taken() {
    for taken in [0, 7] {
        on_cluster(move |world| {
            let client = client(world, &[1], |config| config);
            treat(world, |_, _| ServeAfter(ms(1)));
            let before = metric(&client, "calls_total");
            let mut futures = gets(&client, None, 8);
            // A poll would take the result.
            while metric(&client, "calls_total") < before + 8.0 {
                sleep(Duration::from_micros(10));
            }
            succeed(futures.drain(..taken));
            assert_eq!(timed(|| client.kv().get("k").wait().expect("a response")).1, ms(1));
        });
    }
}

#[test]
fn a_read_does_not_join_a_request_that_has_left() {
    on_cluster(|world| {
        let client = client(world, &[1], |config| config);
        let _far = Condition::Delay { host: CLIENT, each_way: ms(100) }.impose();
        let mut earlier = gets(&client, None, 10);
        sleep(ms(150));
        as_other_client(world, |other| other.kv().put("k9", "new").wait().expect("a put"));
        assert_eq!(gets(&client, None, 10).remove(9).wait().expect("a get").value_text(), "new");
        assert_eq!(earlier.remove(9).wait().expect("a get").count, 0);
    });
}

#[test]
fn the_others_get_their_results_when_the_call_that_has_sent_a_batch_gives_up() {
    on_cluster(|world| {
        let client = client(world, &[1], |config| config);
        treat_at(world, &[1], Write, ServeAfter(ms(100)));
        let began = now();
        let context = cancellable();
        let mut futures = start_eight(ALONE, &context, |key| client.kv().put(key, "v"));
        sleep(ms(50));
        context.cancel();
        let failure = futures.remove(ALONE).wait().expect_err("cancelled");
        assert_eq!(
            (failure.kind(), failure.outcome(), now() - began),
            (ErrorKind::Canceled, Outcome::MaybeApplied, ms(50))
        );
        assert_eq!((failure.endpoint(), failure.list().len()), (Some(world.endpoints[1].as_str()), 1));
        assert!(failure.to_string().contains("waiting for the answer"), "{failure:?}");
        succeed(futures);
        assert_eq!(batches_since(world, began), [6]);
    });
}

#[test]
fn each_call_keeps_its_deadline_and_the_request_has_the_latest() {
    on_cluster(|world| {
        let client = client(world, &[1], |config| config);
        treat_at(world, &[1], Write, ServeAfter(ms(1500)));
        let (began, _alone) = (now(), puts(&client, None, "alone", ALONE));
        let mut short = puts(&client, Some(&Context::with_timeout(ms(1100))), "short", 2);
        let long = puts(&client, Some(&Context::with_timeout(ms(1900))), "long", 2);
        assert_eq!(verdict(short.remove(0).wait()), Err((ErrorKind::DeadlineExceeded, Outcome::MaybeApplied)));
        assert_eq!(now() - began, ms(1100));
        succeed(long);
        assert_eq!(batches_since(world, began), [4]);
    });
}

#[test]
fn a_short_deadline_does_not_wait_for_the_share_of_a_long_one() {
    on_cluster(|world| {
        let client = client(world, &[1, 2], |config| config);
        Outage::Frozen.strike(world, 1);
        let long = gets(&client, Some(&Context::with_timeout(ms(60_000))), 6);
        succeed(gets(&client, Some(&Context::with_timeout(ms(900))), 6));
        succeed(long);
    });
}

#[test]
fn a_write_that_leaves_before_its_batch_is_sent_is_not_applied() {
    // First the batch waits for its turn, and then for a connection.
    for is_connecting in [false, true] {
        on_cluster(move |world| {
            let client = client(world, &[1], |config| config);
            network::reset_connections(CLIENT);
            let _far = Condition::Delay { host: CLIENT, each_way: ms(50) }.impose();
            let context = cancellable();
            let mut futures = start_eight(5, &context, |key| client.kv().put(key, "v"));
            sleep(if is_connecting { ms(50) } else { Duration::from_micros(100) });
            context.cancel();
            assert_eq!(verdict(futures.remove(5).wait()), Err((ErrorKind::Canceled, Outcome::NotApplied)));
            succeed(futures);
            sleep(ms(5000));
            assert!(!exists(world, "k5") && exists(world, "k4") && exists(world, "k6"));
        });
    }
}

#[test]
fn writes_without_a_response_are_in_doubt_and_not_sent_again() {
    on_cluster(|world| {
        let client = client(world, &[1, 2], |config| config);
        treat_at(world, &[1], Write, Ignore);
        let (began, futures) = (now(), puts(&client, None, "k", 8));
        sleep(ms(100));
        network::reset_connections(CLIENT);
        assert!(
            futures.into_iter().all(|future| verdict(future.wait()) == Err((ErrorKind::Io, Outcome::MaybeApplied)))
        );
        assert_eq!(times_of(world, Write).iter().filter(|at| **at >= began).count(), ALONE + 1);
    });
}

#[test]
fn a_batch_has_one_receipt_and_its_lost_response_is_rebuilt() {
    on_cluster(|world| {
        let client = client(world, &[1, 2], |config| config.set("receipts", "r/"));
        let (began, futures) = (now(), puts(&client, None, "k", 30));
        let _deaf = Condition::OneWay { from: network::Host::Member(1), to: CLIENT }.impose();
        for (number, future) in futures.into_iter().enumerate() {
            let revision = future.wait().expect("a put").header.revision;
            let stored = world.etcd.store().get(format!("k{number}").as_bytes(), i64::MAX).cloned().expect("the key");
            assert_eq!((stored.version, stored.mod_revision), (1, revision));
        }
        assert!(batches_since(world, began).contains(&(30 - ALONE + 1)), "{:?}", batches_since(world, began));
    });
}

#[test]
fn a_server_that_refuses_transactions_gets_hardly_any_and_leaves_no_write_in_doubt() {
    const KINE: Refusal = Refusal { grpc_code: 2, message: "unsupported operations in txn request" };
    for refusal in [KINE, Refusal::UNKNOWN_METHOD, Refusal::PERMISSION_DENIED] {
        on_cluster(move |world| {
            let client = client_with(world, &[1], |config| config.set("batch_writes", "true"));
            let treatment =
                move |request: &Request| if &*request.method == "Txn" { Refuse(refusal) } else { ServeAfter(ms(1)) };
            world.etcd.intercept(treatment);
            for _ in 0..50 {
                succeed(puts(&client, None, "k", 8));
                succeed(gets(&client, None, 8));
            }
            assert!((1..=5).contains(&batches_since(world, ms(0)).len()), "{:?}", batches_since(world, ms(0)));
        });
    }
}

#[test]
fn an_etcd_that_a_cancelled_transaction_can_crash_gets_no_transaction_of_gets() {
    for (version, is_combined) in [(Version::V3_5_5, false), (Version::V3_4_23, true), (Version::V3_7_4, true)] {
        simulate(Setup { version, ..Setup::default() }, move |world| {
            let client = client_of(world, &[1]);
            treat(world, |_, _| ServeAfter(ms(1)));
            succeed(gets(&client, None, 20));
            let found = client.kv().get_many(["a", "b"]).wait().expect("both").kvs;
            assert!(matches!(found[..], [None, None]), "{found:?}");
            assert_eq!(!batches_since(world, ms(0)).is_empty(), is_combined, "{version:?}");
        });
    }
}

fn many_keys() -> Vec<String> {
    (0..300).map(|number| format!("m{number:03}")).collect()
}

#[test]
fn a_get_of_many_keys_shows_one_revision_and_begins_again_after_a_compaction() {
    for compacts in [false, true] {
        on_cluster(move |world| {
            let (client, keys, etcd) = (client_of(world, &[1]), many_keys(), world.etcd.clone());
            let before = client.kv().put_many(keys.iter().map(|key| (key, "old"))).wait().expect("all puts").revision;
            treat_at(world, &[1], Read, ServeAfter(ms(10)));
            machine::spawn(async move {
                machine::sleep(ms(15)).await;
                etcd.commit(|_| Command::put("m299", "new")).await;
                if compacts {
                    etcd.commit(|_| Command::Compact(before + 1)).await;
                }
            });
            let found = client.kv().get_many(&keys).wait().expect("all gets");
            let last = found.kvs[299].as_ref().expect("the key").value_text();
            assert_eq!((found.header.revision, last), if compacts { (before + 1, "new") } else { (before, "old") });
        });
    }
}

#[test]
fn each_request_of_many_keys_gets_the_request_timeout() {
    on_cluster(|world| {
        let (client, keys) = (client_of(world, &[1]), many_keys());
        treat_at(world, &[1], Write, ServeAfter(ms(3000)));
        client.kv().put_many(keys.iter().zip(&keys)).start().wait().expect("all puts");
        assert_eq!(now(), ms(9000));
        let failure = client.kv().put_many(keys.iter().zip(&keys)).timeout(ms(4000)).wait();
        let failure = failure.expect_err("too late");
        assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::DeadlineExceeded, Outcome::MaybeApplied));
        assert_eq!((failure.written_count(), failure.maybe_written_count()), (128, 128));

        treat_at(world, &[1], Write, Refuse(Refusal::LEASE_NOT_FOUND));
        let failure = client.kv().put_many(keys.iter().zip(&keys)).wait().expect_err("refused");
        assert_eq!(
            (failure.api_code(), failure.outcome(), (failure.written_count(), failure.maybe_written_count())),
            (Some(ApiCode::LEASE_NOT_FOUND), Outcome::NotApplied, (0, 0))
        );
    });
}
