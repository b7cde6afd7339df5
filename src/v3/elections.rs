//! Decides whether a read that an election has struck is sent again. etcd fails every waiting quorum read when the
//! leader changes, which says nothing against the member: it can serve the read now.

use crate::common::simulation::{Branch, reach};
use crate::net::grpc::status::Refusal;

/// Elections follow each other only in an unhealthy cluster.
const MAX_ELECTIONS: u32 = 3;

/// The elections that one read has met.
#[derive(Default)]
pub struct Elections(u32);

impl Elections {
    /// Whether to send the read to the same member again after this refusal.
    pub fn allow_resend(&mut self, refusal: &Refusal) -> bool {
        let is_allowed = self.0 < MAX_ELECTIONS && refusal.message.contains("etcdserver: leader changed");
        if is_allowed {
            reach(Branch::ReadIsResentAfterElection);
            self.0 += 1;
        }
        is_allowed
    }
}
