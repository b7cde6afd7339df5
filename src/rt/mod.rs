//! Waiting and waking: where futures run, and how they are timed and cancelled. Knows nothing about etcd or HTTP.
//!
//! A blocking call runs on a *lane*: a small executor with its own connections and no thread. The calling thread
//! borrows a lane from the client and drives it until the call ends, so no other thread is involved. Asynchronous calls
//! and watches run on the *background thread*. Use `clock` and `spawn` in place of tokio's timers and tasks, because
//! they work on both.
//!
//! Main types: `Lanes` (a client's pool of lanes), `Background` (the background thread) and `Context` (cancellation and
//! deadlines).
//!
//! Start reading at `lane/mod.rs`, then `background.rs`. A cancelled call is woken by the token in `context.rs`, which
//! reaches a lane through `lane/wakeup.rs`. `clock.rs` has timeouts and stall detection. `completion.rs` holds the
//! result of an asynchronous call, and `callback/mod.rs` runs the application's callbacks. `poison.rs` disables a client
//! after a panic. `context_end.rs` tells the application that a context has ended, and `ownership.rs` ends contexts
//! with a lease or a lock. `waiter.rs` gives a wait its two forms. `caretaker.rs` looks after what no call uses.
#![forbid(unsafe_code)]

pub mod background;
pub mod callback;
pub mod caretaker;
pub mod clock;
pub mod completion;
pub mod context;
pub mod context_end;
pub mod future;
mod inbox;
pub mod lane;
pub mod one_shot;
pub mod ownership;
pub mod park;
pub mod poison;
#[cfg(unix)]
pub mod poll_set;
pub mod resources;
pub mod spawn;
mod sync;
pub mod thread;
pub mod turn;
pub mod wait_group;
pub mod waiter;
mod waiting;

pub use self::spawn::spawn;
