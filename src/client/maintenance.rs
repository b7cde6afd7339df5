//! The maintenance calls. They speak v3 whatever protocol the client uses for its other calls.

use std::sync::Arc;

use super::dispatcher::Dispatcher;
use super::sync::endpoint_for;
use crate::cluster::caller::Destination;
use crate::cluster::config::Protocol;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::selection::Endpoints;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::net::url::Url;
use crate::rt::context::Context;
use crate::types::maintenance::{Alarm, Downgrade, KvHash, MemberStatus};
use crate::types::member::parse_id;
use crate::v3::maintenance;
use crate::v3::maintenance::{MoveLeader, Recipient};

impl Dispatcher {
    pub async fn member_status(self, endpoint: Option<String>) -> Result<MemberStatus> {
        maintenance::status(self.recipient(endpoint.as_deref())?).await
    }

    pub async fn hash_kv(self, endpoint: Option<String>, revision: i64) -> Result<KvHash> {
        if revision < 0 {
            return Err(Error::invalid_argument("revision", "is negative; 0 means the newest"));
        }
        maintenance::hash_kv(self.recipient(endpoint.as_deref())?, revision).await
    }

    pub async fn defragment(mut self, endpoint: String) -> Result<()> {
        // A context without a deadline replaces the request timeout.
        self.caller.context.get_or_insert_with(|| Context::new(None));
        maintenance::defragment(self.recipient(Some(&endpoint))?).await
    }

    pub async fn alarms(self) -> Result<Vec<Alarm>> {
        maintenance::list_alarms(&self.recipient(None)?).await
    }

    pub async fn disarm(self, id: Option<String>, kind: Option<i32>) -> Result<()> {
        maintenance::disarm(&self.recipient(None)?, id.as_deref().map(member_id).transpose()?, kind).await
    }

    pub async fn downgrade(self, step: Downgrade) -> Result<String> {
        maintenance::downgrade(&self.recipient(None)?, step).await
    }

    pub async fn move_leader(self, id: String) -> Result<()> {
        let procedure = MoveLeader { target_id: member_id(&id)? };
        let dispatcher = self.with_shared_deadline();
        let api = dispatcher.clone().into_native();
        api.run_at(&dispatcher.possible_leaders().await?, &procedure).await.map(drop)
    }

    /// The client's endpoints, then the other voters. They are copies, so that being a follower does not count against
    /// the health of an endpoint.
    async fn possible_leaders(&self) -> Result<Destination> {
        let own = self.cluster().ring.current();
        let mut found: Vec<_> = own.round().collect();
        match self.member_list_at(Protocol::V3, self.caller.all_endpoints()).await {
            Ok(members) => {
                let urls = members.client_urls.iter();
                let advertised = urls.filter_map(|url| endpoint_for(url, &members, own.list(), &[]).ok());
                found.extend(advertised.filter(|new| !own.list().iter().any(|known| Arc::ptr_eq(known, new))));
            }
            // The transfer meets the same refusal, and reports it with its own status.
            Err(error) if matches!(error.status(), Status::Members | Status::ApiNotServed) => {}
            Err(error) => return Err(error),
        }
        let copies = found.iter().map(|known| Arc::new(Endpoint::new(Url::clone(known)).with_cluster(known.cluster())));
        Ok(Destination {
            endpoints: Arc::new(Endpoints::in_order(copies.collect(), Vec::new())),
            with_credentials: true,
        })
    }

    pub(super) fn recipient(self, endpoint: Option<&str>) -> Result<Recipient> {
        let named = endpoint.map(|url| self.single_destination(url)).transpose()?;
        if let Some(user) = named.as_ref().and_then(|named| named.endpoints.pinned()?.own_credentials()) {
            self.cluster().secrets.add_temporary(user.password());
        }
        Ok(Recipient { api: self.with_shared_deadline().into_native(), named })
    }
}

fn member_id(id: &str) -> Result<u64> {
    parse_id(id)
        .ok_or_else(|| Error::invalid_argument("member_id", "is not a hexadecimal id, as «etcd_member_id» returns"))
}
