//! The fuzz targets for stored keys and their leases, which any v3 program may have written.

use std::collections::BTreeSet;

use super::format::{is_of_file, is_refreshed};
use super::known_leases::Known;
use super::lifetimes::Lifetimes;
use super::listing::Listing;
use super::nodes::Nodes;
use super::tree_key::TreeKey;
use crate::common::fuzz::{FuzzTarget, texts};
use crate::types::keys::KeysSettings;
use crate::types::response::{Builder, Response};
use crate::v3::watch::commits::Moment;
use crate::v3::wire::messages::KeyValue;

pub const TARGETS: &[FuzzTarget] = &[
    FuzzTarget { name: "compat_tree", seeds: || texts(&[KEYS]), check: check_tree },
    FuzzTarget { name: "compat_lease", seeds: leases, check: check_lease },
];

const KEYS: &str = " a a/b a-b b/ b/c/d b/c/e b0 _hidden c/_d c//e ../f é/";

fn list(keys: impl Iterator<Item = Vec<u8>>, is_recursive: bool) -> Response {
    let directory = TreeKey::new("key", &KeysSettings::default(), "/d").expect("a key");
    let (mut listing, mut builder) =
        (Listing::new(&directory, is_recursive), Builder::with_text_capacity(0).expect("memory"));
    let kvs = keys.map(|key| KeyValue { key: key.into(), ..KeyValue::default() }).collect();
    listing.add(kvs, usize::MAX).expect("memory");
    let nodes = Nodes { root: "", lifetimes: &Lifetimes::default() };
    let top = listing.finish("").add(&mut builder, nodes, &directory).expect("memory");
    builder.set_node(top);
    builder.finish(7, b"id").expect("memory")
}

/// The input is keys between spaces. The children of a directory are directly below it, visible, distinct and sorted.
fn check_tree(input: &[u8]) -> bool {
    let names = input.split(|byte| *byte == b' ');
    let mut has_nodes = false;
    for is_recursive in [false, true] {
        // A faulty server may send keys out of order, and from outside the range.
        list(names.clone().map(|name| [b"/", name].concat()), is_recursive);
        let keys: BTreeSet<_> = names.clone().map(|name| [b"/d/", name].concat()).collect();
        let response = list(keys.into_iter(), is_recursive);
        for parent in response.nodes().iter().chain(response.node()) {
            let (prefix, mut previous) = ([response.text(parent.key), b"/"].concat(), &b""[..]);
            for child in &response.nodes()[response.children(parent)] {
                let name = response.text(child.key).strip_prefix(&prefix[..]).expect("a key below its parent");
                assert!(parent.is_dir && name > previous && !name.contains(&b'/') && !name.starts_with(b"_"));
                (previous, has_nodes) = (name, true);
            }
        }
    }
    has_nodes
}

fn leases() -> Vec<Vec<u8>> {
    let leases = [(b"\0v2k\0abc", 0), (b"v2k\0abcd", 60), (b"v2k\x80abcd", i64::MAX)];
    leases.map(|(id, ttl)| [*id, ttl.to_be_bytes()].concat()).into()
}

/// The input is an id and a TTL. Only an id that starts with the tag is the library's, or can hide an event as a refresh.
fn check_lease(input: &[u8]) -> bool {
    let (Some(id), Some(ttl)) = (input.first_chunk(), input.last_chunk()) else { return false };
    let (id, ttl, has_tag) = (i64::from_be_bytes(*id), i64::from_be_bytes(*ttl), input.starts_with(b"v2k"));
    assert_eq!((is_of_file(id), is_refreshed(id, Some(id))), (has_tag, has_tag));
    assert_eq!(is_refreshed(id, None), has_tag && input[3] >= 0x80);
    let lifetimes = Lifetimes::from_known(id, &Known::new(ttl, Moment::now()));
    assert!(lifetimes.contains(id) && !lifetimes.contains(!id));
    lifetimes.add(&mut Builder::with_text_capacity(0).expect("memory"), id).is_ok()
}
