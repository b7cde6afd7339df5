//! The watches of `etcdserver/api/v2store/*_test.go` on a real etcd, and its history of events.
//!
//! To show that a write causes no event, a test writes a sentinel after it and expects that event next.

use etcd_client::keys::{DeleteOptions, PrevExist, Response, SetOptions, Watcher};
use etcd_client::{ApiCode, ErrorKind};
use etcd_test_clients::{ValueText, ms, text};

use crate::space::{Space, by_protocol, new_key, node, prev_node, skips_over_v3};
use crate::watching::next;

impl Space {
    fn put(&self, name: &str, value: &str, options: SetOptions) -> u64 {
        self.client.keys().set_with(&self.key(name), value, &options).wait().expect("written").index()
    }

    fn make(&self, name: &str, value: &str) -> u64 {
        self.client.keys().create(&self.key(name), value).wait().expect("created").index()
    }

    fn change(&self, name: &str, value: &str) -> u64 {
        self.client.keys().update(&self.key(name), value).wait().expect("updated").index()
    }

    fn remove(&self, name: &str) -> u64 {
        self.client.keys().delete(&self.key(name)).wait().expect("deleted").index()
    }
}

/// Action, key and index of an event; the index of a response out of the history is the store's.
fn told(event: &Response) -> (&str, String, u64) {
    (event.action_name(), text(node(event).key()), node(event).modified_index())
}

/// What a watch from now on sees of one change.
fn sees(
    action: &str,
    watched: &str,
    recursive: bool,
    changed: &str,
    before: Option<&str>,
    write: impl FnOnce(&Space) -> u64,
) {
    let space = Space::alone();
    let started = before.map_or_else(|| space.index(), |value| space.make(changed, value));
    let (event, written) = space.first_event(watched, recursive, || write(&space));
    assert_eq!(written, started + 1);
    assert_eq!(told(&event), (action, space.key(changed), written));
}

#[test]
fn store_watch_create() {
    sees(new_key("create"), "foo", false, "foo", None, |space| space.make("foo", "bar"));
}

#[test]
fn store_watch_recursive_create() {
    sees(new_key("create"), "foo", true, "foo/bar", None, |space| space.make("foo/bar", "baz"));
}

#[test]
fn store_watch_update() {
    sees(by_protocol("update", "set"), "foo", false, "foo", Some("bar"), |space| space.change("foo", "baz"));
}

#[test]
fn store_watch_recursive_update() {
    sees(by_protocol("update", "set"), "foo", true, "foo/bar", Some("baz"), |space| space.change("foo/bar", "baz"));
}

#[test]
fn store_watch_delete() {
    sees("delete", "foo", false, "foo", Some("bar"), |space| space.remove("foo"));
}

#[test]
fn store_watch_recursive_delete() {
    sees("delete", "foo", true, "foo/bar", Some("baz"), |space| space.remove("foo/bar"));
}

#[test]
fn store_watch_compare_and_swap() {
    let swap = SetOptions::new().prev_value("bar");
    sees(by_protocol("compareAndSwap", "set"), "foo", false, "foo", Some("bar"), |space| space.put("foo", "baz", swap));
}

#[test]
fn store_watch_recursive_compare_and_swap() {
    let swap = SetOptions::new().prev_value("baz");
    sees(by_protocol("compareAndSwap", "set"), "foo", true, "foo/bar", Some("baz"), |space| {
        space.put("foo/bar", "bat", swap)
    });
}

#[test]
fn store_watch_stream() {
    let space = Space::alone();
    let mut watcher = space.watch_after(space.index(), "foo", false);
    let created = space.make("foo", "bar");
    let event = next(&mut watcher);
    assert_eq!((told(&event), event.value_text()), ((new_key("create"), space.key("foo"), created), "bar"));
    let updated = space.change("foo", "baz");
    let event = next(&mut watcher);
    assert_eq!((told(&event), event.value_text()), ((by_protocol("update", "set"), space.key("foo"), updated), "baz"));
    assert_eq!(watcher.next().timeout(ms(100)).wait().expect_err("nothing more").kind(), ErrorKind::DeadlineExceeded);
}

#[test]
fn store_watch_create_with_hidden_key() {
    sees(new_key("create"), "_foo", false, "_foo", None, |space| space.make("_foo", "bar"));
}

#[test]
fn store_watch_update_with_hidden_key() {
    sees(by_protocol("update", "set"), "_foo", false, "_foo", Some("bar"), |space| space.change("_foo", "baz"));
}

#[test]
fn store_watch_delete_with_hidden_key() {
    sees("delete", "_foo", false, "_foo", Some("bar"), |space| space.remove("_foo"));
}

#[test]
fn store_watch_recursive_create_deeper_than_hidden_key() {
    sees(new_key("create"), "_foo/bar", true, "_foo/bar/baz", None, |space| space.make("_foo/bar/baz", "baz"));
}

/// A recursive watch that does not see what is done to hidden keys, neither live nor in the history.
fn does_not_see(before: impl Fn(&Space) -> u64, write: impl Fn(&Space) -> u64) {
    let space = Space::alone();
    before(&space);
    let started = space.index();
    let (event, sentinel) = space.first_event("foo", true, || {
        write(&space);
        space.put("foo/sentinel", "", SetOptions::new())
    });
    assert_eq!(told(&event), (new_key("set"), space.key("foo/sentinel"), sentinel));
    // Differs from Go: etcd's history would have given them.
    let event = next(&mut space.watch_after(started, "foo", true));
    assert_eq!(told(&event), (new_key("set"), space.key("foo/sentinel"), sentinel));
}

#[test]
fn store_watch_recursive_create_with_hidden_key() {
    let write = |space: &Space| {
        space.make("foo/_bar", "baz");
        space.put("foo/_baz", "", SetOptions::new().dir(true));
        space.make("foo/_baz/quux", "quux")
    };
    does_not_see(Space::index, write);
}

#[test]
fn store_watch_recursive_update_with_hidden_key() {
    let before = |space: &Space| space.make("foo/_bar", "baz");
    does_not_see(before, |space| space.change("foo/_bar", "baz"));
}

#[test]
fn store_watch_recursive_delete_with_hidden_key() {
    let before = |space: &Space| space.make("foo/_bar", "baz");
    does_not_see(before, |space| space.remove("foo/_bar"));
}

#[test]
fn store_watch_slow_consumer() {
    // A stream that falls a hundred events behind is closed by the server; the reader sees every one all the same.
    let space = Space::alone();
    let (_, first) = space.first_event("foo", true, || space.put("foo", "0", SetOptions::new()));
    let mut watcher = space.watch_after(first, "foo", true);
    for value in 1..=300 {
        space.put("foo", &value.to_string(), SetOptions::new());
    }
    let seen: Vec<_> = (1..=300).map(|_| next(&mut watcher).value_text().to_owned()).collect();
    let written: Vec<_> = (1..=300).map(|value| value.to_string()).collect();
    assert_eq!(seen, written);
}

fn ttl(milliseconds: u64) -> SetOptions {
    SetOptions::new().ttl(ms(milliseconds))
}

/// Action and key of the next event, and the value that was there before.
fn next_told(watcher: &mut Watcher) -> (String, String, String) {
    let event = next(watcher);
    (event.action_name().to_owned(), text(node(&event).key()), text(prev_node(&event).value()))
}

fn expired(space: &Space, name: &str, before: &str) -> (String, String, String) {
    ("expire".into(), space.key(name), before.into())
}

#[test]
fn store_watch_expire() {
    let space = Space::shared();
    space.put("foo", "bar", ttl(1000));
    space.put("foofoo", "barbarbar", ttl(1000));
    let last = space.put("foodir", "", ttl(1000).dir(true));
    let mut watcher = space.watch_after(last, "", true);
    let mut events = [(); 3].map(|()| next(&mut watcher));
    // v3 revokes the leases that are due at once concurrently.
    if by_protocol(false, true) {
        events.sort_by_key(|event| node(event).created_index());
    }
    for (event, (name, before)) in events.iter().zip([("foo", "bar"), ("foofoo", "barbarbar"), ("foodir", "")]) {
        let told = (event.action_name().to_owned(), text(node(event).key()), text(prev_node(event).value()));
        assert_eq!(told, expired(&space, name, before));
        assert_eq!(node(event).is_dir(), name == "foodir");
    }
}

#[test]
fn store_watch_expire_refresh() {
    let space = Space::shared();
    space.put("foo", "bar", ttl(1000));
    let last = space.put("foofoo", "barbarbar", ttl(60_000));
    let mut watcher = space.watch_after(last, "", true);
    assert_eq!(next_told(&mut watcher), expired(&space, "foo", "bar"));
    // A refresh is no event.
    let refreshed = space.put("foofoo", "", ttl(1000).refresh(true).prev_exist(PrevExist::Exist));
    for mut watcher in [watcher, space.watch_after(refreshed - 1, "", true)] {
        assert_eq!(next_told(&mut watcher), expired(&space, "foofoo", "barbarbar"));
    }
}

#[test]
fn store_watch_expire_empty_refresh() {
    let space = Space::shared();
    let created = space.put("foo", "bar", ttl(60_000));
    space.put("foo", "", ttl(1000).refresh(true).prev_exist(PrevExist::Exist));
    // The refresh is skipped, and the value was kept by it.
    let mut watcher = space.watch_after(created, "", true);
    assert_eq!(next_told(&mut watcher), expired(&space, "foo", "bar"));
}

#[test]
fn store_watch_no_refresh() {
    let space = Space::shared();
    let created = space.put("foo", "bar", ttl(60_000));
    space.put("foo", "", ttl(60_000).prev_exist(PrevExist::Exist));
    let mut watcher = space.watch_after(created, "", true);
    assert_eq!(next_told(&mut watcher), (by_protocol("update", "set").into(), space.key("foo"), "bar".into()));
}

#[test]
fn store_watch_expire_with_hidden_key() {
    let space = Space::shared();
    space.put("_foo", "bar", ttl(1000));
    let last = space.put("foofoo", "barbarbar", ttl(2000));
    let mut watcher = space.watch_after(last, "", true);
    assert_eq!(next_told(&mut watcher), expired(&space, "foofoo", "barbarbar"));
    assert_eq!(space.oracle.value(&space.key("_foo")), None, "the hidden one had gone before");
}

#[test]
fn is_hidden() {
    let cases = [("", "_foo", true), ("_foo", "_foo", false), ("_foo", "_foo/foo", false), ("_foo", "_foo/_foo", true)];
    for (watched, changed, is_hidden) in cases {
        let space = Space::alone();
        let started = space.index();
        let mut watcher = space.watch_after(started, watched, true);
        space.put(changed, "", SetOptions::new());
        if is_hidden {
            space.put(&format!("{watched}/sentinel"), "", SetOptions::new());
        }
        let hidden_by = if is_hidden { started + 2 } else { started + 1 };
        assert_eq!(told(&next(&mut watcher)).2, hidden_by, "{changed} for a watch of '{watched}'");
        space.oracle.delete(space.dir());
    }
    // A watch below is told of the end of what is above it, hidden or not.
    let space = Space::alone();
    let created = space.make("_foo/foo", "");
    let mut watcher = space.watch_after(created, "_foo/foo", true);
    let all = DeleteOptions::new().recursive(true);
    space.client.keys().delete_with(&space.key("_foo"), &all).wait().expect("deleted");
    assert_eq!(told(&next(&mut watcher)), ("delete", space.key(by_protocol("_foo", "_foo/foo")), created + 1));
}

#[test]
fn watcher() {
    let space = Space::alone();
    let started = space.index();
    let [mut recursive, mut exact, mut prefix] =
        [("foo", true), ("foo", false), ("fo", true)].map(|(name, deep)| space.watch_after(started, name, deep));
    let below = space.put("foo/bar", "", SetOptions::new());
    // The event that was sent is the one that comes.
    assert_eq!(told(&next(&mut recursive)), (new_key("set"), space.key("foo/bar"), below));
    space.oracle.delete(&space.key("foo"));
    let itself = space.put("foo", "", SetOptions::new());
    // What was below is nothing to a watch that is not recursive; the end of the directory is.
    assert_eq!((next(&mut exact).action_name(), told(&next(&mut exact)).2), ("delete", itself));
    // "foo" begins with "fo", and is another key.
    let other = space.put("fo/bar", "", SetOptions::new());
    assert_eq!(told(&next(&mut prefix)), (new_key("set"), space.key("fo/bar"), other));
}

/// So many events are in the history of the whole store.
const HISTORY: u64 = 1000;

/// Writes until the history holds nothing but what is written here, and so many events more.
fn overwrite_history(space: &Space, more: u64) -> u64 {
    let first = space.put("foo", "", SetOptions::new());
    for value in 1..HISTORY + more {
        space.put("foo", &value.to_string(), SetOptions::new());
    }
    first
}

fn cleared(space: &Space, after_index: u64) {
    let error = space.watch_after(after_index, "foo", false).next().timeout(ms(20_000)).wait().expect_err("forgotten");
    let told = (error.kind(), error.http_status(), error.api_code(), error.api_index());
    assert_eq!(told, (ErrorKind::Api, Some(400), Some(ApiCode::EVENT_INDEX_CLEARED), Some(space.index())));
}

#[test]
fn event_queue() {
    if skips_over_v3("the history ends at a compaction, not after 1000 events") {
        return;
    }
    // The oldest events make room for the newest ones.
    let space = Space::alone();
    let first = overwrite_history(&space, 100);
    cleared(&space, first - 1);
    cleared(&space, first + 98);
    let mut watcher = space.watch_after(first + 99, "foo", false);
    for index in first + 100..first + 110 {
        assert_eq!(told(&next(&mut watcher)), ("set", space.key("foo"), index));
    }
}

#[test]
fn event_index_history_cleared() {
    if skips_over_v3("the history ends at a compaction, not after 1000 events") {
        return;
    }
    let space = Space::alone();
    let first = overwrite_history(&space, 1);
    cleared(&space, first - 1);
    let oldest = next(&mut space.watch_after(first, "foo", false));
    assert_eq!(told(&oldest).2, first + 1, "the next one is still there");
}

#[test]
fn full_event_queue() {
    // However often the history has gone round, the last event is in it.
    let space = Space::alone();
    let last = overwrite_history(&space, 0) + HISTORY - 1;
    for number in 1..=20 {
        space.put("foo", "", SetOptions::new());
        let event = next(&mut space.watch_after(last + number - 1, "foo", true));
        assert_eq!(told(&event).2, last + number);
    }
}

#[test]
fn scan_history() {
    let space = Space::alone();
    let started = space.index();
    for name in ["foo", "foo/bar", "foo/foo"] {
        space.put(name, "", SetOptions::new().dir(true));
    }
    space.make("foo/bar/bar", "");
    space.make("foo/foo/foo", "");
    let all = DeleteOptions::new().recursive(true);
    space.client.keys().delete_with(&space.key("foo"), &all).wait().expect("deleted");
    for (name, recursive, from, found) in [
        ("foo", false, 1, 1),
        ("foo/bar", false, 1, 2),
        ("foo/bar", true, 3, 4),
        // The end of a directory is the end of what was in it.
        ("foo/foo/foo", false, 6, 6),
    ] {
        let event = next(&mut space.watch_after(started + from - 1, name, recursive));
        assert_eq!(told(&event).2, started + found, "{name} from {from}");
    }
    // No event follows the last one.
    let mut watcher = space.watch_after(started + 6, "foo/bar", true);
    assert_eq!(watcher.next().timeout(ms(200)).wait().expect_err("nothing").kind(), ErrorKind::DeadlineExceeded);
    let made = space.make("foo/bar/new", "");
    assert_eq!(told(&next(&mut watcher)).2, made);
}
