//! Thin, owning wrappers of the C API. Every call goes through the exported functions, so the tests see what C gets.

mod client;
mod cluster;
mod error;
mod future;
mod keep_alive;
mod kv;
mod lease;
mod lock;
mod maintenance;
mod members;
mod options;
mod reachability;
mod registration;
mod response;
mod session;
mod strings;
mod watcher;

pub use client::{Client, Config, Context};
pub use error::Failure;
pub use future::{Future, Queue, Told, take_response};
pub use kv::{
    ETCD_PREFIX, ETCD_STRLEN, KeyValue, KvDelete, KvEvents, KvGet, KvPut, KvResult, KvWatch, KvWatcher, Txn, kv_result,
};
pub use lock::Lock;
pub use options::{Get, Set};
pub use response::Response;
pub use session::Session;
pub use watcher::{Watch, Watcher};

use crate::raw::{c, text};
