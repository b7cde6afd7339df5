//! A connection on reqwest.
//!
//! reqwest's pool hides which connection a request takes, but a write may only take one whose cluster was checked. So
//! each connection has a `Client` of its own, which connects once in its life, before its first request.
//!
//! A task of reqwest does the writing, so a request counts as sent from the moment that reqwest has it. There is one
//! exception. If hyper finds the connection closed, it gives the request back unwritten, which proves that nothing has
//! left. reqwest then passes that error on, or asks for another connection, which is withheld here.

use std::error::Error as StdError;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::{fmt, io};

use bytes::Bytes;
use http::response::Parts;
use hyper::body::Body as _;
use reqwest::{Body, Client, ClientBuilder, Url, redirect, retry};
use tower_service::Service;

use super::error::{ConnectionError, find, is_given_back};
use super::outgoing::Outgoing;
use crate::common::mutex::Mutex;
use crate::net::transport::ByteCounts;
use crate::rt::future::{BoxFuture, boxed_cold};
use crate::rt::turn::turn;

type BoxError = Box<dyn StdError + Send + Sync>;

/// Stands in a URL whose host means nothing: the address is given, and each request has its own `Host` header.
pub const ANY_HOST: &str = "http://etcd";

pub struct OnReqwest {
    client: Client,
    /// That of the current response.
    body: Option<Body>,
}

impl OnReqwest {
    /// Connects to `url`, and sends nothing.
    pub async fn connect(builder: ClientBuilder, url: Url) -> Result<OnReqwest, reqwest::Error> {
        let client = build(builder)?;
        match client.execute(reqwest::Request::new(http::Method::GET, url)).await {
            Err(error) if find::<Withheld>(&error).is_none() => Err(error),
            _ => Ok(OnReqwest { client, body: None }),
        }
    }

    pub async fn send(
        &mut self,
        outgoing: &Outgoing<'_>,
        may_be_closed: bool,
        counts: &ByteCounts,
    ) -> Result<Parts, ConnectionError> {
        if may_be_closed {
            // hyper learns of a close only when the runtime looks at its sockets.
            boxed_cold(turn).await;
        }
        let responding = self.client.execute(self.request(outgoing)?);
        counts.add_written(1);
        match responding.await {
            Ok(response) => {
                counts.add_read(1);
                let (head, body) = http::Response::from(response).into_parts();
                self.body = Some(body);
                Ok(head)
            }
            Err(error) if find::<Withheld>(&error).is_some() => {
                counts.mark_unsent();
                Err(ConnectionError::Socket(io::Error::new(io::ErrorKind::NotConnected, Withheld)))
            }
            Err(error) => {
                if is_given_back(&error) {
                    counts.mark_unsent();
                }
                Err(ConnectionError::of(&error))
            }
        }
    }

    fn request(&self, outgoing: &Outgoing<'_>) -> Result<reqwest::Request, ConnectionError> {
        let url = Url::parse(&[ANY_HOST, &outgoing.target.path_and_query].concat());
        let mut request =
            reqwest::Request::new(outgoing.request.method.clone(), url.map_err(ConnectionError::invalid_request)?);
        *request.headers_mut() = outgoing.headers().map_err(ConnectionError::invalid_request)?;
        *request.body_mut() = Some(outgoing.request.body.clone().into());
        Ok(request)
    }

    pub fn announced_length(&self) -> Option<u64> {
        self.body.as_ref().map(|body| body.size_hint().lower())
    }

    pub fn poll_piece(
        &mut self,
        context: &mut Context<'_>,
        counts: &ByteCounts,
    ) -> Poll<Result<Option<Bytes>, ConnectionError>> {
        while let Some(body) = &mut self.body {
            let Some(frame) = ready!(Pin::new(body).poll_frame(context)) else { break };
            if let Ok(piece) = frame.map_err(|error| ConnectionError::of(&error))?.into_data() {
                counts.add_read(piece.len());
                return Poll::Ready(Ok(Some(piece)));
            }
        }
        self.body = None;
        Poll::Ready(Ok(None))
    }
}

/// Redirects, retries and the closing of idle connections are decided above, for both carriers.
fn build(builder: ClientBuilder) -> reqwest::Result<Client> {
    let builder = builder.redirect(redirect::Policy::none()).retry(retry::never()).pool_idle_timeout(None);
    let builder = builder.http1_title_case_headers().http1_allow_obsolete_multiline_headers_in_responses(true);
    builder.connector_layer(tower_layer::layer_fn(ConnectOnce::new)).build()
}

/// reqwest's connector, which connects for the first request, and gives that connection to the second.
struct ConnectOnce<S, C>(Arc<Mutex<Stage<S, C>>>);

enum Stage<S, C> {
    Unconnected(S),
    Connected(C),
    Spent,
}

impl<S, C> ConnectOnce<S, C> {
    fn new(connector: S) -> ConnectOnce<S, C> {
        ConnectOnce(Arc::new(Mutex::new(Stage::Unconnected(connector))))
    }
}

impl<S, C> Clone for ConnectOnce<S, C> {
    fn clone(&self) -> ConnectOnce<S, C> {
        ConnectOnce(self.0.clone())
    }
}

impl<D, S, C> Service<D> for ConnectOnce<S, C>
where
    D: Send + 'static,
    S: Service<D, Response = C, Error = BoxError, Future: Send> + Send + 'static,
    C: Send + 'static,
{
    type Response = C;
    type Error = BoxError;
    type Future = BoxFuture<'static, Result<C, BoxError>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), BoxError>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, destination: D) -> Self::Future {
        let (stage, shared) = (std::mem::replace(&mut *self.0.lock(), Stage::Spent), self.0.clone());
        Box::pin(async move {
            match stage {
                Stage::Unconnected(mut connector) => {
                    std::future::poll_fn(|context| connector.poll_ready(context)).await?;
                    let connection = connector.call(destination).await?;
                    *shared.lock() = Stage::Connected(connection);
                }
                Stage::Connected(connection) => return Ok(connection),
                // The connection may be on its way back to reqwest's pool, and then the request still gets it.
                Stage::Spent => turn().await,
            }
            Err(Withheld.into())
        })
    }
}

/// The request got no connection.
#[derive(Debug)]
struct Withheld;

impl fmt::Display for Withheld {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("the server closed the idle connection")
    }
}

impl StdError for Withheld {}
