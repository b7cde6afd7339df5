//! `etcdserver/api/v2error/error_test.go`, `v2http/http_test.go` and `v2http/httptypes/errors_test.go`: every error that
//! a server can send, as this client reads it.

use etcd_client::{ApiCode, ErrorKind};
use etcd_test_support::Reply;

use crate::scripted::{indexed, of_answer};

/// Code, HTTP status and message of all errors of the v2 API.
const ERRORS: [(i32, u16, &str); 32] = [
    (100, 404, "Key not found"),
    (101, 412, "Compare failed"),
    (102, 403, "Not a file"),
    (103, 400, "Reached the max number of peers in the cluster"),
    (104, 400, "Not a directory"),
    (105, 412, "Key already exists"),
    (106, 400, "The prefix of given key is a keyword in etcd"),
    (107, 400, "Root is read only"),
    (108, 403, "Directory not empty"),
    (109, 400, "Peer address has existed"),
    (110, 401, "The request requires user authentication"),
    (200, 400, "Value is Required in POST form"),
    (201, 400, "PrevValue is Required in POST form"),
    (202, 400, "The given TTL in POST form is not a number"),
    (203, 400, "The given index in POST form is not a number"),
    (204, 400, "Value or TTL is required in POST form"),
    (205, 400, "The given timeout in POST form is not a number"),
    (206, 400, "Name is required in POST form"),
    (207, 400, "Index or value is required"),
    (208, 400, "Index and value cannot both be specified"),
    (209, 400, "Invalid field"),
    (210, 400, "Invalid POST form"),
    (211, 400, "Value provided on refresh"),
    (212, 400, "A TTL must be provided on refresh"),
    (300, 500, "Raft Internal Error"),
    (301, 500, "During Leader Election"),
    (400, 400, "watcher is cleared due to etcd recovery"),
    (401, 400, "The event in requested index is outdated and cleared"),
    (402, 400, "Standby Internal Error"),
    (403, 400, "Invalid active size"),
    (404, 400, "Standby remove delay"),
    (500, 400, "Client Internal Error"),
];

#[test]
fn error_write_to() {
    for (code, http_status, message) in ERRORS {
        let body = format!("{{\"errorCode\":{code},\"message\":\"{message}\",\"index\":1}}\n");
        let error =
            of_answer(indexed(http_status, "1", &body), |client| client.keys().get("/foo").wait()).expect_err(message);
        // The endpoint's own failure, which a 500 only is a part of.
        let told = if http_status == 500 { error.list().next().expect("the cause") } else { error.clone() };
        let kind = match code {
            300 => ErrorKind::HttpStatus,
            301 => ErrorKind::NoLeader,
            _ => ErrorKind::Api,
        };
        assert_eq!((told.kind(), told.http_status()), (kind, Some(http_status)), "{error:?}");
        assert_eq!((told.api_code(), told.api_index()), (Some(ApiCode::from(code)), Some(1)));
        assert_eq!((told.api_message(), told.api_cause()), (Some(message), None));
        assert!(told.to_string().contains(&format!("{code}: {message} [1]")), "{told}");
    }
}

#[test]
fn write_error() {
    // No error at all is no answer at all.
    let nothing = of_answer(Reply::new(200), |client| client.keys().get("/foo").wait()).expect_err("nothing");
    assert_eq!((nothing.kind(), nothing.api_code()), (ErrorKind::EmptyBody, None));
    for (code, http_status, index) in [(100, 404, 123), (101, 412, 456)] {
        let body = format!(r#"{{"errorCode":{code},"message":"m","cause":"/foo/bar","index":{index}}}"#);
        let reply = Reply::etcd(http_status, index, &body);
        let error = of_answer(reply, |client| client.keys().get("/foo/bar").wait()).expect_err("an error");
        assert_eq!((error.api_code(), error.http_status()), (Some(ApiCode::from(code)), Some(http_status)));
        assert_eq!((error.api_index(), error.api_cause()), (Some(index), Some("/foo/bar")));
    }
    let reply = Reply::json(500, r#"{"message":"Internal Server Error"}"#);
    let error = of_answer(reply, |client| client.keys().get("/foo").wait()).expect_err("an error");
    let cause = error.list().next().expect("the cause");
    assert_eq!((cause.kind(), cause.http_status(), cause.api_code()), (ErrorKind::HttpStatus, Some(500), None));
    assert!(cause.to_string().contains("Internal Server Error"), "{cause}");
}

#[test]
fn allow_method() {
    // No call sends a method that etcd does not allow; what stands between may refuse one all the same.
    for allowed in ["GET,POST,PUT", "GET,POST", ""] {
        let reply = Reply::new(405).header("Allow", allowed).header("Content-Type", "text/plain; charset=utf-8");
        let error = of_answer(reply.body("Method Not Allowed\n"), |client| client.keys().get("/foo").wait())
            .expect_err("refused");
        assert_eq!((error.kind(), error.http_status()), (ErrorKind::InvalidResponse, Some(405)));
        assert!(error.to_string().contains("Method Not Allowed"), "{error}");
    }
}
