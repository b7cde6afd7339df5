//! Compare-and-swap and compare-and-delete, by value and by index.

use etcd_client::keys::{Action, DeleteOptions, SetOptions};
use etcd_client::{ApiCode, ErrorKind, Outcome};
use etcd_test_clients::{ms, text};
use etcd_test_support::transport::skips_over_tls;

use crate::space::{PlainNode, Space, refusal};
use crate::without_v2::REQUEST_LINES;

fn file(space: &Space, value: &str) -> PlainNode {
    space.oracle.set(&space.key("a"), value);
    space.stored(&space.key("a"))
}

#[test]
fn a_swap_happens_when_the_value_the_index_or_both_match() {
    let space = Space::new();
    let cases: [fn(&PlainNode) -> SetOptions; 3] = [
        |node| SetOptions::new().prev_value(&node.value),
        |node| SetOptions::new().prev_index(node.modified_index),
        |node| SetOptions::new().prev_value(&node.value).prev_index(node.modified_index),
    ];
    let created = file(&space, "0");
    let mut before = created.clone();
    for (number, options) in cases.into_iter().enumerate() {
        let value = (number + 1).to_string();
        let swapped = space.client.keys().set_with(&space.key("a"), &value, &options(&before)).wait().expect("swapped");
        assert_eq!((swapped.action_name(), swapped.action()), ("compareAndSwap", Action::CompareAndSwap));
        assert_eq!(swapped.prev_node().map(PlainNode::from), Some(before));
        space.assert_stored(&swapped);
        before = swapped.node().expect("a node").into();
        assert_eq!((before.value.as_str(), before.created_index), (value.as_str(), created.created_index));
    }
}

#[test]
fn a_swap_that_does_not_match_says_what_it_wanted_and_what_there_is() {
    let space = Space::new();
    let node = file(&space, "one");
    let index = node.modified_index;
    let cases = [
        (SetOptions::new().prev_value("two"), "[two != one]".to_owned()),
        (SetOptions::new().prev_index(1), format!("[1 != {index}]")),
        (SetOptions::new().prev_value("one").prev_index(1), format!("[1 != {index}]")),
        (SetOptions::new().prev_value("two").prev_index(index), "[two != one]".to_owned()),
        (SetOptions::new().prev_value("two").prev_index(1), format!("[two != one] [1 != {index}]")),
    ];
    for (number, (options, cause)) in cases.into_iter().enumerate() {
        let failure =
            refusal(space.client.keys().set_with(&space.key("a"), "new", &options).wait(), ApiCode::COMPARE_FAILED);
        assert_eq!((failure.http_status(), failure.api_message()), (Some(412), Some("Compare failed")));
        assert_eq!(failure.api_cause(), Some(cause.as_str()), "case {number}");
        assert!(failure.to_string().contains(&cause), "{failure}");
        assert_eq!(space.stored(&space.key("a")), node, "nothing has changed");
    }
}

#[test]
fn a_swap_of_a_missing_key_or_a_directory_is_refused() {
    let space = Space::new();
    space.oracle.set(&space.key("d/x"), "");
    let by_value = SetOptions::new().prev_value("one");
    let by_index = SetOptions::new().prev_index(1);
    for options in [by_value, by_index] {
        refusal(space.client.keys().set_with(&space.key("none"), "", &options).wait(), ApiCode::KEY_NOT_FOUND);
        refusal(space.client.keys().set_with(&space.key("d"), "", &options).wait(), ApiCode::NOT_FILE);
    }
    space.assert_absent(&space.key("none"));
}

#[test]
fn a_swap_without_a_ttl_removes_it() {
    let space = Space::new();
    let ttl = SetOptions::new().ttl(ms(60_000));
    space.client.keys().set_with(&space.key("a"), "one", &ttl).wait().expect("set");
    let keeping = SetOptions::new().prev_value("one").ttl(ms(90_000));
    let response = space.client.keys().set_with(&space.key("a"), "two", &keeping).wait().expect("swapped");
    let swapped = response.node().expect("a node");
    assert_eq!(swapped.ttl_seconds(), Some(90));
    let removing = SetOptions::new().prev_value("two");
    let swapped = space.client.keys().set_with(&space.key("a"), "three", &removing).wait().expect("swapped");
    assert_eq!(swapped.node().expect("a node").expiration(), None);
    space.assert_stored(&swapped);
}

#[test]
fn a_value_of_100_kb_can_be_compared_with() {
    let space = Space::new();
    let long = "a+b &=%é".repeat(100_000 / 9);
    file(&space, &long);
    let wrong = format!("{long}!");
    let options = SetOptions::new().prev_value(&wrong);
    let failure =
        refusal(space.client.keys().set_with(&space.key("a"), "new", &options).wait(), ApiCode::COMPARE_FAILED);
    assert_eq!(failure.api_cause(), Some(format!("[{wrong} != {long}]").as_str()));
    let options = SetOptions::new().prev_value(&long);
    let swapped = space.client.keys().set_with(&space.key("a"), "new", &options).wait().expect("swapped");
    assert_eq!(text(swapped.prev_node().expect("what was there").value()), long);
    space.assert_stored(&swapped);
}

#[test]
fn a_deletion_happens_when_the_value_the_index_or_both_match() {
    let space = Space::new();
    let cases: [fn(&PlainNode) -> DeleteOptions; 3] = [
        |node| DeleteOptions::new().prev_value(&node.value),
        |node| DeleteOptions::new().prev_index(node.modified_index),
        |node| DeleteOptions::new().prev_value(&node.value).prev_index(node.modified_index),
    ];
    for options in cases {
        let before = file(&space, "a b&c=+%é");
        let deleted = space.client.keys().delete_with(&space.key("a"), &options(&before)).wait().expect("deleted");
        assert_eq!((deleted.action_name(), deleted.action()), ("compareAndDelete", Action::CompareAndDelete));
        let node = deleted.node().expect("a node");
        assert_eq!(
            (text(node.key()), text(node.value()).as_str(), node.created_index()),
            (space.key("a"), "", before.created_index)
        );
        assert!(node.modified_index() > before.modified_index);
        assert_eq!(deleted.prev_node().map(PlainNode::from), Some(before));
        space.assert_absent(&space.key("a"));
    }
}

#[test]
fn a_deletion_that_does_not_match_leaves_the_key() {
    let space = Space::new();
    let node = file(&space, "one");
    let index = node.modified_index;
    let cases = [
        (DeleteOptions::new().prev_value("two"), "[two != one]".to_owned()),
        (DeleteOptions::new().prev_index(1), format!("[1 != {index}]")),
        (DeleteOptions::new().prev_value("two").prev_index(1), format!("[two != one] [1 != {index}]")),
        (DeleteOptions::new().prev_value("two").recursive(true).dir(true), "[two != one]".to_owned()),
    ];
    for (number, (options, cause)) in cases.into_iter().enumerate() {
        let failure =
            refusal(space.client.keys().delete_with(&space.key("a"), &options).wait(), ApiCode::COMPARE_FAILED);
        assert_eq!(failure.api_cause(), Some(cause.as_str()), "case {number}");
        assert_eq!(space.stored(&space.key("a")), node, "nothing has changed");
    }
}

#[test]
fn a_deletion_with_a_comparison_is_for_files_that_are_there() {
    let space = Space::new();
    space.oracle.set(&space.key("d/x"), "");
    for flags in [DeleteOptions::new(), DeleteOptions::new().recursive(true).dir(true)] {
        let by_value = flags.clone().prev_value("one");
        let by_index = flags.prev_index(1);
        for options in [by_value, by_index] {
            refusal(space.client.keys().delete_with(&space.key("none"), &options).wait(), ApiCode::KEY_NOT_FOUND);
            refusal(space.client.keys().delete_with(&space.key("d"), &options).wait(), ApiCode::NOT_FILE);
        }
    }
    assert_eq!(space.oracle.value(&space.key("d/x")).as_deref(), Some(""));
}

/// `DELETE TARGET HTTP/1.1` and its line end fit into the 4096 bytes that a plain etcd looks at.
const LONGEST_TARGET: usize = 4096 - "DELETE  HTTP/1.1\r\n".len();

#[test]
fn a_deletion_compares_with_the_longest_value_that_etcd_takes() {
    let space = Space::new();
    let value = "x".repeat(LONGEST_TARGET - format!("/v2/keys{}?prevValue=", space.key("a")).len());
    file(&space, &value);
    let options = DeleteOptions::new().prev_value(&value);
    let deleted = space.client.keys().delete_with(&space.key("a"), &options).wait().expect("deleted");
    assert_eq!(deleted.action_name(), "compareAndDelete");
    space.assert_absent(&space.key("a"));
}

#[test]
fn a_deletion_with_a_longer_value_is_refused_and_the_key_is_still_there() {
    if REQUEST_LINES.skips() || skips_over_tls("the limit of 4096 bytes is one of plain connections") {
        return;
    }
    let space = Space::new();
    let fits = LONGEST_TARGET - format!("/v2/keys{}?prevValue=", space.key("a")).len();
    // Encoded, the last one is three times as long.
    for value in ["x".repeat(fits + 1), "x".repeat(100_000), "é".repeat(fits / 6 + 1)] {
        let node = file(&space, &value);
        let options = DeleteOptions::new().prev_value(&value);
        let failure = space.client.keys().delete_with(&space.key("a"), &options).wait().expect_err("too long");
        assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::InvalidArgument, Outcome::NotApplied));
        assert!(failure.to_string().starts_with("prev_value: too long"), "{failure}");
        assert_eq!(space.stored(&space.key("a")), node);
    }
}
