//! The tables of `etcdserver/api/v2http/client_test.go` about what a keys request says, asked of a real etcd.
//!
//! What no option can hold is in the endpoint's own query, which goes with every keys request.

use etcd_client::ApiCode;
use etcd_client::keys::{GetOptions, PrevExist, SetOptions};
use etcd_test_clients::{ValueText, ms};
use etcd_test_support::wait_until;

use crate::scripted::{indexed, of_answer};
use crate::space::{Space, node, refusal};
use crate::whole::whole;

#[test]
fn bad_refresh_request() {
    let space = Space::shared();
    space.oracle.set(&space.key("foo"), "bar");
    let refresh = SetOptions::new().refresh(true);
    for value in ["test", "10"] {
        refusal(space.client.keys().set_with(&space.key("foo"), value, &refresh).wait(), ApiCode::REFRESH_VALUE);
    }
    refusal(space.client.keys().set_with(&space.key("foo"), "", &refresh).wait(), ApiCode::REFRESH_TTL_REQUIRED);
    // Go's clients send no TTL as no parameter, and so does this one; an empty one is none too.
    let empty = space.client_with("ttl=").keys().set_with(&space.key("foo"), "", &refresh).wait();
    refusal(empty, ApiCode::REFRESH_TTL_REQUIRED);
    assert_eq!(space.oracle.value(&space.key("foo")).as_deref(), Some("bar"));
}

#[test]
fn bad_parse_request() {
    // A PUT without a body, and a path that is none of the keys': no call makes such a request.
    for cause in ["missing form body", "incorrect key prefix"] {
        let body = format!(r#"{{"errorCode":210,"message":"Invalid POST form","cause":"{cause}","index":0}}"#);
        let error =
            refusal(of_answer(indexed(400, "0", &body), |client| client.keys().get("/").wait()), ApiCode::INVALID_FORM);
        assert_eq!((error.api_cause(), error.http_status()), (Some(cause), Some(400)));
    }
    let space = Space::shared();
    let cases = [
        ("prevIndex=garbage", ApiCode::INDEX_NAN),
        ("prevIndex=1.5", ApiCode::INDEX_NAN),
        ("prevIndex=-1", ApiCode::INDEX_NAN),
        ("waitIndex=garbage", ApiCode::INDEX_NAN),
        ("waitIndex=%3F%3F", ApiCode::INDEX_NAN),
        ("ttl=-1", ApiCode::TTL_NAN),
        ("recursive=hahaha", ApiCode::INVALID_FIELD),
        ("recursive=1234", ApiCode::INVALID_FIELD),
        ("recursive=%3F", ApiCode::INVALID_FIELD),
        ("sorted=%3F", ApiCode::INVALID_FIELD),
        ("sorted=x", ApiCode::INVALID_FIELD),
        ("wait=%3F%21", ApiCode::INVALID_FIELD),
        ("wait=yes", ApiCode::INVALID_FIELD),
        ("prevExist=yes", ApiCode::INVALID_FIELD),
        ("prevExist=%232", ApiCode::INVALID_FIELD),
        ("dir=no", ApiCode::INVALID_FIELD),
        ("dir=file", ApiCode::INVALID_FIELD),
        ("quorum=no", ApiCode::INVALID_FIELD),
        ("quorum=file", ApiCode::INVALID_FIELD),
        ("stream=zzz", ApiCode::INVALID_FIELD),
        ("stream=something", ApiCode::INVALID_FIELD),
        ("prevValue=", ApiCode::PREV_VALUE_REQUIRED),
        // Only a GET waits. Go's test asks with HEAD, which no call sends.
        ("wait=true", ApiCode::INVALID_FIELD),
    ];
    for (query, code) in cases {
        let error = refusal(space.client_with(query).keys().set(&space.key("foo"), "").wait(), code);
        assert_eq!(error.http_status(), Some(400), "{query}");
    }
    for (query, code) in [("prevExist=wrong", ApiCode::INVALID_FIELD), ("ttl=wrong", ApiCode::TTL_NAN)] {
        refusal(space.client_with(query).keys().get(&space.key("foo")).wait(), code);
    }
    // Of two values the form's counts, so a good one there hides a bad one in the query.
    let ttl = SetOptions::new().ttl(ms(60_000));
    let set = space.client_with("ttl=garbage").keys().set_with(&space.key("foo"), "", &ttl).wait().expect("set");
    assert_eq!(node(&set).ttl_seconds(), Some(60));
    // prevExist is in the query; there the call's own word takes the place of the endpoint's.
    refusal(space.client_with("prevExist=yes").keys().create(&space.key("foo"), "").wait(), ApiCode::NODE_EXIST);
}

#[test]
fn good_parse_request() {
    let space = Space::shared();
    let key = space.key("foo");
    let set = |options: SetOptions| space.client.keys().set_with(&key, "some value", &options).wait();
    let with = |query: &str| space.client_with(query).keys().set(&key, "some value").wait().expect("set");
    // The value; then the key alone, all else default.
    let first = set(SetOptions::new()).expect("set");
    assert_eq!(first.value_text(), "some value");
    assert_eq!(space.client.keys().get(&key).wait().expect("got").value_text(), "some value");
    // prevIndex
    let error = refusal(set(SetOptions::new().prev_index(98_765)), ApiCode::COMPARE_FAILED);
    let cause = format!("[98765 != {}]", node(&first).modified_index());
    assert_eq!(error.api_cause(), Some(cause.as_str()));
    // recursive, sorted and quorum are read on every method
    for query in ["recursive=true", "sorted=true", "quorum=true"] {
        assert_eq!(with(query).action_name(), "set", "{query}");
    }
    let all = GetOptions::new().recursive(true).sort(true).quorum(true);
    assert_eq!(space.client.keys().get_with(&key, &all).wait().expect("got").value_text(), "some value");
    // wait
    let wait = format!("wait=true&waitIndex={}", node(&first).modified_index());
    let event =
        space.client_with(&wait).keys().get_with(&key, &GetOptions::new().quorum(false)).wait().expect("an event");
    assert_eq!((event.action_name(), whole(event.node())), ("set", whole(first.node())));
    // An empty TTL, one, and none at all
    assert_eq!(node(&with("ttl=")).expiration(), None);
    assert_eq!(node(&with("ttl=5678")).ttl_seconds(), Some(5678));
    let gone = space.key("gone");
    space.client_with("ttl=0").keys().set(&gone, "").wait().expect("set");
    wait_until("it expires at once", || space.oracle.value(&gone).is_none());
    // dir, and dir negatively
    let dir = SetOptions::new().dir(true);
    assert!(node(&space.client.keys().set_with(&space.key("d"), "", &dir).wait().expect("a directory")).is_dir());
    assert!(!node(&with("dir=false")).is_dir());
    // prevExist, both ways
    assert_eq!(set(SetOptions::new().prev_exist(PrevExist::Exist)).expect("updated").action_name(), "update");
    refusal(set(SetOptions::new().prev_exist(PrevExist::NoExist)), ApiCode::NODE_EXIST);
    // A mix of them
    let mix = SetOptions::new().prev_exist(PrevExist::Exist).prev_value("some value");
    assert_eq!(set(mix).expect("swapped").action_name(), "compareAndSwap");
    // A parameter in the query counts, but the form's counts more
    let error = refusal(space.client_with("prevValue=woof").keys().set(&key, "").wait(), ApiCode::COMPARE_FAILED);
    assert_eq!(error.api_cause(), Some("[woof != some value]"));
    let both = SetOptions::new().prev_value("miaow");
    let answer = space.client_with("prevValue=woof").keys().set_with(&key, "", &both).wait();
    assert_eq!(refusal(answer, ApiCode::COMPARE_FAILED).api_cause(), Some("[miaow != some value]"));
    // noValueOnSuccess
    let quiet = set(SetOptions::new().no_value_on_success(true)).expect("set");
    assert_eq!((quiet.action_name(), whole(quiet.node())), ("set", None));
}
