//! Loads the system's certificate authorities, honouring SSL_CERT_FILE and SSL_CERT_DIR.

use rustls_native_certs::{CertificateResult, load_native_certs};

/// An empty SSL_CERT_FILE counts as unset, as in Go, because containers pass unset variables on as empty ones.
#[cfg(all(unix, not(target_os = "macos")))]
pub(super) fn load() -> CertificateResult {
    use std::env;

    use rustls_native_certs::load_certs_from_paths;

    if !env::var_os("SSL_CERT_FILE").is_some_and(|path| path.is_empty()) {
        return load_native_certs();
    }
    let directories = env::var_os("SSL_CERT_DIR").unwrap_or_default();
    let mut directories: Vec<_> = env::split_paths(&directories).filter(|path| !path.as_os_str().is_empty()).collect();
    let mut found = CertificateResult::default();
    if directories.is_empty() {
        let defaults = openssl_probe::probe();
        directories = defaults.cert_dir;
        found = load_certs_from_paths(defaults.cert_file.as_deref(), None);
    }
    for directory in &directories {
        let more = load_certs_from_paths(None, Some(directory));
        found.certs.extend(more.certs);
        found.errors.extend(more.errors);
    }
    found
}

/// These systems keep their authorities in a certificate store, not in files.
#[cfg(not(all(unix, not(target_os = "macos"))))]
pub(super) fn load() -> CertificateResult {
    load_native_certs()
}
