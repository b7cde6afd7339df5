//! Values of every kind come back byte for byte: awkward characters, long ones, and the limit.

use etcd_client::keys::{DeleteOptions, GetOptions, SetOptions, WatchOptions};
use etcd_client::{ApiCode, ErrorKind};
use etcd_test_clients::{ValueText, ms, text};

use crate::space::{Space, refusal};
use crate::without_v2::{LARGE_VALUES, TEXT_ALONE};

/// Values for which forms, JSON or C have some use of their own.
const AWKWARD: &[&str] = &[
    "",
    " ",
    "  a  b  ",
    "+",
    "a+b",
    "%",
    "%41",
    "%2B",
    "%zz",
    "a&b",
    "a=b&value=c",
    "a;b",
    "<>&",
    "</script>",
    "\"",
    "\\",
    "\\u0041",
    "\\\"",
    "'",
    "\n",
    "\r\n",
    "\t",
    "\0",
    "a\0b",
    "\0\0",
    "\u{1}\u{2}\u{1f}\u{7f}",
    "\u{80}",
    "é",
    "e\u{301}",
    "日本語",
    "\u{2028}",
    "\u{2029}",
    "\u{feff}",
    "\u{fffd}",
    "\u{1f980}",
    "\u{10ffff}",
    "{\"a\":[1]}",
    "null",
    "true",
    "0",
    "-",
    "value=",
    "&ttl=1",
    "ttl=1&value=x",
    "#",
    "?",
    "/",
    "..",
    "a/../b",
    "~`!@#$%^&*()_+-=[]{}|;':,./<>?",
];

#[test]
fn every_awkward_value_comes_back_as_it_was() {
    let space = Space::new();
    for value in AWKWARD {
        let set = space.client.keys().set(&space.key("a"), value).wait().expect("set");
        assert_eq!(set.value_text(), *value);
        assert_eq!(space.oracle.value(&space.key("a")).as_deref(), Some(*value));
        assert_eq!(space.client.keys().get(&space.key("a")).wait().expect("got").value_text(), *value);
        assert_eq!(space.stored(&space.key("a")).expiration, None, "{value:?} sets no TTL");
    }
}

#[test]
fn every_call_that_writes_takes_every_awkward_value() {
    let space = Space::new();
    for (number, value) in AWKWARD.iter().enumerate() {
        let key = space.key(&number.to_string());
        space.client.keys().create(&key, value).wait().expect("created");
        assert_eq!(space.oracle.value(&key).as_deref(), Some(*value));
        space.client.keys().update(&key, format!("{value}{value}x")).wait().expect("updated");
        assert_eq!(space.oracle.value(&key), Some(format!("{value}{value}x")));
        let in_order =
            space.client.keys().create_in_order(&space.key("queue"), value).wait().expect("created in order");
        assert_eq!(space.oracle.value(&text(in_order.node().expect("a node").key())).as_deref(), Some(*value));
    }
}

#[test]
fn every_awkward_value_can_be_compared_with() {
    let space = Space::new();
    for value in AWKWARD.iter().filter(|value| !value.is_empty()) {
        space.oracle.set(&space.key("a"), value);
        let swap = SetOptions::new().prev_value(value);
        let swapped = space.client.keys().set_with(&space.key("a"), "new", &swap).wait();
        assert_eq!(text(swapped.expect("the value matches").prev_node().expect("what was there").value()), *value);
        let failure =
            refusal(space.client.keys().set_with(&space.key("a"), "newer", &swap).wait(), ApiCode::COMPARE_FAILED);
        if !value.contains('\0') {
            assert_eq!(failure.api_cause(), Some(format!("[{value} != new]").as_str()));
        }
        space.oracle.set(&space.key("b"), value);
        let delete = DeleteOptions::new().prev_value(value);
        space.client.keys().delete_with(&space.key("b"), &delete).wait().expect("the value matches");
        space.assert_absent(&space.key("b"));
    }
}

#[test]
fn a_get_fails_for_bytes_that_etcd_does_not_tell_and_the_key_can_be_repaired() {
    if TEXT_ALONE.skips() {
        return;
    }
    let space = Space::new();
    let (dir, key, real) = (space.key("dir"), space.key("dir/a"), space.key("dir/real"));
    let after_index = space.client.keys().set(&real, "a\u{fffd}b").wait().expect("set").index();
    let put = |path: &str| space.oracle.request("PUT", &format!("/v2/keys{path}"), &[("ttl", "")]);
    let assert_refused = |read: &str, named: &str| {
        let failure = space.client.keys().get(read).wait().expect_err("the bytes are unknown");
        assert_eq!(failure.kind(), ErrorKind::Unsupported);
        assert!(failure.to_string().contains(named) && !failure.to_string().contains("real"), "{failure}");
    };

    put(&format!("{key}?value=a%FEb"));
    assert_refused(&key, &format!("the value of '{key}'"));
    assert_refused(&dir, &format!("the value of '{key}'"));
    assert_eq!(space.client.keys().get(&real).wait().expect("a real U+FFFD").value_text(), "a\u{fffd}b");
    assert_eq!(
        text(space.client.keys().set(&key, "text").wait().expect("set").prev_node().expect("what was there").value()),
        r"a\xffb"
    );
    assert_eq!(space.client.keys().get(&key).wait().expect("got").value_text(), "text");
    put(&format!("{key}?value=%FE"));
    assert_eq!(
        text(space.client.keys().delete(&key).wait().expect("deleted").prev_node().expect("what was there").value()),
        r"\xff"
    );

    put(&format!("{key}%FE?value=1"));
    assert_refused(&dir, &format!(r"the name '{key}\xff'"));

    let options = WatchOptions::new().recursive(true).after_index(after_index);
    let mut watcher = space.client.keys().watch_with(&dir, &options).expect("made");
    let events = [(); 5].map(|()| watcher.next().timeout(ms(10_000)).wait().expect("an event"));
    let nodes = events.each_ref().map(|event| event.node().expect("a node"));
    assert_eq!(nodes.map(|node| text(node.value())), [r"a\xffb", "text", r"\xff", "", "1"]);
    assert_eq!(text(nodes[4].key()), format!(r"{key}\xff"));
}

#[test]
fn a_value_of_a_megabyte_comes_back_as_it_was() {
    let space = Space::new();
    let value: String = (0..100_000).map(|number| format!("{number:x} é+\u{1f980}")).collect();
    let value = &value[..value.char_indices().map(|(at, _)| at).take_while(|at| *at <= 1 << 20).last().expect("long")];
    let set = space.client.keys().set(&space.key("a"), value).wait().expect("set");
    assert!(set.value_text() == value, "the answer has the value");
    assert!(space.oracle.value(&space.key("a")).as_deref() == Some(value), "the server has the value");
    assert!(
        space.client.keys().get(&space.key("a")).wait().expect("got").value_text() == value,
        "a get gives the value"
    );
}

/// A form with `value=` in front may have 10 MiB.
const LARGEST_VALUE: usize = (10 << 20) - "value=".len();

#[test]
fn a_value_of_ten_mebibytes_is_taken_and_one_byte_more_is_refused() {
    if LARGE_VALUES.skips() {
        return;
    }
    let space = Space::new();
    let (largest, larger) = ("v".repeat(LARGEST_VALUE), "v".repeat(LARGEST_VALUE + 1));
    let quiet = SetOptions::new().no_value_on_success(true);
    space.client.keys().set_with(&space.key("a"), &largest, &quiet).wait().expect("the largest");
    let failure = refusal(space.client.keys().set_with(&space.key("a"), &larger, &quiet).wait(), ApiCode::INVALID_FORM);
    assert_eq!((failure.http_status(), failure.api_cause()), (Some(400), Some("http: POST too large")));
    assert!(failure.to_string().contains("10 MiB"), "{failure}");
    let got = space.client.keys().get(&space.key("a")).wait().expect("got");
    assert!(got.value_text() == largest, "the old value is still there");
    refusal(space.client.keys().create(&space.key("b"), &larger).wait(), ApiCode::INVALID_FORM);
    space.assert_absent(&space.key("b"));
    space.client.keys().delete(&space.key("a")).wait().expect("deleted");
}

#[test]
fn a_thousand_children_come_in_one_answer() {
    let space = Space::new();
    let count = 1000;
    for number in 0..count {
        space.client.keys().set(&space.key(&format!("{number:04}")), "x".repeat(number)).wait().expect("set");
    }
    let sorted = GetOptions::new().sort(true);
    let response = space.client.keys().get_with(space.dir(), &sorted).wait().expect("the directory");
    let node = response.node().expect("a node");
    assert_eq!(node.children().len(), count);
    for (number, child) in node.children().enumerate() {
        assert_eq!((text(child.key()), child.value().len()), (space.key(&format!("{number:04}")), number));
    }
}
