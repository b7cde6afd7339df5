//! Finds the setting that an unknown name was meant for.

use super::table::ROWS;

/// The names in etcdctl, in the configuration files of etcd and its users, and in other clients.
const NAMES_ELSEWHERE: [(&str, &[&str]); 11] = [
    ("endpoints", &["host", "hosts", "url", "urls", "servers", "machines"]),
    ("request_timeout", &["timeout", "command_timeout", "read_timeout"]),
    ("connect_timeout", &["dial_timeout", "connection_timeout"]),
    ("max_response_bytes", &["max_recv_bytes", "max_call_recv_msg_size"]),
    ("username", &["user"]),
    ("token", &["auth_jwt_token", "jwt"]),
    ("ca_file", &["ca", "cacert", "ca_cert", "trusted_ca_file"]),
    ("cert_file", &["cert", "cert_cert", "client_cert"]),
    ("key_file", &["key", "cert_key", "client_key"]),
    ("insecure_skip_verify", &["insecure", "insecure_skip_tls_verify", "skip_verify"]),
    ("namespace", &["prefix"]),
];

/// `typed` is spelled as the table would. None if no name is near, since a wrong guess misleads.
pub fn nearest(typed: &str) -> Option<&'static str> {
    let typed = ["_ms", "_s", "_seconds"].iter().find_map(|unit| typed.strip_suffix(unit)).unwrap_or(typed);
    let elsewhere = NAMES_ELSEWHERE.iter().find(|(_, others)| others.contains(&typed));
    let (edits, nearest) = ROWS.iter().map(|row| (distance(typed, row.name), row.name)).min()?;
    elsewhere.map(|(name, _)| *name).or((edits <= ((typed.len() + 1) / 3).min(3)).then_some(nearest))
}

/// The letters to add, remove or replace.
fn distance(typed: &str, known: &str) -> usize {
    let mut costs: Vec<usize> = (0..=known.len()).collect();
    for letter in typed.bytes() {
        let (mut diagonal, mut left) = (usize::MAX, usize::MAX);
        for (cost, other) in costs.iter_mut().zip([0].into_iter().chain(known.bytes())) {
            let replaced = diagonal.saturating_add(usize::from(letter != other));
            left = replaced.min(*cost + 1).min(left.saturating_add(1));
            diagonal = std::mem::replace(cost, left);
        }
    }
    costs.last().copied().unwrap_or_default()
}
