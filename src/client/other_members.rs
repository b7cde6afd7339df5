//! Lists the members that `cluster/membership` asks besides the endpoints, with the URLs at which it may ask them.

use std::sync::atomic::Ordering;

use super::sync::{MAX_URLS, MemberList, endpoint_for};
use crate::cluster::call::Answered;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::probe::{OtherMember, OtherMembers};
use crate::common::error::{Quoted, Result};
use crate::compat;
use crate::net::cluster_id::ClusterId;
use crate::v3::Api;

/// Leaves out the member that answers, and those that have never started.
pub async fn list(api: Api) -> Result<OtherMembers> {
    let destination = api.caller.all_endpoints();
    let Answered { response, endpoint, .. } = compat::members::list_at(&api, &destination).await?;
    let header = response.header.unwrap_or_default();
    let cluster = ClusterId::new(header.cluster_id);
    let source = MemberList { endpoint, client_urls: Vec::new(), cluster };
    let endpoints = destination.endpoints.list();
    // A lookup needs a thread, and a program whose blocking calls go to numeric addresses has none.
    let may_look_up =
        api.cluster().has_background_work.load(Ordering::Relaxed) || endpoints.iter().any(|endpoint| is_name(endpoint));
    let mut urls_left = MAX_URLS;
    let mut members = Vec::new();
    for member in response.members {
        if member.id == header.member_id || member.client_urls.is_empty() || urls_left == 0 {
            continue;
        }
        let mut usable = Vec::new();
        for url in member.client_urls.iter().take(urls_left) {
            urls_left -= 1;
            if let Ok(advertised) = endpoint_for(url, &source, endpoints, endpoints)
                && (may_look_up || !is_name(&advertised))
            {
                usable.push(advertised);
            }
        }
        let mut description = format!("the member {}", Quoted(member.name.as_bytes()));
        if let Some(first) = usable.first() {
            description.push_str(&format!(" at {}", first.url()));
        }
        members.push(OtherMember { id: member.id, description, endpoints: usable });
    }
    Ok(OtherMembers { cluster, members })
}

fn is_name(endpoint: &Endpoint) -> bool {
    endpoint.route().is_some()
}
