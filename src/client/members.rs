//! The members API: who belongs to the cluster.

use crate::cluster::caller::Caller;
use crate::common::error::Result;
use crate::compat;
use crate::types::member::Member;
use crate::types::peer_url;
use crate::v2::{members_request as request, members_response as answer};

impl Caller {
    pub async fn members_list(self) -> Result<Vec<Member>> {
        self.by_protocol(
            |caller| caller.ask_alone(request::list(), answer::list),
            |caller| Box::pin(compat::members::list(caller)),
        )
        .await
    }

    pub async fn members_add(self, peer_url: String) -> Result<Member> {
        // The arguments are checked alike, whatever the protocol.
        let (request, peer_urls) = (request::add(&peer_url)?, peer_url::canonical("peer_url", [&*peer_url])?);
        self.by_protocol(
            |caller| caller.ask_alone(request, answer::added),
            |caller| Box::pin(compat::members::add(caller, peer_urls)),
        )
        .await
    }

    pub async fn members_remove(self, id: String) -> Result<()> {
        let request = request::remove(&id)?;
        self.by_protocol(
            |caller| caller.ask_alone(request, answer::removed),
            |caller| Box::pin(compat::members::remove(caller, id)),
        )
        .await
    }

    pub async fn members_update(self, id: String, peer_urls: Vec<String>) -> Result<()> {
        let request = request::update(&id, &peer_urls)?;
        let peer_urls = peer_url::canonical("peer_urls", peer_urls.iter().map(String::as_str))?;
        self.by_protocol(
            |caller| caller.ask_alone(request, answer::updated),
            |caller| Box::pin(compat::members::update(caller, id, peer_urls)),
        )
        .await
    }

    pub async fn members_leader(self) -> Result<Member> {
        self.by_protocol(
            |caller| caller.ask_alone(request::leader(), answer::leader),
            |caller| Box::pin(async move { compat::members::leader(&caller, &caller.everywhere()).await }),
        )
        .await
    }
}
