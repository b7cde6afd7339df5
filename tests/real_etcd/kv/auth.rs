//! Users and their permissions.

use std::time::Duration;

use etcd_client::admin::Permission;
use etcd_client::kv::{Compare, GetOptions, PutOptions, Relation, Txn, WatchOptions};
use etcd_client::{ApiCode, Client};
use etcd_test_clients::{KeysText, ValueText};
use etcd_test_support::{EtcdServer, wait_until};

use crate::kv::store::{
    assert_names, client_as, client_of, config, config_at, if_revision, invalid, mentions, refused, v3_only,
};
use crate::kv::watchers::{assert_state, next_batch, next_result, ready, text};

pub(super) const PASSWORD: &str = "bobs-secret";

/// A server and its root. The user bob may write below `/own/` and read below `/public/`.
pub(super) fn start() -> (EtcdServer, Client) {
    let server = v3_only().plain().auth("root", "toor").start();
    let root = client_as(&server, "root", "toor");
    root.users().add("bob", PASSWORD).wait().expect("a user");
    root.roles().add("app").wait().expect("a role");
    root.roles().grant_paths("app", ["/own/*"], Permission::ReadWrite).wait().expect("a permission");
    root.roles().grant_paths("app", ["/public/*"], Permission::Read).wait().expect("a permission");
    root.users().grant("bob", ["app"]).wait().expect("a grant");
    (server, root)
}

#[test]
fn a_user_reaches_only_the_permitted_keys() {
    let (server, _) = start();
    let bob = client_as(&server, "bob", PASSWORD);
    let kv = bob.kv();
    kv.commit(&Txn::new().get("/public/a").put("/own/a", "1")).wait().expect("permitted");
    let compares_other = Txn::new().when(Compare::value("/other", Relation::Equal, ""));
    for result in [
        kv.get("/other").wait().map(drop),
        kv.get_with("/own/", &GetOptions::new().from_key(true)).wait().map(drop),
        kv.put("/public/a", "1").wait().map(drop),
        kv.put_with("/public/a", "1", &if_revision(0).ttl(Duration::from_secs(100))).wait().map(drop),
        kv.delete("/public/a").wait().map(drop),
        kv.commit(&Txn::new().delete("/own/a").otherwise().put("/public/a", "1")).wait().map(drop),
        kv.commit(&compares_other.otherwise().delete("/own/a")).wait().map(drop),
    ] {
        assert!(!mentions(&refused(result, ApiCode::PERMISSION_DENIED), PASSWORD));
    }
    wait_until("the unused lease is revoked", || server.oracle().v3().leases().is_empty());
    let confined = Client::new(config(&server).credentials("bob", PASSWORD).namespace("/own/")).expect("a client");
    assert_eq!(
        confined.kv().get_with("", &GetOptions::new().from_key(true)).wait().expect("permitted").kvs.keys_text(),
        ["a"]
    );
}

#[test]
fn the_keys_api_names_the_grant_that_a_user_of_one_key_lacks() {
    let (server, root) = start();
    root.roles().grant_paths("app", ["/foo"], Permission::ReadWrite).wait().expect("a permission");
    let bob = client_as(&server, "bob", PASSWORD);
    assert_names(
        &bob.keys().get("/foo").wait().expect_err("denied"),
        &["needs to read the key '/foo' and the prefix '/foo/'"],
    );
    assert_names(
        &bob.keys().get("/a/b").wait().expect_err("denied"),
        &["needs to read the key '/a/b' and the prefix '/a/b/'"],
    );
    root.roles().grant_paths("app", ["/foo/*"], Permission::Read).wait().expect("a permission");
    assert_eq!(
        bob.keys().get("/foo").wait().expect_err("that grant is enough to miss it").api_code(),
        Some(ApiCode::KEY_NOT_FOUND)
    );
}

#[test]
fn a_user_watches_the_permitted_keys_and_others_once_they_are_granted() {
    let (server, root) = start();
    let bob = client_as(&server, "bob", PASSWORD);
    let revision = root.kv().put("/public/a", "1").wait().expect("a put").header.revision;
    let mut other = bob.kv().watch_with("/other/a", &WatchOptions::new().after_revision(revision)).expect("a watcher");
    refused(next_result(&mut other), ApiCode::PERMISSION_DENIED);
    let mut public = ready(&bob, "/public/", WatchOptions::new().prefix(true).after_revision(1000).state(true));
    assert_state(&mut public, "/public/a=1");
    root.kv().commit(&Txn::new().delete("/public/a").put("/other/a", "2")).wait().expect("a commit");
    assert_eq!(text(&next_batch(&mut public).events), "-/public/a");
    root.roles().grant_paths("app", ["/other/*"], Permission::Read).wait().expect("a permission");
    wait_until("the watch is accepted", || {
        next_result(&mut other).is_ok_and(|batch| text(&batch.events) == "/other/a=2")
    });
}

#[test]
fn missing_and_wrong_credentials_have_their_numbers() {
    let (server, _) = start();
    let anonymous = refused(client_of(&server).kv().put("/own/a", "1").wait(), ApiCode::USER_EMPTY);
    assert_names(&anonymous, &["Config::credentials"]);
    let wrong = client_as(&server, "root", PASSWORD);
    let failure = refused(wrong.kv().put("/own/a", "1").wait(), ApiCode::AUTH_FAILED);
    assert!(!mentions(&failure, PASSWORD));
    let details = (failure.endpoint(), failure.api_message(), failure.api_cause());
    assert!(!format!("{failure:?} {details:?}").contains(PASSWORD));
}

#[test]
fn a_write_with_an_invalid_token_is_applied_once_after_a_new_login() {
    let (server, root) = start();
    let bob = client_as(&server, "bob", PASSWORD);
    bob.kv().put("/own/a", "1").wait().expect("a put");
    // etcd drops the user's tokens, even for the same password.
    root.users().change_password("bob", PASSWORD).wait().expect("a change");
    let logins = server.count_of_calls("Authenticate");
    bob.kv().put("/own/a", "2").wait().expect("a put");
    assert_eq!(bob.keys().get("/own/a").wait().expect("the keys API has the same login").value_text(), "2");
    assert_eq!(server.count_of_calls("Authenticate"), logins + 1);
    assert_eq!(server.oracle().v3().all()[0].version, 2);
}

// etcd holds back a request until it has applied the log entry that the token names, which a new cluster may never do.
#[test]
fn plain_calls_recover_from_a_token_of_a_replaced_cluster() {
    let server = v3_only().plain().auth("root", "toor").start();
    let root = || config(&server).credentials("root", "toor");
    let writer = Client::new(root()).expect("a client");
    (0..100).for_each(|_| drop(writer.kv().put("key", "v").wait().expect("a put")));
    let (blocking, asynchronous) = (Client::new(root()).expect("a client"), Client::new(root()).expect("a client"));
    let is_answered = || {
        let timeout = Duration::from_secs(1);
        let future = asynchronous.kv().get("key").timeout(timeout).start();
        [blocking.kv().get("key").timeout(timeout).wait().is_ok(), future.wait().is_ok()]
    };
    wait_until("both have logged in", || is_answered() == [true; 2]);
    server.start_anew();
    let admin = client_of(&server);
    admin.users().add("root", "toor").wait().expect("a user");
    admin.users().grant("root", ["root"]).wait().expect("a grant");
    admin.auth().enable().wait().expect("enabled");
    wait_until("both have logged in again", || is_answered() == [true; 2]);
}

#[test]
fn a_new_password_keeps_a_lock_and_a_watcher() {
    let (server, root) = start();
    let in_url = server.endpoint().replace("://", &format!("://bob:{PASSWORD}@"));
    let bob = Client::new(config_at(in_url)).expect("a client");
    let lock = bob.lock("/own/job").wait().expect("a lock");
    let mut watcher = ready(&bob, "/own/a", WatchOptions::new());
    root.users().change_password("bob", "a-newer-secret").wait().expect("a change");
    refused(bob.kv().put("/own/a", "1").wait(), ApiCode::AUTH_FAILED);
    invalid(bob.set_credentials("b:ob", ""), "username");
    bob.set_credentials("bob", "a-newer-secret").expect("new credentials");
    server.restart();
    let fenced = PutOptions::new().lock(&lock);
    wait_until("the fenced write passes", || bob.kv().put_with("/own/a", "2", &fenced).wait().is_ok());
    wait_until("the watcher is back", || {
        next_result(&mut watcher).is_ok_and(|batch| text(&batch.events[..1]) == "/own/a=2")
    });
    assert_eq!(bob.keys().get("/own/a").wait().expect("the keys API has them too").value_text(), "2");
}
