//! The members API: lists, adds, removes and updates members, and finds the leader.

use super::dispatcher::{Answerer, Dispatcher};
use crate::common::error::{Error, Result};
use crate::compat;
use crate::types::member;
use crate::types::member::Member;
use crate::v2::call::run_and_decode;
use crate::v2::members;

impl Dispatcher {
    pub async fn members_list(self) -> Result<Vec<Member>> {
        self.dispatch_about_members(
            Answerer::OnlyCluster,
            |caller| run_and_decode(caller, members::list_request(), members::list),
            |api| Box::pin(compat::members::list(api)),
        )
        .await
    }

    /// `argument` names the URLs in an error.
    pub async fn members_add(self, argument: &str, peer_urls: Vec<String>, is_learner: bool) -> Result<Member> {
        let peer_urls = member::canonical_peer_urls(argument, peer_urls.iter().map(String::as_str))?;
        if is_learner {
            let (_, dispatcher) = self.for_members(Answerer::OnlyCluster).await?;
            return compat::members::add(dispatcher.into_native(), peer_urls, true).await;
        }
        let request = members::add_request(&peer_urls)?;
        self.dispatch_about_members(
            Answerer::OnlyCluster,
            |caller| run_and_decode(caller, request, members::added),
            |api| Box::pin(compat::members::add(api, peer_urls, false)),
        )
        .await
    }

    pub async fn members_promote(self, id: String) -> Result<()> {
        if id.is_empty() {
            return Err(Error::invalid_argument("member_id", "is empty"));
        }
        compat::members::promote(self.into_native(), id).await
    }

    pub async fn members_remove(self, id: String) -> Result<()> {
        let request = members::remove_request(&id)?;
        self.dispatch_about_members(
            Answerer::OwnCluster,
            |caller| run_and_decode(caller, request, members::removed),
            |api| Box::pin(compat::members::remove(api, id)),
        )
        .await
    }

    pub async fn members_update(self, id: String, peer_urls: Vec<String>) -> Result<()> {
        let request = members::update_request(&id, &peer_urls)?;
        let peer_urls = member::canonical_peer_urls("peer_urls", peer_urls.iter().map(String::as_str))?;
        self.dispatch_about_members(
            Answerer::OwnCluster,
            |caller| run_and_decode(caller, request, members::updated),
            |api| Box::pin(compat::members::update(api, id, peer_urls)),
        )
        .await
    }

    pub async fn members_leader(self) -> Result<Member> {
        self.dispatch_about_members(
            Answerer::OnlyCluster,
            |caller| run_and_decode(caller, members::leader_request(), members::leader),
            |api| Box::pin(async move { compat::members::leader(&api, &api.caller.all_endpoints()).await }),
        )
        .await
    }
}
