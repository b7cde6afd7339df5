//! The fuzz target for a proxy's response to CONNECT.

use std::pin::pin;
use std::task::{Context, Poll, Waker};

use tokio::io::AsyncReadExt;

use super::proxy;
use super::proxy::Via;
use super::url::Url;
use crate::common::fuzz::{FuzzTarget, texts};

pub const TARGETS: &[FuzzTarget] = &[FuzzTarget { name: "proxy_tunnel", seeds: || texts(RESPONSES), check }];

const RESPONSES: &[&str] = &[
    "HTTP/1.1 200 Connection established\r\nVia: a\r\n\r\n\0\0\0\x04",
    "HTTP/1.0 207\r\n\r\n",
    "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\n\r\n",
];

/// Returns the number of unread bytes if the tunnel opens.
fn open((mut first, mut second): (&[u8], &[u8])) -> Option<usize> {
    let via = Via { origin: Url::parse("http://proxy.test").expect("a URL").origin().clone(), credentials: None };
    let mut transport = tokio::io::join((&mut first).chain(&mut second), tokio::io::sink());
    let polled =
        pin!(proxy::open_tunnel(&mut transport, &via.origin, &via)).poll(&mut Context::from_waker(Waker::noop()));
    (polled == Poll::Ready(Ok(()))).then_some(first.len() + second.len())
}

fn head_length(response: &[u8]) -> usize {
    response.windows(4).position(|bytes| bytes == b"\r\n\r\n").expect("a whole head") + 4
}

/// A tunnel opens only after a 2xx status, which may follow interim responses, and exactly at the end of its head.
fn check(input: &[u8]) -> bool {
    let unread = open((input, &[]));
    assert_eq!(open(input.split_at(input.len() * 3 / 4)), unread);
    let Some(unread) = unread else { return false };
    let mut response = input;
    while response[9] == b'1' {
        response = &response[head_length(response)..];
    }
    assert!(matches!(response[9..12], [b'2', b'0'..=b'9', b'0'..=b'9']));
    assert_eq!(head_length(response), response.len() - unread);
    true
}
