//! Passwords and tokens: whatever a URL looks like and whatever a server repeats, neither an error nor the log has a piece of them.

use std::collections::HashSet;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use etcd_client::{Client, Error, LogLevel, Protocol};
use etcd_test_clients::{Journal, config, config_over_v2, ms};
use etcd_test_support::{ConnectProxy, GrpcReply, PrivateDir, Reply, ScriptedGrpc, ScriptedServer, refused_endpoint};
use serde_json::json;

/// So many characters in a row are a piece.
const PIECE: usize = 8;

/// All texts of an error.
pub(crate) fn texts(failure: &Error) -> Vec<String> {
    let shown = [failure.to_string(), format!("{failure:?}")];
    let parts = [failure.endpoint(), failure.api_message(), failure.api_cause()];
    let own = shown.into_iter().chain(parts.into_iter().flatten().map(str::to_owned));
    own.chain(failure.list().flat_map(|cause| texts(&cause))).collect()
}

/// No text has a piece of the secret, however its lines are broken.
pub(crate) fn assert_hidden(secret: &str, texts: &[String], how: &str) {
    let bare = |text: &str| text.chars().filter(|letter| !letter.is_whitespace()).collect::<Vec<_>>();
    let secret = bare(secret);
    assert!(secret.len() >= PIECE, "{how}: too short to be looked for");
    let pieces: HashSet<&[char]> = secret.windows(PIECE).collect();
    for text in texts {
        let piece = bare(text).windows(PIECE).find(|window| pieces.contains(window)).map(String::from_iter);
        assert_eq!(piece, None, "{how}: {text}");
    }
}

const USER: &str = "monitoring-user";
const PASSWORD: &str = "correct-horse-battery";

/// `U` is the user, `P` the password, `H` an address of this machine with no listener, and `S` a path with none.
const URLS: [&str; 29] = [
    "http://U:P@H",
    "https://U:P@H",
    " http://U:P@H ",
    "http://U:a@P@H",
    "http://U:P@H#x",
    "http://U:P@H:1",
    "http://U:P@H,ftp://x",
    "ftp://x,http://U:P@H",
    "http://U:P,x@H",
    "http://U:x,P@H",
    "http://U:x,P,y@H",
    "ftp://U:P@H",
    "U:P@H",
    "U:P://H",
    "U:P://x@H",
    "://U:P@H",
    "http:U:P@H",
    "http:/U:P@H",
    "http//U:P@H",
    "http:\\\\U:P@H",
    "http://U:P@",
    "http://U:P@127.0.0.1:port",
    "http://U:P@[::1",
    "http://U:P/x",
    "http://U:P#@H",
    "http://U:P @H",
    "http://U:P%40H",
    "http://U%3AP%40H",
    "unix://U:P@S",
];

#[test]
fn no_piece_of_a_user_or_password_in_a_url_is_told_however_malformed_it_is() {
    let nobody = refused_endpoint();
    let directory = PrivateDir::on_disk();
    let socket = directory.path().join("etcd.sock").display().to_string();
    for form in URLS {
        let address = nobody.endpoint().replace("http://", "");
        let url = form.replace('H', &address).replace('U', USER).replace('P', PASSWORD).replace('S', &socket);
        let journal = Journal::new();
        let config = || journal.on(config_over_v2(&[]), LogLevel::Debug);
        let endpoint = config().endpoints([&url]);
        let proxy = config().set("proxy", &url).endpoints(["http://etcd.invalid:2379"]);
        let client = Client::new(config().endpoints([nobody.endpoint()])).expect("a client");
        let failures = [
            Client::new(endpoint).and_then(|client| client.keys().get("/a").wait().map(drop)).err(),
            Client::new(proxy).and_then(|client| client.keys().get("/a").wait().map(drop)).err(),
            client.health(Some(&url)).wait().err(),
            client.members().add([&url]).wait().err(),
            client.members().update(1, [&url]).wait().err(),
            client.set_endpoints([&url]).err(),
        ];
        let told = failures.iter().flatten().flat_map(texts).chain(client.endpoints().expect("the endpoints"));
        let told: Vec<_> = told.chain(journal.lines().into_iter().map(|line| line.1)).collect();
        assert!(told.len() > 8, "{form}: {told:?}");
        assert_hidden(PASSWORD, &told, form);
        // Without an `@` a user looks like a host.
        if form.contains('@') {
            assert_hidden(USER, &told, form);
        }
    }
}

/// Every call that sends credentials to a server, and two that send another password.
fn ask_everything(client: &Client, new_password: &str) -> Vec<String> {
    let watching = || client.keys().watch("/a")?.next().timeout(ms(5000)).wait().map(drop);
    let failures = [
        client.users().add("bob", new_password).wait().err(),
        client.users().change_password("bob", new_password).wait().err(),
        client.keys().get("/a").wait().err(),
        client.keys().set("/a", "b").wait().err(),
        client.keys().create("/a", "b").wait().err(),
        client.keys().create_in_order("/a", "b").wait().err(),
        client.keys().delete("/a").wait().err(),
        client.members().list().wait().err(),
        client.members().leader().wait().err(),
        client.auth().is_enabled().wait().err(),
        client.users().list().wait().err(),
        client.roles().list().wait().err(),
        client.version().wait().err(),
        client.health(None).wait().err(),
        client.stats("self").wait().err(),
        client.sync().wait().err(),
        watching().err(),
    ];
    failures.iter().flatten().flat_map(texts).collect()
}

const ODD_PASSWORDS: [&str; 4] =
    [PASSWORD, "p@ss/w%rd: <a&b> \"c\\d\" 'e' {f}", "пароль-пароль", "a line\nand another\tone"];

#[test]
fn no_piece_of_a_password_is_told_that_a_server_or_proxy_of_v2_repeats() {
    type Answer = fn(&str) -> Reply;
    let answers: [Answer; 9] = [
        |said| Reply::json(401, &json!({"errorCode": 110, "message": said, "cause": said, "index": 7}).to_string()),
        |said| Reply::json(403, &json!({"message": said}).to_string()),
        |said| Reply::json(500, &json!({"errorCode": 300, "message": "x", "cause": said}).to_string()),
        |said| Reply::json(200, &json!({"headers": said}).to_string()),
        |said| Reply::json(200, &json!({"action": said, "node": 1}).to_string()),
        |said| Reply::new(200).body(said),
        |said| Reply::new(404).body(format!("<html>{said}</html>")),
        |said| Reply::new(502).body(said),
        |said| {
            Reply::new(307).header("Location", &format!("http://127.0.0.1:x/{}", said.replace(char::is_control, " ")))
        },
    ];
    for (number, answer) in answers.into_iter().enumerate() {
        for password in [PASSWORD, ODD_PASSWORDS[number % ODD_PASSWORDS.len()]] {
            let secrets =
                [password.to_owned(), format!("{password}, that of the proxy"), format!("{password}, a new one")];
            let [own, of_proxy, new] = &secrets;
            let encoded = [format!("{USER}:{own}"), format!("{USER}:{of_proxy}")].map(|both| STANDARD.encode(both));
            let repeated = [secrets.as_slice(), &encoded].concat();
            let mut turn = 0;
            let server = ScriptedServer::by(move |_| {
                turn += 1;
                // The beginning is what is told of a long answer.
                answer(&format!("{0} is wrong: {0}", repeated[turn % repeated.len()]))
            });
            let user = format!("{}:{}", encode(USER), encode(of_proxy));
            let journal = Journal::new();
            let config = config(&["http://etcd.invalid:2379".to_owned()]).protocol(Protocol::V2);
            let config = config.set("proxy", format!("http://{user}@{}", server.address())).credentials(USER, own);
            let mut told = ask_everything(&Client::new(journal.on(config, LogLevel::Debug)).expect("a client"), new);
            told.extend(journal.lines().into_iter().map(|line| line.1));
            for secret in secrets.iter().chain(&encoded) {
                assert_hidden(secret, &told, &format!("answer {number}"));
            }
        }
    }
}

/// Percent-encoded, as a URL wants it.
fn encode(text: &str) -> String {
    text.bytes().map(|byte| format!("%{byte:02X}")).collect()
}

#[test]
fn no_piece_of_a_password_or_token_is_told_that_a_server_of_v3_repeats() {
    const TOKEN: &str = "UxVrJsTqWbNkLmPd.17";
    const NEW: &str = "another-horse-battery";
    // Whether logins are refused too, and with which code.
    for (refuses_logins, code) in
        [(true, 3), (true, 2), (false, 16), (false, 7), (false, 3), (false, 14), (false, 13), (false, 2)]
    {
        let server = ScriptedGrpc::by(move |call| {
            if call.method == "/etcdserverpb.Auth/Authenticate" && !refuses_logins {
                return GrpcReply::message(&[&[0x12, TOKEN.len() as u8], TOKEN.as_bytes()].concat());
            }
            let token = call.header("token").unwrap_or_default();
            GrpcReply::refusal(code, &format!("etcdserver: invalid auth token: {token} {PASSWORD} {NEW} {PASSWORD}"))
        });
        let journal = Journal::new();
        let config = config(&[server.endpoint()]).protocol(Protocol::V3).credentials(USER, PASSWORD);
        let mut told = ask_everything(&Client::new(journal.on(config, LogLevel::Debug)).expect("a client"), NEW);
        told.extend(journal.lines().into_iter().map(|line| line.1));
        for secret in [TOKEN, PASSWORD] {
            assert_hidden(secret, &told, &format!("code {code}"));
        }
    }
}

#[test]
fn no_piece_of_a_password_is_told_that_a_tunnel_repeats() {
    let encoded = STANDARD.encode(format!("{USER}:{PASSWORD}"));
    let answer = format!("HTTP/1.1 403 {encoded} {PASSWORD}\r\n\r\n").leak();
    let proxy = ConnectProxy::answering(answer, None);
    let config = config_over_v2(&[]).endpoints(["https://etcd.invalid:2379"]);
    let client =
        Client::new(config.set("proxy", format!("http://{USER}:{PASSWORD}@{}", proxy.address()))).expect("a client");
    let told = texts(&client.keys().get("/a").wait().expect_err("no tunnel"));
    assert_hidden(PASSWORD, &told, "the password");
    assert_hidden(&encoded, &told, "as it was sent");
}
