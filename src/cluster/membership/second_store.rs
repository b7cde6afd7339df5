//! Keeps a client from choosing v3 while other programs use the cluster's v2 store, which only some members serve. Each
//! store would then have its own holder of every leader key.
//!
//! The members are asked at the URLs that they advertise, without credentials. Such a URL can lead elsewhere from here,
//! so a store counts only if it has the cluster's id. A member that cannot be asked blocks nobody, unless this client has
//! already seen its store.

use std::time::Duration;

use super::report::Report;
use super::state::SeenStore;
use crate::cluster::caller::Caller;
use crate::cluster::member_check::ALIVE_TIMEOUT;
use crate::cluster::probe::{OtherMember, OtherMembers, V2Store};
use crate::common::error::{Error, Result, short_list};
use crate::common::log::Level;
use crate::common::status::Status;
use crate::net::cluster_id::ClusterId;
use crate::rt::clock;
use crate::rt::future::{first_success, join_bounded};

const TIME_FOR_MEMBER: Duration = Duration::from_secs(1);

pub(super) struct Found {
    pub has_v2: bool,
    pub in_use: Option<SeenStore>,
}

impl Found {
    pub fn require_none_in_use(&self, reports: &[Report]) -> Result<()> {
        let Some(SeenStore { description, .. }) = &self.in_use else { return Ok(()) };
        let refusing = reports.iter().find(|report| report.serves_v2 == Some(false));
        let url = refusing.map_or("the endpoint", |report| &report.url);
        let text = format!(
            "{url} does not serve the v2 API, but {description} serves a v2 store that is in use, and v3 has other keys; with \
             «etcd_config_set_protocol», choose v2 and use a member that serves it, or choose v3 if the keys have been moved"
        );
        Err(Error::new(Status::ApiNotServed, text).at(url))
    }
}

impl Caller {
    /// `seen` is a store that was found before. It counts until its member says otherwise, or is removed.
    pub(super) async fn look_for_second_store(&self, reports: &[Report], seen: Option<SeenStore>) -> Found {
        let listing = clock::timeout(ALIVE_TIMEOUT, self.cluster.probe.list_other_members(self));
        let Ok(Ok(OtherMembers { cluster, members })) = listing.await else {
            if seen.is_none() {
                self.warn_of_doubt("the other members cannot be listed");
            }
            return Found { has_v2: seen.is_some(), in_use: seen };
        };
        let mut asking = Vec::new();
        for member in &members {
            let was_seen = seen.as_ref().is_some_and(|seen| seen.member_id == member.id);
            asking.push(async move {
                match self.look_at_member(member, cluster, reports).await {
                    Some(V2Store::InUse(_)) => Err(member),
                    None if was_seen => Err(member),
                    store => Ok((&member.description, store)),
                }
            });
        }
        let stores = match join_bounded(asking.into_iter(), usize::MAX, Vec::new()).await {
            Ok(stores) => stores,
            Err(OtherMember { id, description, .. }) => {
                return Found {
                    has_v2: true,
                    in_use: Some(SeenStore { member_id: *id, description: description.clone() }),
                };
            }
        };
        let mut doubts = Vec::new();
        for (name, store) in &stores {
            match store {
                Some(V2Store::NotServed) => {}
                Some(_) => doubts.push(format!("{name} serves a v2 store that shows no keys")),
                None => doubts.push(format!("{name} cannot be asked whether it serves v2")),
            }
        }
        if !doubts.is_empty() {
            self.warn_of_doubt(&short_list(&doubts, ", "));
        }
        Found { has_v2: stores.iter().any(|(_, store)| matches!(store, Some(V2Store::Empty(_)))), in_use: None }
    }

    /// Asks at all URLs of the member, unless the survey has. Returns None if none gives an answer that counts.
    async fn look_at_member(
        &self,
        member: &OtherMember,
        cluster: Option<ClusterId>,
        reports: &[Report],
    ) -> Option<V2Store> {
        let is_of_member =
            |report: &&Report| member.endpoints.iter().any(|endpoint| *endpoint.shared_url() == report.url);
        if let Some(report) = reports.iter().find(is_of_member) {
            return (report.serves_v2 == Some(false)).then_some(V2Store::NotServed);
        }
        let mut asking = Vec::new();
        for endpoint in &member.endpoints {
            asking.push(async move {
                match self.cluster.probe.look_into_v2_store(self, endpoint).await {
                    Some(V2Store::NotServed) => Ok(V2Store::NotServed),
                    Some(store @ (V2Store::Empty(id) | V2Store::InUse(id))) if Some(id) == cluster => Ok(store),
                    _ => Err(()),
                }
            });
        }
        clock::timeout(TIME_FOR_MEMBER, first_success(asking)).await.ok()?.ok()
    }

    fn warn_of_doubt(&self, doubt: &str) {
        let text = format!(
            "this client chooses v3, but {doubt}; programs that use v2 see other keys than it does, so choose v2 or v3 \
             with «etcd_config_set_protocol»"
        );
        self.config().log.write(Level::Warn, &text);
    }
}
