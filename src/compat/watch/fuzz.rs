//! The fuzz target for the v2 events that are made of one revision's v3 events.

use prost::Message;

use super::changes::changes_in_revision;
use crate::common::fuzz::FuzzTarget;
use crate::compat::keys::lifetimes::Lifetimes;
use crate::compat::keys::nodes::Nodes;
use crate::compat::keys::tree_key::TreeKey;
use crate::types::keys::KeysSettings;
use crate::v3::watch::fuzz::decode_chunk;
use crate::v3::wire::messages::event::EventType;
use crate::v3::wire::messages::{Event, KeyValue, WatchResponse};

pub const TARGETS: &[FuzzTarget] = &[FuzzTarget { name: "compat_changes", seeds, check }];

const REVISIONS: [&str; 4] = ["/d/a/b /d/ /d/a/", "-/d/ -/d/a -/d/b/ -/d/b/c", "-/d/a /d/a/", "/d-e /d/_f /d/../é g"];

fn seeds() -> Vec<Vec<u8>> {
    REVISIONS.map(|keys| one_revision(keys.split(' '))).into()
}

/// Encodes a response with an event for each key. A key after `-` is deleted.
pub fn one_revision<'a>(keys: impl Iterator<Item = &'a str>) -> Vec<u8> {
    let kv =
        |key: &str| Some(KeyValue { key: key.to_owned().into(), mod_revision: 7, lease: 9, ..KeyValue::default() });
    let event = |key: &str| match key.strip_prefix('-') {
        Some(key) => Event { r#type: EventType::Delete.into(), kv: kv(key), prev_kv: kv(key) },
        None => Event { kv: kv(key), ..Event::default() },
    };
    WatchResponse { events: keys.map(event).collect(), ..Default::default() }.encode_to_vec()
}

/// Each change has the key of an event, and a watch sees only its own key and the visible ones below.
fn check(input: &[u8]) -> bool {
    let Some((_, chunk)) = decode_chunk(input, b"") else { return false };
    let events: Vec<_> = chunk.iter().collect();
    let watched = TreeKey::new("key", &KeysSettings::default(), "/d").expect("a key");
    let changes = changes_in_revision("", &events).expect("memory");
    assert!(changes.len() <= events.len());
    for change in &changes {
        let response = change.event(&Nodes { root: "", lifetimes: &Lifetimes::default() }, 1, false).expect("memory");
        let node = response.node().expect("a node");
        let key = std::str::from_utf8(response.text(node.key)).expect("a key in UTF-8");
        let flat = [key, if node.is_dir { "/" } else { "" }].concat();
        assert!(events.iter().any(|event| event.key() == flat.as_bytes()));
        let is_below = key.starts_with("/d/") && !key.split('/').any(|name| name.starts_with('_'));
        assert_eq!(change.is_visible_to(&watched, false), key == "/d");
        assert_eq!(change.is_visible_to(&watched, true), key == "/d" || is_below);
    }
    !changes.is_empty()
}
