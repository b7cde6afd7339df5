//! The fuzz target for a connection with calls in every state.

use std::task::Waker;
use std::time::Instant;

use bytes::Bytes;

use super::{Connection, Counts};
use crate::common::fuzz::{FuzzTarget, same_however_split};
use crate::net::grpc::http2::frame::{HEAD_LEN, MAX_PAYLOAD, flag, kind};
use crate::net::grpc::http2::fuzz::conversation;
use crate::net::grpc::request::{Authority, GrpcRequest};
use crate::net::grpc::stream::Stream;

pub const TARGETS: &[FuzzTarget] = &[FuzzTarget { name: "grpc_connection", seeds: || vec![conversation()], check }];

const MAX_RESPONSE: usize = 1 << 20;

/// A frame from the client: kind, flags, stream and payload.
pub(super) type Sent = (u8, u8, u32, Vec<u8>);

impl Connection {
    pub(super) fn for_test() -> Connection {
        Connection::new(Authority {
            host: "etcd.test".into(),
            is_encrypted: false,
            headers: None,
            has_eavesdropper: false,
        })
    }

    /// A connection that has exchanged the default settings.
    pub(super) fn established() -> Connection {
        let mut connection = Connection::for_test();
        connection.receive(&[0, 0, 0, kind::SETTINGS, 0, 0, 0, 0, 0], Instant::now());
        connection.write(&mut Vec::new(), 0, Instant::now());
        connection
    }

    /// Adds a sleeping call.
    pub(super) fn call(&mut self, message: impl Into<Bytes>, is_streaming: bool) -> u32 {
        let request = GrpcRequest { is_streaming, ..GrpcRequest::read("/test.Echo/Echo", message.into(), None) };
        let mut stream = Stream::new(request, MAX_RESPONSE);
        stream.waker = Some(Waker::noop().clone());
        self.add(stream)
    }

    pub(super) fn take_frames(&mut self, now: Instant) -> Vec<Sent> {
        let mut frames = Vec::new();
        while self.has_output() {
            let mut out = Vec::new();
            self.write(&mut out, 0, now);
            let mut rest = &out[..];
            while !rest.is_empty() {
                let [high, middle, low, kind, flags, id @ ..] = *rest.first_chunk::<HEAD_LEN>().expect("a head");
                let length = u32::from_be_bytes([0, high, middle, low]) as usize;
                assert!(length <= MAX_PAYLOAD);
                frames.push((kind, flags, u32::from_be_bytes(id), rest[HEAD_LEN..][..length].to_vec()));
                rest = &rest[HEAD_LEN + length..];
            }
        }
        self.check_counts();
        frames
    }

    pub(super) fn check_counts(&self) {
        let mut counts = Counts::default();
        for (_, stream) in &self.streams.0 {
            counts.returning += usize::from(stream.is_returning);
            if stream.ending.is_none() {
                counts.waiting += 1;
                counts.started += usize::from(stream.started_at_byte.is_some());
                counts.large += usize::from(stream.is_large);
            }
            assert!(stream.ending.is_none() || stream.waker.is_none(), "an ended call was not woken");
        }
        assert_eq!(self.counts, counts);
        assert!(self.failure.is_none() || counts.waiting == 0);
    }
}

fn check(input: &[u8]) -> bool {
    let now = Instant::now();
    let (has_failed, ..) = same_however_split(input, |pieces| {
        let mut connection = Connection::established();
        let mut ids = Vec::from([false, true, false, false].map(|is_streaming| connection.call("first", is_streaming)));
        let cancelled = connection.call("cancelled", false);
        let mut sent = connection.take_frames(now);
        connection.remove(cancelled);
        connection.send_more(ids[1], Some(vec![0; 50].into()));
        ids.extend([false, true].map(|is_streaming| connection.call("queued", is_streaming)));
        let mut buffer = Vec::new();
        for piece in pieces {
            buffer.extend_from_slice(piece);
            let length = connection.receive(&buffer, now);
            buffer.drain(..length);
            if length > 0 {
                connection.check_counts();
            }
            if connection.failure().is_some() {
                break;
            }
        }
        let streamed: Vec<_> = ids.iter().map(|id| connection.take_piece(*id)).collect();
        sent.extend(connection.take_frames(now));
        let result = |id| {
            let mut stream = connection.remove(id).expect("a stream stays until it is removed");
            assert!(stream.body.capacity() <= 2 * (MAX_RESPONSE + MAX_PAYLOAD));
            format!("{:?}", stream.take_response())
        };
        let results: Vec<_> = ids.into_iter().map(result).collect();
        sent.extend(connection.take_frames(now));
        check_stream_states(&sent);
        (connection.failure().is_some(), results, streamed, sent)
    });
    !has_failed
}

/// RFC 9113, 5.1: streams open in order, and get no frame before their headers or after their end.
fn check_stream_states(sent: &[Sent]) {
    let (mut opened, mut ended, mut reset) = (Vec::new(), Vec::new(), Vec::new());
    for &(kind, flags, id, _) in sent.iter().filter(|(_, _, id, _)| *id != 0) {
        if kind == kind::HEADERS {
            assert!(opened.last() < Some(&id));
            opened.push(id);
        }
        assert!(opened.contains(&id) && !reset.contains(&id), "a frame of kind {kind} on the unopened stream {id}");
        assert!(kind != kind::DATA || !ended.contains(&id));
        ended.extend((flags & flag::END_STREAM != 0).then_some(id));
        reset.extend((kind == kind::RST_STREAM).then_some(id));
    }
}
