//! TTL, expiration and refresh.

use std::time::SystemTime;

use etcd_client::keys::{CreateInOrderOptions, PrevExist, SetOptions, WatchOptions};
use etcd_client::{ApiCode, ErrorKind};
use etcd_test_clients::{ValueText, ms, text};
use etcd_test_support::wait_until;

use crate::space::{PlainNode, Space, refusal};
use crate::without_v2::{created_by_a_set, is_same_end, unix_seconds};

fn ttl(milliseconds: u64) -> SetOptions {
    SetOptions::new().ttl(ms(milliseconds))
}

fn now() -> u64 {
    unix_seconds(SystemTime::now())
}

#[test]
fn a_ttl_is_told_in_seconds_and_as_the_time_of_the_end() {
    let space = Space::new();
    let before = now();
    let set = space.client.keys().set_with(&space.key("a"), "one", &ttl(60_000)).wait().expect("set");
    let node = set.node().expect("a node");
    assert_eq!(node.ttl_seconds(), Some(60));
    let seconds = unix_seconds(node.expiration().expect("an expiration"));
    assert!((before + 60..=now() + 61).contains(&seconds), "{seconds} is a minute from {before}");
    let stored = space.stored(&space.key("a"));
    assert!(stored.value == "one" && is_same_end(stored.expiration, node.expiration()), "{stored:?}");
    let response = space.client.keys().get(&space.key("a")).wait().expect("got");
    let got = response.node().expect("a node");
    assert!(is_same_end(got.expiration(), node.expiration()), "{got:?}");
}

#[test]
fn milliseconds_are_rounded_up_to_whole_seconds() {
    let space = Space::new();
    for (ms, seconds) in [(1, 1), (999, 1), (1000, 1), (1001, 2), (59_001, 60), (3_600_000, 3600)] {
        let response = space.client.keys().set_with(&space.key("a"), "", &ttl(ms)).wait().expect("set");
        let node = response.node().expect("a node");
        assert_eq!(node.ttl_seconds(), Some(seconds), "{ms} ms");
    }
}

#[test]
fn a_key_with_a_ttl_of_a_few_milliseconds_is_there_and_then_expires() {
    let space = Space::new();
    space.client.keys().set_with(&space.key("a"), "one", &ttl(5)).wait().expect("set");
    assert_eq!(space.client.keys().get(&space.key("a")).wait().expect("it is there").value_text(), "one");
    wait_until("the key expires", || space.oracle.value(&space.key("a")).is_none());
    refusal(space.client.keys().get(&space.key("a")).wait(), ApiCode::KEY_NOT_FOUND);
}

#[test]
fn a_ttl_of_a_hundred_years_is_one_of_a_hundred_years() {
    let space = Space::new();
    let years = 3_155_760_000;
    let response = space.client.keys().set_with(&space.key("a"), "", &ttl(years * 1000)).wait().expect("set");
    let node = response.node().expect("a node");
    assert_eq!(node.ttl_seconds(), Some(years.cast_signed()));
    assert!(is_same_end(space.stored(&space.key("a")).expiration, node.expiration()));
}

/// etcd counts in nanoseconds and overflows after the year 2262: the key then stays for ever or ends at once.
#[test]
fn a_ttl_beyond_what_etcd_can_count_is_refused_and_the_longest_one_is_kept() {
    let space = Space::new();
    let longest = 6_307_200_000_000;
    for ms in [longest + 1, 18_446_744_075_000, u64::MAX] {
        let failure = space.client.keys().set_with(&space.key("a"), "one", &ttl(ms)).wait().expect_err("too long");
        assert_eq!(failure.kind(), ErrorKind::InvalidArgument, "{ms}");
    }
    let response = space.client.keys().set_with(&space.key("a"), "one", &ttl(longest)).wait().expect("set");
    let node = response.node().expect("a node");
    let ends = unix_seconds(node.expiration().expect("an end"));
    assert!(ends > now() + 6_000_000_000, "it ends at {ends}, and now is {}", now());
}

#[test]
fn a_set_without_a_ttl_removes_it_and_one_with_a_ttl_replaces_it() {
    let space = Space::new();
    space.client.keys().set_with(&space.key("a"), "", &ttl(60_000)).wait().expect("set");
    let response = space.client.keys().set_with(&space.key("a"), "", &ttl(90_000)).wait().expect("set");
    let replaced = response.node().expect("a node");
    assert_eq!(replaced.ttl_seconds(), Some(90));
    let response = space.client.keys().set(&space.key("a"), "").wait().expect("set");
    let removed = response.node().expect("a node");
    assert_eq!((removed.ttl_seconds(), removed.expiration()), (None, None));
    assert_eq!(space.stored(&space.key("a")).expiration, None);
}

#[test]
fn an_expiring_directory_takes_everything_below_with_it() {
    let space = Space::new();
    let dir = ttl(1000).dir(true);
    space.client.keys().set_with(&space.key("d"), "", &dir).wait().expect("set");
    space.client.keys().set(&space.key("d/sub/a"), "one").wait().expect("below");
    assert_eq!(space.oracle.value(&space.key("d/sub/a")).as_deref(), Some("one"));
    wait_until("the directory expires", || space.answer(&space.key("d")).status == 404);
    refusal(space.client.keys().get(&space.key("d/sub/a")).wait(), ApiCode::KEY_NOT_FOUND);
}

#[test]
fn an_in_order_key_can_expire() {
    let space = Space::new();
    let expiring = CreateInOrderOptions::new().ttl(ms(1500));
    let response = space.client.keys().create_in_order_with(space.dir(), "one", &expiring).wait().expect("created");
    let created = response.node().expect("a node");
    assert_eq!((created.ttl_seconds(), text(created.value()).as_str()), (Some(2), "one"));
    let response = space.client.keys().create_in_order(space.dir(), "two").wait().expect("created");
    let lasting = response.node().expect("a node");
    wait_until("the key expires", || space.answer(&text(created.key())).status == 404);
    assert_eq!(space.stored(space.dir()).children, [PlainNode::from(lasting)]);
}

#[test]
fn a_refresh_renews_the_ttl_and_keeps_the_value() {
    let space = Space::new();
    let response = space.client.keys().set_with(&space.key("a"), "one", &ttl(60_000)).wait().expect("set");
    let before = response.node().expect("a node");
    let refresh = ttl(90_000).refresh(true).prev_exist(PrevExist::Exist);
    let refreshed = space.client.keys().set_with(&space.key("a"), "", &refresh).wait().expect("refreshed");
    let node = refreshed.node().expect("a node");
    assert_eq!(
        (text(node.value()).as_str(), node.ttl_seconds(), node.created_index()),
        ("one", Some(90), before.created_index())
    );
    assert!(node.modified_index() > before.modified_index());
    let stored = space.stored(&space.key("a"));
    assert!(stored.value == "one" && is_same_end(stored.expiration, node.expiration()), "{stored:?}");
}

#[test]
fn a_refresh_by_a_plain_set_keeps_the_value_too() {
    let space = Space::new();
    let response = space.client.keys().set_with(&space.key("a"), "one", &ttl(60_000)).wait().expect("set");
    let before = response.node().expect("a node");
    let refresh = ttl(90_000).refresh(true);
    let response = space.client.keys().set_with(&space.key("a"), "", &refresh).wait().expect("refreshed");
    let node = response.node().expect("a node");
    assert_eq!((text(node.value()).as_str(), node.ttl_seconds()), ("one", Some(90)));
    assert_eq!(node.created_index(), created_by_a_set(before, node));
    assert_eq!(space.oracle.value(&space.key("a")).as_deref(), Some("one"));
}

#[test]
fn a_refresh_notifies_no_watcher() {
    let space = Space::new();
    let response = space.client.keys().set_with(&space.key("a"), "one", &ttl(60_000)).wait().expect("set");
    let set = response.node().expect("a node");
    for ms in [60_000, 90_000, 90_000] {
        let refresh = ttl(ms).refresh(true).prev_exist(PrevExist::Exist);
        space.client.keys().set_with(&space.key("a"), "", &refresh).wait().expect("refreshed");
    }
    space.client.keys().set(&space.key("a"), "two").wait().expect("set");
    let watch = WatchOptions::new().after_index(set.modified_index());
    let mut watcher = space.client.keys().watch_with(&space.key("a"), &watch).expect("a watcher");
    let event = watcher.next().timeout(ms(10_000)).wait().expect("an event");
    assert_eq!((event.action_name(), event.value_text()), ("set", "two"));
}

#[test]
fn a_refresh_needs_a_key_a_ttl_and_no_value() {
    let space = Space::new();
    space.oracle.set(&space.key("a"), "one");
    let refresh = ttl(1000).refresh(true);
    let without_ttl = SetOptions::new().refresh(true);
    refusal(space.client.keys().set_with(&space.key("a"), "two", &refresh).wait(), ApiCode::REFRESH_VALUE);
    refusal(space.client.keys().set_with(&space.key("a"), "", &without_ttl).wait(), ApiCode::REFRESH_TTL_REQUIRED);
    refusal(space.client.keys().set_with(&space.key("none"), "", &refresh).wait(), ApiCode::KEY_NOT_FOUND);
    let node = space.stored(&space.key("a"));
    assert_eq!((node.value.as_str(), node.expiration), ("one", None));
}
