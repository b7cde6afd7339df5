//! The API that a client speaks.

/// The values match the C API.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Protocol {
    #[default]
    Auto = 0,
    V2 = 2,
    V3 = 3,
}
