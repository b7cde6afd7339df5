//! Watches on v3. All watchers of a client share one stream, which a task keeps open somewhere in the cluster; the task behind each
//! watcher takes what has come for it, makes v2's events of it, and registers anew where it was when the stream has ended.

pub mod connect;
pub mod keeper;
pub mod requests;
pub mod serving;
pub mod slot;
pub mod slots;
mod stream;
pub mod unanswered;
