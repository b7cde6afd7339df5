//! What the C API promises to callers that err, cancel, close, log, free in any order, and bring many threads.
#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, clippy::disallowed_methods)]

mod alone;
mod callbacks;
mod cancelling;
mod closing;
mod context_end;
mod crowds;
mod futures;
mod guest;
mod idle_watchers;
mod json;
mod kv_allocations;
mod large_allocations;
mod large_answers;
mod little_memory;
mod log;
mod memory;
mod mirror_memory;
mod objects;
mod ownership;
mod panics;
mod pushed;
mod queues;
mod raw;
mod refusing_allocator;
mod settings;
mod sigpipe;
mod snapshot_memory;
mod statuses;
mod text;
mod tls;
mod working_directory;
