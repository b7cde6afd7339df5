//! Runs the requests of a migration on a client, one at a time or side by side. Each has the client's request timeout.

use std::convert::Infallible;
use std::sync::Arc;

use crate::api;
use crate::client::Client;
use crate::client::call::Call;
use crate::client::dispatcher::Dispatcher;
use crate::cluster::config::Config;
use crate::common::error::{Effect, Error, Result};
use crate::rt::future::join_bounded;

/// How many requests are under way at a time. Over v2 each needs a connection.
const WINDOW: usize = 64;

#[derive(Clone, Copy)]
pub struct Calls<'a>(&'a api::Client);

impl<'a> Calls<'a> {
    pub fn new(client: &'a api::Client) -> Calls<'a> {
        Calls(client)
    }

    pub fn client(self) -> &'a Arc<Client> {
        self.0.core()
    }

    pub fn config(self) -> &'a Config {
        &self.client().cluster().config
    }

    /// The error as the application may see it.
    pub fn exported(self, error: Error) -> api::Error {
        api::Error(self.0.redact(error))
    }

    pub fn run<T, F>(self, effect: Effect, body: impl FnOnce(Dispatcher) -> F + Send + 'static) -> Result<T>
    where
        T: Send + 'static,
        F: Future<Output = Result<T>> + Send + 'static,
    {
        let call = Call::new(effect.is_write(), body).without_default_timeout();
        self.0.call(|core| core.run(call, None))
    }

    /// Returns a result for each item, in their order.
    pub fn run_each<I, T, F>(self, effect: Effect, items: Vec<I>, send: fn(Dispatcher, I) -> F) -> Vec<Result<T>>
    where
        I: Send + 'static,
        T: Send + 'static,
        F: Future<Output = Result<T>> + Send + 'static,
    {
        let count = items.len();
        if count == 0 {
            return Vec::new();
        }
        let result = self.run(effect, move |dispatcher| async move {
            let mut requests = Vec::new();
            for (position, item) in items.into_iter().enumerate() {
                requests.push(numbered(position, send(dispatcher.clone(), item)));
            }
            let Ok(mut results) = join_bounded(requests.into_iter(), WINDOW, Vec::new()).await;
            results.sort_unstable_by_key(|(position, _)| *position);
            Ok(results)
        });
        match result {
            Ok(results) => results.into_iter().map(|(_, result)| result).collect(),
            Err(error) => (0..count).map(|_| Err(error.clone())).collect(),
        }
    }
}

async fn numbered<F: Future>(position: usize, request: F) -> Result<(usize, F::Output), Infallible> {
    Ok((position, request.await))
}
