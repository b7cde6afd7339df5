//! A call with an argument that it cannot honour names that argument and sends nothing.

use std::fmt::Debug;
use std::time::Duration;

use etcd_client::kv::{Compare, DeleteOptions, GetOptions, Kv, PutOptions, Relation, Txn};
use etcd_client::{Error, ErrorKind, Outcome};
use etcd_test_clients::{client, ms};

use super::server::answering;

#[track_caller]
fn assert_refused<T: Debug>(name: &str, call: impl FnOnce(Kv<'_>) -> Result<T, Error>) {
    let server = answering();
    let failure = call(client(&server.endpoint()).kv()).expect_err(name);
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::InvalidArgument, Outcome::NotApplied), "{failure:?}");
    assert!(failure.to_string().contains(name) && failure.to_string().len() < 500, "{name}: {failure}");
    assert_eq!(server.connections(), 0, "{name}");
}

#[test]
fn a_get_refuses_invalid_options_and_contradictions() {
    for (name, options) in [
        ("revision: is -1", GetOptions::new().revision(-1).keys_only(true)),
        ("max: is -1", GetOptions::new().mod_revisions(0, -1)),
        ("after_key()", GetOptions::new().after_key("a")),
        ("prefix() and from_key()", GetOptions::new().prefix(true).from_key(true)),
        ("prefix() and range_end()", GetOptions::new().prefix(true).range_end("z")),
    ] {
        assert_refused(name, |kv| kv.get_with("k", &options).wait());
        assert_refused(name, |kv| kv.commit(&Txn::new().get_with("k", &options)).wait());
    }
}

#[test]
fn a_put_refuses_invalid_options_and_contradictions() {
    let expiring = || PutOptions::new().ttl(ms(5000));
    for (name, options) in [
        ("lease: is 0", PutOptions::new().lease(0)),
        ("in ms: is 0", PutOptions::new().ttl(Duration::ZERO)),
        ("revision: is -1", expiring().prev_revision(-1)),
        ("ttl() and lease()", expiring().lease(7)),
        ("ttl() and ignore_lease()", expiring().ignore_lease(true)),
    ] {
        assert_refused(name, |kv| kv.put_with("k", "v", &options).wait());
        assert_refused(name, |kv| kv.put_with("k", "v", &options).start().wait());
    }
}

#[test]
fn a_delete_refuses_the_empty_prefix_and_a_guarded_range() {
    assert_refused("key: is empty", |kv| kv.delete("").wait());
    assert_refused("prefix()", |kv| kv.delete_with("", &DeleteOptions::new().prefix(true)).wait());
    assert_refused("prev_revision()", |kv| {
        kv.delete_with("k", &DeleteOptions::new().prefix(true).prev_revision(1)).wait()
    });
}

#[test]
fn a_commit_reports_the_first_builder_call_that_failed() {
    let guarded = PutOptions::new().prev_revision(1);
    let is_empty = || Compare::value("k", Relation::Equal, "");
    for (name, txn) in [
        ("comparisons must come before", Txn::new().get("k").when(is_empty()).get("")),
        ("comparisons must come before", Txn::new().otherwise().when(is_empty())),
        ("has an else already", Txn::new().otherwise().get("k").otherwise()),
        ("prev_revision()", Txn::new().put_with("k", "v", &guarded)),
        ("key: is empty", Txn::new().nested(&Txn::new().delete(""))),
    ] {
        assert_refused(name, |kv| kv.commit(&txn.put("k", "v")).wait());
    }
}

#[test]
fn nesting_ends_at_the_stated_depth() {
    let nested = |levels| (0..levels).fold(Txn::new(), |inner, _| Txn::new().nested(&inner));
    // A valid transaction gets as far as its timeout, and is not sent.
    let server = answering();
    let failure =
        client(&server.endpoint()).kv().commit(&nested(128)).timeout(Duration::ZERO).wait().expect_err("no time");
    assert_eq!(failure.kind(), ErrorKind::DeadlineExceeded, "{failure:?}");
    assert_refused("128 levels", |kv| kv.commit(&nested(129)).wait());
    assert_refused("128 levels", |kv| kv.commit(&nested(5000)).wait());
}
