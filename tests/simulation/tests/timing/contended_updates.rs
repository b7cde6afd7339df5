//! How the updates of one key take turns, and how they share a commit with `combine_updates`.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::time::Duration;

use etcd_client::coordination::{Stm, StmOptions};
use etcd_client::kv::{Compare, KeyValue, PutOptions, Relation, Txn};
use etcd_client::{Client, Context, Error, ErrorKind, Outcome};
use etcd_test_clients::{ValueText, text};
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::etcd::messages::{RangeRequest, RequestOp, TxnRequest, request_op};
use etcd_test_simulation::machine::{Process, now};
use etcd_test_simulation::network::{Condition, Host};
use etcd_test_simulation::world::{World, sleep};
use prost::Message;

use crate::fixture::Asked::*;
use crate::fixture::*;

const ROUND_TRIP: Duration = Duration::from_millis(10);

fn number(value: Option<&[u8]>) -> u32 {
    value.map_or(0, |value| text(value).parse().unwrap_or(0))
}

fn plus(step: u32, value: Option<&[u8]>) -> Option<Vec<u8>> {
    Some((number(value) + step).to_string().into_bytes())
}

fn add(stm: &Stm, step: u32) -> Result<(), Error> {
    let old = stm.get("n").wait()?;
    stm.put("n", (number(old.as_ref().map(KeyValue::value)) + step).to_string())
}

fn stm_within(client: &Client, context: &Context) -> Stm {
    client.kv().stm(&StmOptions::new().context(context)).expect("an STM")
}

/// What 16 threads have done that add 1 to the key `n`, again and again.
#[derive(Default)]
struct Crowd {
    updates: Cell<u32>,
    longest: Cell<Duration>,
    failures: RefCell<Vec<Error>>,
    should_stop: Cell<bool>,
}

impl Crowd {
    fn count(&self, client: &Client) {
        while !self.should_stop.get() {
            let (result, took) = timed(|| client.kv().update("n", |value| plus(1, value)));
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
        move |world| client_with(world, &[1], |it| it.set("combine_updates", combines.to_string())),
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
        let client = connect(world);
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
        assert!(crowd.failures.borrow().is_empty(), "{:?}", crowd.failures);
        assert_eq!(client.kv().get("n").wait().expect("a get").value_text(), (crowd.updates.get() + added).to_string());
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
            let config = world.config().set("combine_updates", other_combines).request_timeout(ms(1000));
            let other = World::start_process(1).spawn_thread(move || {
                let client = Client::new(config).expect("a client");
                for _ in 0..3 {
                    client.kv().update("n", |value| plus(1, value)).expect("an update");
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
            let old = client.kv().get("n").wait().expect("a get").value_text().to_owned();
            let new = (number(Some(old.as_bytes())) + 1).to_string();
            commits += 1;
            let commit = Txn::new().when(Compare::value("n", Relation::Equal, old)).put("n", new);
            if client.kv().commit(&commit).wait().expect("a commit").succeeded {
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
fn updates_of_a_new_crowd(client: &Client, disturb: impl FnOnce()) -> u32 {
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
        let client = client_of(world, &[1]);
        client.kv().put("n", "0").wait().expect("a put");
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
        let config = world.config().set("max_response_bytes", "1048576").request_timeout(ms(1000));
        let other = World::start_process(1).spawn_thread(move || {
            let client = Client::new(config).expect("a client");
            for round_trips in 40..60 {
                client.kv().update("n", |value| plus(1, value)).expect("an update");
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
            let client = client_with(world, &[1], |config| {
                config.set("max_response_bytes", limit.to_string()).set("receipts", receipts)
            });
            let result = client.kv().update("n", |value| {
                client.kv().put("n", "v".repeat(16 << 10)).wait().expect("a put");
                plus(1, value)
            });
            assert_eq!(
                verdict(result),
                Err((ErrorKind::TooLarge, Outcome::NotApplied)),
                "{limit} bytes, receipts {receipts}"
            );
        });
    }
}

#[test]
fn an_oversized_response_to_an_applied_commit_does_not_repeat_the_update() {
    on_cluster(|world| {
        let client = client_with(world, &[1], |config| config.set("max_response_bytes", "8192"));
        client.kv().put("large", "v".repeat(16 << 10)).wait().expect("a put");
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
        let result = client.kv().update("n", |value| {
            runs += 1;
            plus(1, value)
        });
        assert_eq!((runs, verdict(result)), (1, Err((ErrorKind::TooLarge, Outcome::MaybeApplied))));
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
        (0..5).for_each(|_| drop(client.kv().update("n", |value| plus(1, value)).expect("an update")));
        assert_eq!((now(), times_of(world, Read).len(), times_of(world, Write).len()), (ms(0), 5, 5));
    });
}

#[test]
fn a_result_that_rests_on_a_refused_commit_is_not_returned() {
    for gives_up in [false, true] {
        beside_a_crowd(true, move |_, client, _| {
            let mut runs = 0;
            let result = client.kv().transact(|stm| -> Result<(), Box<dyn std::error::Error>> {
                stm.get("n").wait()?;
                runs += 1;
                if runs == 1 {
                    client.kv().put("n", client.kv().get("n").wait()?.value_text()).wait()?;
                }
                if !gives_up {
                    return Ok(());
                }
                stm.put("n", "discarded")?;
                Err("given up".into())
            });
            let reason = result.err().map(|error| error.to_string());
            assert_eq!((reason.as_deref(), runs), (gives_up.then_some("given up"), 2));
            0
        });
    }
}

#[test]
fn the_chain_goes_on_without_a_slow_function() {
    beside_a_crowd(true, |_, client, crowd| {
        let mut pause = ms(500);
        let slow_once = |value: Option<&[u8]>| {
            sleep(std::mem::take(&mut pause));
            plus(1000, value)
        };
        client.kv().update("n", slow_once).expect("an update");
        assert!(crowd.longest.get() <= ms(100) + 6 * ROUND_TRIP, "{:?}", crowd.longest);
        let always_slow = |value: Option<&[u8]>| {
            sleep(ms(150));
            plus(1000, value)
        };
        client.kv().update("n", always_slow).expect("one that is always slow");
        2000
    });
}

#[test]
fn a_slow_function_does_not_use_up_the_time_of_another() {
    beside_a_crowd(true, |_, client, _| {
        let context = Context::with_timeout(ms(100));
        let hurried = stm_within(client, &context);
        let slow = client.kv().stm(&StmOptions::new()).expect("an STM");
        let [read, _never_used] = [&hurried, &slow].map(|stm| stm.get("n").start());
        let found = read.wait().expect("a read").expect("a value");
        hurried.put("n", found.value()).expect("a put");
        hurried.commit().start().wait().expect("a commit");
        0
    });
}

#[test]
fn with_receipts_an_update_fails_over_in_time_for_its_own_deadline() {
    let connect = |world: &World| {
        client_with(world, &[1, 2], |it| {
            it.set("combine_updates", "true").set("receipts", "r/").request_timeout(ms(60_000))
        })
    };
    beside_a_crowd_of(connect, |world, client, _| {
        let (_, in_use) = asked_for(world, Write).pop().expect("a commit");
        let lose_commits = |value: Option<&[u8]>| {
            treat(world, move |member, asked| if (member, asked) == (in_use, Write) { Ignore } else { Serve });
            plus(1000, value)
        };
        stm_within(client, &Context::with_timeout(ms(1500))).update("n", lose_commits).expect("an update");
        1000
    });
}

#[test]
fn functions_that_put_without_reading_take_turns() {
    on_cluster(|world| {
        let _delay = Condition::Delay { host: CLIENT, each_way: ROUND_TRIP / 2 }.impose();
        let client = client_with(world, &[1], |config| config.set("combine_updates", "true"));
        let put = |stm: &Stm| stm.put("n", "blind");
        let threads = [(); 16].map(|()| {
            let client = client.clone();
            Process::current().spawn_thread(move || client.kv().transact(put))
        });
        for thread in threads {
            thread.join().expect("a commit");
        }
        assert_eq!(times_of(world, Write).len(), 16 + 15);
    });
}

#[test]
fn an_update_that_leaves_before_the_commit_is_not_applied() {
    beside_a_crowd(true, |_, client, _| {
        let context = Context::with_timeout(ms(5000));
        let leaving = stm_within(client, &context);
        let staying = client.kv().stm(&StmOptions::new()).expect("an STM");
        let [first, second] = [&leaving, &staying].map(|stm| stm.get("n").start());
        first.wait().expect("a value");
        leaving.put("n", "1000000").expect("a put");
        let left = leaving.commit().start();
        let built_on = second.wait().expect("a read").expect("a value");
        assert_eq!((built_on.value_text(), built_on.mod_revision(), built_on.version()), ("1000000", 0, 0));
        context.cancel();
        assert_eq!(verdict(left.wait()), Err((ErrorKind::Canceled, Outcome::NotApplied)));
        staying.put("n", "1000001").expect("a put");
        assert_eq!(verdict(staying.commit().start().wait()), Err((ErrorKind::Condition, Outcome::NotApplied)));
        0
    });
}

#[test]
fn an_update_that_leaves_during_the_commit_is_in_doubt_alone() {
    beside_a_crowd(true, |world, client, _| {
        treat_at(world, &[1], Write, ServeAfter(ms(300)));
        let stm = client.kv().stm(&StmOptions::new()).expect("an STM");
        add(&stm, 1000).expect("a read and a put");
        let context = cancellable();
        let commit = stm.commit().context(&context).start();
        sleep(ms(100));
        context.cancel();
        assert_eq!(verdict(commit.wait()), Err((ErrorKind::Canceled, Outcome::MaybeApplied)));
        1000
    });
}

#[test]
fn an_update_that_only_reads_goes_around_a_commit_that_hangs() {
    beside_a_crowd(true, |world, client, _| {
        let mut hanging = Some(ServeAfter(ms(4000)));
        let only_read = |stm: &Stm| -> Result<(), Error> {
            stm.get("n").wait()?;
            if let Some(hanging) = hanging.take() {
                let mut next = Some(hanging);
                treat(world, move |_, asked| next.take_if(|_| asked == Write).unwrap_or(Serve));
            }
            Ok(())
        };
        let (result, took) = timed(|| client.kv().transact(only_read));
        assert!(result.is_ok() && (ms(1000)..ms(2100)).contains(&took), "{result:?} after {took:?}");
        0
    });
}

#[test]
fn after_a_conflict_no_commit_is_sent_that_the_deadline_would_leave_in_doubt() {
    let too_late = Err((ErrorKind::DeadlineExceeded, Outcome::NotApplied));
    let in_time = Ok(());
    for (left, expected, value) in [(ROUND_TRIP / 2, too_late, "1"), (ROUND_TRIP * 3 / 2, in_time, "2")] {
        on_cluster(move |world| {
            let _delay = Condition::Delay { host: CLIENT, each_way: ROUND_TRIP / 2 }.impose();
            let client = client_of(world, &[1]);
            client.kv().put("n", "0").wait().expect("a put");
            let (context, deadline) = (Context::with_timeout(ms(100)), now() + ms(100));
            let result = stm_within(&client, &context).update("n", |value| {
                match value {
                    Some(b"0") => drop(client.kv().put("n", "1").wait().expect("a put")),
                    _ => sleep_until(deadline - left),
                }
                plus(1, value)
            });
            assert_eq!((verdict(result), client.kv().get("n").wait().expect("a get").value_text()), (expected, value));
        });
    }
}

#[test]
fn a_commit_that_needs_another_request_first_is_too_late_a_round_trip_earlier() {
    let (too_late, in_time) = (Err((ErrorKind::DeadlineExceeded, Outcome::NotApplied)), Ok(()));
    for needs_receipt in [false, true] {
        for (left, expected) in [(ROUND_TRIP * 3 / 2, too_late), (ROUND_TRIP * 5 / 2, in_time)] {
            on_cluster(move |world| {
                let _delay = Condition::Delay { host: CLIENT, each_way: ROUND_TRIP / 2 }.impose();
                let client = client_with(world, &[1], |config| config.set("receipts", "r/"));
                client.kv().put("n", "0").wait().expect("a put");
                let (context, deadline) = (Context::with_timeout(ms(200)), now() + ms(200));
                let mut holder_of_receipt = None;
                let result = stm_within(&client, &context).transact(|stm| {
                    if stm.get("n").wait()?.is_some_and(|found| found.value() == b"0") {
                        client.kv().put("n", "1").wait()?;
                    } else {
                        sleep_until(deadline - left - ms(1));
                        match needs_receipt {
                            true => holder_of_receipt = Some(client.kv().put("other", "").start()),
                            false => stm.put("unread", "")?,
                        }
                        sleep(ms(1));
                    }
                    stm.put("n", "2")?;
                    // A run of one key would begin with what the refused commit has read, and could fetch no other.
                    stm.delete("second")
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
        client.kv().put("n", "0").wait().expect("a put");
        let (context, deadline) = (Context::with_timeout(ms(100)), now() + ms(100));
        let result = stm_within(&client, &context).transact(|stm| {
            match stm.get("n").wait()? {
                Some(_) => drop(client.kv().delete("n").wait()?),
                None => sleep_until(deadline - ROUND_TRIP * 11 / 10),
            }
            stm.delete("n")
        });
        assert_eq!(verdict(result), Ok(()));
    });
}

#[test]
fn a_slow_first_read_does_not_make_it_too_late_for_a_commit() {
    on_cluster(|world| {
        let client = client_of(world, &[1]);
        treat_at(world, &[1], Read, ServeAfter(ms(400)));
        let conflict_once = |value: Option<&[u8]>| {
            if value.is_none() {
                client.kv().put("n", "1").wait().expect("a put");
            }
            plus(1, value)
        };
        stm_within(&client, &Context::with_timeout(ms(1000))).update("n", conflict_once).expect("an update");
    });
}

#[test]
fn a_slow_read_and_a_wait_for_the_turn_do_not_make_it_too_late_for_a_commit() {
    on_cluster(|world| {
        let client = client_of(world, &[1]);
        let holder = client.kv().stm(&StmOptions::new()).expect("an STM");
        holder.get("n").wait().expect("a read");
        holder.put("n", "lost").expect("a put");
        client.kv().put("n", "1").wait().expect("a put");
        assert_eq!(verdict(holder.commit().start().wait()), Err((ErrorKind::Condition, Outcome::NotApplied)));

        treat_at(world, &[1], Read, ServeAfter(ms(400)));
        let waiting = client.clone();
        let waiter = Process::current().spawn_thread(move || {
            timed(|| stm_within(&waiting, &Context::with_timeout(ms(1000))).update("n", |value| plus(1, value)))
        });
        sleep(ms(450));
        drop(holder);
        let (result, took) = waiter.join();
        assert_eq!((verdict(result), took), (Ok(()), ms(450)));
    });
}

#[test]
fn what_a_chain_cannot_take_gets_its_own_result() {
    beside_a_crowd(true, |_, client, _| {
        let add_and = |then: &dyn Fn(&Stm) -> Result<(), Error>| {
            verdict(client.kv().transact(|stm| {
                add(stm, 1000)?;
                then(stm)
            }))
        };
        assert_eq!(add_and(&|stm| stm.get("second").wait().map(drop)), Ok(()));
        assert_eq!(add_and(&|stm| stm.put("second", "written")), Ok(()));
        assert_eq!(client.kv().get("second").wait().expect("a get").value_text(), "written");
        let missing_lease = PutOptions::new().lease(77);
        assert_eq!(add_and(&|stm| stm.put_with("n", "0", &missing_lease)), Err((ErrorKind::Api, Outcome::NotApplied)));

        let lock = client.lock_with("job", &lasting(ms(60_000))).wait().expect("a lock");
        let fenced = || client.kv().stm(&StmOptions::new().lock(&lock)).expect("an STM");
        fenced().update("n", |value| plus(1000, value)).expect("a fenced update");
        let lose_lock = |value: Option<&[u8]>| {
            client.kv().delete(lock.key()).wait().expect("a delete");
            plus(1000, value)
        };
        assert_eq!(verdict(fenced().update("n", lose_lock)), Err((ErrorKind::LeaseLost, Outcome::NotApplied)));
        3000
    });
}
