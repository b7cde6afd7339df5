//! What a call came to, as both clients tell it.

use std::time::SystemTime;

use etcd_client::{Error, ErrorKind, keys};
use etcd_test_clients::text;
use serde::Deserialize;

#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Answer {
    Response(Response),
    /// What a watcher saw.
    Events(Vec<Response>),
    Texts(Vec<String>),
    Failure(Failure),
}

#[derive(Debug, Clone, PartialEq, Deserialize)]
pub(crate) struct Response {
    pub(crate) action: String,
    pub(crate) index: u64,
    pub(crate) cluster_id: String,
    pub(crate) node: Option<Node>,
    pub(crate) prev_node: Option<Node>,
}

#[derive(Debug, Clone, PartialEq, Deserialize)]
pub(crate) struct Node {
    pub(crate) key: String,
    pub(crate) value: String,
    pub(crate) is_dir: bool,
    pub(crate) created_index: u64,
    pub(crate) modified_index: u64,
    pub(crate) ttl: i64,
    /// Seconds since 1970.
    pub(crate) expiration: Option<i64>,
    pub(crate) nodes: Vec<Node>,
}

/// An error by its class, and all that etcd said.
#[derive(Debug, Clone, Deserialize)]
pub(crate) struct Failure {
    pub(crate) class: Class,
    pub(crate) code: i32,
    pub(crate) message: String,
    pub(crate) cause: String,
    pub(crate) index: u64,
    /// Ours alone: Go drops it.
    #[serde(skip)]
    #[allow(dead_code, reason = "Go does not tell it; the comparison of both stores reads it")]
    pub(crate) http_status: Option<u16>,
    /// For people: the two clients have words of their own.
    #[allow(dead_code, reason = "a failed comparison shows it")]
    pub(crate) text: String,
}

/// What a program can do about an error depends on this.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Class {
    /// etcd's store refused.
    Api,
    /// No endpoint gave an answer.
    Cluster,
    /// The one endpoint that was asked gave no answer.
    Endpoint,
    Canceled,
    Deadline,
    EmptyBody,
    InvalidResponse,
    /// The auth API refused.
    Auth,
    /// The members API refused.
    Members,
    /// Go's: a refusal of which it drops the words.
    UnexpectedStatus,
    /// Ours: the server does not serve the v2 API.
    NotServed,
    /// The client refuses the arguments: nothing was sent.
    Refused,
    /// Ours: v3 cannot do what v2 would.
    Unsupported,
    /// Go's: the client panicked.
    Panic,
}

impl PartialEq for Failure {
    fn eq(&self, other: &Failure) -> bool {
        let told = |failure: &Failure| (failure.class, failure.code, failure.index);
        told(self) == told(other) && self.message == other.message && self.cause == other.cause
    }
}

impl Answer {
    pub(crate) fn class(&self) -> Option<Class> {
        match self {
            Answer::Failure(failure) => Some(failure.class),
            _ => None,
        }
    }

    pub(crate) fn response(&self) -> Option<&Response> {
        match self {
            Answer::Response(response) => Some(response),
            _ => None,
        }
    }

    fn responses(&self) -> &[Response] {
        match self {
            Answer::Response(response) => std::slice::from_ref(response),
            Answer::Events(events) => events,
            _ => &[],
        }
    }

    fn responses_mut(&mut self) -> &mut [Response] {
        match self {
            Answer::Response(response) => std::slice::from_mut(response),
            Answer::Events(events) => events,
            _ => &mut [],
        }
    }

    /// Takes the cluster's id out: two servers are two clusters.
    pub(crate) fn forget_cluster(&mut self) {
        for response in self.responses_mut() {
            response.cluster_id.clear();
        }
    }

    /// Puts other words for what only one of the two servers has, in all that names members.
    pub(crate) fn replace(&mut self, of_one: &[(String, &str)]) {
        let replace = |text: &mut String| {
            for (own, common) in of_one {
                *text = text.replace(own, common);
            }
        };
        match self {
            Answer::Texts(texts) => texts.iter_mut().for_each(replace),
            Answer::Failure(failure) => replace(&mut failure.message),
            Answer::Response(_) | Answer::Events(_) => (),
        }
    }

    /// Puts children into the order of their keys: without `sorted` a server gives them as its hash table has them.
    pub(crate) fn sort(&mut self) {
        for response in self.responses_mut() {
            response.node.iter_mut().for_each(Node::sort);
        }
    }

    /// Takes over the times to live of the other answer where they differ by no more than the two calls may have been
    /// apart: servers that were asked one after the other cannot agree on them.
    pub(crate) fn settle_times(&mut self, other: &Answer) {
        for (mine, other) in self.responses_mut().iter_mut().zip(other.responses()) {
            settle(&mut mine.node, &other.node);
            settle(&mut mine.prev_node, &other.prev_node);
        }
    }
}

impl Node {
    fn sort(&mut self) {
        self.nodes.sort_by(|left, right| left.key.cmp(&right.key));
        self.nodes.iter_mut().for_each(Node::sort);
    }
}

/// Far more than two calls are apart on a slow machine, and less than the times to live differ from each other.
const TOLERANCE: i64 = 60;

fn settle<'a>(mine: impl IntoIterator<Item = &'a mut Node>, others: impl IntoIterator<Item = &'a Node>) {
    for (mine, other) in mine.into_iter().zip(others) {
        settle(&mut mine.nodes, &other.nodes);
        let (Some(at), Some(other_at)) = (mine.expiration, other.expiration) else { continue };
        if at.abs_diff(other_at) <= TOLERANCE.unsigned_abs() && mine.ttl.abs_diff(other.ttl) <= TOLERANCE.unsigned_abs()
        {
            (mine.expiration, mine.ttl) = (other.expiration, other.ttl);
        }
    }
}

impl From<Result<keys::Response, Error>> for Answer {
    fn from(result: Result<keys::Response, Error>) -> Answer {
        match result {
            Ok(response) => Answer::Response(response.into()),
            Err(error) => Answer::Failure(error.into()),
        }
    }
}

impl From<Result<Vec<String>, Error>> for Answer {
    fn from(result: Result<Vec<String>, Error>) -> Answer {
        result.map_or_else(|error| Answer::Failure(error.into()), Answer::Texts)
    }
}

impl From<keys::Response> for Response {
    fn from(response: keys::Response) -> Response {
        Response {
            action: response.action_name().to_owned(),
            index: response.index(),
            cluster_id: response.cluster_id().unwrap_or_default().to_owned(),
            node: response.node().map(Node::from),
            prev_node: response.prev_node().map(Node::from),
        }
    }
}

impl From<keys::Node<'_>> for Node {
    fn from(node: keys::Node<'_>) -> Node {
        Node {
            key: text(node.key()),
            value: text(node.value()),
            is_dir: node.is_dir(),
            created_index: node.created_index(),
            modified_index: node.modified_index(),
            ttl: node.ttl_seconds().unwrap_or(0),
            expiration: node.expiration().map(unix_seconds),
            nodes: node.children().map(Node::from).collect(),
        }
    }
}

fn unix_seconds(time: SystemTime) -> i64 {
    time.duration_since(SystemTime::UNIX_EPOCH).expect("a time after 1970").as_secs().cast_signed()
}

impl From<Error> for Failure {
    fn from(error: Error) -> Failure {
        let class = class_of(&error);
        // Where Go drops the words of a server, there is nothing to compare ours with.
        let said =
            |text: Option<&str>, by: &[Class]| text.filter(|_| by.contains(&class)).unwrap_or_default().to_owned();
        Failure {
            class,
            code: error.api_code().filter(|_| class == Class::Api).map_or(0, i32::from),
            message: said(error.api_message(), &[Class::Api, Class::Auth, Class::Members]),
            cause: said(error.api_cause(), &[Class::Api]),
            index: error.api_index().filter(|_| class == Class::Api).unwrap_or(0),
            http_status: error.http_status(),
            text: error.to_string(),
        }
    }
}

fn class_of(error: &Error) -> Class {
    match error.kind() {
        ErrorKind::InvalidArgument => Class::Refused,
        ErrorKind::Unsupported => Class::Unsupported,
        ErrorKind::Canceled => Class::Canceled,
        ErrorKind::DeadlineExceeded => Class::Deadline,
        ErrorKind::Cluster => Class::Cluster,
        ErrorKind::Connect
        | ErrorKind::Dns
        | ErrorKind::Tls
        | ErrorKind::Io
        | ErrorKind::Timeout
        | ErrorKind::HttpStatus
        | ErrorKind::NoLeader
        | ErrorKind::TooManyRedirects
        | ErrorKind::BadRedirect => Class::Endpoint,
        ErrorKind::ApiNotServed => Class::NotServed,
        ErrorKind::Api => Class::Api,
        ErrorKind::Auth => Class::Auth,
        ErrorKind::Members => Class::Members,
        ErrorKind::InvalidResponse => Class::InvalidResponse,
        ErrorKind::EmptyBody => Class::EmptyBody,
        _ => panic!("no call here may end with {error:?}"),
    }
}
