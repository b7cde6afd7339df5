//! Whether a stream gets through. Some proxies hand an answer on when it is complete, or has filled their buffer, and what a
//! stream brings lies there meanwhile.

#[derive(Debug, Default)]
pub struct Streaming {
    has_brought: bool,
    /// Not even the head has come, which etcd sends at once.
    is_without_head: bool,
    /// How often the history had an event that a stream did not bring.
    missed: u32,
}

impl Streaming {
    /// A stream has brought an event.
    pub fn brought(&mut self) {
        self.has_brought = true;
        self.is_without_head = false;
    }

    /// The head of an answer has come, and nothing behind it for a while.
    pub fn brought_a_head_alone(&mut self) {
        self.is_without_head = false;
    }

    pub fn held_the_head_back(&mut self) {
        self.is_without_head = true;
    }

    pub fn missed(&mut self) {
        self.missed = self.missed.saturating_add(1);
    }

    /// A stream that has worked before may have missed something because its connection or its member has died, for once.
    pub fn works(&self) -> bool {
        !self.is_without_head && self.missed <= u32::from(self.has_brought)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn streams_that_miss_events_are_given_up_and_one_that_has_died_is_not_the_end_of_all() {
        let mut new = Streaming::default();
        assert!(new.works());
        new.missed();
        assert!(!new.works());
        let mut proven = Streaming::default();
        proven.brought();
        proven.missed();
        assert!(proven.works());
        proven.missed();
        assert!(!proven.works());
    }

    #[test]
    fn a_head_that_was_late_once_is_forgiven_when_another_comes_by_itself() {
        let mut streaming = Streaming::default();
        streaming.held_the_head_back();
        assert!(!streaming.works());
        streaming.brought_a_head_alone();
        assert!(streaming.works());
    }
}
