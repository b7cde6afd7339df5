//! What a connection on hyper keeps of a request and of a response.

use std::io::{BufReader, Read, Write};
use std::os::unix::net::UnixStream;

use super::*;
use crate::net::body::StreamingResponse;
use crate::net::extra_headers::ExtraHeaders;
use crate::net::message::{HttpResponse, Request, Target};
use crate::net::pool::Pool;
use crate::net::url::Url;

/// The server reads up to an exclamation mark, and responds with 1,000 bytes.
fn exchange(body: Bytes) -> (HttpResponse, Option<Box<Connection>>) {
    let (ours, mut theirs) = UnixStream::pair().expect("a pair of sockets");
    let serving = std::thread::spawn(move || {
        assert!(BufReader::new(&theirs).bytes().any(|byte| byte.expect("read") == b'!'));
        let response = format!("HTTP/1.1 200 OK\r\nContent-Length: 1000\r\n\r\n{}", "x".repeat(1000));
        theirs.write_all(response.as_bytes()).map(|()| theirs).expect("written")
    });
    let (url, pool) = (Url::parse("http://etcd").expect("a URL"), Pool::separate());
    let target = &Target::new(url.origin().clone(), url.host_header().clone(), "/".into());
    let request = &Request { body, method: http::Method::PUT, ..Request::get("/") };
    let sending = async {
        ours.set_nonblocking(true).expect("nonblocking");
        let socket = tokio::net::UnixStream::from_std(ours).expect("adopted");
        let mut connection = Connection::on_hyper(Stream::Plain(socket.into()), Carrier::Hyper).await;
        let outgoing = Outgoing { request, target, via: None, extra_headers: &ExtraHeaders::default() };
        let head = connection.send(&outgoing, true).await.expect("a head");
        StreamingResponse::new(head, connection).complete(&pool, target, 1000).await.expect("a response")
    };
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
    let response = runtime.block_on(sending);
    serving.join().expect("no panic");
    (response, pool.take(target, Carrier::Hyper))
}

/// Idle connections are kept for a minute, and there may be many.
#[test]
fn a_connection_that_rests_holds_nothing_of_its_last_request() {
    let body = Bytes::from("x".repeat(1 << 20) + "!");
    let (_, idle) = exchange(body.clone());
    assert!(idle.is_some() && body.is_unique());
}

#[test]
fn an_answer_that_comes_before_the_request_has_gone_out_is_heard() {
    let (response, idle) = exchange(("!".to_owned() + &"x".repeat(8 << 20)).into());
    assert_eq!((response.http_status, idle.is_some()), (200, false));
}

/// A future may hold a response for a long time.
#[test]
fn an_answer_that_is_kept_takes_no_more_memory_than_it_needs() {
    let (response, _connection) = exchange("!".into());
    assert_eq!(response.detached().body.try_into_mut().expect("nobody else has it").capacity(), 1000);
}
