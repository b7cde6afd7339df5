//! Packs the response of a keys call. `etcd_response_packed` describes the block.

use super::packed::{Packed, Packer};
use super::response::{Node, Response};
use crate::common::error::Result;

const HEADER_NUMBERS: usize = 8;
const NODE_NUMBERS: usize = 10;

/// The position of a node that the response does not have.
const ABSENT: i64 = -1;

// The flags of a node.
const IS_DIR: i64 = 1;
const HAS_EXPIRATION: i64 = 2;
const IS_TTL_GUESSED: i64 = 4;

pub fn pack(response: &Response) -> Result<Packed> {
    // A response already has each directory after its children, so a reader builds any tree in one loop.
    let nodes = response.nodes().iter().chain(response.node()).chain(response.prev_node());
    let count = nodes.clone().count();
    let node_texts = nodes.clone().flat_map(|node| [response.text(node.key), response.text(node.value)]);
    let texts = [response.action_name(), response.cluster_id()].into_iter().chain(node_texts);

    let mut packer = Packer::with_room(HEADER_NUMBERS + count * NODE_NUMBERS, texts.clone().map(<[u8]>::len).sum())?;
    packer.add_numbers(header(response, count));
    for node in nodes {
        packer.add_numbers(row(response, node));
    }
    for text in texts {
        packer.add_bytes(text);
    }
    Ok(packer.finish())
}

fn header(response: &Response, count: usize) -> [i64; HEADER_NUMBERS] {
    [
        response.action_name().len() as i64,
        response.cluster_id().len() as i64,
        response.index().cast_signed(),
        response.more_follow().into(),
        response.was_resent().into(),
        count as i64,
        response.node().map_or(ABSENT, |_| response.nodes().len() as i64),
        response.prev_node().map_or(ABSENT, |_| count as i64 - 1),
    ]
}

fn row(response: &Response, node: &Node) -> [i64; NODE_NUMBERS] {
    let children = response.children(node);
    let expiration = response.expiration(node);
    [
        response.text(node.key).len() as i64,
        response.text(node.value).len() as i64,
        node.created_index.cast_signed(),
        node.modified_index.cast_signed(),
        flags(response, node),
        response.ttl(node),
        expiration.map_or(0, |expiration| expiration.unix_seconds),
        expiration.map_or(0, |expiration| expiration.nanoseconds.into()),
        children.start as i64,
        children.len() as i64,
    ]
}

fn flags(response: &Response, node: &Node) -> i64 {
    let flag = |flag: i64, is_set: bool| if is_set { flag } else { 0 };
    flag(IS_DIR, node.is_dir)
        | flag(HAS_EXPIRATION, response.expiration(node).is_some())
        | flag(IS_TTL_GUESSED, response.is_ttl_guessed(node))
}
