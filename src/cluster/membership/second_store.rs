//! Keeps a client from choosing v3 while other programs use the cluster's v2 store, which only some members serve. Each
//! store would then have its own holder of every leader key.
//!
//! The members are asked at the URLs that they advertise, without credentials. Such a URL can lead elsewhere from here,
//! so a store counts only if it has the cluster's id. A member that cannot be asked blocks nobody, unless this client has
//! already seen its store.

use std::time::{Duration, Instant};

use super::first_vote::half_until;
use super::protocol::SeenStore;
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

/// How long calls fail without asking again after a store was seen, so that a crowd of them asks once.
const MAX_AGE_OF_SIGHTING: Duration = Duration::from_secs(1);

impl Caller {
    /// Fails if another member serves a v2 store that is in use, and warns if that stays in doubt. `not_served` is the
    /// error of the endpoint without v2, and `round_trip` the time that the last request to it has taken.
    pub(super) async fn refuse_second_store(
        &self,
        seen: &mut Option<SeenStore>,
        not_served: &Error,
        round_trip: Duration,
    ) -> Result<()> {
        // The application may have replaced the endpoints.
        if seen.as_ref().is_some_and(|store| store.cluster != self.cluster.identity.id()) {
            *seen = None;
        }
        if seen.as_ref().is_none_or(|store| clock::since(store.at) >= MAX_AGE_OF_SIGHTING) {
            *seen = self.find_store_in_use(seen.as_ref(), round_trip).await?;
        }
        match seen {
            Some(store) => Err(second_store_error(not_served, &store.description)),
            None => Ok(()),
        }
    }

    /// `known` is a store that was seen before. It counts until its member says otherwise, or is removed.
    async fn find_store_in_use(&self, known: Option<&SeenStore>, round_trip: Duration) -> Result<Option<SeenStore>> {
        let began = clock::now();
        let deadline = self.deadline(began);
        let listing = self.cluster.probe.list_other_members(self);
        let listed = match clock::timeout(patience(ALIVE_TIMEOUT, round_trip, deadline), listing).await {
            Ok(Ok(listed)) => listed,
            Ok(Err(error)) if error.status().is_interruption() => return Err(error),
            Ok(Err(_)) | Err(_) => {
                if known.is_none() {
                    self.warn_of_doubt("the other members cannot be listed");
                }
                return Ok(known.map(|known| SeenStore { at: clock::now(), ..known.clone() }));
            }
        };
        let timeout = patience(PATIENCE_IN_AGREEMENT, clock::since(began), deadline);
        let asking = listed.members.iter().map(|member| async move {
            let name = &member.description;
            match self.look_at_member(member, listed.cluster, timeout).await {
                Some(V2Store::NotServed) => Ok(None),
                Some(V2Store::Empty(_)) => Ok(Some(format!("{name} serves a v2 store that shows no keys"))),
                Some(V2Store::InUse(_)) => Err(member),
                None if known.is_some_and(|known| known.member_id == member.id) => Err(member),
                None => Ok(Some(format!("{name} cannot be asked whether it serves v2"))),
            }
        });
        let doubts: Vec<String> = match join_bounded(asking, usize::MAX, Vec::new()).await {
            Ok(doubts) => doubts.into_iter().flatten().collect(),
            Err(member) => {
                let description = member.description.clone();
                return Ok(Some(SeenStore {
                    cluster: listed.cluster,
                    member_id: member.id,
                    description,
                    at: clock::now(),
                }));
            }
        };
        if !doubts.is_empty() {
            self.warn_of_doubt(&short_list(&doubts, ", "));
        }
        Ok(None)
    }

    /// Asks at all URLs of the member. Returns None if none of them gives an answer that counts.
    async fn look_at_member(
        &self,
        member: &OtherMember,
        cluster: Option<ClusterId>,
        timeout: Duration,
    ) -> Option<V2Store> {
        let ask_at = async |endpoint| match self.cluster.probe.look_into_v2_store(self, endpoint).await {
            Some(V2Store::NotServed) => Ok(V2Store::NotServed),
            Some(store @ (V2Store::Empty(id) | V2Store::InUse(id))) if Some(id) == cluster => Ok(store),
            _ => Err(()),
        };
        let mut asking = Vec::new();
        for endpoint in &member.endpoints {
            asking.push(ask_at(endpoint));
        }
        clock::timeout(timeout, first_success(asking)).await.ok()?.ok()
    }

    fn warn_of_doubt(&self, doubt: &str) {
        let text = format!(
            "this client chooses v3, but {doubt}; programs that use v2 see other keys than it does, so choose v2 or v3 \
             with «etcd_config_set_protocol»"
        );
        self.config().log.write(Level::Warn, &text);
    }
}

/// How long to wait for an answer. A near deadline shortens the `margin`, but never the time that a healthy member needs:
/// a call that cannot afford that ends at its deadline, and chooses nothing.
fn patience(margin: Duration, round_trip: Duration, deadline: Option<Instant>) -> Duration {
    let needed = round_trip.saturating_mul(ROUND_TRIPS_OF_QUESTION);
    needed.saturating_add(margin).min(half_until(deadline)).max(needed)
}

fn second_store_error(not_served: &Error, member: &str) -> Error {
    let endpoint = not_served.endpoint().unwrap_or("the endpoint");
    let text = format!(
        "{endpoint} does not serve the v2 API, but {member} serves a v2 store that is in use, and v3 has other keys; with \
         «etcd_config_set_protocol», choose v2 and use a member that serves it, or choose v3 if the keys have been moved"
    );
    not_served.with_message(text).with_finding(Some(Finding::SecondStore))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_near_deadline_leaves_a_healthy_member_its_time() {
        let ms = Duration::from_millis;
        assert_eq!(patience(ms(300), ms(20), None), ms(380));
        assert_eq!(patience(ms(300), ms(20), Some(clock::now() + ms(40))), ms(80));
        assert!(patience(ms(300), ms(1), Some(clock::now() + ms(200))) <= ms(100));
    }
}
