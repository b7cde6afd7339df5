//! Tests of `Connection`. Many feed the same bytes to hyper and to this client, buffered and streaming, and compare the
//! results.

#![allow(clippy::disallowed_methods)]

use std::io;
use std::sync::Arc;

use bytes::Bytes;
use http_body_util::{BodyExt, Empty};
use hyper::client::conn::http1;
use hyper_util::rt::TokioIo;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::UnixStream;

use super::*;
use crate::common::error::Effect;
use crate::common::status::Status;
use crate::net::body::StreamingResponse;
use crate::net::exchange::head_error;
use crate::net::pool::Pool;
use crate::net::url::Url;
use crate::rt::resources::Resources;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ReadMode {
    Hyper,
    Buffered,
    /// Piece by piece, as a watch reads.
    Streaming,
}

/// The status and body or the error, and whether the connection is reusable.
type Outcome = (std::result::Result<(u16, Vec<u8>), Status>, bool);

fn target() -> Target {
    let endpoint = Url::parse("http://h:1").expect("valid");
    let (origin, host_header) = (endpoint.origin().clone(), endpoint.host_header().clone());
    Target::new(origin, host_header, "/".into())
}

fn get() -> Request {
    let (path, query) = ("/".to_owned(), String::new());
    Request {
        method: http::Method::GET,
        path,
        query: query.into(),
        content_type: None,
        body: Bytes::new(),
        effect: Effect::Read,
    }
}

/// Reads a response that arrives in `pieces`. If `closes`, the server then closes the connection.
fn read(pieces: &[&[u8]], closes: bool, mode: ReadMode) -> Outcome {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
    runtime.block_on(async {
        let (ours, mut theirs) = UnixStream::pair().expect("a pair of sockets");
        let pieces: Vec<Vec<u8>> = pieces.iter().map(|piece| piece.to_vec()).collect();
        let serving = tokio::spawn(async move {
            let mut request = [0; 1024];
            assert!(theirs.read(&mut request).await.expect("a request") > 0);
            for piece in pieces {
                // The write fails if the client has already given up.
                let _ = theirs.write_all(&piece).await;
                for _ in 0..3 {
                    tokio::task::yield_now().await;
                }
            }
            (!closes).then_some(theirs)
        });
        let outcome = match mode {
            ReadMode::Hyper => read_with_hyper(ours).await,
            ReadMode::Buffered => read_with_connection(ours, false).await,
            ReadMode::Streaming => read_with_connection(ours, true).await,
        };
        serving.await.expect("no panic");
        outcome
    })
}

async fn read_with_connection(ours: UnixStream, is_streaming: bool) -> Outcome {
    let mut connection = Box::new(Connection::new(Stream::Plain(ours.into())));
    connection.prepare(&get(), &target(), None, &Default::default()).expect("a request");
    let head = match connection.send(true).await {
        Ok(head) => head,
        Err(error) => return (Err(head_error(&target(), &error).status()), false),
    };
    let pool = Pool::for_lane(Default::default());
    let mut streaming = StreamingResponse::new(head, connection, None, is_streaming);
    let http_status = streaming.http_status;
    let mut body = Vec::new();
    if is_streaming {
        loop {
            match streaming.next_piece(&target()).await {
                Ok(Some(piece)) => body.extend_from_slice(&piece),
                Ok(None) => break,
                Err(error) => return (Err(error.status()), false),
            }
        }
        streaming.return_to_pool(&pool, &target());
    } else {
        match streaming.complete(&pool, &target(), 1 << 20).await {
            Ok(response) => body.extend_from_slice(&response.body),
            Err(error) => return (Err(error.status()), false),
        }
    }
    // The check before the next request detects bytes after the response.
    for _ in 0..3 {
        tokio::task::yield_now().await;
    }
    let kept = pool.take(&target().origin);
    (Ok((http_status, body)), kept.is_some_and(|mut connection| connection.socket.begin_request(true).is_ok()))
}

async fn read_with_hyper(ours: UnixStream) -> Outcome {
    let mut http = http1::Builder::new();
    http.max_header_size(crate::net::http1::MAX_HEAD_BYTES);
    let (mut sender, driver) = http.handshake(TokioIo::new(ours)).await.expect("a connection");
    let driving = tokio::spawn(driver);
    let status_of = |error: hyper::Error| {
        let mut causes = std::iter::successors(std::error::Error::source(&error), |cause| cause.source());
        let is_bad_framing = causes.any(|cause| {
            let kind = cause.downcast_ref().map(io::Error::kind);
            matches!(kind, Some(io::ErrorKind::InvalidData | io::ErrorKind::InvalidInput))
        });
        if error.is_parse() || is_bad_framing { Status::InvalidResponse } else { Status::Io }
    };
    let request = http::Request::builder().uri("/").header("host", "h").body(Empty::<Bytes>::new());
    let response = match sender.send_request(request.expect("a request")).await {
        Ok(response) => response,
        Err(error) => return (Err(status_of(error)), false),
    };
    let http_status = response.status().as_u16();
    let body = match response.into_body().collect().await {
        Ok(body) => body.to_bytes().to_vec(),
        Err(error) => return (Err(status_of(error)), false),
    };
    for _ in 0..3 {
        tokio::task::yield_now().await;
    }
    let is_reusable = sender.is_ready();
    driving.abort();
    (Ok((http_status, body)), is_reusable)
}

/// Compares with hyper once for each entry of `closes`, which says whether the server closes after the response.
fn assert_same(response: &[u8], closes: &[bool]) {
    for closes in closes.iter().copied() {
        for cut in 0..=response.len() {
            let (first, second) = response.split_at(cut);
            let by_hyper = read(&[first, second], closes, ReadMode::Hyper);
            for mode in [ReadMode::Buffered, ReadMode::Streaming] {
                let ours = read(&[first, second], closes, mode);
                // Compare reuse only if the server keeps the connection open; otherwise it depends on timing.
                let same = ours.0 == by_hyper.0 && (closes || ours.1 == by_hyper.1);
                let text = String::from_utf8_lossy(response);
                assert!(same, "{text:?} cut at {cut}, closes: {closes}, {mode:?}: {ours:?}, and by hyper {by_hyper:?}");
            }
        }
    }
}

#[test]
fn whole_answers_are_read_alike() {
    let chunked = "Transfer-Encoding: chunked\r\n\r\n";
    for response in [
        format!("HTTP/1.1 200 OK\r\n{chunked}3\r\nabc\r\nA;x=y\r\n0123456789\r\n0\r\n\r\n"),
        format!("HTTP/1.1 200 OK\r\n{chunked}3\r\nabc\r\n0\r\nTrailer: 1\r\nOther:\r\n\r\n"),
        format!("HTTP/1.1 200 OK\r\n{chunked}3\r\nabc\r\n0\r\n\r\nHTTP/1.1 200 OK\r\n\r\n"),
        format!("HTTP/1.1 200 OK\r\nConnection: x, Close\r\n{chunked}1\r\na\r\n0\r\n\r\n"),
        format!("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n{chunked}1\r\na\r\n0\r\n\r\n"),
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: gzip, Chunked \r\n\r\n1\r\na\r\n0\r\n\r\n".to_owned(),
        "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nabc".to_owned(),
        "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".to_owned(),
        "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nabcd".to_owned(),
        "HTTP/1.1 204 No Content\r\n\r\n".to_owned(),
        "HTTP/1.0 200 OK\r\nContent-Length: 3\r\nConnection: keep-alive\r\n\r\nabc".to_owned(),
        "HTTP/1.0 200 OK\r\nContent-Length: 3\r\n\r\nabc".to_owned(),
        "\r\n\nHTTP/1.1 200 OK\nContent-Length: 3\n\nabc".to_owned(),
        format!("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Hints\r\nA: b\r\n\r\nHTTP/1.1 200 OK\r\n{chunked}0\r\n\r\n"),
        format!("HTTP/1.1 404 Not Found\r\n{chunked}3\r\nabc\r\n0\r\n\r\n"),
        "HTTP/1.1 307 Moved\r\nContent-Length: 3\r\n\r\nabc".to_owned(),
    ] {
        assert_same(response.as_bytes(), &[true, false]);
    }
}

#[test]
fn answers_that_the_connection_ends_or_that_make_no_sense_are_read_alike() {
    let head = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
    for body in [
        "x\r\n",
        "\r\n",
        "1x\r\na",
        "1 2\r\na",
        "-1\r\n",
        "10000000000000000\r\n",
        "1;a\nb",
        "1\r\nab",
        "1\r\na\rb",
        "1\ra",
        "0\r\n\ra",
        "0\r\nA: b\rc",
        "3\r\nab",
        "3\r\nabc\r\n",
        "3",
        "0\r\n",
        "0\r\nA: b",
    ] {
        assert_same(format!("{head}{body}").as_bytes(), &[true]);
    }
    for response in [
        // The first three are valid: their bodies end with the connection.
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked, gzip\r\n\r\n1\r\na\r\n0\r\n\r\n",
        "HTTP/1.1 201 Created\r\n\r\nabc",
        "HTTP/1.0 200 OK\r\n\r\nabc",
        "nonsense\r\n\r\n",
        "HTTP/1.1 200 OK\r\nContent-Length: x\r\n\r\n",
        "HTTP/1.1 200 OK\r\nContent-Length: 1, 2\r\n\r\nab",
        "HTTP/1.0 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
        "HTTP/1.1 200 OK\r\n folded: x\r\n\r\n",
        "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nabc",
        "HTTP/1.1 200",
        "",
    ] {
        assert_same(response.as_bytes(), &[true]);
    }
}

#[test]
fn no_trailer_is_no_http_either_way() {
    for trailer in ["no trailer", "a b: c", ": x"] {
        let response = format!("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n{trailer}\r\n\r\n");
        for mode in [ReadMode::Buffered, ReadMode::Streaming] {
            let status = read(&[response.as_bytes()], true, mode).0.expect_err("a refusal");
            assert_eq!(status, Status::InvalidResponse, "{trailer:?}, {mode:?}");
        }
    }
}

#[test]
fn a_connection_whose_body_was_not_read_to_its_end_carries_nothing_more() {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
    let is_kept = |body: &'static str| {
        runtime.block_on(async {
            let (ours, mut theirs) = UnixStream::pair().expect("a pair of sockets");
            let response = format!("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n{body}");
            theirs.write_all(response.as_bytes()).await.expect("written");
            let mut connection = Box::new(Connection::new(Stream::Plain(ours.into())));
            connection.prepare(&get(), &target(), None, &Default::default()).expect("a request");
            let head = connection.send(true).await.expect("a head");
            let mut streaming = StreamingResponse::new(head, connection, None, true);
            assert!(streaming.next_piece(&target()).await.expect("a piece").is_some());
            let pool = Pool::for_lane(Default::default());
            // A second read finds the end, if there is one.
            let _ = tokio::time::timeout(std::time::Duration::from_millis(50), streaming.next_piece(&target())).await;
            streaming.return_to_pool(&pool, &target());
            pool.take(&target().origin).is_some()
        })
    };
    assert!(is_kept("1\r\na\r\n0\r\n\r\n"));
    for body in ["1\r\na\r\n", "2\r\na", "1\r\na\r\n0\r\n"] {
        assert!(!is_kept(body), "{body:?}");
    }
}

#[test]
fn what_is_announced_is_read_to_where_it_belongs() {
    let large = "x".repeat(300_000);
    let chunk = |data: &str| format!("{:x}\r\n{data}\r\n", data.len());
    for body in [
        format!("Content-Length: {}\r\n\r\n{large}", large.len()),
        format!("Transfer-Encoding: chunked\r\n\r\n{}0\r\n\r\n", chunk(&large)),
        format!(
            "Transfer-Encoding: chunked\r\n\r\n{}{}{}0\r\n\r\n",
            chunk(&large[..100]),
            chunk(&large[..250_000]),
            chunk(&large[..49_900])
        ),
    ] {
        let response = format!("HTTP/1.1 200 OK\r\n{body}");
        for cut in [response.len(), 40, 200, 20_000, 250_200, response.len() - 3] {
            let (first, second) = response.as_bytes().split_at(cut);
            for mode in [ReadMode::Buffered, ReadMode::Streaming] {
                let read = read(&[first, second], false, mode);
                assert!(read == (Ok((200, large.clone().into_bytes())), true), "cut at {cut}, {mode:?}");
            }
        }
    }
}

/// A server refuses a large request and closes. The failed write must not hide its response.
#[test]
fn an_answer_that_comes_before_the_request_has_gone_out_is_heard() {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
    let head = runtime.block_on(async {
        let (ours, mut theirs) = UnixStream::pair().expect("a pair of sockets");
        let mut connection = Connection::new(Stream::Plain(ours.into()));
        let request = Request { body: vec![b'x'; 8 << 20].into(), method: http::Method::PUT, ..get() };
        connection.prepare(&request, &target(), None, &Default::default()).expect("a request");
        let refusing = tokio::spawn(async move {
            let _ = theirs.read(&mut [0; 1024]).await;
            theirs.write_all(b"HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\n\r\n").await
        });
        let head = connection.send(true).await;
        assert!(!connection.mark_idle(), "the rest of the request would be taken for the next one");
        refusing.await.expect("no panic").expect("written");
        head
    });
    assert_eq!(head.expect("a head").http_status, 413);
}

/// The same on a lane. The server reads part of the request, and closing with unread data resets the connection.
#[cfg(target_os = "linux")]
#[test]
fn an_answer_is_heard_though_the_write_meets_the_reset_behind_it() {
    use std::io::{Read, Write};

    use crate::rt::lane::driver::Driver;
    use crate::rt::lane::socket::LaneSocket;

    let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("a listener");
    let address = listener.local_addr().expect("an address");
    const ROUNDS: usize = 300;
    let refusing = std::thread::spawn(move || {
        for round in 0..ROUNDS {
            let (mut stream, _) = listener.accept().expect("a connection");
            let mut taken = vec![0; 1 + round * 10_000];
            stream.read_exact(&mut taken).expect("a part of the request");
            stream.write_all(b"HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\n\r\n").expect("written");
        }
    });
    let mut driver = Driver::new().expect("a driver");
    let request = Request { body: vec![b'x'; 32 << 20].into(), method: http::Method::PUT, ..get() };
    let mut lost = Vec::new();
    for round in 0..ROUNDS {
        let sending = async {
            let socket = LaneSocket::connect_tcp(address).await.expect("connected");
            let mut connection = Connection::new(Stream::Plain(socket.into()));
            connection.prepare(&request, &target(), None, &Default::default()).expect("a request");
            connection.send(true).await.map(|head| head.http_status)
        };
        match driver.block_on(|| sending, Some(&mut |_| {})) {
            Ok(http_status) => assert_eq!(http_status, 413),
            Err(error) => lost.push((round, error)),
        }
    }
    refusing.join().expect("no panic");
    assert!(lost.is_empty(), "{} of {ROUNDS} were lost: {:?}", lost.len(), lost.first());
}

/// Idle connections are kept for a minute, and there may be many.
#[test]
fn a_connection_that_rests_holds_nothing_of_its_last_request() {
    struct Owned(Arc<Vec<u8>>);
    impl AsRef<[u8]> for Owned {
        fn as_ref(&self) -> &[u8] {
            &self.0
        }
    }
    let value = Arc::new(vec![b'x'; 1 << 20]);
    let request = Request { body: Bytes::from_owner(Owned(value.clone())), method: http::Method::PUT, ..get() };
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
    let mut connection = runtime.block_on(async move {
        let (ours, mut theirs) = UnixStream::pair().expect("a pair of sockets");
        let mut connection = Connection::new(Stream::Plain(ours.into()));
        connection.prepare(&request, &target(), None, &Default::default()).expect("a request");
        let serving = tokio::spawn(async move {
            theirs.read_exact(&mut vec![0; 1 << 20]).await.expect("a request");
            let written = theirs.write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n").await;
            written.map(|()| theirs).expect("written")
        });
        let mut taken = tokio::time::timeout(std::time::Duration::from_secs(5), connection.send(true)).await;
        assert_eq!(taken.as_mut().expect("in time").as_mut().expect("a head").http_status, 200);
        let theirs = serving.await.expect("no panic");
        let mut rest = vec![0; 4096];
        while !connection.mark_idle() {
            let _ = theirs.try_read(&mut rest);
            let _ = tokio::time::timeout(std::time::Duration::from_millis(1), connection.read()).await;
        }
        connection
    });
    assert!(connection.mark_idle());
    assert_eq!(Arc::strong_count(&value), 1);
}

/// A future may hold a response for a long time.
#[test]
fn an_answer_that_is_kept_takes_no_more_memory_than_it_needs() {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
    let response = runtime.block_on(async {
        let (ours, mut theirs) = UnixStream::pair().expect("a pair of sockets");
        let (pool, target) = (Pool::for_lane(Default::default()), target());
        let mut connection = Box::new(Connection::new(Stream::Plain(ours.into())));
        let mut kept = None;
        for length in [60_000, 10_000] {
            let body = "x".repeat(length);
            let response = format!("HTTP/1.1 200 OK\r\nContent-Length: {length}\r\n\r\n{body}");
            connection.prepare(&get(), &target, None, &Default::default()).expect("a request");
            // Bytes that arrive before the request would make a reused connection count as closed.
            let serving = tokio::spawn(async move {
                assert!(theirs.read(&mut [0; 1024]).await.expect("a request") > 0);
                theirs.write_all(response.as_bytes()).await.expect("written");
                theirs
            });
            let head = connection.send(true).await.expect("a head");
            let streaming = StreamingResponse::new(head, connection, None, false);
            let response = streaming.complete(&pool, &target, 1 << 20).await.expect("an answer").detached();
            kept = (length == 10_000).then_some(response);
            connection = pool.take(&target.origin).expect("it rests");
            theirs = serving.await.expect("no panic");
        }
        kept.expect("an answer")
    });
    let capacity = response.body.try_into_mut().expect("nobody else has it").capacity();
    assert!(capacity <= 2 * 10_000, "{capacity} bytes for 10000");
}
