//! What is reached without a proxy: NO_PROXY as Go's http.ProxyFromEnvironment reads it, so that etcd, etcdctl and this library agree.

use std::net::IpAddr;

#[derive(Debug, Default)]
pub struct NoProxy(Vec<Entry>);

#[derive(Debug)]
enum Entry {
    Everything,
    /// An address and how many of its bits count.
    Network(IpAddr, u8),
    Address(IpAddr, Port),
    Domain {
        /// With a dot in front.
        suffix: String,
        has_itself: bool,
        port: Port,
    },
}

/// None is any.
type Port = Option<String>;

impl NoProxy {
    /// Entries with commas between; what makes no sense matches nothing.
    pub fn parse(text: &str) -> NoProxy {
        let entries = text.split(',').map(|entry| entry.trim().to_ascii_lowercase());
        NoProxy(entries.filter(|entry| !entry.is_empty()).filter_map(|entry| Entry::parse(&entry)).collect())
    }

    pub fn has(&self, host: &str, port: u16) -> bool {
        let host = host.to_ascii_lowercase();
        let address = host.parse().ok().map(|address: IpAddr| address.to_canonical());
        self.0.iter().any(|entry| entry.has(&host, address, port))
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
        let (has_itself, name) = match domain.strip_prefix('.') {
            Some(name) => (false, name),
            None => (true, domain),
        };
        (!domain.is_empty()).then(|| Entry::Domain { suffix: format!(".{name}"), has_itself, port })
    }

    fn has(&self, host: &str, address: Option<IpAddr>, port: u16) -> bool {
        let is_port = |wanted: &Port| wanted.as_ref().is_none_or(|wanted| *wanted == port.to_string());
        match self {
            Entry::Everything => true,
            Entry::Network(network, bits) => address.is_some_and(|address| is_within(address, *network, *bits)),
            Entry::Address(wanted, port) => address == Some(*wanted) && is_port(port),
            Entry::Domain { suffix, has_itself, port } => {
                let is_itself = *has_itself && suffix.strip_prefix('.') == Some(host);
                (is_itself || host.ends_with(suffix.as_str())) && is_port(port)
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
    let same = |differing_bits: u32| differing_bits >= u32::from(bits);
    match (address, network) {
        (IpAddr::V4(address), IpAddr::V4(network)) => same((address.to_bits() ^ network.to_bits()).leading_zeros()),
        (IpAddr::V6(address), IpAddr::V6(network)) => same((address.to_bits() ^ network.to_bits()).leading_zeros()),
        _ => false,
    }
}

/// As Go's net.SplitHostPort: an IPv6 address with a port has brackets, and without a port it has none.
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

    /// What golang.org/x/net/http/httpproxy says of the same.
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
            let is_direct = |place: &str| {
                let (host, port) = place.rsplit_once(':').expect("a port");
                let host = host.trim_start_matches('[').trim_end_matches(']');
                exceptions.has(host, port.parse().expect("a number"))
            };
            for (places, expected) in [(direct, true), (proxied, false)] {
                for place in places.split_whitespace() {
                    assert_eq!(is_direct(place), expected, "NO_PROXY='{text}' and {place}");
                }
            }
        }
    }
}
