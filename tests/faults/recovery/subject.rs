//! The clients that are compared, and the load that each of them runs.

use std::sync::Arc;

use etcd_client::Protocol;
use etcd_test_support::Laboratory;
use serde::Serialize;

use crate::go_client::{GoProgram, GoRun};
use crate::ours::OurRun;
use crate::record::{Record, SharedRecord};
use crate::writer::Store;

/// Threads that make calls, each on keys of its own.
pub(crate) const THREADS: usize = 4;
/// Between the beginnings of two calls of a thread: 27 calls a second in all.
pub(crate) const PACE_MS: u64 = 150;
/// What each call has.
pub(crate) const DEADLINE_MS: u64 = 5000;
/// What the README of Go's client sets "to fail fast when the target endpoint is unavailable".
pub(crate) const HEADER_TIMEOUT_MS: u64 = 1000;

/// What a load is given.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct Plan {
    pub(crate) endpoints: Vec<String>,
    /// The endpoint that the client asks first.
    pub(crate) first: String,
    /// What is watched is below `written` in this directory.
    pub(crate) dir: String,
    /// The directory of the calls, which no other client changes.
    pub(crate) calls: String,
    pub(crate) after_index: u64,
    pub(crate) threads: usize,
    pub(crate) pace_ms: u64,
    pub(crate) deadline_ms: u64,
    /// 0 for none.
    pub(crate) header_timeout_ms: u64,
}

/// A client that a load can be run on.
pub(crate) enum Subject {
    Ours,
    /// The same calls over etcd's v3 API.
    OursOnV3,
    Go(GoProgram),
}

impl Subject {
    /// Starts threads that make calls with one client, and a watcher of another client.
    pub(crate) fn start(&self, laboratory: &Laboratory, plan: &Plan) -> Running {
        let record = Arc::new(SharedRecord::default());
        let load = match self {
            Subject::Ours | Subject::OursOnV3 => {
                let protocol = if self.store() == Store::V3 { Protocol::V3 } else { Protocol::V2 };
                Load::Ours(laboratory.in_client_namespace(|| OurRun::start(plan, protocol, &record)))
            }
            Subject::Go(program) => Load::Go(GoRun::start(program, laboratory, plan, &record)),
        };
        Running { load, record }
    }

    /// Its name and version.
    pub(crate) fn version(&self) -> String {
        match self {
            Subject::Ours | Subject::OursOnV3 => format!("libetcd_client {}", etcd_client::VERSION),
            Subject::Go(program) => program.version().to_owned(),
        }
    }

    pub(crate) fn is_ours(&self) -> bool {
        matches!(self, Subject::Ours | Subject::OursOnV3)
    }

    /// Where its keys are.
    pub(crate) fn store(&self) -> Store {
        if matches!(self, Subject::OursOnV3) { Store::V3 } else { Store::V2 }
    }
}

enum Load {
    Ours(OurRun),
    Go(GoRun),
}

/// A load on its way.
pub(crate) struct Running {
    load: Load,
    record: Arc<SharedRecord>,
}

impl Running {
    /// What has been recorded so far.
    pub(crate) fn look<T>(&self, look: impl FnOnce(&Record) -> T) -> T {
        look(&self.record.lock())
    }

    /// Waits until each thread has ended its last call.
    pub(crate) fn stop(self) -> Record {
        match self.load {
            Load::Ours(run) => run.stop(),
            Load::Go(run) => run.stop(),
        }
        std::mem::take(&mut self.record.lock())
    }
}
