//! The load of recorded histories, on real clusters and in the simulation: random requests as the checker knows them,
//! the calls of the library that carry them out, and their results as the checker's answers.

pub mod counter_calls;
pub mod keys_calls;
pub mod kv_calls;
pub mod kv_requests;
pub mod shared_keys;

use etcd_client::{Call, Context, Output};

/// Without a context, the call has the client's request timeout.
pub fn within<T: Output>(context: Option<&Context>, call: Call<T>) -> Call<T> {
    match context {
        Some(context) => call.context(context),
        None => call,
    }
}
