//! The v3 calls for those who run a cluster.

mod learners;
mod maintenance;
mod metrics;
mod users;

use std::fmt::Debug;

use etcd_test_harness::capi::client::config::ETCD_PROTOCOL_V3;
use etcd_test_harness::capi::status::ETCD_NOT_APPLIED;
use etcd_test_harness::{Config, Failure};
use etcd_test_support::{EtcdServer, EtcdServerBuilder};

fn builder() -> EtcdServerBuilder {
    EtcdServer::builder().enable_v2(false).plain().without_auth()
}

fn config(server: &EtcdServer) -> Config {
    Config::new(&[server.endpoint()]).protocol(ETCD_PROTOCOL_V3).patient()
}

#[track_caller]
fn refused(result: Result<impl Debug, Failure>, status: i32, code: i32) {
    let failure = result.expect_err("a refusal");
    assert_eq!((failure.status, failure.api_code, failure.outcome), (status, code, ETCD_NOT_APPLIED), "{failure:?}");
}
