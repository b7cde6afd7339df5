//! Decides whether a gRPC request goes to the same server again. It does no I/O: `send.rs` carries the decision out. What
//! is not sent again is the result of the attempt, and `cluster/failover.rs` then decides about other servers.
//!
//! A write that must not be repeated is sent again only if the server has refused it, or has certainly not taken it.

use std::time::{Duration, Instant};

use super::login::Login;
use super::refusal::Elections;
use super::refusal_code::RefusalCode;
use crate::common::backoff::{Backoff, pauses};
use crate::common::error::Effect;
use crate::common::simulation::{Branch, reach};
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::exchange::{Stale, StaleKind};
use crate::net::grpc::status::Refusal;

/// How often a read is sent again to a proxy that has found its member unavailable. With one member of three down, a
/// proxy that chooses at random fails one read in a million.
pub const MAX_PROXY_REPEATS: u32 = 12;
/// The pause before such a repeat is this much longer than the one before. The first has none.
const PROXY_PAUSE_STEP: Duration = Duration::from_millis(2);

/// How many connections a request tries in all. Other calls may take a connection's last stream first, which is no
/// fault of the server, so this limit is generous.
const MAX_CONNECTIONS: u32 = 100;
/// A server that ends this many connections under one request has failed, even if each looked merely stale.
const MAX_ENDED_CONNECTIONS: u32 = 10;
/// How many connections it may end with an error. Such a server is not helped by more of them.
const MAX_COMPLAINTS: u32 = 2;
/// How many new connections may refuse a request during an outage.
const MAX_REFUSING_IN_OUTAGE: u32 = 2;

/// How often a request is resent with the same token after it raced with a change of users or roles. Such races are
/// brief.
const MAX_RACES: u32 = 5;
/// How often a request is resent with a new token.
pub const MAX_RENEWALS: u32 = 2;
/// A token that an outage has delayed for this long may have expired on its way, so its refusal does not count.
const LATE_REFUSAL: Duration = Duration::from_secs(1);
/// The limit that includes such tokens.
const MAX_ALL_RENEWALS: u32 = 8;

/// How a copy of the request has ended.
#[derive(Clone, Copy)]
pub enum Ending<'a> {
    Response,
    Refusal(&'a Refusal),
    Broken(&'a ConnectionError, Option<Stale>),
    /// Its new connection has broken in the handshake or the check of the cluster, so it was not sent.
    BrokenWhileOpening,
    /// etcd has blocked it for the token of a former cluster, and it is safe to repeat.
    Blocked,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Step {
    /// Ignore this copy, and send another after the pause.
    Repeat(Option<Duration>),
    /// The same, but the server may have acted on this copy, which the call's outcome has to show.
    RepeatInDoubt(Option<Duration>),
    /// The server has refused for a reason that passes. Send a new request.
    Resend,
    /// Send a new request with a new token.
    LogIn,
    Stop,
}

/// What the decision depends on, beside the endings.
pub struct Situation<'a> {
    pub effect: Effect,
    /// Whether an earlier copy may have reached the server, and got no response.
    pub was_sent_before: bool,
    /// Whether the call has an untried endpoint or address, which is a better choice than this one again.
    pub has_next_endpoint: bool,
    pub is_only_endpoint: bool,
    /// Whether a response has broken off whose caller then asks for less. etcd would build the same one in vain.
    pub has_fallback: bool,
    pub token: Token<'a>,
    /// Whether the endpoint is a proxy without members, where repeats would only multiply the load. `decide` updates it.
    pub is_outage: bool,
    pub now: Instant,
}

#[derive(Clone, Copy)]
pub enum Token<'a> {
    /// The request goes with the token that it came with, or with none.
    Given,
    /// It is the client's. There is no login for a user whom a certificate names, or for nobody.
    Of(Option<&'a Login>),
}

/// How often one request has been sent again, by cause.
pub struct Resends {
    proxy_repeats: u32,
    connections: u32,
    ended_connections: u32,
    broken_new_connections: u32,
    refusing_connections: u32,
    complaints: u32,
    pauses: Backoff,
    elections: Elections,
    races: u32,
    renewals: u32,
    all_renewals: u32,
    /// When the request began to wait for its present token.
    token_wanted_at: Instant,
}

impl Resends {
    pub fn new(now: Instant) -> Resends {
        Resends {
            proxy_repeats: 0,
            connections: 0,
            ended_connections: 0,
            broken_new_connections: 0,
            refusing_connections: 0,
            complaints: 0,
            pauses: pauses::WAITER,
            elections: Elections::default(),
            races: 0,
            renewals: 0,
            all_renewals: 0,
            token_wanted_at: now,
        }
    }

    pub fn decide(&mut self, ending: Ending<'_>, situation: &mut Situation<'_>) -> Step {
        let may_repeat = situation.effect == Effect::Read && !situation.has_next_endpoint;
        let may_reconnect = may_repeat && situation.is_only_endpoint;
        let proxy_repeats = self.proxy_repeats_allowed(ending, &mut situation.is_outage);
        match ending {
            _ if may_repeat && self.proxy_repeats < proxy_repeats => {
                reach(Branch::ReadIsResentToProxy);
                self.proxy_repeats += 1;
                Step::Repeat(Some(PROXY_PAUSE_STEP * (self.proxy_repeats - 1)))
            }
            Ending::Broken(ConnectionError::Socket(_), None) if situation.has_fallback => Step::Stop,
            // The only endpoint may be a balancer, whose next connection leads to another member. A dying member can end
            // a used connection and still accept a new one, so each of the two gets a repeat.
            Ending::Broken(ConnectionError::Socket(_), Some(_)) if may_reconnect && self.ended_connections == 0 => {
                self.ended_connections += 1;
                Step::Repeat(None)
            }
            Ending::Broken(ConnectionError::Socket(_), None) | Ending::BrokenWhileOpening
                if may_reconnect && self.broken_new_connections == 0 =>
            {
                self.ended_connections += 1;
                self.broken_new_connections += 1;
                Step::Repeat(None)
            }
            Ending::Broken(cause, Some(stale)) => self.after_stale_connection(cause, stale, situation),
            Ending::Refusal(refusal) if self.elections.allow_resend(refusal) => Step::Resend,
            Ending::Refusal(refusal) => self.after_refusal(refusal, situation),
            Ending::Blocked => self.renew_token(situation.now),
            Ending::Response | Ending::Broken(_, None) | Ending::BrokenWhileOpening => Step::Stop,
        }
    }

    /// Takes every ending, to learn whether repeats help.
    fn proxy_repeats_allowed(&self, ending: Ending<'_>, is_outage: &mut bool) -> u32 {
        let (is_unavailable, is_answered) = match ending {
            Ending::Response => (false, true),
            Ending::Refusal(refusal) => (refusal.is_unavailable_at_proxy(), !refusal.is_unavailable_at_proxy()),
            Ending::Broken(cause, _) => (cause.is_unavailable_at_proxy(), false),
            Ending::BrokenWhileOpening | Ending::Blocked => (false, false),
        };
        let was_outage = *is_outage;
        if is_answered || (is_unavailable && self.proxy_repeats == MAX_PROXY_REPEATS) {
            *is_outage = is_unavailable;
        }
        match (is_unavailable, was_outage) {
            (false, _) => 0,
            (true, true) => 1,
            (true, false) => MAX_PROXY_REPEATS,
        }
    }

    fn after_stale_connection(&mut self, cause: &ConnectionError, stale: Stale, situation: &mut Situation<'_>) -> Step {
        let is_harmless = situation.effect.may_resend()
            && !situation.was_sent_before
            && matches!(cause, ConnectionError::Socket(_) | ConnectionError::Silent(_));
        self.connections += 1;
        self.ended_connections += u32::from(matches!(stale.kind, StaleKind::Ended | StaleKind::Refusing));
        // A connection that has served calls does not count here, because it says nothing about an outage.
        self.refusing_connections += u32::from(stale.kind == StaleKind::Refusing);
        self.complaints += u32::from(stale.has_complaint);
        if (stale.may_be_processed && !is_harmless) || self.complaints > MAX_COMPLAINTS {
            return Step::Stop;
        }
        situation.is_outage |= self.refusing_connections >= MAX_ENDED_CONNECTIONS;
        if (self.refusing_connections >= MAX_REFUSING_IN_OUTAGE && situation.is_outage)
            || self.ended_connections >= MAX_ENDED_CONNECTIONS
            || self.connections >= MAX_CONNECTIONS
        {
            return Step::Stop;
        }
        let pause = stale.has_complaint.then(|| self.pauses.next_pause());
        if stale.may_be_processed {
            return Step::RepeatInDoubt(pause);
        }
        reach(Branch::UntakenRequestIsResent);
        Step::Repeat(pause)
    }

    fn after_refusal(&mut self, refusal: &Refusal, situation: &Situation<'_>) -> Step {
        let Token::Of(login) = situation.token else { return Step::Stop };
        // Each of these refusals shows that the request had no effect.
        if self.races < MAX_RACES && RefusalCode::AuthOldRevision.is(refusal) {
            self.races += 1;
            Step::Resend
        } else if login.is_some_and(|login| login.is_outdated(refusal)) {
            self.renew_token(situation.now)
        } else {
            Step::Stop
        }
    }

    fn renew_token(&mut self, now: Instant) -> Step {
        let is_late = now.saturating_duration_since(self.token_wanted_at) >= LATE_REFUSAL;
        if (self.renewals >= MAX_RENEWALS && !is_late) || self.all_renewals >= MAX_ALL_RENEWALS {
            return Step::Stop;
        }
        reach(Branch::TokenIsRenewed);
        self.renewals += u32::from(!is_late);
        self.all_renewals += 1;
        self.token_wanted_at = now;
        Step::LogIn
    }
}

#[cfg(test)]
mod tests {
    use std::io;

    use super::*;
    use crate::common::error::Effect::{IdempotentWrite, OneShotWrite, Read};
    use crate::net::grpc::status::Code;

    fn situation(effect: Effect) -> Situation<'static> {
        Situation {
            effect,
            was_sent_before: false,
            has_next_endpoint: false,
            is_only_endpoint: false,
            has_fallback: false,
            token: Token::Of(None),
            is_outage: false,
            now: Instant::now(),
        }
    }

    /// How often a request is sent again if each copy ends in the same way.
    fn resends(ending: Ending<'_>, situation: &mut Situation<'_>) -> usize {
        let mut resends = Resends::new(situation.now);
        (0..1000).take_while(|_| resends.decide(ending, situation) != Step::Stop).count()
    }

    fn stale(kind: StaleKind, may_be_processed: bool) -> Option<Stale> {
        Some(Stale { kind, may_be_processed, has_complaint: false })
    }

    fn socket_error() -> ConnectionError {
        ConnectionError::Socket(io::Error::from(io::ErrorKind::ConnectionReset).into())
    }

    #[test]
    fn each_ending_has_its_limit_for_a_read_and_for_both_kinds_of_write() {
        let refusal = |code, text| Refusal::new(code, text);
        let at_proxy = refusal(Code::UNAVAILABLE, "no healthy upstream");
        let election = refusal(Code::UNAVAILABLE, "etcdserver: leader changed");
        let timed_out = refusal(Code::UNAVAILABLE, "etcdserver: request timed out");
        let race = refusal(Code::INVALID_ARGUMENT, "etcdserver: revision of auth store is old");
        let denied = refusal(Code::PERMISSION_DENIED, "etcdserver: permission denied");
        let (cut, untaken) = (socket_error(), ConnectionError::NotTaken("it is closing".into()));
        let complaint = Some(Stale { kind: StaleKind::Ended, may_be_processed: false, has_complaint: true });
        for (what, ending, limits) in [
            ("a response", Ending::Response, [0, 0, 0]),
            ("a refusal for good", Ending::Refusal(&denied), [0, 0, 0]),
            ("a timeout in etcd", Ending::Refusal(&timed_out), [0, 0, 0]),
            ("a proxy's code 14", Ending::Refusal(&at_proxy), [12, 0, 0]),
            ("a proxy's HTTP 503", Ending::Broken(&ConnectionError::HttpStatus(503), None), [12, 0, 0]),
            ("an election", Ending::Refusal(&election), [3, 3, 3]),
            ("a change of roles", Ending::Refusal(&race), [5, 5, 5]),
            ("a stale token", Ending::Blocked, [2, 2, 2]),
            ("a new connection that breaks", Ending::Broken(&cut, None), [0, 0, 0]),
            ("a full connection", Ending::Broken(&untaken, stale(StaleKind::Contended, false)), [99, 99, 99]),
            ("an old connection", Ending::Broken(&cut, stale(StaleKind::Pooled, false)), [99, 99, 99]),
            ("a closed connection", Ending::Broken(&untaken, stale(StaleKind::Ended, false)), [9, 9, 9]),
            ("a complaint", Ending::Broken(&untaken, complaint), [2, 2, 2]),
        ] {
            let found = [Read, IdempotentWrite, OneShotWrite].map(|effect| resends(ending, &mut situation(effect)));
            assert_eq!(found, limits, "{what}");
        }
    }

    #[test]
    fn what_the_server_may_have_got_is_repeated_once_and_only_if_that_is_harmless() {
        let cut = socket_error();
        let step = |effect, was_sent_before| {
            let mut situation = Situation { was_sent_before, ..situation(effect) };
            Resends::new(situation.now).decide(Ending::Broken(&cut, stale(StaleKind::Ended, true)), &mut situation)
        };
        assert_eq!([step(Read, false), step(IdempotentWrite, false)], [Step::RepeatInDoubt(None); 2]);
        assert_eq!([step(OneShotWrite, false), step(IdempotentWrite, true), step(Read, true)], [Step::Stop; 3]);
    }

    #[test]
    fn a_read_gets_a_second_connection_to_the_only_endpoint() {
        let cut = socket_error();
        let alone = |effect| Situation { is_only_endpoint: true, ..situation(effect) };
        assert_eq!(
            [Read, IdempotentWrite].map(|effect| resends(Ending::Broken(&cut, None), &mut alone(effect))),
            [1, 0]
        );
        let mut broken_part = Situation { has_fallback: true, ..alone(Read) };
        assert_eq!(resends(Ending::Broken(&cut, None), &mut broken_part), 0, "a smaller part gets it instead");
    }

    #[test]
    fn a_read_outlasts_a_dying_member_that_still_accepts_its_second_connection() {
        let (cut, mut alone) = (socket_error(), Situation { is_only_endpoint: true, ..situation(Read) });
        for new in [Ending::Broken(&cut, None), Ending::BrokenWhileOpening] {
            let (mut resends, used) = (Resends::new(alone.now), Ending::Broken(&cut, stale(StaleKind::Ended, true)));
            let steps = [used, new, new].map(|ending| resends.decide(ending, &mut alone));
            assert_eq!(steps, [Step::Repeat(None), Step::Repeat(None), Step::Stop]);
        }
    }

    #[test]
    fn an_outage_shortens_the_repeats_until_something_is_answered() {
        let (untaken, mut situation) = (ConnectionError::NotTaken("it is closing".into()), situation(Read));
        let unavailable = Ending::Broken(&ConnectionError::HttpStatus(503), None);
        let refusing = Ending::Broken(&untaken, stale(StaleKind::Refusing, false));
        let endings = [unavailable, unavailable, refusing, Ending::Response, refusing, refusing, unavailable];
        assert_eq!(endings.map(|ending| resends(ending, &mut situation)), [12, 1, 1, 0, 9, 1, 1]);
    }

    #[test]
    fn tokens_that_were_refused_late_have_a_higher_limit() {
        let mut situation = situation(Read);
        let mut resends = Resends::new(situation.now);
        let logins = (0..1000).take_while(|_| {
            situation.now += LATE_REFUSAL;
            resends.decide(Ending::Blocked, &mut situation) == Step::LogIn
        });
        assert_eq!(logins.count(), 8);
    }

    #[test]
    fn a_late_refusal_gets_a_new_token_after_two_quick_ones_too() {
        let mut situation = situation(Read);
        let mut resends = Resends::new(situation.now);
        let steps = [Duration::ZERO, Duration::ZERO, LATE_REFUSAL, Duration::ZERO].map(|wait| {
            situation.now += wait;
            resends.decide(Ending::Blocked, &mut situation)
        });
        assert_eq!(steps, [Step::LogIn, Step::LogIn, Step::LogIn, Step::Stop]);
    }
}
