//! Watches on the wire: every field of every response, and how the events are divided among the responses.

mod fixed;
mod random;
mod stream;

use crate::server::{Server, are_alike, assert_alike};

/// etcd starts a watch before it notes its options (`recvLoop` in `api/v3rpc/watch.go`), so on a busy machine a first
/// batch can lack its previous values or its fragments. The model has to agree with one of two runs.
#[track_caller]
fn assert_watches_alike(scenario: fn(&Server)) {
    if !are_alike(scenario) {
        assert_alike(scenario);
    }
}
