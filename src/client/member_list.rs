//! Fetches the client URLs of the members and of the leader, over either API. Sync and leader mode use them.

use std::sync::Arc;

use super::dispatcher::Dispatcher;
use crate::cluster::call::Answered;
use crate::cluster::caller::Destination;
use crate::cluster::protocol::Protocol;
use crate::common::error::{Effect, Error, Result};
use crate::common::status::Status;
use crate::net::cluster_id::ClusterId;
use crate::v2::failure::RequestInfo;
use crate::{compat, v2};

/// The member list as one member reports it.
#[derive(Debug)]
pub struct MemberList {
    /// The endpoint that returned the list.
    pub endpoint: Arc<str>,
    /// In the server's order.
    pub client_urls: Vec<String>,
    pub cluster: Option<ClusterId>,
}

impl MemberList {
    pub fn is_from_other_cluster(&self, other: &MemberList) -> bool {
        self.cluster.is_some() && other.cluster.is_some() && self.cluster != other.cluster
    }
}

impl Dispatcher {
    pub async fn member_list_at(&self, protocol: Protocol, destination: Destination) -> Result<MemberList> {
        if protocol == Protocol::V3 {
            let Answered { response: answer, endpoint, .. } =
                compat::members::list_at(&self.v3(), &destination).await?;
            // A learner refuses almost all requests.
            let members = answer.members.into_iter().filter(|member| !member.is_learner);
            let client_urls = client_urls(members.map(|member| member.client_urls), &endpoint)?;
            let cluster = answer.header.and_then(|header| ClusterId::new(header.cluster_id));
            return Ok(MemberList { endpoint, client_urls, cluster });
        }
        let answered = v2::call::run_at(&self.caller, destination, v2::members_request::list()).await?;
        let members = match v2::members_response::list(&answered.response, request_info(&answered)) {
            Ok(members) => members,
            Err(error) => return Err(answered.annotate(error)),
        };
        let client_urls = client_urls(members.into_iter().map(|member| member.client_urls), &answered.endpoint)?;
        let cluster = ClusterId::from_headers(&answered.response.headers);
        Ok(MemberList { endpoint: answered.endpoint, client_urls, cluster })
    }

    /// Fetches the client URLs of the leader.
    pub async fn leader_at(&self, protocol: Protocol, destination: Destination) -> Result<Vec<String>> {
        if protocol == Protocol::V3 {
            return Ok(compat::members::leader(&self.v3(), &destination).await?.client_urls);
        }
        let answered = v2::call::run_at(&self.caller, destination, v2::members_request::leader()).await?;
        let leader = v2::members_response::leader(&answered.response, request_info(&answered));
        leader.map(|leader| leader.client_urls).map_err(|error| answered.annotate(error))
    }
}

/// Collects the URLs. Their number is limited, because each becomes an endpoint.
fn client_urls(members: impl Iterator<Item = Vec<String>>, endpoint: &str) -> Result<Vec<String>> {
    const MAX_URLS: usize = 1000;
    let urls: Vec<String> = members.flatten().take(MAX_URLS + 1).collect();
    if urls.len() <= MAX_URLS {
        return Ok(urls);
    }
    let text = format!("{endpoint} lists more than {MAX_URLS} URLs for clients, which no cluster has; is it etcd?");
    Err(Error::new(Status::TooLarge, text).at(endpoint))
}

fn request_info(answered: &Answered) -> RequestInfo<'_> {
    RequestInfo { endpoint: &answered.endpoint, effect: Effect::Read }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_of_members_that_no_cluster_has_makes_no_endpoints() {
        let members = |count| (0..count).map(|number| vec![format!("http://h:{number}"), "http://h".to_owned()]);
        assert_eq!(client_urls(members(500), "http://h").expect("many").len(), 1000);
        assert_eq!(client_urls(members(501), "http://h").expect_err("too many").status(), Status::TooLarge);
    }
}
