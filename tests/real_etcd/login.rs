//! Users of etcd v3, who log in: whatever becomes of their tokens, their calls go on.

use std::thread;
use std::time::Instant;

use etcd_client::admin::Permission;
use etcd_client::coordination::LockOptions;
use etcd_client::keys::{DeleteOptions, Watcher};
use etcd_client::kv::Txn;
use etcd_client::{ApiCode, Client, Context, Error, ErrorKind, Outcome, kv};
use etcd_test_clients::{PATIENT, client, config, ms, text};
use etcd_test_support::etcd_program::skips_without;
use etcd_test_support::transport::skips_over_tls;
use etcd_test_support::{EtcdServer, TlsFiles, wait_until};

/// Of v3 alone, with the user root, who may do everything.
fn start(arguments: &[&str]) -> EtcdServer {
    let builder = EtcdServer::builder().plain().enable_v2(false);
    builder.auth("root", "toor").extra_args(arguments.iter().copied()).start()
}

fn user(server: &EtcdServer, name: &str, password: &str) -> Client {
    Client::new(config(&[server.endpoint()]).credentials(name, password)).expect("a client")
}

fn logins(server: &EtcdServer) -> u64 {
    server.count_of_calls("Authenticate")
}

fn assert_unauthorized(failure: &Error) {
    assert_eq!((failure.kind(), failure.api_code()), (ErrorKind::Api, Some(ApiCode::UNAUTHORIZED)), "{failure:?}");
    assert_eq!((failure.http_status(), failure.outcome()), (Some(401), Outcome::NotApplied));
    assert_eq!(failure.api_message(), Some("The request requires user authentication"));
}

#[test]
fn one_login_serves_all_threads_and_lasts() {
    let server = start(&[]);
    let client = user(&server, "root", "toor");
    let before = logins(&server);
    thread::scope(|scope| {
        for number in 0..16 {
            let client = &client;
            scope.spawn(move || client.keys().set(&format!("/{number}"), "x").wait().expect("a set"));
        }
    });
    client.members().list().wait().expect("the members");
    assert_eq!(logins(&server) - before, 1);
}

#[test]
fn an_expired_token_is_renewed() {
    let server = start(&["--auth-token-ttl=1", "--logger=zap", "--log-level=debug"]);
    let client = user(&server, "root", "toor");
    client.keys().create("/first", "x").wait().expect("a token that is fresh");
    let before = logins(&server);
    wait_until("the server has forgotten the token", || server.log().contains("deleted a simple token"));
    client.keys().create("/second", "x").wait().expect("another token");
    assert_eq!(logins(&server) - before, 1);
}

#[test]
fn a_given_token_that_etcd_refuses_ends_calls_and_watchers_without_a_login() {
    let server = start(&[]);
    let client = Client::new(config(&[server.endpoint()]).set("token", "unknown.1")).expect("a client");
    let before = logins(&server);
    let watcher = client.kv().watch_with("k", &kv::WatchOptions::new().prefix(true)).expect("a watcher");
    let failures = [
        client.kv().put("a", "1").wait().expect_err("a put"),
        client.lock_with("job", &LockOptions::new().ttl(ms(60_000))).wait().expect_err("a lock"),
        watcher.ready().wait().expect_err("a watch"),
    ];
    // For a watch, etcd before 3.4.22 and 3.5.6 names the permission instead of the token.
    for failure in failures {
        assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Api, Outcome::NotApplied), "{failure:?}");
        assert!(
            [Some(ApiCode::INVALID_AUTH_TOKEN), Some(ApiCode::PERMISSION_DENIED)].contains(&failure.api_code()),
            "{failure:?}"
        );
    }
    assert_eq!(logins(&server), before);
}

#[test]
fn a_restarted_server_knows_no_token_and_gets_another() {
    let server = start(&[]);
    let client = user(&server, "root", "toor");
    client.keys().create("/first", "x").wait().expect("a set");
    server.restart();
    client.keys().create("/second", "x").wait().expect("a set");
}

#[test]
fn an_old_password_is_refused_once_it_was_changed() {
    let server = start(&[]);
    let root = user(&server, "root", "toor");
    root.users().add("bob", "first").wait().expect("added");
    root.roles().add("all").wait().expect("added");
    root.roles().grant_paths("all", ["*"], Permission::ReadWrite).wait().expect("granted");
    root.users().grant("bob", ["all"]).wait().expect("granted");
    let bob = user(&server, "bob", "first");
    bob.keys().set("/a", "x").wait().expect("the first password");
    root.users().change_password("bob", "second").wait().expect("changed");
    assert_unauthorized(&bob.keys().set("/a", "y").wait().expect_err("the first password"));
    assert_unauthorized(&bob.keys().get("/a").wait().expect_err("the first password"));
    user(&server, "bob", "second").keys().set("/a", "z").wait().expect("the second password");
    root.users().change_password("root", "new").wait().expect("its own");
    assert_unauthorized(&root.keys().get("/a").wait().expect_err("its own password is another one"));
}

#[test]
fn a_user_is_asked_for_as_soon_as_auth_is_enabled() {
    let server = EtcdServer::builder().plain().enable_v2(false).start();
    let root = user(&server, "root", "toor");
    let nobody = Client::new(config(&[server.endpoint()]).credentials("", "")).expect("a client");
    root.keys().set("/a", "x").wait().expect("auth is off");
    nobody.keys().set("/a", "x").wait().expect("auth is off");
    root.users().add("root", "toor").wait().expect("added");
    root.auth().enable().wait().expect("enabled");
    root.keys().set("/a", "y").wait().expect("by a login");
    assert_unauthorized(&nobody.keys().set("/a", "z").wait().expect_err("nobody"));
    root.auth().disable().wait().expect("disabled");
    nobody.keys().set("/a", "z").wait().expect("auth is off");
    root.keys().set("/a", "z").wait().expect("a token that nobody wants");
}

#[test]
fn calls_go_on_while_users_and_roles_are_changed() {
    let server = start(&[]);
    let (caller, changer) = (user(&server, "root", "toor"), user(&server, "root", "toor"));
    // A login would wait: etcd checks a password again as long as users and roles are changing.
    caller.keys().get("/").wait().expect("a token");
    thread::scope(|scope| {
        let calling = scope.spawn(|| {
            for number in 0..200 {
                let key = format!("/{number}");
                caller.keys().create(&key, "x").wait().expect(&key);
                caller.keys().get(&key).wait().expect(&key);
            }
        });
        let mut number = 0;
        while !calling.is_finished() {
            number += 1;
            changer.roles().add(&format!("r{number}")).wait().expect("added");
        }
    });
}

/// A write looks at the directories above its key, and the user may not: so the client has to know where the rights end.
#[test]
fn a_user_whose_rights_end_at_a_prefix_works_below_it_as_root() {
    let server = start(&[]);
    let root = user(&server, "root", "toor");
    let users = root.users();
    let roles = root.roles();
    roles.add("team").wait().expect("a role");
    roles.grant_paths("team", ["/team/app/*"], Permission::ReadWrite).wait().expect("rights");
    users.add("bob", "secret").wait().expect("a user");
    users.grant("bob", ["team"]).wait().expect("granted");
    assert_unauthorized(
        &user(&server, "bob", "secret").keys().create("/a/b", "x").wait().expect_err("/a is not bob's"),
    );

    let bob = Client::new(config(&[server.endpoint()]).credentials("bob", "secret").set("v3_root", "/team/app"))
        .expect("a client");
    bob.keys().create("/a/b", "one").wait().expect("created");
    bob.keys().update("/a/b", "two").wait().expect("updated");
    bob.keys().create_in_order("/queue", "x").wait().expect("queued");
    assert_eq!(bob.keys().get("/").wait().expect("listed").node().expect("a node").children().len(), 2);
    bob.keys().delete("/a/b").wait().expect("deleted");
    assert_eq!(
        root.keys().get("/team/app/queue").wait().expect("the same tree").node().expect("a node").children().len(),
        1
    );
}

#[test]
fn a_user_lists_the_directory_at_which_the_rights_end() {
    let server = start(&[]);
    let root = user(&server, "root", "toor");
    root.keys().set("/app/a", "one").wait().expect("set");
    root.keys().set("/app/b/c", "two").wait().expect("set");
    root.keys().set("/other/a", "three").wait().expect("set");
    let users = root.users();
    let roles = root.roles();
    roles.add("app").wait().expect("a role");
    roles.grant_paths("app", ["/app/*"], Permission::ReadWrite).wait().expect("rights");
    users.add("bob", "secret").wait().expect("a user");
    users.grant("bob", ["app"]).wait().expect("granted");
    let bob = user(&server, "bob", "secret");
    for key in ["/app/", "/app"] {
        let response = bob.keys().get(key).wait().expect(key);
        let listed = response.node().expect("a node");
        assert!(listed.is_dir());
        assert_eq!(listed.children().map(|child| text(child.key())).collect::<Vec<_>>(), ["/app/a", "/app/b"]);
    }
    assert_unauthorized(&bob.keys().get("/other/").wait().expect_err("not bob's"));
    assert_unauthorized(&bob.keys().get("/").wait().expect_err("not bob's"));
    assert_eq!(bob.keys().get("/app/missing").wait().expect_err("not there").api_code(), Some(ApiCode::KEY_NOT_FOUND));
    root.keys().delete_with("/app", &DeleteOptions::new().recursive(true)).wait().expect("deleted");
    assert_eq!(bob.keys().get("/app/").wait().expect_err("nothing is there").api_code(), Some(ApiCode::KEY_NOT_FOUND));
    assert_unauthorized(&bob.keys().get("/app").wait().expect_err("a file that bob may not see can be there"));
}

/// A stream keeps the token that it was opened with, for all watches of the client.
#[test]
fn a_watch_that_begins_when_the_token_has_expired_logs_in_again_and_the_others_go_on() {
    let server = start(&["--auth-token-ttl=1", "--logger=zap", "--log-level=debug"]);
    let (client, writer) = (user(&server, "root", "toor"), user(&server, "root", "toor"));
    let watch = |key: &str| client.keys().watch(key).expect("a watcher");
    let next = |watcher: &mut Watcher, key: &str| {
        wait_until("an event", || {
            writer.keys().set(key, "x").wait().expect("a set");
            watcher.next().timeout(ms(200)).wait().is_ok()
        });
    };
    let mut first = watch("/first");
    next(&mut first, "/first");
    wait_until("the server has forgotten the token", || server.log().contains("deleted a simple token"));
    let mut second = watch("/second");
    next(&mut second, "/second");
    next(&mut first, "/first");
}

/// etcd would take a check without a token for one of the certificate's user, and log an error about that.
#[test]
fn the_checks_of_a_client_with_a_certificate_get_a_new_token() {
    let files = TlsFiles::new();
    let builder = EtcdServer::builder().plain().enable_v2(false).client_cert_auth(&files).auth("root", "toor");
    let server = builder.extra_args(["--auth-token-ttl=1", "--logger=zap"]).start();
    let identity = files.authority().client("stranger");
    let config = config(&[]).endpoints([server.endpoint()]).ca_file(files.ca_path()).credentials("root", "toor");
    let client =
        Client::new(config.set("cert_pem", &identity.certificate).set("key_pem", &identity.key)).expect("a client");
    let watcher = client.kv().watch("k").expect("a watcher");
    watcher.ready().wait().expect("ready");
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
        let config = config(&[]).endpoints([server.endpoint()]).ca_file(files.ca_path()).request_timeout(PATIENT);
        config.set("cert_pem", &identity.certificate).set("key_pem", &identity.key)
    };
    let watch = |client: &Client| {
        let watcher = client.kv().watch("k").expect("a watcher");
        watcher.ready().timeout(ms(10_000)).wait().map(|()| watcher)
    };
    let cases =
        [("bobs-secret", ApiCode::PERMISSION_DENIED), ("wrong", ApiCode::AUTH_FAILED)].map(|(password, code)| {
            let [writer, watching] =
                [(); 2].map(|()| Client::new(config().credentials("bob", password)).expect("a client"));
            writer.kv().put("k", "v").wait().expect("no authentication yet");
            let keeps_the_stream = watch(&watching).expect("no authentication yet");
            (writer, watching, keeps_the_stream, code)
        });

    let root = Client::new(config()).expect("a client");
    root.users().add("bob", "bobs-secret").wait().expect("added");
    root.users().add("root", "toor").wait().expect("added");
    root.auth().enable().wait().expect("enabled");
    for (writer, watching, _, code) in &cases {
        wait_until("a put is refused", || {
            writer.kv().put("k", "v").wait().is_err_and(|failure| failure.api_code() == Some(*code))
        });
        wait_until("a watch is refused", || watch(watching).is_err_and(|failure| failure.api_code() == Some(*code)));
    }
}

/// Kubernetes sets its clusters up like this.
#[test]
fn a_certificate_does_not_double_nested_writes_without_authentication() {
    let files = TlsFiles::new();
    let server = EtcdServer::builder().plain().without_auth().enable_v2(false).client_cert_auth(&files).start();
    let identity = files.authority().client("apiserver");
    let config = config(&[]).endpoints([server.endpoint()]).ca_file(files.ca_path()).request_timeout(PATIENT);
    let client =
        Client::new(config.set("cert_pem", &identity.certificate).set("key_pem", &identity.key)).expect("a client");
    let started = Instant::now();
    for _ in 0..50 {
        client.kv().commit(&Txn::new().nested(&Txn::new().put("k", "v"))).wait().expect("a commit");
    }
    let questions = started.elapsed().as_secs() + 1;
    assert!(server.count_of_calls("Txn") <= 50 + questions, "{}", server.count_of_calls("Txn"));
}

#[test]
fn asking_whether_authentication_is_on_does_not_look_like_an_attack() {
    let server = start(&[]);
    let anybody = Client::new(config(&[server.endpoint()]).credentials("", "")).expect("a client");
    assert!(anybody.auth().is_enabled().wait().expect("an answer"));
    assert!(user(&server, "root", "toor").auth().is_enabled().wait().expect("an answer"));
    assert!(!server.log().contains("invalid authentication"), "{}", server.log());
}

#[test]
fn a_password_that_etcd_cannot_hash_is_not_in_doubt() {
    let server = start(&[]);
    let root = user(&server, "root", "toor");
    // Older releases cut it off instead.
    if let Err(failure) = root.users().add("long", &"x".repeat(80)).wait() {
        assert_eq!(failure.outcome(), Outcome::NotApplied, "{failure:?}");
    }
}

/// etcd holds back a request until its log has reached the entry that the token names.
#[test]
fn calls_and_streams_with_the_token_of_a_former_cluster_go_on() {
    let server = start(&[]);
    let writer = user(&server, "root", "toor");
    (0..100).for_each(|_| _ = writer.kv().put("k", "v").wait().expect("a put"));
    let [reader, locker, watcher] = [(); 3].map(|()| user(&server, "root", "toor"));
    [&reader, &locker, &watcher].iter().for_each(|client| _ = client.kv().get("k").wait().expect("a token"));
    server.start_anew();
    let root = user(&server, "root", "toor");
    root.users().add("root", "toor").wait().expect("added");
    root.auth().enable().wait().expect("enabled");

    let context = Context::with_timeout(ms(30_000));
    assert_eq!(reader.kv().get("k").context(&context).wait().expect("a get").count, 0);
    drop(locker.lock_with("job", &LockOptions::new().ttl(ms(60_000))).context(&context).wait().expect("a lock"));
    let watch = watcher.kv().watch_with("k", &kv::WatchOptions::new().prefix(true)).expect("a watcher");
    watch.ready().context(&context).wait().expect("ready");
}

/// That etcd tells its release over gRPC only to a user.
#[test]
fn etcd_3_7_tells_the_revision_of_its_users_without_a_login() {
    if skips_without(&["3.7"]) || skips_over_tls("every client has a login") {
        return;
    }
    let server = EtcdServer::builder().version("3.7").enable_v2(false).auth("root", "secret").start();
    assert!(client(&server.endpoint()).auth().revision().wait().expect("a revision") > 0);
}
