//! The time limits of one attempt: the header timeout, the connect timeout, and its share of the call's deadline, after
//! which another endpoint is tried.

use std::time::{Duration, Instant};

use crate::rt::clock;

/// An expiry time, with the reason for the error message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Limit {
    pub at: Instant,
    pub reason: Reason,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reason {
    ConnectTimeout,
    HeaderTimeout,
}

/// The time limits of one attempt.
#[derive(Debug, Clone, Copy, Default)]
pub struct Budget {
    pub deadline: Option<Instant>,
    /// When this attempt's share of the time ends and another endpoint is tried, if there is one.
    pub share_end: Option<Instant>,
    pub header_timeout: Option<Duration>,
    pub connect_timeout: Option<Duration>,
    /// Whether the request may be sent again after it has been sent.
    pub may_resend: bool,
    /// Whether the call has an untried endpoint or address, which is a better choice than this one again.
    pub has_next_endpoint: bool,
    /// Whether the endpoint is a name whose addresses are not known yet.
    pub is_unresolved: bool,
    /// Whether a member without a leader should refuse the request, and not wait for one.
    pub needs_leader: bool,
    /// Whether other calls should avoid the connection even before the response has announced its size.
    pub expects_large_response: bool,
    /// A connection that was opened later does not get the request: see `new_connection_refusal`.
    pub opened_by: Option<Instant>,
    /// Whether a gRPC request that may have been applied fails where it would be resent, because its caller has to build
    /// it anew. `Progress::was_sent_before` then tells it to.
    pub caller_resends: bool,
}

impl Budget {
    /// The budget of a read from one member, which its caller abandons after `timeout`.
    pub fn for_one_member(timeout: Duration) -> Budget {
        let share = clock::now().checked_add(timeout);
        Budget { share_end: share, may_resend: true, ..Budget::default() }
    }

    /// The limit for getting a connection.
    pub fn connect_limit(&self, now: Instant, request_started: Instant) -> Option<Limit> {
        let connect = limit(now, self.connect_timeout, Reason::ConnectTimeout);
        [connect, self.header_limit(request_started)].into_iter().flatten().min_by_key(|limit| limit.at)
    }

    /// The limit for receiving the headers. It counts from the start of each request, and again after a redirect. It
    /// covers connecting, TLS, sending and the headers, but not the body.
    pub fn header_limit(&self, request_started: Instant) -> Option<Limit> {
        self.header_timeout?;
        limit(clock::wait_start(request_started), self.header_timeout, Reason::HeaderTimeout)
    }
}

fn limit(from: Instant, after: Option<Duration>, reason: Reason) -> Option<Limit> {
    Some(Limit { at: from.checked_add(after?)?, reason })
}

/// The longest wait for one endpoint before the call is hedged, with or without a deadline.
pub const MAX_SHARE: Duration = Duration::from_secs(5);

/// How long a call without a deadline waits for the next byte from a server that passes its checks. etcd gives a
/// request up after 5 s and two election timeouts, which are at most 50 s each.
pub const MAX_WAIT: Duration = Duration::from_secs(120);

/// The least time that makes a retry worthwhile.
pub const MIN_RETRY_TIME: Duration = Duration::from_millis(250);

/// Divides the `remaining` time among `left` endpoints. With `spare`, one more share is reserved for a retry, because
/// etcd silently loses a request that it has forwarded to a leader that dies.
pub fn fair_share(remaining: Option<Duration>, left: usize, spare: bool) -> Duration {
    let Some(remaining) = remaining else { return MAX_SHARE };
    let left = u32::try_from(left.max(1)).unwrap_or(u32::MAX);
    let with_spare = remaining.checked_div(left.saturating_add(1)).unwrap_or_default();
    let share = match spare && with_spare >= MIN_RETRY_TIME {
        true => with_spare,
        false => remaining.checked_div(left).unwrap_or_default(),
    };
    share.min(MAX_SHARE)
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    #[test]
    fn each_endpoint_gets_a_fair_share_of_what_is_left_and_as_much_is_spared_for_asking_again() {
        assert_eq!(fair_share(Some(6 * SECOND), 3, false), 2 * SECOND);
        assert_eq!(fair_share(Some(6 * SECOND), 2, true), 2 * SECOND);
    }

    #[test]
    fn nothing_is_spared_from_a_short_deadline() {
        assert_eq!(fair_share(Some(SECOND / 4), 1, true), SECOND / 4);
    }

    #[test]
    fn a_share_is_never_longer_than_patience_lasts() {
        assert_eq!(fair_share(None, 3, true), MAX_SHARE);
        assert_eq!(fair_share(Some(1000 * SECOND), 1, false), MAX_SHARE);
    }

    #[test]
    fn the_header_timeout_counts_from_the_start_of_the_hop() {
        let started = Instant::now();
        let budget = Budget { header_timeout: Some(SECOND), ..Budget::default() };
        let limit = Limit { at: started + SECOND, reason: Reason::HeaderTimeout };
        assert_eq!(budget.header_limit(started), Some(limit));
        assert_eq!(budget.connect_limit(started + SECOND / 2, started), Some(limit));
    }
}
