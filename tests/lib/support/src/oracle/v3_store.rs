//! The v3 store as it is, without a translation to v2.

use std::io::{BufRead, BufReader};

use serde_json::{Value, json};

use super::gateway::{Gateway, Stop, decoded, encoded, number};
use super::{Oracle, no_answer};
use crate::etcd_program::Api;
use crate::waiting::wait_for;

/// Keys, leases and history of one server; a refusal is a panic.
#[derive(Debug, Clone)]
pub struct V3Store(Oracle);

/// A key-value; in a history, version 0 is a delete.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Stored {
    pub key: Vec<u8>,
    pub value: Vec<u8>,
    pub version: i64,
    pub create_revision: i64,
    pub mod_revision: i64,
    pub lease: i64,
}

impl Oracle {
    /// The server's v3 store, also where it serves v2.
    pub fn v3(self) -> V3Store {
        V3Store(self.over(Api::V3))
    }
}

impl V3Store {
    /// Any request to the JSON gateway.
    pub fn ask(&self, path: &str, body: &Value) -> Value {
        match Gateway::enter(&self.0).and_then(|gateway| gateway.ask(path, body)) {
            Ok(answer) => answer,
            Err(Stop::Refused(answer)) => panic!("{path} was refused: {}", answer.text()),
            Err(Stop::Silent(error)) => no_answer(&error),
        }
    }

    /// The current revision. It asks again after a refusal, which an election can cause.
    pub fn revision(&self) -> i64 {
        let read = || Gateway::enter(&self.0).ok()?.ask("/v3/kv/range", &json!({ "key": encoded([0]) })).ok();
        number(&wait_for("the server tells its revision", read)["header"]["revision"])
    }

    /// All key-values, sorted by key.
    pub fn all(&self) -> Vec<Stored> {
        list(&self.ask("/v3/kv/range", &every_key())["kvs"]).map(stored).collect()
    }

    /// Like `all`, but None after a refusal, which an election can cause.
    pub fn try_all(&self) -> Option<Vec<Stored>> {
        let answer = Gateway::enter(&self.0).ok()?.ask("/v3/kv/range", &every_key()).ok()?;
        Some(list(&answer["kvs"]).map(stored).collect())
    }

    /// Returns the revision of the put.
    pub fn put(&self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> i64 {
        let request = json!({ "key": encoded(key), "value": encoded(value) });
        number(&self.ask("/v3/kv/put", &request)["header"]["revision"])
    }

    /// Puts the keys that have a value and deletes the others, in one transaction. Returns its revision if it is acknowledged.
    pub fn try_write(&self, writes: &[(String, Option<String>)]) -> Option<i64> {
        let operations = writes.iter().map(|(key, value)| match value {
            Some(value) => json!({ "request_put": { "key": encoded(key), "value": encoded(value) } }),
            None => json!({ "request_delete_range": { "key": encoded(key) } }),
        });
        let request = json!({ "success": operations.collect::<Vec<_>>() });
        Some(number(&Gateway::enter(&self.0).ok()?.ask("/v3/kv/txn", &request).ok()?["header"]["revision"]))
    }

    /// How many watches the server has.
    pub fn watch_count(&self) -> u64 {
        super::without_v2::watchers(&self.0).unwrap_or_else(|error| no_answer(&error))
    }

    /// Removes all keys and leases.
    pub fn clear(&self) {
        self.ask("/v3/kv/deleterange", &every_key());
        for lease in self.leases() {
            let request = json!({ "ID": lease.to_string() });
            let revoked = Gateway::enter(&self.0).and_then(|gateway| gateway.ask("/v3/lease/revoke", &request));
            // A client that the last test has freed may be revoking its lease at the same time.
            assert!(revoked.is_ok() || !self.leases().contains(&lease), "lease {lease:x} cannot be revoked");
        }
    }

    /// Returns the id of a new lease of an hour.
    pub fn grant(&self) -> i64 {
        number(&self.ask("/v3/lease/grant", &json!({ "TTL": 3600 }))["ID"])
    }

    /// Ends a lease, which deletes its keys.
    pub fn revoke(&self, lease: i64) {
        self.ask("/v3/lease/revoke", &json!({ "ID": lease.to_string() }));
    }

    /// The ids of all leases.
    pub fn leases(&self) -> Vec<i64> {
        list(&self.ask("/v3/lease/leases", &json!({}))["leases"]).map(|lease| number(&lease["ID"])).collect()
    }

    /// The seconds for which a lease was granted.
    pub fn granted_ttl(&self, lease: i64) -> i64 {
        number(&self.ask("/v3/lease/timetolive", &json!({ "ID": lease.to_string() }))["grantedTTL"])
    }

    /// Every change after that revision, in order.
    pub fn changes_after(&self, revision: i64) -> Vec<Stored> {
        let (newest, mut watch) = (self.revision(), every_key());
        watch["start_revision"] = json!(revision + 1);
        let gateway = wait_for("a login", || Gateway::enter(&self.0).ok());
        let request = gateway.prepare("/v3/watch", &json!({ "create_request": watch }));
        let mut lines = BufReader::new(request.send().unwrap_or_else(|error| no_answer(&error))).lines();
        let mut changes: Vec<Stored> = Vec::new();
        while changes.last().map_or(revision, |change| change.mod_revision) < newest {
            let line = lines.next().expect("an open watch").expect("a response of the watch");
            let response: Value = serde_json::from_str(&line).expect("JSON");
            changes.extend(list(&response["result"]["events"]).map(|event| stored(&event["kv"])));
        }
        changes
    }
}

fn every_key() -> Value {
    json!({ "key": encoded([0]), "range_end": encoded([0]) })
}

fn list(json: &Value) -> impl Iterator<Item = &Value> {
    json.as_array().into_iter().flatten()
}

fn stored(kv: &Value) -> Stored {
    Stored {
        key: decoded(&kv["key"]),
        value: decoded(&kv["value"]),
        version: number(&kv["version"]),
        create_revision: number(&kv["create_revision"]),
        mod_revision: number(&kv["mod_revision"]),
        lease: number(&kv["lease"]),
    }
}
