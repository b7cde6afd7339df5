//! Tracks whether streaming works on the path to etcd. Some proxies forward a response only when it is complete or
//! fills their buffer, which delays the events of a stream.

#[derive(Debug, Default)]
pub struct StreamSupport {
    has_delivered: bool,
    /// The response head did not arrive, although etcd sends it immediately.
    is_head_buffered: bool,
    /// How often the history had an event that a stream did not deliver.
    misses: u32,
}

impl StreamSupport {
    /// Records that a stream delivered an event.
    pub fn record_event(&mut self) {
        self.has_delivered = true;
        self.is_head_buffered = false;
    }

    /// Records that a response head arrived well ahead of any body, so heads are not buffered.
    pub fn record_unbuffered_head(&mut self) {
        self.is_head_buffered = false;
    }

    pub fn record_buffered_head(&mut self) {
        self.is_head_buffered = true;
    }

    pub fn record_miss(&mut self) {
        self.misses = self.misses.saturating_add(1);
    }

    /// One miss is tolerated if streaming has worked before, because the connection or the member may have died.
    pub fn works(&self) -> bool {
        !self.is_head_buffered && self.misses <= u32::from(self.has_delivered)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn streams_that_miss_events_are_given_up_and_one_that_has_died_is_not_the_end_of_all() {
        let mut new = StreamSupport::default();
        assert!(new.works());
        new.record_miss();
        assert!(!new.works());
        let mut proven = StreamSupport::default();
        proven.record_event();
        proven.record_miss();
        assert!(proven.works());
        proven.record_miss();
        assert!(!proven.works());
    }

    #[test]
    fn a_head_that_was_late_once_is_forgiven_when_another_comes_by_itself() {
        let mut support = StreamSupport::default();
        support.record_buffered_head();
        assert!(!support.works());
        support.record_unbuffered_head();
        assert!(support.works());
    }
}
