//! What the calls of locks share, so that it is compiled once.

use std::sync::Arc;

use super::client::ClientHandle;
use super::context::etcd_context;
use super::future::etcd_future;
use super::{client, future, guard};
use crate::client::Client;
use crate::client::lock::{Call, CallKind};
use crate::common::error::Result;
use crate::ffi::panics;
use crate::types::value::Value;

/// Checks and copies the arguments.
type Prepare<'a> = &'a dyn Fn(&Arc<Client>) -> Result<Call>;

#[inline(never)]
pub(super) unsafe fn run(
    kind: CallKind,
    owner: &ClientHandle,
    context: *const etcd_context,
    prepare: Prepare<'_>,
    give: &dyn Fn(Value) -> Result<()>,
) -> Result<()> {
    let context = guard::optional("context", context)?.cloned();
    owner.call(|client| {
        let run = || give(client.run_lock_call(kind, prepare(client)?, context.as_ref())?);
        client::mark_write_after_panic(|| kind.is_write(), panics::catch(run))
    })
}

#[inline(never)]
pub(super) unsafe fn start(
    kind: CallKind,
    owner: Result<&Arc<ClientHandle>>,
    context: *const etcd_context,
    prepare: Prepare<'_>,
) -> *mut etcd_future {
    let start = if kind.is_unlimited() { future::start_waiting } else { future::start_on };
    start(kind.result(), owner, context, &mut |client, cancel, completed| {
        client.start_lock_call(kind, prepare(client)?, cancel, completed)
    })
}
