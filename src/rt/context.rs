//! Go's context: a tree of cancellations and deadlines. A forked child does not touch an inherited tree, because a
//! thread of the parent may have held its locks at the fork.
//!
//! `Context::cancel` wakes every call that awaits `Context::cancelled`, as `cluster/call.rs` does. `Closing` ends all calls
//! of a client.

use std::future::Future;
use std::pin::pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use tokio_util::sync::CancellationToken;

use super::clock;
use super::clock::CHECK_INTERVAL;
use super::context_end::Listeners;
use super::future::first;
use super::ownership::{Dependent, End, Loss, Ownership};
use crate::common::status::Status;
use crate::ffi::process;

#[derive(Debug, Clone)]
pub struct Context(Arc<Node>);

#[derive(Debug)]
struct Node {
    /// The process that created the root of this tree.
    process: u32,
    parent: Option<Context>,
    token: CancellationToken,
    /// The earliest deadline of this context and its ancestors.
    deadline: Option<Instant>,
    /// When and with which status this context itself was cancelled.
    cancellation: OnceLock<(Instant, Status)>,
    /// The lease or lock with which this context ends.
    ownership: Option<Ownership>,
    /// See `Ownership::kept_context`.
    is_ownership_kept: bool,
    /// Whether this context or an ancestor has an ownership.
    has_ownership: bool,
    /// Whether calls continue while their client closes.
    is_for_cleanup: bool,
    /// When the call started, if this context was created by `for_call`.
    call_began: Option<Instant>,
    /// Boxed, because few contexts have any.
    listeners: OnceLock<Box<Listeners>>,
}

impl Context {
    /// A context without a deadline of its own.
    pub fn new(parent: Option<&Context>) -> Context {
        Context::with_deadline(parent, None)
    }

    /// A timeout of zero or less has already expired. One that overflows the clock never expires.
    pub fn with_timeout_ms(parent: Option<&Context>, ms: i64) -> Context {
        let timeout = Duration::from_millis(u64::try_from(ms).unwrap_or(0));
        Context::with_deadline(parent, clock::now().checked_add(timeout))
    }

    /// A context for one call, so that the call can be cancelled without cancelling `parent`.
    pub fn for_call(parent: Option<&Context>, timeout: Option<Duration>) -> Context {
        let now = clock::now();
        Context::with_deadline(parent, timeout.and_then(|timeout| now.checked_add(timeout))).of_call_since(now)
    }

    /// A context for a call that has begun earlier.
    pub fn since(began: Instant, deadline: Option<Instant>) -> Context {
        Context::with_deadline(None, deadline).of_call_since(began)
    }

    fn of_call_since(mut self, began: Instant) -> Context {
        if let Some(node) = Arc::get_mut(&mut self.0) {
            node.call_began = Some(began);
        }
        self
    }

    /// A context for calls that release something, which closing the client does not interrupt.
    pub fn for_cleanup(timeout: Duration) -> Context {
        let mut context = Context::for_call(None, Some(timeout));
        if let Some(node) = Arc::get_mut(&mut context.0) {
            node.is_for_cleanup = true;
        }
        context
    }

    pub fn is_for_cleanup(&self) -> bool {
        self.0.is_for_cleanup
    }

    pub(super) fn with_ownership(parent: Option<&Context>, ownership: &Ownership, is_kept: bool) -> Context {
        let mut context = Context::new(parent);
        if let Some(node) = Arc::get_mut(&mut context.0) {
            node.ownership = Some(ownership.clone());
            node.is_ownership_kept = is_kept;
            node.has_ownership = true;
        }
        ownership.add_dependent(context.0.clone());
        context
    }

    /// Names what was cancelled, for the error message.
    pub fn cancelled_subject(&self) -> &'static str {
        if self.0.call_began.is_some() && self.0.cancellation.get().is_some() { "the call" } else { "the context" }
    }

    /// When the context's call started. `None` for a context that the application created.
    pub fn call_started_at(&self) -> Option<Instant> {
        self.0.call_began
    }

    fn with_deadline(parent: Option<&Context>, deadline: Option<Instant>) -> Context {
        if let Some(parent) = parent.filter(|parent| parent.is_inherited()) {
            return Context::inherited(parent.0.process);
        }
        let inherited = parent.and_then(Context::deadline);
        let deadline = match (deadline, inherited) {
            (Some(own), Some(inherited)) => Some(own.min(inherited)),
            (own, inherited) => own.or(inherited),
        };
        let token = parent.map_or_else(CancellationToken::new, |parent| parent.0.token.child_token());
        let process = parent.map_or_else(process::id, |parent| parent.0.process);
        Context::from_parts(process, parent, token, deadline)
    }

    /// A context that depends on an object of another process. It is equally unusable, and is not linked into a tree.
    pub fn inherited(process: u32) -> Context {
        Context::from_parts(process, None, CancellationToken::new(), None)
    }

    fn from_parts(
        process: u32,
        parent: Option<&Context>,
        token: CancellationToken,
        deadline: Option<Instant>,
    ) -> Context {
        Context(Arc::new(Node {
            process,
            parent: parent.cloned(),
            token,
            deadline,
            cancellation: OnceLock::new(),
            ownership: None,
            is_ownership_kept: false,
            has_ownership: parent.is_some_and(Context::has_ownership),
            is_for_cleanup: parent.is_some_and(Context::is_for_cleanup),
            call_began: None,
            listeners: OnceLock::new(),
        }))
    }

    /// Whether this process inherited the context through a fork.
    pub fn is_inherited(&self) -> bool {
        self.0.process != process::id()
    }

    pub fn cancel(&self) {
        if self.is_inherited() {
            return;
        }
        self.check_ownerships();
        self.0.cancel(Status::Canceled);
    }

    pub fn deadline(&self) -> Option<Instant> {
        self.0.deadline
    }

    /// The earlier of cancellation and deadline decides the status permanently, as in Go.
    pub fn status(&self) -> Status {
        if self.is_inherited() {
            return Status::Forked;
        }
        self.check_ownerships();
        let deadline_passed = |at: Instant| self.0.deadline.is_some_and(|deadline| deadline <= at);
        if self.0.token.is_cancelled() {
            let (cancelled_at, status) = self.earliest_cancellation().unwrap_or((clock::now(), Status::Canceled));
            return if deadline_passed(cancelled_at) { Status::DeadlineExceeded } else { status };
        }
        if self.0.deadline.is_some() && deadline_passed(clock::now()) { Status::DeadlineExceeded } else { Status::Ok }
    }

    fn earliest_cancellation(&self) -> Option<(Instant, Status)> {
        self.with_ancestors().filter_map(|node| node.cancellation.get().copied()).min_by_key(|(at, _)| *at)
    }

    fn with_ancestors(&self) -> impl Iterator<Item = &Node> {
        std::iter::successors(Some(&*self.0), |node| node.parent.as_ref().map(|parent| &*parent.0))
    }

    /// Why the session or lock that has ended the context was lost.
    pub fn loss(&self) -> Option<Loss> {
        self.with_ancestors().find_map(|node| node.ownership.as_ref()?.loss())
    }

    pub fn has_ownership(&self) -> bool {
        self.0.has_ownership
    }

    /// Cancels the context if one of its ownerships has ended. Returns how soon to check again, or None if that is
    /// needless.
    pub(super) fn check_ownerships(&self) -> Option<Duration> {
        let check = |node: &Node| {
            let ownership = node.ownership.as_ref()?;
            // The thread that has ended the ownership may not have reached this context yet.
            ownership.ended().into_iter().for_each(|end| node.end_with(end));
            (!node.is_ownership_kept).then(|| ownership.left().min(CHECK_INTERVAL))
        };
        self.with_ancestors().take_while(|node| node.has_ownership).filter_map(check).min()
    }

    /// Like `cancelled`, but does not rely on another thread to notice that an ownership has expired. Needs `clock`.
    pub async fn cancelled_or_lost(&self) {
        while let Some(pause) = self.check_ownerships().filter(|_| !self.0.token.is_cancelled()) {
            first(pin!(self.cancelled()), pin!(clock::sleep(pause))).await;
        }
        self.cancelled().await;
    }

    pub fn cancelled(&self) -> impl Future<Output = ()> + Send + '_ {
        self.0.token.cancelled()
    }

    pub(super) fn listeners(&self) -> Option<&Listeners> {
        self.0.listeners.get().map(Box::as_ref)
    }

    pub(super) fn listeners_or_default(&self) -> &Listeners {
        self.0.listeners.get_or_init(Box::default)
    }
}

impl Node {
    fn cancel(&self, status: Status) {
        self.cancellation.get_or_init(|| (clock::now(), status));
        self.token.cancel();
    }
}

impl Dependent for Node {
    fn end_with(&self, end: End) {
        self.cancel(end.context_status());
    }
}

/// Drops the chain of ancestors in a loop, because recursion could overflow a small stack.
impl Drop for Node {
    fn drop(&mut self) {
        let mut parent = self.parent.take();
        while let Some(Context(node)) = parent {
            parent = Arc::into_inner(node).and_then(|mut node| node.parent.take());
        }
    }
}

/// A context for a call of several requests: a child of `parent` with the timeout `limit`, or `parent` if there is none.
pub fn within(parent: Option<&Context>, limit: Option<Duration>) -> Option<Context> {
    let Some(limit) = limit else { return parent.cloned() };
    Some(Context::for_call(parent, Some(limit)))
}

#[derive(Debug, Default)]
pub struct Closing {
    is_closed: AtomicBool,
    token: CancellationToken,
}

impl Closing {
    pub fn close(&self) {
        self.is_closed.store(true, Ordering::SeqCst);
        self.token.cancel();
    }

    pub fn is_closed(&self) -> bool {
        self.is_closed.load(Ordering::SeqCst)
    }

    /// For tasks that end with the client.
    pub fn token(&self) -> &CancellationToken {
        &self.token
    }

    pub async fn closed(&self) {
        self.token.cancelled().await;
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;
    use std::sync::Arc;
    use std::thread;

    use super::*;
    use crate::rt::park::wait_until;

    #[test]
    fn cancelling_a_parent_cancels_its_children_and_not_the_reverse() {
        let parent = Context::new(None);
        let child = Context::new(Some(&parent));
        let sibling = Context::new(Some(&parent));
        child.cancel();
        assert_eq!((parent.status(), child.status(), sibling.status()), (Status::Ok, Status::Canceled, Status::Ok));
        parent.cancel();
        assert_eq!(sibling.status(), Status::Canceled);
    }

    #[test]
    fn a_child_never_outlives_its_parents_deadline() {
        let parent = Context::with_timeout_ms(None, 10);
        let child = Context::with_timeout_ms(Some(&parent), 10_000);
        assert_eq!(child.deadline(), parent.deadline());
    }

    #[test]
    fn what_came_first_stays() {
        let passed = Context::with_timeout_ms(None, 0);
        passed.cancel();
        assert_eq!(passed.status(), Status::DeadlineExceeded);
        // On a slow machine, a short timeout can pass before the cancellation.
        let is_ahead = |context: &Context| context.deadline().is_some_and(|deadline| deadline > Instant::now());
        let contexts = (0..10).map(|doublings| Context::with_timeout_ms(None, 20 << doublings));
        let cancelled = contexts.inspect(Context::cancel).find(is_ahead).unwrap();
        while is_ahead(&cancelled) {
            std::thread::yield_now();
        }
        assert_eq!(cancelled.status(), Status::Canceled);
    }

    #[test]
    fn what_another_process_made_has_no_use_and_no_tie_to_its_tree() {
        let inherited = Context::inherited(process::id().wrapping_add(1));
        let child = Context::with_timeout_ms(Some(&inherited), 0);
        inherited.cancel();
        assert!(child.is_inherited() && !inherited.0.token.is_cancelled());
        assert_eq!((inherited.status(), child.status()), (Status::Forked, Status::Forked));
        assert!(!Context::new(None).is_inherited());
    }

    #[test]
    fn absurd_timeouts_do_no_harm() {
        assert_eq!(Context::with_timeout_ms(None, i64::MIN).status(), Status::DeadlineExceeded);
        assert_eq!(Context::with_timeout_ms(None, i64::MAX).status(), Status::Ok);
    }

    #[test]
    fn a_chain_of_a_million_contexts_is_freed_without_recursion() {
        let mut context = Context::new(None);
        for _ in 0..1_000_000 {
            context = Context::from_parts(process::id(), Some(&context), CancellationToken::new(), None);
        }
        drop(context);
    }

    #[test]
    fn whoever_waits_for_the_end_of_a_client_hears_of_it() {
        let closing = Arc::new(Closing::default());
        let awaited = closing.clone();
        let waiting = thread::spawn(move || wait_until(pin!(awaited.closed()), None).is_some());
        thread::yield_now();
        closing.close();
        assert!(waiting.join().expect("no panic"));
        assert!(closing.is_closed() && closing.token().is_cancelled());
    }
}
