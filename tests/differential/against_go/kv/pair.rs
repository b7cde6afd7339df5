//! The two clients, each with its own server.

use std::collections::BTreeMap;

use etcd_client::Client;
use etcd_test_clients::{PATIENT, config};
use etcd_test_support::EtcdServer;
use serde_json::json;

use super::answer::{Answer, Store};
use super::operation::{Bytes, Call, LEASES, Operation};
use super::{MAX_REQUEST_BYTES, MAX_TXN_OPS, differences, ours};
use crate::go_client::GoClient;

pub(super) struct Pair {
    /// Changes each operation of our client, to test the comparison itself.
    pub(super) planted_fault: fn(&mut Operation),
    go: GoClient,
    /// One for each namespace.
    clients: BTreeMap<Bytes, Client>,
    go_server: EtcdServer,
    our_server: EtcdServer,
}

impl Pair {
    /// Returns None where the Go client cannot be built.
    pub(super) fn start() -> Option<Pair> {
        let go = GoClient::start_v3()?;
        let limits = [format!("--max-request-bytes={MAX_REQUEST_BYTES}"), format!("--max-txn-ops={MAX_TXN_OPS}")];
        let server = || EtcdServer::builder().plain().without_auth().extra_args(&limits).start();
        let mut pair =
            Pair { planted_fault: |_| {}, go, clients: BTreeMap::new(), go_server: server(), our_server: server() };
        LEASES.into_iter().for_each(|lease| pair.replace_lease(lease));
        Some(pair)
    }

    pub(super) fn ask_go(&mut self, Call { namespace, operation, .. }: &Call) -> Answer {
        self.go
            .exchange(&json!({"Endpoint": self.go_server.endpoint(), "Namespace": namespace, "Operation": operation}))
    }

    pub(super) fn ask_ours(&mut self, call: &Call) -> Answer {
        let connect = || {
            let config = config(&[self.our_server.endpoint()]).request_timeout(PATIENT).namespace(&call.namespace);
            Client::new(config).expect("a client")
        };
        let client = self.clients.entry(call.namespace.clone()).or_insert_with(connect);
        let mut operation = call.operation.clone();
        operation.visit(&mut self.planted_fault);
        ours::run(client.kv(), &operation, call.as_future)
    }

    /// Returns the answer of both clients, or how they differ.
    pub(super) fn compare(&mut self, call: &Call) -> Result<Answer, String> {
        let expected = differences::expected(call.clone(), |call| self.ask_go(call));
        let ours = self.ask_ours(call);
        if ours != expected {
            return Err(format!("the answers differ\n{call:?}\n  Go: {expected:?}\nours: {ours:?}"));
        }
        Ok(ours)
    }

    /// Go reads both stores, so a fault in our decoder cannot hide one in our encoder.
    pub(super) fn compare_stores(&mut self) -> Result<(), String> {
        let [expected, ours] =
            self.endpoints().map(|endpoint| self.go.exchange::<Store>(&json!({"Endpoint": endpoint})));
        if !ours.equals_but_for_revoked_leases(&expected) {
            return Err(format!("the stores differ\n  Go: {expected:?}\nours: {ours:?}"));
        }
        Ok(())
    }

    /// Revokes a lease on both servers, which deletes its keys, and grants it again.
    pub(super) fn replace_lease(&mut self, lease: i64) {
        for endpoint in self.endpoints() {
            let answer: Answer = self.go.exchange(&json!({"Endpoint": endpoint, "ReplaceLease": lease}));
            assert_eq!(answer, Answer::Done);
        }
    }

    fn endpoints(&self) -> [String; 2] {
        [self.go_server.endpoint(), self.our_server.endpoint()]
    }
}
