//! The fuzz target for the v2 events that are made of one revision's v3 events.

use prost::Message;

use super::changes::changes_in_revision;
use crate::common::fuzz::FuzzTarget;
use crate::compat::keys::lifetimes::Lifetimes;
use crate::compat::keys::nodes::Nodes;
use crate::compat::keys::tree_key::TreeKey;
use crate::types::keys::KeysSettings;
use crate::v3::messages::event::EventType;
use crate::v3::messages::{Event, KeyValue, WatchResponse};

pub const TARGETS: &[FuzzTarget] = &[FuzzTarget { name: "compat_changes", seeds, check }];

/// A key after `-` is deleted.
const REVISIONS: [&str; 4] = ["/d/a/b /d/ /d/a/", "-/d/ -/d/a -/d/b/ -/d/b/c", "-/d/a /d/a/", "/d-e /d/_f /d/../é g"];

fn seeds() -> Vec<Vec<u8>> {
    let kv = |key: &'static str| Some(KeyValue { key: key.into(), mod_revision: 7, lease: 9, ..KeyValue::default() });
    let event = |key: &'static str| match key.strip_prefix('-') {
        Some(key) => Event { r#type: EventType::Delete.into(), kv: kv(key), prev_kv: kv(key) },
        None => Event { kv: kv(key), ..Event::default() },
    };
    let response =
        |keys: &'static str| WatchResponse { events: keys.split(' ').map(event).collect(), ..Default::default() };
    REVISIONS.map(|keys| response(keys).encode_to_vec()).into()
}

/// Each change has the key of an event, and a watch sees only its own key and the visible ones below.
fn check(input: &[u8]) -> bool {
    let Ok(WatchResponse { events, .. }) = WatchResponse::decode(input) else { return false };
    let watched = TreeKey::new("key", &KeysSettings::default(), "/d").expect("a key");
    let changes = changes_in_revision("", &events).expect("memory");
    assert!(changes.len() <= events.len());
    for change in &changes {
        let response = change.event(&Nodes { root: "", lifetimes: &Lifetimes::default() }, 1).expect("memory");
        let node = response.node().expect("a node");
        let key = std::str::from_utf8(response.text(node.key)).expect("a key in UTF-8");
        let flat = [key, if node.is_dir { "/" } else { "" }].concat();
        assert!(events.iter().filter_map(|event| event.kv.as_ref()).any(|kv| kv.key == flat));
        let is_below = key.starts_with("/d/") && !key.split('/').any(|name| name.starts_with('_'));
        assert_eq!(change.is_visible_to(&watched, false), key == "/d");
        assert_eq!(change.is_visible_to(&watched, true), key == "/d" || is_below);
    }
    !changes.is_empty()
}
