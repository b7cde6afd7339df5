//! Contenders for one lock, which write under its fence, and a program that observes them.

use std::rc::Rc;
use std::time::Duration;

use etcd_test_harness::capi::status::ETCD_OK;
use etcd_test_harness::{KvPut, KvResponse, Lock, Session};

use super::program::{Limit, Program};
use crate::machine;
use crate::properties::holders::{self, FENCED_KEY, LOCK_NAME};
use crate::properties::watches::{is_same, told_summary};
use crate::properties::{Check, was_replaced};
use crate::schedule::Limits;

struct Contender<'a> {
    program: &'a Program,
    ttl_ms: i64,
    limits: Limits,
    session: Option<Rc<Session>>,
}

pub(super) fn run(program: &Program, ttl_s: i64, hold_ms: u64, limits: Limits) {
    let mut contender = Contender { program, ttl_ms: 1000 * ttl_s, limits, session: None };
    program.shared.effort.borrow_mut().followers += 1;
    while program.pause_writes(400) {
        let Some((lock, is_shared)) = contender.acquire() else { continue };
        contender.hold(&lock, hold_ms);
        match program.below(8) {
            // Freeing it releases it.
            0 => {}
            1 if is_shared => contender.close_session(),
            2 if is_shared => contender.hand_over(),
            _ => _ = program.call("release", program.limit(limits), |context| lock.release(context)),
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
    /// Also returns whether the lock is one of the contender's session.
    fn acquire(&mut self) -> Option<(Rc<Lock>, bool)> {
        let (program, ttl_ms, choice) = (self.program, self.ttl_ms, self.program.below(8));
        let session = if choice < 6 { Some(self.session()?) } else { None };
        let (limit, cluster, client) = (program.limit(self.limits), program.etcd().current(), &program.client);
        let acquired = match &session {
            Some(session) if choice == 0 => {
                program.call("try", limit, |context| session.try_lock(context, LOCK_NAME, ""))
            }
            Some(session) if choice == 1 => program.call("acquire", limit.for_waiting(), |context| {
                session.acquire_async(context, LOCK_NAME, "").finish_lock()
            }),
            Some(session) => {
                program.call("acquire", limit.for_waiting(), |context| session.acquire(context, LOCK_NAME, ""))
            }
            None => program.call("lock", limit.for_waiting(), |context| client.lock(context, LOCK_NAME, "", ttl_ms)),
        };
        Some((self.register(acquired.ok()?, cluster), session.is_some()))
    }

    fn register(&self, lock: Lock, asked_in_cluster: usize) -> Rc<Lock> {
        let (program, lock) = (self.program, Rc::new(lock));
        program.shared.holders.add_lock(program.etcd(), program.judge(), program.host(), &lock, asked_in_cluster);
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
        self.session = session.map(Rc::new);
        self.session.iter().for_each(|session| self.program.shared.holders.add_session(self.program.host(), session));
    }

    /// It looks at the lock's status only after a write, so that a former holder writes too.
    fn hold(&self, lock: &Lock, hold_ms: u64) {
        let program = self.program;
        let until = machine::now() + Duration::from_millis(program.below(2 * hold_ms));
        while lock.status() == ETCD_OK && machine::now() < until && program.pause_writes(hold_ms.min(2000) / 3) {
            let (value, limit) = (format!("{} {}", lock.revision(), program.new_name()), program.limit(self.limits));
            if program.below(8) == 0 {
                program
                    .shared
                    .calls
                    .add_write(&value, &program.call("set_value", limit, |context| lock.set_value(context, &value)));
            } else {
                let put = |context: Option<&_>| {
                    program.client.kv_with(context).put_fenced(FENCED_KEY, &value, &KvPut::default(), lock)
                };
                program.shared.calls.add_write(&value, &program.call("fenced put", limit, put));
            }
        }
    }

    fn close_session(&mut self) {
        if let Some(session) = self.session.take() {
            _ = self.program.call("close", self.program.limit(self.limits), |context| session.close(context));
        }
    }

    /// Detaches the session and resumes it, as a program does that restarts, and takes the lock over.
    fn hand_over(&mut self) {
        let Some(old) = self.session.take().filter(|old| old.detach() == ETCD_OK) else { return };
        let (program, cluster) = (self.program, self.program.etcd().current());
        self.set_session(
            program.call("resume", Limit::Default, |context| program.client.resume_session(context, old.lease())).ok(),
        );
        let Some(session) = self.session.clone() else { return };
        match program.call("try", Limit::Default, |context| session.try_lock(context, LOCK_NAME, "resumed")) {
            Ok(lock) => self.hold(&self.register(lock, cluster), 300),
            // The entry is still the program's to remove.
            Err(_) => self.close_session(),
        }
    }
}

pub(super) fn observe(program: &Program) {
    let (client, mut known) = (&program.client, 0);
    program.shared.effort.borrow_mut().followers += 1;
    while program.pause(200) {
        let answer = match program.below(4) {
            0 => program.call("holder", Limit::Default, |context| client.lock_holder(context, LOCK_NAME)),
            _ => program
                .call("observe", Limit::until_load_ends(), |context| client.lock_observe(context, LOCK_NAME, known)),
        };
        if let Ok(response) = answer {
            check_holder(program, &response);
            known = response.kvs.first().map_or(0, |holder| holder.mod_revision);
        }
    }
}

fn check_holder(program: &Program, KvResponse { revision, kvs, .. }: &KvResponse) {
    let (store, queue) = (program.etcd().store(), holders::queue());
    let is_right = match (kvs.first(), store.range(&queue, *revision).min_by_key(|entry| entry.create_revision)) {
        (Some(told), Some(stored)) => is_same(told, stored, false),
        (told, stored) => told.is_none() && stored.is_none(),
    };
    if !is_right && !was_replaced(program.etcd()) {
        program.judge().report(Check::Content, format_args!("at {revision} the holder is not {}", told_summary(kvs)));
    }
}
