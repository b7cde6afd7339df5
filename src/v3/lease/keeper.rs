//! The task that renews all leases of a client, each after a third of its TTL.
//!
//! It normally has one stream. If that is silent, or a lease has no proven renewal after another third, the keeper adds
//! a stream to the next member and sends on both. The first that brings a proven renewal, and keeps up, remains.
//!
//! The keeper also ends the ownerships whose time has run out, so that the locks and registrations of a client need no
//! timers.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::task::{Context, Poll};
use std::time::Duration;

use super::registry::Lease;
use super::stream::Renewals;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::health::{Evidence, Proof};
use crate::cluster::reconnector::Reconnector;
use crate::cluster::state_log::{StateLog, Trouble};
use crate::common::backoff::pauses;
use crate::common::random;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::clock::CHECK_INTERVAL;
use crate::rt::future::BoxFuture;
use crate::types::lease::Term;
use crate::v3::endpoint_attempt::{AttemptError, Result};
use crate::v3::login::Login;
use crate::v3::refusal_code::RefusalKind;
use crate::v3::{Api, refusal};

/// How long a stream may owe an answer and send no bytes. etcd fails a renewal that it cannot serve within 7 seconds.
const MAX_SILENCE: Duration = Duration::from_secs(10);

/// As a loss comes near, the pauses shrink to this.
const LAST_PAUSE: Duration = Duration::from_secs(1);

/// A pass visits every lease, so it waits this long for more work.
const PASS_DELAY: Duration = Duration::from_millis(20);

/// Freed sessions do not wake the keeper. This limits how long their stream and memory remain.
const MAX_PASS_INTERVAL: Duration = Duration::from_secs(2);

const MAX_MEMBERS: usize = 4;

pub struct Keeper {
    api: Api,
    /// Oldest first.
    members: Vec<Member>,
    streams_opened: u64,
    /// The endpoints that have got a stream since one kept up, that one included.
    tried: Vec<Arc<Endpoint>>,
    pause: Pause,
    reconnector: Reconnector,
    /// A login with which a member has refused renewals. Another rejection must not make them depend on a new login.
    outdated: Option<Arc<Login>>,
    /// Whether etcd refuses renewals. Other failures are those of an endpoint.
    state_log: StateLog,
    /// All times are by `uptime`.
    next_pass: Duration,
}

/// The time from one stream to the next.
enum Pause {
    /// A stream was added at this time.
    AfterOpening(Duration),
    /// `spread` is a random factor for a pause that a lease cuts short, so that clients do not retry in step.
    AfterFailure { since: Duration, length: Duration, spread: f64 },
}

impl Pause {
    /// When the pause ends for a lease that is due. The last third of its TTL has room for several streams.
    fn end(&self, term: &Term) -> Duration {
        let longest = (term.ttl / 15).min(MAX_SILENCE);
        match *self {
            Pause::AfterOpening(since) => since + longest,
            Pause::AfterFailure { since, length, spread } => {
                let affordable = (term.lost_at().saturating_sub(since) / 6).max(LAST_PAUSE);
                since + length.min(longest.min(affordable).mul_f64(spread))
            }
        }
    }
}

struct Member {
    endpoint: Arc<Endpoint>,
    link: Link,
}

enum Link {
    Opening(BoxFuture<'static, Result<Renewals>>),
    Open { number: u64, stream: Box<Renewals> },
}

impl Link {
    fn report_doubt(&self) {
        if let Link::Open { stream, .. } = self {
            stream.grpc().report(Evidence::Doubt);
        }
    }
}

impl Keeper {
    pub fn new(api: Api) -> Keeper {
        Keeper {
            api,
            members: Vec::new(),
            streams_opened: 0,
            tried: Vec::new(),
            pause: Pause::AfterFailure { since: Duration::ZERO, length: Duration::ZERO, spread: 1.0 },
            reconnector: Reconnector::new(pauses::LEASE),
            outdated: None,
            state_log: StateLog::default(),
            next_pass: Duration::ZERO,
        }
    }

    /// Runs until the client has no leases.
    pub async fn run(mut self) {
        let state = self.api.state.clone();
        loop {
            if self.next_pass <= clock::uptime() {
                let leases = state.leases.current();
                if leases.is_empty() {
                    return;
                }
                self.pass(&leases);
            }
            let planned = self.next_pass;
            let mut timer = pin!(clock::sleep(planned.saturating_sub(clock::uptime()).min(CHECK_INTERVAL)));
            let mut added = pin!(state.leases.added());
            std::future::poll_fn(|context| {
                while self.handle_event(context) {}
                if added.as_mut().poll(context).is_ready() {
                    self.plan_pass(clock::uptime() + PASS_DELAY);
                    return Poll::Ready(());
                }
                if self.next_pass < planned { Poll::Ready(()) } else { timer.as_mut().poll(context) }
            })
            .await;
        }
    }

    fn plan_pass(&mut self, at: Duration) {
        self.next_pass = self.next_pass.min(at);
    }

    /// Ends the ownerships that have expired, sends the renewals that are due, and plans the next pass.
    fn pass(&mut self, leases: &[Arc<Lease>]) {
        let (now, mut is_needed) = (clock::uptime(), false);
        self.next_pass = now + MAX_PASS_INTERVAL;
        for lease in leases {
            if lease.ownership.ended().is_some() {
                lease.log_end(&self.api.config().log);
                continue;
            }
            is_needed = true;
            let term = lease.term();
            // Renewals that are almost due go along, so that many sessions share few passes and packets.
            if now + term.ttl / 30 < due_at(&term) {
                self.plan_pass(due_at(&term));
                continue;
            }
            self.send(lease);
            if self.next_member_at(&term) <= now {
                self.add_member(now);
            }
            self.plan_pass(self.next_member_at(&term).min(term.lost_at()));
        }
        self.next_pass = self.next_pass.max(now + PASS_DELAY);
        if !is_needed {
            self.members.clear();
            self.tried.clear();
        }
    }

    /// Sends a renewal on every stream that does not have one yet.
    fn send(&mut self, lease: &Arc<Lease>) {
        let sent_on = lease.sent_on.load(Ordering::Relaxed);
        for member in &mut self.members {
            if let Link::Open { number, stream } = &mut member.link
                && *number > sent_on
                && stream.send(lease)
            {
                lease.sent_on.fetch_max(*number, Ordering::Relaxed);
            }
        }
    }

    /// When a renewal that is due needs one more member.
    fn next_member_at(&self, term: &Term) -> Duration {
        let overdue_at = due_at(term) + term.ttl / 3;
        let trusted_until = self.members.iter().filter_map(|member| match &member.link {
            Link::Open { stream, .. } => {
                Some(stream.silent_since().map_or(overdue_at, |since| overdue_at.min(since + MAX_SILENCE)))
            }
            Link::Opening(_) => None,
        });
        trusted_until.fold(self.pause.end(term), Duration::max)
    }

    fn add_member(&mut self, now: Duration) {
        self.pause = Pause::AfterOpening(now);
        let Some(endpoint) = self.pick_endpoint() else { return };
        if !self.members.is_empty() {
            reach(Branch::RenewalRacesMembers);
        }
        self.members.iter().for_each(|overdue| overdue.link.report_doubt());
        if self.members.len() == MAX_MEMBERS {
            // The oldest stays, because it answers first if all members are slow.
            self.members.remove(1);
        }
        self.api.config().log.debug(format_args!("renews leases at {}", endpoint.url()));
        let opening = Box::pin(Renewals::open(self.api.clone(), endpoint.clone(), self.outdated.clone()));
        self.members.push(Member { endpoint, link: Link::Opening(opening) });
    }

    /// Each endpoint has its turn. If there is only one, a new connection to it may still reach another member.
    fn pick_endpoint(&mut self) -> Option<Arc<Endpoint>> {
        let endpoints = self.api.cluster().ring.current();
        if endpoints.pick(&self.tried).is_none() {
            self.tried.drain(..self.tried.len().saturating_sub(1));
        }
        let endpoint = endpoints.pick(&self.tried).or(endpoints.pinned().cloned())?;
        self.tried.push(endpoint.clone());
        Some(endpoint)
    }

    /// Handles one event of a stream. Returns false if there is none.
    fn handle_event(&mut self, context: &mut Context<'_>) -> bool {
        for (position, member) in self.members.iter_mut().enumerate() {
            match &mut member.link {
                Link::Opening(opening) => match opening.as_mut().poll(context) {
                    Poll::Pending => continue,
                    Poll::Ready(Ok(stream)) => {
                        self.streams_opened += 1;
                        member.link = Link::Open { number: self.streams_opened, stream: Box::new(stream) };
                        self.next_pass = Duration::ZERO;
                    }
                    Poll::Ready(Err(why)) => self.fail(position, why),
                },
                Link::Open { number, stream } => match stream.poll_answer(&self.api, context) {
                    Poll::Pending => continue,
                    // If every answer is this slow, only the later renewal on a newer stream can still come in time.
                    Poll::Ready(Ok(Some((lease, term))))
                        if is_due_again(&term) && *number < lease.sent_on.load(Ordering::Relaxed) =>
                    {
                        if lease.ownership.ended().is_none() {
                            stream.send(&lease);
                        }
                        self.accept(&lease, term);
                    }
                    Poll::Ready(Ok(Some((lease, term)))) => {
                        stream.grpc().report(Evidence::Response(Proof::Quorum));
                        if stream.waiting_since().is_none_or(|since| clock::uptime() < since + lease.term().ttl / 3) {
                            self.keep_only(position);
                        }
                        lease.sent_on.store(0, Ordering::Relaxed);
                        self.accept(&lease, term);
                    }
                    Poll::Ready(Ok(None)) => {
                        // Nothing has failed, so the next stream may go to the same endpoint.
                        let left = self.members.remove(position).endpoint;
                        self.tried.retain(|tried| !tried.is_same_endpoint(&left));
                        self.plan_pass(clock::uptime() + PASS_DELAY);
                    }
                    Poll::Ready(Err(why)) => self.fail(position, why),
                },
            }
            return true;
        }
        false
    }

    fn keep_only(&mut self, position: usize) {
        self.members.swap(0, position);
        self.members.truncate(1);
        self.tried = self.members.iter().map(|member| member.endpoint.clone()).collect();
        self.reconnector.pauses.reset();
    }

    fn accept(&mut self, lease: &Lease, term: Term) {
        self.reconnector.forget_failures();
        self.state_log.recover(&self.api.config().log, format_args!("leases are renewed again"));
        if term.ttl.is_zero() {
            lease.set_gone();
            lease.log_end(&self.api.config().log);
        } else if term.sent_at >= lease.term().sent_at {
            lease.renew(term);
            self.plan_pass(due_at(&term).max(clock::uptime() + PASS_DELAY));
        }
    }

    fn fail(&mut self, position: usize, why: AttemptError) {
        let Member { endpoint, link } = self.members.remove(position);
        let (mut is_outdated, mut refused_id) = (false, None);
        if let (Link::Open { stream, .. }, AttemptError::Refused(refused)) = (&link, &why) {
            if let Some(login) = stream.grpc().login.as_ref().filter(|login| login.is_outdated(refused)) {
                (self.outdated, is_outdated) = (Some(login.clone()), true);
            } else if let Some(lease) = &stream.refused {
                // etcd ends the stream if the user may not renew one lease. That must not hold up the others.
                self.api.state.leases.move_to_end(lease);
                refused_id = Some(lease.id);
            }
        }
        let is_refused =
            matches!(&why, AttemptError::Refused(refused) if refusal::classify(refused) == RefusalKind::Refused);
        if !is_refused {
            link.report_doubt();
        }
        let error = why.into_error(&endpoint);
        let (cluster, log) = (self.api.cluster(), &self.api.config().log);
        // A balancer ends connections now and then. That must not drive the calls from an endpoint.
        if is_outdated
            || (error.status() == Status::Io && matches!(&link, Link::Open { stream, .. } if stream.has_renewed()))
        {
            log.debug(format_args!("keep-alive stream: {error}"));
        } else if is_refused {
            let operation = || refused_id.map_or("renew leases".to_owned(), |id| format!("renew lease {id:x}"));
            let error = cluster.explain_denial(error, &operation);
            self.state_log.fail(log, Trouble::of(&error), format_args!("a lease cannot be renewed: {error}"));
        } else {
            // The keeper goes on even if no endpoint is left.
            _ = self.reconnector.fail_over(cluster, error, &endpoint);
        }
        let spread = 0.5 + random::generator().f64() / 2.0;
        self.pause =
            Pause::AfterFailure { since: clock::uptime(), length: self.reconnector.pauses.next_pause(), spread };
        self.next_pass = Duration::ZERO;
    }
}

fn is_due_again(term: &Term) -> bool {
    !term.ttl.is_zero() && due_at(term) <= clock::uptime()
}

fn due_at(term: &Term) -> Duration {
    term.sent_at + term.ttl / 3
}
