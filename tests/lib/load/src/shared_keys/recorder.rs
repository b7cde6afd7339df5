//! Makes calls of the keys API, and records them as the checker knows them.

use std::time::Duration;

use etcd_client::keys::{self, CreateInOrderOptions, DeleteOptions, GetOptions, Response, SetOptions};
use etcd_client::{ApiCode, Client, Error, Result};
use etcd_test_checker::shared_keys::{Call, Node, Outcome, Request};
use etcd_test_clients::text;

use crate::keys_calls::is_told_by_the_store;

/// Where the load runs: beside a real cluster, or in the simulation.
pub trait Stage {
    /// In nanoseconds.
    fn now(&self) -> u64;
    /// Whether no fault is there, and none can still be felt.
    fn is_calm(&self) -> bool;
    fn record(&self, call: Call);

    /// A stage can add its own checks to each call.
    fn carry_out(&self, call: &dyn Fn() -> Result<Response>) -> Result<Response> {
        call()
    }
}

#[derive(Clone, Copy)]
pub struct Recorder<'a> {
    pub stage: &'a dyn Stage,
    /// It must have the default request timeout.
    pub client: &'a Client,
    /// Tells that client from all others of the history.
    pub number: usize,
}

impl Recorder<'_> {
    /// Returns the files at or below the key in their order, or None after a failure.
    pub fn get(&self, key: &str, quorum: bool) -> Option<Vec<Node>> {
        let mut options = GetOptions::new().recursive(true).sort(true);
        // A quorum is the client's default.
        if !quorum {
            options = options.quorum(false);
        }
        let call = self.make(key, Request::Get { quorum }, &|| self.client.keys().get_with(key, &options).wait());
        let files = call.listed_at.map(|_| call.nodes.clone());
        self.stage.record(call);
        files
    }

    pub(super) fn set(&self, key: &str, value: &str, ttl: Option<u64>, options: SetOptions) {
        let options = with_ttl(options, ttl);
        let request = Request::Set { value: value.to_owned(), ttl };
        let call = self.make(key, request, &|| self.client.keys().set_with(key, value, &options).wait());
        self.stage.record(call);
    }

    pub(super) fn refresh(&self, key: &str, ttl: u64, options: SetOptions) {
        let options = options.ttl(Duration::from_secs(ttl)).refresh(true);
        let call = self.make(key, Request::Refresh { ttl }, &|| self.client.keys().set_with(key, "", &options).wait());
        self.stage.record(call);
    }

    pub(super) fn set_directory(&self, key: &str, ttl: Option<u64>, options: SetOptions) {
        let options = with_ttl(options, ttl).dir(true);
        let call =
            self.make(key, Request::Directory { ttl }, &|| self.client.keys().set_with(key, "", &options).wait());
        self.stage.record(call);
    }

    pub(super) fn append(&self, queue: &str, value: &str, ttl: Option<u64>) {
        let mut options = CreateInOrderOptions::new();
        if let Some(ttl) = ttl {
            options = options.ttl(Duration::from_secs(ttl));
        }
        let request = Request::Append { value: value.to_owned(), ttl };
        let call =
            self.make(queue, request, &|| self.client.keys().create_in_order_with(queue, value, &options).wait());
        self.stage.record(call);
    }

    pub(super) fn delete(&self, key: &str, options: DeleteOptions) {
        let call = self.make(key, Request::Delete, &|| self.client.keys().delete_with(key, &options).wait());
        self.stage.record(call);
    }

    fn make(&self, key: &str, request: Request, send: &dyn Fn() -> Result<Response>) -> Call {
        let mut call = self.begin(key, request);
        let result = self.stage.carry_out(send);
        call.end = self.stage.now();
        call.was_calm &= self.stage.is_calm();
        match result {
            Ok(response) => add_response(&mut call, &response),
            Err(error) => add_failure(&mut call, &error),
        }
        call
    }

    /// A call that has been told nothing yet.
    pub(super) fn begin(&self, key: &str, request: Request) -> Call {
        Call {
            client: self.number,
            key: key.trim_end_matches('/').to_owned(),
            request,
            start: self.stage.now(),
            end: self.stage.now(),
            was_calm: self.stage.is_calm(),
            outcome: Outcome::Refused,
            nodes: Vec::new(),
            previous: None,
            listed_at: None,
        }
    }
}

fn add_response(call: &mut Call, response: &Response) {
    let written = response.node().filter(|_| call.request.is_write());
    call.outcome = Outcome::Done { index: written.map_or(response.index(), keys::Node::modified_index) };
    call.previous = response.prev_node().and_then(file);
    if call.request != Request::Delete {
        call.nodes = response.node().into_iter().flat_map(files).collect();
    }
    call.listed_at = match call.request {
        Request::Get { .. } => Some(response.index()),
        Request::Set { .. } if call.previous.is_none() => written.map(|node| node.created_index() - 1),
        _ => None,
    };
}

fn add_failure(call: &mut Call, error: &Error) {
    if error.api_code() == Some(ApiCode::KEY_NOT_FOUND) {
        call.listed_at = Some(error.api_index().unwrap_or(0));
    }
    // An append has no condition for which the store could refuse it.
    if !is_told_by_the_store(error) || matches!(call.request, Request::Append { .. }) {
        let may_be_applied = error.outcome() != etcd_client::Outcome::NotApplied;
        call.outcome = Outcome::Failed { may_be_applied, message: error.to_string() };
    }
}

fn files(node: keys::Node<'_>) -> Vec<Node> {
    file(node).into_iter().chain(node.children().flat_map(files)).collect()
}

/// None for a directory.
pub(super) fn file(node: keys::Node<'_>) -> Option<Node> {
    (!node.is_dir()).then(|| Node {
        key: text(node.key()),
        value: text(node.value()),
        created_index: node.created_index(),
        modified_index: node.modified_index(),
        ttl: node.expiration().and(node.ttl_seconds()),
        ttl_is_guessed: node.is_ttl_guessed(),
    })
}

fn with_ttl(options: SetOptions, seconds: Option<u64>) -> SetOptions {
    match seconds {
        Some(seconds) => options.ttl(Duration::from_secs(seconds)),
        None => options,
    }
}
