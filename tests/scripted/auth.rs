//! The auth API: answers and names. What holds for every call is in `administration`.

use etcd_client::admin::Permission;
use etcd_client::{ErrorKind, Outcome};
use etcd_test_clients::client_over_v2;
use etcd_test_support::{Reply, ScriptedServer};

const EXISTS: &str = "auth: User bob already exists.";

fn methods(server: &ScriptedServer) -> Vec<String> {
    server.requests().iter().map(|request| request.method.clone()).collect()
}

/// A server whose users API answers looks and puts in this way.
fn users(look: Reply, put: Reply) -> ScriptedServer {
    ScriptedServer::by(move |request| if request.method == "GET" { look.clone() } else { put.clone() })
}

fn missing() -> Reply {
    Reply::json(404, r#"{"message":"auth: User bob does not exist."}"#)
}

#[test]
fn adding_a_user_that_exists_sends_no_password() {
    for look in [
        Reply::json(200, r#"{"user":"bob"}"#),
        Reply::json(200, r#"{"user":"bob","roles":[{"role":"r"}]}"#),
        // A role of the user is gone: the user is not.
        Reply::json(404, r#"{"message":"auth: Role r does not exist."}"#),
    ] {
        let server = users(look, Reply::json(200, r#"{"user":"bob","roles":[]}"#));
        let failure = client_over_v2(&server.endpoint()).users().add("bob", "new").wait().expect_err("exists");
        assert_eq!(
            (failure.kind(), failure.http_status(), failure.outcome()),
            (ErrorKind::Auth, Some(409), Outcome::NotApplied)
        );
        assert_eq!(failure.api_message(), Some(EXISTS));
        assert_eq!(failure.endpoint(), Some(server.endpoint().as_str()));
        assert!(failure.to_string().contains("Users::change_password"), "{failure}");
        assert_eq!(methods(&server), ["GET"]);
    }
}

#[test]
fn a_look_that_fails_adds_nobody() {
    for look in [
        Reply::new(500),
        Reply::hang_up(),
        Reply::json(401, r#"{"message":"Insufficient credentials"}"#),
        Reply::json(404, "{}"),
        Reply::json(200, "<html>"),
        Reply::json(200, "{}"),
        Reply::json(404, r#"{"message":"Not found"}"#),
    ] {
        let server = users(look, Reply::json(201, r#"{"user":"bob","roles":null}"#));
        let failure = client_over_v2(&server.endpoint()).users().add("bob", "new").wait().expect_err("unknown");
        assert_eq!(failure.outcome(), Outcome::NotApplied, "{failure:?}");
        assert_eq!(methods(&server), ["GET"]);
    }
}

#[test]
fn two_who_add_the_same_user_are_told() {
    let server = users(missing(), Reply::json(200, r#"{"user":"bob","roles":[]}"#));
    let failure = client_over_v2(&server.endpoint()).users().add("bob", "new").wait().expect_err("made meanwhile");
    assert_eq!(
        (failure.kind(), failure.http_status(), failure.outcome()),
        (ErrorKind::Auth, Some(200), Outcome::Applied)
    );
    assert_eq!(failure.api_message(), Some(EXISTS));
    assert!(failure.to_string().contains("replaced its password"), "{failure}");
}

#[test]
fn a_missing_user_is_known_in_every_wording() {
    for words in ["auth: User bob does not exist.", "auth: User bob does not exist", "auth: User bob doesn't exist."] {
        let server = ScriptedServer::always(Reply::json(404, &format!(r#"{{"message":"{words}"}}"#)));
        let client = client_over_v2(&server.endpoint());
        let failures = [
            client.users().roles("bob").wait().map(drop),
            client.users().remove("bob").wait(),
            client.users().change_password("bob", "x").wait(),
            client.users().grant("bob", ["r"]).wait(),
            client.users().revoke("bob", ["r"]).wait(),
        ];
        for failure in failures.map(|result| result.expect_err("missing")) {
            assert!(failure.is_user_not_found() && !failure.is_role_not_found(), "{failure:?}");
            assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Auth, Outcome::NotApplied));
        }
    }
}

#[test]
fn roles_of_a_user_may_be_objects_names_or_missing() {
    for (body, roles) in [
        (r#"{"user":"bob"}"#, &[][..]),
        (r#"{"user":"bob","roles":null}"#, &[]),
        (r#"{"user":"bob","roles":["r1","r2"]}"#, &["r1", "r2"]),
        (
            r#"{"user":"bob","roles":[{"role":"r1","permissions":{"kv":{"read":[],"write":[]}}},{"role":"r2"}]}"#,
            &["r1", "r2"],
        ),
    ] {
        let server = ScriptedServer::always(Reply::json(200, body));
        assert_eq!(client_over_v2(&server.endpoint()).users().roles("bob").wait().expect(body), roles, "{body}");
    }
    for body in ["{}", "[]", "null", r#"{"user":1}"#, r#"{"user":"bob","roles":{}}"#, r#"{"user":"bob","roles":[1]}"#] {
        let server = ScriptedServer::always(Reply::json(200, body));
        let failure = client_over_v2(&server.endpoint()).users().roles("bob").wait().expect_err(body);
        assert_eq!(failure.kind(), ErrorKind::InvalidResponse, "{body}");
    }
}

#[test]
fn lists_may_be_of_objects_or_of_names() {
    let body = r#"{"users":[{"user":"a","roles":[{"role":"r"}]},"b"],"roles":["r",{"role":"root"}]}"#;
    let server = ScriptedServer::always(Reply::json(200, body));
    let client = client_over_v2(&server.endpoint());
    assert_eq!(client.users().list().wait().expect("users"), ["a", "b"]);
    assert_eq!(client.roles().list().wait().expect("roles"), ["r", "root"]);
}

#[test]
fn a_role_has_prefixes_to_read_and_to_write() {
    for (kv, read, write) in [
        (r#"{"read":["/a","/b*"],"write":null}"#, &["/a", "/b*"][..], &[][..]),
        (r#"{"read":[],"write":["/c"]}"#, &[], &["/c"]),
        ("{}", &[], &[]),
    ] {
        let body = format!(r#"{{"role":"r","permissions":{{"kv":{kv}}}}}"#);
        let server = ScriptedServer::always(Reply::json(200, &body));
        let lists = client_over_v2(&server.endpoint()).roles().paths("r").wait().expect(kv);
        assert_eq!(lists.read, read);
        assert_eq!(lists.write, write);
    }
    let server = ScriptedServer::always(Reply::json(200, r#"{"role":"r"}"#));
    let failure = client_over_v2(&server.endpoint()).roles().paths("r").wait().expect_err("no permissions");
    assert_eq!(failure.kind(), ErrorKind::InvalidResponse);
}

#[test]
fn the_status_is_what_the_server_says() {
    for (body, enabled) in
        [(r#"{"enabled":true}"#, Some(true)), (r#"{"enabled":false}"#, Some(false)), (r#"{"enabled":"no"}"#, None)]
    {
        let server = ScriptedServer::always(Reply::json(200, body));
        assert_eq!(client_over_v2(&server.endpoint()).auth().is_enabled().wait().ok(), enabled, "{body}");
    }
}

#[test]
fn permissions_go_to_the_lists_that_they_name() {
    let server = ScriptedServer::always(Reply::json(200, r#"{"role":"r"}"#));
    let client = client_over_v2(&server.endpoint());
    for (permission, kv) in [
        (Permission::Read, r#"{"read":["/a"],"write":null}"#),
        (Permission::Write, r#"{"read":null,"write":["/a"]}"#),
        (Permission::ReadWrite, r#"{"read":["/a"],"write":["/a"]}"#),
    ] {
        client.roles().grant_paths("r", ["/a"], permission).wait().expect("granted");
        let body = server.requests().pop().expect("a request").text().to_owned();
        assert!(body.ends_with(&format!(r#","grant":{{"kv":{kv}}}}}"#)), "{body}");
    }
}

#[test]
fn what_the_server_would_take_for_something_else_is_never_sent() {
    let server = ScriptedServer::always(Reply::new(500));
    let client = client_over_v2(&server.endpoint());
    const NONE: [&str; 0] = [];
    let refused = [
        ("roles", client.users().grant("bob", NONE).wait()),
        ("roles", client.users().grant("bob", ["r", ""]).wait()),
        ("roles", client.users().revoke("bob", NONE).wait()),
        ("prefixes", client.roles().grant_paths("r", NONE, Permission::Read).wait()),
        ("prefixes", client.roles().grant_paths("r", ["/a", ""], Permission::Read).wait()),
        ("prefixes", client.roles().revoke_paths("r", NONE, Permission::Read).wait()),
        ("password", client.users().add("bob", "").wait()),
        ("password", client.users().change_password("bob", "").wait()),
    ];
    for (argument, result) in refused {
        let failure = result.expect_err(argument);
        assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::InvalidArgument, Outcome::NotApplied));
        assert!(failure.to_string().starts_with(&format!("{argument}: ")), "{failure}");
    }
    assert_eq!(server.connections(), 0);
}

#[test]
fn no_name_leaves_the_auth_api() {
    let server = ScriptedServer::always(Reply::new(200));
    let client = client_over_v2(&server.endpoint());
    for name in ["", "/", "a/b", ".", "..", "../roles/r", "../../keys/a"] {
        let results = [
            client.users().add(name, "p").wait(),
            client.users().change_password(name, "p").wait(),
            client.users().remove(name).wait(),
            client.users().roles(name).wait().map(drop),
            client.users().grant(name, ["r"]).wait(),
            client.users().revoke(name, ["r"]).wait(),
            client.roles().add(name).wait(),
            client.roles().remove(name).wait(),
            client.roles().paths(name).wait().map(drop),
            client.roles().grant_paths(name, ["/a"], Permission::Read).wait(),
            client.roles().revoke_paths(name, ["/a"], Permission::Read).wait(),
        ];
        for failure in results.map(|result| result.expect_err(name)) {
            assert_eq!(failure.kind(), ErrorKind::InvalidArgument, "{name}");
            assert!(failure.to_string().starts_with("user: ") || failure.to_string().starts_with("role: "));
        }
    }
    assert_eq!(server.connections(), 0);
    client.users().remove("a b?c%2F<é>").wait().expect("one segment");
    assert_eq!(server.requests()[0].target, "/v2/auth/users/a%20b%3Fc%252F%3C%C3%A9%3E");
}
