//! A proxy for HTTP/2 that balances each request, and never sends one again.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::future::{pending, poll_fn};
use std::rc::Rc;

use bytes::Bytes;
use futures_lite::FutureExt;
use h2::client::SendRequest;
use h2::server::SendResponse;
use h2::{Reason, RecvStream, SendStream};
use http::{Request, Response, StatusCode};

use super::{Backends, connect};
use crate::etcd::grpc::{self, FOR_EVER, WINDOW, WRITE_QUOTA};
use crate::machine::{self, Process};
use crate::network::{self, Host};

/// The requests of one connection of a client.
struct Session {
    backends: Rc<Backends>,
    refuses: bool,
    /// By member. A stream whose reader is slow thus holds up no other client.
    connections: RefCell<BTreeMap<usize, SendRequest<Bytes>>>,
}

pub(super) fn start(backends: Backends, refuses: bool) {
    let backends = Rc::new(backends);
    network::listen(Host::Front, move |socket| {
        let session = Rc::new(Session { backends: backends.clone(), refuses, connections: RefCell::default() });
        let serving = async move {
            let Some(mut connection) = grpc::handshake(socket, None).await else { return };
            while let Some(Ok((request, respond))) = connection.accept().await {
                machine::spawn(session.clone().forward(request, respond));
            }
        };
        // Its connections to the members end with it.
        Process::WORLD.enter(|| machine::start_runtime(serving));
    });
}

impl Session {
    async fn forward(self: Rc<Self>, request: Request<RecvStream>, mut respond: SendResponse<Bytes>) {
        let (head, body) = request.into_parts();
        let sent = self
            .backend()
            .await
            .and_then(|mut backend| backend.send_request(Request::from_parts(head, ()), false).ok());
        let Some((response, mut to_member)) = sent else { return bad_gateway(&mut respond) };
        let requests = async {
            if copy(body, &mut to_member).await.is_ok() {
                pending::<()>().await;
            }
        };
        let responses = async {
            let cancelled = poll_fn(|context| {
                respond.poll_reset(context).map(|reason| Err(reason.unwrap_or(Reason::CANCEL).into()))
            });
            let (head, body) = match response.or(cancelled).await {
                Ok(response) => response.into_parts(),
                // HAProxy does this although the member may have the request: haproxy/haproxy#3414.
                Err(_) if self.refuses => return respond.send_reset(Reason::REFUSED_STREAM),
                Err(_) => return bad_gateway(&mut respond),
            };
            let is_whole = body.is_end_stream() && head.headers.contains_key("grpc-status");
            if let Ok(mut to_client) = respond.send_response(Response::from_parts(head, ()), is_whole)
                && !is_whole
                && copy(body, &mut to_client).await.is_err()
            {
                to_client.send_reset(Reason::INTERNAL_ERROR);
            }
        };
        responses.or(requests).await;
    }

    async fn backend(&self) -> Option<SendRequest<Bytes>> {
        for member in self.backends.in_turn() {
            let known = self.connections.borrow().get(&member).cloned();
            if let Some(known) = known
                && let Ok(ready) = known.ready().await
            {
                return Some(ready);
            }
            if let Some(opened) = open(member).await {
                self.connections.borrow_mut().insert(member, opened.clone());
                return Some(opened);
            }
        }
        None
    }
}

async fn open(member: usize) -> Option<SendRequest<Bytes>> {
    let mut builder = h2::client::Builder::new();
    builder.initial_window_size(WINDOW / 4).initial_connection_window_size(WINDOW).max_send_buffer_size(WRITE_QUOTA);
    builder
        .reset_stream_duration(FOR_EVER)
        .max_concurrent_reset_streams(usize::MAX)
        .max_local_error_reset_streams(None);
    let (sender, connection) = builder.handshake(connect(member).await?).await.ok()?;
    machine::spawn(async { drop(connection.await) });
    Some(sender)
}

/// Fails only if `from` does. What nobody takes any more is dropped.
async fn copy(mut from: RecvStream, to: &mut SendStream<Bytes>) -> Result<(), h2::Error> {
    while let Some(data) = from.data().await.transpose()? {
        grpc::wait_for_room(to).await;
        _ = from.flow_control().release_capacity(data.len());
        _ = to.send_data(data, false);
    }
    match from.trailers().await? {
        Some(trailers) => _ = to.send_trailers(trailers),
        None => _ = to.send_data(Bytes::new(), true),
    }
    Ok(())
}

fn bad_gateway(respond: &mut SendResponse<Bytes>) {
    let mut response = Response::new(());
    *response.status_mut() = StatusCode::BAD_GATEWAY;
    _ = respond.send_response(response, true);
}
