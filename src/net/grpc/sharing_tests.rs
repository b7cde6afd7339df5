//! Calls on shared channels, polled one step at a time. The server sends only its settings.

use std::net::TcpListener;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Wake, Waker};

use tokio::net::TcpStream;

use super::*;
use crate::net::grpc::call::Call;
use crate::net::grpc::channel::Sharing;
use crate::net::grpc::request::{Authority, GrpcRequest};
use crate::net::http2::frame;
use crate::net::socket::{Socket, Stream};

pub fn with_server(test: impl AsyncFnOnce(&TcpListener)) {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
    runtime.block_on(test(&TcpListener::bind("127.0.0.1:0").expect("a listener")));
}

pub async fn connect(server: &TcpListener, sharing: Sharing) -> Arc<Channel> {
    let stream = TcpStream::connect(server.local_addr().expect("an address")).await.expect("connected");
    let authority = Authority { host: "h".into(), is_encrypted: false };
    let channel = Channel::new(Socket::new(Stream::Plain(stream.into())), authority, sharing);
    let mut settings = Vec::new();
    frame::write(&mut settings, frame::kind::SETTINGS, 0, 0, &[]);
    channel.with_connection(|connection| connection.receive(&settings, Instant::now()));
    channel
}

pub fn start(channel: &Arc<Channel>) -> Call {
    Call::start(channel.clone(), GrpcRequest::read("/test.Echo/Echo", "question".into(), None), 100)
}

#[derive(Default)]
struct WasWoken(AtomicBool);

impl Wake for WasWoken {
    fn wake(self: Arc<Self>) {
        self.0.store(true, Ordering::Relaxed);
    }
}

#[test]
fn a_reader_that_leaves_wakes_another_call() {
    with_server(async |server| {
        let channel = connect(server, Sharing::Tasks).await;
        let (mut reader, mut other, was_woken) = (start(&channel), start(&channel), Arc::<WasWoken>::default());
        assert!(reader.poll_response(&mut Context::from_waker(Waker::noop())).is_pending());
        assert!(other.poll_response(&mut Context::from_waker(&was_woken.clone().into())).is_pending());
        assert!(!was_woken.0.load(Ordering::Relaxed));
        drop(reader);
        assert!(was_woken.0.load(Ordering::Relaxed));
    });
}

#[test]
fn the_last_call_to_leave_sends_the_reset_of_a_cancelled_one() {
    with_server(async |server| {
        let channel = connect(server, Sharing::Tasks).await;
        let (mut cancelled, last) = (start(&channel), start(&channel));
        assert!(cancelled.poll_response(&mut Context::from_waker(Waker::noop())).is_pending());
        drop(cancelled);
        let before = channel.byte_counts().written();
        last.with_connection(|connection, id| connection.withdraw(id, "the test ends it"));
        drop(last);
        assert!(channel.byte_counts().written() > before);
    });
}

#[test]
#[cfg(target_os = "linux")]
fn a_thread_blocks_signals_only_while_it_uses_the_socket_for_others() {
    let signal_mask = || {
        let status = std::fs::read_to_string("/proc/thread-self/status").expect("the thread's status");
        status.lines().find(|line| line.starts_with("SigBlk:")).expect("a mask").to_owned()
    };
    with_server(async |server| {
        for has_others in [false, true] {
            let channel = connect(server, Sharing::Threads).await;
            let (mut reader, _other) = (start(&channel), has_others.then(|| start(&channel)));
            let (before, mut were_blocked) = (signal_mask(), false);
            let polled = reader.poll_until(&mut Context::from_waker(Waker::noop()), &mut |_| {
                were_blocked |= signal_mask() != before;
                false
            });
            assert!(polled.is_pending());
            assert_eq!((were_blocked, signal_mask()), (has_others, before));
        }
    });
}
