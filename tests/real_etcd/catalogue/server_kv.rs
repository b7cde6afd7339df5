//! `integration/v2_http_kv_test.go`: what the keys API of a real etcd does, seen through this client.
//!
//! Where Go's test sends a parameter that no option can hold, the endpoint's own query carries it.

use etcd_client::keys::{DeleteOptions, GetOptions, PrevExist, SetOptions};
use etcd_client::{ApiCode, Error, ErrorKind};
use etcd_test_clients::{ValueText, ms, text};

use crate::space::{Space, by_protocol, node, prev_node, refusal};
use crate::watching::next;
use crate::whole::{WholeNode, whole};

/// What etcd said: HTTP status, message, and cause.
fn said(error: &Error) -> (u16, &str, &str) {
    let (message, cause) = (error.api_message(), error.api_cause());
    (error.http_status().expect("an HTTP status"), message.unwrap_or_default(), cause.unwrap_or_default())
}

#[test]
fn v2_set() {
    let space = Space::alone();
    let index = space.index();
    let file = space.client.keys().set(&space.key("foo/bar"), "bar").wait().expect("a file");
    let expected = WholeNode {
        key: space.key("foo/bar"),
        value: "bar".into(),
        created_index: index + 1,
        modified_index: index + 1,
        ..WholeNode::default()
    };
    assert_eq!((file.action_name(), whole(file.node()), whole(file.prev_node())), ("set", Some(expected), None));
    let dir = SetOptions::new().dir(true);
    let made = space.client.keys().set_with(&space.key("foodir"), "", &dir).wait().expect("a directory");
    let expected = WholeNode {
        key: space.key("foodir"),
        is_dir: true,
        created_index: index + 2,
        modified_index: index + 2,
        ..WholeNode::default()
    };
    assert_eq!((made.action_name(), whole(made.node())), ("set", Some(expected)));
    let empty = space.client.keys().set(&space.key("fooempty"), "").wait().expect("an empty value");
    assert_eq!((empty.value_text(), node(&empty).modified_index()), ("", index + 3));
    assert_eq!(space.oracle.value(&space.key("fooempty")).as_deref(), Some(""));
    let quiet = SetOptions::new().no_value_on_success(true);
    let unseen = space.client.keys().set_with(&space.key("foo/novalue"), "bar", &quiet).wait().expect("no value");
    assert_eq!((unseen.action_name(), whole(unseen.node()), whole(unseen.prev_node())), ("set", None, None));
    assert_eq!(space.oracle.value(&space.key("foo/novalue")).as_deref(), Some("bar"));
}

#[test]
fn v2_create_update() {
    let space = Space::shared();
    let set = |name: &str, value: &str, options: SetOptions| {
        space.client.keys().set_with(&space.key(name), value, &options).wait()
    };
    let ttl = SetOptions::new().ttl(ms(20_000));
    let create = || SetOptions::new().prev_exist(PrevExist::NoExist);
    let update = || SetOptions::new().prev_exist(PrevExist::Exist);
    // 1. A key with a TTL.
    let made = set("ttl/foo", "XXX", ttl).expect("set");
    assert_eq!((made.value_text(), node(&made).ttl_seconds()), ("XXX", Some(20)));
    // 2. With a bad one.
    let error =
        refusal(space.client_with("ttl=bad_ttl").keys().set(&space.key("ttl/foo"), "XXX").wait(), ApiCode::TTL_NAN);
    assert_eq!((error.http_status(), said(&error).1), (Some(400), "The given TTL in POST form is not a number"));
    // 3. Create, and 4. create again.
    assert_eq!(set("create/foo", "XXX", create()).expect("created").value_text(), "XXX");
    let error = refusal(set("create/foo", "XXX", create()), ApiCode::NODE_EXIST);
    assert_eq!(said(&error), (412, "Key already exists", space.key("create/foo").as_str()));
    // 5. Update with a TTL, and 6. with none.
    let updated = set("create/foo", "YYY", update().ttl(ms(20_000))).expect("updated");
    assert_eq!(
        (updated.action_name(), updated.value_text(), node(&updated).ttl_seconds()),
        ("update", "YYY", Some(20))
    );
    let updated = set("create/foo", "ZZZ", update()).expect("updated");
    let told = (updated.action_name(), updated.value_text(), node(&updated).ttl_seconds(), node(&updated).expiration());
    assert_eq!(told, ("update", "ZZZ", None, None));
    // 7. Update of a key that is not there.
    let error = refusal(set("nonexist", "XXX", update()), ApiCode::KEY_NOT_FOUND);
    assert_eq!((error.http_status(), said(&error).1), (Some(404), "Key not found"));
    // 8. to 10. Create and update without the value in the answer.
    let quiet = |options: SetOptions| options.no_value_on_success(true);
    for (options, action) in [(create(), "create"), (update(), "update")] {
        let unseen = set("create/novalue", "XXX", quiet(options)).expect("done");
        assert_eq!((unseen.action_name(), whole(unseen.node()), whole(unseen.prev_node())), (action, None, None));
    }
    let error = refusal(set("create/foo", "XXX", quiet(create())), ApiCode::NODE_EXIST);
    assert_eq!(said(&error), (412, "Key already exists", space.key("create/foo").as_str()));
}

#[test]
fn v2_cas() {
    let space = Space::alone();
    let key = space.key("cas/foo");
    let swap = |value: &str, options: SetOptions| space.client.keys().set_with(&key, value, &options).wait();
    let failed = |options: SetOptions, cause: &str| {
        let error = refusal(swap("XXX", options), ApiCode::COMPARE_FAILED);
        assert_eq!(said(&error), (412, "Compare failed", cause));
        error
    };
    let first = node(&swap("XXX", SetOptions::new()).expect("set")).modified_index();
    // By index: it matches, it does not, it is none.
    let swapped = swap("YYY", SetOptions::new().prev_index(first)).expect("swapped");
    let told = (swapped.action_name(), swapped.value_text(), node(&swapped).modified_index());
    assert_eq!(told, ("compareAndSwap", "YYY", first + 1));
    let cause = format!("[{} != {}]", first + 100, first + 1);
    assert_eq!(failed(SetOptions::new().prev_index(first + 100), &cause).api_index(), Some(first + 1));
    let error = refusal(space.client_with("prevIndex=bad_index").keys().set(&key, "YYY").wait(), ApiCode::INDEX_NAN);
    assert_eq!((error.http_status(), said(&error).1), (Some(400), "The given index in POST form is not a number"));
    // By value: it matches, it does not, it is empty.
    let swapped = swap("ZZZ", SetOptions::new().prev_value("YYY")).expect("swapped");
    assert_eq!((swapped.action_name(), swapped.value_text()), ("compareAndSwap", "ZZZ"));
    failed(SetOptions::new().prev_value("bad_value"), "[bad_value != ZZZ]");
    let error = refusal(space.client_with("prevValue=").keys().set(&key, "XXX").wait(), ApiCode::PREV_VALUE_REQUIRED);
    assert_eq!(error.http_status(), Some(400));
    // By both: neither matches, the value does, the index does.
    let (right, wrong) = (first + 2, first + 100);
    let index_differs = format!("[{wrong} != {right}]");
    let both = |prev_value, prev_index| SetOptions::new().prev_value(prev_value).prev_index(prev_index);
    failed(both("bad_value", wrong), &format!("[bad_value != ZZZ] {index_differs}"));
    failed(both("ZZZ", wrong), &index_differs);
    failed(both("bad_value", right), "[bad_value != ZZZ]");
    // Without the value in the answer.
    let quiet = |prev_index| SetOptions::new().prev_index(prev_index).no_value_on_success(true);
    let unseen = swap("YYY", quiet(right)).expect("swapped");
    assert_eq!((unseen.action_name(), whole(unseen.node()), whole(unseen.prev_node())), ("compareAndSwap", None, None));
    assert_eq!(failed(quiet(wrong), &format!("[{wrong} != {}]", right + 1)).api_index(), Some(right + 1));
    assert_eq!(space.oracle.value(&key).as_deref(), Some("YYY"));
}

#[test]
fn v2_delete() {
    let space = Space::shared();
    space.oracle.set(&space.key("foo"), "XXX");
    for dir in ["emptydir", "foodir/bar"] {
        let options = SetOptions::new().dir(true);
        space.client.keys().set_with(&space.key(dir), "", &options).wait().expect("a directory");
    }
    let delete =
        |name: &str, options: DeleteOptions| space.client.keys().delete_with(&space.key(name), &options).wait();
    let none = DeleteOptions::new;
    let dir = || none().dir(true);
    // 1. A file.
    let deleted = delete("foo", none()).expect("deleted");
    assert_eq!((deleted.action_name(), text(node(&deleted).key())), ("delete", space.key("foo")));
    assert_eq!((text(prev_node(&deleted).key()), text(prev_node(&deleted).value())), (space.key("foo"), "XXX".into()));
    // 2. An empty directory, without and 3. with the word for it.
    let error = refusal(delete("emptydir", none()), ApiCode::NOT_FILE);
    assert_eq!(said(&error), (403, "Not a file", space.key("emptydir").as_str()));
    delete("emptydir", dir()).expect("deleted");
    // 4. One that is not empty, and 5. everything below it.
    let error = refusal(delete("foodir", dir()), ApiCode::DIR_NOT_EMPTY);
    assert_eq!(said(&error), (403, "Directory not empty", space.key("foodir").as_str()));
    let deleted = delete("foodir", DeleteOptions::new().recursive(true)).expect("deleted");
    assert_eq!(deleted.action_name(), "delete");
    for node in [node(&deleted), prev_node(&deleted)] {
        assert_eq!((text(node.key()), node.is_dir()), (space.key("foodir"), true));
    }
}

#[test]
fn v2_cad() {
    let space = Space::alone();
    let first = node(&space.client.keys().set(&space.key("foo"), "XXX").wait().expect("set")).modified_index();
    space.client.keys().set(&space.key("foovalue"), "XXX").wait().expect("set");
    let delete =
        |name: &str, options: DeleteOptions| space.client.keys().delete_with(&space.key(name), &options).wait();
    let by_index = |prev_index| DeleteOptions::new().prev_index(prev_index);
    let by_value = |prev_value| DeleteOptions::new().prev_value(prev_value);
    // By index: it does not match, it is none, it matches.
    let error = refusal(delete("foo", by_index(first + 100)), ApiCode::COMPARE_FAILED);
    assert_eq!(said(&error), (412, "Compare failed", format!("[{} != {first}]", first + 100).as_str()));
    let error =
        refusal(space.client_with("prevIndex=bad_index").keys().delete(&space.key("foo")).wait(), ApiCode::INDEX_NAN);
    assert_eq!((error.http_status(), said(&error).1), (Some(400), "The given index in POST form is not a number"));
    let deleted = delete("foo", by_index(first)).expect("deleted");
    let told = (deleted.action_name(), text(node(&deleted).key()), node(&deleted).modified_index());
    assert_eq!(told, ("compareAndDelete", space.key("foo"), first + 2));
    // By value: it does not match, it is empty, it matches.
    let error = refusal(delete("foovalue", by_value("YYY")), ApiCode::COMPARE_FAILED);
    assert_eq!(said(&error), (412, "Compare failed", "[YYY != XXX]"));
    let empty = space.client_with("prevValue=").keys().delete(&space.key("foovalue")).wait();
    assert_eq!(said(&refusal(empty, ApiCode::PREV_VALUE_REQUIRED)).2, r#""prevValue" cannot be empty"#);
    let deleted = delete("foovalue", by_value("XXX")).expect("deleted");
    let told = (deleted.action_name(), text(node(&deleted).key()), node(&deleted).modified_index());
    assert_eq!(told, ("compareAndDelete", space.key("foovalue"), first + 3));
}

#[test]
fn v2_unique() {
    let space = Space::alone();
    let index = space.index();
    for (number, dir) in [(1, "foo"), (2, "foo"), (3, "bar")] {
        let created = space.client.keys().create_in_order(&space.key(dir), "XXX").wait().expect("created");
        let key = space.key(&format!("{dir}/{:020}", index + number));
        assert_eq!((created.action_name(), created.value_text()), ("create", "XXX"));
        assert_eq!(text(node(&created).key()), key, "the index is the name, in twenty digits");
    }
}

/// A file in two directories, gotten by itself, by its directory, and with all below.
fn got_in_three_ways(quorum: bool) {
    let space = Space::shared();
    let made = space.client.keys().set(&space.key("foo/bar/zar"), "XXX").wait().expect("set");
    let index = node(&made).modified_index();
    let get = |name: &str, recursive| {
        let options = GetOptions::new().recursive(recursive).quorum(quorum);
        let response = space.client.keys().get_with(&space.key(name), &options).wait().expect("got");
        assert_eq!((response.action_name(), whole(response.prev_node())), ("get", None));
        WholeNode::from(node(&response))
    };
    let indexed = |node: WholeNode| WholeNode { created_index: index, modified_index: index, ..node };
    let zar = indexed(WholeNode { key: space.key("foo/bar/zar"), value: "XXX".into(), ..WholeNode::default() });
    let bar = indexed(WholeNode { key: space.key("foo/bar"), is_dir: true, ..WholeNode::default() });
    let top = indexed(WholeNode { key: space.key("foo"), is_dir: true, ..WholeNode::default() });
    assert_eq!(get("foo/bar/zar", false), zar);
    assert_eq!(get("foo", false), WholeNode { children: vec![bar.clone()], ..top.clone() });
    assert_eq!(get("foo", true), WholeNode { children: vec![WholeNode { children: vec![zar], ..bar }], ..top });
}

#[test]
fn v2_get() {
    got_in_three_ways(false);
}

#[test]
fn v2_quorum_get() {
    got_in_three_ways(true);
}

#[test]
fn v2_watch() {
    let space = Space::alone();
    let (event, set) =
        space.first_event("foo/bar", false, || space.client.keys().set(&space.key("foo/bar"), "XXX").wait());
    assert_eq!((event.action_name(), whole(event.node())), ("set", whole(set.expect("set").node())));
}

#[test]
fn v2_watch_with_index() {
    // Two sets; the watch waits for the second one.
    let space = Space::alone();
    let index = space.index();
    let mut watcher = space.watch_after(index + 1, "foo/bar", false);
    assert_eq!(watcher.next().timeout(ms(50)).wait().expect_err("nothing yet").kind(), ErrorKind::DeadlineExceeded);
    space.client.keys().set(&space.key("foo/bar"), "XXX").wait().expect("set");
    assert_eq!(watcher.next().timeout(ms(50)).wait().expect_err("too early").kind(), ErrorKind::DeadlineExceeded);
    space.client.keys().set(&space.key("foo/bar"), "XXX").wait().expect("set");
    let event = next(&mut watcher);
    let told = (event.action_name(), event.value_text(), node(&event).modified_index());
    assert_eq!(told, ("set", "XXX", index + 2));
}

#[test]
fn v2_watch_key_in_dir() {
    // A key without a TTL goes with its directory, and a watch of it is told so.
    let space = Space::shared();
    let dir = SetOptions::new().dir(true).ttl(ms(1000));
    space.client.keys().set_with(&space.key("keyindir"), "", &dir).wait().expect("a directory");
    let set = space.client.keys().set(&space.key("keyindir/bar"), "XXX").wait().expect("set");
    let event = next(&mut space.watch_after(set.index(), "keyindir/bar", false));
    let expired = space.key(by_protocol("keyindir", "keyindir/bar"));
    assert_eq!((event.action_name(), text(node(&event).key())), ("expire", expired));
}
