//! The version of the library.

use std::ffi::CStr;

/// The version of this library, such as "0.7.0".
pub const VERSION: &str = env!("CARGO_PKG_VERSION");

pub(crate) const BUILD_INFO: &CStr = match CStr::from_bytes_with_nul(
    concat!(
        "libetcd_client ",
        env!("CARGO_PKG_VERSION"),
        "; target ",
        env!("ETCD_BUILD_TARGET"),
        "; protocols v2 and v3; tls rustls/ring; ",
        env!("ETCD_BUILD_PROFILE"),
        "\0"
    )
    .as_bytes(),
) {
    Ok(info) => info,
    Err(_) => c"",
};

/// Describes this build for a report of a fault: version, target, protocols and TLS. The format may change.
pub fn build_info() -> &'static str {
    BUILD_INFO.to_str().unwrap_or_default()
}
