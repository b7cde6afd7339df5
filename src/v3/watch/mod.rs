//! The watch stream. All watchers of a client share one gRPC stream, which a task keeps open at one of the members.
//!
//! Main types: `Keeper` (that task), `Stream` (routes the responses), `Subscription` (one watch on one stream, with the
//! queue of its updates) and `KvWatch` (follows a range for a watcher of either API, a mirror, a lock or a
//! registration). `CompatWatch` in `compat/watch/mod.rs` words its updates for the keys API.
//!
//! A watcher keeps its *position*: the revision up to which it has passed on every change. Its subscription goes
//! through these states:
//!
//! ```text
//!             a stream is open            the member answers
//! +--> waiting ----------------> requested ------------------> created   (batches and progress
//! |       |                          |                            |       move the position)
//! |       | no endpoint works        | refused, or                | stream broken, reader too slow,
//! |       |                          | stream broken              | message too large, history compacted
//! |       v                          |                            |
//! +---- ended <----------------------+----------------------------+
//!   the watcher subscribes again
//! ```
//!
//! Nothing repairs a subscription. Its end is queued behind its last batch, and the watcher subscribes again from its
//! position, so no event is lost or repeated. If the history there is gone, the watcher says so or reads the state.
//!
//! Start reading at `kv_watch.rs` and `subscription.rs` for the watcher's side, and at `keeper.rs` for the stream's.
//!
//! | file | subject |
//! |---|---|
//! | `subscriptions.rs` | passes subscriptions from the watchers to the keeper |
//! | `stream_loop.rs`, `stream.rs` | the event loop of an open stream, and its watches |
//! | `requests.rs`, `refusals.rs` | what is sent, and why a watch was refused |
//! | `events.rs` | decodes events and joins fragments |
//! | `checks.rs` | whether the stream still works |
//! | `progress.rs`, `position.rs`, `commits.rs` | advance the watches whose keys do not change, and give mirrors their age |
//! | `inquiry.rs` | asks for progress at once when a mirror waits for it |
//! | `continuity.rs`, `summary.rs`, `last_event.rs`, `restore_check.rs` | whether history has gone back after a reconnect |
//! | `reads.rs`, `side_read.rs` | the reads of the watchers, and those of the stream itself |

mod checks;
pub mod commits;
pub mod continuity;
mod events;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
mod inquiry;
pub mod keeper;
pub mod kv_watch;
mod last_event;
mod position;
mod progress;
pub mod reads;
mod refusals;
pub mod requests;
mod restore_check;
mod side_read;
mod stream;
mod stream_loop;
pub mod subscription;
pub mod subscriptions;
mod summary;
