//! Synchronization primitives for the model-checked files of `rt`. `tests/abi/model` replaces them with loom's.

pub use std::sync::Condvar;
#[cfg(unix)]
pub use std::sync::atomic::AtomicU8;
#[cfg(all(target_os = "linux", target_pointer_width = "64"))]
pub use std::sync::atomic::AtomicU32;
pub use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

pub use crate::common::mutex::{Mutex, MutexGuard};
pub use crate::ffi::process::id as process_id;
