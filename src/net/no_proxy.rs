//! Hosts that bypass the proxy. NO_PROXY is parsed as in Go's http.ProxyFromEnvironment, so that etcd, etcdctl and this
//! library agree.

use std::net::IpAddr;

#[derive(Debug, Default)]
pub struct NoProxy(Vec<Entry>);

#[derive(Debug)]
enum Entry {
    Everything,
    /// An address and a prefix length in bits.
    Network(IpAddr, u8),
    Address(IpAddr, Port),
    Domain {
        /// Starts with a dot.
        suffix: String,
        includes_domain: bool,
        port: Port,
    },
}

/// None matches any port.
type Port = Option<String>;

impl NoProxy {
    /// Parses a comma-separated list. Malformed entries match nothing.
    pub fn parse(text: &str) -> NoProxy {
        let entries = text.split(',').map(|entry| entry.trim().to_ascii_lowercase());
        NoProxy(entries.filter(|entry| !entry.is_empty()).filter_map(|entry| Entry::parse(&entry)).collect())
    }

    pub fn matches(&self, host: &str, port: u16) -> bool {
        let host = host.to_ascii_lowercase();
        let address = host.parse().ok().map(|address: IpAddr| address.to_canonical());
        self.0.iter().any(|entry| entry.matches(&host, address, port))
    }
}

impl Entry {
    fn parse(entry: &str) -> Option<Entry> {
        if entry == "*" {
            return Some(Entry::Everything);
        }
        if let Some(network) = network(entry) {
            return Some(network);
        }
        let (host, port) = host_and_port(entry);
        if let Ok(address) = host.parse::<IpAddr>() {
            return Some(Entry::Address(address.to_canonical(), port));
        }
        let domain = if host.starts_with("*.") { host.get(1..)? } else { host };
        let (includes_domain, name) = match domain.strip_prefix('.') {
            Some(name) => (false, name),
            None => (true, domain),
        };
        (!domain.is_empty()).then(|| Entry::Domain { suffix: format!(".{name}"), includes_domain, port })
    }

    fn matches(&self, host: &str, address: Option<IpAddr>, port: u16) -> bool {
        let port_matches = |wanted: &Port| wanted.as_ref().is_none_or(|wanted| *wanted == port.to_string());
        match self {
            Entry::Everything => true,
            Entry::Network(network, bits) => address.is_some_and(|address| is_within(address, *network, *bits)),
            Entry::Address(wanted, port) => address == Some(*wanted) && port_matches(port),
            Entry::Domain { suffix, includes_domain, port } => {
                let is_domain = *includes_domain && suffix.strip_prefix('.') == Some(host);
                (is_domain || host.ends_with(suffix.as_str())) && port_matches(port)
            }
        }
    }
}

fn network(entry: &str) -> Option<Entry> {
    let (address, bits) = entry.split_once('/')?;
    let (address, bits) = (address.parse::<IpAddr>().ok()?, bits.parse().ok()?);
    (bits <= if address.is_ipv4() { 32 } else { 128 }).then_some(Entry::Network(address, bits))
}

fn is_within(address: IpAddr, network: IpAddr, bits: u8) -> bool {
    let covers_prefix = |common_bits: u32| common_bits >= u32::from(bits);
    match (address, network) {
        (IpAddr::V4(address), IpAddr::V4(network)) => {
            covers_prefix((address.to_bits() ^ network.to_bits()).leading_zeros())
        }
        (IpAddr::V6(address), IpAddr::V6(network)) => {
            covers_prefix((address.to_bits() ^ network.to_bits()).leading_zeros())
        }
        _ => false,
    }
}

/// Like Go's net.SplitHostPort: an IPv6 address has brackets only if it has a port.
fn host_and_port(entry: &str) -> (&str, Port) {
    let split = match entry.strip_prefix('[') {
        Some(rest) => rest.split_once("]:"),
        None => entry.split_once(':').filter(|(_, port)| !port.contains(':')),
    };
    match split {
        Some((host, port)) => (host, (!port.is_empty()).then(|| port.to_owned())),
        None => (entry, None),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The expected results are those of golang.org/x/net/http/httpproxy.
    #[test]
    fn everything_is_proxied_or_not_as_in_go() {
        let table = [
            ("*", "etcd.example:2379 10.0.0.1:2379 [2001:db8::1]:2379", ""),
            ("other.example, *", "etcd.example:2379 10.0.0.1:2379", ""),
            ("example", "example:2379 etcd.example:2379 a.etcd.EXAMPLE:1", "myexample:2379 example.org:2379"),
            ("Etcd.Example", "etcd.example:2379", "example:2379"),
            (".example", "etcd.example:2379 a.etcd.example:2379", "example:2379 myexample:2379"),
            ("*.example", "etcd.example:2379 a.etcd.example:2379", "example:2379 myexample:2379"),
            ("etcd.example:2379", "etcd.example:2379 a.etcd.example:2379", "etcd.example:2380"),
            (".example:2379,*.example:2380", "etcd.example:2379 etcd.example:2380", "etcd.example:80 example:2379"),
            ("etcd.example:", "etcd.example:2379", "example:2379"),
            ("etcd.example:x,:2379,,etcd*,*.,[::1]", "", "etcd.example:2379 etcd:2379"),
            ("10.0.0.1", "10.0.0.1:2379 [::ffff:10.0.0.1]:2379", "10.0.0.2:2379 etcd10.0.0.1:2379"),
            ("10.0.0.1:2379", "10.0.0.1:2379", "10.0.0.1:2380"),
            ("10.1.0.0/16", "10.1.2.3:2379 [::ffff:10.1.2.3]:1", "10.2.0.1:2379 etcd.example:2379"),
            ("10.1.2.3/16,10.2.0.0/33,0.0.0.0/x", "10.1.200.3:2379", "10.2.0.0:2379 10.3.0.1:2379"),
            ("0.0.0.0/0", "10.1.2.3:2379", "[2001:db8::1]:2379"),
            ("2001:db8::/33", "[2001:db8::1]:2379", "[2001:db8:8000::1]:2379 10.0.0.1:2379"),
            ("2001:db8::1", "[2001:db8::1]:2379 [2001:DB8:0::1]:1", "[2001:db8::2]:2379"),
            ("[2001:db8::1]:2379", "[2001:db8::1]:2379", "[2001:db8::1]:2380"),
            ("[2001:db8::1]", "", "[2001:db8::1]:2379"),
            ("", "", "etcd.example:2379 10.0.0.1:2379"),
        ];
        for (text, direct, proxied) in table {
            let exceptions = NoProxy::parse(text);
            let is_direct = |authority: &str| {
                let (host, port) = authority.rsplit_once(':').expect("a port");
                let host = host.trim_start_matches('[').trim_end_matches(']');
                exceptions.matches(host, port.parse().expect("a number"))
            };
            for (authorities, expected) in [(direct, true), (proxied, false)] {
                for authority in authorities.split_whitespace() {
                    assert_eq!(is_direct(authority), expected, "NO_PROXY='{text}' and {authority}");
                }
            }
        }
    }
}
