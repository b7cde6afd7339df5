//! What waits and wakes: contexts, lanes, the internal runtime, threads of our own, name resolution, queues.
#![forbid(unsafe_code)]

pub mod background;
pub mod callback;
pub mod clock;
pub mod closing;
pub mod completion;
pub mod context;
pub mod event_queue;
pub mod future;
pub mod lane;
pub mod one_shot;
pub mod park;
pub mod poison;
pub mod resources;
pub mod spawn;
mod sync;
pub mod thread;
pub mod wait_group;
mod waiting;

pub use self::spawn::spawn;
