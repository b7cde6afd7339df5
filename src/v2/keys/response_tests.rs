use super::*;
use crate::types::response::{Action, Expiration, Node, Span};
use crate::v2::keys::fuzz;

fn http_response(http_status: u16, headers: &[(Name, &str)], body: &str) -> HttpResponse {
    HttpResponse {
        http_status,
        headers: headers.iter().copied().collect(),
        body: bytes::Bytes::copy_from_slice(body.as_bytes()),
    }
}

fn decoded(body: &str) -> Result<Response> {
    decode(&http_response(200, &[(Name::EtcdIndex, "7")], body), "http://h", Effect::Read)
}

fn text(response: &Response, span: Span) -> &str {
    std::str::from_utf8(response.text(span)).expect("UTF-8")
}

#[test]
fn a_node_with_everything_is_read() {
    let body = r#"{"action":"get","node":{"key":"/a","value":"b\u003c\u00e9\u0000","createdIndex":4,"modifiedIndex":5,
        "ttl":97,"expiration":"2014-09-10T09:38:48.123Z","new":{"x":[1]}},"prevNode":{"key":"/p","dir":true}}"#;
    let headers = [(Name::EtcdIndex, "42"), (Name::EtcdClusterId, "cdf818194e3a8c32")];
    let response = decode(&http_response(200, &headers, body), "http://h", Effect::Read).expect("decoded");
    assert_eq!((response.action(), response.index()), (Action::Get, 42));
    assert_eq!(response.cluster_id(), b"cdf818194e3a8c32");
    let node = response.node().expect("a node");
    assert_eq!((text(&response, node.key), text(&response, node.value)), ("/a", "b<é\0"));
    assert_eq!((node.created_index, node.modified_index, response.ttl(node)), (4, 5, 97));
    assert_eq!(response.expiration(node), Some(Expiration { unix_seconds: 1_410_341_928, nanoseconds: 123_000_000 }));
    assert!(response.prev_node().expect("a previous node").is_dir);
}

#[test]
fn only_the_escape_of_an_invalid_byte_is_an_unknown_byte() {
    let cases: [(&str, &[u8]); 4] = [
        (r"a\ufffd\ufffdb", b"a\xff\xffb"),
        ("\u{fffd}", "\u{fffd}".as_bytes()),
        (r"\\ufffd", br"\ufffd"),
        ("\\ufffd\u{fffd}\\n", b"\xff\xef\xbf\xbd\n"),
    ];
    for (sent, expected) in cases {
        let body = format!(r#"{{"action":"get","node":{{"key":"/a","value":"{sent}"}}}}"#);
        let decoded = decode_body(&http_response(200, &[], &body), "http://h", Effect::Read).expect("decoded");
        assert_eq!(decoded.response.text(decoded.response.node().expect("a node").value), expected);
        assert_eq!(decoded.has_unknown_bytes, expected.contains(&0xff), "{sent}");
    }
}

#[test]
fn the_error_for_unknown_bytes_names_the_first_keys_and_no_value() {
    let nodes: Vec<_> = (0..7).map(|number| format!(r#"{{"key":"/{number}","value":"secret\ufffd"}}"#)).collect();
    let body = format!(r#"{{"action":"get","node":{{"dir":true,"nodes":[{}]}}}}"#, nodes.join(","));
    let error = not_text(&decoded(&body).expect("decoded"));
    assert!(error.message().contains("the value of '/4' and 2 more. Set"), "{error}");
    assert!(!error.message().contains("secret"));
}

#[test]
fn children_of_children_keep_their_order() {
    let body = r#"{"action":"get","node":{"dir":true,"nodes":[
        {"key":"/a","dir":true,"nodes":[{"key":"/a/1"},{"key":"/a/2","dir":true,"nodes":[{"key":"/a/2/x"}]}]},
        {"key":"/b"},{"key":"/c","dir":true,"nodes":[]}]}}"#;
    let response = decoded(body).expect("decoded");
    fn list(response: &Response, node: &Node, into: &mut Vec<String>) {
        into.push(text(response, node.key).to_owned());
        response.nodes()[response.children(node)].iter().for_each(|child| list(response, child, into));
    }
    let mut keys = Vec::new();
    list(&response, response.node().expect("a node"), &mut keys);
    assert_eq!(keys, ["", "/a", "/a/1", "/a/2", "/a/2/x", "/b", "/c"]);
}

#[test]
fn an_answer_without_a_node_is_fine() {
    let response = decoded(r#"{"action":"set"}"#).expect("decoded");
    assert_eq!((response.action(), response.node(), response.index()), (Action::Set, None, 7));
}

#[test]
fn an_unknown_action_keeps_its_name() {
    let response = decoded(r#"{"action":"resurrect"}"#).expect("decoded");
    assert_eq!((response.action(), response.action_name()), (Action::Unknown, &b"resurrect"[..]));
}

#[test]
fn what_makes_no_sense_is_an_invalid_response() {
    let cases = [
        "garbage",
        "<html>",
        "[]",
        "null",
        "{}",
        r#"{"action":""}"#,
        r#"{"action":"get"}{}"#,
        r#"{"action":"get","node":"#,
        r#"{"action":7}"#,
        r#"{"action":"get","node":[]}"#,
        r#"{"action":"get","node":{"ttl":"x"}}"#,
        r#"{"action":"get","node":{"expiration":"soon"}}"#,
        r#"{"Action":"get"}"#,
        r#"{"action":"get","node":{"createdIndex":-1}}"#,
        r#"{"action":"get",}"#,
        r#"{"action":"get"},"#,
        r#"{"action":null}"#,
        r#"{"action":"get","node":{"value":["a"]}}"#,
        r#"{"action":"get","node":{"value":"\ud83d"}}"#,
        r#"{"action":"get","node":{"value":"\ud83d\u0041"}}"#,
        r#"{"action":"get","node":{"value":"\ude00"}}"#,
        r#"{"action":"get","node":{"value":"\u+041"}}"#,
        r#"{"action":"get","node":{"value":"\x"}}"#,
        r#"{"action":"get","node":{"ttl":-0}}"#,
        r#"{"action":"get","node":{"ttl":01}}"#,
        r#"{"action":"get","node":{"ttl":1.5}}"#,
        r#"{"action":"get","node":{"ttl":1e3}}"#,
        r#"{"action":"get","node":{"ttl":}}"#,
        r#"{"action":"get","node":{"nodes":[{},]}}"#,
        "{\"action\":\"g\net\"}",
        "{\"action\":\"g\u{0}et\"}",
        "{\"action\":\"get\"}\u{c}",
        // The time parser accepts these, but they are invalid JSON.
        "{\"action\":\"get\",\"node\":{\"expiration\":\"2014-09-10\n09:38:48Z\"}}",
        "{\"action\":\"get\",\"node\":{\"expiration\":\"2014-09-10\\09:38:48Z\"}}",
    ];
    for body in cases {
        assert_eq!(decoded(body).expect_err(body).status(), Status::InvalidResponse, "{body}");
    }
    for not_utf8 in [&b"\xff"[..], b"\xc3", b"\xed\xa0\x80", b"\xf0\x9f\x98", b"ascii first \xff"] {
        let body = [&b"{\"action\":\""[..], not_utf8, b"\"}"].concat().into();
        let error = decode(&HttpResponse { body, ..http_response(200, &[], "") }, "http://h", Effect::Read);
        assert_eq!(error.expect_err("no text").status(), Status::InvalidResponse, "{not_utf8:?}");
    }
}

const DOCUMENTS: [&str; 11] = [
    r#"{"action":"get","node":{"key":"/a","value":"b","modifiedIndex":5,"createdIndex":4}}"#,
    r#"{"action":"set","node":{"key":"/a","value":"","expiration":"2014-09-10T09:38:48.123Z","ttl":97,"modifiedIndex":5,"createdIndex":4},"prevNode":{"key":"/a","value":"{\"x\":[1,\"\u003c\u00e9\ud83d\ude00\"]}","modifiedIndex":123456789012345678,"createdIndex":0}}"#,
    r#"{"action":"get","node":{"dir":true,"nodes":[{"key":"/a","dir":true,"nodes":[{"key":"/a/1","value":"x"},{"key":"/a/2","dir":true,"nodes":[{"key":"/a/2/x","ttl":-3}]}]},{"key":"/b","dir":false},{"key":"/c","dir":true,"nodes":[]}]}}"#,
    r#"{"action":"expire","node":{"key":"/größe/日本","modifiedIndex":9,"createdIndex":2},"prevNode":{}}"#,
    r#"{"action":"delete"}"#,
    r#"{"prevNode":{"nodes":[{"value":"all escapes: \"\\\/\b\f\n\r\t\u0000"}]},"action":"resurrect"}"#,
    r#"{"action":"get","action":"set","node":{"key":"/1","key":"/2","ttl":1,"ttl":0},"node":{"value":"again","value":"and again"}}"#,
    r#"{"action":"get","node":{"nodes":[{"key":"/a"}],"nodes":[{"key":"/b"},{}]}}"#,
    r#"{"action":"","node":{"key":"/a"}}"#,
    r#"{"\u0061ction": "get", "node": {"new": 1, "nodes": [null], "createdIndex": 18446744073709551615}}"#,
    r#"{"action":null,"node":null}"#,
];

#[test]
fn a_document_means_what_it_means_to_serde_json() {
    for document in DOCUMENTS {
        for suffix in ["", "\n", " \t\r\n"] {
            assert!(fuzz::check(format!("{document}{suffix}").as_bytes()), "{document}");
        }
    }
}

#[test]
fn no_change_to_a_document_makes_it_mean_anything_else_than_to_serde_json() {
    let pieces = b"\"|\\|{|}|[|]|,|:|0|-|.| |\n|\x1f|\x7f|\xc3|\xe9|null|\\ud83d|\"ttl\":7,";
    let pieces: Vec<&[u8]> = pieces.split(|byte| *byte == b'|').collect();
    let mut random = fastrand::Rng::with_seed(17);
    let mut accepted = 0;
    for document in DOCUMENTS {
        for position in 0..document.len() {
            for _ in 0..3 {
                let mut body = document.as_bytes().to_vec();
                let piece = pieces[random.usize(..pieces.len())];
                let end = (position + random.usize(..4)).min(body.len());
                body.splice(position..end, piece.iter().copied());
                accepted += usize::from(fuzz::check(&body));
            }
        }
    }
    assert!(accepted > 100, "{accepted} changed documents were valid");
}

#[test]
fn a_large_directory_has_all_its_children_in_order() {
    let keys = || (0..1000).map(|number| format!("/dir/{number:04}"));
    let children: Vec<_> = keys().map(|key| format!(r#"{{"key":"{key}","value":"v","createdIndex":7}}"#)).collect();
    let body = format!(r#"{{"action":"get","node":{{"key":"/dir","dir":true,"nodes":[{}]}}}}"#, children.join(","));
    let response = decoded(&body).expect("decoded");
    assert_eq!(response.children(response.node().expect("a node")), 0..1000);
    assert!(response.nodes().iter().map(|child| text(&response, child.key)).eq(keys()));
}

#[test]
fn nulls_are_absent_values_as_in_go() {
    let body = r#"{"action":"get","node":{"key":null,"value":null,"dir":null,"nodes":null,"ttl":null,"expiration":null},"prevNode":null}"#;
    let response = decoded(body).expect("decoded");
    assert_eq!(response.node(), Some(&Node { has_value: true, ..Node::default() }));
}

#[test]
fn an_empty_body_has_its_own_status() {
    assert_eq!(decoded("").expect_err("empty").status(), Status::EmptyBody);
}

#[test]
fn a_bad_index_header_is_an_invalid_response_whose_write_happened() {
    let http_response = http_response(201, &[(Name::EtcdIndex, "many")], r#"{"action":"create"}"#);
    let error = decode(&http_response, "http://h", Effect::OneShotWrite).expect_err("bad index");
    assert_eq!((error.status(), error.outcome()), (Status::InvalidResponse, Outcome::Applied));
}

#[test]
fn an_index_is_what_go_takes_for_a_number() {
    let index = |header: &str| index_of(&http_response(200, &[(Name::EtcdIndex, header)], ""));
    for (header, number) in [("", 0), ("0", 0), ("007", 7), ("18446744073709551615", u64::MAX)] {
        assert_eq!(index(header), Ok(number));
    }
    for header in ["+1", "-1", "1.0", "0x1", "1 2", "18446744073709551616", "99999999999999999999999"] {
        assert_eq!(index(header), Err(header.to_owned()));
    }
}

#[test]
fn a_write_with_a_senseless_answer_may_have_happened() {
    let error = decode(&http_response(200, &[], "<html>"), "http://h", Effect::OneShotWrite).expect_err("no JSON");
    assert_eq!(error.outcome(), Outcome::MaybeApplied);
}

#[test]
fn a_tree_deeper_than_the_stack_is_read_and_written() {
    let (depth, open) = (3000, r#"{"key":"/d","dir":true,"nodes":["#);
    let body = format!(r#"{{"action":"get","node":{}{{"key":"/leaf"}}{}}}"#, open.repeat(depth), "]}".repeat(depth));
    // Without optimisation 128 levels take about 300 KB, and the whole tree would take 10 MB.
    let small = std::thread::Builder::new().stack_size(512 << 10).spawn(move || {
        let response = decoded(&body).expect("decoded");
        let json = String::from_utf8(
            crate::types::response_json::json(&response, crate::types::response_json::Fields::All).expect("room"),
        )
        .expect("UTF-8");
        (response.nodes().len(), json.matches("\"nodes\":[").count())
    });
    assert_eq!(small.expect("a thread").join().expect("no overflow"), (depth, depth));
}

#[test]
fn nesting_without_end_is_an_error_and_no_stack_overflow() {
    let body = format!(r#"{{"action":"get","node":{}"#, r#"{"nodes":["#.repeat(100_000));
    assert_eq!(decoded(&body).expect_err("deep").status(), Status::InvalidResponse);
}

#[test]
fn every_cut_of_an_answer_is_an_error_and_no_panic() {
    let body = r#"{"action":"get","node":{"key":"/a","value":"\u00e9","nodes":[{"key":"/a/b","ttl":1}]}}"#;
    for end in 0..body.len() {
        assert!(decoded(&body[..end]).is_err(), "{end}");
    }
}
