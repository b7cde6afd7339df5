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
}
