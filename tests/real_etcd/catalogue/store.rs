//! `etcdserver/api/v2store/store_test.go` and `store_ttl_test.go` without their watches: what the store does, index by
//! index, on a real etcd that only one test uses at a time.

use std::time::Duration;

use etcd_client::keys::{DeleteOptions, GetOptions, Node, PrevExist, Response, SetOptions};
use etcd_client::{ApiCode, Error, ErrorKind};
use etcd_test_clients::{KeysText, ValueText, client, ms, text};
use etcd_test_support::{ScriptedServer, wait_until};

use crate::scripted::{Answer, accepted};
use crate::space::{Server, Space, by_protocol, node, prev_node, refusal};
use crate::whole::{WholeNode, whole};

fn dir() -> SetOptions {
    SetOptions::new().dir(true)
}

fn new_dir() -> SetOptions {
    dir().prev_exist(PrevExist::NoExist)
}

impl Space {
    fn set_as(&self, name: &str, value: &str, options: SetOptions) -> Answer {
        self.client.keys().set_with(&self.key(name), value, &options).wait()
    }

    fn create(&self, name: &str, value: &str) -> u64 {
        node(&self.client.keys().create(&self.key(name), value).wait().expect("created")).modified_index()
    }

    fn create_dir(&self, name: &str) {
        self.set_as(name, "", new_dir()).expect("a new directory");
    }

    /// The key's value and the store's index.
    fn value_and_index(&self, name: &str) -> (String, u64) {
        let response = self.client.keys().get(&self.key(name)).wait().expect("got");
        (response.value_text().to_owned(), response.index())
    }
}

/// A file that is permanent, written for the first time at that index.
fn file(key: String, value: &str, index: u64) -> WholeNode {
    WholeNode { key, value: value.into(), created_index: index, modified_index: index, ..WholeNode::default() }
}

/// The answer's action, the store's index, and the node.
fn told(response: &Response) -> (&str, u64, WholeNode) {
    (response.action_name(), response.index(), node(response).into())
}

fn message(error: &Error) -> &str {
    error.api_message().unwrap_or_default()
}

#[test]
fn store_get_value() {
    let space = Space::alone();
    let index = space.create("foo", "bar");
    let got = space.client.keys().get(&space.key("foo")).wait().expect("got");
    assert_eq!(told(&got), ("get", index, file(space.key("foo"), "bar", index)));
}

#[test]
fn store_get_sorted() {
    let space = Space::alone();
    space.create_dir("foo");
    space.create("foo/x", "0");
    space.create("foo/z", "0");
    space.create_dir("foo/y");
    space.create("foo/y/a", "0");
    let last = space.create("foo/y/b", "0");
    let sorted = GetOptions::new().recursive(true).sort(true);
    let got = space.client.keys().get_with(&space.key("foo"), &sorted).wait().expect("got");
    assert_eq!(got.index(), last);
    let names = ["foo", "foo/x", "foo/y", "foo/y/a", "foo/y/b", "foo/z"].map(|name| space.key(name));
    assert_eq!(node(&got).keys_text(), names);
}

#[test]
fn set() {
    let space = Space::alone();
    let index = space.index();
    let mut before = None;
    for (number, value) in [(1, ""), (2, "bar"), (3, "baz")] {
        let set = space.client.keys().set(&space.key("foo"), value).wait().expect("set");
        let created_index = by_protocol(index + number, index + 1);
        let now = WholeNode { created_index, ..file(space.key("foo"), value, index + number) };
        assert_eq!((told(&set), whole(set.prev_node())), (("set", index + number, now.clone()), before));
        before = Some(now);
    }
    let deep = space.client.keys().set(&space.key("a/b/c/d"), "efg").wait().expect("set");
    assert_eq!(told(&deep), ("set", index + 4, file(space.key("a/b/c/d"), "efg", index + 4)));
    let dir = space.set_as("dir", "", dir()).expect("a directory");
    let made = WholeNode { is_dir: true, ..file(space.key("dir"), "", index + 5) };
    assert_eq!(told(&dir), ("set", index + 5, made));
}

#[test]
fn store_create_value() {
    let space = Space::alone();
    let index = space.index();
    for (number, name, value) in [(1, "foo", "bar"), (2, "empty", "")] {
        let created = space.client.keys().create(&space.key(name), value).wait().expect("created");
        assert_eq!(told(&created), ("create", index + number, file(space.key(name), value, index + number)));
        assert_eq!(whole(created.prev_node()), None);
    }
}

#[test]
fn store_create_directory() {
    let space = Space::alone();
    let index = space.index();
    let created = space.set_as("foo", "", new_dir()).expect("created");
    let made = WholeNode { is_dir: true, ..file(space.key("foo"), "", index + 1) };
    assert_eq!(told(&created), ("create", index + 1, made));
}

#[test]
fn store_create_fails_if_exists() {
    let space = Space::alone();
    let index = space.index();
    space.create_dir("foo");
    let error = refusal(space.set_as("foo", "", new_dir()), ApiCode::NODE_EXIST);
    assert_eq!((message(&error), error.api_index()), ("Key already exists", Some(index + 1)));
    assert_eq!(error.api_cause(), Some(space.key("foo").as_str()));
}

#[test]
fn store_update_value() {
    let space = Space::alone();
    let created = space.create("foo", "bar");
    let mut before = file(space.key("foo"), "bar", created);
    for (number, value) in [(1, "baz"), (2, "")] {
        let updated = space.client.keys().update(&space.key("foo"), value).wait().expect("updated");
        let now = WholeNode { value: value.into(), modified_index: created + number, ..before.clone() };
        assert_eq!(
            (told(&updated), whole(updated.prev_node())),
            (("update", created + number, now.clone()), Some(before))
        );
        assert_eq!(space.value_and_index("foo"), (value.to_owned(), created + number));
        before = now;
    }
}

#[test]
fn store_update_fails_if_directory() {
    let space = Space::alone();
    space.create_dir("foo");
    let error = refusal(space.client.keys().update(&space.key("foo"), "baz").wait(), ApiCode::NOT_FILE);
    assert_eq!((message(&error), error.api_cause()), ("Not a file", Some(space.key("foo").as_str())));
}

#[test]
fn store_delete_value() {
    let space = Space::alone();
    let created = space.create("foo", "bar");
    let deleted = space.client.keys().delete(&space.key("foo")).wait().expect("deleted");
    assert_eq!((deleted.action_name(), deleted.index()), ("delete", created + 1));
    assert_eq!(whole(deleted.prev_node()), Some(file(space.key("foo"), "bar", created)));
}

#[test]
fn store_delete_directory() {
    let space = Space::alone();
    let index = space.index();
    let (dir, recursive) = (DeleteOptions::new().dir(true), DeleteOptions::new().recursive(true));
    let delete = |options: &DeleteOptions| space.client.keys().delete_with(&space.key("foo"), options).wait();
    // An empty one goes with the word for directories.
    space.create_dir("foo");
    let deleted = delete(&dir).expect("deleted");
    assert_eq!((deleted.action_name(), deleted.index()), ("delete", index + 2));
    assert_eq!((text(prev_node(&deleted).key()), prev_node(&deleted).is_dir()), (space.key("foo"), true));
    // One that is not empty goes only with everything below, and that needs no other word.
    space.create_dir("foo/bar");
    refusal(delete(&dir), ApiCode::DIR_NOT_EMPTY);
    assert_eq!(delete(&recursive).expect("deleted").action_name(), "delete");
    refusal(space.client.keys().get(&space.key("foo/bar")).wait(), ApiCode::KEY_NOT_FOUND);
}

#[test]
fn store_delete_directory_fails_if_non_recursive_and_dir() {
    let space = Space::alone();
    space.create_dir("foo");
    assert_eq!(
        message(&refusal(space.client.keys().delete(&space.key("foo")).wait(), ApiCode::NOT_FILE)),
        "Not a file"
    );
}

#[test]
fn root_rd_only() {
    let space = Space::alone();
    let index = space.index();
    let all = DeleteOptions::new().dir(true).recursive(true);
    let write = |options: SetOptions| space.client.keys().set_with("/", "", &options).wait();
    refusal(write(dir()), ApiCode::ROOT_READ_ONLY);
    refusal(space.client.keys().delete_with("/", &all).wait(), ApiCode::ROOT_READ_ONLY);
    refusal(write(new_dir()), ApiCode::ROOT_READ_ONLY);
    refusal(write(SetOptions::new().prev_exist(PrevExist::Exist)), ApiCode::ROOT_READ_ONLY);
    refusal(write(SetOptions::new().prev_index(index)), ApiCode::ROOT_READ_ONLY);
    assert_eq!(space.index(), index);
}

fn compare_and_delete(space: &Space, options: DeleteOptions) -> Answer {
    space.client.keys().delete_with(&space.key("foo"), &options).wait()
}

/// A comparison that holds: the key goes, and the answer has what it was.
fn deletes(options: impl Fn(u64) -> DeleteOptions) {
    let space = Space::alone();
    let created = space.create("foo", "bar");
    let deleted = compare_and_delete(&space, options(created)).expect("deleted");
    assert_eq!((deleted.action_name(), deleted.index()), ("compareAndDelete", created + 1));
    assert_eq!(text(node(&deleted).key()), space.key("foo"));
    assert_eq!(whole(deleted.prev_node()), Some(file(space.key("foo"), "bar", created)));
    assert_eq!(space.oracle.value(&space.key("foo")), None);
}

/// A comparison that fails: nothing has changed, the index neither.
fn does_not_delete(options: DeleteOptions) {
    let space = Space::alone();
    let created = space.create("foo", "bar");
    let error = refusal(compare_and_delete(&space, options), ApiCode::COMPARE_FAILED);
    assert_eq!(message(&error), "Compare failed");
    assert_eq!(space.value_and_index("foo"), ("bar".into(), created));
}

#[test]
fn store_compare_and_delete_prev_value() {
    deletes(|_| DeleteOptions::new().prev_value("bar"));
}

#[test]
fn store_compare_and_delete_prev_value_fails_if_not_match() {
    does_not_delete(DeleteOptions::new().prev_value("baz"));
}

#[test]
fn store_compare_and_delete_prev_index() {
    deletes(|created| DeleteOptions::new().prev_index(created));
}

#[test]
fn store_compare_and_delete_prev_index_fails_if_not_match() {
    does_not_delete(DeleteOptions::new().prev_index(1));
}

#[test]
fn store_compare_and_delete_directory_fail() {
    let space = Space::alone();
    space.create_dir("foo");
    let index = space.index();
    refusal(compare_and_delete(&space, DeleteOptions::new().prev_index(index)), ApiCode::NOT_FILE);
}

/// A comparison that holds: the value is another, and the answer has what it was.
fn swaps(options: impl Fn(u64) -> SetOptions) {
    let space = Space::alone();
    let created = space.create("foo", "bar");
    let before = file(space.key("foo"), "bar", created);
    let swapped = space.set_as("foo", "baz", options(created)).expect("swapped");
    let now = WholeNode { value: "baz".into(), modified_index: created + 1, ..before.clone() };
    assert_eq!((told(&swapped), whole(swapped.prev_node())), (("compareAndSwap", created + 1, now), Some(before)));
    assert_eq!(space.value_and_index("foo"), ("baz".into(), created + 1));
}

/// A comparison that fails: nothing has changed, the index neither.
fn does_not_swap(options: SetOptions) {
    let space = Space::alone();
    let created = space.create("foo", "bar");
    assert_eq!(message(&refusal(space.set_as("foo", "baz", options), ApiCode::COMPARE_FAILED)), "Compare failed");
    assert_eq!(space.value_and_index("foo"), ("bar".into(), created));
}

#[test]
fn store_compare_and_swap_prev_value() {
    swaps(|_| SetOptions::new().prev_value("bar"));
}

#[test]
fn store_compare_and_swap_prev_value_fails_if_not_match() {
    does_not_swap(SetOptions::new().prev_value("wrong_value"));
}

#[test]
fn store_compare_and_swap_prev_index() {
    swaps(|created| SetOptions::new().prev_index(created));
}

#[test]
fn store_compare_and_swap_prev_index_fails_if_not_match() {
    does_not_swap(SetOptions::new().prev_index(1));
}

fn expiring(milliseconds: u64) -> SetOptions {
    SetOptions::new().ttl(ms(milliseconds))
}

fn wait_for_the_end_of(space: &Space, name: &str) {
    let path = format!("/v2/keys{}", space.key(name));
    wait_until("the node expires", || space.oracle.get(&path).status == 404);
}

#[test]
fn min_expire_time() {
    // To the store, an end before the year 2000 is none: a TTL that overflows its clock made a key that stays. Differs
    // from Go, which sends such a TTL: it is refused before anything is sent.
    let server = ScriptedServer::always(accepted());
    let endless = SetOptions::new().ttl(Duration::MAX);
    let error = client(&server.endpoint()).keys().set_with("/foo", "Y", &endless).wait().expect_err("too long");
    assert_eq!(error.kind(), ErrorKind::InvalidArgument);
    assert_eq!(server.connections(), 0);
    if crate::space::skips_over_v3("only v2 takes a query in an endpoint") {
        return;
    }
    let space = Space::shared();
    let query = format!("ttl={}", i64::MAX / 1_000_000_000 + 1);
    let set = space.client_with(&query).keys().set(&space.key("foo"), "Y").wait().expect("the server takes it");
    assert_eq!((node(&set).ttl_seconds(), node(&set).expiration()), (None, None), "it is permanent");
}

#[test]
fn store_get_directory() {
    let space = Space::shared();
    space.create_dir("foo");
    space.create("foo/bar", "X");
    space.create("foo/_hidden", "*");
    space.create_dir("foo/baz");
    space.create("foo/baz/bat", "Y");
    space.create("foo/baz/_hidden", "*");
    space.set_as("foo/baz/ttl", "Y", expiring(300_000).prev_exist(PrevExist::NoExist)).expect("created");
    let recursive = GetOptions::new().recursive(true);
    let got = space.client.keys().get_with(&space.key("foo"), &recursive).wait().expect("got");
    let foo = node(&got);
    assert_eq!((got.action_name(), text(foo.key()), foo.children().len()), ("get", space.key("foo"), 2));
    let child = |of, name: &str| {
        let found = Node::children(of).find(|child| text(child.key()) == space.key(name));
        found.unwrap_or_else(|| panic!("{name} is listed"))
    };
    let bar = child(foo, "foo/bar");
    assert_eq!(bar.value(), b"X");
    assert!(!bar.is_dir());
    let baz = child(foo, "foo/baz");
    assert_eq!((baz.is_dir(), baz.children().len()), (true, 2));
    let bat = child(baz, "foo/baz/bat");
    assert_eq!(bat.value(), b"Y");
    assert_eq!(bat.ttl_seconds(), None);
    let ttl = child(baz, "foo/baz/ttl");
    assert_eq!(ttl.value(), b"Y");
    assert!(!ttl.is_dir());
    assert!(matches!(ttl.ttl_seconds(), Some(1..=300)), "{:?}", ttl.ttl_seconds());
}

#[test]
fn store_update_value_ttl() {
    let space = Space::shared();
    space.create("foo", "bar");
    // Differs from Go: 500 ms are one second, never "at once".
    let update = expiring(500).prev_exist(PrevExist::Exist);
    assert_eq!(node(&space.set_as("foo", "baz", update).expect("updated")).ttl_seconds(), Some(1));
    assert_eq!(space.value_and_index("foo").0, "baz");
    wait_for_the_end_of(&space, "foo");
    refusal(space.client.keys().get(&space.key("foo")).wait(), ApiCode::KEY_NOT_FOUND);
}

#[test]
fn store_update_dir_ttl() {
    let space = Space::shared();
    space.create_dir("foo");
    space.create("foo/bar", "baz");
    let update = expiring(1000).prev_exist(PrevExist::Exist).dir(true);
    assert!(node(&space.set_as("foo", "", update).expect("updated")).is_dir());
    assert_eq!(space.value_and_index("foo/bar").0, "baz");
    wait_for_the_end_of(&space, "foo");
    refusal(space.client.keys().get(&space.key("foo/bar")).wait(), ApiCode::KEY_NOT_FOUND);
}

#[test]
fn store_refresh() {
    let space = Space::shared();
    space.set_as("foo", "bar", expiring(60_000)).expect("set");
    space.set_as("bar", "", expiring(60_000).dir(true)).expect("a directory");
    let refresh = || expiring(90_000).refresh(true);
    let cases = [
        ("by update", "foo", refresh().prev_exist(PrevExist::Exist)),
        ("by set", "foo", refresh()),
        ("of a directory", "bar", refresh().prev_exist(PrevExist::Exist)),
        ("by comparison", "foo", refresh().prev_value("bar")),
    ];
    for (what, name, options) in cases {
        let refreshed = space.set_as(name, "", options).expect(what);
        assert_eq!(node(&refreshed).ttl_seconds(), Some(90), "{what}");
    }
    assert_eq!(space.oracle.value(&space.key("foo")).as_deref(), Some("bar"), "the value stays");
}

#[test]
fn store_recover_with_expiration() {
    let server = Server::start();
    let client = client(&server.endpoint());
    client.keys().set_with("/foo", "", &new_dir()).wait().expect("a directory");
    client.keys().create("/foo/x", "bar").wait().expect("created");
    let created = client.keys().set_with("/foo/y", "baz", &expiring(1000)).wait().expect("created").index();
    server.restart();
    let path = "/v2/keys/foo/y";
    let oracle = server.etcd.oracle();
    wait_until("what should expire does so after the restart", || oracle.get(path).status == 404);
    let left = client.keys().get("/foo/x").wait().expect("what should stay is there");
    assert_eq!(left.value_text(), "bar");
    // The expiry is a write too, and so is what a member tells of itself when it starts.
    assert!(left.index() > created, "{}", left.index());
    refusal(client.keys().get("/foo/y").wait(), ApiCode::KEY_NOT_FOUND);
}

#[test]
fn store_recover() {
    let server = Server::start();
    let client = client(&server.endpoint());
    client.keys().set_with("/foo", "", &new_dir()).wait().expect("a directory");
    let created = client.keys().create("/foo/x", "bar").wait().expect("created").index();
    client.keys().update("/foo/x", "barbar").wait().expect("updated");
    client.keys().create("/foo/y", "baz").wait().expect("created");
    server.restart();
    let x = client.keys().get("/foo/x").wait().expect("got");
    assert_eq!((node(&x).created_index(), node(&x).modified_index()), (created, created + 1));
    assert_eq!(x.value_text(), "barbar");
    let y = client.keys().get("/foo/y").wait().expect("got");
    assert_eq!((y.value_text(), node(&y).created_index()), ("baz", created + 2));
    // A member that starts writes down what it is.
    assert!(y.index() >= created + 2, "{}", y.index());
}
