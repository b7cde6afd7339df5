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

mod advice;
mod arguments;
mod commands;
mod connection;
mod ctl;
mod failure;
#[cfg(any(test, feature = "test-fuzz"))]
#[doc(hidden)]
pub mod fuzz;
mod input;
mod migrate;
mod output;
mod serve_v2;
mod signals;
#[cfg(unix)]
#[allow(unsafe_code)]
mod unix;
mod words;

use std::ffi::OsString;
use std::path::Path;

#[cfg(unix)]
pub use self::unix::etcd_cli_main;
use self::words::Item;

/// Runs the program with these words, of which the first is its name, and returns its exit code.
pub fn run(words: Vec<OsString>) -> u8 {
    let mut words = words.into_iter();
    let is_named_etcdctl = words.next().is_some_and(|name| Path::new(&name).file_stem() == Some("etcdctl".as_ref()));
    let mut words: Vec<OsString> = words.collect();
    if is_named_etcdctl {
        return ctl::main(words, ctl::Name::Etcdctl);
    }
    match ctl_position(&words) {
        Some(position) => {
            words.remove(position);
            ctl::main(words, ctl::Name::Etcdc)
        }
        None => commands::main(words) as u8,
    }
}

/// The flags of ctl may stand before its name.
fn ctl_position(words: &[OsString]) -> Option<usize> {
    let position = words.iter().position(|word| word == "ctl")?;
    let flags = ctl::definition();
    let is_no_flag = |item: &Item<'_>| !matches!(item, Item::Option(Some(_), _));
    match words::items(&flags, words).find(is_no_flag)? {
        Item::Argument(first, _) if first == position => Some(position),
        _ => None,
    }
}
