//! Opens a connection in a task, which a call only waits for. On a long link, a call with little time could otherwise never
//! get one. So a connection goes on opening after its call has ended, and the pool then keeps it for the next.

use std::pin::pin;

use tokio::sync::oneshot;

use super::deadline::{Budget, MAX_WAIT};
use super::exchange::Sender;
use super::idle::has_expired;
use super::message::Target;
use super::pool::Pool;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::future::{BoxFuture, First, first};

/// Opens a connection to a target.
pub type Open<T> = for<'a> fn(Sender<'a>, &'a Target) -> BoxFuture<'a, Result<T>>;

/// Gives the pool a connection whose call has ended.
pub type Keep<T> = fn(&Pool, &Target, T);

impl Sender<'_> {
    /// The caller limits its own wait.
    pub(super) async fn open_in_task<T: Send + 'static>(
        &self,
        target: &Target,
        budget: &Budget,
        open: Open<T>,
        keep: Keep<T>,
    ) -> Result<T> {
        let (mut reply, replied) = oneshot::channel();
        let Sender { max_body, carrier, .. } = *self;
        let target = target.clone();
        let limit = budget.connect_timeout.unwrap_or(MAX_WAIT);
        self.own_cluster.spawn(
            self.pool.unbounded(),
            Box::new(move |sender| {
                Box::pin(async move {
                    let started = clock::now();
                    let mut opening = open(Sender { max_body, carrier, ..sender }, &target);
                    let ended = first(pin!(reply.closed()), pin!(&mut opening)).await;
                    let unwanted = match ended {
                        First::Right(result) => reply.send(result).err(),
                        First::Left(()) => {
                            let Some(_place) = sender.pool.admit_orphan(&target.origin) else { return };
                            clock::timeout(limit.saturating_sub(clock::since(started)), opening).await.ok()
                        }
                    };
                    // Without a thread, this task stands still between calls, and may read what arrived long ago.
                    if let Some(Ok(connection)) = unwanted
                        && !has_expired(started, clock::now())
                    {
                        keep(sender.pool, &target, connection);
                    }
                })
            }),
        );
        replied
            .await
            .unwrap_or_else(|_| Err(Error::new(Status::Panic, "the task that opens a connection has panicked")))
    }
}
