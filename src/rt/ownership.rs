//! `Ownership`: the period for which this process has a lease or a lock. It ends once, by a call or when its time runs
//! out.
//!
//! Whoever asks reads the clock and ends an expired ownership. So the answer is right even if no other thread has run
//! since the process was stopped.

use std::mem;
use std::sync::{Arc, Weak};
use std::time::Duration;

use super::clock;
use super::context::Context;
use crate::common::error::{Error, Result};
use crate::common::metrics::Metrics;
use crate::common::mutex::{Mutex, MutexGuard};
use crate::common::status::Status;

/// Why an ownership has ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum End {
    Lost(Loss),
    /// The application released, closed or freed it, or closed the client.
    Released,
    /// The application left it to another process.
    Detached,
}

/// Why a session or lock was lost.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Loss {
    Unrenewed,
    LeaseGone,
    KeyDeleted,
    /// One of the two above. etcd's event is the same for both.
    KeyGone,
    Displaced,
    UnansweredDelete,
}

impl Loss {
    pub fn cause(self) -> &'static str {
        match self {
            Loss::Unrenewed => {
                "no renewal of the lease was confirmed in time (etcd was unreachable, or this process was paused)"
            }
            Loss::LeaseGone => "the lease was revoked, or has expired in etcd",
            Loss::KeyDeleted => "the lock's key was deleted while its lease was alive",
            Loss::KeyGone => "the lock's key was deleted, or its lease has ended",
            Loss::Displaced => "a restore of the cluster has brought back an earlier holder",
            Loss::UnansweredDelete => "a delete of a lock's key got no answer, and could still remove the next one",
        }
    }
}

impl End {
    pub fn loss(self) -> Option<Loss> {
        if let End::Lost(loss) = self { Some(loss) } else { None }
    }

    /// The error of a call on what was held.
    pub fn error(self) -> Error {
        let (status, text) = match self {
            End::Lost(loss) => {
                let text = format!("{}, so the session or lock was lost; stop the work that it protects", loss.cause());
                return Error::new(Status::LeaseLost, text);
            }
            End::Released => (Status::LeaseLost, "the session or lock was closed or released before; get a new one"),
            End::Detached => (Status::Closed, "the session was detached; «etcd_session_resume» continues its lease"),
        };
        Error::new(status, text)
    }

    pub(super) fn context_status(self) -> Status {
        if self.loss().is_some() { Status::LeaseLost } else { Status::Canceled }
    }
}

/// Something that ends with an ownership: a context or another ownership. The client's metrics hear of the end in this
/// way too.
pub(super) trait Dependent: Send + Sync {
    fn end_with(&self, end: End);
}

#[derive(Debug, Clone)]
pub struct Ownership(Arc<Node>);

#[derive(Debug)]
struct Node {
    parent: Option<Ownership>,
    state: Mutex<State>,
}

#[derive(Debug)]
struct State {
    end: Option<End>,
    /// By `uptime`.
    expires_at: Duration,
    dependents: Vec<Weak<dyn Dependent>>,
}

impl Ownership {
    /// An ownership that is lost when `uptime` reaches `expires_at`.
    pub fn until(expires_at: Duration) -> Ownership {
        Ownership::new(None, expires_at)
    }

    fn new(parent: Option<Ownership>, expires_at: Duration) -> Ownership {
        Ownership(Arc::new(Node { parent, state: Mutex::new(State { end: None, expires_at, dependents: Vec::new() }) }))
    }

    /// An ownership that ends with this one, and can also end alone.
    pub fn child(&self) -> Ownership {
        let child = Ownership::new(Some(self.clone()), Duration::MAX);
        self.add_dependent(child.0.clone());
        child
    }

    /// A context that ends with this ownership or with `parent`.
    pub fn context(&self, parent: Option<&Context>) -> Context {
        Context::with_ownership(parent, self, false)
    }

    /// Like `context`, for a task on the thread of the keeper that ends this ownership in time. Waiting for it needs no
    /// timer.
    pub fn kept_context(&self, parent: Option<&Context>) -> Context {
        Context::with_ownership(parent, self, true)
    }

    /// Counts a lost lease if this ownership is lost.
    pub fn count_loss_in(&self, metrics: Arc<Metrics>) {
        self.add_dependent(metrics);
    }

    pub(super) fn add_dependent(&self, dependent: Arc<dyn Dependent>) {
        match self.0.active_state() {
            Ok(mut state) => {
                let dependents = &mut state.dependents;
                // Pruning only a full list keeps the cost for each dependent constant.
                if dependents.len() == dependents.capacity() {
                    dependents.retain(|dependent| dependent.strong_count() > 0);
                    dependents.reserve(dependents.len());
                }
                dependents.push(Arc::downgrade(&dependent));
            }
            Err(end) => dependent.end_with(end),
        }
    }

    /// Ends the ownership. If it had ended before, changes nothing and returns that end.
    pub fn end(&self, end: End) -> Option<End> {
        self.0.active_state().map(|state| finish(state, end)).err()
    }

    pub fn ended(&self) -> Option<End> {
        self.0.active_state().err()
    }

    /// None while it is active, and if the application has ended it.
    pub fn loss(&self) -> Option<Loss> {
        self.ended()?.loss()
    }

    /// Replaces `Loss::KeyGone` by the cause that has been found since.
    pub fn explain_loss(&self, loss: Loss) {
        let mut state = self.0.state.lock();
        if state.end == Some(End::Lost(Loss::KeyGone)) {
            state.end = Some(End::Lost(loss));
        }
    }

    pub fn check(&self) -> Result<()> {
        self.ended().map_or(Ok(()), |end| Err(end.error()))
    }

    /// Moves the expiry, unless it has passed: a loss is final.
    pub fn extend(&self, expires_at: Duration) {
        if let Ok(mut state) = self.0.active_state() {
            state.expires_at = expires_at;
        }
    }

    /// The time until the ownership expires; zero if it has ended.
    pub fn left(&self) -> Duration {
        let own =
            self.0.active_state().map_or(Duration::ZERO, |state| state.expires_at.saturating_sub(clock::uptime()));
        self.0.parent.as_ref().map_or(own, |parent| own.min(parent.left()))
    }
}

impl Node {
    /// Locks the state of an ownership that is still active, or returns its end.
    fn active_state(&self) -> Result<MutexGuard<'_, State>, End> {
        let inherited = self.parent.as_ref().and_then(Ownership::ended);
        let state = self.state.lock();
        match state
            .end
            .or(inherited)
            .or_else(|| (state.expires_at <= clock::uptime()).then_some(End::Lost(Loss::Unrenewed)))
        {
            None => Ok(state),
            Some(end) => {
                finish(state, end);
                Err(end)
            }
        }
    }
}

impl Dependent for Node {
    fn end_with(&self, _: End) {
        // This finds the end of the parent.
        drop(self.active_state());
    }
}

impl Dependent for Metrics {
    fn end_with(&self, end: End) {
        if end.loss().is_some() {
            self.lost_leases.add(1);
        }
    }
}

fn finish(mut state: MutexGuard<'_, State>, end: End) {
    state.end = Some(end);
    let dependents = mem::take(&mut state.dependents);
    drop(state);
    dependents.iter().filter_map(Weak::upgrade).for_each(|dependent| dependent.end_with(end));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rt::callback::queue::PollTimeout;
    use crate::rt::{context_end, park};

    fn is_woken(context: &Context) -> bool {
        park::wait_until(context.cancelled(), Some(std::time::Instant::now())).is_some()
    }

    #[test]
    fn an_expired_ownership_cannot_be_extended_or_released() {
        let ownership = Ownership::until(clock::uptime());
        ownership.extend(Duration::MAX);
        assert_eq!(
            (ownership.end(End::Released), ownership.left()),
            (Some(End::Lost(Loss::Unrenewed)), Duration::ZERO)
        );
    }

    #[test]
    fn a_derived_context_notices_the_expiry_by_itself_and_wakes_the_others() {
        let session = Ownership::until(Duration::MAX);
        let (derived, other) = (Context::new(Some(&session.child().context(None))), session.child().context(None));
        assert_eq!(derived.status(), Status::Ok);
        session.extend(clock::uptime());
        assert_eq!(derived.status(), Status::LeaseLost);
        assert!(is_woken(&other));
    }

    #[test]
    fn a_wait_ends_at_the_expiry_without_another_thread() {
        let context = Ownership::until(clock::uptime() + Duration::from_millis(20)).context(None);
        context_end::wait(&context, PollTimeout::Infinite).unwrap();
        assert_eq!(context.status(), Status::LeaseLost);
    }

    #[test]
    fn a_child_ends_alone_and_keeps_its_end() {
        let session = Ownership::until(Duration::MAX);
        let lock = session.child();
        assert_eq!((lock.end(End::Released), session.end(End::Lost(Loss::LeaseGone))), (None, None));
        assert_eq!(lock.context(None).status(), Status::Canceled);
    }

    #[test]
    fn dropped_contexts_do_not_accumulate() {
        let ownership = Ownership::until(Duration::MAX);
        (0..1000).for_each(|_| drop(ownership.context(None)));
        assert!(ownership.0.active_state().unwrap().dependents.capacity() < 10);
    }
}
