//! Lists the name servers on Windows, where each network adapter has its own.

use std::net::{IpAddr, Ipv6Addr, SocketAddr, SocketAddrV6};

use ipconfig::OperStatus;

use super::name_servers::DNS_PORT;

/// The name servers of the adapters that are up, in the system's order, without duplicates.
pub fn name_servers() -> Result<Vec<SocketAddr>, String> {
    let adapters =
        ipconfig::get_adapters().map_err(|error| format!("the network adapters cannot be listed: {error}"))?;
    let mut servers = Vec::new();
    for adapter in adapters.iter().filter(|adapter| adapter.oper_status() == OperStatus::IfOperStatusUp) {
        for server in adapter.dns_servers() {
            match address(*server, adapter.ipv6_if_index()) {
                Some(address) if !servers.contains(&address) => servers.push(address),
                _ => {}
            }
        }
    }
    Ok(servers)
}

/// Returns None for the long-obsolete site-local addresses that Windows lists when IPv6 has no name server.
fn address(server: IpAddr, interface: u32) -> Option<SocketAddr> {
    match server {
        IpAddr::V4(_) => Some(SocketAddr::new(server, DNS_PORT)),
        IpAddr::V6(ip) if is_site_local(ip) => None,
        IpAddr::V6(ip) => {
            let scope = if ip.is_unicast_link_local() { interface } else { 0 };
            Some(SocketAddrV6::new(ip, DNS_PORT, 0, scope).into())
        }
    }
}

fn is_site_local(ip: Ipv6Addr) -> bool {
    let [first, ..] = ip.segments();
    first & 0xffc0 == 0xfec0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_local_server_is_asked_through_its_adapter_and_a_site_local_one_is_none() {
        let shown = |text: &str| address(text.parse().expect("an address"), 7).map(|address| address.to_string());
        assert_eq!(shown("10.0.0.1").as_deref(), Some("10.0.0.1:53"));
        assert_eq!(shown("2001:db8::1").as_deref(), Some("[2001:db8::1]:53"));
        assert_eq!(shown("fe80::1").as_deref(), Some("[fe80::1%7]:53"));
        assert_eq!(shown("fec0:0:0:ffff::1"), None);
    }

    #[test]
    fn the_adapters_of_this_machine_can_be_listed() {
        name_servers().expect("a list");
    }
}
