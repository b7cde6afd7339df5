//! The choice among channels. The server never speaks, and the tests say which processor asks and when.
//!
//! Calls on shared channels, polled one step at a time. The server sends only its settings.

use std::net::TcpListener;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Wake, Waker};

use tokio::net::TcpStream;

use super::*;
use crate::net::grpc::call::Call;
use crate::net::grpc::channel::Sharing;
use crate::net::grpc::http2::frame;
use crate::net::grpc::request::{Authority, GrpcRequest};
use crate::net::socket::{Socket, Stream};
use crate::net::url::Url;

const NONE: [usize; 0] = [];

struct Fixture<'a> {
    server: &'a TcpListener,
    origin: Arc<Origin>,
    list: ChannelList,
}

impl Fixture<'_> {
    fn run(test: impl AsyncFnOnce(Fixture<'_>)) {
        let origin = Url::parse("http://etcd.test").expect("a URL").origin().clone();
        with_server(async |server| test(Fixture { server, origin, list: ChannelList::default() }).await);
    }

    /// The channel counts as having a call until the result is dropped.
    async fn add(&mut self, is_parallel: bool) -> Arc<Channel> {
        let channel = connect(self.server, Sharing::Threads).await;
        self.list.add(&self.origin, &channel, is_parallel);
        channel
    }

    fn find(&mut self, processor: usize, now: Instant) -> Found {
        self.list.find(Demand { origin: &self.origin, is_large_request: false, processor, now })
    }

    /// The position of the channel that a call on this processor gets.
    fn choice(&mut self, processor: usize) -> Option<usize> {
        let Found::Channel(channel) = self.find(processor, Instant::now()) else { return None };
        self.list.0.iter().position(|entry| Arc::ptr_eq(&entry.channel, &channel))
    }

    /// Which of so many calls, from the processors in turn, are asked to open a channel.
    fn asked_to_open(&mut self, calls: usize, processors: usize) -> Vec<usize> {
        let now = Instant::now();
        (1..=calls).filter(|call| matches!(self.find(call % processors, now), Found::Crowded)).collect()
    }
}

#[test]
fn only_calls_that_meet_from_different_processors_open_channels_and_ever_more_rarely() {
    Fixture::run(async |mut fixture| {
        let in_use = fixture.add(false).await;
        assert_eq!(fixture.asked_to_open(2000, 1), NONE);
        assert_eq!(fixture.asked_to_open(2000, 2), [128, 256, 512, 1024]);
        drop(in_use);
        assert_eq!(fixture.asked_to_open(5000, 2), NONE);
    });
}

#[test]
fn a_call_takes_an_idle_channel_or_else_that_of_its_processor() {
    Fixture::run(async |mut fixture| {
        let mut in_use = vec![fixture.add(false).await];
        // This one was opened for a large message, and must expire.
        fixture.add(false).await;
        for _ in 1..MAX_CHOICES {
            in_use.push(fixture.add(true).await);
        }
        assert_eq!([0, 1, 2, 3, 4].map(|processor| fixture.choice(processor)), [0, 2, 3, 4, 0].map(Some));
        assert_eq!(fixture.asked_to_open(2000, 2), NONE);
        in_use.pop();
        assert_eq!(fixture.choice(1), Some(4));
        in_use.clear();
        assert_eq!(fixture.choice(1), Some(0));
    });
}

#[test]
fn a_silent_channel_takes_the_unused_ones_with_it() {
    for is_retired in [false, true] {
        Fixture::run(async |mut fixture| {
            let silent = fixture.add(false).await;
            for _ in 1..MAX_CHOICES {
                fixture.add(true).await;
            }
            let _waiting = start(&silent);
            if is_retired {
                silent.retire();
            }
            let later = Instant::now() + Duration::from_secs(1);
            assert!(matches!(fixture.find(0, later), Found::Nothing));
            // The next attempt's channel stays, however long the silence lasts.
            while Instant::now() <= silent.suspect_since(later).expect("silence") {}
            fixture.add(false).await;
            assert!(matches!(fixture.find(0, later), Found::Channel(_)));
        });
    }
}

pub fn with_server(test: impl AsyncFnOnce(&TcpListener)) {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
    runtime.block_on(test(&TcpListener::bind("127.0.0.1:0").expect("a listener")));
}

pub async fn connect(server: &TcpListener, sharing: Sharing) -> Arc<Channel> {
    let stream = TcpStream::connect(server.local_addr().expect("an address")).await.expect("connected");
    let authority = Authority { host: "h".into(), is_encrypted: false, headers: None, has_eavesdropper: false };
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
