//! How the updates of one key take turns, and how they share a commit with `combine_updates`.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::time::Duration;

use etcd_test_harness::capi::kv::arguments::ETCD_EQUAL;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Context, Failure, KvPut, KvResult, Stm, Txn};
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::etcd::messages::{RangeRequest, RequestOp, TxnRequest, request_op};
use etcd_test_simulation::machine::{Process, now};
use etcd_test_simulation::network::{Condition, Host};
use etcd_test_simulation::world::{World, sleep};
use prost::Message;

use crate::fixture::Asked::*;
use crate::fixture::*;

const ROUND_TRIP: Duration = Duration::from_millis(10);

fn number(value: Option<String>) -> u32 {
    value.map_or(0, |value| value.parse().unwrap_or(0))
}

fn plus(step: u32, value: Option<String>) -> Option<String> {
    Some((number(value) + step).to_string())
}

fn verdict(result: KvResult) -> (i32, i32) {
    result.map_or_else(|failure| (failure.status, failure.outcome), |_| (ETCD_OK, ETCD_APPLIED))
}

/// What 16 threads have done that add 1 to the key `n`, again and again.
#[derive(Default)]
struct Crowd {
    updates: Cell<u32>,
    longest: Cell<Duration>,
    failures: RefCell<Vec<Failure>>,
    should_stop: Cell<bool>,
}

impl Crowd {
    fn count(&self, client: &Client) {
        while !self.should_stop.get() {
            let (result, took) = timed(|| client.kv().update("n", None, |value| plus(1, value)));
            self.longest.set(self.longest.get().max(took));
            match result {
                Ok(_) => self.updates.set(self.updates.get() + 1),
                Err(failure) => self.failures.borrow_mut().push(failure),
            }
        }
    }

    fn updates_in(&self, time: Duration) -> u32 {
        let before = self.updates.get();
        sleep(time);
        self.updates.get() - before
    }
}

/// `test` returns what it has added itself. The sum must be exact, and no update of the crowd may fail.
fn beside_a_crowd(combines: bool, test: impl FnOnce(&World, &Client, &Crowd) -> u32 + 'static) {
    beside_a_crowd_of(
        move |world| client_with(world, &[1], |it| it.set("combine_updates", &combines.to_string())),
        test,
    );
}

fn beside_a_crowd_of(
    connect: impl FnOnce(&World) -> Client + 'static,
    test: impl FnOnce(&World, &Client, &Crowd) -> u32 + 'static,
) {
    on_cluster(move |world| {
        let _delays =
            [CLIENT, Host::Client(1)].map(|host| Condition::Delay { host, each_way: ROUND_TRIP / 2 }.impose());
        let client = Rc::new(connect(world));
        let crowd = Rc::new(Crowd::default());
        let threads = [(); 16].map(|()| {
            let (crowd, client) = (crowd.clone(), client.clone());
            Process::current().spawn_thread(move || crowd.count(&client))
        });
        sleep(ms(203));
        crowd.longest.take();
        let added = test(world, &client, &crowd);
        crowd.should_stop.set(true);
        threads.into_iter().for_each(|thread| thread.join());
        assert_eq!(*crowd.failures.borrow(), []);
        assert_eq!(client.kv().get("n").expect("a get").value(), (crowd.updates.get() + added).to_string());
    });
}

#[test]
fn a_contended_update_takes_one_round_trip_and_one_commit() {
    beside_a_crowd(false, |world, _, crowd| {
        world.etcd.forget_requests();
        let (updates, commits) = (crowd.updates_in(100 * ROUND_TRIP), times_of(world, Write).len());
        assert!(updates >= 96 && commits <= updates as usize + 1, "{updates} updates, {commits} commits");
        0
    });
}

#[test]
fn another_client_is_not_starved() {
    for (combines, other_combines) in [(false, "false"), (false, "true"), (true, "false"), (true, "true")] {
        beside_a_crowd(combines, move |world, _, _| {
            let config = world.config().set("combine_updates", other_combines).request_timeout_ms(1000);
            let other = World::start_process(1).spawn_thread(move || {
                let client = config.build();
                for _ in 0..3 {
                    client.kv().update("n", None, |value| plus(1, value)).expect("an update");
                    sleep(40 * ROUND_TRIP);
                }
            });
            other.join();
            3
        });
    }
}

/// Another client adds 1 as Go's STM does: it reads before each commit. Returns how many commits that has taken.
fn add_after_a_read(world: &World) -> u64 {
    as_other_client(world, |client| {
        let mut commits = 0;
        loop {
            let old = client.kv().get("n").expect("a get").value().to_owned();
            let new = (number(Some(old.clone())) + 1).to_string();
            commits += 1;
            let commit = Txn::new().if_value("n", ETCD_EQUAL, old).put("n", new);
            if client.kv().commit(&commit).expect("a commit").succeeded {
                return commits;
            }
            // Without this, its commits could follow those of the crowd in step for ever.
            sleep(ms(7));
        }
    })
}

#[test]
fn a_client_that_has_won_once_finds_gaps_from_then_on() {
    beside_a_crowd(false, |world, _, _| {
        add_after_a_read(world);
        for pause in [1003, 3001, 2007] {
            sleep(ms(pause));
            let commits = add_after_a_read(world);
            assert!(commits <= 3, "{commits} commits after a pause of {pause} ms");
        }
        4
    });
}

/// Runs a crowd whose threads do not begin in step, and returns its updates in 100 round trips after `disturb`.
fn updates_of_a_new_crowd(client: &Rc<Client>, disturb: impl FnOnce()) -> u32 {
    let crowd = Rc::new(Crowd::default());
    let threads = [0, 8, 11, 12, 14, 17, 19, 23].map(|delay| {
        let (crowd, client) = (crowd.clone(), client.clone());
        Process::current().spawn_thread(move || {
            sleep(ms(delay));
            crowd.count(&client);
        })
    });
    sleep(ms(503));
    disturb();
    let updates = crowd.updates_in(100 * ROUND_TRIP);
    crowd.should_stop.set(true);
    threads.into_iter().for_each(|thread| thread.join());
    updates
}

#[test]
fn only_another_client_makes_updates_read_and_only_for_a_minute() {
    on_cluster(|world| {
        let _delays =
            [CLIENT, Host::Client(1)].map(|host| Condition::Delay { host, each_way: ROUND_TRIP / 2 }.impose());
        let client = Rc::new(client_of(world, &[1]));
        client.kv().put("n", "0").expect("a put");
        let alone = updates_of_a_new_crowd(&client, || {});
        let beside_another = updates_of_a_new_crowd(&client, || _ = add_after_a_read(world));
        sleep(ms(50_000));
        let within_a_minute = updates_of_a_new_crowd(&client, || {});
        sleep(ms(10_000));
        let after_a_minute = updates_of_a_new_crowd(&client, || {});
        assert!(alone >= 96 && after_a_minute >= 96, "{alone}, {after_a_minute}");
        assert!(beside_another <= 51 && within_a_minute <= 51, "{beside_another}, {within_a_minute}");
    });
}

#[test]
fn a_low_response_limit_does_not_starve_another_client() {
    beside_a_crowd(false, |world, _, _| {
        let config = world.config().max_response_bytes(1 << 20).request_timeout_ms(1000);
        let other = World::start_process(1).spawn_thread(move || {
            let client = config.build();
            for round_trips in 40..60 {
                client.kv().update("n", None, |value| plus(1, value)).expect("an update");
                sleep(round_trips * ROUND_TRIP);
            }
        });
        other.join();
        20
    });
}

#[test]
fn a_commit_that_loses_to_an_oversized_value_is_not_in_doubt() {
    for (limit, receipts) in [(2 << 10, "none"), (2 << 10, "r/"), (8 << 10, "none"), (8 << 10, "r/")] {
        on_cluster(move |world| {
            let client = client_with(world, &[1], |config| config.max_response_bytes(limit).set("receipts", receipts));
            let result = client.kv().update("n", None, |value| {
                client.kv().put("n", "v".repeat(16 << 10)).expect("a put");
                plus(1, value)
            });
            assert_eq!(verdict(result), (ETCD_ERR_TOO_LARGE, ETCD_NOT_APPLIED), "{limit} bytes, receipts {receipts}");
        });
    }
}

#[test]
fn an_oversized_response_to_an_applied_commit_does_not_repeat_the_update() {
    on_cluster(|world| {
        let client = client_with(world, &[1], |config| config.max_response_bytes(8 << 10));
        client.kv().put("large", "v".repeat(16 << 10)).expect("a put");
        world.etcd.intercept(|request| {
            if &*request.method != "Txn" {
                return Serve;
            }
            let mut commit: TxnRequest = decode(request);
            let get = RangeRequest { key: "large".into(), ..RangeRequest::default() };
            commit.success.push(RequestOp { request: Some(request_op::Request::RequestRange(get)) });
            ServeInstead(commit.encode_to_vec().into())
        });
        let mut runs = 0;
        let result = client.kv().update("n", None, |value| {
            runs += 1;
            plus(1, value)
        });
        assert_eq!((runs, verdict(result)), (1, (ETCD_ERR_TOO_LARGE, ETCD_MAYBE_APPLIED)));
    });
}

#[test]
fn all_waiting_updates_share_a_commit() {
    beside_a_crowd(true, |world, _, crowd| {
        world.etcd.forget_requests();
        assert_eq!((crowd.updates_in(20 * ROUND_TRIP), times_of(world, Write).len()), (160, 10));
        0
    });
}

#[test]
fn a_lone_update_is_not_combined() {
    on_cluster(|world| {
        let client = client_with(world, &[1], |config| config.set("combine_updates", "true"));
        (0..5).for_each(|_| drop(client.kv().update("n", None, |value| plus(1, value)).expect("an update")));
        assert_eq!((now(), times_of(world, Read).len(), times_of(world, Write).len()), (ms(0), 5, 5));
    });
}

#[test]
fn a_result_that_rests_on_a_refused_commit_is_not_returned() {
    for status in [ETCD_OK, ETCD_ERR_TOO_LARGE] {
        beside_a_crowd(true, move |_, client, _| {
            let mut runs = 0;
            let result = client.kv().transact(None, |stm| {
                stm.get("n")?;
                runs += 1;
                if runs == 1 {
                    client.kv().put("n", client.kv().get("n")?.value())?;
                }
                if status == ETCD_OK {
                    return Ok(());
                }
                stm.put("n", "discarded");
                Err(Failure { status, ..Failure::default() })
            });
            assert_eq!((verdict(result).0, runs), (status, 2));
            0
        });
    }
}

#[test]
fn the_chain_goes_on_without_a_slow_function() {
    beside_a_crowd(true, |_, client, crowd| {
        let mut pause = ms(500);
        let slow_once = |value| (sleep(std::mem::take(&mut pause)), plus(1000, value)).1;
        client.kv().update("n", None, slow_once).expect("an update");
        assert!(crowd.longest.get() <= ms(100) + 6 * ROUND_TRIP, "{:?}", crowd.longest);
        client.kv().update("n", None, |value| (sleep(ms(150)), plus(1000, value)).1).expect("one that is always slow");
        2000
    });
}

#[test]
fn a_slow_function_does_not_use_up_the_time_of_another() {
    beside_a_crowd(true, |_, client, _| {
        let context = Context::with_timeout_ms(100);
        let (hurried, slow) = (client.kv_with(Some(&context)).stm(), client.kv().stm());
        let [read, _never_used] = [&hurried, &slow].map(|stm| stm.get_async("n"));
        hurried.put("n", read.finish_kv().expect("a value").value());
        hurried.commit_async().finish_kv().expect("a commit");
        0
    });
}

#[test]
fn with_receipts_an_update_fails_over_in_time_for_its_own_deadline() {
    let connect = |world: &World| {
        client_with(world, &[1, 2], |it| it.set("combine_updates", "true").receipts("r/").request_timeout_ms(60_000))
    };
    beside_a_crowd_of(connect, |world, client, _| {
        let (_, in_use) = asked_for(world, Write).pop().expect("a commit");
        let lose_commits = |value| {
            treat(world, move |member, asked| if (member, asked) == (in_use, Write) { Ignore } else { Serve });
            plus(1000, value)
        };
        client.kv_with(Some(&Context::with_timeout_ms(1500))).update("n", None, lose_commits).expect("an update");
        1000
    });
}

#[test]
fn functions_that_put_without_reading_take_turns() {
    on_cluster(|world| {
        let _delay = Condition::Delay { host: CLIENT, each_way: ROUND_TRIP / 2 }.impose();
        let client = Rc::new(client_with(world, &[1], |config| config.set("combine_updates", "true")));
        let put = |stm: &Stm| {
            stm.put("n", "blind");
            Ok(())
        };
        let threads = [(); 16].map(|()| {
            let client = client.clone();
            Process::current().spawn_thread(move || client.kv().transact(None, put))
        });
        threads.into_iter().for_each(|thread| drop(thread.join().expect("a commit")));
        assert_eq!(times_of(world, Write).len(), 16 + 15);
    });
}

#[test]
fn an_update_that_leaves_before_the_commit_is_not_applied() {
    beside_a_crowd(true, |_, client, _| {
        let context = Context::with_timeout_ms(5000);
        let (leaving, staying) = (client.kv_with(Some(&context)).stm(), client.kv().stm());
        let [first, second] = [&leaving, &staying].map(|stm| stm.get_async("n"));
        first.finish_kv().expect("a value");
        leaving.put("n", "1000000");
        let left = leaving.commit_async();
        let built_on = second.finish_kv().expect("a value");
        assert_eq!((built_on.value(), built_on.kv().mod_revision, built_on.kv().version), ("1000000", 0, 0));
        context.cancel();
        assert_eq!(verdict(left.finish_kv()), (ETCD_ERR_CANCELED, ETCD_NOT_APPLIED));
        staying.put("n", "1000001");
        assert_eq!(verdict(staying.commit_async().finish_kv()), (ETCD_ERR_CONDITION, ETCD_NOT_APPLIED));
        0
    });
}

#[test]
fn an_update_that_leaves_during_the_commit_is_in_doubt_alone() {
    beside_a_crowd(true, |world, client, _| {
        treat_at(world, &[1], Write, ServeAfter(ms(300)));
        let stm = client.kv().stm();
        stm.put("n", &(number(stm.get("n").expect("a value")) + 1000).to_string());
        let commit = stm.commit_async();
        sleep(ms(100));
        commit.cancel();
        assert_eq!(verdict(commit.finish_kv()), (ETCD_ERR_CANCELED, ETCD_MAYBE_APPLIED));
        1000
    });
}

#[test]
fn an_update_that_only_reads_goes_around_a_commit_that_hangs() {
    beside_a_crowd(true, |world, client, _| {
        let mut hanging = Some(ServeAfter(ms(4000)));
        let only_read = |stm: &Stm| {
            stm.get("n")?;
            if let Some(hanging) = hanging.take() {
                let mut next = Some(hanging);
                treat(world, move |_, asked| next.take_if(|_| asked == Write).unwrap_or(Serve));
            }
            Ok(())
        };
        let (result, took) = timed(|| client.kv().transact(None, only_read));
        assert!(result.is_ok() && (ms(1000)..ms(2100)).contains(&took), "{result:?} after {took:?}");
        0
    });
}

#[test]
fn after_a_conflict_no_commit_is_sent_that_the_deadline_would_leave_in_doubt() {
    let too_late = (ETCD_ERR_DEADLINE_EXCEEDED, ETCD_NOT_APPLIED);
    let in_time = (ETCD_OK, ETCD_APPLIED);
    for (left, expected, value) in [(ROUND_TRIP / 2, too_late, "1"), (ROUND_TRIP * 3 / 2, in_time, "2")] {
        on_cluster(move |world| {
            let _delay = Condition::Delay { host: CLIENT, each_way: ROUND_TRIP / 2 }.impose();
            let client = client_of(world, &[1]);
            client.kv().put("n", "0").expect("a put");
            let (context, deadline) = (Context::with_timeout_ms(100), now() + ms(100));
            let result = client.kv_with(Some(&context)).update("n", None, |value| {
                match value.as_deref() {
                    Some("0") => drop(client.kv().put("n", "1").expect("a put")),
                    _ => sleep_until(deadline - left),
                }
                plus(1, value)
            });
            assert_eq!((verdict(result), client.kv().get("n").expect("a get").value()), (expected, value));
        });
    }
}

#[test]
fn a_commit_that_needs_another_request_first_is_too_late_a_round_trip_earlier() {
    let (too_late, in_time) = ((ETCD_ERR_DEADLINE_EXCEEDED, ETCD_NOT_APPLIED), (ETCD_OK, ETCD_APPLIED));
    for needs_receipt in [false, true] {
        for (left, expected) in [(ROUND_TRIP * 3 / 2, too_late), (ROUND_TRIP * 5 / 2, in_time)] {
            on_cluster(move |world| {
                let _delay = Condition::Delay { host: CLIENT, each_way: ROUND_TRIP / 2 }.impose();
                let client = client_with(world, &[1], |config| config.receipts("r/"));
                client.kv().put("n", "0").expect("a put");
                let (context, deadline) = (Context::with_timeout_ms(200), now() + ms(200));
                let mut holder_of_receipt = None;
                let result = client.kv_with(Some(&context)).transact(None, |stm| {
                    if stm.get("n")?.as_deref() == Some("0") {
                        client.kv().put("n", "1")?;
                    } else {
                        sleep_until(deadline - left - ms(1));
                        match needs_receipt {
                            true => holder_of_receipt = Some(client.kv().put_async("other", "", &KvPut::default())),
                            false => stm.put("unread", ""),
                        }
                        sleep(ms(1));
                    }
                    stm.put("n", "2");
                    // A run of one key would begin with what the refused commit has read, and could fetch no other.
                    stm.delete("second");
                    Ok(())
                });
                assert_eq!(verdict(result), expected, "needs a receipt: {needs_receipt}");
            });
        }
    }
}

#[test]
fn it_is_never_too_late_for_a_commit_that_only_deletes_a_missing_key() {
    on_cluster(|world| {
        let _delay = Condition::Delay { host: CLIENT, each_way: ROUND_TRIP / 2 }.impose();
        let client = client_of(world, &[1]);
        client.kv().put("n", "0").expect("a put");
        let (context, deadline) = (Context::with_timeout_ms(100), now() + ms(100));
        let result = client.kv_with(Some(&context)).transact(None, |stm| {
            match stm.get("n")? {
                Some(_) => drop(client.kv().delete("n")?),
                None => sleep_until(deadline - ROUND_TRIP * 11 / 10),
            }
            stm.delete("n");
            Ok(())
        });
        assert_eq!(verdict(result), (ETCD_OK, ETCD_APPLIED));
    });
}

#[test]
fn a_slow_first_read_does_not_make_it_too_late_for_a_commit() {
    on_cluster(|world| {
        let client = client_of(world, &[1]);
        treat_at(world, &[1], Read, ServeAfter(ms(400)));
        let conflict_once = |value: Option<String>| {
            if value.is_none() {
                client.kv().put("n", "1").expect("a put");
            }
            plus(1, value)
        };
        client.kv_with(Some(&Context::with_timeout_ms(1000))).update("n", None, conflict_once).expect("an update");
    });
}

#[test]
fn a_slow_read_and_a_wait_for_the_turn_do_not_make_it_too_late_for_a_commit() {
    on_cluster(|world| {
        let client = Rc::new(client_of(world, &[1]));
        let holder = client.kv().stm();
        holder.get("n").expect("a read");
        holder.put("n", "lost");
        client.kv().put("n", "1").expect("a put");
        assert_eq!(verdict(holder.commit_async().finish_kv()), (ETCD_ERR_CONDITION, ETCD_NOT_APPLIED));

        treat_at(world, &[1], Read, ServeAfter(ms(400)));
        let waiting = client.clone();
        let waiter = Process::current().spawn_thread(move || {
            timed(|| waiting.kv_with(Some(&Context::with_timeout_ms(1000))).update("n", None, |value| plus(1, value)))
        });
        sleep(ms(450));
        drop(holder);
        let (result, took) = waiter.join();
        assert_eq!((verdict(result), took), ((ETCD_OK, ETCD_APPLIED), ms(450)));
    });
}

#[test]
fn what_a_chain_cannot_take_gets_its_own_result() {
    beside_a_crowd(true, |_, client, _| {
        let add_and = |then: &dyn Fn(&Stm)| {
            verdict(client.kv().transact(None, |stm| {
                stm.put("n", &(number(stm.get("n")?) + 1000).to_string());
                then(stm);
                Ok(())
            }))
        };
        assert_eq!(add_and(&|stm| drop(stm.get("second"))).0, ETCD_OK);
        assert_eq!(add_and(&|stm| stm.put("second", "written")).0, ETCD_OK);
        assert_eq!(client.kv().get("second").expect("a get").value(), "written");
        let missing_lease = KvPut { lease: Some(77), ..KvPut::default() };
        assert_eq!(add_and(&|stm| stm.put_with("n", "0", &missing_lease)), (ETCD_ERR_API, ETCD_NOT_APPLIED));

        let lock = client.lock(None, "job", "", 60_000).expect("a lock");
        client.kv().update("n", Some(&lock), |value| plus(1000, value)).expect("a fenced update");
        let lose_lock = |value| (client.kv().delete(lock.key()), plus(1000, value)).1;
        assert_eq!(verdict(client.kv().update("n", Some(&lock), lose_lock)), (ETCD_ERR_LEASE_LOST, ETCD_NOT_APPLIED));
        3000
    });
}
