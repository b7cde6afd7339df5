//! Where v3 cannot do what v2 does, and what happens then: the lists in docs/guide/keys-api.md.

use std::ptr::{null, null_mut};
use std::thread;

use etcd_test_harness::capi::client::config::{ETCD_PROTOCOL_V2, ETCD_PROTOCOL_V3};
use etcd_test_harness::capi::keys::etcd_keys_set;
use etcd_test_harness::capi::keys::options::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Delete, Get, Node, Response, Set};
use etcd_test_support::relay::Fault;
use etcd_test_support::{EtcdServer, Relay, wait_until};

use crate::native;
use crate::stores::client;

pub(crate) fn start() -> (EtcdServer, Client) {
    let server = EtcdServer::builder().plain().without_auth().start();
    let client = client(&server.endpoint(), ETCD_PROTOCOL_V3);
    (server, client)
}

pub(crate) fn node(response: Response) -> Node {
    response.node.expect("a node")
}

pub(crate) fn with_ttl(ms: i64) -> Set<'static> {
    Set { ttl_ms: Some(ms), ..Set::default() }
}

#[test]
fn a_set_over_a_file_keeps_the_index_at_which_it_was_created() {
    let (server, v3) = start();
    let v2 = client(&server.endpoint(), ETCD_PROTOCOL_V2);
    for (client, keeps) in [(&v2, false), (&v3, true)] {
        let first = node(client.set("/a", "1").expect("set"));
        let second = node(client.set("/a", "2").expect("set"));
        assert_eq!(second.created_index == first.created_index, keeps);
        assert!(second.modified_index > first.modified_index);
        assert_eq!(node(client.get("/a").expect("there")), second, "what a set says is what a get says");
    }
}

#[test]
fn a_ttl_may_become_longer_and_never_shorter_and_the_key_is_gone_after_it() {
    let (server, v3) = start();
    let set = node(v3.set_with(None, "/a", "1", &with_ttl(1000)).expect("set"));
    assert!((1..10).contains(&set.ttl) && set.expiration.is_some(), "{set:?}");
    let read = node(v3.get("/a").expect("there"));
    assert!(read.ttl <= set.ttl && read.expiration.is_some(), "{read:?}");
    wait_until("the key has expired", || v3.get("/a").is_err_and(|failure| failure.api_code == 100));
    wait_until("its lease too", || native::leases(&server.endpoint()).is_empty());
}

#[test]
fn a_refresh_raises_the_index_and_leaves_the_old_lease_to_those_who_have_just_read_the_key() {
    let (server, v3) = start();
    let set = node(v3.set_with(None, "/a", "1", &with_ttl(1_000_000)).expect("set"));
    let refresh = |ms| {
        let options = Set { refresh: true, prev_exist: ETCD_PREV_EXIST, ..with_ttl(ms) };
        let response = v3.set_with(None, "/a", "", &options).expect("refreshed");
        assert_eq!((response.action.as_str(), response.value()), ("update", "1"));
        node(response)
    };
    let longer = refresh(2_000_000);
    assert!(longer.modified_index > set.modified_index && longer.ttl == 2000);
    assert!(refresh(2_000_000).modified_index > longer.modified_index);
    assert_eq!(native::leases(&server.endpoint()).len(), 3);
}

#[test]
fn a_lease_that_is_overwritten_or_was_for_nothing_is_given_back() {
    let (server, v3) = start();
    v3.set_with(None, "/a", "1", &with_ttl(1_000_000)).expect("set");
    let only_new = Set { prev_exist: ETCD_PREV_NO_EXIST, ..with_ttl(1_000_000) };
    assert_eq!(v3.set_with(None, "/a", "2", &only_new).expect_err("it is there").api_code, 105);
    let over = v3.set("/a", "3").expect("set");
    assert_eq!(over.prev_node.expect("it was there").ttl, 1000);
    wait_until("no lease is left", || v3.get("/a").is_ok() && native::leases(&server.endpoint()).is_empty());
    assert_eq!(node(v3.get("/a").expect("it is permanent")).ttl, 0);
}

/// Whose answer was lost, so that it was sent again and met itself.
#[test]
fn what_was_written_twice_keeps_its_lease() {
    let (server, direct) = start();
    let proxy = Relay::to(server.endpoint());
    let index = || direct.get("/met-itself").map_or(0, |response| node(response).modified_index);
    let resent = Set { resend: Some(true), ..with_ttl(1_000_000) };
    for value in ["created", "overwritten"] {
        // Its only connection, which has carried a call.
        let client = client(&proxy.endpoint(), ETCD_PROTOCOL_V3);
        client.set("/b", "").expect("set");
        let before = index();
        proxy.break_next("/met-itself", Fault::LoseResponses);
        let written = thread::scope(|scope| {
            let setting = scope.spawn(|| client.set_with(None, "/met-itself", value, &resent));
            wait_until("it is in the store", || index() > before);
            proxy.cut();
            setting.join().expect("no panic")
        });
        assert!(written.expect("set").was_resent);
        // Calls after it take along what was left over by those before.
        client.set_with(None, "/b", "1", &with_ttl(1_000_000)).expect("set");
        let leases = native::leases(&server.endpoint()).len();
        client.set("/b", "2").expect("set");
        wait_until("one is given back", || {
            client.get("/b").is_ok() && native::leases(&server.endpoint()).len() < leases
        });
        assert_eq!(direct.get("/met-itself").expect("it is there").value(), value);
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
    assert_eq!(node(v3.get("/a").expect("there")).ttl, 1000);
    v3.set("/a", "ours").expect("set");
    // Calls after it take along what was left over by those before.
    v3.set_with(None, "/b", "1", &with_ttl(1_000_000)).expect("set");
    v3.set("/b", "2").expect("set");
    wait_until("ours is given back", || v3.get("/b").is_ok() && native::leases(&endpoint).len() == 1);
    assert_eq!(native::leases(&endpoint), [lease]);
}

#[test]
fn what_a_native_program_writes_is_part_of_the_tree() {
    let (server, v3) = start();
    for key in ["/dir/sub/file", "/dir/other", "no/slash/in/front", "/dir//empty/name", "/dir/_hidden"] {
        native::put(&server.endpoint(), key, b"native");
    }
    let all = node(v3.get_with(None, "/", &Get { recursive: true, ..Get::default() }).expect("a listing"));
    assert_eq!(all.keys(), ["", "/dir", "/dir/other", "/dir/sub", "/dir/sub/file"]);
    let dir = node(v3.get("/dir").expect("a directory without a marker"));
    assert_eq!(dir.keys(), ["/dir", "/dir/other", "/dir/sub"]);
    assert_eq!(v3.set("/dir", "x").expect_err("a directory").api_code, 102);
    v3.set("/dir/sub/new", "ours").expect("a file in it");
    v3.delete_with(None, "/dir/sub", &Delete { recursive: true, ..Delete::default() }).expect("deleted");
    assert_eq!(node(v3.get("/dir").expect("there")).keys(), ["/dir", "/dir/other"]);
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
        let failure = v3.get(key).expect_err("nothing in the tree");
        assert!(failure.api_code == 100 && failure.message.contains(hint), "{key}: {}", failure.message);
    }
    let failure = v3.get("/none").expect_err("nothing");
    assert!(failure.api_code == 100 && !failure.message.contains("etcdctl"), "{}", failure.message);
}

/// Whether it was written, and otherwise the status.
fn set_bytes(client: &Client, value: &[u8], prev_value: Option<&[u8]>) -> i32 {
    let options = etcd_set_options_new();
    // SAFETY: client and options are alive, the texts too, and NULL is allowed for what is not wanted.
    unsafe {
        if let Some(prev_value) = prev_value {
            assert_eq!(etcd_set_options_set_prev_value(options, prev_value.as_ptr().cast(), prev_value.len()), ETCD_OK);
        }
        let (key, value, length) = (c"/bytes".as_ptr(), value.as_ptr().cast(), value.len());
        let status = etcd_keys_set(client.raw(), null(), key, value, length, options, null_mut(), null_mut());
        etcd_set_options_free(options);
        status
    }
}

#[test]
fn a_value_that_is_no_text_is_written_where_there_is_v3_alone() {
    const PACKED: &[u8] = b"\x0a\xff\0\xc3";
    let (server, v3) = start();
    let v2 = client(&server.endpoint(), ETCD_PROTOCOL_V2);
    let found_out = Config::new(&[server.endpoint()]).build();
    for client in [&v2, &found_out] {
        assert_eq!(set_bytes(client, PACKED, None), ETCD_ERR_INVALID_ARGUMENT);
        assert_eq!(client.get("/bytes").expect_err("nothing was written").api_code, 100);
    }
    let without_v2 = EtcdServer::builder().plain().without_auth().enable_v2(false).start();
    let found_out = Config::new(&[without_v2.endpoint()]).build();
    for (server, client) in [(&server, &v3), (&without_v2, &found_out)] {
        assert_eq!(set_bytes(client, PACKED, None), ETCD_OK);
        assert_eq!(native::value(&server.endpoint(), "/bytes"), PACKED);
        assert_eq!(set_bytes(client, b"\xfe", Some(b"\xfd")), ETCD_ERR_API, "another value is there");
        assert_eq!(set_bytes(client, b"\xfe", Some(PACKED)), ETCD_OK);
        assert_eq!(native::value(&server.endpoint(), "/bytes"), b"\xfe");
    }
}

#[test]
fn where_a_native_program_made_file_and_directory_of_one_name_the_file_is_seen_and_deleted_first() {
    let (server, v3) = start();
    native::put(&server.endpoint(), "/a", b"file");
    native::put(&server.endpoint(), "/a/b", b"below");
    assert_eq!(v3.get("/a").expect("a file").value(), "file");
    assert_eq!(v3.set("/a/new", "x").expect_err("below a file").api_code, 104);
    for there in ["/a", "/a/b"] {
        let value = node(v3.get(there).expect("a file")).value;
        assert_eq!(v3.set(there, &value).expect("overwritten").prev_node.expect("it was there").value, value);
    }
    let recursive = Get { recursive: true, ..Get::default() };
    assert_eq!(node(v3.get_with(None, "/", &recursive).expect("a listing")).keys(), ["", "/a"]);
    let all = Delete { recursive: true, ..Delete::default() };
    assert_eq!(v3.delete_with(None, "/a", &all).expect("the file").prev_node.expect("a node").value, "file");
    assert!(node(v3.get("/a").expect("the directory")).is_dir);
    assert!(v3.delete_with(None, "/a", &all).expect("the directory").node.expect("a node").is_dir);
    assert_eq!(v3.get("/a").expect_err("nothing").api_code, 100);
}

#[test]
fn only_so_many_directories_fit_into_a_transaction() {
    let (_server, v3) = start();
    let deepest = "/deep".repeat(63);
    v3.set(&deepest, "x").expect("as deep as it goes");
    v3.set_with(None, &deepest, "y", &Set { prev_value: Some("x"), ttl_ms: Some(600_000), ..Set::default() })
        .expect("a swap");
    assert_eq!(v3.get(&deepest).expect("a get").value(), "y");
    v3.delete(&deepest).expect("a delete");
    v3.get(&deepest).expect_err("it is gone");
    v3.set_with(None, &deepest, "", &Set { dir: true, ttl_ms: Some(600_000), ..Set::default() }).expect("a directory");
    v3.get(&deepest).expect("a listing");
    v3.set(&format!("{deepest}/file"), "x").expect_err("too deep, also where its directory exists");
    v3.create_in_order(&deepest, "x", None).expect_err("its entry would be too deep");
    v3.delete_with(None, &deepest, &Delete { recursive: true, ..Delete::default() }).expect("a delete of the tree");
    let entry = v3.create_in_order(&"/queue".repeat(62), "x", None).expect("an entry");
    v3.delete(&node(entry).key).expect("a delete of the entry");

    let failure = v3.set(&"/deep".repeat(64), "x").expect_err("too deep");
    assert_eq!(failure.status, ETCD_ERR_API);
    assert!(failure.message.contains("--max-txn-ops"), "{}", failure.message);
}

#[test]
fn a_request_is_smaller_than_in_v2() {
    let (_server, v3) = start();
    v3.set("/large", &"x".repeat(1 << 20)).expect("a megabyte");
    let failure = v3.set("/large", &"x".repeat(2 << 20)).expect_err("two megabytes");
    assert_eq!(failure.status, ETCD_ERR_API);
    assert!(failure.message.contains("--max-request-bytes"), "{}", failure.message);
}

#[test]
fn a_client_with_a_root_sees_what_is_below_it_and_touches_nothing_else() {
    let (server, whole) = start();
    let team = Config::new(&[server.endpoint()]).protocol(ETCD_PROTOCOL_V3).v3_root("/team/app").build();
    let set = node(team.set("/dir/file", "ours").expect("set"));
    assert_eq!(set.key, "/dir/file");
    team.create_in_order("/queue", "entry", None).expect("created");
    whole.set("/team/application", "a neighbour").expect("set");
    assert_eq!(node(team.get("/").expect("its root")).keys(), ["", "/dir", "/queue"]);
    assert_eq!(whole.get("/team/app/dir/file").expect("the same key").value(), "ours");
    let keys: Vec<String> = native::pairs(&server.endpoint()).into_iter().map(|pair| pair.key).collect();
    assert!(!keys.contains(&"/team/app/".to_owned()), "the root itself needs no marker: {keys:?}");
}
