//! The protocol of a client. It is decided once: v2 and v3 are separate stores, so a client that switched would silently
//! lose sight of its data.

use std::sync::atomic::{AtomicU8, Ordering};
use std::time::Instant;

use tokio::sync::Mutex;

use crate::net::cluster_id::ClusterId;
use crate::types::maintenance::Release;

/// The first release of etcd that cannot serve v2. It does not start in a cluster whose v2 store has keys, and
/// crashes for good at a write or a quorum read that another member takes over v2.
pub const FIRST_WITHOUT_V2: Release = Release([3, 6, 0]);

/// The values match the C API.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Protocol {
    #[default]
    Auto = 0,
    V2 = 2,
    V3 = 3,
}

#[derive(Debug)]
pub struct ChosenProtocol {
    number: AtomicU8,
    /// Locked by the call that asks the other members about v2, so that the others need not.
    pub(super) second_store: Mutex<Option<SeenStore>>,
}

/// A v2 store in use, at a member that is no endpoint or did not answer as one.
#[derive(Debug, Clone)]
pub(super) struct SeenStore {
    pub cluster: Option<ClusterId>,
    pub member_id: u64,
    /// Names the member in a message.
    pub description: String,
    pub at: Instant,
}

impl ChosenProtocol {
    pub fn new(configured: Protocol) -> ChosenProtocol {
        ChosenProtocol { number: AtomicU8::new(configured as u8), second_store: Mutex::new(None) }
    }

    /// Returns `Auto` until the protocol is decided.
    pub fn get(&self) -> Protocol {
        match self.number.load(Ordering::Relaxed) {
            2 => Protocol::V2,
            3 => Protocol::V3,
            _ => Protocol::Auto,
        }
    }

    /// Records that a server has answered over v2. Returns the protocol in effect.
    pub fn on_v2_answer(&self) -> Protocol {
        self.decide(Protocol::V2)
    }

    /// Sets the protocol unless it is already decided. Returns the protocol in effect.
    pub(super) fn decide(&self, protocol: Protocol) -> Protocol {
        let undecided = Protocol::Auto as u8;
        let _ = self.number.compare_exchange(undecided, protocol as u8, Ordering::Relaxed, Ordering::Relaxed);
        self.get()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_word_counts() {
        let undecided = ChosenProtocol::new(Protocol::Auto);
        assert_eq!(undecided.get(), Protocol::Auto);
        assert_eq!(undecided.decide(Protocol::V3), Protocol::V3);
        assert_eq!(undecided.on_v2_answer(), Protocol::V3);
        assert_eq!(ChosenProtocol::new(Protocol::V2).decide(Protocol::V3), Protocol::V2, "as it was configured");
    }
}
