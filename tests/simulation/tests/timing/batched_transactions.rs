//! Which transactions share a request, and what each of them learns if that is interrupted.

use std::time::Duration;

use etcd_client::kv::{Compare, DeleteOptions, GetOptions, PutOptions, PutResponse, Relation, Txn};
use etcd_client::{Client, Config, ErrorKind, LogLevel, Outcome, Pending};
use etcd_test_clients::{Journal, metric};
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::etcd::messages::request_op::Request::{RequestPut, RequestRange, RequestTxn};
use etcd_test_simulation::etcd::messages::{RangeRequest, TxnRequest};
use etcd_test_simulation::etcd::{Refusal, Request, Version};
use etcd_test_simulation::machine::now;
use etcd_test_simulation::network::{self, Condition, Host};
use etcd_test_simulation::world::{Setup, World, simulate, sleep};

use crate::batches::{ALONE, exists, start_eight};
use crate::fixture::*;

#[track_caller]
fn on_new_etcd(test: impl FnOnce(&World) + 'static) {
    simulate(Setup { version: Version::V3_7_4, ..Setup::default() }, test);
}

fn batching(config: Config) -> Config {
    config.set("batch_transactions", "true")
}

/// It knows that its member takes batches. Each request takes a millisecond.
fn client(world: &World, configure: impl Fn(Config) -> Config) -> Client {
    let client = client_with(world, &[1], |config| configure(batching(config)));
    treat(world, |_, _| ServeAfter(ms(1)));
    succeed(creates(&client, "warm", ALONE + 2));
    sleep(ms(1));
    client
}

fn creates(client: &Client, prefix: &str, count: usize) -> Vec<Pending<PutResponse>> {
    let if_absent = PutOptions::new().prev_revision(0);
    (0..count).map(|number| client.kv().put_with(format!("{prefix}{number}"), "v", &if_absent).start()).collect()
}

fn batches_since(world: &World, since: Duration) -> Vec<TxnRequest> {
    let requests = world.etcd.requests();
    let txns =
        requests.iter().filter(|request| request.from == CLIENT && request.at >= since && &*request.method == "Txn");
    txns.map(decode::<TxnRequest>).filter(|txn| calls_in(txn) > 0).collect()
}

/// Every call of a batch writes, unlike the nested transaction that checks the revision of a lone call's get.
fn calls_in(batch: &TxnRequest) -> usize {
    let only_reads = |txn: &TxnRequest| {
        txn.success.iter().chain(&txn.failure).all(|operation| matches!(operation.request, Some(RequestRange(_))))
    };
    let nested = batch.success.iter().filter_map(|operation| operation.request.as_ref());
    nested.filter(|request| matches!(request, RequestTxn(txn) if !only_reads(txn))).count()
}

/// The number of calls in each batch that `act` causes.
fn batches_of(world: &World, act: impl FnOnce()) -> Vec<usize> {
    // For a moment, new calls count as those of the last batch that come back.
    sleep(ms(5));
    let began = now();
    act();
    batches_since(world, began).iter().map(calls_in).collect()
}

#[test]
fn a_lone_call_goes_at_once_and_as_it_is() {
    on_new_etcd(|world| {
        let client = client_with(world, &[1], batching);
        (0..10).for_each(|number| succeed(creates(&client, &number.to_string(), 1)));
        assert_eq!((now(), batches_since(world, ms(0)).len()), (ms(0), 0));
    });
}

#[test]
fn two_calls_share_a_request_unless_one_writes_what_the_other_touches() {
    on_new_etcd(|world| {
        let client = client(world, |config| config.namespace("n/"));
        let if_empty = |key, end| Txn::new().when(Compare::version(key, Relation::Equal, 0).range_end(end));
        let one = Txn::new().when(Compare::value("read", Relation::Equal, "")).put("b", "").otherwise().delete("d");
        let cases = [
            (Txn::new().get("read"), true),
            (if_empty("a", "b"), true),
            (if_empty("e", "\0"), true),
            (if_empty("a", "c"), false),
            (if_empty("c", "\0"), false),
            (Txn::new().when(Compare::value("b", Relation::Equal, "")), false),
            (Txn::new().get("d"), false),
            (Txn::new().delete("d"), false),
            (Txn::new().otherwise().nested(&Txn::new().delete("read")), false),
        ];
        for (number, (other, is_shared)) in cases.into_iter().enumerate() {
            let other = other.put("own", "");
            for (order, pair) in [[&one, &other], [&other, &one]].into_iter().enumerate() {
                let batches = batches_of(world, || {
                    let alone = creates(&client, &format!("{number}/{order}/"), ALONE);
                    let commits = pair.map(|txn| client.kv().commit(txn).start());
                    succeed(alone);
                    succeed(commits);
                });
                assert_eq!(batches, Vec::from_iter(is_shared.then_some(2)), "case {number}");
            }
        }
    });
}

#[test]
fn only_the_applications_small_transactions_that_write_are_nested() {
    let txns: [fn(&str) -> Txn; 6] = [
        |key| Txn::new().get(key),
        |key| Txn::new().delete_with(key, &DeleteOptions::new().prefix(true)),
        |key| Txn::new().delete(key).delete(key),
        |key| Txn::new().put(key, "").get_with(key, &by_prefix()),
        |key| (0..16).fold(Txn::new().put(key, ""), |txn, _| txn.get(key)),
        |key| Txn::new().put_with(key, "", &PutOptions::new().ttl(ms(9000))),
    ];
    on_new_etcd(move |world| {
        let client = client(world, |config| config);
        let before = metric(&client, "batches_total");
        let keys: [String; 8] = std::array::from_fn(|number| format!("k{number}"));
        succeed(keys.each_ref().map(|key| client.kv().put(key, "").start()));
        assert_eq!(metric(&client, "batches_total"), before, "plain puts");
        for (position, txn) in txns.into_iter().enumerate() {
            succeed(keys.each_ref().map(|key| client.kv().commit(&txn(key)).start()));
            assert_eq!(metric(&client, "batches_total"), before, "transaction {position}");
        }
        let session = client.session(Duration::ZERO).wait().expect("a session");
        let locks: Vec<_> = (0..8).map(|number| session.lock(format!("lock{number}")).start()).collect();
        succeed(locks);
        assert_eq!(metric(&client, "batches_total"), before);
    });
}

#[test]
fn a_full_batch_leaves_room_for_its_nested_operations_and_its_receipt() {
    for (has_receipts, most) in [(false, 127), (true, 126)] {
        on_new_etcd(move |world| {
            let client = client(world, |config| if has_receipts { config.set("receipts", "r/") } else { config });
            assert_eq!(batches_of(world, || succeed(creates(&client, "k", ALONE + 140))), [most, 140 - most]);
        });
    }
}

#[test]
fn the_largest_values_that_a_batch_can_return_fit_the_limit_on_a_response() {
    for (limit, expected) in [(3 << 20, &[][..]), (5 << 20, &[3, 3, 3])] {
        on_new_etcd(move |world| {
            let client = client(world, |config| config.set("max_response_bytes", limit.to_string()));
            assert_eq!(batches_of(world, || succeed(creates(&client, "k", ALONE + 9))), expected);
        });
    }
}

#[test]
fn a_comparison_that_does_not_hold_is_no_reason_to_go_alone() {
    on_new_etcd(|world| {
        let client = client(world, |config| config);
        succeed(creates(&client, "k", 8));
        for number in 0..8 {
            let if_absent = PutOptions::new().prev_revision(0);
            client.kv().put_with(format!("k{number}"), "", &if_absent).wait().expect_err("it exists");
        }
        let create_again = || {
            for future in creates(&client, "k", 8) {
                assert_eq!(verdict(future.wait()), Err((ErrorKind::Condition, Outcome::NotApplied)));
            }
        };
        assert_eq!(batches_of(world, create_again), [8 - ALONE]);
        assert_eq!(metric(&client, "failed_calls_total"), 0.0);
    });
}

#[test]
fn a_quota_that_overlooks_nested_operations_sees_which_batches_put() {
    on_new_etcd(|world| {
        let (client, began) = (client(world, |config| config), now());
        let puts = creates(&client, "k", 8);
        let deletes: Vec<_> =
            (0..6).map(|number| client.kv().commit(&Txn::new().delete(number.to_string())).start()).collect();
        succeed(puts);
        succeed(deletes);
        let shows_put = |batch: &TxnRequest| batch.failure.iter().any(|it| matches!(it.request, Some(RequestPut(_))));
        let mut batches: Vec<_> = batches_since(world, began).iter().map(|it| (calls_in(it), shows_put(it))).collect();
        batches.sort_unstable();
        assert_eq!(batches, [(6 - ALONE, false), (8 - ALONE, true)]);
    });
}

#[test]
fn nothing_is_nested_unless_the_server_is_known_to_check_the_permissions() {
    for (version, tells_release) in [(Version::V3_4_23, true), (Version::V3_5_5, true), (Version::V3_7_4, false)] {
        for has_receipts in [false, true] {
            simulate(Setup { version, ..Setup::default() }, move |world| {
                world.etcd.intercept(move |request: &Request| match &*request.method {
                    "Status" if !tells_release => Refuse(Refusal::PERMISSION_DENIED),
                    _ => ServeAfter(ms(1)),
                });
                let client =
                    client_with(world, &[1], |it| batching(if has_receipts { it.set("receipts", "r/") } else { it }));
                (0..20).for_each(|round| succeed(creates(&client, &format!("{round}/"), 8)));
                assert_eq!(batches_since(world, ms(0)), []);
                assert!(metric(&client, "batches_total") <= 1.0, "calls keep waiting for batches that cannot leave");
            });
        }
    }
}

#[test]
fn batches_resume_a_minute_after_a_server_was_last_found_unfit() {
    on_new_etcd(|world| {
        world.etcd.intercept(|request: &Request| match &*request.method {
            "Status" if request.at < ms(90_000) => Refuse(Refusal::PERMISSION_DENIED),
            _ => ServeAfter(ms(1)),
        });
        let client = client_with(world, &[1], batching);
        for (second, is_batched) in [(0, false), (61, false), (100, false), (122, true)] {
            sleep_until(Duration::from_secs(second));
            let load = || (0..20).for_each(|round| succeed(creates(&client, &format!("{second}/{round}/"), 8)));
            assert_eq!(!batches_of(world, load).is_empty(), is_batched, "after {second} s");
        }
    });
}

#[test]
fn a_client_with_a_user_nests_nothing_until_every_endpoint_has_told_its_release() {
    for treatment in [Refuse(Refusal::PERMISSION_DENIED), Ignore] {
        simulate(Setup { version: Version::V3_7_4, has_users: true, ..Setup::default() }, move |world| {
            world.etcd.intercept(move |request: &Request| match (&*request.method, request.member) {
                ("Status", 2) if request.at < ms(30_000) => treatment.clone(),
                _ => ServeAfter(ms(1)),
            });
            let client = client_with(world, &[1, 2], batching);
            for (second, is_batched) in [(0, false), (10, false), (70, true)] {
                sleep_until(Duration::from_secs(second));
                let load = || (0..20).for_each(|round| succeed(creates(&client, &format!("{second}/{round}/"), 8)));
                assert_eq!(!batches_of(world, load).is_empty(), is_batched, "after {second} s");
            }
        });
    }
}

#[test]
fn a_put_that_returns_the_previous_value_goes_alone_if_the_client_has_a_user() {
    for has_users in [false, true] {
        simulate(Setup { version: Version::V3_7_4, has_users, ..Setup::default() }, move |world| {
            let client = client(world, |config| config);
            let is_batched = |prev_kv| {
                let options = PutOptions::new().prev_kv(prev_kv);
                let commit =
                    |number: usize| client.kv().commit(&Txn::new().put_with(number.to_string(), "v", &options)).start();
                let load = || (0..20).for_each(|_| succeed((0..8).map(commit).collect::<Vec<_>>()));
                !batches_of(world, load).is_empty()
            };
            assert!(is_batched(false));
            assert_eq!(is_batched(true), !has_users);
        });
    }
}

#[test]
fn a_member_that_is_no_endpoint_is_asked_until_it_answers_and_named_once_meanwhile() {
    simulate(Setup { version: Version::V3_7_4, has_users: true, ..Setup::default() }, |world| {
        let journal = Journal::new();
        let client = client_with(world, &[1], |config| journal.on(batching(config), LogLevel::Warn));
        let connects_at = |second: u64| {
            sleep_until(Duration::from_secs(second));
            let before = network::traffic(CLIENT).connects;
            succeed(creates(&client, &format!("{second}/"), 8));
            sleep(ms(3000));
            network::traffic(CLIENT).connects - before
        };
        let cut = Condition::OneWay { from: CLIENT, to: Host::Member(2) }.impose();
        connects_at(0);
        connects_at(10);
        cut.lift();
        connects_at(20);
        assert!(world.etcd.requests().iter().any(|request| request.from == CLIENT && request.member == 2));
        assert_eq!(connects_at(30), 0);
        let warnings = journal.texts(LogLevel::Warn);
        assert!(matches!(&warnings[..], [line] if line.contains(&world.endpoints[2])), "{warnings:?}");
    });
}

#[test]
fn an_unfit_member_keeps_batches_off_after_the_client_has_left_it() {
    for is_removed in [false, true] {
        on_new_etcd(move |world| {
            world.etcd.intercept(move |request: &Request| match (&*request.method, request.member) {
                ("Status", 1) if is_removed || request.at < ms(90_000) => Refuse(Refusal::PERMISSION_DENIED),
                ("Status", 1) if request.at < ms(150_000) => Ignore,
                ("Txn", 1) if request.at > ms(30_000) => Refuse(Refusal::NO_LEADER),
                _ => ServeAfter(ms(1)),
            });
            let client = client_with(world, &[1, 2], batching);
            for second in [0, 40, 61, 122, 140, 190] {
                sleep_until(Duration::from_secs(second));
                if is_removed && second == 190 {
                    client.set_endpoints(&world.endpoints[2..]).expect("one endpoint");
                }
                let load = || (0..20).for_each(|round| succeed(creates(&client, &format!("{second}/{round}/"), 8)));
                assert_eq!(batches_of(world, load).is_empty(), second < 190, "after {second} s");
            }
            let requests = world.etcd.requests();
            let questions = requests.iter().filter(|request| (&*request.method, request.member) == ("Status", 1));
            assert_eq!(questions.count(), if is_removed { 3 } else { 4 });
        });
    }
}

#[test]
fn a_cancelled_call_is_in_doubt_only_if_its_batch_has_left() {
    for (pause, outcome) in [(Duration::from_micros(100), Outcome::NotApplied), (ms(50), Outcome::MaybeApplied)] {
        on_new_etcd(move |world| {
            let client = client(world, |config| config);
            treat(world, |_, _| ServeAfter(ms(100)));
            let if_absent = PutOptions::new().prev_revision(0);
            let context = cancellable();
            let mut futures = start_eight(ALONE, &context, |key| client.kv().put_with(key, "v", &if_absent));
            sleep(pause);
            let cancelled = futures.remove(ALONE);
            context.cancel();
            assert_eq!(verdict(cancelled.wait()), Err((ErrorKind::Canceled, outcome)));
            succeed(futures);
            assert_eq!(exists(world, &format!("k{ALONE}")), outcome == Outcome::MaybeApplied);
        });
    }
}

#[test]
fn a_lost_response_is_rebuilt_in_a_few_round_trips_unless_the_history_is_gone() {
    for compacts in [false, true] {
        on_new_etcd(move |world| {
            let client = client(world, |config| config.set("receipts", "r/"));
            client.kv().put("k7", "taken").wait().expect("a put");
            let _far = Condition::Delay { host: CLIENT, each_way: ms(50) }.impose();
            let (began, futures) = (now(), creates(&client, "k", 100));
            while !exists(world, "k99") {
                sleep(ms(1));
            }
            network::reset_connections(CLIENT);
            as_other_client(world, move |other| {
                let revision = other.kv().delete("k7").wait().expect("a delete").header.revision;
                if compacts {
                    other.kv().compact(revision).wait().expect("a compaction");
                }
            });
            let mut futures = futures.into_iter().enumerate();
            // Dropping them would cancel them.
            let _alone: Vec<_> = futures.by_ref().take(ALONE).collect();
            for (number, future) in futures {
                let expected = match number {
                    _ if compacts => Err((ErrorKind::Api, Outcome::MaybeApplied)),
                    7 => Err((ErrorKind::Condition, Outcome::NotApplied)),
                    _ => Ok(()),
                };
                assert_eq!(verdict(future.wait()), expected, "call {number}");
                assert_eq!(exists(world, &format!("k{number}")), number != 7);
            }
            assert_eq!(batches_since(world, began).len(), 2, "it is sent again");
            assert!(now() - began < ms(1500), "{:?}", now() - began);
        });
    }
}

#[test]
fn with_receipts_a_call_that_is_hard_to_rebuild_goes_alone() {
    let cases: [(fn() -> Txn, bool); 3] = [
        (|| Txn::new().get("a"), true),
        (|| Txn::new().when(Compare::version("a", Relation::Equal, 0).range_end("b")), false),
        (|| Txn::new().get_with("a", &GetOptions::new().revision(1)), false),
    ];
    on_new_etcd(move |world| {
        let client = client(world, |config| config.set("receipts", "r/"));
        for (position, (begin, is_shared)) in cases.into_iter().enumerate() {
            let commit = |number| client.kv().commit(&begin().put(format!("k{number}"), "")).start();
            let batches = batches_of(world, || succeed((0..8).map(commit).collect::<Vec<_>>()));
            assert_eq!(batches, Vec::from_iter(is_shared.then_some(8 - ALONE)), "case {position}");
        }
    });
}

/// The last call must write the key "last".
fn lose_response<T>(world: &World, start: impl FnOnce() -> T) -> T {
    let _far = Condition::Delay { host: CLIENT, each_way: ms(50) }.impose();
    let futures = start();
    while !exists(world, "last") {
        sleep(ms(1));
    }
    network::reset_connections(CLIENT);
    futures
}

#[test]
fn a_key_that_cannot_be_read_leaves_only_its_own_call_in_doubt() {
    on_new_etcd(|world| {
        let client = client(world, |config| config.set("receipts", "r/"));
        world.etcd.intercept(|request: &Request| match &*request.method {
            "Range" if decode::<RangeRequest>(request).key == "hidden" => Refuse(Refusal::PERMISSION_DENIED),
            _ => ServeAfter(ms(1)),
        });
        let (puts, [hidden, last]) = lose_response(world, || {
            let puts = creates(&client, "k", 6);
            let txns = [Txn::new().delete("hidden").put("own", ""), Txn::new().put("last", "")];
            (puts, txns.map(|txn| client.kv().commit(&txn).start()))
        });
        let failure = hidden.wait().expect_err("its part is lost");
        assert_eq!(failure.outcome(), Outcome::MaybeApplied);
        assert!(failure.to_string().contains("permission denied"), "{failure:?}");
        succeed(puts);
        last.wait().expect("a commit");
        assert_eq!(metric(&client, "failed_calls_total"), 1.0);
    });
}

#[test]
fn a_comparison_is_rebuilt_without_the_value_unless_it_needs_that_or_the_lease() {
    on_new_etcd(|world| {
        let client = client(world, |config| config.set("receipts", "r/"));
        let txn = Txn::new()
            .when(Compare::version("version", Relation::Equal, 0))
            .when(Compare::lease("lease", Relation::Equal, 0))
            .when(Compare::value("warm0", Relation::Equal, "v"))
            .put("last", "");
        let (puts, commit) = lose_response(world, || (creates(&client, "k", 6), client.kv().commit(&txn).start()));
        succeed(puts);
        commit.wait().expect("a commit");
        let requests = world.etcd.requests();
        let gets: Vec<_> = requests.iter().filter(|it| &*it.method == "Range").map(decode::<RangeRequest>).collect();
        let is_keys_only = |key: &str| gets.iter().find(|get| get.key == key).expect("a get").keys_only;
        assert_eq!(["version", "lease", "warm0"].map(is_keys_only), [true, false, false]);
    });
}

#[test]
fn a_call_that_has_returned_a_large_value_goes_alone_the_next_time() {
    let calls: [fn(&Client); 2] = [
        |client| drop(client.kv().put_with("large", "", &PutOptions::new().prev_revision(0)).start().wait()),
        |client| drop(client.kv().commit(&Txn::new().get("large").put("own", "")).start().wait()),
    ];
    for call in calls {
        for (others, first_batches) in [(0, &[][..]), (ALONE + 4, &[5])] {
            on_new_etcd(move |world| {
                as_other_client(world, |other| other.kv().put("large", "v".repeat(40 << 10)).wait().expect("a put"));
                let client = client(world, |config| config);
                let round = |prefix, count| {
                    batches_of(world, || {
                        let futures = creates(&client, prefix, count);
                        call(&client);
                        succeed(futures);
                    })
                };
                assert_eq!(round("a", others), first_batches);
                assert_eq!(round("b", ALONE + 4), [4]);
                assert_eq!(round("c", ALONE + 4), [4]);
            });
        }
    }
}
