//! TODO
#![forbid(unsafe_code)]

pub mod backoff;
pub mod call_once;
pub mod credentials;
pub mod error;
pub mod faults;
pub mod log;
pub mod memory;
pub mod percent;
pub mod random;
pub mod redacted_url;
pub mod secrets;
pub mod short_list;
pub mod sort;
pub mod status;
