//! Synchronization primitives for the model-checked files of `rt`. `tests/abi/model` replaces them with loom's.

pub use std::sync::Condvar;
pub use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

pub use crate::common::mutex::{Mutex, MutexGuard};
pub use crate::ffi::process::id as process_id;
