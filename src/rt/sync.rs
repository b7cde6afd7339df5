//! Synchronization primitives for the model-checked files of `rt`. `tests/model` replaces them with loom's.

#[cfg(unix)]
pub use std::sync::atomic::AtomicU8;
#[cfg(unix)]
pub use std::sync::atomic::Ordering;
pub use std::sync::{Condvar, Mutex, MutexGuard};

pub use crate::ffi::process::id as process_id;
