//! Users and their permissions.

use etcd_test_harness::capi::admin::roles::{ETCD_READ, ETCD_READ_WRITE};
use etcd_test_harness::capi::kv::arguments::*;
use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::capi::status::ETCD_API_KEY_NOT_FOUND;
use etcd_test_harness::{Client, Context, KvGet, KvPut, KvWatch, Txn};
use etcd_test_support::{EtcdServer, wait_until};

use crate::kv::store::{assert_names, config, if_revision, invalid, refused, v3_only};
use crate::kv::watchers::{assert_state, ready, text};

pub(super) const PASSWORD: &str = "bobs-secret";

/// A server and its root. The user bob may write below `/own/` and read below `/public/`.
pub(super) fn start() -> (EtcdServer, Client) {
    let server = v3_only().plain().auth("root", "toor").start();
    let root = config(&server).credentials("root", "toor").build();
    root.auth().user_add("bob", PASSWORD).expect("a user");
    root.auth().role_add("app").expect("a role");
    root.auth().role_grant("app", &["/own/*"], ETCD_READ_WRITE).expect("a permission");
    root.auth().role_grant("app", &["/public/*"], ETCD_READ).expect("a permission");
    root.auth().user_grant("bob", &["app"]).expect("a grant");
    (server, root)
}

#[test]
fn a_user_reaches_only_the_permitted_keys() {
    let (server, _) = start();
    let bob = config(&server).credentials("bob", PASSWORD).build();
    let kv = bob.kv();
    kv.commit(&Txn::new().get("/public/a").put("/own/a", "1")).expect("permitted");
    for result in [
        kv.get("/other"),
        kv.get_with("/own/", &KvGet::from_key()),
        kv.put("/public/a", "1"),
        kv.put_with("/public/a", "1", &KvPut { ttl_ms: Some(100_000), ..if_revision(0) }),
        kv.delete("/public/a"),
        kv.commit(&Txn::new().delete("/own/a").otherwise().put("/public/a", "1")),
        kv.commit(&Txn::new().if_value("/other", ETCD_EQUAL, "").otherwise().delete("/own/a")),
    ] {
        assert!(!refused(result, ETCD_API_PERMISSION_DENIED).detail.contains(PASSWORD));
    }
    wait_until("the unused lease is revoked", || server.oracle().v3().leases().is_empty());
    let confined = config(&server).credentials("bob", PASSWORD).namespace("/own/").build();
    assert_eq!(confined.kv().get_with("", &KvGet::from_key()).expect("permitted").keys(), ["a"]);
}

#[test]
fn the_keys_api_names_the_grant_that_a_user_of_one_key_lacks() {
    let (server, root) = start();
    root.auth().role_grant("app", &["/foo"], ETCD_READ_WRITE).expect("a permission");
    let bob = config(&server).credentials("bob", PASSWORD).build();
    assert_names(&bob.get("/foo").expect_err("denied"), &["needs to read the key '/foo' and the prefix '/foo/'"]);
    assert_names(&bob.get("/a/b").expect_err("denied"), &["needs to read the key '/a/b' and the prefix '/a/b/'"]);
    root.auth().role_grant("app", &["/foo/*"], ETCD_READ).expect("a permission");
    assert_eq!(bob.get("/foo").expect_err("that grant is enough to miss it").api_code, ETCD_API_KEY_NOT_FOUND);
}

#[test]
fn a_user_watches_the_permitted_keys_and_others_once_they_are_granted() {
    let (server, root) = start();
    let bob = config(&server).credentials("bob", PASSWORD).build();
    let revision = root.kv().put("/public/a", "1").expect("a put").revision;
    let other = bob.kv().watch("/other/a", &KvWatch::default().after(revision)).expect("a watcher");
    refused(other.result(), ETCD_API_PERMISSION_DENIED);
    let public = ready(&bob, "/public/", KvWatch::prefix().after(1000).with_state());
    assert_state(&public, "/public/a=1");
    root.kv().commit(&Txn::new().delete("/public/a").put("/other/a", "2")).expect("a commit");
    assert_eq!(text(&public.batch().events), "-/public/a");
    root.auth().role_grant("app", &["/other/*"], ETCD_READ).expect("a permission");
    wait_until("the watch is accepted", || other.result().is_ok_and(|batch| text(&batch.events) == "/other/a=2"));
}

#[test]
fn missing_and_wrong_credentials_have_their_numbers() {
    let (server, _) = start();
    let anonymous = refused(config(&server).build().kv().put("/own/a", "1"), ETCD_API_USER_EMPTY);
    assert_names(&anonymous, &["etcd_config_set_credentials"]);
    let wrong = config(&server).credentials("root", PASSWORD).build();
    let failure = refused(wrong.kv().put("/own/a", "1"), ETCD_API_AUTH_FAILED);
    assert!(!format!("{failure:?}").contains(PASSWORD));
}

#[test]
fn a_write_with_an_invalid_token_is_applied_once_after_a_new_login() {
    let (server, root) = start();
    let bob = config(&server).credentials("bob", PASSWORD).build();
    bob.kv().put("/own/a", "1").expect("a put");
    // etcd drops the user's tokens, even for the same password.
    root.auth().user_change_password("bob", PASSWORD).expect("a change");
    let logins = server.count_of_calls("Authenticate");
    bob.kv().put("/own/a", "2").expect("a put");
    assert_eq!(bob.get("/own/a").expect("the keys API has the same login").value(), "2");
    assert_eq!(server.count_of_calls("Authenticate"), logins + 1);
    assert_eq!(server.oracle().v3().all()[0].version, 2);
}

// etcd holds back a request until it has applied the log entry that the token names, which a new cluster may never do.
#[test]
fn plain_calls_recover_from_a_token_of_a_replaced_cluster() {
    let server = v3_only().plain().auth("root", "toor").start();
    let root = || config(&server).credentials("root", "toor");
    let writer = root().build();
    (0..100).for_each(|_| drop(writer.kv().put("key", "v").expect("a put")));
    let (blocking, asynchronous) = (root().build(), root().build());
    let is_answered = || {
        let contexts = [(); 2].map(|()| Context::with_timeout_ms(1000));
        let future = asynchronous.kv_with(Some(&contexts[0])).get_async("key", &KvGet::default());
        [blocking.kv_with(Some(&contexts[1])).get("key").is_ok(), future.finish_kv().is_ok()]
    };
    wait_until("both have logged in", || is_answered() == [true; 2]);
    server.start_anew();
    let admin = config(&server).build();
    admin.auth().user_add("root", "toor").expect("a user");
    admin.auth().user_grant("root", &["root"]).expect("a grant");
    admin.auth().enable().expect("enabled");
    wait_until("both have logged in again", || is_answered() == [true; 2]);
}

#[test]
fn a_new_password_keeps_a_lock_and_a_watcher() {
    let (server, root) = start();
    let in_url = server.endpoint().replace("://", &format!("://bob:{PASSWORD}@"));
    let bob = etcd_test_harness::Config::new(&[in_url]).patient().build();
    let (lock, watcher) =
        (bob.lock(None, "/own/job", "", 60_000).expect("a lock"), ready(&bob, "/own/a", KvWatch::default()));
    root.auth().user_change_password("bob", "a-newer-secret").expect("a change");
    refused(bob.kv().put("/own/a", "1"), ETCD_API_AUTH_FAILED);
    invalid(bob.set_credentials("b:ob", ""), "username");
    bob.set_credentials("bob", "a-newer-secret").expect("new credentials");
    server.restart();
    wait_until("the fenced write passes", || bob.kv().put_fenced("/own/a", "2", &KvPut::default(), &lock).is_ok());
    wait_until("the watcher is back", || watcher.result().is_ok_and(|batch| text(&batch.events[..1]) == "/own/a=2"));
    assert_eq!(bob.get("/own/a").expect("the keys API has them too").value(), "2");
}
