//! Clients of the Rust API for the tests' servers, and their results as text.

mod journal;
mod making;
mod reading;

pub use journal::Journal;
pub use making::{
    PATIENT, client, client_of_all, client_over_v2, config, config_over_v2, config_with_proxy_from_environment,
    starting_at_first,
};
pub use reading::{KeysText, ValueText, kinds, metric, text};

use std::time::Duration;

pub const fn ms(milliseconds: u64) -> Duration {
    Duration::from_millis(milliseconds)
}
