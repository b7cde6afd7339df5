//! A name can lead to several servers, and a request reaches only one. So a question to all of them needs a target for each.

use crate::cluster::Cluster;
use crate::net::dns::addresses::Addresses;
use crate::net::message::Target;

impl Cluster {
    /// Returns a target for each address, in one list for IPv4 and one for IPv6. A server can have an address of each
    /// family and listen on one, so either list stands for all servers. No list is empty. If the addresses are unknown, as
    /// behind a proxy, the only target is the given one.
    pub(super) async fn targets_by_family(&self, target: &Target) -> Vec<Vec<Target>> {
        let mut v4 = Vec::new();
        let mut v6 = Vec::new();
        for address in self.connector.addresses_of(&target.origin).await.unwrap_or_default() {
            let family = if address.is_ipv4() { &mut v4 } else { &mut v6 };
            family.push(Target { addresses: Some(Addresses::only(address)), ..target.clone() });
        }
        let mut families = vec![v4, v6];
        families.retain(|family| !family.is_empty());
        if families.is_empty() {
            families.push(vec![target.clone()]);
        }
        families
    }
}
