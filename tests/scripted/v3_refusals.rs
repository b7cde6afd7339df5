//! What each refusal of etcd v3 says about a write, in the words and with the code of each version that sends it.

use std::sync::{Arc, Mutex};

use etcd_client::Outcome;
use etcd_client::testing::refusal_code::{KNOWN, VERSIONS};
use etcd_test_support::{GrpcReply, ScriptedGrpc};

use crate::member::Protocol::V3;
use crate::member::v3::{answer, answering, is_write, writes};

/// Said before anything is proposed to the cluster: another member can take the write.
const NOT_TAKEN: &[&str] = &[
    "etcdserver: no leader",
    "etcdserver: too many requests",
    "etcdserver: not capable",
    "etcdserver: rpc not supported for learner",
    "etcdserver: leader changed",
    "raft proposal dropped",
    "not a primary lessor",
];

/// The write may have been carried out, or may be later. All others say that it was not.
const OPEN: &[&str] = &[
    "etcdserver: request timed out",
    "etcdserver: request cancelled",
    "etcdserver: request canceled",
    "etcdserver: server stopped",
    "etcdserver: mvcc: database space exceeded",
    "context deadline exceeded",
    "context canceled",
    "raft: stopped",
];

#[test]
fn no_refusal_is_taken_for_another_one() {
    for known in KNOWN {
        let found = etcd_client::testing::refusal_code::find(known.text).expect("it is known");
        assert_eq!(found.text, known.text);
    }
    for text in NOT_TAKEN.iter().chain(OPEN) {
        assert!(KNOWN.iter().any(|known| known.text == *text), "{text}");
    }
}

mod slow {
    use super::*;

    #[test]
    fn each_refusal_is_understood_as_each_version_sends_it() {
        let refusal = Arc::new(Mutex::new((0, "")));
        let says = refusal.clone();
        let server = ScriptedGrpc::by(move |call| match is_write(call) {
            true => {
                let (code, text) = *says.lock().expect("no panic");
                GrpcReply::refusal(code, text)
            }
            false => answer(call),
        });
        let next = answering();
        for known in KNOWN {
            let mut sent: Vec<(u32, &str)> =
                known.codes.into_iter().zip(VERSIONS).filter(|(code, _)| *code != 0).collect();
            // etcd's grpc-proxy passes the words on, and this code in place of every other one.
            sent.push((2, "a grpc-proxy"));
            sent.dedup_by_key(|(code, _)| *code);
            for (code, version) in sent {
                let what = format!("'{}' with the code {code} of {version}", known.text);
                *refusal.lock().expect("no panic") = (code, known.text);
                let before = writes(&next);
                let created = V3.client(&[server.endpoint(), next.endpoint()]).keys().create("/k", "v").wait();
                if NOT_TAKEN.contains(&known.text) {
                    created.unwrap_or_else(|failure| panic!("{what}: {failure:?}"));
                    assert_eq!(writes(&next), before + 1, "{what}");
                    continue;
                }
                let outcome = if OPEN.contains(&known.text) { Outcome::MaybeApplied } else { Outcome::NotApplied };
                assert_eq!(created.expect_err(&what).outcome(), outcome, "{what}");
                assert_eq!(writes(&next), before, "{what}: nobody else is asked");
            }
        }
    }
}
