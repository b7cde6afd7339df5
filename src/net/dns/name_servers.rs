//! The resolver's configuration: name servers, timeout, attempts and search list.

use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use crate::common::error::{Error, Result};

pub const DNS_PORT: u16 = 53;

/// Lookup settings from the system or the caller.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NameServers {
    pub addresses: Vec<SocketAddr>,
    /// The timeout of one query to one server.
    pub timeout: Duration,
    /// The maximum number of queries to each server.
    pub attempts: u32,
    search: Vec<String>,
    /// A name with fewer dots is looked up in the domains of the search list first.
    ndots: usize,
}

impl NameServers {
    /// Accepts addresses like `127.0.0.1:5353`, `127.0.0.1`, `[::1]:53` and `::1`.
    pub fn from_addresses<'a>(servers: impl Iterator<Item = &'a str>) -> Result<NameServers> {
        let addresses = servers.map(parse_address).collect::<Result<Vec<_>>>()?;
        if addresses.is_empty() {
            return Err(Error::invalid_argument("name_servers", "is empty"));
        }
        Ok(NameServers::with_defaults(addresses))
    }

    fn with_defaults(addresses: Vec<SocketAddr>) -> NameServers {
        NameServers { addresses, timeout: Duration::from_secs(2), attempts: 2, search: Vec::new(), ndots: 1 }
    }

    /// Reads /etc/resolv.conf on every call. Like other resolvers, uses localhost if the file lists no server.
    #[cfg(unix)]
    pub fn from_system() -> Result<NameServers> {
        Ok(NameServers::parse(&std::fs::read("/etc/resolv.conf").unwrap_or_default()))
    }

    /// Reads the network adapters' name servers on every call. Ignores the search lists of Windows and their rules, so
    /// the domain must be fully qualified.
    #[cfg(windows)]
    pub fn from_system() -> Result<NameServers> {
        use crate::common::status::Status;
        use crate::net::dns::network_adapters;

        let failed = |why: &dyn std::fmt::Display| {
            Error::new(Status::Dns, format!("{why}; name the name servers with «etcd_discover_srv_at»"))
        };
        let addresses = network_adapters::name_servers().map_err(|why| failed(&why))?;
        match addresses.is_empty() {
            true => Err(failed(&"no network adapter that is up has a name server")),
            false => Ok(NameServers::with_defaults(addresses)),
        }
    }

    /// Skips malformed lines, as other resolvers do.
    #[cfg(unix)]
    fn parse(text: &[u8]) -> NameServers {
        use std::net::{Ipv4Addr, ToSocketAddrs};

        use resolv_conf::ScopedIp;

        let (config, _) = resolv_conf::Config::parse_with_errors(text);
        let address = |server: &ScopedIp| match server {
            ScopedIp::V4(ip) => SocketAddr::from((*ip, DNS_PORT)),
            ScopedIp::V6(ip, None) => SocketAddr::from((*ip, DNS_PORT)),
            // The scope is an interface name or number. The system resolves either without a DNS query.
            ScopedIp::V6(ip, Some(scope)) => {
                let found =
                    (format!("{ip}%{scope}"), DNS_PORT).to_socket_addrs().ok().and_then(|mut found| found.next());
                found.unwrap_or_else(|| SocketAddr::from((*ip, DNS_PORT)))
            }
        };
        let mut addresses: Vec<SocketAddr> = config.nameservers.iter().map(address).collect();
        if addresses.is_empty() {
            addresses.push((Ipv4Addr::LOCALHOST, DNS_PORT).into());
        }
        NameServers {
            addresses,
            timeout: Duration::from_secs(config.timeout.clamp(1, 30).into()),
            attempts: config.attempts.clamp(1, 5),
            search: config.get_last_search_or_domain().cloned().collect(),
            ndots: usize::try_from(config.ndots).unwrap_or(1),
        }
    }

    /// The names to try for `name`, in order. A trailing dot marks a fully qualified name.
    pub fn candidates(&self, name: &str) -> Vec<String> {
        if let Some(absolute) = name.strip_suffix('.') {
            return vec![absolute.to_owned()];
        }
        let searched = self.search.iter().map(|domain| domain.trim_matches('.')).filter(|domain| !domain.is_empty());
        let mut names: Vec<String> = searched.map(|domain| format!("{name}.{domain}")).collect();
        let position = if name.matches('.').count() >= self.ndots { 0 } else { names.len() };
        names.insert(position, name.to_owned());
        names
    }
}

fn parse_address(text: &str) -> Result<SocketAddr> {
    let bare = || text.parse::<IpAddr>().map(|address| SocketAddr::new(address, DNS_PORT));
    text.parse().or_else(|_| bare()).map_err(|_| {
        let why = format!("'{text}' is no address; write it as 127.0.0.1:53, 127.0.0.1 or [::1]:53");
        Error::invalid_argument("name_servers", why)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_may_leave_the_port_out() {
        let servers =
            NameServers::from_addresses(["127.0.0.1:5353", "10.0.0.1", "::1", "[::1]:54"].into_iter()).expect("valid");
        let shown: Vec<String> = servers.addresses.iter().map(ToString::to_string).collect();
        assert_eq!(shown, ["127.0.0.1:5353", "10.0.0.1:53", "[::1]:53", "[::1]:54"]);
        for bad in ["", "localhost", "1.2.3.4:x", "http://1.2.3.4"] {
            assert!(NameServers::from_addresses([bad].into_iter()).is_err(), "{bad}");
        }
        assert!(NameServers::from_addresses(std::iter::empty()).is_err());
    }

    #[cfg(unix)]
    #[test]
    fn the_system_says_which_servers_how_patiently_and_which_domains() {
        let text = b"# a comment\nnameserver 10.0.0.1\nnonsense\nnameserver fe80::1%3\nsearch a.example b.example\n\
            options ndots:5 timeout:3 attempts:4\n";
        let servers = NameServers::parse(text);
        let shown: Vec<String> = servers.addresses.iter().map(ToString::to_string).collect();
        assert_eq!(shown, ["10.0.0.1:53", "[fe80::1%3]:53"]);
        assert_eq!((servers.timeout, servers.attempts), (Duration::from_secs(3), 4));
        assert_eq!(servers.candidates("_x._tcp.c"), ["_x._tcp.c.a.example", "_x._tcp.c.b.example", "_x._tcp.c"]);
        assert_eq!(servers.candidates("_x._tcp.c."), ["_x._tcp.c"]);
        let defaults = NameServers::parse(b"");
        assert_eq!(defaults.addresses, ["127.0.0.1:53".parse().expect("an address")]);
        assert_eq!(defaults.candidates("_x._tcp.c"), ["_x._tcp.c"]);
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn a_name_server_may_be_behind_a_named_interface() {
        let addresses = NameServers::parse(b"nameserver fe80::1%lo\nnameserver fe80::2%none\n").addresses;
        let shown: Vec<String> = addresses.iter().map(ToString::to_string).collect();
        assert_eq!(shown, ["[fe80::1%1]:53", "[fe80::2]:53"]);
    }

    #[cfg(unix)]
    #[test]
    fn a_name_with_enough_dots_is_tried_as_it_is_first() {
        let servers = NameServers::parse(b"nameserver 10.0.0.1\nsearch a.example\n");
        assert_eq!(servers.candidates("_x._tcp.c.d"), ["_x._tcp.c.d", "_x._tcp.c.d.a.example"]);
    }
}
