//! What SRV records say about their targets, and their URLs do not: that the name is complete, and its priority.
//!
//! A program passes the URLs from a discovery to its clients as text, so the process remembers this beside them. The table
//! only grows and has no lock, which a forked child could inherit.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicU16, AtomicUsize, Ordering};

use super::message::Record;

/// Further targets are treated like any other name.
const MAX_TARGETS: usize = 1024;

static TARGETS: [OnceLock<Box<Target>>; MAX_TARGETS] = [const { OnceLock::new() }; MAX_TARGETS];
static COUNT: AtomicUsize = AtomicUsize::new(0);

struct Target {
    host: String,
    port: u16,
    priority: AtomicU16,
}

pub fn remember(record: &Record) {
    if let Some(known) = find(&record.target, record.port) {
        known.priority.store(record.priority, Ordering::Relaxed);
    } else if let Some(free) = TARGETS.get(COUNT.fetch_add(1, Ordering::Relaxed)) {
        _ = free.set(Box::new(Target {
            host: record.target.clone(),
            port: record.port,
            priority: record.priority.into(),
        }));
    }
}

/// A lower number comes first. It is 0 for a server that no record has named.
pub fn priority(host: &str, port: u16) -> u16 {
    find(host, port).map_or(0, |target| target.priority.load(Ordering::Relaxed))
}

/// The name to give the system's resolver. A final dot keeps it from appending its search domains, where a wildcard could
/// lead to another host. But it then finds neither a name of one label nor one in the hosts file.
pub fn name_to_resolve(host: &str, port: u16) -> String {
    let is_complete = find(host, port).is_some() && host.contains('.') && !is_in_hosts_file(host);
    format!("{host}{}", if is_complete { "." } else { "" })
}

fn find(host: &str, port: u16) -> Option<&'static Target> {
    let mut targets = TARGETS.iter().take(COUNT.load(Ordering::Relaxed)).filter_map(OnceLock::get).map(Box::as_ref);
    targets.find(|target| target.port == port && target.host.eq_ignore_ascii_case(host))
}

fn is_in_hosts_file(host: &str) -> bool {
    let file = std::fs::read("/etc/hosts").unwrap_or_default();
    let text = String::from_utf8_lossy(&file);
    text.lines()
        .filter_map(|line| line.split('#').next())
        .flat_map(str::split_whitespace)
        .any(|name| name.eq_ignore_ascii_case(host))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[cfg_attr(miri, ignore = "it reads the hosts file")]
    fn only_a_target_with_several_labels_keeps_its_final_dot() {
        for target in ["m1.dotted.invalid", "dotless"] {
            remember(&Record { priority: 0, weight: 0, port: 2379, target: target.to_owned() });
        }
        let names = ["M1.dotted.invalid", "m2.dotted.invalid", "dotless"].map(|host| name_to_resolve(host, 2379));
        assert_eq!(names, ["M1.dotted.invalid.", "m2.dotted.invalid", "dotless"]);
    }
}
