//! Users of etcd v3, who log in: whatever becomes of their tokens, their calls go on.

use std::thread;
use std::time::Instant;

use etcd_test_harness::capi::admin::roles::ETCD_READ_WRITE;
use etcd_test_harness::capi::refusal_codes::{
    ETCD_API_AUTH_FAILED, ETCD_API_INVALID_AUTH_TOKEN, ETCD_API_PERMISSION_DENIED,
};
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Context, Delete, Failure, KvWatch, Txn, Watch, Watcher};
use etcd_test_support::etcd_program::skips_without;
use etcd_test_support::{EtcdServer, TlsFiles, wait_until};

/// Of v3 alone, with the user root, who may do everything.
fn start(arguments: &[&str]) -> EtcdServer {
    let builder = EtcdServer::builder().plain().enable_v2(false);
    builder.auth("root", "toor").extra_args(arguments.iter().copied()).start()
}

fn user(server: &EtcdServer, name: &str, password: &str) -> Client {
    Config::new(&[server.endpoint()]).credentials(name, password).build()
}

fn logins(server: &EtcdServer) -> u64 {
    server.count_of_calls("Authenticate")
}

fn assert_unauthorized(failure: &Failure) {
    assert_eq!((failure.status, failure.api_code), (ETCD_ERR_API, ETCD_API_UNAUTHORIZED), "{failure:?}");
    assert_eq!((failure.http_status, failure.outcome), (401, ETCD_NOT_APPLIED));
    assert_eq!(failure.api_message.as_deref(), Some("The request requires user authentication"));
}

#[test]
fn one_login_serves_all_threads_and_lasts() {
    let server = start(&[]);
    let client = user(&server, "root", "toor");
    let before = logins(&server);
    thread::scope(|scope| {
        for number in 0..16 {
            let client = &client;
            scope.spawn(move || client.set(&format!("/{number}"), "x").expect("a set"));
        }
    });
    client.members_list(None).expect("the members");
    assert_eq!(logins(&server) - before, 1);
}

#[test]
fn an_expired_token_is_renewed() {
    let server = start(&["--auth-token-ttl=1", "--logger=zap", "--log-level=debug"]);
    let client = user(&server, "root", "toor");
    client.create("/first", "x").expect("a token that is fresh");
    let before = logins(&server);
    wait_until("the server has forgotten the token", || server.log().contains("deleted a simple token"));
    client.create("/second", "x").expect("another token");
    assert_eq!(logins(&server) - before, 1);
}

#[test]
fn a_given_token_that_etcd_refuses_ends_calls_and_watchers_without_a_login() {
    let server = start(&[]);
    let (client, before) = (Config::new(&[server.endpoint()]).token("unknown.1").build(), logins(&server));
    let watcher = client.kv().watch("k", &KvWatch::prefix()).expect("a watcher");
    let failures = [
        client.kv().put("a", "1").map(drop).expect_err("a put"),
        client.lock(None, "job", "", 60_000).map(drop).expect_err("a lock"),
        watcher.ready_with(None).map(drop).expect_err("a watch"),
    ];
    // For a watch, etcd before 3.4.22 and 3.5.6 names the permission instead of the token.
    for failure in failures {
        assert_eq!((failure.status, failure.outcome), (ETCD_ERR_API, ETCD_NOT_APPLIED), "{failure:?}");
        assert!([ETCD_API_INVALID_AUTH_TOKEN, ETCD_API_PERMISSION_DENIED].contains(&failure.api_code), "{failure:?}");
    }
    assert_eq!(logins(&server), before);
}

#[test]
fn a_restarted_server_knows_no_token_and_gets_another() {
    let server = start(&[]);
    let client = user(&server, "root", "toor");
    client.create("/first", "x").expect("a set");
    server.restart();
    client.create("/second", "x").expect("a set");
}

#[test]
fn an_old_password_is_refused_once_it_was_changed() {
    let server = start(&[]);
    let root = user(&server, "root", "toor");
    root.auth().user_add("bob", "first").expect("added");
    root.auth().role_add("all").expect("added");
    root.auth().role_grant("all", &["*"], ETCD_READ_WRITE).expect("granted");
    root.auth().user_grant("bob", &["all"]).expect("granted");
    let bob = user(&server, "bob", "first");
    bob.set("/a", "x").expect("the first password");
    root.auth().user_change_password("bob", "second").expect("changed");
    assert_unauthorized(&bob.set("/a", "y").expect_err("the first password"));
    assert_unauthorized(&bob.get("/a").expect_err("the first password"));
    user(&server, "bob", "second").set("/a", "z").expect("the second password");
    root.auth().user_change_password("root", "new").expect("its own");
    assert_unauthorized(&root.get("/a").expect_err("its own password is another one"));
}

#[test]
fn a_user_is_asked_for_as_soon_as_auth_is_enabled() {
    let server = EtcdServer::builder().plain().enable_v2(false).start();
    let (root, nobody) = (user(&server, "root", "toor"), Config::new(&[server.endpoint()]).anonymous().build());
    root.set("/a", "x").expect("auth is off");
    nobody.set("/a", "x").expect("auth is off");
    root.auth().user_add("root", "toor").expect("added");
    root.auth().enable().expect("enabled");
    root.set("/a", "y").expect("by a login");
    assert_unauthorized(&nobody.set("/a", "z").expect_err("nobody"));
    root.auth().disable().expect("disabled");
    nobody.set("/a", "z").expect("auth is off");
    root.set("/a", "z").expect("a token that nobody wants");
}

#[test]
fn calls_go_on_while_users_and_roles_are_changed() {
    let server = start(&[]);
    let (caller, changer) = (user(&server, "root", "toor"), user(&server, "root", "toor"));
    // A login would wait: etcd checks a password again as long as users and roles are changing.
    caller.get("/").expect("a token");
    thread::scope(|scope| {
        let calling = scope.spawn(|| {
            for number in 0..200 {
                caller.create(&format!("/{number}"), "x").unwrap_or_else(|failure| panic!("{number}: {failure:?}"));
                caller.get(&format!("/{number}")).unwrap_or_else(|failure| panic!("{number}: {failure:?}"));
            }
        });
        let mut number = 0;
        while !calling.is_finished() {
            number += 1;
            changer.auth().role_add(&format!("r{number}")).expect("added");
        }
    });
}

/// A write looks at the directories above its key, and the user may not: so the client has to know where the rights end.
#[test]
fn a_user_whose_rights_end_at_a_prefix_works_below_it_as_root() {
    let server = start(&[]);
    let root = user(&server, "root", "toor");
    let auth = root.auth();
    auth.role_add("team").expect("a role");
    auth.role_grant("team", &["/team/app/*"], ETCD_READ_WRITE).expect("rights");
    auth.user_add("bob", "secret").expect("a user");
    auth.user_grant("bob", &["team"]).expect("granted");
    assert_unauthorized(&user(&server, "bob", "secret").create("/a/b", "x").expect_err("/a is not bob's"));

    let bob = Config::new(&[server.endpoint()]).credentials("bob", "secret").v3_root("/team/app").build();
    bob.create("/a/b", "one").expect("created");
    bob.update("/a/b", "two").expect("updated");
    bob.create_in_order("/queue", "x", None).expect("queued");
    assert_eq!(bob.get("/").expect("listed").node.expect("a node").children.len(), 2);
    bob.delete("/a/b").expect("deleted");
    assert_eq!(root.get("/team/app/queue").expect("the same tree").node.expect("a node").children.len(), 1);
}

#[test]
fn a_user_lists_the_directory_at_which_the_rights_end() {
    let server = start(&[]);
    let root = user(&server, "root", "toor");
    root.set("/app/a", "one").expect("set");
    root.set("/app/b/c", "two").expect("set");
    root.set("/other/a", "three").expect("set");
    let auth = root.auth();
    auth.role_add("app").expect("a role");
    auth.role_grant("app", &["/app/*"], ETCD_READ_WRITE).expect("rights");
    auth.user_add("bob", "secret").expect("a user");
    auth.user_grant("bob", &["app"]).expect("granted");
    let bob = user(&server, "bob", "secret");
    for key in ["/app/", "/app"] {
        let listed = bob.get(key).expect(key).node.expect("a node");
        assert!(listed.is_dir);
        assert_eq!(listed.children.iter().map(|child| &child.key[..]).collect::<Vec<_>>(), ["/app/a", "/app/b"]);
    }
    assert_unauthorized(&bob.get("/other/").expect_err("not bob's"));
    assert_unauthorized(&bob.get("/").expect_err("not bob's"));
    assert_eq!(bob.get("/app/missing").expect_err("not there").api_code, 100);
    root.delete_with(None, "/app", &Delete { recursive: true, ..Delete::default() }).expect("deleted");
    assert_eq!(bob.get("/app/").expect_err("nothing is there").api_code, 100);
    assert_unauthorized(&bob.get("/app").expect_err("a file that bob may not see can be there"));
}

/// A stream keeps the token that it was opened with, for all watches of the client.
#[test]
fn a_watch_that_begins_when_the_token_has_expired_logs_in_again_and_the_others_go_on() {
    let server = start(&["--auth-token-ttl=1", "--logger=zap", "--log-level=debug"]);
    let (client, writer) = (user(&server, "root", "toor"), user(&server, "root", "toor"));
    let watch = |key: &str| client.watch(key, &Watch::default()).expect("a watcher");
    let next = |watcher: &Watcher, key: &str| {
        wait_until("an event", || {
            writer.set(key, "x").expect("a set");
            watcher.next_within(200).is_ok()
        });
    };
    let first = watch("/first");
    next(&first, "/first");
    wait_until("the server has forgotten the token", || server.log().contains("deleted a simple token"));
    let second = watch("/second");
    next(&second, "/second");
    next(&first, "/first");
}

/// etcd would take a check without a token for one of the certificate's user, and log an error about that.
#[test]
fn the_checks_of_a_client_with_a_certificate_get_a_new_token() {
    let files = TlsFiles::new();
    let builder = EtcdServer::builder().plain().enable_v2(false).client_cert_auth(&files).auth("root", "toor");
    let server = builder.extra_args(["--auth-token-ttl=1", "--logger=zap"]).start();
    let identity = files.authority().client("stranger");
    let config = Config::new(&[]).endpoints(&[server.endpoint()]).ca_file(&files.ca_path()).credentials("root", "toor");
    let client = config.client_cert_pem(&identity.certificate, &identity.key).build();
    let watcher = client.kv().watch("k", &KvWatch::default()).expect("a watcher");
    watcher.ready().expect("ready");
    let before = logins(&server);
    wait_until("another login", || logins(&server) > before);
    assert!(!server.log().contains("cannot find a user"), "{}", server.log());
}

/// Without a token, etcd takes the user from the certificate, which here names root.
#[test]
fn a_client_with_a_certificate_becomes_its_own_user_when_authentication_is_turned_on() {
    let files = TlsFiles::new();
    let server = EtcdServer::builder().plain().without_auth().enable_v2(false).client_cert_auth(&files).start();
    let identity = files.authority().client("root");
    let config = || {
        let config = Config::new(&[]).endpoints(&[server.endpoint()]).ca_file(&files.ca_path()).patient();
        config.client_cert_pem(&identity.certificate, &identity.key)
    };
    let watch = |client: &Client| {
        let watcher = client.kv().watch("k", &KvWatch::default()).expect("a watcher");
        watcher.ready_with(Some(&Context::with_timeout_ms(10_000))).map(|()| watcher)
    };
    let cases =
        [("bobs-secret", ETCD_API_PERMISSION_DENIED), ("wrong", ETCD_API_AUTH_FAILED)].map(|(password, code)| {
            let [writer, watching] = [(); 2].map(|()| config().credentials("bob", password).build());
            writer.kv().put("k", "v").expect("no authentication yet");
            let keeps_the_stream = watch(&watching).expect("no authentication yet");
            (writer, watching, keeps_the_stream, code)
        });

    let root = config().build();
    root.auth().user_add("bob", "bobs-secret").expect("added");
    root.auth().user_add("root", "toor").expect("added");
    root.auth().enable().expect("enabled");
    for (writer, watching, _, code) in &cases {
        wait_until("a put is refused", || writer.kv().put("k", "v").is_err_and(|failure| failure.api_code == *code));
        wait_until("a watch is refused", || watch(watching).is_err_and(|failure| failure.api_code == *code));
    }
}

/// Kubernetes sets its clusters up like this.
#[test]
fn a_certificate_does_not_double_nested_writes_without_authentication() {
    let files = TlsFiles::new();
    let server = EtcdServer::builder().plain().without_auth().enable_v2(false).client_cert_auth(&files).start();
    let identity = files.authority().client("apiserver");
    let config = Config::new(&[]).endpoints(&[server.endpoint()]).ca_file(&files.ca_path()).patient();
    let client = config.client_cert_pem(&identity.certificate, &identity.key).build();
    let started = Instant::now();
    for _ in 0..50 {
        client.kv().commit(&Txn::new().txn(&Txn::new().put("k", "v"))).expect("a commit");
    }
    let questions = started.elapsed().as_secs() + 1;
    assert!(server.count_of_calls("Txn") <= 50 + questions, "{}", server.count_of_calls("Txn"));
}

#[test]
fn asking_whether_authentication_is_on_does_not_look_like_an_attack() {
    let server = start(&[]);
    let anybody = Config::new(&[server.endpoint()]).anonymous().build();
    assert!(anybody.auth().status().expect("an answer"));
    assert!(user(&server, "root", "toor").auth().status().expect("an answer"));
    assert!(!server.log().contains("invalid authentication"), "{}", server.log());
}

#[test]
fn a_password_that_etcd_cannot_hash_is_not_in_doubt() {
    let server = start(&[]);
    let root = user(&server, "root", "toor");
    // Older releases cut it off instead.
    if let Err(failure) = root.auth().user_add("long", &"x".repeat(80)) {
        assert_eq!(failure.outcome, ETCD_NOT_APPLIED, "{failure:?}");
    }
}

/// etcd holds back a request until its log has reached the entry that the token names.
#[test]
fn calls_and_streams_with_the_token_of_a_former_cluster_go_on() {
    let server = start(&[]);
    let writer = user(&server, "root", "toor");
    (0..100).for_each(|_| _ = writer.kv().put("k", "v").expect("a put"));
    let [reader, locker, watcher] = [(); 3].map(|()| user(&server, "root", "toor"));
    [&reader, &locker, &watcher].iter().for_each(|client| _ = client.kv().get("k").expect("a token"));
    server.start_anew();
    let root = user(&server, "root", "toor");
    root.auth().user_add("root", "toor").expect("added");
    root.auth().enable().expect("enabled");

    let context = Context::with_timeout_ms(30_000);
    assert_eq!(reader.kv_with(Some(&context)).get("k").expect("a get").count, 0);
    locker.lock(Some(&context), "job", "", 60_000).expect("a lock");
    watcher.kv().watch("k", &KvWatch::prefix()).expect("a watcher").ready_with(Some(&context)).expect("ready");
}

/// That etcd tells its release over gRPC only to a user.
#[test]
fn etcd_3_7_tells_the_revision_of_its_users_without_a_login() {
    if skips_without(&["3.7"]) {
        return;
    }
    let server = EtcdServer::builder().version("3.7").enable_v2(false).auth("root", "secret").start();
    assert!(Client::of(&server.endpoint()).auth().revision().expect("a revision") > 0);
}
