//! What every exported function needs: checks of handles, the way of a call, and the objects that all sections share.
//!
//! Main types: `Owner` (a handle on which calls are made) and `FutureView` (an asynchronous call).
//!
//! Start reading at `call.rs`. `guard.rs` checks pointers and catches panics, and `builder.rs` remembers a failed
//! setter. `key_value.rs` is here because an error can carry one.

pub(crate) mod builder;
pub(crate) mod call;
pub mod call_view;
pub mod context;
pub mod error;
pub mod future;
pub(crate) mod guard;
pub mod key_value;
pub mod queue;
pub mod strings;
