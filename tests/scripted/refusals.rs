//! What is refused: etcd's errors, servers that fail, servers that are not etcd, and servers without the v2 API.

use etcd_client::{ApiCode, Client, Context, Error, ErrorKind, Outcome};
use etcd_test_clients::{client_over_v2, config_over_v2, kinds, starting_at_first};
use etcd_test_support::{Place, Reply, ScriptedServer, refused_endpoint, wait_until};

use crate::wire::accepted;

/// What a get, a set, a create and a delete make of the same answer.
fn all_refused(reply: &Reply) -> [Error; 4] {
    let server = ScriptedServer::always(reply.clone());
    let client = client_over_v2(&server.endpoint());
    let results = [
        client.keys().get("/foo").wait(),
        client.keys().set("/foo", "x").wait(),
        client.keys().create("/foo", "x").wait(),
        client.keys().delete("/foo").wait(),
    ];
    results.map(|result| result.expect_err("refused"))
}

fn outcomes(failures: &[Error; 4]) -> [Outcome; 4] {
    failures.each_ref().map(|failure| failure.outcome())
}

const NOTHING_HAPPENED: [Outcome; 4] = [Outcome::NotApplied; 4];
const WRITES_MAY_HAVE: [Outcome; 4] =
    [Outcome::NotApplied, Outcome::MaybeApplied, Outcome::MaybeApplied, Outcome::MaybeApplied];

#[test]
fn unmarshal_failed_keys_response_keeps_every_field() {
    let body = r#"{"errorCode":100,"message":"Key not found","cause":"/foo","index":18}"#;
    let server = ScriptedServer::always(Reply::etcd(404, 18, body));
    let failure = client_over_v2(&server.endpoint()).keys().get("/foo").wait().expect_err("refused");
    assert_eq!(
        (failure.kind(), failure.http_status(), failure.outcome()),
        (ErrorKind::Api, Some(404), Outcome::NotApplied)
    );
    assert_eq!((failure.api_code(), failure.api_index()), (Some(ApiCode::KEY_NOT_FOUND), Some(18)));
    assert_eq!(failure.api_message(), Some("Key not found"));
    assert_eq!(failure.api_cause(), Some("/foo"));
    assert_eq!(failure.endpoint(), Some(server.endpoint().as_str()));
    assert!(failure.to_string().starts_with("100: Key not found (/foo) [18]"), "{failure}");
    assert_eq!(failure.list().len(), 0);
}

#[test]
fn unmarshal_failed_keys_response_bad_json_is_no_etcd_error() {
    for body in
        [r#"{"er"#, "", "{}", "null", "[]", "404 page not here", r#"{"errorCode":"100"}"#, r#"{"message":"Not Found"}"#]
    {
        let failures = all_refused(&Reply::new(404).body(body));
        assert_eq!(outcomes(&failures), WRITES_MAY_HAVE, "{body}");
        for failure in failures {
            assert_eq!((failure.kind(), failure.http_status()), (ErrorKind::InvalidResponse, Some(404)), "{body}");
            assert_eq!((failure.api_code(), failure.api_index()), (None, None), "{body}");
        }
    }
}

#[test]
fn every_code_is_passed_on_with_its_status_and_words() {
    // Code, HTTP status, message and cause; those without a name are etcd 0.4's, or unknown.
    let codes = [
        (ApiCode::KEY_NOT_FOUND, 404, "Key not found", "/foo"),
        (ApiCode::COMPARE_FAILED, 412, "Compare failed", "[one != two] [3 != 4]"),
        (ApiCode::NOT_FILE, 403, "Not a file", "/foo"),
        (ApiCode::from(103), 400, "Reached the max number of peers in the cluster", ""),
        (ApiCode::NOT_DIR, 400, "Not a directory", "/foo"),
        (ApiCode::NODE_EXIST, 412, "Key already exists", "/foo"),
        (ApiCode::from(106), 400, "The prefix of given key is a keyword in etcd", ""),
        (ApiCode::ROOT_READ_ONLY, 400, "Root is read only", "/"),
        (ApiCode::DIR_NOT_EMPTY, 403, "Directory not empty", "/foo"),
        (ApiCode::from(109), 400, "Peer address has existed", ""),
        (ApiCode::UNAUTHORIZED, 401, "The request requires user authentication", "Insufficient credentials"),
        (ApiCode::from(200), 400, "Value is Required in POST form", ""),
        (ApiCode::PREV_VALUE_REQUIRED, 400, "PrevValue is Required in POST form", ""),
        (ApiCode::TTL_NAN, 400, "The given TTL in POST form is not a number", "invalid value for \"ttl\""),
        (ApiCode::INDEX_NAN, 400, "The given index in POST form is not a number", "invalid value for \"prevIndex\""),
        (ApiCode::from(204), 400, "Value or TTL is required in POST form", ""),
        (ApiCode::from(205), 400, "The given timeout in POST form is not a number", ""),
        (ApiCode::from(206), 400, "Name is required in POST form", ""),
        (ApiCode::from(207), 400, "Index or value is required", ""),
        (ApiCode::from(208), 400, "Index and value cannot both be specified", ""),
        (ApiCode::INVALID_FIELD, 400, "Invalid field", "invalid value for \"recursive\""),
        (ApiCode::INVALID_FORM, 400, "Invalid POST form", "http: POST too large"),
        (ApiCode::REFRESH_VALUE, 400, "Value provided on refresh", ""),
        (ApiCode::REFRESH_TTL_REQUIRED, 400, "A TTL must be provided on refresh", ""),
        (ApiCode::WATCHER_CLEARED, 400, "watcher is cleared due to etcd recovery", ""),
        (ApiCode::EVENT_INDEX_CLEARED, 400, "The event in requested index is outdated and cleared", "[5/1]"),
        (ApiCode::from(402), 400, "Standby Internal Error", ""),
        (ApiCode::from(403), 400, "Invalid active size", ""),
        (ApiCode::from(404), 400, "Standby remove delay", ""),
        (ApiCode::from(500), 400, "Client Internal Error", ""),
        (ApiCode::from(4711), 409, "From the future", "later"),
        (ApiCode::from(-1), 400, "Below zero", ""),
    ];
    for (code, http_status, message, cause) in codes {
        let cause = (!cause.is_empty()).then_some(cause);
        let mut body = serde_json::json!({"errorCode": i32::from(code), "message": message, "index": 18});
        if let Some(cause) = cause {
            body["cause"] = cause.into();
        }
        let failures = all_refused(&Reply::etcd(http_status, 18, &format!("{body}\n")));
        // etcd refused, so nothing was written.
        assert_eq!(outcomes(&failures), NOTHING_HAPPENED, "{code}");
        for failure in failures {
            assert_eq!((failure.kind(), failure.http_status()), (ErrorKind::Api, Some(http_status)), "{code}");
            assert_eq!((failure.api_code(), failure.api_index()), (Some(code), Some(18)));
            assert_eq!(failure.api_message(), Some(message));
            assert_eq!(failure.api_cause().unwrap_or_default(), cause.unwrap_or_default());
        }
    }
}

#[test]
fn an_error_without_message_or_cause_has_none() {
    let [failure, ..] = all_refused(&Reply::json(400, r#"{"errorCode":107,"message":"Root is read only","index":1}"#));
    assert_eq!((failure.api_message(), failure.api_cause()), (Some("Root is read only"), None));
    let [failure, ..] = all_refused(&Reply::json(404, r#"{"errorCode":100}"#));
    assert_eq!((failure.kind(), failure.api_message(), failure.api_cause()), (ErrorKind::Api, None, None));
}

#[test]
fn the_names_of_an_error_are_read_in_any_case() {
    let body = r#"{"ERRORCODE":105,"Message":"Key already exists","CAUSE":"/foo","Index":18446744073709551615}"#;
    let [_, _, failure, _] = all_refused(&Reply::json(412, body));
    assert_eq!(
        (failure.kind(), failure.api_code(), failure.api_index()),
        (ErrorKind::Api, Some(ApiCode::NODE_EXIST), Some(u64::MAX))
    );
    assert_eq!((failure.api_message(), failure.api_cause()), (Some("Key already exists"), Some("/foo")));
}

#[test]
fn a_message_is_one_line_whatever_the_server_says() {
    let body = r#"{"errorCode":101,"message":"Compare failed","cause":"[one\ntwo\r\n != three]","index":18}"#;
    for failure in all_refused(&Reply::json(412, body)) {
        assert_eq!(failure.api_cause(), Some("[one\ntwo\r\n != three]"));
        assert!(!failure.to_string().contains(char::is_control), "{:?}", failure.to_string());
    }
}

#[test]
fn an_excerpt_of_a_body_is_one_line_too() {
    for http_status in [418, 500] {
        for failure in all_refused(&Reply::new(http_status).body("one\r\ntwo\u{7}\n\0three")) {
            assert!(!failure.to_string().contains(char::is_control), "{:?}", failure.to_string());
        }
    }
}

#[test]
fn http_keys_api_get_set_delete_error_for_a_broken_connection() {
    for broken in [Reply::hang_up(), Reply::reset()] {
        let server = ScriptedServer::always(broken);
        let client = client_over_v2(&server.endpoint());
        let failure = client.keys().get("/foo").wait().expect_err("broken");
        assert_eq!((failure.kind(), kinds(&failure)), (ErrorKind::Cluster, vec![ErrorKind::Io]));
        assert_eq!((failure.outcome(), failure.http_status()), (Outcome::NotApplied, None));
        for failure in [
            client.keys().set("/foo", "x").wait().expect_err("broken"),
            client.keys().delete("/foo").wait().expect_err("broken"),
        ] {
            assert_eq!((failure.kind(), kinds(&failure)), (ErrorKind::Io, vec![ErrorKind::Io]));
            assert_eq!((failure.outcome(), failure.http_status()), (Outcome::MaybeApplied, None));
        }
    }
}

#[test]
fn http_keys_api_get_set_delete_error_for_a_teapot() {
    let failures = all_refused(&Reply::new(418));
    assert_eq!(outcomes(&failures), WRITES_MAY_HAVE);
    for failure in failures {
        assert_eq!((failure.kind(), failure.http_status()), (ErrorKind::InvalidResponse, Some(418)));
        assert_eq!((failure.api_code(), failure.api_message()), (None, None));
    }
    for failure in all_refused(&Reply::new(418).body("no coffee")) {
        assert!(failure.to_string().contains("HTTP 418"), "{failure}");
        assert!(failure.to_string().contains("'no coffee'"), "{failure}");
    }
}

#[test]
fn http_keys_api_get_set_delete_error_for_a_500_with_an_etcd_error() {
    let cases = [
        (ApiCode::RAFT_INTERNAL, "Raft Internal Error", "etcdserver: request timed out", ErrorKind::HttpStatus),
        (ApiCode::LEADER_ELECT, "During Leader Election", "", ErrorKind::NoLeader),
    ];
    for (code, message, cause, kind) in cases {
        let body = serde_json::json!({"errorCode": i32::from(code), "message": message, "cause": cause, "index": 0});
        let [get, set, create, delete] = all_refused(&Reply::json(500, &body.to_string()));
        assert_eq!((get.kind(), get.outcome()), (ErrorKind::Cluster, Outcome::NotApplied));
        // Go calls both "has no leader" and forgets the rest.
        for failure in [get, set, create, delete] {
            assert_eq!(failure.list().len(), 1, "one attempt: {failure:?}");
            let entry = failure.list().next().expect("an entry");
            assert_eq!((entry.kind(), entry.http_status(), entry.api_code()), (kind, Some(500), Some(code)));
            assert_eq!(entry.api_message(), Some(message));
            assert_eq!(entry.api_cause().unwrap_or_default(), cause);
            assert!(failure.to_string().contains(message), "{failure}");
        }
    }
}

/// A server without the v2 API that tells its version, or not.
fn without_v2(version: Option<&'static str>) -> ScriptedServer {
    ScriptedServer::by(move |request| match version {
        Some(version) if request.path().ends_with("/version") => {
            Reply::json(200, &format!(r#"{{"etcdserver":"{version}","etcdcluster":"3.4.0"}}"#))
        }
        _ => Reply::v2_off(),
    })
}

#[test]
fn a_server_without_the_v2_api_is_named_with_its_version_and_the_remedy() {
    let cases = [
        (Some("3.4.23"), "(etcd 3.4.23)", "--enable-v2=true"),
        (Some("3.5.17"), "(etcd 3.5.17)", "--enable-v2=true"),
        (Some("3.6.0"), "(etcd 3.6.0)", "3.6 removed it"),
        (Some("4.0.0-rc.1"), "(etcd 4.0.0-rc.1)", "3.6 removed it"),
        (None, "v2 API is not served", "--enable-v2=true"),
    ];
    for (version, shown, remedy) in cases {
        let server = without_v2(version);
        let client = client_over_v2(&server.endpoint());
        let failures = [
            client.keys().get("/a").wait(),
            client.keys().set("/a", "x").wait(),
            client.keys().create("/a", "x").wait(),
            client.keys().delete("/a").wait(),
        ];
        for failure in failures.map(|result| result.expect_err("no v2")) {
            assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::ApiNotServed, Outcome::NotApplied));
            assert_eq!((failure.http_status(), failure.endpoint()), (Some(404), Some(server.endpoint().as_str())));
            for part in [shown, remedy, &server.endpoint()] {
                assert!(failure.to_string().contains(part), "no {part} in: {failure}");
            }
        }
    }
}

#[test]
fn the_version_is_asked_below_the_endpoints_own_path() {
    let server = ScriptedServer::by(|request| match request.path() {
        "/etcd/version" => Reply::json(200, r#"{"etcdserver":"3.5.17","etcdcluster":"3.5.0"}"#),
        _ => Reply::v2_off(),
    });
    let failure = client_over_v2(&format!("{}/etcd", server.endpoint())).keys().get("/a").wait().expect_err("no v2");
    assert_eq!(failure.kind(), ErrorKind::ApiNotServed);
    assert!(failure.to_string().contains("(etcd 3.5.17)"), "{failure}");
}

/// A server without the v2 API that takes a request for its version and never answers it.
fn without_v2_and_silent() -> ScriptedServer {
    ScriptedServer::by(|request| match request.path() {
        "/version" => Reply::new(200).stall_at(Place::Start),
        _ => Reply::v2_off(),
    })
}

#[test]
fn a_version_that_is_not_told_in_time_changes_nothing() {
    let server = without_v2_and_silent();
    let client = Client::new(config_over_v2(&[server.endpoint()]).set("header_timeout", "800ms")).expect("a client");
    let failure = client.keys().create("/a", "x").wait().expect_err("no v2");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::ApiNotServed, Outcome::NotApplied), "{failure:?}");
}

#[test]
fn a_write_that_is_cut_off_while_the_version_is_asked_has_not_happened() {
    let server = without_v2_and_silent();
    let (client, context) = (client_over_v2(&server.endpoint()), Context::new());
    let failure = std::thread::scope(|scope| {
        let call = scope.spawn(|| client.keys().create("/a", "x").context(&context).wait().expect_err("cancelled"));
        wait_until("the version is asked", || server.requests().iter().any(|request| request.path() == "/version"));
        context.cancel();
        call.join().expect("the call")
    });
    // The server had answered that it knows no such path.
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Canceled, Outcome::NotApplied), "{failure:?}");
}

#[test]
fn an_endpoint_that_serves_v2_is_asked_after_one_that_does_not() {
    let (off, on) = (without_v2(Some("3.5.17")), ScriptedServer::always(accepted()));
    let client = starting_at_first(&config_over_v2(&[off.endpoint(), on.endpoint()]), &off.endpoint());
    client.keys().create("/a", "x").wait().expect("the second one serves it");
    client.keys().create("/a", "x").wait().expect("and is asked first from now on");
    let writes = |server: &ScriptedServer| server.requests().iter().filter(|request| request.method == "PUT").count();
    assert_eq!((writes(&off), writes(&on)), (1, 2));
}

#[test]
fn servers_that_do_not_answer_do_not_hide_that_v2_is_off_on_those_that_do() {
    let (off, refused) = (without_v2(Some("3.5.17")), refused_endpoint());
    let client = Client::new(config_over_v2(&[off.endpoint(), refused.endpoint()])).expect("a client");
    let failure = client.keys().get("/a").wait().expect_err("no v2");
    assert_eq!(failure.kind(), ErrorKind::ApiNotServed, "{failure}");
}
