//! Synchronization primitives for the model-checked files of `rt`. `tests/model` replaces them with loom's.

pub use std::sync::Condvar;
#[cfg(unix)]
pub use std::sync::atomic::AtomicU8;
#[cfg(unix)]
pub use std::sync::atomic::Ordering;

pub use crate::common::mutex::{Mutex, MutexGuard};
pub use crate::ffi::process::id as process_id;
