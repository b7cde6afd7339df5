//! The permissions that the keys API needs over v3.

use std::thread;

use etcd_test_harness::capi::admin::roles::{ETCD_READ, ETCD_READ_WRITE};
use etcd_test_harness::capi::client::config::ETCD_PROTOCOL_V3;
use etcd_test_harness::capi::keys::options::ETCD_PREV_EXIST;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Delete, Set, Watch};
use etcd_test_support::{EtcdServer, wait_until};

use crate::kv::store::{assert_names, config, refused, v3_only};

fn login(server: &EtcdServer, user: &str) -> Client {
    config(server).protocol(ETCD_PROTOCOL_V3).credentials(user, "secret").build()
}

fn start() -> (EtcdServer, Client) {
    let server = v3_only().plain().auth("root", "secret").start();
    let root = login(&server, "root");
    (server, root)
}

/// The user gets a role of the same name.
fn add_user(root: &Client, name: &str, pattern: &str) {
    root.auth().user_add(name, "secret").expect("a user");
    root.auth().role_add(name).expect("a role");
    root.auth().role_grant(name, &[pattern], ETCD_READ_WRITE).expect("a permission");
    root.auth().user_grant(name, &[name]).expect("a grant");
}

fn flat_keys(server: &EtcdServer) -> Vec<String> {
    server.oracle().v3().all().into_iter().map(|kv| kv.key.escape_ascii().to_string()).collect()
}

fn with_ttl() -> Set<'static> {
    Set { ttl_ms: Some(600_000), ..Set::default() }
}

fn update_ttl() -> Set<'static> {
    Set { prev_exist: ETCD_PREV_EXIST, ..with_ttl() }
}

fn recursive() -> Delete<'static> {
    Delete { recursive: true, ..Delete::default() }
}

/// Makes every kind of write below `/teams/a/`, and leaves it empty.
fn work_as_tenant(server: &EtcdServer) {
    let tenant = login(server, "tenant");
    tenant.set_with(None, "/teams/a/members/one", "1", &with_ttl()).expect("a set");
    tenant.set_with(None, "/teams/a/members/one", "", &Set { refresh: true, ..with_ttl() }).expect("a refresh");
    tenant.create("/teams/a/leader", "1").expect("a create");
    tenant.update("/teams/a/leader", "2").expect("an update");
    tenant.set_with(None, "/teams/a/leader", "3", &Set { prev_value: Some("2"), ..Set::default() }).expect("a swap");
    tenant.set_with(None, "/teams/a/empty", "", &Set { dir: true, ..Set::default() }).expect("a directory");
    // Several clients conflict, and so send nested transactions.
    thread::scope(|scope| {
        for producer in [(); 4].map(|()| login(server, "tenant")) {
            scope.spawn(move || {
                for _ in 0..20 {
                    producer.create_in_order("/teams/a/jobs", "job", None).expect("an append");
                }
            });
        }
    });
    assert_eq!(tenant.get("/teams/a/jobs").expect("a listing").node.expect("a node").children.len(), 80);

    refused(tenant.create("/teams/a/leader", "4"), ETCD_API_NODE_EXIST);
    refused(tenant.set("/teams/a/leader/below", "4"), ETCD_API_NOT_DIR);
    refused(tenant.set("/teams/a/members", "4"), ETCD_API_NOT_FILE);
    let missing = refused(tenant.delete("/teams/a/x/y/z"), ETCD_API_KEY_NOT_FOUND);
    assert_eq!(missing.api_cause.as_deref(), Some("/teams/a/x"));
    refused(tenant.set("/teams/b/key", "4"), ETCD_API_UNAUTHORIZED);
    refused(tenant.create_in_order("/teams/b", "4", None), ETCD_API_UNAUTHORIZED);
    refused(tenant.delete_with(None, "/teams/", &recursive()), ETCD_API_UNAUTHORIZED);

    // One directory has its TTL from the start, and the other gets it when it is full.
    tenant.set_with(None, "/teams/a/service", "", &Set { dir: true, ..with_ttl() }).expect("a directory with a TTL");
    tenant.set("/teams/a/service/deep/host", "1").expect("a plain child");
    tenant.set_with(None, "/teams/a/service/beat", "1", &with_ttl()).expect("a child with a TTL");
    tenant.set_with(None, "/teams/a/service", "", &Set { refresh: true, ..update_ttl() }).expect("its refresh");
    tenant.set_with(None, "/teams/a/jobs", "", &update_ttl()).expect("a TTL for a queue");
    tenant.create_in_order("/teams/a/jobs", "job", None).expect("an append");
    tenant.delete_with(None, "/teams/a/service", &recursive()).expect("a tree");

    tenant.delete("/teams/a/leader").expect("a delete");
    tenant.delete_with(None, "/teams/a/empty", &Delete { dir: true, ..Delete::default() }).expect("an empty directory");
    tenant.delete_with(None, "/teams/a/members", &recursive()).expect("a tree");
    tenant.delete_with(None, "/teams/a/jobs", &recursive()).expect("a queue");
}

// This is the recipe of the guide.
#[test]
fn a_tenant_needs_rights_only_to_its_own_directory() {
    let (server, root) = start();
    add_user(&root, "tenant", "/teams/a/*");
    work_as_tenant(&server);
    assert_eq!(flat_keys(&server), ["/teams/a/"]);

    let tenant = login(&server, "tenant");
    let after_index = tenant.get("/teams/a/").expect("a listing").index;
    let watcher =
        tenant.watch("/teams/a/", &Watch { recursive: true, after_index, ..Watch::default() }).expect("a watcher");
    // As in v2, the pattern matches the directory itself only with a final slash.
    refused(tenant.delete_with(None, "/teams/a", &recursive()), ETCD_API_UNAUTHORIZED);
    tenant.delete_with(None, "/teams/a/", &recursive()).expect("its whole tree");
    tenant.set_with(None, "/teams/a/", "", &Set { dir: true, ..Set::default() }).expect("its directory");
    for action in ["delete", "create"] {
        assert_eq!(watcher.next_within(30_000).expect("an event").action, action);
    }
    tenant.delete_with(None, "/teams/a/", &Delete { dir: true, ..Delete::default() }).expect("its empty directory");
    let entry = tenant.create_in_order("/teams/a/", "job", None).expect("an append").node.expect("a node");
    assert_eq!(flat_keys(&server), ["/teams/a/", &entry.key]);
}

#[test]
fn a_tenant_gives_its_own_directory_a_ttl() {
    let (server, root) = start();
    add_user(&root, "tenant", "/teams/a/*");
    let tenant = login(&server, "tenant");
    tenant.set_with(None, "/teams/a/", "", &Set { dir: true, ..with_ttl() }).expect("its directory");
    tenant.set("/teams/a/key", "1").expect("a set");
    for ttl_ms in [Some(600_000), None, Some(900_000)] {
        let node = tenant.set_with(None, "/teams/a/", "", &Set { ttl_ms, ..update_ttl() }).expect("an update").node;
        assert_eq!(node.expect("a node").ttl, ttl_ms.unwrap_or(0) / 1000);
    }
    let lease = root.kv().get("/teams/a/").expect("the marker").kv().lease;
    root.lease_revoke(None, lease).expect("its end");
    assert_eq!(flat_keys(&server), [""; 0]);
}

/// Gives `/shared` a TTL, which only root may use.
fn refuse_writers_of_a_part(server: &EtcdServer, root: &Client, user: &str) {
    add_user(root, user, "/shared/part/*");
    root.auth().role_grant(user, &["/shared/key"], ETCD_READ_WRITE).expect("a permission");
    root.auth().role_grant(user, &["/shared/"], ETCD_READ).expect("a permission");
    root.auth().role_grant(user, &["/shared/hidden/new/*"], ETCD_READ_WRITE).expect("a permission");
    root.set_with(None, "/shared", "", &Set { dir: true, ..with_ttl() }).expect("a directory");
    root.set("/shared/part/key", "1").expect("a set");
    let revision = root.set("/shared/key", "1").expect("a set").index;
    let narrow = login(server, user);
    for result in [
        narrow.set("/shared/part/key", "2"),
        narrow.set_with(None, "/shared/part/new", "2", &with_ttl()),
        narrow.create_in_order("/shared/part", "2", None),
        narrow.set("/shared/key", "2"),
        narrow.update("/shared/key", "2"),
        narrow.set_with(None, "/shared/key", "2", &with_ttl()),
        narrow.set("/shared/hidden/new/key", "2"),
    ] {
        assert_names(&refused(result, ETCD_API_UNAUTHORIZED), &["'/shared' has a TTL", "have that TTL removed"]);
    }
    assert_eq!(root.get("/shared").expect("a listing").index, revision);
    root.delete_with(None, "/shared", &recursive()).expect("a delete");
}

#[test]
fn a_writer_needs_rights_to_the_whole_directory_that_has_a_ttl() {
    let (server, root) = start();
    refuse_writers_of_a_part(&server, &root, "narrow");
}

#[test]
fn a_writer_that_is_denied_does_not_renew_the_directory() {
    let (server, root) = start();
    add_user(&root, "narrow", "/shared/key");
    root.auth().role_grant("narrow", &["/shared/*"], ETCD_READ).expect("a permission");
    root.set_with(None, "/shared", "", &Set { dir: true, ..with_ttl() }).expect("a directory");
    let left = || root.get("/shared").expect("a listing").node.expect("a node").ttl;
    wait_until("a second has passed", || left() < 600);
    refused(login(&server, "narrow").set_with(None, "/shared/key", "1", &with_ttl()), ETCD_API_UNAUTHORIZED);
    assert!(left() < 600);
}

#[test]
fn a_role_with_one_key_writes_it_and_the_advice_names_only_what_it_lacks() {
    let (server, root) = start();
    add_user(&root, "narrow", "/teams/a/key");
    let narrow = login(&server, "narrow");
    narrow.set_with(None, "/teams/a/key", "1", &with_ttl()).expect("a set");
    narrow.set_with(None, "/teams/a/key", "", &Set { refresh: true, ..with_ttl() }).expect("a refresh");
    let swap = Set { prev_value: Some("0"), ..Set::default() };
    refused(narrow.set_with(None, "/teams/a/key", "2", &swap), ETCD_API_COMPARE_FAILED);
    narrow.delete("/teams/a/key").expect("a delete");
    refused(narrow.update("/teams/a/key", "3"), ETCD_API_KEY_NOT_FOUND);
    narrow.create("/teams/a/key", "3").expect("a create");
    refused(narrow.create("/teams/a/key", "4"), ETCD_API_NODE_EXIST);

    let denial = refused(narrow.set("/teams/b", "5"), ETCD_API_UNAUTHORIZED);
    assert_names(&denial, &["read and write the key '/teams/b' and the prefix '/teams/b/'"]);
    root.auth().role_grant("narrow", &["/teams/b", "/teams/b/*"], ETCD_READ_WRITE).expect("a permission");
    narrow.set("/teams/b", "5").expect("the advice is enough");
}

#[test]
fn a_role_that_may_put_no_marker_creates_its_key_without_one() {
    let (server, root) = start();
    add_user(&root, "narrow", "/teams/a/key");
    root.auth().role_grant("narrow", &["/*"], ETCD_READ).expect("a permission");
    let narrow = login(&server, "narrow");
    narrow.create("/teams/a/key", "1").expect("a create");
    narrow.set("/teams/a/key", "2").expect("a set");
    assert_eq!(flat_keys(&server), ["/teams/a/key"]);
}

#[test]
fn a_file_above_the_key_is_found_wherever_the_role_may_read_it() {
    let (server, root) = start();
    add_user(&root, "reader", "/file/a/*");
    root.auth().role_grant("reader", &["/*"], ETCD_READ).expect("a permission");
    add_user(&root, "owner", "/teams/a*");
    add_user(&root, "single", "/teams/a/b/key");
    root.auth().role_grant("single", &["/teams/a"], ETCD_READ).expect("a permission");
    root.set("/file", "v").expect("a set");
    root.set("/teams/a", "v").expect("a set");
    for (user, key, file) in [
        ("reader", "/file/a/key", "/file"),
        ("reader", "/file/a/b/key", "/file"),
        ("owner", "/teams/a/key", "/teams/a"),
        ("single", "/teams/a/b/key", "/teams/a"),
    ] {
        let client = login(&server, user);
        for result in [client.set(key, "v"), client.update(key, "v"), client.delete(key)] {
            assert_eq!(refused(result, ETCD_API_NOT_DIR).api_cause.as_deref(), Some(file), "{user}");
        }
    }
    refused(login(&server, "reader").create_in_order("/file/a", "v", None), ETCD_API_NOT_DIR);
    assert_eq!(flat_keys(&server), ["/file", "/teams/", "/teams/a"]);
}

mod slow {
    use etcd_test_harness::KvGet;
    use etcd_test_support::EtcdCluster;
    use etcd_test_support::etcd_program::skips_without;

    use super::*;

    // The distribution's etcd does not check the permissions of nested operations, and the newest 3.5 does.
    #[test]
    fn old_and_new_members_decide_alike() {
        if skips_without(&["3.5"]) {
            return;
        }
        let cluster =
            EtcdCluster::start_with(3, v3_only().version("with-v2").enable_v2(false).plain().auth("root", "secret"));
        cluster[1].upgrade("3.5");
        cluster[2].upgrade("3.5");
        cluster.wait_healthy();
        let root = login(&cluster[0], "root");
        add_user(&root, "tenant", "/teams/a/*");
        root.auth().role_grant("tenant", &["/*"], ETCD_READ).expect("a permission");
        // A member on 3.4 would crash on the request with which 3.5 tells this.
        assert!(login(&cluster[1], "root").auth().status().expect("an answer"));
        work_as_tenant(&cluster[0]);
        work_as_tenant(&cluster[1]);
        refuse_writers_of_a_part(&cluster[0], &root, "at-old");
        refuse_writers_of_a_part(&cluster[1], &root, "at-new");

        // This user may put the name of its first try, but none of those that it offers after the conflict.
        let revision = root.create_in_order("/queue", "job", None).expect("an append").index;
        add_user(&root, "narrow", "/queue/");
        root.auth().role_grant("narrow", &["/queue/*"], ETCD_READ).expect("a permission");
        for name in [revision + 1, revision + 2] {
            root.auth().role_grant("narrow", &[&format!("/queue/{name:020}")], ETCD_READ_WRITE).expect("a permission");
        }
        let narrow = login(&cluster[0], "narrow");
        narrow.create_in_order("/queue", "job", None).expect("an append");
        root.create_in_order("/queue", "job", None).expect("an append");
        refused(narrow.create_in_order("/queue", "job", None), ETCD_API_UNAUTHORIZED);

        // This user may write what the calls change, but may not read what their first tries look at.
        add_user(&root, "single", "/teams/a/key*");
        let single = login(&cluster[1], "single");
        single.set("/teams/a/key", "1").expect("a set");
        single.update("/teams/a/key", "2").expect("an update");
        single.set_with(None, "/teams/a/key", "", &Set { refresh: true, ..with_ttl() }).expect("a refresh");
        single.delete_with(None, "/teams/a/key", &recursive()).expect("a delete");

        let states = [0, 1, 2].map(|member| {
            let all = login(&cluster[member], "root").kv().get_with("/", &KvGet::prefix()).expect("a get");
            (all.revision, all.keys())
        });
        assert!(states.iter().all(|state| *state == states[0]), "{states:?}");
    }
}
