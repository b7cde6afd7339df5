//! Makes calls of the keys API, and records them as the checker knows them.

use etcd_test_checker::shared_keys::{Call, Node, Outcome, Request};
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{self as harness, Client, Delete, Failure, Get, Response, Set};

use crate::keys_calls::is_told_by_the_store;

/// Where the load runs: beside a real cluster, or in the simulation.
pub trait Stage {
    /// In nanoseconds.
    fn now(&self) -> u64;
    /// Whether no fault is there, and none can still be felt.
    fn is_calm(&self) -> bool;
    fn record(&self, call: Call);

    /// A stage can add its own checks to each call.
    fn carry_out(&self, call: &dyn Fn() -> Result<Response, Failure>) -> Result<Response, Failure> {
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
        let options = Get { recursive: true, sort: true, ..Get::default() };
        let send = || match quorum {
            true => self.client.get_with(None, key, &options),
            false => self.client.get_locally(key, &options),
        };
        let call = self.make(key, Request::Get { quorum }, &send);
        let files = call.listed_at.map(|_| call.nodes.clone());
        self.stage.record(call);
        files
    }

    pub(super) fn set(&self, key: &str, value: &str, ttl: Option<u64>, options: Set<'_>) {
        let options = Set { ttl_ms: ttl.map(milliseconds), ..options };
        let request = Request::Set { value: value.to_owned(), ttl };
        let call = self.make(key, request, &|| self.client.set_with(None, key, value, &options));
        self.stage.record(call);
    }

    pub(super) fn refresh(&self, key: &str, ttl: u64, options: Set<'_>) {
        let options = Set { ttl_ms: Some(milliseconds(ttl)), refresh: true, ..options };
        let call = self.make(key, Request::Refresh { ttl }, &|| self.client.set_with(None, key, "", &options));
        self.stage.record(call);
    }

    pub(super) fn set_directory(&self, key: &str, ttl: Option<u64>, options: Set<'_>) {
        let options = Set { ttl_ms: ttl.map(milliseconds), dir: true, ..options };
        let call = self.make(key, Request::Directory { ttl }, &|| self.client.set_with(None, key, "", &options));
        self.stage.record(call);
    }

    pub(super) fn append(&self, queue: &str, value: &str, ttl: Option<u64>) {
        let request = Request::Append { value: value.to_owned(), ttl };
        let call = self.make(queue, request, &|| self.client.create_in_order(queue, value, ttl.map(milliseconds)));
        self.stage.record(call);
    }

    pub(super) fn delete(&self, key: &str, options: Delete<'_>) {
        let call = self.make(key, Request::Delete, &|| self.client.delete_with(None, key, &options));
        self.stage.record(call);
    }

    fn make(&self, key: &str, request: Request, send: &dyn Fn() -> Result<Response, Failure>) -> Call {
        let mut call = self.begin(key, request);
        let result = self.stage.carry_out(send);
        call.end = self.stage.now();
        call.was_calm &= self.stage.is_calm();
        match result {
            Ok(response) => add_response(&mut call, &response),
            Err(failure) => add_failure(&mut call, failure),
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
    let written = response.node.as_ref().filter(|_| call.request.is_write());
    call.outcome = Outcome::Done { index: written.map_or(response.index, |node| node.modified_index) };
    call.previous = response.prev_node.as_ref().and_then(file);
    if call.request != Request::Delete {
        call.nodes = response.node.iter().flat_map(files).collect();
    }
    call.listed_at = match call.request {
        Request::Get { .. } => Some(response.index),
        Request::Set { .. } if call.previous.is_none() => written.map(|node| node.created_index - 1),
        _ => None,
    };
}

fn add_failure(call: &mut Call, failure: Failure) {
    if failure.api_code == ETCD_API_KEY_NOT_FOUND {
        call.listed_at = Some(failure.api_index);
    }
    // An append has no condition for which the store could refuse it.
    if !is_told_by_the_store(&failure) || matches!(call.request, Request::Append { .. }) {
        call.outcome =
            Outcome::Failed { may_be_applied: failure.outcome != ETCD_NOT_APPLIED, message: failure.message };
    }
}

fn files(node: &harness::Node) -> Vec<Node> {
    file(node).into_iter().chain(node.children.iter().flat_map(files)).collect()
}

/// None for a directory.
pub(super) fn file(node: &harness::Node) -> Option<Node> {
    (!node.is_dir).then(|| Node {
        key: node.key.clone(),
        value: node.value.clone(),
        created_index: node.created_index,
        modified_index: node.modified_index,
        ttl: node.expiration.map(|_| node.ttl),
        ttl_is_guessed: node.ttl_is_guessed,
    })
}

fn milliseconds(seconds: u64) -> i64 {
    1000 * seconds as i64
}
