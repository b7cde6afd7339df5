//! What is logged: at debug every attempt as a cURL command, at warn every endpoint that begins to fail, never a secret.

use std::io::{Read, Write};
use std::net::TcpListener;
use std::process::Command;
use std::sync::Arc;

use etcd_client::keys::{CreateInOrderOptions, SetOptions};
use etcd_client::{Client, Config, ErrorKind, LogLevel};
use etcd_test_clients::{Journal, PATIENT, config_over_v2, ms, starting_at_first};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::{Reply, ScriptedServer, refused_endpoint};

use crate::member::Does::*;
use crate::member::Protocol;
use crate::operations::resent;
use crate::wire::accepted;

/// The words that a shell makes of a line, when `curl` is a command that tells its arguments.
fn words(line: &str) -> Vec<String> {
    let script = format!("curl() {{ for word; do printf '%s\\0' \"$word\"; done; }}\n{line}");
    let output = Command::new("sh").arg("-c").arg(script).output().expect("a shell");
    assert!(output.status.success() && output.stderr.is_empty(), "{line}: {output:?}");
    let text = String::from_utf8(output.stdout).expect("UTF-8");
    text.split_terminator('\0').map(str::to_owned).collect()
}

/// Whether a write needs one depends on the time since the last answer.
fn without_reads_before_writes(lines: &[String]) -> impl Iterator<Item = &String> {
    lines.iter().filter(|line| !line.contains("_etcd_client_is_this_member_alive"))
}

#[test]
fn debug_tells_every_attempt_as_a_curl_command() {
    let server = ScriptedServer::always(accepted());
    let at = |path: &str| format!("{}/v2/keys{path}", server.endpoint());
    let journal = Journal::new();
    let client = Client::new(journal.on(config_over_v2(&[server.endpoint()]), LogLevel::Debug)).expect("a client");
    client.keys().get("/it's $HOME").wait().expect("answered");
    client.keys().set("/a", "b'c\"d `e` $f \\ @g\n").wait().expect("answered");
    client.keys().set_with("/d", "", &SetOptions::new().dir(true)).wait().expect("answered");
    client.keys().create_in_order_with("/q", "x", &CreateInOrderOptions::new().ttl(ms(5000))).wait().expect("answered");
    client.keys().delete("/a").wait().expect("answered");
    let lines = journal.texts(LogLevel::Debug);
    let form = "Content-Type: application/x-www-form-urlencoded";
    let expected = [
        ["-X", "GET", &at("/it%27s%20$HOME?quorum=true&recursive=false&sorted=false")].join("\n"),
        ["-X", "PUT", &at("/a"), "-H", form, "--data-binary", "value=b%27c%22d+%60e%60+%24f+%5C+%40g%0A"].join("\n"),
        ["-X", "PUT", &at("/d?dir=true"), "-H", form].join("\n"),
        ["-X", "POST", &at("/q"), "-H", form, "--data-binary", "ttl=5&value=x"].join("\n"),
        ["-X", "DELETE", &at("/a"), "-H", form].join("\n"),
    ];
    let found: Vec<_> = without_reads_before_writes(&lines).map(|line| words(line).join("\n")).collect();
    assert_eq!(found, expected);
    assert!(lines.iter().all(|line| line.starts_with("curl -X ")), "{lines:?}");
}

#[test]
fn a_logged_command_can_be_pasted_and_sends_the_same_request() {
    let server = ScriptedServer::always(accepted());
    let journal = Journal::new();
    let client = Client::new(journal.on(config_over_v2(&[server.endpoint()]), LogLevel::Debug)).expect("a client");
    client.keys().get("/a{b,c}[1-3]/it's").wait().expect("answered");
    client.keys().create("/a", "b'c d&e").wait().expect("answered");
    client.keys().delete("/a").wait().expect("answered");
    if etcd_test_support::skips_without_program("curl") {
        return;
    }
    for (line, sent) in without_reads_before_writes(&journal.texts(LogLevel::Debug)).zip(server.requests()) {
        let before = server.requests().len();
        let pasted = format!("{} --silent --noproxy '*'", line);
        Command::new("sh").arg("-c").arg(&pasted).output().expect("a shell");
        let received = server.requests().remove(before);
        assert_eq!((received.method, received.target, received.body), (sent.method, sent.target, sent.body), "{line}");
    }
}

#[test]
fn debug_tells_redirects_and_other_endpoints_too() {
    let target = ScriptedServer::always(Reply::new(500));
    let first = ScriptedServer::always(Reply::new(307).header("Location", &format!("{}/x?y=z", target.endpoint())));
    let second = ScriptedServer::always(accepted());
    let journal = Journal::new();
    let config = journal.on(config_over_v2(&[first.endpoint(), second.endpoint()]), LogLevel::Debug);
    let client = starting_at_first(&config, &first.endpoint());
    client.keys().set_with("/a", "b", &resent()).wait().expect("answered");
    let mut urls: Vec<_> = journal.texts(LogLevel::Debug).iter().map(|line| words(line)[2].clone()).collect();
    urls.retain(|url| !url.ends_with("/v2/members") && !url.ends_with("/version"));
    let expected = [
        format!("{}/v2/keys/a", first.endpoint()),
        format!("{}/x?y=z", target.endpoint()),
        format!("{}/v2/keys/a", second.endpoint()),
    ];
    assert_eq!(urls, expected);
}

/// v3 has no command to paste: a line names the endpoint and the request, and how much was sent.
#[test]
fn debug_tells_every_request_of_v3_without_what_it_says() {
    let member = Protocol::V3.member(Answers);
    let journal = Journal::new();
    let client = Client::new(journal.on(Protocol::V3.config(&[member.endpoint()]), LogLevel::Debug)).expect("a client");
    client.keys().get("/name").wait().expect("answered");
    client.keys().set_with("/name", "value", &resent()).wait().expect("answered");
    let lines = journal.texts(LogLevel::Debug);
    let asked = ["KV/Range", "KV/Txn"].map(|method| format!("gRPC {}/etcdserverpb.{method} with ", member.endpoint()));
    assert!(lines.len() == 2 && lines.iter().zip(&asked).all(|(line, asked)| line.starts_with(asked)), "{lines:?}");
}

#[on_both_protocols]
fn warn_tells_every_endpoint_that_failed_and_why(protocol: Protocol) {
    let (refused, failing) = (refused_endpoint(), protocol.member(IsBehindABrokenGateway));
    let journal = Journal::new();
    // As the last endpoint, the gateway would be asked repeatedly, and for so long that the call might go back to the first.
    let client =
        protocol.client_with(&[failing.endpoint(), refused.endpoint()], |config| journal.on(config, LogLevel::Warn));
    let failure = client.keys().get("/a").wait().expect_err("nobody answers");
    let mut lines = journal.lines();
    lines.retain(|(_, line)| !line.contains("has chosen without an answer"));
    assert_eq!((lines.len(), failure.list().len()), (2, 2), "{lines:?}");
    for ((level, line), cause) in lines.iter().zip(failure.list()) {
        assert_eq!(*level, LogLevel::Warn);
        let endpoint = cause.endpoint().expect("an endpoint");
        let message = cause.to_string();
        let (_, why) = message.split_once(endpoint).expect("the endpoint in its message");
        assert!(line.matches(endpoint).count() == 1 && line.contains(why), "{line}");
    }
}

#[on_both_protocols]
fn an_endpoint_gets_one_line_when_it_fails_and_one_when_it_is_back(protocol: Protocol) {
    let member = protocol.member_in_turn([FailsInTwoLines, FailsInTwoLines, FailsInTwoLines, Answers]);
    let journal = Journal::new();
    let client = Client::new(journal.on(protocol.config(&[member.endpoint()]), LogLevel::Info)).expect("a client");
    let failures = (0..10).take_while(|_| client.keys().get("/a").wait().is_err()).count();
    let [(LogLevel::Warn, failed), (LogLevel::Info, back)] = &journal.lines()[..] else {
        panic!("{:?}", journal.lines())
    };
    assert!(failures > 1 && failed.starts_with(&format!("endpoint {} failed: ", member.endpoint())), "{failed}");
    assert!(back.starts_with(&format!("endpoint {} is good again (", member.endpoint())), "{back}");
}

#[test]
fn a_denial_over_v2_names_the_user_the_operation_and_the_key() {
    let denial = r#"{"errorCode":110,"message":"The request requires user authentication","cause":"x","index":0}"#;
    let server = ScriptedServer::always(Reply::json(401, denial));
    let client = Client::new(config_over_v2(&[server.endpoint()]).credentials("bob", "hush")).expect("a client");
    let set = client.keys().set("/a", "v").wait().expect_err("denied");
    let get = client.keys().get("/b").wait().expect_err("denied");
    assert!(set.to_string().contains("; user 'bob' may not set '/a'; "), "{set:?}");
    assert!(get.to_string().contains("; user 'bob' may not get '/b'; "), "{get:?}");
    let client = Client::new(config_over_v2(&[server.endpoint().replace("//", "//hush:hush@")])).expect("a client");
    let message = client.keys().delete("/a").wait().expect_err("denied").to_string();
    assert!(message.contains("in the endpoint's URL may not delete '/a'") && !message.contains("hush"), "{message}");
}

#[test]
fn a_call_over_grpc_at_the_peer_port_names_the_client_port() {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a listener");
    let url = format!("http://{}", listener.local_addr().expect("an address"));
    std::thread::spawn(move || {
        let members = r#"[{"peerURLs":["http://a:2380"],"clientURLs":["http://a:2379"]}]"#;
        let mut open = Vec::new();
        for mut stream in listener.incoming().flatten() {
            _ = stream.read(&mut [0; 4096]);
            _ = stream
                .write_all(format!("HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n{members}", members.len()).as_bytes());
            open.push(stream);
        }
    });
    let client = Client::new(config_over_v2(std::slice::from_ref(&url)).request_timeout(PATIENT)).expect("a client");
    let failure = client.kv().get("k").wait().expect_err("no gRPC");
    assert_eq!(failure.kind(), ErrorKind::ApiNotServed);
    assert!(failure.to_string().starts_with(&format!("{url} is etcd's peer port")), "{failure:?}");
    assert!(failure.to_string().contains("use its client URLs: http://a:2379"), "{failure:?}");
}

#[on_both_protocols]
fn messages_and_logged_lines_are_one_line_whatever_the_server_says(protocol: Protocol) {
    let member = protocol.member(FailsInTwoLines);
    let journal = Journal::new();
    let client = Client::new(journal.on(protocol.config(&[member.endpoint()]), LogLevel::Debug)).expect("a client");
    let failure = client.keys().create("/a", "x").wait().expect_err("it fails");
    let lines = journal.lines().into_iter().map(|line| line.1);
    for line in lines.chain([failure.to_string(), failure.list().next().expect("an entry").to_string()]) {
        assert!(!line.contains(char::is_control), "{line:?}");
    }
}

#[on_both_protocols]
fn a_level_has_itself_and_all_before_it(protocol: Protocol) {
    let (refused, other) = (refused_endpoint(), protocol.member(Answers));
    let levels = |most: LogLevel| {
        let journal = Journal::new();
        let client = Client::new(journal.on(protocol.config(&[refused.endpoint()]), most)).expect("a client");
        client.keys().get("/a").wait().expect_err("refused");
        client.set_endpoints([other.endpoint()]).expect("changed");
        client.keys().get("/a").wait().expect("answered");
        let mut levels: Vec<_> = journal.lines().iter().map(|line| line.0).collect();
        levels.dedup();
        levels
    };
    assert!(levels(LogLevel::Error).is_empty());
    assert_eq!(levels(LogLevel::Warn), [LogLevel::Warn]);
    assert_eq!(levels(LogLevel::Info), [LogLevel::Warn, LogLevel::Info]);
    assert_eq!(
        levels(LogLevel::Debug),
        [LogLevel::Debug, LogLevel::Warn, LogLevel::Info, LogLevel::Debug, LogLevel::Info]
    );
}

#[test]
fn info_tells_the_new_endpoints() {
    let journal = Journal::new();
    let client = Client::new(journal.on(config_over_v2(&["http://a:1".into()]), LogLevel::Info)).expect("a client");
    client.set_endpoints(["http://b:2"]).expect("changed");
    let lines = journal.texts(LogLevel::Info);
    assert!(lines.len() == 1 && lines[0].contains("http://b:2"), "{lines:?}");
}

#[on_both_protocols]
fn a_success_is_worth_no_line_below_debug(protocol: Protocol) {
    let member = protocol.member_in_turn([Answers, Refuses]);
    let journal = Journal::new();
    let client = Client::new(journal.on(protocol.config(&[member.endpoint()]), LogLevel::Info)).expect("a client");
    client.keys().get("/a").wait().expect("answered");
    client.keys().get("/a").wait().expect_err("a refusal is an answer");
    assert_eq!(journal.lines(), Vec::new());
}

#[test]
fn the_users_data_are_dropped_when_nobody_can_log_any_more() {
    let data = Arc::new(());
    let logging = |config: Config, level| {
        let held = data.clone();
        config.log(level, move |_, _| drop(held.clone()))
    };
    let config = logging(config_over_v2(&["http://a:1".into()]), LogLevel::Debug);
    assert_eq!(Arc::strong_count(&data), 2);
    let client = Client::new(config).expect("a client");
    assert_eq!(Arc::strong_count(&data), 2);
    drop(client);
    assert_eq!(Arc::strong_count(&data), 1);
    // A logger that takes the place of another lets it go.
    let config = logging(logging(config_over_v2(&[]), LogLevel::Debug), LogLevel::Warn);
    assert_eq!(Arc::strong_count(&data), 2);
    drop(config);
    assert_eq!(Arc::strong_count(&data), 1);
}

#[test]
fn the_password_of_a_user_that_is_made_or_changed_is_never_logged() {
    let journal = Journal::new();
    let server = ScriptedServer::by(|request| match request.method.as_str() {
        "GET" => Reply::json(404, r#"{"message":"auth: User bob does not exist."}"#),
        _ => Reply::json(201, r#"{"user":"bob","roles":null}"#),
    });
    let client = Client::new(journal.on(config_over_v2(&[server.endpoint()]), LogLevel::Debug)).expect("a client");
    client.users().add("bob", "se\"cret").wait().expect("added");
    let _ = client.users().change_password("bob", "se\"cret").wait();
    let lines = journal.texts(LogLevel::Debug);
    assert_eq!(lines.iter().filter(|line| line.contains(r#""password":"PASSWORD""#)).count(), 2, "{lines:?}");
    assert!(lines.iter().all(|line| !line.contains("cret")), "{lines:?}");
}
