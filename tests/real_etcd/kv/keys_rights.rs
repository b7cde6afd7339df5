//! The permissions that the keys API needs over v3.

use std::thread;
use std::time::Duration;

use etcd_client::admin::Permission;
use etcd_client::keys::{DeleteOptions, PrevExist, SetOptions, WatchOptions};
use etcd_client::kv::GetOptions;
use etcd_client::{ApiCode, Client, Protocol};
use etcd_test_clients::{KeysText, text};
use etcd_test_support::{EtcdServer, wait_until};

use crate::kv::store::{assert_names, client_of, config, refused, v3_only};

fn login(server: &EtcdServer, user: &str) -> Client {
    Client::new(config(server).protocol(Protocol::V3).credentials(user, "secret")).expect("a client")
}

fn start() -> (EtcdServer, Client) {
    let server = v3_only().plain().auth("root", "secret").start();
    let root = login(&server, "root");
    (server, root)
}

/// The user gets a role of the same name.
fn add_user(root: &Client, name: &str, pattern: &str) {
    root.users().add(name, "secret").wait().expect("a user");
    root.roles().add(name).wait().expect("a role");
    root.roles().grant_paths(name, [pattern], Permission::ReadWrite).wait().expect("a permission");
    root.users().grant(name, [name]).wait().expect("a grant");
}

fn flat_keys(server: &EtcdServer) -> Vec<String> {
    server.oracle().v3().all().into_iter().map(|kv| kv.key.escape_ascii().to_string()).collect()
}

fn with_ttl() -> SetOptions {
    SetOptions::new().ttl(Duration::from_secs(600))
}

fn update_ttl() -> SetOptions {
    with_ttl().prev_exist(PrevExist::Exist)
}

fn recursive() -> DeleteOptions {
    DeleteOptions::new().recursive(true)
}

/// Makes every kind of write below `/teams/a/`, and leaves it empty.
fn work_as_tenant(server: &EtcdServer) {
    let tenant = login(server, "tenant");
    tenant.keys().set_with("/teams/a/members/one", "1", &with_ttl()).wait().expect("a set");
    tenant.keys().set_with("/teams/a/members/one", "", &with_ttl().refresh(true)).wait().expect("a refresh");
    tenant.keys().create("/teams/a/leader", "1").wait().expect("a create");
    tenant.keys().update("/teams/a/leader", "2").wait().expect("an update");
    tenant.keys().set_with("/teams/a/leader", "3", &SetOptions::new().prev_value("2")).wait().expect("a swap");
    tenant.keys().set_with("/teams/a/empty", "", &SetOptions::new().dir(true)).wait().expect("a directory");
    // Several clients conflict, and so send nested transactions.
    thread::scope(|scope| {
        for producer in [(); 4].map(|()| login(server, "tenant")) {
            scope.spawn(move || {
                for _ in 0..20 {
                    producer.keys().create_in_order("/teams/a/jobs", "job").wait().expect("an append");
                }
            });
        }
    });
    assert_eq!(
        tenant.keys().get("/teams/a/jobs").wait().expect("a listing").node().expect("a node").children().len(),
        80
    );

    refused(tenant.keys().create("/teams/a/leader", "4").wait(), ApiCode::NODE_EXIST);
    refused(tenant.keys().set("/teams/a/leader/below", "4").wait(), ApiCode::NOT_DIR);
    refused(tenant.keys().set("/teams/a/members", "4").wait(), ApiCode::NOT_FILE);
    let missing = refused(tenant.keys().delete("/teams/a/x/y/z").wait(), ApiCode::KEY_NOT_FOUND);
    assert_eq!(missing.api_cause(), Some("/teams/a/x"));
    refused(tenant.keys().set("/teams/b/key", "4").wait(), ApiCode::UNAUTHORIZED);
    refused(tenant.keys().create_in_order("/teams/b", "4").wait(), ApiCode::UNAUTHORIZED);
    refused(tenant.keys().delete_with("/teams/", &recursive()).wait(), ApiCode::UNAUTHORIZED);

    // One directory has its TTL from the start, and the other gets it when it is full.
    tenant.keys().set_with("/teams/a/service", "", &with_ttl().dir(true)).wait().expect("a directory with a TTL");
    tenant.keys().set("/teams/a/service/deep/host", "1").wait().expect("a plain child");
    tenant.keys().set_with("/teams/a/service/beat", "1", &with_ttl()).wait().expect("a child with a TTL");
    tenant.keys().set_with("/teams/a/service", "", &update_ttl().refresh(true)).wait().expect("its refresh");
    tenant.keys().set_with("/teams/a/jobs", "", &update_ttl()).wait().expect("a TTL for a queue");
    tenant.keys().create_in_order("/teams/a/jobs", "job").wait().expect("an append");
    tenant.keys().delete_with("/teams/a/service", &recursive()).wait().expect("a tree");

    tenant.keys().delete("/teams/a/leader").wait().expect("a delete");
    tenant.keys().delete_with("/teams/a/empty", &DeleteOptions::new().dir(true)).wait().expect("an empty directory");
    tenant.keys().delete_with("/teams/a/members", &recursive()).wait().expect("a tree");
    tenant.keys().delete_with("/teams/a/jobs", &recursive()).wait().expect("a queue");
}

// This is the recipe of the guide.
#[test]
fn a_tenant_needs_rights_only_to_its_own_directory() {
    let (server, root) = start();
    add_user(&root, "tenant", "/teams/a/*");
    work_as_tenant(&server);
    assert_eq!(flat_keys(&server), ["/teams/a/"]);

    let tenant = login(&server, "tenant");
    let after_index = tenant.keys().get("/teams/a/").wait().expect("a listing").index();
    let mut watcher = tenant
        .keys()
        .watch_with("/teams/a/", &WatchOptions::new().recursive(true).after_index(after_index))
        .expect("a watcher");
    // As in v2, the pattern matches the directory itself only with a final slash.
    refused(tenant.keys().delete_with("/teams/a", &recursive()).wait(), ApiCode::UNAUTHORIZED);
    tenant.keys().delete_with("/teams/a/", &recursive()).wait().expect("its whole tree");
    tenant.keys().set_with("/teams/a/", "", &SetOptions::new().dir(true)).wait().expect("its directory");
    for action in ["delete", "create"] {
        assert_eq!(watcher.next().timeout(Duration::from_secs(30)).wait().expect("an event").action_name(), action);
    }
    tenant.keys().delete_with("/teams/a/", &DeleteOptions::new().dir(true)).wait().expect("its empty directory");
    let entry = tenant.keys().create_in_order("/teams/a/", "job").wait().expect("an append");
    assert_eq!(flat_keys(&server), ["/teams/a/", &text(entry.node().expect("a node").key())]);
}

#[test]
fn a_tenant_gives_its_own_directory_a_ttl() {
    let (server, root) = start();
    add_user(&root, "tenant", "/teams/a/*");
    let tenant = login(&server, "tenant");
    tenant.keys().set_with("/teams/a/", "", &with_ttl().dir(true)).wait().expect("its directory");
    tenant.keys().set("/teams/a/key", "1").wait().expect("a set");
    for seconds in [Some(600), None, Some(900)] {
        let mut update = SetOptions::new().prev_exist(PrevExist::Exist);
        if let Some(seconds) = seconds {
            update = update.ttl(Duration::from_secs(seconds));
        }
        let response = tenant.keys().set_with("/teams/a/", "", &update).wait().expect("an update");
        assert_eq!(response.node().expect("a node").ttl_seconds(), seconds.map(u64::cast_signed));
    }
    let lease = root.kv().get("/teams/a/").wait().expect("the marker").kvs[0].lease().expect("a lease");
    root.leases().revoke(lease).wait().expect("its end");
    assert_eq!(flat_keys(&server), [""; 0]);
}

/// Gives `/shared` a TTL, which only root may use.
fn refuse_writers_of_a_part(server: &EtcdServer, root: &Client, user: &str) {
    add_user(root, user, "/shared/part/*");
    root.roles().grant_paths(user, ["/shared/key"], Permission::ReadWrite).wait().expect("a permission");
    root.roles().grant_paths(user, ["/shared/"], Permission::Read).wait().expect("a permission");
    root.roles().grant_paths(user, ["/shared/hidden/new/*"], Permission::ReadWrite).wait().expect("a permission");
    root.keys().set_with("/shared", "", &with_ttl().dir(true)).wait().expect("a directory");
    root.keys().set("/shared/part/key", "1").wait().expect("a set");
    let revision = root.keys().set("/shared/key", "1").wait().expect("a set").index();
    let narrow = login(server, user);
    for result in [
        narrow.keys().set("/shared/part/key", "2").wait(),
        narrow.keys().set_with("/shared/part/new", "2", &with_ttl()).wait(),
        narrow.keys().create_in_order("/shared/part", "2").wait(),
        narrow.keys().set("/shared/key", "2").wait(),
        narrow.keys().update("/shared/key", "2").wait(),
        narrow.keys().set_with("/shared/key", "2", &with_ttl()).wait(),
        narrow.keys().set("/shared/hidden/new/key", "2").wait(),
    ] {
        assert_names(&refused(result, ApiCode::UNAUTHORIZED), &["'/shared' has a TTL", "have that TTL removed"]);
    }
    assert_eq!(root.keys().get("/shared").wait().expect("a listing").index(), revision);
    root.keys().delete_with("/shared", &recursive()).wait().expect("a delete");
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
    root.roles().grant_paths("narrow", ["/shared/*"], Permission::Read).wait().expect("a permission");
    root.keys().set_with("/shared", "", &with_ttl().dir(true)).wait().expect("a directory");
    let left =
        || root.keys().get("/shared").wait().expect("a listing").node().expect("a node").ttl_seconds().expect("a TTL");
    wait_until("a second has passed", || left() < 600);
    refused(login(&server, "narrow").keys().set_with("/shared/key", "1", &with_ttl()).wait(), ApiCode::UNAUTHORIZED);
    assert!(left() < 600);
}

#[test]
fn a_role_with_one_key_writes_it_and_the_advice_names_only_what_it_lacks() {
    let (server, root) = start();
    add_user(&root, "narrow", "/teams/a/key");
    let narrow = login(&server, "narrow");
    narrow.keys().set_with("/teams/a/key", "1", &with_ttl()).wait().expect("a set");
    narrow.keys().set_with("/teams/a/key", "", &with_ttl().refresh(true)).wait().expect("a refresh");
    let swap = SetOptions::new().prev_value("0");
    refused(narrow.keys().set_with("/teams/a/key", "2", &swap).wait(), ApiCode::COMPARE_FAILED);
    narrow.keys().delete("/teams/a/key").wait().expect("a delete");
    refused(narrow.keys().update("/teams/a/key", "3").wait(), ApiCode::KEY_NOT_FOUND);
    narrow.keys().create("/teams/a/key", "3").wait().expect("a create");
    refused(narrow.keys().create("/teams/a/key", "4").wait(), ApiCode::NODE_EXIST);

    let denial = refused(narrow.keys().set("/teams/b", "5").wait(), ApiCode::UNAUTHORIZED);
    assert_names(&denial, &["read and write the key '/teams/b' and the prefix '/teams/b/'"]);
    root.roles().grant_paths("narrow", ["/teams/b", "/teams/b/*"], Permission::ReadWrite).wait().expect("a permission");
    narrow.keys().set("/teams/b", "5").wait().expect("the advice is enough");
}

#[test]
fn a_role_that_may_put_no_marker_creates_its_key_without_one() {
    let (server, root) = start();
    add_user(&root, "narrow", "/teams/a/key");
    root.roles().grant_paths("narrow", ["/*"], Permission::Read).wait().expect("a permission");
    let narrow = login(&server, "narrow");
    narrow.keys().create("/teams/a/key", "1").wait().expect("a create");
    narrow.keys().set("/teams/a/key", "2").wait().expect("a set");
    assert_eq!(flat_keys(&server), ["/teams/a/key"]);
}

#[test]
fn a_file_above_the_key_is_found_wherever_the_role_may_read_it() {
    let (server, root) = start();
    add_user(&root, "reader", "/file/a/*");
    root.roles().grant_paths("reader", ["/*"], Permission::Read).wait().expect("a permission");
    add_user(&root, "owner", "/teams/a*");
    add_user(&root, "single", "/teams/a/b/key");
    root.roles().grant_paths("single", ["/teams/a"], Permission::Read).wait().expect("a permission");
    root.keys().set("/file", "v").wait().expect("a set");
    root.keys().set("/teams/a", "v").wait().expect("a set");
    for (user, key, file) in [
        ("reader", "/file/a/key", "/file"),
        ("reader", "/file/a/b/key", "/file"),
        ("owner", "/teams/a/key", "/teams/a"),
        ("single", "/teams/a/b/key", "/teams/a"),
    ] {
        let client = login(&server, user);
        for result in [
            client.keys().set(key, "v").wait(),
            client.keys().update(key, "v").wait(),
            client.keys().delete(key).wait(),
        ] {
            assert_eq!(refused(result, ApiCode::NOT_DIR).api_cause(), Some(file), "{user}");
        }
    }
    refused(login(&server, "reader").keys().create_in_order("/file/a", "v").wait(), ApiCode::NOT_DIR);
    assert_eq!(flat_keys(&server), ["/file", "/teams/", "/teams/a"]);
}

mod slow {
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
        root.roles().grant_paths("tenant", ["/*"], Permission::Read).wait().expect("a permission");
        // A member on 3.4 would crash on the request with which 3.5 tells this.
        assert!(login(&cluster[1], "root").auth().is_enabled().wait().expect("an answer"));
        work_as_tenant(&cluster[0]);
        work_as_tenant(&cluster[1]);
        refuse_writers_of_a_part(&cluster[0], &root, "at-old");
        refuse_writers_of_a_part(&cluster[1], &root, "at-new");

        // This user may put the name of its first try, but none of those that it offers after the conflict.
        let revision = root.keys().create_in_order("/queue", "job").wait().expect("an append").index();
        add_user(&root, "narrow", "/queue/");
        root.roles().grant_paths("narrow", ["/queue/*"], Permission::Read).wait().expect("a permission");
        for name in [revision + 1, revision + 2] {
            root.roles()
                .grant_paths("narrow", [format!("/queue/{name:020}")], Permission::ReadWrite)
                .wait()
                .expect("a permission");
        }
        let narrow = login(&cluster[0], "narrow");
        narrow.keys().create_in_order("/queue", "job").wait().expect("an append");
        root.keys().create_in_order("/queue", "job").wait().expect("an append");
        refused(narrow.keys().create_in_order("/queue", "job").wait(), ApiCode::UNAUTHORIZED);

        // This user may write what the calls change, but may not read what their first tries look at.
        add_user(&root, "single", "/teams/a/key*");
        let single = login(&cluster[1], "single");
        single.keys().set("/teams/a/key", "1").wait().expect("a set");
        single.keys().update("/teams/a/key", "2").wait().expect("an update");
        single.keys().set_with("/teams/a/key", "", &with_ttl().refresh(true)).wait().expect("a refresh");
        single.keys().delete_with("/teams/a/key", &recursive()).wait().expect("a delete");

        let states = [0, 1, 2].map(|member| {
            let all = login(&cluster[member], "root")
                .kv()
                .get_with("/", &GetOptions::new().prefix(true))
                .wait()
                .expect("a get");
            (all.header.revision, all.kvs.keys_text())
        });
        assert!(states.iter().all(|state| *state == states[0]), "{states:?}");
    }
}

#[test]
fn the_index_for_a_watch_needs_the_same_rights_as_the_watch() {
    let (server, root) = start();
    add_user(&root, "tenant", "/teams/a/*");
    add_user(&root, "reader", "/teams/a/leader");
    let now = root.keys().set("/teams/a/leader", "1").wait().expect("a set").index();
    let cases = [
        ("tenant", "/teams/a/leader", true, true),
        ("tenant", "/teams/a/", true, true),
        ("tenant", "/teams/b", false, false),
        ("tenant", "/teams", true, false),
        ("tenant", "/", true, false),
        ("reader", "/teams/a/leader", false, true),
        ("reader", "/teams/a/leader", true, false),
    ];
    for (user, key, recursive, is_allowed) in cases {
        let client = login(&server, user);
        let expected = if is_allowed { Ok(now) } else { Err(Some(ApiCode::UNAUTHORIZED)) };
        let index = client.keys().watch_index(key, recursive).wait();
        assert_eq!(index.map_err(|error| error.api_code()), expected, "{user}, {key}, recursive: {recursive}");
        let watcher = client.keys().watch_with(key, &WatchOptions::new().recursive(recursive)).expect("a watcher");
        assert_eq!(watcher.ready().wait().is_ok(), is_allowed, "the watch of {user}, {key}, recursive: {recursive}");
    }
}

#[test]
fn a_login_tells_whether_etcd_has_checked_the_password_just_now() {
    let (server, root) = start();
    add_user(&root, "tenant", "/teams/a/*");
    let tenant = login(&server, "tenant");
    assert!(tenant.auth().login().wait().expect("the right password"));
    assert!(!client_of(&server).auth().login().wait().expect("no password"));
    refused(login(&server, "stranger").auth().login().wait(), ApiCode::AUTH_FAILED);

    // The client still has the token of its first login.
    root.users().change_password("tenant", "another").wait().expect("a new password");
    refused(tenant.auth().login().wait(), ApiCode::AUTH_FAILED);

    root.auth().disable().wait().expect("no authentication");
    assert!(!root.auth().login().wait().expect("a password that nobody checks"));
    root.auth().enable().wait().expect("authentication");
    assert!(root.auth().login().wait().expect("the right password"));
}
