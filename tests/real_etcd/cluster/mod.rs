//! The v3 calls for those who run a cluster.

mod learners;
mod maintenance;
mod metrics;
mod users;

use std::fmt::Debug;

use etcd_client::{ApiCode, Config, Error, ErrorKind, Outcome, Protocol};
use etcd_test_clients::PATIENT;
use etcd_test_support::{EtcdServer, EtcdServerBuilder};

fn builder() -> EtcdServerBuilder {
    EtcdServer::builder().enable_v2(false).plain().without_auth()
}

fn config(server: &EtcdServer) -> Config {
    etcd_test_clients::config(&[server.endpoint()]).protocol(Protocol::V3).request_timeout(PATIENT)
}

#[track_caller]
fn refused(result: Result<impl Debug, Error>, kind: ErrorKind, code: ApiCode) {
    let failure = result.expect_err("a refusal");
    assert_eq!(
        (failure.kind(), failure.api_code(), failure.outcome()),
        (kind, Some(code), Outcome::NotApplied),
        "{failure:?}"
    );
}
