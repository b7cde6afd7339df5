//! Every call of the members and auth APIs, and what is promised for all of them.

use etcd_client::admin::Permission;
use etcd_client::{Client, Context, Error, ErrorKind, Outcome, Output};
use etcd_test_clients::{client_over_v2, config_over_v2, kinds, ms, starting_at_first};
use etcd_test_support::{Place, Reply, Request, ScriptedServer, refused_endpoint};

type Run = fn(&Client, Option<&Context>) -> Result<(), Error>;

pub(crate) struct Call {
    pub(crate) name: &'static str,
    /// Method and target of its last request.
    line: &'static str,
    body: &'static str,
    success: (u16, &'static str),
    kind: ErrorKind,
    pub(crate) run: Run,
}

impl Call {
    pub(crate) fn is_write(&self) -> bool {
        !self.line.starts_with("GET")
    }

    /// A server where the call succeeds unless `answer` has something to say about its last request.
    fn server(&self, answer: impl Fn() -> Option<Reply> + Send + 'static) -> ScriptedServer {
        let (last, (status, body)) = (self.line, self.success);
        ScriptedServer::by(move |request| {
            if line(request) != last {
                return Reply::json(404, r#"{"message":"auth: User bob does not exist."}"#);
            }
            answer().unwrap_or_else(|| Reply::json(status, body))
        })
    }
}

fn run<T: Output>(call: etcd_client::Call<T>, context: Option<&Context>) -> Result<(), Error> {
    match context {
        Some(context) => call.context(context).wait().map(drop),
        None => call.wait().map(drop),
    }
}

fn line(request: &Request) -> String {
    format!("{} {}", request.method, request.target)
}

const MEMBER: &str = r#"{"id":"1","name":"a","peerURLs":["http://a:1"],"clientURLs":["http://a:2"]}"#;
const USER: &str = r#"{"user":"bob","roles":[]}"#;
const ROLE: &str = r#"{"role":"r","permissions":{"kv":{"read":null,"write":null}}}"#;

pub(crate) const CALLS: &[Call] = &[
    Call {
        name: "members list",
        line: "GET /v2/members",
        body: "",
        success: (200, r#"{"members":[]}"#),
        kind: ErrorKind::Members,
        run: |client, context| run(client.members().list(), context),
    },
    Call {
        name: "members leader",
        line: "GET /v2/members/leader",
        body: "",
        success: (200, MEMBER),
        kind: ErrorKind::Members,
        run: |client, context| run(client.members().leader(), context),
    },
    Call {
        name: "members add",
        line: "POST /v2/members",
        body: r#"{"peerURLs":["http://a:1"]}"#,
        success: (201, MEMBER),
        kind: ErrorKind::Members,
        run: |client, context| run(client.members().add([" http://a:1 "]), context),
    },
    Call {
        name: "members remove",
        line: "DELETE /v2/members/1",
        body: "",
        success: (204, ""),
        kind: ErrorKind::Members,
        run: |client, context| run(client.members().remove(1), context),
    },
    Call {
        name: "members update",
        line: "PUT /v2/members/1",
        body: r#"{"peerURLs":["http://a:1","http://b:1"]}"#,
        success: (204, ""),
        kind: ErrorKind::Members,
        run: |client, context| run(client.members().update(1, ["http://b:1", " http://a:1"]), context),
    },
    Call {
        name: "auth enable",
        line: "PUT /v2/auth/enable",
        body: "",
        success: (200, ""),
        kind: ErrorKind::Auth,
        run: |client, context| run(client.auth().enable(), context),
    },
    Call {
        name: "auth disable",
        line: "DELETE /v2/auth/enable",
        body: "",
        success: (200, ""),
        kind: ErrorKind::Auth,
        run: |client, context| run(client.auth().disable(), context),
    },
    Call {
        name: "auth status",
        line: "GET /v2/auth/enable",
        body: "",
        success: (200, r#"{"enabled":true}"#),
        kind: ErrorKind::Auth,
        run: |client, context| run(client.auth().is_enabled(), context),
    },
    Call {
        name: "user add",
        line: "PUT /v2/auth/users/bob",
        body: r#"{"user":"bob","password":"p\u003c\u0026w","roles":null}"#,
        success: (201, USER),
        kind: ErrorKind::Auth,
        run: |client, context| run(client.users().add("bob", "p<&w"), context),
    },
    Call {
        name: "user change password",
        line: "PUT /v2/auth/users/bob",
        body: concat!(
            r#"{"user":"bob","password":"pw","roles":null,"#,
            r#""grant":["libetcd_client-no-such-role"],"revoke":["libetcd_client-no-such-role"]}"#
        ),
        success: (200, USER),
        kind: ErrorKind::Auth,
        run: |client, context| run(client.users().change_password("bob", "pw"), context),
    },
    Call {
        name: "user remove",
        line: "DELETE /v2/auth/users/bob",
        body: "",
        success: (200, ""),
        kind: ErrorKind::Auth,
        run: |client, context| run(client.users().remove("bob"), context),
    },
    Call {
        name: "user get",
        line: "GET /v2/auth/users/bob",
        body: "",
        success: (200, USER),
        kind: ErrorKind::Auth,
        run: |client, context| run(client.users().roles("bob"), context),
    },
    Call {
        name: "user list",
        line: "GET /v2/auth/users",
        body: "",
        success: (200, r#"{"users":null}"#),
        kind: ErrorKind::Auth,
        run: |client, context| run(client.users().list(), context),
    },
    Call {
        name: "user grant",
        line: "PUT /v2/auth/users/bob",
        body: r#"{"user":"bob","roles":null,"grant":["r","s"]}"#,
        success: (200, USER),
        kind: ErrorKind::Auth,
        run: |client, context| run(client.users().grant("bob", ["r", "s"]), context),
    },
    Call {
        name: "user revoke",
        line: "PUT /v2/auth/users/bob",
        body: r#"{"user":"bob","roles":null,"revoke":["r"]}"#,
        success: (200, USER),
        kind: ErrorKind::Auth,
        run: |client, context| run(client.users().revoke("bob", ["r"]), context),
    },
    Call {
        name: "role add",
        line: "PUT /v2/auth/roles/r",
        body: ROLE,
        success: (201, ROLE),
        kind: ErrorKind::Auth,
        run: |client, context| run(client.roles().add("r"), context),
    },
    Call {
        name: "role remove",
        line: "DELETE /v2/auth/roles/r",
        body: "",
        success: (200, ""),
        kind: ErrorKind::Auth,
        run: |client, context| run(client.roles().remove("r"), context),
    },
    Call {
        name: "role get",
        line: "GET /v2/auth/roles/r",
        body: "",
        success: (200, ROLE),
        kind: ErrorKind::Auth,
        run: |client, context| run(client.roles().paths("r"), context),
    },
    Call {
        name: "role list",
        line: "GET /v2/auth/roles",
        body: "",
        success: (200, r#"{"roles":null}"#),
        kind: ErrorKind::Auth,
        run: |client, context| run(client.roles().list(), context),
    },
    Call {
        name: "role grant",
        line: "PUT /v2/auth/roles/r",
        body: concat!(
            r#"{"role":"r","permissions":{"kv":{"read":null,"write":null}},"#,
            r#""grant":{"kv":{"read":["/a/*","/b"],"write":null}}}"#
        ),
        success: (200, ROLE),
        kind: ErrorKind::Auth,
        run: |client, context| run(client.roles().grant_paths("r", ["/a/*", "/b"], Permission::Read), context),
    },
    Call {
        name: "role revoke",
        line: "PUT /v2/auth/roles/r",
        body: concat!(
            r#"{"role":"r","permissions":{"kv":{"read":null,"write":null}},"#,
            r#""revoke":{"kv":{"read":["/a"],"write":["/a"]}}}"#
        ),
        success: (200, ROLE),
        kind: ErrorKind::Auth,
        run: |client, context| run(client.roles().revoke_paths("r", ["/a"], Permission::ReadWrite), context),
    },
];

fn last(server: &ScriptedServer) -> Request {
    server.requests().pop().expect("a request")
}

/// How many times the server got the call's last request.
fn count(server: &ScriptedServer, call: &Call) -> usize {
    server.requests().iter().filter(|request| line(request) == call.line).count()
}

#[test]
fn the_wire_is_that_of_go() {
    for call in CALLS {
        let server = call.server(|| None);
        (call.run)(&client_over_v2(&server.endpoint()), None).expect(call.name);
        let request = last(&server);
        assert_eq!((&*line(&request), request.text()), (call.line, call.body), "{}", call.name);
        // As Go's, the two lists say what they would send if they sent something.
        let is_list = matches!(call.name, "user list" | "role list");
        let content_type = (!call.body.is_empty() || is_list).then_some("application/json");
        assert_eq!(request.header("content-type"), content_type, "{}", call.name);
    }
}

#[test]
fn the_path_of_an_endpoint_comes_first() {
    for call in CALLS {
        let (status, body) = call.success;
        let server = ScriptedServer::by(move |request| match request.method.as_str() {
            "GET" if status == 201 => Reply::json(404, r#"{"message":"auth: User bob does not exist."}"#),
            _ => Reply::json(status, body),
        });
        (call.run)(&client_over_v2(&format!("{}/pfx/", server.endpoint())), None).expect(call.name);
        let expected = call.line.replace(" /v2", " /pfx/v2");
        assert_eq!(line(&last(&server)), expected, "{}", call.name);
    }
}

#[test]
fn every_request_has_the_credentials() {
    for call in CALLS {
        let server = call.server(|| None);
        let client = Client::new(config_over_v2(&[server.endpoint()]).credentials("user", "pass")).expect("a client");
        (call.run)(&client, None).expect(call.name);
        for request in server.requests() {
            assert_eq!(request.header("authorization"), Some("Basic dXNlcjpwYXNz"), "{}", call.name);
        }
    }
}

#[test]
fn a_write_that_may_have_been_acted_on_is_never_sent_twice() {
    let endings: [(fn() -> Reply, ErrorKind); 4] = [
        (|| Reply::new(500), ErrorKind::HttpStatus),
        (|| Reply::json(503, r#"{"message":"During election"}"#), ErrorKind::NoLeader),
        (|| Reply::hang_up(), ErrorKind::Io),
        (|| Reply::json(200, "{\"user\":\"bob\"}").close_at(Place::MidBody), ErrorKind::Io),
    ];
    for call in CALLS.iter().filter(|call| call.is_write()) {
        for (ending, kind) in endings {
            let servers = [call.server(move || Some(ending())), call.server(move || Some(ending()))];
            let config = config_over_v2(&[servers[0].endpoint(), servers[1].endpoint()]);
            let client = Client::new(config).expect("a client");
            let failure = (call.run)(&client, None).expect_err(call.name);
            assert_eq!((failure.kind(), failure.outcome()), (kind, Outcome::MaybeApplied), "{}", call.name);
            assert_eq!(count(&servers[0], call) + count(&servers[1], call), 1, "{}", call.name);
        }
    }
}

#[test]
fn a_read_goes_on_to_the_next_endpoint() {
    for call in CALLS.iter().filter(|call| !call.is_write()) {
        let servers = [call.server(|| Some(Reply::new(503))), call.server(|| None)];
        let endpoints = [servers[0].endpoint(), servers[1].endpoint()];
        let client = starting_at_first(&config_over_v2(&endpoints), &endpoints[0]);
        (call.run)(&client, None).expect(call.name);
        let failing = client_over_v2(&endpoints[0]);
        let failure = (call.run)(&failing, None).expect_err(call.name);
        assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Cluster, Outcome::NotApplied), "{}", call.name);
        assert_eq!(kinds(&failure), [ErrorKind::NoLeader], "{}", call.name);
    }
}

#[test]
fn what_never_went_out_goes_to_the_next_endpoint() {
    let refused = refused_endpoint();
    for call in CALLS {
        let server = call.server(|| None);
        let endpoints = [refused.endpoint(), server.endpoint()];
        let client = starting_at_first(&config_over_v2(&endpoints), &endpoints[0]);
        (call.run)(&client, None).expect(call.name);
        let failure = (call.run)(&client_over_v2(&refused.endpoint()), None).expect_err(call.name);
        assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Cluster, Outcome::NotApplied), "{}", call.name);
    }
}

#[test]
fn a_refusal_has_the_servers_words_and_was_not_applied() {
    for call in CALLS {
        for (http_status, words) in [(403, "Cannot do that"), (409, "membership: peerURL exists"), (405, "No")] {
            let server = call.server(move || Some(Reply::json(http_status, &format!(r#"{{"message":"{words}"}}"#))));
            let failure = (call.run)(&client_over_v2(&server.endpoint()), None).expect_err(call.name);
            assert_eq!((failure.kind(), failure.outcome()), (call.kind, Outcome::NotApplied), "{}", call.name);
            assert_eq!(failure.http_status(), Some(http_status), "{}", call.name);
            assert_eq!(failure.api_message(), Some(words), "{}", call.name);
            assert_eq!(failure.endpoint(), Some(server.endpoint().as_str()), "{}", call.name);
            assert!(failure.to_string().starts_with(&format!("{words} at {}", server.endpoint())), "{failure}");
        }
    }
}

#[test]
fn insufficient_credentials_say_which_are_needed() {
    for call in CALLS {
        let server = call.server(|| Some(Reply::json(401, r#"{"message":"Insufficient credentials"}"#)));
        let failure = (call.run)(&client_over_v2(&server.endpoint()), None).expect_err(call.name);
        assert_eq!((failure.kind(), failure.http_status()), (call.kind, Some(401)), "{}", call.name);
        for part in ["Insufficient credentials", "the role root", "Config::credentials"] {
            assert!(failure.to_string().contains(part), "{}: {failure}", call.name);
        }
    }
}

#[test]
fn what_is_not_etcds_answer_is_an_invalid_response() {
    for call in CALLS {
        for (http_status, body) in [
            (call.success.0, "<html>"),
            (call.success.0, "[1"),
            (418, "I'm a teapot"),
            (409, "{\"mess"),
            (404, "{}"),
            (202, r#"{"user":"bob","role":"r","id":"1","enabled":true}"#),
        ] {
            if http_status == 204 {
                continue;
            }
            let server = call.server(move || Some(Reply::json(http_status, body)));
            let failure = (call.run)(&client_over_v2(&server.endpoint()), None).expect_err(call.name);
            let outcome = if call.is_write() { Outcome::MaybeApplied } else { Outcome::NotApplied };
            assert_eq!(
                (failure.kind(), failure.outcome()),
                (ErrorKind::InvalidResponse, outcome),
                "{}: {http_status} {body}",
                call.name
            );
        }
    }
}

#[test]
fn a_success_that_should_have_a_body_is_nothing_without_it() {
    for call in CALLS.iter().filter(|call| !call.success.1.is_empty()) {
        let status = call.success.0;
        let server = call.server(move || Some(Reply::new(status)));
        let failure = (call.run)(&client_over_v2(&server.endpoint()), None).expect_err(call.name);
        assert_eq!(failure.kind(), ErrorKind::EmptyBody, "{}", call.name);
    }
}

#[test]
fn a_cancelled_context_sends_nothing() {
    let context = Context::new();
    context.cancel();
    for call in CALLS {
        let server = call.server(|| None);
        let failure = (call.run)(&client_over_v2(&server.endpoint()), Some(&context)).expect_err(call.name);
        assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Canceled, Outcome::NotApplied), "{}", call.name);
        assert_eq!(server.connections(), 0, "{}", call.name);
    }
}

#[test]
fn a_call_ends_with_its_deadline() {
    let check = |call: &Call| {
        let (status, body) = call.success;
        let server = call.server(move || Some(Reply::json(status, body).stall_at(Place::Start)));
        let outcome = if call.is_write() { Outcome::MaybeApplied } else { Outcome::NotApplied };
        let impatient = Client::new(config_over_v2(&[server.endpoint()]).request_timeout(ms(1000))).expect("a client");
        let results = [
            (call.run)(&client_over_v2(&server.endpoint()), Some(&Context::with_timeout(ms(1000)))),
            (call.run)(&impatient, None),
        ];
        for result in results {
            let failure = result.expect_err(call.name);
            assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::DeadlineExceeded, outcome), "{}", call.name);
        }
    };
    std::thread::scope(|scope| {
        for call in CALLS {
            scope.spawn(move || check(call));
        }
    });
}

// Adding a user takes a look and a write, which together have the time of one call.
#[test]
fn a_call_of_two_requests_has_the_time_of_one() {
    let gate = std::time::Duration::from_millis(700);
    let server = ScriptedServer::by(move |request| {
        std::thread::sleep(gate);
        match request.method.as_str() {
            "GET" => Reply::json(404, r#"{"message":"auth: User bob does not exist."}"#),
            _ => Reply::json(201, USER),
        }
    });
    let client = Client::new(config_over_v2(&[server.endpoint()]).request_timeout(ms(1000))).expect("a client");
    let failure = client.users().add("bob", "p").wait().expect_err("700 ms twice are more than 1000 ms");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::DeadlineExceeded, Outcome::MaybeApplied));
}
