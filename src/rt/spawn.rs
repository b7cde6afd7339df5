//! Spawns a task alongside the current call: on its lane, where the task is suspended between calls, or on the current
//! tokio runtime.

use std::pin::Pin;

#[cfg(unix)]
use super::poll_set;
use crate::common::simulation;

pub fn spawn(task: impl Future<Output = ()> + Send + 'static) {
    spawn_boxed(Box::pin(task));
}

#[expect(clippy::disallowed_methods, reason = "this is the wrapper that other code must use")]
pub(super) fn spawn_boxed(task: Pin<Box<dyn Future<Output = ()> + Send>>) {
    if let Some(simulation) = simulation::current() {
        return simulation.spawn(task);
    }
    #[cfg(unix)]
    if poll_set::is_on_lane() {
        poll_set::with(|set| set.tasks.push(task));
        return;
    }
    tokio::spawn(task);
}
