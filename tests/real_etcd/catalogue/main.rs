//! The tests of the Go client, and those of the etcd v2 server that say what its API means, each under the name that
//! it has in Go. `README.md` beside this file is the table; a test of its own keeps the two together.
//! Where another suite has the cases of a Go test, the table points there.
//!
//! The cases are Go's: what goes in and what comes out. Where this library differs on purpose, the test pins what this
//! library does, and a comment says "Differs from Go".

mod common_name;
mod integration;
mod keys;
mod members;
mod scripted;
mod server_auth;
mod server_errors;
mod server_http;
mod server_kv;
mod server_members;
mod server_parse;
mod space;
mod store;
mod store_watch;
mod table;
mod watcher;
mod watching;
mod whole;
