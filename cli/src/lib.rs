//! `etcdc`, a command-line etcd client. README.md says where each part is.

#![deny(
    unsafe_code,
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::unreachable,
    clippy::indexing_slicing,
    clippy::undocumented_unsafe_blocks,
    clippy::print_stdout,
    clippy::print_stderr
)]
#![allow(dead_code)]

mod advice;
mod arguments;
mod commands;
mod connection;
mod failure;
mod input;
mod migrate;
mod output;
mod signals;
#[cfg(unix)]
#[allow(unsafe_code)]
mod unix;
mod words;

use std::ffi::OsString;

#[cfg(unix)]
pub use self::unix::etcd_cli_main;

/// Runs the program with these words, of which the first is its name, and returns its exit code.
pub fn run(words: Vec<OsString>) -> u8 {
    commands::main(words) as u8
}
