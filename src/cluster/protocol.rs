//! Which of etcd's APIs a client speaks. It is decided once, because v2 and v3 are separate stores.

use std::sync::atomic::{AtomicU8, Ordering};

/// The values match the C API.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Protocol {
    #[default]
    Auto = 0,
    V2 = 2,
    V3 = 3,
}

#[derive(Debug)]
pub struct Decision(AtomicU8);

impl Decision {
    pub fn new(configured: Protocol) -> Decision {
        Decision(AtomicU8::new(configured as u8))
    }

    /// Returns `Auto` until the protocol is decided.
    pub fn get(&self) -> Protocol {
        match self.0.load(Ordering::Relaxed) {
            2 => Protocol::V2,
            3 => Protocol::V3,
            _ => Protocol::Auto,
        }
    }

    /// Sets the protocol unless it is already decided. Returns the protocol in effect.
    pub fn decide(&self, protocol: Protocol) -> Protocol {
        let undecided = Protocol::Auto as u8;
        let _ = self.0.compare_exchange(undecided, protocol as u8, Ordering::Relaxed, Ordering::Relaxed);
        self.get()
    }
}
