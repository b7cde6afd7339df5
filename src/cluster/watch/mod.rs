//! TODO

use crate::common::error::Result;
use crate::rt::event_queue::EventQueue;
use crate::types::response::Response;

pub mod failures;
pub mod position;
pub mod report;
pub mod silence;

pub type Events = EventQueue<Result<Response>>;
