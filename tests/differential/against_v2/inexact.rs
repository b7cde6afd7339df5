//! Where v3 cannot do what v2 does, and what happens then: the lists in docs/guide/keys-over-v3.md.

use std::thread;

use etcd_client::keys::{DeleteOptions, GetOptions, Node, PrevExist, Response, SetOptions};
use etcd_client::{ApiCode, Client, ErrorKind, Protocol};
use etcd_test_clients::{KeysText, ValueText, config, ms, text};
use etcd_test_support::relay::Fault;
use etcd_test_support::{EtcdServer, Relay, wait_until};

use crate::stores::client;
use crate::{answer, native};

pub(crate) fn start() -> (EtcdServer, Client) {
    let server = EtcdServer::builder().plain().without_auth().start();
    let client = client(&server.endpoint(), Protocol::V3);
    (server, client)
}

pub(crate) fn node(response: &Response) -> Node<'_> {
    response.node().expect("a node")
}

pub(crate) fn with_ttl(milliseconds: u64) -> SetOptions {
    SetOptions::new().ttl(ms(milliseconds))
}

#[test]
fn a_set_over_a_file_keeps_the_index_at_which_it_was_created() {
    let (server, v3) = start();
    let v2 = client(&server.endpoint(), Protocol::V2);
    for (client, keeps) in [(&v2, false), (&v3, true)] {
        let first = client.keys().set("/a", "1").wait().expect("set");
        let first = node(&first);
        let second = client.keys().set("/a", "2").wait().expect("set");
        let second = node(&second);
        assert_eq!(second.created_index() == first.created_index(), keeps);
        assert!(second.modified_index() > first.modified_index());
        let got = client.keys().get("/a").wait().expect("there");
        assert_eq!(answer::Node::from(node(&got)), second.into(), "what a set says is what a get says");
        assert_eq!(node(&got).is_ttl_guessed(), second.is_ttl_guessed());
    }
}

#[test]
fn a_ttl_may_become_longer_and_never_shorter_and_the_key_is_gone_after_it() {
    let (server, v3) = start();
    let set = v3.keys().set_with("/a", "1", &with_ttl(1000)).wait().expect("set");
    let set = node(&set);
    let granted = set.ttl_seconds().expect("a TTL");
    assert!((1..10).contains(&granted), "{granted}");
    assert!(set.expiration().is_some());
    let read = v3.keys().get("/a").wait().expect("there");
    let read = node(&read);
    let left = read.ttl_seconds().expect("a TTL");
    assert!(left <= granted, "{left} of {granted}");
    assert!(read.expiration().is_some());
    wait_until("the key has expired", || {
        v3.keys().get("/a").wait().is_err_and(|error| error.api_code() == Some(ApiCode::KEY_NOT_FOUND))
    });
    wait_until("its lease too", || native::leases(&server.endpoint()).is_empty());
}

#[test]
fn a_refresh_raises_the_index_and_leaves_the_old_lease_to_those_who_have_just_read_the_key() {
    let (server, v3) = start();
    let set = v3.keys().set_with("/a", "1", &with_ttl(1_000_000)).wait().expect("set");
    let set = node(&set);
    let refresh = |ms| {
        let options = with_ttl(ms).refresh(true).prev_exist(PrevExist::Exist);
        let response = v3.keys().set_with("/a", "", &options).wait().expect("refreshed");
        assert_eq!((response.action_name(), response.value_text()), ("update", "1"));
        response
    };
    let longer = refresh(2_000_000);
    let longer = node(&longer);
    assert!(longer.modified_index() > set.modified_index() && longer.ttl_seconds() == Some(2000));
    assert!(node(&refresh(2_000_000)).modified_index() > longer.modified_index());
    assert_eq!(native::leases(&server.endpoint()).len(), 3);
}

#[test]
fn a_lease_that_is_overwritten_or_was_for_nothing_is_given_back() {
    let (server, v3) = start();
    v3.keys().set_with("/a", "1", &with_ttl(1_000_000)).wait().expect("set");
    let only_new = with_ttl(1_000_000).prev_exist(PrevExist::NoExist);
    assert_eq!(
        v3.keys().set_with("/a", "2", &only_new).wait().expect_err("it is there").api_code(),
        Some(ApiCode::NODE_EXIST)
    );
    let over = v3.keys().set("/a", "3").wait().expect("set");
    assert_eq!(over.prev_node().expect("it was there").ttl_seconds(), Some(1000));
    wait_until("no lease is left", || {
        v3.keys().get("/a").wait().is_ok() && native::leases(&server.endpoint()).is_empty()
    });
    assert_eq!(node(&v3.keys().get("/a").wait().expect("it is permanent")).ttl_seconds(), None);
}

/// Whose answer was lost, so that it was sent again and met itself.
#[test]
fn what_was_written_twice_keeps_its_lease() {
    let (server, direct) = start();
    let proxy = Relay::to(server.endpoint());
    let index = || direct.keys().get("/met-itself").wait().map_or(0, |response| node(&response).modified_index());
    let resent = with_ttl(1_000_000).resend(true);
    for value in ["created", "overwritten"] {
        // Its only connection, which has carried a call.
        let client = client(&proxy.endpoint(), Protocol::V3);
        client.keys().set("/b", "").wait().expect("set");
        let before = index();
        proxy.break_next("/met-itself", Fault::LoseResponses);
        let written = thread::scope(|scope| {
            let setting = scope.spawn(|| client.keys().set_with("/met-itself", value, &resent).wait());
            wait_until("it is in the store", || index() > before);
            proxy.cut();
            setting.join().expect("no panic")
        });
        assert!(written.expect("set").was_resent());
        // Calls after it take along what was left over by those before.
        client.keys().set_with("/b", "1", &with_ttl(1_000_000)).wait().expect("set");
        let leases = native::leases(&server.endpoint()).len();
        client.keys().set("/b", "2").wait().expect("set");
        wait_until("one is given back", || {
            client.keys().get("/b").wait().is_ok() && native::leases(&server.endpoint()).len() < leases
        });
        assert_eq!(direct.keys().get("/met-itself").wait().expect("it is there").value_text(), value);
    }
}

#[test]
fn a_lease_that_is_not_ours_is_left_alone() {
    let (server, v3) = start();
    let endpoint = server.endpoint();
    let granted = native::ask(&endpoint, "/v3/lease/grant", &serde_json::json!({ "TTL": 1000 }));
    let lease = granted["ID"].as_str().expect("an id").to_owned();
    let put = serde_json::json!({ "key": "L2E=", "value": "", "lease": lease });
    native::ask(&endpoint, "/v3/kv/put", &put);
    assert_eq!(node(&v3.keys().get("/a").wait().expect("there")).ttl_seconds(), Some(1000));
    v3.keys().set("/a", "ours").wait().expect("set");
    // Calls after it take along what was left over by those before.
    v3.keys().set_with("/b", "1", &with_ttl(1_000_000)).wait().expect("set");
    v3.keys().set("/b", "2").wait().expect("set");
    wait_until("ours is given back", || v3.keys().get("/b").wait().is_ok() && native::leases(&endpoint).len() == 1);
    assert_eq!(native::leases(&endpoint), [lease]);
}

#[test]
fn what_a_native_program_writes_is_part_of_the_tree() {
    let (server, v3) = start();
    for key in ["/dir/sub/file", "/dir/other", "no/slash/in/front", "/dir//empty/name", "/dir/_hidden"] {
        native::put(&server.endpoint(), key, b"native");
    }
    let all = v3.keys().get_with("/", &GetOptions::new().recursive(true)).wait().expect("a listing");
    let all = node(&all);
    assert_eq!(all.keys_text(), ["", "/dir", "/dir/other", "/dir/sub", "/dir/sub/file"]);
    let dir = v3.keys().get("/dir").wait().expect("a directory without a marker");
    let dir = node(&dir);
    assert_eq!(dir.keys_text(), ["/dir", "/dir/other", "/dir/sub"]);
    assert_eq!(v3.keys().set("/dir", "x").wait().expect_err("a directory").api_code(), Some(ApiCode::NOT_FILE));
    v3.keys().set("/dir/sub/new", "ours").wait().expect("a file in it");
    v3.keys().delete_with("/dir/sub", &DeleteOptions::new().recursive(true)).wait().expect("deleted");
    assert_eq!(node(&v3.keys().get("/dir").wait().expect("there")).keys_text(), ["/dir", "/dir/other"]);
}

/// `etcdctl put foo bar`, and then a get of `foo`.
#[test]
fn a_get_that_finds_nothing_says_where_there_is_a_key_without_a_slash() {
    let (server, v3) = start();
    for key in ["foo", "some/where/foo"] {
        native::put(&server.endpoint(), key, b"native");
    }
    for (key, hint) in [
        ("foo", "'etcdctl get foo'"),
        ("/foo", "'etcdctl get foo'"),
        ("some/where/foo", "'etcdctl get some/where/foo'"),
        ("some", "'etcdctl get --prefix some/'"),
    ] {
        let error = v3.keys().get(key).wait().expect_err("nothing in the tree");
        assert!(error.api_code() == Some(ApiCode::KEY_NOT_FOUND) && error.to_string().contains(hint), "{key}: {error}");
    }
    let error = v3.keys().get("/none").wait().expect_err("nothing");
    assert!(error.api_code() == Some(ApiCode::KEY_NOT_FOUND) && !error.to_string().contains("etcdctl"), "{error}");
}

fn set_bytes(client: &Client, value: &[u8], prev_value: Option<&[u8]>) -> Result<(), ErrorKind> {
    let mut options = SetOptions::new();
    if let Some(prev_value) = prev_value {
        options = options.prev_value(prev_value);
    }
    client.keys().set_with("/bytes", value, &options).wait().map(drop).map_err(|error| error.kind())
}

#[test]
fn a_value_that_is_no_text_is_written_where_there_is_v3_alone() {
    const PACKED: &[u8] = b"\x0a\xff\0\xc3";
    let (server, v3) = start();
    let v2 = client(&server.endpoint(), Protocol::V2);
    let found_out = Client::new(config(&[server.endpoint()])).expect("a client");
    for client in [&v2, &found_out] {
        assert_eq!(set_bytes(client, PACKED, None), Err(ErrorKind::InvalidArgument));
        assert_eq!(
            client.keys().get("/bytes").wait().expect_err("nothing was written").api_code(),
            Some(ApiCode::KEY_NOT_FOUND)
        );
    }
    let without_v2 = EtcdServer::builder().plain().without_auth().enable_v2(false).start();
    let found_out = Client::new(config(&[without_v2.endpoint()])).expect("a client");
    for (server, client) in [(&server, &v3), (&without_v2, &found_out)] {
        assert_eq!(set_bytes(client, PACKED, None), Ok(()));
        assert_eq!(native::value(&server.endpoint(), "/bytes"), PACKED);
        assert_eq!(set_bytes(client, b"\xfe", Some(b"\xfd")), Err(ErrorKind::Api), "another value is there");
        assert_eq!(set_bytes(client, b"\xfe", Some(PACKED)), Ok(()));
        assert_eq!(native::value(&server.endpoint(), "/bytes"), b"\xfe");
    }
}

#[test]
fn where_a_native_program_made_file_and_directory_of_one_name_the_file_is_seen_and_deleted_first() {
    let (server, v3) = start();
    native::put(&server.endpoint(), "/a", b"file");
    native::put(&server.endpoint(), "/a/b", b"below");
    assert_eq!(v3.keys().get("/a").wait().expect("a file").value_text(), "file");
    assert_eq!(v3.keys().set("/a/new", "x").wait().expect_err("below a file").api_code(), Some(ApiCode::NOT_DIR));
    for there in ["/a", "/a/b"] {
        let before = v3.keys().get(there).wait().expect("a file");
        let set = v3.keys().set(there, before.value_text()).wait().expect("overwritten");
        assert_eq!(set.prev_node().expect("it was there").value(), node(&before).value());
    }
    let recursive = GetOptions::new().recursive(true);
    assert_eq!(node(&v3.keys().get_with("/", &recursive).wait().expect("a listing")).keys_text(), ["", "/a"]);
    let all = DeleteOptions::new().recursive(true);
    let deleted = v3.keys().delete_with("/a", &all).wait().expect("the file");
    assert_eq!(deleted.prev_node().expect("a node").value(), b"file");
    assert!(node(&v3.keys().get("/a").wait().expect("the directory")).is_dir());
    assert!(v3.keys().delete_with("/a", &all).wait().expect("the directory").node().expect("a node").is_dir());
    assert_eq!(v3.keys().get("/a").wait().expect_err("nothing").api_code(), Some(ApiCode::KEY_NOT_FOUND));
}

#[test]
fn only_so_many_directories_fit_into_a_transaction() {
    let (_server, v3) = start();
    let deepest = "/deep".repeat(63);
    v3.keys().set(&deepest, "x").wait().expect("as deep as it goes");
    v3.keys().set_with(&deepest, "y", &SetOptions::new().prev_value("x").ttl(ms(600_000))).wait().expect("a swap");
    assert_eq!(v3.keys().get(&deepest).wait().expect("a get").value_text(), "y");
    v3.keys().delete(&deepest).wait().expect("a delete");
    v3.keys().get(&deepest).wait().expect_err("it is gone");
    v3.keys().set_with(&deepest, "", &SetOptions::new().dir(true).ttl(ms(600_000))).wait().expect("a directory");
    v3.keys().get(&deepest).wait().expect("a listing");
    v3.keys().set(&format!("{deepest}/file"), "x").wait().expect_err("too deep, also where its directory exists");
    v3.keys().create_in_order(&deepest, "x").wait().expect_err("its entry would be too deep");
    v3.keys().delete_with(&deepest, &DeleteOptions::new().recursive(true)).wait().expect("a delete of the tree");
    let entry = v3.keys().create_in_order(&"/queue".repeat(62), "x").wait().expect("an entry");
    v3.keys().delete(&text(node(&entry).key())).wait().expect("a delete of the entry");

    let error = v3.keys().set(&"/deep".repeat(64), "x").wait().expect_err("too deep");
    assert_eq!(error.kind(), ErrorKind::Api);
    assert!(error.to_string().contains("--max-txn-ops"), "{error}");
}

#[test]
fn a_request_is_smaller_than_in_v2() {
    let (_server, v3) = start();
    v3.keys().set("/large", "x".repeat(1 << 20)).wait().expect("a megabyte");
    let error = v3.keys().set("/large", "x".repeat(2 << 20)).wait().expect_err("two megabytes");
    assert_eq!((error.kind(), error.api_code()), (ErrorKind::Api, Some(ApiCode::INVALID_FORM)));
    assert!(error.to_string().contains("--max-request-bytes"), "{error}");
}

#[test]
fn a_client_with_a_root_sees_what_is_below_it_and_touches_nothing_else() {
    let (server, whole) = start();
    let team =
        Client::new(config(&[server.endpoint()]).protocol(Protocol::V3).set("v3_root", "/team/app")).expect("a client");
    let set = team.keys().set("/dir/file", "ours").wait().expect("set");
    let set = node(&set);
    assert_eq!(text(set.key()), "/dir/file");
    team.keys().create_in_order("/queue", "entry").wait().expect("created");
    whole.keys().set("/team/application", "a neighbour").wait().expect("set");
    assert_eq!(node(&team.keys().get("/").wait().expect("its root")).keys_text(), ["", "/dir", "/queue"]);
    assert_eq!(whole.keys().get("/team/app/dir/file").wait().expect("the same key").value_text(), "ours");
    let keys: Vec<String> = native::pairs(&server.endpoint()).into_iter().map(|pair| pair.key).collect();
    assert!(!keys.contains(&"/team/app/".to_owned()), "the root itself needs no marker: {keys:?}");
}
