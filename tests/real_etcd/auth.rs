//! The auth API of a real etcd: users, roles, grants, and what they may do with keys.

use etcd_client::admin::Permission;
use etcd_client::keys::{GetOptions, WatchOptions};
use etcd_client::{ApiCode, Client, Error, ErrorKind, Outcome};
use etcd_test_clients::{PATIENT, ValueText, config, ms, text};
use etcd_test_support::{Api, EtcdServer, Oracle};

use crate::without_v2;

const MISSING_ROLE: &str = "auth: Role gone does not exist.";

/// Without users.
fn start() -> EtcdServer {
    // etcd 3.5 can take an outdated user from an earlier batch of writes, unless each batch has only one.
    let flags = (Api::of_this_run() == Api::V3).then_some("--backend-batch-limit=1");
    EtcdServer::builder().without_auth().extra_args(flags).start()
}

fn anybody(server: &EtcdServer) -> Client {
    user(server, "", "")
}

fn user(server: &EtcdServer, name: &str, password: &str) -> Client {
    let config = config(&[server.endpoint()]).protocol(without_v2::protocol()).request_timeout(PATIENT);
    Client::new(config.credentials(name, password)).expect("a client")
}

/// Whether the server takes this password for the user, in the eyes of an independent client. Auth must be on.
fn is_password(server: &EtcdServer, name: &str, password: &str) -> bool {
    let answer = Oracle::new(server.endpoint()).as_user(name, password).get("/v2/keys/");
    assert!(matches!(answer.status, 200 | 401), "{answer:?}");
    answer.status == 200
}

fn assert_refused<T: std::fmt::Debug>(result: Result<T, Error>, http_status: u16, words: &str) -> Error {
    let failure = result.expect_err(words);
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Auth, Outcome::NotApplied), "{failure:?}");
    assert_eq!((failure.http_status(), failure.api_message()), (Some(http_status), Some(words)), "{failure:?}");
    assert!(failure.to_string().contains(failure.endpoint().expect("an endpoint")), "{failure}");
    failure
}

fn assert_unauthorized<T: std::fmt::Debug>(result: Result<T, Error>) {
    let failure = result.expect_err("unauthorized");
    assert_eq!((failure.kind(), failure.api_code()), (ErrorKind::Api, Some(ApiCode::UNAUTHORIZED)), "{failure:?}");
    assert_eq!((failure.http_status(), failure.outcome()), (Some(401), Outcome::NotApplied));
}

// etcd: AuthFlow of client_auth_test.go, and GetRoleUser, UserList, RoleList of ctl_v2_test.go.
#[test]
fn the_whole_life_of_users_and_roles() {
    let server = start();
    let client = anybody(&server);
    let users = client.users();
    let roles = client.roles();
    assert_eq!(users.list().wait().expect("no users"), [""; 0]);
    assert_eq!(roles.list().wait().expect("the built-in role"), ["root"]);

    users.add("bob", "secret").wait().expect("added");
    users.add("a ?b<é>", "secret").wait().expect("added");
    assert_eq!(users.list().wait().expect("users"), ["a ?b<é>", "bob"]);
    assert_eq!(users.roles("bob").wait().expect("bob"), [""; 0]);

    roles.add("reader").wait().expect("added");
    roles.add("writer").wait().expect("added");
    assert_eq!(roles.list().wait().expect("roles"), ["reader", "root", "writer"]);
    assert_refused(roles.add("reader").wait(), 409, "auth: Role reader already exists.");
    assert_refused(roles.add("root").wait(), 403, "auth: Cannot modify role root: is root role.");
    assert_refused(roles.remove("root").wait(), 403, "auth: Cannot modify role root: is root role.");

    roles.grant_paths("reader", ["/a/*", "/b"], Permission::Read).wait().expect("granted");
    roles.grant_paths("reader", ["/c"], Permission::ReadWrite).wait().expect("granted");
    roles.grant_paths("writer", ["/w*"], Permission::Write).wait().expect("granted");
    let assert_paths = |role: &str, read: &[&str], write: &[&str]| {
        let paths = roles.paths(role).wait().expect(role);
        assert_eq!(paths.read, read, "{role}");
        assert_eq!(paths.write, write, "{role}");
    };
    assert_paths("reader", &["/a/*", "/b", "/c"], &["/c"]);
    assert_paths("writer", &[], &["/w*"]);
    assert_refused(
        roles.grant_paths("reader", ["/new", "/b"], Permission::Read).wait(),
        409,
        "auth: Granting duplicate read permission /b",
    );
    roles.revoke_paths("reader", ["/c", "/not-granted"], Permission::ReadWrite).wait().expect("revoked");
    // The grant that was refused has added none of its paths.
    assert_paths("reader", &["/a/*", "/b"], &[]);
    assert_refused(
        roles.revoke_paths("reader", ["/c"], Permission::Read).wait(),
        400,
        "auth: Role not updated. Use grant/revoke to update the role.",
    );

    users.grant("bob", ["writer", "reader"]).wait().expect("granted");
    assert_eq!(users.roles("bob").wait().expect("no blanks before the names"), ["reader", "writer"]);
    assert_refused(users.grant("bob", ["reader"]).wait(), 409, "auth: Granting duplicate role reader for user bob");
    users.revoke("bob", ["writer"]).wait().expect("revoked");
    assert_refused(users.revoke("bob", ["writer"]).wait(), 409, "auth: Revoking ungranted role writer for user bob");
    assert_eq!(users.roles("bob").wait().expect("bob"), ["reader"]);

    roles.remove("reader").wait().expect("removed");
    if !without_v2::knows_the_roles_of_its_users() {
        let failure = assert_refused(users.roles("bob").wait(), 404, "auth: Role reader does not exist.");
        assert!(failure.is_role_not_found() && failure.to_string().contains("revoke"), "{failure}");
        users.revoke("bob", ["reader"]).wait().expect("what the message says helps");
    }
    assert_eq!(users.roles("bob").wait().expect("bob"), [""; 0]);
    users.remove("bob").wait().expect("removed");
    assert_eq!(users.list().wait().expect("users"), ["a ?b<é>"]);
}

#[test]
fn whoever_is_missing_is_not_found() {
    let server = start();
    let client = anybody(&server);
    let users = client.users();
    let roles = client.roles();
    let results = [
        users.roles("bob").wait().map(drop),
        users.remove("bob").wait(),
        users.change_password("bob", "x").wait(),
        users.grant("bob", ["root"]).wait(),
        users.revoke("bob", ["root"]).wait(),
    ];
    for failure in results.map(|result| result.expect_err("missing")) {
        assert!(failure.is_user_not_found() && !failure.is_role_not_found(), "{failure:?}");
        assert_eq!((failure.kind(), failure.http_status()), (ErrorKind::Auth, Some(404)));
    }
    let results = [
        roles.paths("r").wait().map(drop),
        roles.remove("r").wait(),
        roles.grant_paths("r", ["/a"], Permission::Read).wait(),
        roles.revoke_paths("r", ["/a"], Permission::Read).wait(),
    ];
    for failure in results.map(|result| result.expect_err("missing")) {
        assert!(failure.is_role_not_found() && !failure.is_user_not_found(), "{failure:?}");
        assert_eq!((failure.kind(), failure.http_status()), (ErrorKind::Auth, Some(404)));
    }
}

#[test]
fn a_missing_user_is_not_made_by_a_password_change() {
    let server = start();
    let client = anybody(&server);
    // With Go's client, the server makes the user.
    let failure = client.users().change_password("bob", "x").wait().expect_err("missing");
    assert!(failure.is_user_not_found(), "{failure:?}");
    assert_eq!(client.users().list().wait().expect("users"), [""; 0]);
}

#[test]
fn an_existing_user_keeps_its_password_and_a_change_replaces_it() {
    let server = start();
    let client = anybody(&server);
    client.users().add("root", "toor").wait().expect("added");
    client.users().add("bob", "first").wait().expect("added");
    client.roles().add("some").wait().expect("added");
    if without_v2::knows_the_roles_of_its_users() {
        let failure = assert_refused(client.users().grant("bob", ["some", "gone"]).wait(), 404, MISSING_ROLE);
        assert!(failure.is_role_not_found());
        assert_eq!(client.users().roles("bob").wait().expect("all or none"), [""; 0]);
        client.roles().add("gone").wait().expect("added");
    }
    client.users().grant("bob", ["some", "gone"]).wait().expect("granted");
    // Otherwise reads do not need a correct password.
    client.roles().grant_paths("some", ["*"], Permission::Read).wait().expect("granted");
    client.auth().enable().wait().expect("enabled");
    let root = user(&server, "root", "toor");
    assert_refused(root.users().add("bob", "second").wait(), 409, "auth: User bob already exists.");
    assert!(is_password(&server, "bob", "first") && !is_password(&server, "bob", "second"));
    root.users().change_password("bob", "third").wait().expect("changed");
    assert!(is_password(&server, "bob", "third") && !is_password(&server, "bob", "first"));
    root.users().revoke("bob", ["gone"]).wait().expect("the roles are as they were");
    assert_eq!(root.users().roles("bob").wait().expect("bob"), ["some"]);
    root.users().change_password("root", "new").wait().expect("changed");
    assert_refused(root.users().list().wait(), 401, "Insufficient credentials");
    assert_eq!(user(&server, "root", "new").users().roles("root").wait().expect("root"), ["root"]);
}

#[test]
fn auth_is_enabled_by_root_and_disabled_by_nobody_else() {
    let server = start();
    let client = anybody(&server);
    assert!(!client.auth().is_enabled().wait().expect("off"));
    assert_refused(client.auth().disable().wait(), 409, "auth: already disabled");
    let failure = assert_refused(client.auth().enable().wait(), 409, "auth: No root user available, please create one");
    assert!(failure.to_string().contains("Users::add"), "{failure}");
    client.users().add("root", "toor").wait().expect("added");
    client.users().add("bob", "secret").wait().expect("added");
    client.auth().enable().wait().expect("enabled");
    assert!(client.auth().is_enabled().wait().expect("the status needs no user"));

    let root = user(&server, "root", "toor");
    assert_refused(root.auth().enable().wait(), 409, "auth: already enabled");
    assert_refused(root.users().remove("root").wait(), 403, "auth: Cannot delete root user while auth is enabled.");
    // Over TLS the certificate names this user. If it is unknown, etcd answers as if the user of the call were.
    root.users().add("test client", "secret").wait().expect("added");
    for other in [client, user(&server, "bob", "secret"), user(&server, "root", "wrong"), user(&server, "eve", "x")] {
        let auth = other.auth();
        let users = other.users();
        let roles = other.roles();
        let refused = [
            auth.enable().wait(),
            auth.disable().wait(),
            users.add("eve", "x").wait(),
            users.change_password("bob", "x").wait(),
            users.remove("bob").wait(),
            users.roles("root").wait().map(drop),
            users.list().wait().map(drop),
            users.grant("bob", ["root"]).wait(),
            users.revoke("bob", ["root"]).wait(),
            roles.add("r").wait(),
            roles.remove("r").wait(),
            roles.paths("root").wait().map(drop),
            roles.list().wait().map(drop),
            roles.grant_paths("r", ["/a"], Permission::Read).wait(),
            roles.revoke_paths("r", ["/a"], Permission::Read).wait(),
        ];
        for result in refused {
            let failure = assert_refused(result, 401, "Insufficient credentials");
            let ways_out = ["the role root", "a user name and a password are wanted", "wrong user name or password"];
            assert!(ways_out.iter().any(|way_out| failure.to_string().contains(way_out)), "{failure}");
        }
        let members = [other.members().remove(1).wait(), other.members().update(1, ["http://a:1"]).wait()];
        for failure in members.map(|result| result.expect_err("refused")) {
            assert_eq!((failure.kind(), failure.http_status()), (ErrorKind::Members, Some(401)), "{failure:?}");
        }
        if without_v2::shows_members_to_anybody() {
            assert_eq!(other.members().list().wait().expect("needs no user").len(), 1);
        }
    }
    root.auth().disable().wait().expect("disabled");
    assert!(!root.auth().is_enabled().wait().expect("off"));
    assert_eq!(root.users().list().wait().expect("users stay"), ["bob", "root", "test client"]);
}

/// Adds the users root and bob, who may do this with these keys once auth is enabled.
fn let_bob(open: &Client, grants: &[(&[&str], Permission)]) {
    let users = open.users();
    let roles = open.roles();
    users.add("root", "toor").wait().expect("added");
    users.add("bob", "secret").wait().expect("added");
    roles.add("app").wait().expect("added");
    for (keys, permission) in grants {
        roles.grant_paths("app", keys.iter().copied(), *permission).wait().expect("granted");
    }
    users.grant("bob", ["app"]).wait().expect("granted");
}

// etcd: PrefixAccess of client_auth_test.go.
#[test]
fn users_do_with_keys_what_their_roles_allow() {
    let server = start();
    let open = anybody(&server);
    // `/app`: v3 has to look whether the directory above is no file.
    let_bob(&open, &[(&["/app/*"], Permission::ReadWrite), (&["/config", "/app"], Permission::Read)]);
    open.keys().set("/config", "one").wait().expect("auth is off");
    open.auth().enable().wait().expect("enabled");
    let (root, bob, wrong) =
        (user(&server, "root", "toor"), user(&server, "bob", "secret"), user(&server, "bob", "wrong"));

    without_v2::let_no_guest_in(&Oracle::new(server.endpoint()).as_user("root", "toor"));
    assert_unauthorized(open.keys().get("/app/x").wait());
    assert_unauthorized(open.keys().set("/app/x", "nobody").wait());
    bob.keys().set("/app/x", "bob").wait().expect("below its prefix");
    bob.keys().create_in_order("/app/queue", "job").wait().expect("below its prefix");
    assert_eq!(bob.keys().get("/config").wait().expect("read").value_text(), "one");
    bob.keys().get_with("/app/queue", &GetOptions::new().recursive(true)).wait().expect("recursive below a prefix");
    assert_unauthorized(bob.keys().get_with("/", &GetOptions::new().recursive(true)).wait());
    assert_unauthorized(bob.keys().set("/config", "bob").wait());
    assert_unauthorized(bob.keys().get("/other").wait());
    assert_unauthorized(bob.keys().delete("/config").wait());
    assert_unauthorized(wrong.keys().get("/app/x").wait());
    assert_unauthorized(wrong.keys().set("/app/x", "wrong").wait());
    root.keys().set("/other", "root").wait().expect("root may do everything");
    assert_eq!(root.keys().get("/config").wait().expect("read").value_text(), "one");
}

/// On v3 the client sends something else where it expects the key.
#[test]
fn who_may_write_one_key_alone_sets_it_the_first_time_and_the_twentieth() {
    let server = start();
    let open = anybody(&server);
    let_bob(&open, &[(&["/config"], Permission::ReadWrite)]);
    open.keys().set("/config", "0").wait().expect("auth is off");
    open.auth().enable().wait().expect("enabled");
    let bob = user(&server, "bob", "secret");
    for value in (1..=20).map(|time| time.to_string()) {
        assert_eq!(bob.keys().set("/config", &value).wait().expect("its own").value_text(), value);
    }
}

#[test]
fn users_watch_what_they_may_read_and_nothing_else() {
    let server = start();
    let open = anybody(&server);
    let_bob(&open, &[(&["/app/*", "/config"], Permission::Read)]);
    let before = open.keys().set("/before", "").wait().expect("set").node().expect("a node").modified_index();
    for key in ["/config", "/app/x", "/other"] {
        open.keys().set(key, "one").wait().expect("auth is off");
    }
    open.auth().enable().wait().expect("enabled");
    let bob = user(&server, "bob", "secret");
    let first = |key: &str, recursive| {
        let options = WatchOptions::new().after_index(before).recursive(recursive);
        let mut watcher = bob.keys().watch_with(key, &options).expect("a watcher");
        watcher.next().timeout(ms(10_000)).wait()
    };
    assert_eq!(text(first("/config", false).expect("an event").node().expect("a node").key()), "/config");
    assert_eq!(text(first("/app/", true).expect("an event").node().expect("a node").key()), "/app/x");
    assert_unauthorized(first("/other", false));
    assert_unauthorized(first("/", true));
}

// etcd: Issue5182 of v2_curl_test.go.
#[test]
fn guests_do_with_keys_what_their_role_allows() {
    if without_v2::GUESTS.skips() {
        return;
    }
    let server = start();
    let open = anybody(&server);
    open.users().add("root", "toor").wait().expect("added");
    open.keys().set("/config", "one").wait().expect("auth is off");
    open.auth().enable().wait().expect("enabled");
    let root = user(&server, "root", "toor");
    open.keys().set("/app/x", "guest").wait().expect("guests may do everything at first");
    root.roles().revoke_paths("guest", ["/*"], Permission::ReadWrite).wait().expect("the guests' permissions");
    assert_unauthorized(open.keys().get("/app/x").wait());
    root.roles().grant_paths("guest", ["/config"], Permission::Read).wait().expect("granted");
    assert_eq!(open.keys().get("/config").wait().expect("read").value_text(), "one");
    assert_unauthorized(open.keys().set("/config", "guest").wait());
}
