//! A renewal whose answer is none of etcd's. The suite `timing` shows when and where sessions are renewed.

use etcd_test_support::{GrpcReply, holds_unless_stalled};

use super::server::*;

#[test]
fn the_only_endpoint_gets_a_new_stream_after_an_answer_that_cannot_be_decoded() {
    holds_unless_stalled("the session is renewed", HARMFUL_STALL, || {
        let server = failing_once(RENEW, GrpcReply::head().data(b"<html>"));
        client_of(&[&server]).session(SHORT_TTL).wait().is_ok_and(|session| is_renewed(&session))
    });
}
