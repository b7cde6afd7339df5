//! Fuzz targets for response heads and chunked bodies.

use bytes::BytesMut;

use super::chunks::{ChunkDecoder, Piece};
use super::head;
use super::headers::Name;
use crate::common::fuzz::{FuzzTarget, same_however_split, texts};
use crate::net::cluster_id::ClusterId;

pub const TARGETS: &[FuzzTarget] = &[
    FuzzTarget { name: "http1_heads", seeds: || texts(HEADS), check: check_heads },
    FuzzTarget { name: "http1_chunks", seeds: || texts(&[CHUNKS]), check: check_chunks },
];

const HEADS: &[&str] = &[
    "HTTP/1.1 200 OK\r\nX-Etcd-Cluster-Id: 7e27\r\nX-Etcd-Index: 19\r\nContent-Length: 12\r\n\r\n",
    "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 201 Created\r\nTransfer-Encoding: gzip,\r\n chunked\r\n\r\n",
    "HTTP/1.0 307\nLocation: /1\nConnection: keep-alive\nContent-Length: 1, 1\nContent-Length: 1\n\n",
];
const CHUNKS: &str = "3\r\none\r\n0A ;a=b\r\n0123456789\r\n0\r\nName: value\r\n\r\n";

fn read_head<'a>(pieces: impl Iterator<Item = &'a [u8]>) -> Option<String> {
    let mut buffer = BytesMut::new();
    for piece in pieces {
        buffer.extend_from_slice(piece);
        if let Some(head) = head::take(&mut buffer).ok()? {
            let values = [Name::ContentLength, Name::EtcdIndex, Name::Location].map(|name| head.headers.get(name));
            let cluster = ClusterId::from_headers(&head.headers);
            return Some(format!("{:?}", (head.http_status, &head.framing, head.may_be_reused, values, cluster)));
        }
    }
    None
}

fn check_heads(input: &[u8]) -> bool {
    same_however_split(input, |pieces| read_head(pieces)).is_some()
}

fn check_chunks(input: &[u8]) -> bool {
    let (_, length) = same_however_split(input, |pieces| {
        let (mut decoder, mut buffer, mut body, mut length) = (ChunkDecoder::default(), BytesMut::new(), Vec::new(), 0);
        for piece in pieces {
            buffer.extend_from_slice(piece);
            length += piece.len();
            loop {
                match decoder.next(&mut buffer) {
                    Ok(Piece::Data(data)) => body.extend_from_slice(&data),
                    Ok(Piece::End) => return (body, Ok(length - buffer.len())),
                    Ok(Piece::NeedsMore) => break,
                    Err(error) => return (body, Err(error.to_string())),
                }
            }
            assert!(buffer.is_empty());
        }
        (body, Err(decoder.eof_error().to_string()))
    });
    length.is_ok()
}
