//! A CONNECT tunnel through an HTTP proxy, for TLS and gRPC. With TLS, the proxy learns only the server's name.

use std::io;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use super::proxy::Via;
use super::url::Origin;

/// Limits the proxy's response, which is only a head.
const MAX_HEAD_BYTES: usize = 16 << 10;

/// Asks the proxy at the other end for a connection to `origin`.
pub async fn open(
    transport: &mut (impl AsyncRead + AsyncWrite + Unpin),
    origin: &Origin,
    via: &Via,
) -> Result<(), String> {
    let broken = |error: io::Error| format!("the connection to the proxy {} broke: {error}", via.origin);
    write_all(transport, request(origin, via).as_bytes()).await.map_err(broken)?;
    let head = read_head(transport).await.map_err(broken)?;
    let status_line = head.lines().next().unwrap_or_default();
    let mut words = status_line.splitn(3, ' ');
    let status = match (words.next(), words.next()) {
        (Some("HTTP/1.1" | "HTTP/1.0"), Some(status)) => status,
        _ => return Err(format!("the proxy {} does not answer in HTTP; is it a proxy?", via.origin)),
    };
    let reason = words.next().unwrap_or_default();
    match status {
        _ if is_success(status) && head.as_bytes().ends_with(HEAD_END) => Ok(()),
        _ if is_success(status) => Err(format!(
            "the answer of the proxy {} is longer than {} KiB; is it a proxy?",
            via.origin,
            MAX_HEAD_BYTES >> 10
        )),
        "407" if via.credentials.is_none() => {
            Err(format!("the proxy {} demands a user name and password (HTTP 407); put them into its URL", via.origin))
        }
        "407" => Err(format!("the proxy {} refused its user name and password (HTTP 407)", via.origin)),
        _ => Err(format!("the proxy {} refused the tunnel: HTTP {}", via.origin, format!("{status} {reason}").trim())),
    }
}

/// RFC 9110, 9.3.6: any 2xx opens the tunnel.
fn is_success(status: &str) -> bool {
    matches!(status.as_bytes(), [b'2', b'0'..=b'9', b'0'..=b'9'])
}

fn request(origin: &Origin, via: &Via) -> String {
    let authority = origin.to_string();
    let authority = authority.split_once("://").map_or(authority.as_str(), |(_, authority)| authority);
    let mut request = format!(
        "CONNECT {authority} HTTP/1.1\r\nHost: {authority}\r\nUser-Agent: {}\r\n",
        concat!("libetcd_client/", env!("CARGO_PKG_VERSION"))
    );
    if let Some(credentials) = &via.credentials {
        request.push_str(&format!("Proxy-Authorization: {}\r\n", credentials.basic()));
    }
    request.push_str("\r\n");
    request
}

async fn write_all(transport: &mut (impl AsyncWrite + Unpin), mut bytes: &[u8]) -> io::Result<()> {
    while !bytes.is_empty() {
        let written =
            std::future::poll_fn(|context| std::pin::Pin::new(&mut *transport).poll_write(context, bytes)).await?;
        bytes = bytes.get(written..).unwrap_or_default();
    }
    Ok(())
}

const HEAD_END: &[u8] = b"\r\n\r\n";

/// Never reads past the head: a gRPC server speaks first, and its bytes may already follow.
async fn read_head(transport: &mut (impl AsyncRead + Unpin)) -> io::Result<String> {
    let mut head = Vec::new();
    while !head.ends_with(HEAD_END) {
        let mut piece = [0; HEAD_END.len()];
        let mut buffer = ReadBuf::new(piece.get_mut(..min_remaining(&head)).unwrap_or_default());
        std::future::poll_fn(|context| std::pin::Pin::new(&mut *transport).poll_read(context, &mut buffer)).await?;
        if buffer.filled().is_empty() {
            return Err(io::Error::new(io::ErrorKind::UnexpectedEof, "it closed without an answer"));
        }
        head.extend_from_slice(buffer.filled());
        // A refusal may have a body; its first line is enough.
        let is_refusal = head.len() > 12 && !head.get(8..).is_some_and(|rest| rest.starts_with(b" 2"));
        if (is_refusal && head.contains(&b'\n')) || head.len() > MAX_HEAD_BYTES {
            break;
        }
    }
    Ok(String::from_utf8_lossy(&head).into_owned())
}

/// The minimum number of bytes that could complete `head`.
fn min_remaining(head: &[u8]) -> usize {
    let ends_with_prefix = |length: &usize| HEAD_END.get(..*length).is_some_and(|prefix| head.ends_with(prefix));
    HEAD_END.len() - (0..HEAD_END.len()).rev().find(ends_with_prefix).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_head_is_read_to_its_end_and_no_further() {
        for (head, bytes) in
            [("", 4), ("HTTP/1.1 200 OK", 4), ("OK\r", 3), ("OK\r\n", 2), ("OK\r\n\r", 1), ("\r\nA: b", 4)]
        {
            assert_eq!(min_remaining(head.as_bytes()), bytes, "{head:?}");
        }
    }
}
