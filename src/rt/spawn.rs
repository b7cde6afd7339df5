//! Spawns a task beside the current one. While a client has no thread, that task stands still between blocking calls.

use super::inbox::BoxedTask;
use crate::common::simulation;

pub fn spawn(task: impl Future<Output = ()> + Send + 'static) {
    spawn_boxed(Box::pin(task));
}

#[expect(clippy::disallowed_methods, reason = "this is the wrapper that other code must use")]
pub(super) fn spawn_boxed(task: BoxedTask) {
    match simulation::current() {
        Some(simulation) => simulation.spawn(task),
        None => drop(tokio::spawn(task)),
    }
}
