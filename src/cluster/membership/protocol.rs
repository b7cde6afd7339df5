//! The API that a client speaks.

/// The protocol that a client speaks. The values match the C API.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Protocol {
    /// v2 if the cluster serves it, and otherwise v3.
    #[default]
    Auto = 0,
    /// etcd's v2 API.
    V2 = 2,
    /// etcd's v3 API.
    V3 = 3,
}
