//! What failover has to know about a call, whichever protocol it uses.

use crate::common::error::Effect;

#[derive(Clone, Copy)]
pub struct Policy<'a> {
    /// Decides whether the request may be sent again.
    pub effect: Effect,
    pub source: Source,
    pub length: Length,
    /// Identifies the call to the tests that inject panics.
    pub subject: &'a [u8],
}

/// Where the response comes from.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Source {
    Quorum,
    /// The member's own copy of the keys, which is stale if the member is isolated.
    LocalKeys,
    /// Whatever else a member knows by itself.
    Member,
}

/// How long a healthy member may work on the request without sending anything.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Length {
    /// At most `MAX_WAIT`.
    Usual,
    /// As long as it passes its checks.
    Long,
    /// Any time. The call has no header timeout, and is neither hedged nor checked.
    Unlimited,
}

impl Policy<'static> {
    pub fn of(effect: Effect) -> Policy<'static> {
        let source = if effect.is_write() { Source::Quorum } else { Source::Member };
        Policy { effect, source, length: Length::Usual, subject: b"" }
    }
}
