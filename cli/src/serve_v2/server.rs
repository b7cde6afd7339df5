//! Accepts connections, keeps each within its limits, and ends them when the gateway stops.

use std::convert::Infallible;
use std::future::ready;
use std::io;
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use etcd_client::Context;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use socket2::{SockRef, TcpKeepalive};
use tokio::io::AsyncWriteExt;
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{interval, sleep, timeout};
use tokio_io_timeout::TimeoutStream;
use tokio_util::task::TaskTracker;

use super::answer::Refusal;
use super::{Gateway, routes};

const MAX_HEAD_BYTES: usize = 64 << 10;

/// How long a connection may be without a whole head. A shorter time would close idle ones just as a heartbeat is sent.
const HEAD_TIMEOUT: Duration = Duration::from_secs(10 * 60);

/// How long a caller may read nothing of its answer.
const WRITE_TIMEOUT: Duration = Duration::from_secs(30);

/// The silence after which TCP checks a connection. A poll would otherwise outlive a host that has gone.
const KEEPALIVE_TIME: Duration = Duration::from_secs(30);

/// How long a connection that is ending gets for its last answer.
const LAST_ANSWER_TIME: Duration = Duration::from_secs(1);

/// The descriptors that callers cannot have, because the clients and the refusals need them.
const RESERVED_DESCRIPTORS: usize = 512;
const MAX_REFUSALS: usize = 64;

const BACKLOG: u32 = 4096;
const SWEEP_INTERVAL: Duration = Duration::from_secs(1);

/// After a failed accept, which would fail again at once while descriptors or memory are short.
const ACCEPT_PAUSE: Duration = Duration::from_millis(10);

/// A connection's place among the most that there may be. A write keeps it after its caller has hung up.
pub type Seat = Arc<OwnedSemaphorePermit>;

pub fn listen(address: SocketAddr) -> io::Result<TcpListener> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
    // A restart must not wait for the old connections. On Windows, the option would let two programs share the port.
    socket.set_reuseaddr(cfg!(unix))?;
    socket.bind(address)?;
    socket.listen(BACKLOG)
}

/// Returns when `stop` has ended, and the writes that were running then have been answered.
pub async fn serve(listener: TcpListener, gateway: &Arc<Gateway>, stop: &Context) {
    let connections = TaskTracker::new();
    tokio::select! {
        () = accept(listener, gateway, &connections) => {}
        _ = stop.done() => {}
    }
    gateway.stopping.cancel();
    gateway.writes.close();
    gateway.writes.wait().await;
    connections.close();
    timeout(LAST_ANSWER_TIME, connections.wait()).await.ok();
}

async fn accept(listener: TcpListener, gateway: &Arc<Gateway>, connections: &TaskTracker) {
    let descriptors = raise_descriptor_limit();
    let seats = Arc::new(Semaphore::new(descriptors.saturating_sub(RESERVED_DESCRIPTORS).max(descriptors / 2)));
    let refusals = Arc::new(Semaphore::new(MAX_REFUSALS));
    let mut sweeps = interval(SWEEP_INTERVAL);
    loop {
        let accepted = tokio::select! {
            accepted = listener.accept() => accepted,
            _ = sweeps.tick() => {
                gateway.logins.sweep();
                continue;
            }
        };
        let Ok((stream, _)) = accepted else {
            sleep(ACCEPT_PAUSE).await;
            continue;
        };
        if let Ok(seat) = seats.clone().try_acquire_owned() {
            connections.spawn(converse(stream, gateway.clone(), Arc::new(seat)));
        } else if let Ok(turn) = refusals.clone().try_acquire_owned() {
            connections.spawn(refuse(stream, turn));
        }
    }
}

async fn converse(mut stream: TcpStream, gateway: Arc<Gateway>, seat: Seat) {
    stream.set_nodelay(true).ok();
    SockRef::from(&stream).set_tcp_keepalive(&TcpKeepalive::new().with_time(KEEPALIVE_TIME)).ok();
    {
        let mut limited = TimeoutStream::new(&mut stream);
        limited.set_write_timeout(Some(WRITE_TIMEOUT));
        let service = service_fn(|request| routes::answer(&gateway, &seat, request));
        let mut connection = pin!(protocol().serve_connection(TokioIo::new(Box::pin(limited)), service));
        if gateway.stopping.run_until_cancelled(connection.as_mut()).await.is_none() {
            connection.as_mut().graceful_shutdown();
            // A failure of a connection concerns only its caller.
            connection.await.ok();
        }
    }
    // A client keeps an idle connection open, and must not delay the gateway's end.
    gateway.stopping.run_until_cancelled(linger(&mut stream)).await;
}

async fn refuse(mut stream: TcpStream, _turn: OwnedSemaphorePermit) {
    let cause = "the gateway has too many connections; raise its limit of open files";
    let service = service_fn(|_| ready(Ok::<_, Infallible>(Refusal::unavailable(cause).into_answer(None))));
    let connection = protocol().keep_alive(false).serve_connection(TokioIo::new(&mut stream), service);
    timeout(LAST_ANSWER_TIME, connection).await.ok();
    linger(&mut stream).await;
}

fn protocol() -> http1::Builder {
    let mut protocol = http1::Builder::new();
    protocol.timer(TokioTimer::new()).header_read_timeout(HEAD_TIMEOUT).max_header_size(MAX_HEAD_BYTES);
    // cetcd and nginx-upsync find X-Etcd-Index only in this spelling.
    protocol.title_case_headers(true);
    protocol
}

/// Takes what a refused caller is still sending. Closing the socket now would reset it, and the caller would lose its answer.
async fn linger(stream: &mut TcpStream) {
    stream.shutdown().await.ok();
    timeout(LAST_ANSWER_TIME, tokio::io::copy(stream, &mut tokio::io::sink())).await.ok();
}

/// Linux allows no more by default.
const MAX_DESCRIPTORS: usize = 1 << 20;

/// Returns the new limit.
#[cfg(unix)]
fn raise_descriptor_limit() -> usize {
    use nix::sys::resource::{Resource, getrlimit, setrlimit};

    let Ok((soft, hard)) = getrlimit(Resource::RLIMIT_NOFILE) else { return MAX_DESCRIPTORS };
    let limit = if setrlimit(Resource::RLIMIT_NOFILE, hard, hard).is_ok() { hard } else { soft };
    usize::try_from(limit).unwrap_or(MAX_DESCRIPTORS).min(MAX_DESCRIPTORS)
}

#[cfg(windows)]
fn raise_descriptor_limit() -> usize {
    MAX_DESCRIPTORS
}
