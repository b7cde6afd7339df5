//! `etcdserver/api/v2http/client_auth_test.go`: users, roles, and what they open.

use etcd_client::admin::{Permission, RolePrefixes};
use etcd_client::keys::GetOptions;
use etcd_client::{ApiCode, Client, ErrorKind};
use etcd_test_clients::{PATIENT, ValueText, client_over_v2, config_over_v2};
use etcd_test_support::{EtcdServer, Reply, ScriptedServer};

use crate::scripted::of_answer;
use crate::space::refusal;

const NOBODY: &str = r#"{"message":"auth: User alice does not exist."}"#;
const ALICE: &str = r#"{"user":"alice","roles":["alicerole","guest"]}"#;
const MANAGER: &str = r#"{"role":"manager","permissions":{"kv":{"read":null,"write":null}}}"#;
const INSUFFICIENT: &str = r#"{"message":"Insufficient credentials"}"#;

fn logged_in(endpoint: String, user: &str, password: &str) -> Client {
    Client::new(config_over_v2(&[endpoint]).credentials(user, password).request_timeout(PATIENT)).expect("a client")
}

fn without_user(endpoint: String) -> Client {
    Client::new(config_over_v2(&[endpoint]).request_timeout(PATIENT)).expect("a client")
}

/// What the call says when the first look finds no user and the change is answered like this.
fn after_a_look<T>(reply: Reply, call: impl FnOnce(&Client) -> T) -> T {
    let server = ScriptedServer::by(move |request| match request.method.as_str() {
        "GET" => Reply::json(404, NOBODY),
        _ => reply.clone(),
    });
    call(&client_over_v2(&server.endpoint()))
}

#[test]
fn auth_flow() {
    let add = |client: &Client| client.users().add("alice", "goodpassword").wait();
    // 1. JSON that the server cannot read, and 2. a user who may not do it.
    let words = r#"{"message":"Invalid JSON in request body."}"#;
    let error = after_a_look(Reply::json(400, words), add).expect_err("refused");
    assert_eq!((error.kind(), error.http_status()), (ErrorKind::Auth, Some(400)));
    let error = after_a_look(Reply::json(401, INSUFFICIENT), add).expect_err("refused");
    assert_eq!((error.kind(), error.http_status()), (ErrorKind::Auth, Some(401)));
    assert_eq!(error.api_message(), Some("Insufficient credentials"));
    // 3. The users, and 4. one of them. Differs from Go, which puts an empty name before each role.
    let users = r#"{"users":[{"user":"alice","roles":[{"role":"alicerole","permissions":{"kv":{"read":null,"write":null}}},{"role":"guest","permissions":{"kv":{"read":null,"write":null}}}]},{"user":"bob","roles":[{"role":"guest","permissions":{"kv":{"read":null,"write":null}}}]},{"user":"root","roles":[{"role":"root","permissions":{"kv":{"read":null,"write":null}}}]}]}"#;
    let listed = of_answer(Reply::json(200, users), |client| client.users().list().wait());
    assert_eq!(listed.expect("three"), ["alice", "bob", "root"]);
    let alice = r#"{"user":"alice","roles":[{"role":"alicerole","permissions":{"kv":{"read":null,"write":null}}}]}"#;
    let roles = of_answer(Reply::json(200, alice), |client| client.users().roles("alice").wait());
    assert_eq!(roles.expect("one"), ["alicerole"]);
    // 5. Created, 6. removed, 7. changed and 8. granted.
    after_a_look(Reply::json(201, r#"{"user":"alice","roles":null}"#), add).expect("created");
    of_answer(Reply::new(200), |client| client.users().remove("alice").wait()).expect("removed");
    let change = |client: &Client| client.users().change_password("alice", "goodpassword").wait();
    of_answer(Reply::json(200, ALICE), change).expect("changed");
    of_answer(Reply::json(200, ALICE), |client| client.users().grant("alice", ["alicerole"]).wait()).expect("granted");
    // 9. A user who is not there, in the words of this test.
    let missing = Reply::json(404, r#"{"message":"auth: User alice doesn't exist."}"#);
    let error = of_answer(missing, |client| client.users().roles("alice").wait()).expect_err("nobody");
    assert!(error.is_user_not_found() && error.kind() == ErrorKind::Auth, "{error:?}");
    // 10. A role, 11. removed, 12. created and 13. revoked.
    let read = of_answer(Reply::json(200, MANAGER), |client| client.roles().paths("manager").wait());
    assert_eq!(read.expect("read"), RolePrefixes::default());
    of_answer(Reply::new(200), |client| client.roles().remove("manager").wait()).expect("removed");
    let created = r#"{"role":"manager","permissions":{"kv":{"read":[],"write":[]}}}"#;
    of_answer(Reply::json(201, created), |client| client.roles().add("manager").wait()).expect("created");
    let revoke = |client: &Client| client.roles().revoke_paths("manager", ["foo"], Permission::Read).wait();
    of_answer(Reply::json(200, MANAGER), revoke).expect("revoked");
    // 14. The roles.
    let roles = r#"{"roles":[{"role":"awesome","permissions":{"kv":{"read":null,"write":null}}},{"role":"guest","permissions":{"kv":{"read":null,"write":null}}},{"role":"root","permissions":{"kv":{"read":null,"write":null}}}]}"#;
    let listed = of_answer(Reply::json(200, roles), |client| client.roles().list().wait());
    assert_eq!(listed.expect("three"), ["awesome", "guest", "root"]);
    // 15. On or off, 16. on, 17. off by root, 18. not by another.
    let is_enabled = of_answer(Reply::json(200, r#"{"enabled":true}"#), |client| client.auth().is_enabled().wait());
    assert!(is_enabled.expect("on"));
    of_answer(Reply::new(200), |client| client.auth().enable().wait()).expect("enabled");
    let server = ScriptedServer::by(|request| match request.header("authorization") {
        Some("Basic cm9vdDpnb29k") => Reply::new(200), // root:good
        _ => Reply::json(401, INSUFFICIENT),
    });
    let disable = |password: &str| logged_in(server.endpoint(), "root", password).auth().disable().wait();
    disable("good").expect("disabled");
    let error = disable("bad").expect_err("refused");
    assert_eq!((error.kind(), error.http_status()), (ErrorKind::Auth, Some(401)));
}

#[test]
fn get_user_granted_with_nonexisting_role() {
    let etcd = EtcdServer::start();
    let client = without_user(etcd.endpoint());
    client.users().add("root", "good").wait().expect("added");
    client.roles().add("foo").wait().expect("added");
    client.users().grant("root", ["foo"]).wait().expect("granted");
    client.roles().remove("foo").wait().expect("removed");
    // The server leaves out what it does not find.
    assert_eq!(client.users().list().wait().expect("listed"), ["root"]);
    let users =
        r#"{"users":[{"user":"root","roles":[{"role":"root","permissions":{"kv":{"read":null,"write":null}}}]}]}"#;
    let listed = of_answer(Reply::json(200, users), |client| client.users().list().wait());
    assert_eq!(listed.expect("listed"), ["root"]);
}

/// An etcd with auth, where root's password is "good".
struct Guarded {
    etcd: EtcdServer,
    root: Client,
}

impl Guarded {
    fn start() -> Guarded {
        let etcd = EtcdServer::start();
        without_user(etcd.endpoint()).users().add("root", "good").wait().expect("added");
        let root = logged_in(etcd.endpoint(), "root", "good");
        for key in ["/foo", "/bar"] {
            root.keys().set(key, "").wait().expect("set");
        }
        root.auth().enable().wait().expect("enabled");
        // A request without a user name runs as the guest, which has all permissions at first.
        root.roles().revoke_paths("guest", ["/*"], Permission::ReadWrite).wait().expect("revoked");
        Guarded { etcd, root }
    }

    fn role(&self, role: &str, prefix: Option<&str>) {
        self.root.roles().add(role).wait().expect("added");
        if let Some(prefix) = prefix {
            self.root.roles().grant_paths(role, [prefix], Permission::ReadWrite).wait().expect("granted");
        }
    }

    fn user(&self, user: &str, roles: &[&str]) {
        self.root.users().add(user, "good").wait().expect("added");
        self.root.users().grant(user, roles.iter().copied()).wait().expect("granted");
    }

    fn anybody(&self) -> Client {
        client_over_v2(&self.etcd.endpoint())
    }

    fn client(&self, user: &str, password: &str) -> Client {
        logged_in(self.etcd.endpoint(), user, password)
    }
}

/// Whether the client is root, and whether it may have the key, and all below it.
fn access(client: &Client, key: &str) -> [bool; 3] {
    let may = |recursive| match client.keys().get_with(key, &GetOptions::new().recursive(recursive)).wait() {
        Ok(_) => true,
        Err(error) => {
            assert_eq!((error.kind(), error.api_code()), (ErrorKind::Api, Some(ApiCode::UNAUTHORIZED)), "{error:?}");
            false
        }
    };
    let is_root = match client.users().list().wait() {
        Ok(_) => true,
        Err(error) => {
            assert_eq!((error.kind(), error.http_status()), (ErrorKind::Auth, Some(401)), "{error:?}");
            false
        }
    };
    [is_root, may(false), may(true)]
}

#[test]
fn prefix_access() {
    let guarded = Guarded::start();
    guarded.role("exact", Some("/foo"));
    guarded.role("prefix", Some("/foo*"));
    guarded.role("nothing", None);
    guarded.user("exact", &["exact"]);
    guarded.user("prefix", &["prefix"]);
    guarded.user("several", &["nothing", "exact"]);
    let cases = [
        ("root", access(&guarded.root, "/foo"), [true, true, true]),
        ("a key", access(&guarded.client("exact", "good"), "/foo"), [false, true, false]),
        ("a prefix", access(&guarded.client("prefix", "good"), "/foo"), [false, true, true]),
        ("a bad password", access(&guarded.client("prefix", "bad"), "/foo"), [false, false, false]),
        ("nobody", access(&guarded.client("nobody", "good"), "/foo"), [false, false, false]),
        ("several roles", access(&guarded.client("several", "good"), "/foo"), [false, true, false]),
        ("a guest without rights", access(&guarded.anybody(), "/foo"), [false, false, false]),
    ];
    for (name, found, expected) in cases {
        assert_eq!(found, expected, "{name}");
    }
    guarded.root.roles().grant_paths("guest", ["/foo*"], Permission::ReadWrite).wait().expect("granted");
    assert_eq!(access(&guarded.anybody(), "/foo"), [false, true, true], "a guest");
    assert_eq!(access(&guarded.anybody(), "/bar"), [false, false, false], "a guest elsewhere");
    // An Authorization header that is not well formed is one that no client sends.
}

#[test]
fn user_from_basic_auth() {
    let guarded = Guarded::start();
    guarded.role("all", Some("/foo"));
    guarded.user("user", &["all"]);
    let cases = [
        ("valid", guarded.client("user", "good"), true),
        ("bad password", guarded.client("user", "badpass"), false),
        ("no password", guarded.client("user", ""), false),
        ("missing user", guarded.client("missing", "badpass"), false),
        ("no name at all", guarded.anybody(), false),
    ];
    for (name, client, is_known) in cases {
        let answer = client.keys().get("/foo").wait();
        assert_eq!(answer.is_ok(), is_known, "{name}");
        if let Err(error) = answer {
            assert_eq!((error.api_code(), error.http_status()), (Some(ApiCode::UNAUTHORIZED), Some(401)), "{name}");
        }
    }
}

// From `tests/e2e/v2_curl_test.go`: the slash at the end of a key decides whether a grant covers it.
#[test]
fn v2_curl_issue5182() {
    let etcd = EtcdServer::start();
    let anybody = without_user(etcd.endpoint());
    anybody.keys().set("/foo", "bar").wait().expect("set");
    anybody.users().add("foo", "pass").wait().expect("added");
    anybody.roles().add("foo").wait().expect("added");
    anybody.roles().grant_paths("foo", ["/foo/*"], Permission::Read).wait().expect("granted");
    let paths = anybody.roles().paths("foo").wait().expect("a role");
    assert_eq!(paths.read, ["/foo/*"]);
    assert!(paths.write.is_empty(), "{paths:?}");
    anybody.users().grant("foo", ["foo"]).wait().expect("granted");
    assert_eq!(anybody.users().roles("foo").wait().expect("a user"), ["foo"]);
    anybody.users().add("root", "a").wait().expect("added");
    anybody.auth().enable().wait().expect("enabled");
    let get = |user: &str, password: &str| logged_in(etcd.endpoint(), user, password).keys().get("/foo/").wait();
    assert_eq!(get("root", "a").expect("root may").value_text(), "bar");
    assert_eq!(get("foo", "pass").expect("the user may").value_text(), "bar");
    let error = refusal(get("foo", ""), ApiCode::UNAUTHORIZED);
    assert_eq!(error.api_message(), Some("The request requires user authentication"));
}
