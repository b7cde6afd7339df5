//! Contenders for one lock, as writers and as readers, which write under its fence, and a program that observes them.

use std::rc::Rc;
use std::time::Duration;

use etcd_test_harness::capi::recipes::lock::{ETCD_LOCK_NO_WAIT, ETCD_LOCK_SHARED};
use etcd_test_harness::capi::status::{ETCD_ERR_CANCELED, ETCD_OK};
use etcd_test_harness::{Context, KvPut, KvResponse, Lock, Session, Txn};

use super::program::{Limit, NOTICE_TIME, Program};
use crate::etcd::Store;
use crate::etcd::messages::KeyValue;
use crate::machine;
use crate::properties::holders::{self, Asked, FENCED_KEY, LOCK_NAME};
use crate::properties::watches::{is_same, told_summary};
use crate::properties::{Check, Exception, fits_any_history};
use crate::schedule::Limits;

/// docs/guide/production.md asks for more, which includes TLS and a login.
const MIN_ROUND_TRIPS_IN_TTL: u64 = 10;

struct Contender<'a> {
    program: &'a Program,
    ttl_ms: i64,
    reads_percent: u64,
    limits: Limits,
    session: Option<Rc<Session>>,
    /// When it last asked for a new session.
    opened_at: Duration,
}

pub(super) fn run(program: &Program, ttl_s: i64, hold_ms: u64, reads_percent: u64, limits: Limits) {
    let mut contender =
        Contender { program, ttl_ms: 1000 * ttl_s, reads_percent, limits, session: None, opened_at: Duration::ZERO };
    program.shared.effort.borrow_mut().long_lived += 1;
    while program.pause_writes(400) {
        let flags = contender.choose_flags();
        let Some((lock, is_of_session)) = contender.acquire(flags) else { continue };
        contender.hold(&lock, hold_ms);
        match program.below(8) {
            // Freeing it releases it.
            0 => {}
            1 if is_of_session => contender.close_session(),
            2 if is_of_session => contender.hand_over(flags),
            _ => contender.release(&lock),
        }
    }
    program.shared.sessions.borrow_mut().extend(contender.session);
    let name = format!("free/{}", program.load.seed);
    program.eventually(Check::LockRefused, || {
        let taken = program
            .call("try_lock", Limit::Default, |context| program.client.try_lock(context, &name, "", 1000 * ttl_s));
        taken.map(drop).map_err(|failure| failure.message)
    });
}

impl Contender<'_> {
    fn choose_flags(&self) -> i32 {
        if self.reads_percent > 0 && self.program.below(100) < self.reads_percent { ETCD_LOCK_SHARED } else { 0 }
    }

    /// Also returns whether the lock is one of the contender's session.
    fn acquire(&mut self, flags: i32) -> Option<(Rc<Lock>, bool)> {
        let (program, ttl_ms, choice) = (self.program, self.ttl_ms, self.program.below(8));
        let session = if choice < 6 { Some(self.session()?) } else { None };
        if session.is_none() {
            self.opened_at = machine::now();
        }
        let (limit, asked, client) = (program.limit(self.limits), Asked::now(program.etcd()), &program.client);
        let acquired = match &session {
            Some(session) if choice == 0 => program
                .call("try", limit, |context| session.acquire_with(context, LOCK_NAME, "", flags | ETCD_LOCK_NO_WAIT)),
            Some(session) if choice == 1 => program.call("acquire", limit.for_waiting(), |context| {
                let future = session.acquire_with_async(context, LOCK_NAME, "", flags);
                // Another call on the session asks too, and nobody takes what it gets.
                let limit = Context::with_timeout_ms(3000);
                drop(session.acquire_with_async(Some(&limit), LOCK_NAME, "rival", self.choose_flags()));
                future.finish_lock()
            }),
            Some(session) => program
                .call("acquire", limit.for_waiting(), |context| session.acquire_with(context, LOCK_NAME, "", flags)),
            None => {
                program.call("lock", limit.for_waiting(), |context| client.lock_with(context, LOCK_NAME, ttl_ms, flags))
            }
        };
        Some((self.register(acquired.ok()?, asked), session.is_some()))
    }

    fn register(&self, lock: Lock, asked: Asked) -> Rc<Lock> {
        let (program, lock) = (self.program, Rc::new(lock));
        program.shared.holders.add_lock(program.etcd(), program.judge(), program.host(), &lock, asked);
        lock
    }

    fn session(&mut self) -> Option<Rc<Session>> {
        if self.session.as_ref().is_none_or(|session| session.status() != ETCD_OK) {
            let (program, limit) = (self.program, self.program.limit(self.limits));
            self.set_session(
                program.call("session", limit, |context| program.client.session(context, self.ttl_ms)).ok(),
            );
        }
        self.session.clone()
    }

    fn set_session(&mut self, session: Option<Session>) {
        (self.session, self.opened_at) = (session.map(Rc::new), machine::now());
        self.session.iter().for_each(|session| self.program.shared.holders.add_session(self.program.host(), session));
    }

    /// It looks at the lock's status only after a write, so that a former holder writes too.
    fn hold(&self, lock: &Lock, hold_ms: u64) {
        let program = self.program;
        let until = machine::now() + Duration::from_millis(program.below(2 * hold_ms));
        while lock.status() == ETCD_OK && machine::now() < until {
            let (calm, held_at) = (program.calm(), machine::now());
            if calm.is_some() && !self.is_in_store(lock) {
                program.report(Check::LossUnnoticed, format_args!("the lock of revision {}", lock.revision()));
            }
            if !program.pause_writes(hold_ms.min(2000) / 3) {
                return;
            }
            self.write(lock);
            if lock.status() != ETCD_OK && program.has_stayed(calm) {
                self.report_loss(lock);
            } else if lock.status() != ETCD_OK {
                self.check_availability(lock, held_at);
            }
        }
    }

    fn check_availability(&self, lock: &Lock, held_at: Duration) {
        let (program, ttl) = (self.program, Duration::from_millis(self.ttl_ms.unsigned_abs()));
        // A renewal is due after a third of the TTL, and the session ends before the last third does.
        if !program.shared.holders.was_taken_away(lock)
            && program.was_served(held_at.saturating_sub(ttl * 2 / 3), ttl / 2)
        {
            program.report(Check::SessionEnds, format_args!("the lock of revision {}", lock.revision()));
        }
    }

    /// A session also has to connect without a fault: for its first renewal, for a new leader, if connections age, and
    /// for the proof of a renewal if that has taken the only stream of its connection.
    fn report_loss(&self, lock: &Lock) {
        let (program, ttl_ms) = (self.program, self.ttl_ms.unsigned_abs());
        let connects_from = program.etcd().cluster().elected_at.max(self.opened_at);
        let rules = &program.shared.schedule.setup.rules;
        let has_to_connect = rules.max_age_ms.is_some()
            || rules.max_streams == Some(1)
            || machine::now() < connects_from + Duration::from_millis(2 * ttl_ms);
        match has_to_connect && ttl_ms < MIN_ROUND_TRIPS_IN_TTL * program.lasting_round_trip_ms() {
            true => program.judge().except(Exception::TtlIsTooShortForLink),
            false => program.report(Check::NeedlessLoss, format_args!("the lock of revision {}", lock.revision())),
        }
    }

    fn write(&self, lock: &Lock) {
        let (program, limit) = (self.program, self.program.limit(self.limits));
        let (value, client) = (format!("{} {}", lock.revision(), program.new_name()), &program.client);
        let choice = program.below(8);
        let result = match choice {
            0 => program.call("set_value", limit, |context| lock.set_value(context, &value)),
            1 => {
                let txn = Txn::new().set_lock(lock).put(FENCED_KEY, &value);
                program.write("fenced commit", limit, |context| client.kv_with(context).commit(&txn).map(drop))
            }
            // The lock's context ends the call when the lock is lost.
            2 => program.write("fenced put", Limit::Deadline(5000), |context| {
                client
                    .kv_with(Some(&lock.context(context)))
                    .put_fenced(FENCED_KEY, &value, &KvPut::default(), lock)
                    .map(drop)
            }),
            _ => program.write("fenced put", limit, |context| {
                client.kv_with(context).put_fenced(FENCED_KEY, &value, &KvPut::default(), lock).map(drop)
            }),
        };
        program.shared.calls.add_kv_write(&value, &result, choice != 0 && program.has_receipts());
    }

    fn is_in_store(&self, lock: &Lock) -> bool {
        let store = self.program.etcd().store();
        store.get(&lock.key(), store.revision).is_some_and(|entry| entry.create_revision == lock.revision())
    }

    fn release(&self, lock: &Lock) {
        let (program, cluster) = (self.program, self.program.etcd().current());
        if program.call("release", program.limit(self.limits), |context| lock.release(context)).is_ok() {
            program.require_of_store(cluster, !self.is_in_store(lock), "a released lock is still there");
        }
    }

    fn close_session(&mut self) {
        let (program, cluster) = (self.program, self.program.etcd().current());
        if let Some(session) = self.session.take()
            && program.call("close", program.limit(self.limits), |context| session.close(context)).is_ok()
        {
            let is_gone = !program.etcd().cluster().state.leases.contains_key(&session.lease());
            program.require_of_store(cluster, is_gone, "the lease of a closed session is still there");
        }
    }

    /// Detaches the session and resumes it, as a program does that restarts, and takes the lock over.
    fn hand_over(&mut self, flags: i32) {
        let Some(old) = self.session.take().filter(|old| old.detach() == ETCD_OK) else { return };
        let (program, asked) = (self.program, Asked::now(self.program.etcd()));
        self.set_session(
            program.call("resume", Limit::Default, |context| program.client.resume_session(context, old.lease())).ok(),
        );
        let Some(session) = self.session.clone() else { return };
        let take_over =
            |context: Option<&Context>| session.acquire_with(context, LOCK_NAME, "resumed", flags | ETCD_LOCK_NO_WAIT);
        let held =
            program.call("try", Limit::Default, take_over).map(|lock| self.hold(&self.register(lock, asked), 300));
        // The entry is still the program's to remove, as are those that the former session's calls have under other keys.
        if held.is_err() || self.reads_percent > 0 {
            self.close_session();
        }
    }
}

pub(super) fn observe(program: &Program) {
    let (client, mut known) = (&program.client, 0);
    program.shared.effort.borrow_mut().long_lived += 1;
    while program.pause(200) {
        let began = machine::now();
        let answer = match program.below(4) {
            0 => program.call("holder", Limit::Default, |context| client.lock_holder(context, LOCK_NAME)),
            _ => program
                .call("observe", Limit::until_load_ends(), |context| client.lock_observe(context, LOCK_NAME, known)),
        };
        match answer {
            Ok(response) => {
                check_holder(program, &response);
                known = response.kvs.first().map_or(0, |holder| holder.mod_revision);
            }
            Err(failure) if failure.status == ETCD_ERR_CANCELED && program.calm().is_some() => {
                let cluster = program.etcd().cluster();
                let holder_at =
                    |at| holder(&cluster.state.store, cluster.revision_at(at)).map_or(0, |held| held.mod_revision);
                let holders = [machine::now() - NOTICE_TIME, machine::now()].map(holder_at);
                if holders[0] == holders[1] && holders[0] != known && began + NOTICE_TIME < machine::now() {
                    program.report(Check::MissedChange, format_args!("observe still knows revision {known}"));
                }
            }
            Err(_) => {}
        }
    }
}

fn holder(store: &Store, revision: i64) -> Option<KeyValue> {
    store.range(&holders::queue(), revision).min_by_key(|entry| entry.create_revision).cloned()
}

fn check_holder(program: &Program, KvResponse { revision, kvs, .. }: &KvResponse) {
    let is_right = |store: &Store| match (kvs.first(), holder(store, *revision)) {
        (Some(told), Some(stored)) => is_same(told, &stored, false),
        (told, stored) => told.is_none() && stored.is_none(),
    };
    if !fits_any_history(program.etcd(), is_right) {
        program.report(Check::Content, format_args!("at {revision} the holder is not {}", told_summary(kvs)));
    }
}
