//! What a member without the v2 API answers over HTTP/1.1: `api/etcdhttp`.

use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};

use super::{Etcd, Request};
use crate::machine;
use crate::network::Socket;

const PLAIN_TEXT: &str = "Content-Type: text/plain; charset=utf-8\r\nX-Content-Type-Options: nosniff";

impl Etcd {
    pub(super) async fn serve_http(&self, member: usize, socket: Socket) {
        let (from, connection) = (socket.peer(), socket.connection());
        let mut socket = BufReader::new(socket);
        loop {
            let mut head = String::new();
            while !head.ends_with("\r\n\r\n") {
                if !matches!(socket.read_line(&mut head).await, Ok(1..)) {
                    return;
                }
            }
            let length =
                head.to_lowercase().lines().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
            if socket.read_exact(&mut vec![0; length.unwrap_or(0)]).await.is_err() {
                return;
            }
            let path = head.split([' ', '?']).nth(1).unwrap_or_default();
            let (at, method, message) = (machine::now(), path.into(), Default::default());
            self.requests.borrow_mut().push(Request { at, member, from, connection, method, message });
            let (status, body) = self.answer(member, path).await;
            let response = format!("HTTP/1.1 {status}\r\n{PLAIN_TEXT}\r\nContent-Length: {}\r\n\r\n{body}", body.len());
            if socket.write_all(response.as_bytes()).await.is_err() {
                return;
            }
        }
    }

    async fn answer(&self, member: usize, path: &str) -> (&'static str, String) {
        let (version, has_leader) = (self.version.name(), self.member(member).leader.is_some());
        match path {
            "/version" => ("200 OK", format!(r#"{{"etcdserver":"{version}","etcdcluster":"{}.0"}}"#, &version[..3])),
            "/health" if has_leader && self.confirm_read(member).await.is_ok() => {
                ("200 OK", r#"{"health":"true"}"#.to_owned())
            }
            "/health" => ("503 Service Unavailable", r#"{"health":"false"}"#.to_owned()),
            _ => ("404 Not Found", "404 page not found\n".to_owned()),
        }
    }
}
