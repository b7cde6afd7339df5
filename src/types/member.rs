//! A member of a cluster.

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Member {
    /// In hexadecimal.
    pub id: String,
    /// Empty for a member that was added and has never started.
    pub name: String,
    pub peer_urls: Vec<String>,
    /// Empty for a member that was added and has never started.
    pub client_urls: Vec<String>,
    /// Always false over v2.
    pub is_learner: bool,
}

/// Parses a hexadecimal id.
pub fn parse_id(id: &str) -> Option<u64> {
    let digits = id.bytes().all(|byte| byte.is_ascii_hexdigit()).then_some(id);
    u64::from_str_radix(digits?, 16).ok()
}
