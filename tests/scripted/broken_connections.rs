//! The connection breaks at each byte of the request and at each byte of the answer: no call may say of its write what
//! is not so, and none may be carried out twice that must not.

use std::fmt;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::SeqCst;
use std::sync::{Arc, OnceLock};
use std::thread;

use etcd_client::{Client, Config, Error, ErrorKind, Outcome};
use etcd_test_clients::{PATIENT, kinds};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::{Cut, Place, wait_until};

use crate::member::Does::{Answers, HangsUpAt, ResetsAt};
use crate::member::{Asked, Protocol};
use crate::operations::Effect::{self, OneShot, Read, ResentSet};
use crate::operations::{resent, write_once};

/// A call of one request.
#[derive(Clone, Copy)]
struct Call {
    name: &'static str,
    effect: Effect,
    run: fn(&Client) -> Result<(), Error>,
}

/// One of each effect, and one of another API.
const CALLS: [Call; 4] = [
    Call { name: "get", effect: Read, run: |client| client.keys().get("/k").wait().map(drop) },
    // Over v3, a set of up to 1 KiB nests a transaction, and so would first ask for the version.
    Call {
        name: "set",
        effect: ResentSet,
        run: |client| client.keys().set_with("/k", "v".repeat(1025), &resent()).wait().map(drop),
    },
    Call { name: "write", effect: OneShot, run: |client| write_once(client, "v") },
    Call { name: "add a member", effect: OneShot, run: |client| client.members().add(["http://a:1"]).wait().map(drop) },
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Where {
    /// After so many bytes of the request.
    Request(usize),
    /// After so many bytes of the answer.
    Answer(usize),
}

struct Case {
    protocol: Protocol,
    call: Call,
    /// The length of the request.
    whole: usize,
    breaks: Where,
    by_reset: bool,
    /// Whether the connection has carried a request before.
    is_reused: bool,
    /// Whether there is another endpoint, which is well.
    has_other: bool,
}

impl fmt::Display for Case {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            formatter,
            "{}, broken at {:?} of {} by {}, {} connection, {}",
            self.call.name,
            self.breaks,
            self.whole,
            if self.by_reset { "a reset" } else { "a clean end" },
            if self.is_reused { "reused" } else { "fresh" },
            if self.has_other { "another endpoint" } else { "no other endpoint" },
        )
    }
}

/// A quorum get may be preceded by a question for the cluster's id.
fn reading_locally(config: Config) -> Config {
    config.set("quorum_reads", "false")
}

impl Case {
    /// Runs the call and gives it to be judged with the number of whole requests that came to the broken endpoint and to
    /// the other one.
    fn check(&self) {
        let (answered, breaks, by_reset) = (usize::from(self.is_reused), self.breaks, self.by_reset);
        // The calls since the case itself began. After a stall the client may also check the member, which must not count.
        let come = Arc::new(OnceLock::<AtomicUsize>::new());
        let (cutting, answering) = (come.clone(), come.clone());
        let cut = move |_| match breaks {
            Where::Request(after) if cutting.get().is_some_and(|come| come.load(SeqCst) >= answered) => {
                Some(Cut { after, by_reset })
            }
            _ => None,
        };
        let broken = self.protocol.member_that_breaks(cut, move |asked| {
            let come = answering.get().filter(|_| asked != Asked::Check);
            match breaks {
                _ if come.is_none_or(|come| come.fetch_add(1, SeqCst) < answered) => Answers,
                Where::Answer(count) if by_reset => ResetsAt(Place::AfterBytes(count)),
                Where::Answer(count) => HangsUpAt(Place::AfterBytes(count)),
                Where::Request(_) => panic!("a request came whole and unbroken"),
            }
        });
        let other = self.protocol.member(Answers);
        let client = match self.has_other {
            true => self.protocol.client_with(&[broken.endpoint(), other.endpoint()], reading_locally),
            false => self.protocol.client_with(&[broken.endpoint()], reading_locally),
        };
        if self.has_other && self.protocol == Protocol::V3 {
            // Before its first write a client compares its endpoints, which must not use up the break.
            client.keys().create("/first", "v").wait().expect("a write");
            if other.calls() > 0 {
                // On a busy machine, the other endpoint may have won that comparison.
                return self.check();
            }
            wait_until("no connection is left", || broken.close_idle_connections() == 0);
        }
        let earlier_calls = broken.calls();
        come.set(AtomicUsize::new(0)).expect("once");
        if self.is_reused {
            client.keys().get("/warm").wait().unwrap_or_else(|failure| panic!("{self}: {failure:?}"));
        }
        let result = (self.call.run)(&client);
        self.judge(&result, (broken.calls() - earlier_calls - answered, other.calls()));
    }

    fn judge(&self, result: &Result<(), Error>, (at_broken, at_other): (usize, usize)) {
        let told = result.as_ref().map_err(|failure| (failure.kind(), kinds(failure), failure.outcome()));
        let effect = self.call.effect;
        let says = |kind, outcome| told == Err((kind, vec![ErrorKind::Io], outcome));
        let is_honest = match (effect, self.has_other) {
            (Read | ResentSet, true) => told == Ok(&()) && at_other == 1,
            (Read, false) => says(ErrorKind::Cluster, Outcome::NotApplied),
            (ResentSet, false) => says(ErrorKind::Cluster, Outcome::MaybeApplied),
            (OneShot, _) => says(ErrorKind::Io, Outcome::MaybeApplied) && at_other == 0,
        };
        // A connection that ends before any read of the request may also have ended before any write; then every call
        // may continue.
        let preface = if self.is_reused { 0 } else { self.protocol.preface_bytes() + self.protocol.unsteady_bytes() };
        // Over v3 the question for the cluster's id comes first, and is what breaks.
        let breaks_question = self.protocol == Protocol::V3 && self.has_other && !self.is_reused && at_broken == 0;
        let untouched = matches!(self.breaks, Where::Request(count) if count <= preface || breaks_question)
            && match self.has_other {
                true => told == Ok(&()) && at_other == 1,
                false => told.is_err_and(|(kind, list, outcome)| {
                    // A reset may come so early that the client had no connection at all.
                    let is_nobody = list == [ErrorKind::Io] || list == [ErrorKind::Connect];
                    // The copy on the kept connection may have arrived before the second one met that.
                    let may_have_arrived = effect == ResentSet && self.is_reused && outcome == Outcome::MaybeApplied;
                    kind == ErrorKind::Cluster && (outcome == Outcome::NotApplied || may_have_arrived) && is_nobody
                }),
            };
        assert!(is_honest || untouched, "{self}: {result:?}, {at_broken} requests came whole, {at_other} to the other");
        let follows_query = self.has_other && self.protocol == Protocol::V2;
        let is_right = match self.breaks {
            // The only endpoint may be a balancer, so a read over v3 gets a second new connection.
            _ if effect == Read && !self.has_other && self.protocol == Protocol::V3 => {
                at_broken <= 2 + usize::from(self.is_reused)
            }
            // What may be sent again may have gone out once more where a kept connection had ended without a word.
            _ if effect != OneShot && self.is_reused => at_broken <= 2,
            // Over v2, the connection of a first call has carried the question for the cluster's id, so it is a kept one.
            Where::Answer(_) if effect != OneShot && follows_query => (1..=2).contains(&at_broken),
            Where::Request(count) if count == self.whole && effect != OneShot && follows_query => at_broken <= 2,
            Where::Answer(_) => at_broken == 1,
            Where::Request(count) if count + self.protocol.unsteady_bytes() < self.whole => at_broken == 0,
            Where::Request(_) => at_broken <= 1,
        };
        assert!(is_right, "{self}: {at_broken} requests came whole: {result:?}");
    }
}

impl Protocol {
    /// What a client sends on a new connection before it waits for the server's settings.
    fn preface_bytes(self) -> usize {
        if self == Protocol::V3 { 64 } else { 0 }
    }

    /// HTTP/2 acknowledges the settings of the server with the first request or with a later one.
    fn unsteady_bytes(self) -> usize {
        if self == Protocol::V3 { 9 } else { 0 }
    }
}

/// The lengths of the request and of its answer when nothing breaks.
fn lengths(protocol: Protocol, call: Call, is_reused: bool) -> (usize, usize) {
    let member = protocol.member(Answers);
    let client = protocol.client_with(&[member.endpoint()], reading_locally);
    if is_reused {
        client.keys().get("/warm").wait().expect("an answer");
    }
    (call.run)(&client).expect(call.name);
    member.last_lengths()
}

/// Neighbouring places differ in nothing, so that each is left to some of the calls, on a fresh connection or on a kept one; how it
/// breaks, and whether there is another endpoint, takes turns.
fn break_everywhere(protocol: Protocol, of_request: bool) {
    const TURNS: usize = 8;
    let kinds = CALLS.into_iter().flat_map(|call| [(call, false), (call, true)]);
    thread::scope(|scope| {
        for (number, (call, is_reused)) in kinds.enumerate() {
            scope.spawn(move || {
                let (whole, answer) = lengths(protocol, call, is_reused);
                let last = if of_request { whole } else { answer - 1 };
                let inner = (number % TURNS..last).step_by(TURNS).enumerate().map(|(turn, place)| (place, turn));
                let ends = [0, last].into_iter().flat_map(|place| (0..4).map(move |turn| (place, turn)));
                for (place, turn) in ends.chain(inner) {
                    let breaks = if of_request { Where::Request(place) } else { Where::Answer(place) };
                    let (by_reset, has_other) = (turn & 1 != 0, turn & 2 != 0);
                    Case { protocol, call, whole, breaks, by_reset, is_reused, has_other }.check();
                }
            });
        }
    });
}

#[on_both_protocols]
fn a_connection_that_breaks_at_any_byte_of_an_answer_leads_to_no_lie(protocol: Protocol) {
    break_everywhere(protocol, false);
}

// A value so large that the kernel cannot take it at once: the connection breaks while the client still writes.
#[test]
fn over_v3_a_request_that_breaks_before_its_last_byte_has_left_goes_to_the_next_member() {
    let broken = Protocol::V3.member_that_breaks(|_| Some(Cut { after: 100, by_reset: true }), |_| Answers);
    let other = Protocol::V3.member(Answers);
    let patient = |config: Config| config.request_timeout(PATIENT);
    let client = Protocol::V3.client_with(&[broken.endpoint(), other.endpoint()], patient);
    write_once(&client, &"x".repeat(2 << 20)).expect("the next member");
    assert_eq!((broken.calls(), other.calls()), (0, 1));
}

#[test]
fn over_v2_a_request_that_breaks_while_it_is_written_may_have_been_applied_and_goes_nowhere_else() {
    let protocol = Protocol::V2;
    let large = "x".repeat(2 << 20);
    for (after, by_reset) in [(100, true), (1 << 20, false)] {
        let broken = protocol.member_that_breaks(move |_| Some(Cut { after, by_reset }), |_| Answers);
        let other = protocol.member(Answers);
        // A busy machine needs seconds to encode it.
        let patient = |config: Config| config.request_timeout(PATIENT);
        let client = protocol.client_with(&[broken.endpoint(), other.endpoint()], patient);
        let failure = write_once(&client, &large).expect_err("cut off");
        let told = (failure.kind(), failure.outcome(), other.calls());
        assert_eq!(told, (ErrorKind::Io, Outcome::MaybeApplied, 0), "{after} bytes, {by_reset}: {failure:?}");
    }
}

mod slow {
    use super::*;

    #[on_both_protocols]
    fn a_connection_that_breaks_at_any_byte_of_a_request_leads_to_no_lie(protocol: Protocol) {
        break_everywhere(protocol, true);
    }
}
