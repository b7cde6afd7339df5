//! Contenders for one lock, as writers and as readers, which write under its fence, and a program that observes them.

use std::rc::Rc;
use std::time::Duration;

use etcd_client::ErrorKind;
use etcd_client::coordination::{Lock, LockOptions, Session};
use etcd_client::kv::{GetResponse, PutOptions, Txn};
use etcd_test_load::within;

use super::program::{Limit, NOTICE_TIME, Program, blocking};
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
    ttl: Duration,
    reads_percent: u64,
    limits: Limits,
    session: Option<Rc<Session>>,
    /// When it last asked for a new session.
    opened_at: Duration,
}

pub(super) fn run(program: &Program, ttl_s: i64, hold_ms: u64, reads_percent: u64, limits: Limits) {
    let ttl = Duration::from_secs(ttl_s.unsigned_abs());
    let mut contender = Contender { program, ttl, reads_percent, limits, session: None, opened_at: Duration::ZERO };
    program.shared.effort.borrow_mut().long_lived += 1;
    while program.pause_writes(400) {
        let options = contender.choose_options();
        let Some((lock, is_of_session)) = contender.acquire(&options) else { continue };
        contender.hold(&lock, hold_ms);
        match program.below(8) {
            // Dropping it releases it.
            0 => {}
            1 if is_of_session => contender.close_session(),
            2 if is_of_session => contender.hand_over(options),
            _ => contender.release(lock),
        }
    }
    program.shared.sessions.borrow_mut().extend(contender.session);
    let name = format!("free/{}", program.load.seed);
    program.eventually(Check::LockRefused, || {
        let try_lock = program.client.lock_with(&name, &LockOptions::new().no_wait(true).ttl(ttl));
        let taken = program.call("try_lock", Limit::Default, blocking(try_lock));
        taken.map(drop).map_err(|failure| failure.to_string())
    });
}

impl Contender<'_> {
    fn choose_options(&self) -> LockOptions {
        LockOptions::new().shared(self.reads_percent > 0 && self.program.below(100) < self.reads_percent)
    }

    /// Also returns whether the lock is one of the contender's session.
    fn acquire(&mut self, options: &LockOptions) -> Option<(Rc<Lock>, bool)> {
        let (program, choice) = (self.program, self.program.below(8));
        let session = if choice < 6 { Some(self.session()?) } else { None };
        if session.is_none() {
            self.opened_at = machine::now();
        }
        let (limit, asked, client) = (program.limit(self.limits), Asked::now(program.etcd()), &program.client);
        let acquired = match &session {
            Some(session) if choice == 0 => {
                program.call("try", limit, blocking(session.lock_with(LOCK_NAME, &options.clone().no_wait(true))))
            }
            Some(session) if choice == 1 => program.call("acquire", limit.for_waiting(), |context| {
                let pending = within(context, session.lock_with(LOCK_NAME, options)).start();
                self.start_rival(session);
                machine::block_on(pending)
            }),
            Some(session) => {
                program.call("acquire", limit.for_waiting(), blocking(session.lock_with(LOCK_NAME, options)))
            }
            None => {
                let lock = client.lock_with(LOCK_NAME, &options.clone().ttl(self.ttl));
                program.call("lock", limit.for_waiting(), blocking(lock))
            }
        };
        Some((self.register(acquired.ok()?, asked), session.is_some()))
    }

    /// Another task of the session asks too, and drops what it gets.
    fn start_rival(&self, session: &Session) {
        let options = self.choose_options().value("rival");
        let rival = session.lock_with(LOCK_NAME, &options).timeout(Duration::from_secs(3)).start();
        machine::spawn(async { drop(rival.await) });
    }

    fn register(&self, lock: Lock, asked: Asked) -> Rc<Lock> {
        let (program, lock) = (self.program, Rc::new(lock));
        program.shared.holders.add_lock(program.etcd(), program.judge(), program.host(), &lock, asked);
        lock
    }

    fn session(&mut self) -> Option<Rc<Session>> {
        if self.session.as_ref().is_none_or(|session| session.check().is_err()) {
            let (program, limit) = (self.program, self.program.limit(self.limits));
            self.set_session(program.call("session", limit, blocking(program.client.session(self.ttl))).ok());
        }
        self.session.clone()
    }

    fn set_session(&mut self, session: Option<Session>) {
        (self.session, self.opened_at) = (session.map(Rc::new), machine::now());
        self.session.iter().for_each(|session| self.program.shared.holders.add_session(self.program.host(), session));
    }

    /// It checks the lock only after a write, so that a former holder writes too.
    fn hold(&self, lock: &Lock, hold_ms: u64) {
        let program = self.program;
        let until = machine::now() + Duration::from_millis(program.below(2 * hold_ms));
        while lock.check().is_ok() && machine::now() < until {
            let (calm, held_at) = (program.calm(), machine::now());
            if calm.is_some() && !self.is_in_store(lock.key(), lock.revision()) {
                program.report(Check::LossUnnoticed, format_args!("the lock of revision {}", lock.revision()));
            }
            if !program.pause_writes(hold_ms.min(2000) / 3) {
                return;
            }
            self.write(lock);
            if lock.check().is_err() && program.has_stayed(calm) {
                self.report_loss(lock);
            } else if lock.check().is_err() {
                self.check_availability(lock, held_at);
            }
        }
    }

    fn check_availability(&self, lock: &Lock, held_at: Duration) {
        let (program, ttl) = (self.program, self.ttl);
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
        let (program, ttl_ms) = (self.program, self.ttl.as_millis() as u64);
        let connects_from = program.etcd().cluster().elected_at.max(self.opened_at);
        let rules = &program.shared.schedule.setup.rules;
        let has_to_connect =
            rules.max_age_ms.is_some() || rules.max_streams == Some(1) || machine::now() < connects_from + 2 * self.ttl;
        match has_to_connect && ttl_ms < MIN_ROUND_TRIPS_IN_TTL * program.lasting_round_trip_ms() {
            true => program.judge().except(Exception::TtlIsTooShortForLink),
            false => program.report(Check::NeedlessLoss, format_args!("the lock of revision {}", lock.revision())),
        }
    }

    fn write(&self, lock: &Lock) {
        let (program, limit) = (self.program, self.program.limit(self.limits));
        let (value, kv) = (format!("{} {}", lock.revision(), program.new_name()), program.client.kv());
        let choice = program.below(8);
        let fenced_put = || kv.put_with(FENCED_KEY, &value, &PutOptions::new().lock(lock));
        let result = match choice {
            0 => program.call("set_value", limit, blocking(lock.set_value(&value))),
            1 => {
                let txn = Txn::new().lock(lock).put(FENCED_KEY, &value);
                program.write("fenced commit", limit, blocking(kv.commit(&txn))).map(drop)
            }
            // The lock's context ends the call when the lock is lost.
            2 => program.write("fenced put", Limit::Deadline(5000), |context| {
                let while_held = lock.context_within(context.expect("a deadline"));
                fenced_put().context(&while_held).wait().map(drop)
            }),
            _ => program.write("fenced put", limit, blocking(fenced_put())).map(drop),
        };
        program.shared.calls.add_kv_write(&value, &result, choice != 0 && program.has_receipts());
    }

    fn is_in_store(&self, key: &[u8], revision: i64) -> bool {
        let store = self.program.etcd().store();
        store.get(key, store.revision).is_some_and(|entry| entry.create_revision == revision)
    }

    fn release(&self, lock: Rc<Lock>) {
        let (program, cluster) = (self.program, self.program.etcd().current());
        let lock = Rc::into_inner(lock).expect("the only owner");
        let key = lock.key().to_vec();
        let revision = lock.revision();
        if program.call("release", program.limit(self.limits), blocking(lock.release())).is_ok() {
            program.require_of_store(cluster, !self.is_in_store(&key, revision), "a released lock is still there");
        }
    }

    /// `Holders` keeps only weak references.
    fn take_session(&mut self) -> Option<Session> {
        self.session.take().map(|session| Rc::into_inner(session).expect("the only owner"))
    }

    fn close_session(&mut self) {
        let (program, cluster) = (self.program, self.program.etcd().current());
        let Some(session) = self.take_session() else { return };
        let lease = session.lease();
        if program.call("close", program.limit(self.limits), blocking(session.close())).is_ok() {
            let is_gone = !program.etcd().cluster().state.leases.contains_key(&lease);
            program.require_of_store(cluster, is_gone, "the lease of a closed session is still there");
        }
    }

    /// Detaches the session and resumes it, as a program does that restarts, and takes the lock over.
    fn hand_over(&mut self, options: LockOptions) {
        let Some(old) = self.take_session() else { return };
        let lease = old.lease();
        if old.detach().is_err() {
            return;
        }
        let (program, asked) = (self.program, Asked::now(self.program.etcd()));
        self.set_session(program.call("resume", Limit::Default, blocking(program.client.resume_session(lease))).ok());
        let Some(session) = &self.session else { return };
        let take_over = blocking(session.lock_with(LOCK_NAME, &options.value("resumed").no_wait(true)));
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
            0 => program.call("holder", Limit::Default, blocking(client.lock_holder(LOCK_NAME))),
            _ => program.call("observe", Limit::until_load_ends(), blocking(client.observe_lock(LOCK_NAME, known))),
        };
        match answer {
            Ok(response) => {
                check_holder(program, &response);
                known = response.kvs.first().map_or(0, |holder| holder.mod_revision());
            }
            Err(failure) if failure.kind() == ErrorKind::Canceled && program.calm().is_some() => {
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

fn check_holder(program: &Program, GetResponse { header, kvs, .. }: &GetResponse) {
    let revision = header.revision;
    let is_right = |store: &Store| match (kvs.first(), holder(store, revision)) {
        (Some(told), Some(stored)) => is_same(told, &stored, false),
        (told, stored) => told.is_none() && stored.is_none(),
    };
    if !fits_any_history(program.etcd(), is_right) {
        program.report(Check::Content, format_args!("at {revision} the holder is not {}", told_summary(kvs)));
    }
}
