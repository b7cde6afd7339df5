//! Keys of every kind: awkward characters, dots and slashes, and long ones.

use std::collections::BTreeMap;

use etcd_client::keys::GetOptions;
use etcd_client::{Client, ErrorKind, Outcome, Protocol};
use etcd_test_clients::{ValueText, client, config, ms, text};
use etcd_test_support::transport::skips_over_tls;

use crate::space::{Space, server};
use crate::without_v2::REQUEST_LINES;

fn tree() -> GetOptions {
    GetOptions::new().recursive(true).sort(true)
}

/// Names for which HTTP, URLs, forms, JSON or C have some use of their own.
const AWKWARD: &[&str] = &[
    " ",
    "a b",
    " a",
    "a ",
    "+",
    "a+b",
    "%",
    "%41",
    "%2F",
    "%2f",
    "%2e%2e",
    "%00",
    "%zz",
    "%%",
    "?",
    "?x=1",
    "#",
    "#x",
    "&",
    "a&b=c",
    "=",
    ";",
    "a;b",
    ":",
    "@",
    ",",
    "$",
    "!",
    "'",
    "\"",
    "(",
    ")",
    "*",
    "[",
    "]",
    "{",
    "}",
    "|",
    "\\",
    "^",
    "`",
    "~",
    "<",
    ">",
    "-",
    ".a",
    "a.",
    "...",
    "..a",
    "a..",
    "....",
    "a_b",
    "value=x",
    "http:",
    "\t",
    "\r\n",
    "\u{1}",
    "\u{7f}",
    "\u{80}",
    "é",
    "e\u{301}",
    "ß",
    "日本語",
    "\u{2028}",
    "\u{feff}",
    "\u{fffd}",
    "\u{1f980}",
    "\u{10ffff}",
    "Ω≈ç√",
    "עברית",
];

#[test]
fn every_awkward_name_makes_its_own_key_and_comes_back_as_it_was() {
    let space = Space::new();
    for (number, name) in AWKWARD.iter().enumerate() {
        let (key, value) = (space.key(name), number.to_string());
        let set =
            space.client.keys().set(&key, &value).wait().unwrap_or_else(|failure| panic!("{name:?}: {failure:?}"));
        assert_eq!(text(set.node().expect("a node").key()), key);
        assert!(set.prev_node().is_none(), "{name:?} is a key of its own");
        assert_eq!(space.oracle.value(&key), Some(value.clone()), "{name:?}");
        assert_eq!(space.client.keys().get(&key).wait().expect(name).value_text(), value);
    }
    let response = space.client.keys().get_with(space.dir(), &tree()).wait().expect("the directory");
    let listed = response.node().expect("a node");
    let listed: BTreeMap<_, _> = listed.children().map(|child| (text(child.key()), text(child.value()))).collect();
    let expected = AWKWARD.iter().enumerate().map(|(number, name)| (space.key(name), number.to_string()));
    assert_eq!(listed, expected.collect());
    for name in AWKWARD {
        space.client.keys().delete(&space.key(name)).wait().unwrap_or_else(|failure| panic!("{name:?}: {failure:?}"));
    }
    assert_eq!(space.stored(space.dir()).children, []);
}

#[test]
fn every_character_of_ascii_can_stand_in_a_key() {
    let space = Space::new();
    for byte in (1..128_u8).filter(|byte| *byte != b'/') {
        let name = format!("k{}k", char::from(byte));
        let key = space.key(&name);
        let created =
            space.client.keys().create(&key, &name).wait().unwrap_or_else(|failure| panic!("{name:?}: {failure:?}"));
        assert_eq!(text(created.node().expect("a node").key()), key);
        assert_eq!(space.oracle.value(&key), Some(name));
    }
    assert_eq!(space.stored(space.dir()).children.len(), 126);
}

#[test]
fn awkward_names_work_as_directories_too() {
    let space = Space::new();
    for name in AWKWARD {
        let created = space.client.keys().create_in_order(&space.key(name), name).wait().expect(name);
        let key = text(created.node().expect("a node").key());
        assert!(key.starts_with(&space.key(&format!("{name}/"))), "{key:?}");
        assert_eq!(space.oracle.value(&key).as_deref(), Some(*name));
    }
}

#[test]
fn dots_and_slashes_are_resolved_inside_the_key() {
    let space = Space::new();
    let forms = ["a/b/c", "/a/b/c", "//a///b//c", "a/./b/./c", "a/x/../b/c", "x/y/../../a/b/c", "a/b/c/", "./a/b/c/."];
    for (number, form) in forms.iter().enumerate() {
        let value = number.to_string();
        let set = space.client.keys().set(&format!("{}/{form}", space.dir()), &value).wait().expect(form);
        assert_eq!(text(set.node().expect("a node").key()), space.key("a/b/c"));
        assert_eq!(space.oracle.value(&space.key("a/b/c")), Some(value));
    }
    let without_slash = space.dir().trim_start_matches('/');
    assert_eq!(
        space.client.keys().get(&format!("{without_slash}/a/b/c")).wait().expect("without the slash").value_text(),
        "7"
    );
}

#[test]
fn no_key_leaves_the_keys_and_nothing_is_sent_for_one_that_tries() {
    let space = Space::new();
    let before = space.oracle.get("/v2/members").body;
    for key in ["..", "../members", "/../members", "a/../../members", "../../version", "x/../../keys"] {
        let failures = [
            space.client.keys().get(key).wait().expect_err(key),
            space.client.keys().set(key, "x").wait().expect_err(key),
            space.client.keys().create_in_order(key, "x").wait().expect_err(key),
            space.client.keys().delete(key).wait().expect_err(key),
        ];
        for failure in failures {
            assert_eq!(
                (failure.kind(), failure.outcome()),
                (ErrorKind::InvalidArgument, Outcome::NotApplied),
                "{failure:?}"
            );
        }
    }
    assert_eq!(space.oracle.get("/v2/members").body, before);
    // Percent-encoded dots are a name like any other.
    space.client.keys().set(&space.key("%2e%2e"), "one").wait().expect("a name");
    assert_eq!(space.oracle.value(&space.key("%2e%2e")).as_deref(), Some("one"));
}

#[test]
fn a_key_with_a_nul_is_listed_with_its_whole_length() {
    let space = Space::new();
    let key = space.key("a\0b");
    space.oracle.set(&key, "one");
    let response = space.client.keys().get(space.dir()).wait().expect("the directory");
    let children = response.node().expect("a node").children();
    let listed: Vec<_> = children.map(|child| (child.key(), child.value())).collect();
    assert_eq!(listed, [(key.as_bytes(), &b"one"[..])]);
}

/// The longest key whose `PUT TARGET HTTP/1.1` fits into the 4096 bytes that a plain etcd looks at.
fn longest_name(space: &Space) -> String {
    "k".repeat(4096 - "PUT  HTTP/1.1\r\n".len() - format!("/v2/keys{}", space.key("")).len())
}

#[test]
fn a_key_as_long_as_etcd_takes_it_works_on_a_fresh_connection() {
    let space = Space::new();
    let name = longest_name(&space);
    let set = space.client.keys().set(&space.key(&name), "one").wait().expect("set");
    assert_eq!(text(set.node().expect("a node").key()), space.key(&name));
    let listed = space.stored(space.dir()).children;
    assert_eq!((listed.len(), &listed[0].key), (1, &space.key(&name)));
}

#[test]
fn a_longer_key_is_refused_by_every_call_on_any_connection() {
    if REQUEST_LINES.skips() || skips_over_tls("the limit of 4096 bytes is one of plain connections") {
        return;
    }
    let space = Space::new();
    space.client.keys().set(&space.key("short"), "").wait().expect("a connection that etcd knows");
    for name in [format!("{}x", longest_name(&space)), "字".repeat(500), "k".repeat(33_000)] {
        let key = space.key(&name);
        for client in [&space.client, &client(&server().endpoint())] {
            let watch = client.keys().watch(&key).and_then(|mut watcher| watcher.next().timeout(ms(10_000)).wait());
            let append = client.keys().create_in_order(&key, "one").wait();
            for result in [
                watch,
                client.keys().set(&key, "one").wait(),
                client.keys().get(&key).wait(),
                client.keys().delete(&key).wait(),
                append,
            ] {
                let failure = result.expect_err("too long");
                assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::InvalidArgument, Outcome::NotApplied));
                assert!(failure.to_string().contains("etcd takes 4096"), "{failure}");
            }
        }
    }
    assert_eq!(space.stored(space.dir()).children.len(), 1);
}

#[test]
fn a_key_that_no_request_could_carry_is_refused() {
    let space = Space::new();
    let failure = space.client.keys().set(&"k".repeat(60_001), "").wait().expect_err("too long");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::InvalidArgument, Outcome::NotApplied));
    assert!(failure.to_string().starts_with("key: "), "{failure}");
    assert!(failure.to_string().len() < 1000, "the message does not repeat the key");
}

#[test]
fn another_prefix_and_a_path_of_the_endpoint_lead_elsewhere() {
    let space = Space::new();
    let config = || config(&[server().endpoint()]);
    let inside = Client::new(config().set("keys_prefix", format!("/v2/keys{}", space.dir()))).expect("a client");
    let set = inside.keys().set("/a", "one").wait().expect("set");
    assert_eq!(text(set.node().expect("a node").key()), space.key("a"));
    assert_eq!(space.oracle.value(&space.key("a")).as_deref(), Some("one"));
    assert_eq!(inside.keys().get("../a").wait().expect_err("no way out").kind(), ErrorKind::InvalidArgument);
    let nowhere = Client::new(config().protocol(Protocol::V2).set("keys_prefix", "/no/such/api")).expect("a client");
    let nowhere = nowhere.keys().get("/a").wait().expect_err("no such path");
    assert_eq!(nowhere.http_status(), Some(404), "{nowhere:?}");
}
