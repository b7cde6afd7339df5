//! The versions that a server reports.

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ServerVersion {
    pub server: String,
    /// "not_decided" while a cluster starts.
    pub cluster: String,
}
