//! Gets: keys, directories, recursion, order, hidden keys, quorum.

use etcd_client::ApiCode;
use etcd_client::keys::{Action, GetOptions};
use etcd_test_clients::{KeysText, ValueText, text};

use crate::space::{PlainNode, Space, node_of, refusal};

fn recursive() -> GetOptions {
    GetOptions::new().recursive(true)
}

fn sorted() -> GetOptions {
    GetOptions::new().recursive(true).sort(true)
}

#[test]
fn a_get_gives_the_node_as_it_is_on_the_server() {
    let space = Space::new();
    space.oracle.set(&space.key("a"), "one");
    let before = space.oracle.index();
    let got = space.client.keys().get(&space.key("a")).wait().expect("the key");
    let after = space.oracle.index();
    assert_eq!((got.action_name(), got.action()), ("get", Action::Get));
    assert_eq!(got.value_text(), "one");
    assert!(got.prev_node().is_none());
    space.assert_stored(&got);
    assert!((before..=after).contains(&got.index()), "{} is not in {before}..={after}", got.index());
    assert_eq!(Some(got.cluster_id().expect("a cluster id")), space.answer(space.dir()).header("x-etcd-cluster-id"));
}

#[test]
fn a_missing_key_is_refused_with_the_first_part_of_the_path_that_is_missing() {
    let space = Space::new();
    space.oracle.set(&space.key("a"), "");
    let before = space.oracle.index();
    let failure = refusal(space.client.keys().get(&space.key("no/such/key")).wait(), ApiCode::KEY_NOT_FOUND);
    let after = space.oracle.index();
    assert_eq!(failure.http_status(), Some(404));
    assert_eq!(failure.api_message(), Some("Key not found"));
    assert_eq!(failure.api_cause(), Some(space.key("no").as_str()));
    assert!((before..=after).contains(&failure.api_index().expect("an index")), "{failure:?}");
    assert_eq!(failure.endpoint(), Some(crate::space::server().endpoint().as_str()));
}

#[test]
fn a_path_through_a_file_is_refused() {
    let space = Space::new();
    space.oracle.set(&space.key("file"), "");
    refusal(space.client.keys().get(&space.key("file/below")).wait(), ApiCode::NOT_DIR);
}

#[test]
fn a_directory_lists_its_children_and_not_what_is_below_them() {
    let space = Space::new();
    for name in ["a", "sub/x", "sub/y"] {
        space.oracle.set(&space.key(name), name);
    }
    let got = space.client.keys().get_with(space.dir(), &GetOptions::new().sort(true)).wait().expect("the directory");
    let node = got.node().expect("a node");
    assert!(node.is_dir() && node.value().is_empty());
    assert_eq!(node.keys_text(), [space.dir().to_owned(), space.key("a"), space.key("sub")]);
    let stored = space.answer(&format!("{}?sorted=true", space.dir())).json();
    assert_eq!(PlainNode::from(node), node_of(&stored["node"]));
}

#[test]
fn a_recursive_get_gives_everything_below() {
    let space = Space::new();
    let names = ["a", "sub/x", "sub/deep/y", "sub/deep/deeper/z"];
    for name in names {
        space.oracle.set(&space.key(name), name);
    }
    let got = space.client.keys().get_with(space.dir(), &recursive()).wait().expect("the tree");
    let keys = got.node().expect("a node").keys_text();
    for name in names {
        assert!(keys.contains(&space.key(name)), "{name} in {keys:?}");
    }
    assert_eq!(keys.len(), 1 + 3 + names.len(), "the directories are in it too: {keys:?}");
}

#[test]
fn sorted_children_come_in_the_order_of_their_keys_at_every_level() {
    let space = Space::new();
    for name in ["m", "b", "Z", "a2", "a10", "k", "é", "0", "_hidden"] {
        space.oracle.set(&space.key(&format!("{name}/{name}1")), "");
        space.oracle.set(&space.key(&format!("{name}/{name}0")), "");
    }
    let got = space.client.keys().get_with(space.dir(), &sorted()).wait().expect("the tree");
    let mut expected = vec![space.dir().to_owned()];
    for name in ["0", "Z", "a10", "a2", "b", "k", "m", "é"] {
        expected.extend(["", "0", "1"].map(|end| match end {
            "" => space.key(name),
            end => space.key(&format!("{name}/{name}{end}")),
        }));
    }
    assert_eq!(got.node().expect("a node").keys_text(), expected);
}

#[test]
fn hidden_keys_are_left_out_of_every_listing_and_read_by_their_exact_path() {
    let space = Space::new();
    for name in ["seen", "_hidden", "sub/_hidden", "sub/seen", "_dir/child", "_dir/_both"] {
        space.oracle.set(&space.key(name), name);
    }
    let response = space.client.keys().get_with(space.dir(), &sorted()).wait().expect("the tree");
    let tree = response.node().expect("a node");
    let seen = ["seen", "sub", "sub/seen"].map(|name| space.key(name));
    assert_eq!(tree.keys_text()[1..], seen);
    for name in ["_hidden", "sub/_hidden", "_dir/child", "_dir/_both"] {
        assert_eq!(space.client.keys().get(&space.key(name)).wait().expect(name).value_text(), name);
    }
    let response = space.client.keys().get(&space.key("_dir")).wait().expect("a hidden directory");
    let hidden = response.node().expect("a node");
    assert_eq!(hidden.keys_text(), [space.key("_dir"), space.key("_dir/child")]);
}

#[test]
fn an_empty_directory_has_no_children() {
    let space = Space::new();
    space.oracle.request("PUT", &format!("/v2/keys{}?dir=true", space.key("empty")), &[]);
    let response = space.client.keys().get(&space.key("empty")).wait().expect("the directory");
    let node = response.node().expect("a node");
    assert!(node.is_dir());
    assert_eq!(node.children().len(), 0);
}

#[test]
fn the_root_is_a_directory_without_key_and_indexes() {
    let space = Space::new();
    space.oracle.set(&space.key("a"), "");
    for root in ["", "/", "//", "/./", "a/.."] {
        let response = space.client.keys().get(root).wait().expect("the root");
        let node = response.node().expect("a node");
        assert!(node.is_dir());
        assert_eq!((text(node.key()).as_str(), node.created_index(), node.modified_index()), ("", 0, 0));
        assert!(node.children().any(|child| text(child.key()) == space.dir()), "{root}: {:?}", node.keys_text());
    }
}

#[test]
fn a_slash_at_the_end_changes_nothing() {
    let space = Space::new();
    space.oracle.set(&space.key("a"), "one");
    assert_eq!(space.client.keys().get(&space.key("a/")).wait().expect("a file").value_text(), "one");
    let response = space.client.keys().get(&format!("{}/", space.dir())).wait().expect("a directory");
    let node = response.node().expect("a node");
    assert_eq!(node.keys_text(), [space.dir().to_owned(), space.key("a")]);
}

#[test]
fn a_quorum_get_gives_what_a_plain_one_gives() {
    let space = Space::new();
    for name in ["a", "sub/x"] {
        space.oracle.set(&space.key(name), name);
    }
    let plain = space.client.keys().get_with(space.dir(), &sorted()).wait().expect("plain");
    let quorum = space.client.keys().get_with(space.dir(), &sorted().quorum(true)).wait().expect("with quorum");
    assert_eq!(plain.node().map(PlainNode::from), quorum.node().map(PlainNode::from));
    refusal(
        space.client.keys().get_with(&space.key("none"), &GetOptions::new().quorum(true)).wait(),
        ApiCode::KEY_NOT_FOUND,
    );
}
