//! TLS settings: trusted authorities and the client certificate.

use std::ffi::{c_char, c_int};

use super::config::{change_critical, etcd_config};
use crate::api::raw::{Config, Setting};
use crate::capi::border::guard::{self, change};
use crate::capi::status::etcd_status;
use crate::ffi::strings;

/// Trusts the certificate authorities in a PEM file. The file may also have a server's own certificate: exactly that one
/// is then trusted, and its names, dates and purpose are still checked. One that names itself as its issuer and lacks
/// CA:TRUE also counts as an authority. An authority's own dates, purpose and limits are checked, as in Go.
/// Once an authority is added, the system's authorities are no longer trusted unless etcd_config_set_system_roots
/// enables them.
///
/// etcd_client_new reads the file, and returns ETCD_ERR_TLS if it cannot. The client reloads a changed file when it
/// opens a connection, at most once a second. If the new file is unusable, the client logs a warning and keeps the old
/// contents. A connection waits at most 0.5 s for a reload. Anything but a regular file, such as a pipe, is read only
/// once. A relative path refers to the working directory at the time of this call, and one that begins with ~/ to the
/// home directory. On Windows the slash may be a backslash.
///
/// For `etcd --auto-tls`, add fixtures/client/cert.pem from its data directory. If you join files, end each with a
/// newline, or the next certificate is ignored.
///
/// ETCD_ERR_INVALID_ARGUMENT: config or path is NULL, or path is empty, is not UTF-8, or is PEM text instead of a path.
/// If no authority was accepted, etcd_client_new then fails and reports the reason.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_add_ca_file(config: *mut etcd_config, path: *const c_char) -> etcd_status {
    change_critical(config, Setting::Authority, |config| config.tls.add_ca_file(strings::text("path", path)?))
}

/// Like etcd_config_add_ca_file, but takes PEM text and copies it. len may be ETCD_STRLEN.
///
/// ETCD_ERR_INVALID_ARGUMENT: config or pem is NULL, or the text contains no certificate, contains an unusable one, or
/// exceeds 16 MiB. If no authority was accepted, etcd_client_new then fails and reports the reason.
/// ETCD_ERR_NO_MEMORY.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_add_ca_pem(
    config: *mut etcd_config,
    pem: *const c_char,
    len: usize,
) -> etcd_status {
    change_critical(config, Setting::Authority, |config| config.tls.add_ca_pem(strings::bytes("pem", pem, len)?))
}

/// Sets whether the system's certificate authorities are trusted (0 = no, non-zero = yes). By default they are trusted
/// only if no CA was added. They are loaded by the first connection that needs them. SSL_CERT_FILE and SSL_CERT_DIR,
/// which override their location, are read at the same time; an empty variable counts as unset.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_system_roots(config: *mut etcd_config, on: c_int) -> etcd_status {
    let body = |config: &mut Config| {
        config.tls.chosen_by("system_roots").set_system_roots(on != 0);
        Ok(())
    };
    change(config, body)
}

/// Sets the PEM files of the client certificate, with its intermediates, and of its private key. The certificate is
/// presented to servers that request one. If key_path is NULL, the key is read from cert_path. If both are NULL, no
/// certificate is used. The key must be an RSA (2048, 3072 or 4096 bits), ECDSA (P-256, P-384, P-521) or Ed25519 key in
/// PKCS#1, SEC1 or PKCS#8 format. A key in PKCS#8 may be encrypted, with the setting "key_password" as its password.
/// etcd_client_new reads the files, and changed files are reloaded as described for etcd_config_add_ca_file.
///
/// An encrypted key must use PBES2: AES or 3DES, with PBKDF2 or scrypt. `openssl pkcs8 -topk8 -in old.pem -out key.pem`
/// converts an older one, such as one with the line "Proc-Type: 4,ENCRYPTED".
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL; only cert_path is NULL; or a path is empty, is not UTF-8, or is PEM text
/// instead of a path. etcd_client_new then fails and reports the reason, unless a later call replaces the setting.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_client_cert_files(
    config: *mut etcd_config,
    cert_path: *const c_char,
    key_path: *const c_char,
) -> etcd_status {
    let body = |config: &mut Config| {
        let cert_path = strings::optional_text("cert_path", cert_path)?;
        config.set_client_cert_files(cert_path, strings::optional_text("key_path", key_path)?)
    };
    change_critical(config, Setting::ClientCertificate, body)
}

/// Like etcd_config_set_client_cert_files, but takes PEM text and copies it. Both lengths may be ETCD_STRLEN. The text
/// is never logged. An encrypted key is decrypted by this call, so set "key_password" before it.
///
/// ETCD_ERR_INVALID_ARGUMENT: config, cert or key is NULL; cert or key lacks the expected content or exceeds 16 MiB;
/// the key's password is missing or wrong; or the key has an unsupported type, or does not match the certificate.
/// etcd_client_new then fails and reports the reason, unless a later call replaces the setting.
/// ETCD_ERR_NO_MEMORY.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_client_cert_pem(
    config: *mut etcd_config,
    cert: *const c_char,
    cert_len: usize,
    key: *const c_char,
    key_len: usize,
) -> etcd_status {
    let body = |config: &mut Config| {
        config.set_client_cert_pem(strings::bytes("cert", cert, cert_len)?, strings::bytes("key", key, key_len)?)
    };
    change_critical(config, Setting::ClientCertificate, body)
}

/// Sets the DNS name or IP address that server certificates must match, instead of each endpoint's host. A DNS name is
/// also sent to the server (SNI). NULL or "" selects the endpoint's host, which is "localhost" for unixs.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL, or name is neither a DNS name nor an IP address. etcd_client_new then
/// fails and reports the reason, unless a later call replaces the setting.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_server_name(config: *mut etcd_config, name: *const c_char) -> etcd_status {
    change_critical(config, Setting::ServerName, |config| {
        config.tls.set_server_name(strings::optional_text("name", name)?)
    })
}

/// If `on` is non-zero, accepts any server certificate. Use this only for tests: an attacker on the network path can
/// read and modify all traffic, including credentials. Each such client logs a warning. Default: 0.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_insecure_skip_verify(config: *mut etcd_config, on: c_int) -> etcd_status {
    guard::set(config, |config| config.set_insecure_skip_verify(on != 0))
}
