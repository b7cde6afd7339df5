//! Reads a large range page by page, at one revision. Each page is a unary Range request, so a scan works on every
//! version of etcd, holds no stream between calls, and can continue at any member.
//!
//! Main types: `Cursor` (the position of a scan) and `Window` (the part of the range that a request covers).
//!
//! Start reading at `cursor.rs`, which decides what to ask for and does no I/O. `page_size.rs` chooses the limit of a
//! request, and `window.rs` its end. `fetch.rs` sends it.

mod cursor;
#[cfg(test)]
mod cursor_tests;
mod fetch;
mod page_size;
mod window;

pub use self::cursor::Cursor;
pub use self::fetch::{next_page, next_page_patiently};
