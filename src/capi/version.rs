//! The version of the loaded library.

use std::ffi::{CStr, c_char};

use crate::api::raw::BUILD_INFO;

const VERSION: &CStr = match CStr::from_bytes_with_nul(concat!(env!("CARGO_PKG_VERSION"), "\0").as_bytes()) {
    Ok(version) => version,
    Err(_) => c"",
};

/// Returns the version of the loaded library as major << 16 | minor << 8 | patch. Compare it with
/// ETCD_CLIENT_VERSION_NUMBER, the version of the header that the program was compiled with. May be called from any
/// thread.
#[unsafe(no_mangle)]
pub extern "C" fn etcd_version_number() -> u32 {
    const fn part(text: &str) -> u32 {
        let mut number = 0;
        let mut bytes = text.as_bytes();
        while let Some((digit, rest)) = bytes.split_first() {
            number = number * 10 + (*digit as u32).wrapping_sub('0' as u32);
            bytes = rest;
        }
        number
    }
    part(env!("CARGO_PKG_VERSION_MAJOR")) << 16
        | part(env!("CARGO_PKG_VERSION_MINOR")) << 8
        | part(env!("CARGO_PKG_VERSION_PATCH"))
}

/// Returns the version of the loaded library, such as "1.2.3". The string is static and never NULL. May be called from
/// any thread.
#[unsafe(no_mangle)]
pub extern "C" fn etcd_version() -> *const c_char {
    VERSION.as_ptr()
}

/// Describes the build of the loaded library: version, target, protocols and TLS backend. Intended for display and bug
/// reports; the format may change. The string is static and never NULL. May be called from any thread.
#[unsafe(no_mangle)]
pub extern "C" fn etcd_build_info() -> *const c_char {
    BUILD_INFO.as_ptr()
}
