//! Settings from etcdctl's environment variables.

use std::ffi::c_char;
use std::ptr;

use super::config::etcd_config;
use super::{etcd_client, put_client};
use crate::api::raw::{Config, environment};
use crate::capi::border::error::etcd_error;
use crate::capi::border::strings::etcd_strings;
use crate::capi::border::{guard, strings as string_list};
use crate::capi::status::etcd_status;
use crate::ffi::{out, strings};

/// Applies the environment variables with which etcdctl connects. Each replaces its setting, but a CA is added. One that
/// is unset or empty changes nothing. Call it before starting threads that modify the environment.
///
/// ETCDCTL_ENDPOINTS, or else ETCD_ENDPOINTS, has URLs with commas between them. ETCDCTL_CACERT, ETCDCTL_CERT
/// and ETCDCTL_KEY name files. ETCDCTL_USER is NAME:PASSWORD, or a name for ETCDCTL_PASSWORD. ETCDCTL_DIAL_TIMEOUT and
/// ETCDCTL_COMMAND_TIMEOUT, such as 500ms or 1m30s, are the connect timeout and the request timeout.
/// ETCDCTL_INSECURE_SKIP_TLS_VERIFY and ETCDCTL_INSECURE_TRANSPORT are true or false. With ETCDCTL_DISCOVERY_SRV, and
/// ETCDCTL_DISCOVERY_SRV_NAME and ETCDCTL_INSECURE_DISCOVERY, the call blocks to look up the endpoints in DNS. A client
/// that has a CA or a certificate by then takes only those with https, unless the last variable is true. Quotes, spaces
/// or a comment are part of a password, and are refused around any other value. ETCDCTL_AUTH_JWT_TOKEN is the token over v3 of a client that has no other login: no user
/// name, not even in a URL, and no authorization header. The client goes on without it if etcd refuses it and has no
/// authentication. With ETCDCTL_PASSWORD and no user name from anywhere, etcd_client_new fails.
///
/// `flags` may be NULL. Its entries are a program's own flags with the names of etcdctl's, such as "--cacert=ca.pem".
/// Each replaces its variable, and its value is taken as it is.
///
/// After a failure the error names the variable or flag, and etcd_client_new fails too, unless a later call succeeds.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL, a value is invalid, or a flag is unknown.
/// ETCD_ERR_TLS: a file is unreadable or unusable.
/// ETCD_ERR_DNS, ETCD_ERR_DEADLINE_EXCEEDED, ETCD_ERR_WOULD_DEADLOCK: the lookup has failed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_read_env(
    config: *mut etcd_config,
    flags: *const etcd_strings,
    error: *mut *mut etcd_error,
) -> etcd_status {
    guard::fallible(error, || {
        let flags = if flags.is_null() { Vec::new() } else { string_list::texts("flags", flags)? };
        environment::read(guard::required_mut("config", config)?, &flags)
    })
}

/// Like etcd_config_read_env, but keeps every setting that the program has set, and does not read its variable or flag.
/// Call it after the setters. It completes pairs: a key from ETCDCTL_KEY goes with the setting cert_file, and a password
/// from ETCDCTL_PASSWORD with username. An empty cert_file, key_file or insecure_skip_verify hides its variable. `flags`
/// may be NULL. An empty one, such as "--cert=", hides its variable too.
///
/// Statuses as for etcd_config_read_env.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_fill_from_env(
    config: *mut etcd_config,
    flags: *const etcd_strings,
    error: *mut *mut etcd_error,
) -> etcd_status {
    guard::fallible(error, || {
        let flags = if flags.is_null() { Vec::new() } else { string_list::texts("flags", flags)? };
        environment::fill(guard::required_mut("config", config)?, &flags)
    })
}

/// Creates a client from the defaults and the variables of etcd_config_read_env. The caller frees it with
/// etcd_client_free.
///
/// Statuses as for etcd_config_read_env and etcd_client_new.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_from_env(
    client: *mut *mut etcd_client,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(client, ptr::null_mut());
    guard::fallible(error, || {
        guard::present("client", client)?;
        let mut config = Config::default();
        environment::read(&mut config, &[])?;
        put_client(client, config)
    })
}

/// Gets a copy of an environment variable. `value` receives NULL if the variable is unset or empty. The caller frees it
/// with etcd_string_free.
///
/// ETCD_ERR_INVALID_ARGUMENT: name or value is NULL, name is empty or has an equals sign, or the variable is not UTF-8.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_env_variable(
    name: *const c_char,
    value: *mut *mut c_char,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(value, ptr::null_mut());
    guard::fallible(error, || {
        guard::present("value", value)?;
        let found = environment::variable(strings::text("name", name)?)?;
        out::put(value, found.map_or(ptr::null_mut(), |text| strings::give(strings::c_string(&text))));
        Ok(())
    })
}
