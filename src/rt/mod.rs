//! Waiting and waking: where futures run, and how they are timed and cancelled. Knows nothing about etcd or HTTP.
//!
//! Every call is a task of its client's runtime. A lone blocking caller turns that runtime, and otherwise the *background
//! thread* does. Use `clock` and `spawn` in place of tokio's timers and tasks, because the simulation replaces them.
//!
//! Main types: `Runtime` (a client's tasks and its thread) and `Context` (cancellation and deadlines).
//!
//! Start reading at `runtime.rs`. A cancelled call is woken by the token in `context.rs`. `clock.rs` has timeouts and stall
//! detection. `completion.rs` holds the result of an asynchronous call, and `callback/mod.rs` runs the application's
//! callbacks. `poison.rs` disables a client after a panic. `context_end.rs` tells the application that a context has
//! ended, and `ownership.rs` ends contexts with a lease or a lock. `waiter.rs` gives a wait its two forms.
#![forbid(unsafe_code)]

pub mod callback;
pub mod clock;
pub mod completion;
pub mod context;
pub mod context_end;
pub mod future;
mod group_park;
mod inbox;
pub mod one_shot;
pub mod ownership;
pub mod park;
pub mod poison;
mod reply;
pub mod runtime;
pub mod spawn;
mod sync;
pub mod thread;
pub mod turn;
pub mod wait_group;
pub mod waiter;
mod waiting;

pub use self::spawn::spawn;
