//! Keeps a client from choosing v3 while other programs use the cluster's v2 store, which only some members serve. Each
//! store would then have its own holder of every leader key.
//!
//! The members are asked at the URLs that they advertise, without credentials. Such a URL can lead elsewhere from here,
//! so a store counts only if it has the cluster's id. A member that cannot be asked blocks nobody.

use std::time::Duration;

use super::requests::half_until;
use super::vote::PATIENCE_IN_AGREEMENT;
use crate::cluster::caller::Caller;
use crate::cluster::member_check::ALIVE_TIMEOUT;
use crate::cluster::probe::{OtherMember, V2Store};
use crate::common::error::{Error, Finding, Result, short_list};
use crate::common::log::Level;
use crate::net::cluster_id::ClusterId;
use crate::rt::clock;
use crate::rt::future::{first_success, join_bounded};

/// A question to a member takes so many round trips: for its name, TCP, TLS and the request.
const ROUND_TRIPS_OF_QUESTION: u32 = 4;

impl Caller {
    /// Fails if another member serves a v2 store that is in use, and warns if that stays in doubt. `not_served` is the
    /// error of the endpoint without v2.
    pub(super) async fn refuse_second_store(&self, not_served: &Error) -> Result<()> {
        let began = clock::read();
        let deadline = self.deadline(began);
        let listing = self.cluster.probe.list_other_members(self);
        let listed = match clock::timeout(ALIVE_TIMEOUT.min(half_until(deadline)), listing).await {
            Ok(Ok(listed)) => listed,
            Ok(Err(error)) if error.status().is_interruption() => return Err(error),
            Ok(Err(_)) | Err(_) => {
                self.warn_of_doubt("the other members cannot be listed");
                return Ok(());
            }
        };
        let patience = PATIENCE_IN_AGREEMENT + clock::since(began) * ROUND_TRIPS_OF_QUESTION;
        let patience = patience.min(half_until(deadline));
        let asking = listed.members.iter().map(|member| self.find_doubt(member, listed.cluster, patience, not_served));
        let doubts: Vec<String> = join_bounded(asking, usize::MAX, Vec::new()).await?.into_iter().flatten().collect();
        if !doubts.is_empty() {
            self.warn_of_doubt(&short_list(&doubts, ", "));
        }
        Ok(())
    }

    /// Fails if the member's store is in use. Returns None if it does not serve v2, and otherwise the reason for doubt.
    async fn find_doubt(
        &self,
        member: &OtherMember,
        cluster: Option<ClusterId>,
        patience: Duration,
        not_served: &Error,
    ) -> Result<Option<String>> {
        let ask_at = async |endpoint| match self.cluster.probe.look_into_v2_store(self, endpoint).await {
            Some(V2Store::NotServed) => Ok(V2Store::NotServed),
            Some(store @ (V2Store::Empty(id) | V2Store::InUse(id))) if Some(id) == cluster => Ok(store),
            _ => Err(()),
        };
        let mut asking = Vec::new();
        for endpoint in &member.endpoints {
            asking.push(ask_at(endpoint));
        }
        let name = &member.description;
        match clock::timeout(patience, first_success(asking)).await {
            Ok(Ok(V2Store::NotServed)) => Ok(None),
            Ok(Ok(V2Store::Empty(_))) => Ok(Some(format!("{name} serves a v2 store that shows no keys"))),
            Ok(Ok(V2Store::InUse(_))) => Err(second_store_error(not_served, name)),
            Ok(Err(_)) | Err(_) => Ok(Some(format!("{name} cannot be asked whether it serves v2"))),
        }
    }

    fn warn_of_doubt(&self, doubt: &str) {
        let text = format!(
            "this client chooses v3, but {doubt}; programs that use v2 see other keys than it does, so choose v2 or v3 \
             with «etcd_config_set_protocol»"
        );
        self.config().log.write(Level::Warn, &text);
    }
}

fn second_store_error(not_served: &Error, member: &str) -> Error {
    let endpoint = not_served.endpoint().unwrap_or("the endpoint");
    let text = format!(
        "{endpoint} does not serve the v2 API, but {member} serves a v2 store that is in use, and v3 has other keys; with \
         «etcd_config_set_protocol», choose v2 and use a member that serves it, or choose v3 if the keys have been moved"
    );
    not_served.with_message(text).with_finding(Some(Finding::SecondStore))
}
