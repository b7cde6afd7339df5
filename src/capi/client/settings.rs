//! Settings by name, from text.

use std::ffi::c_char;
use std::ptr;

use super::config::etcd_config;
use crate::capi::border::error::etcd_error;
use crate::capi::border::strings::etcd_strings;
use crate::capi::border::{guard, strings as string_list};
use crate::capi::status::etcd_status;
use crate::client::settings;
use crate::ffi::{out, strings};

/// Sets a setting by its name, from text, as a configuration file has it: "request_timeout" and "3s". value_len may be
/// ETCD_STRLEN. Both texts are copied. etcd_config_names lists the names, and docs/guide/settings.md explains them.
///
/// A flag is true, false, yes, no, on, off, 1 or 0. A duration needs a unit, as in 500ms or 1m30s. Letter case, spaces,
/// quotes, a line end, a trailing comma and a comment that begins with " #" change nothing. But a password, token,
/// namespace, prefix or path is taken exactly as it is, and the client logs a warning if it has such things around it.
///
/// A setting that is set again is replaced, except that ca_file, ca_pem and headers add to their earlier values. The name
/// "headers.NAME" sets one header, whatever its value contains.
///
/// ETCD_ERR_INVALID_ARGUMENT: config or name is NULL; the name is unknown, and the error has the nearest known one; or the
/// value is invalid, and the error says what is accepted. It never shows a secret. Nothing was changed. If the setting
/// decides where the client connects, as whom, or which keys it uses, etcd_client_new fails too, unless a later call
/// replaces it, or other endpoints or CAs were accepted.
/// ETCD_ERR_NO_MEMORY.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set(
    config: *mut etcd_config,
    name: *const c_char,
    value: *const c_char,
    value_len: usize,
    error: *mut *mut etcd_error,
) -> etcd_status {
    guard::fallible(error, || {
        let config = guard::required_mut("config", config)?;
        settings::set(config, strings::text("name", name)?, strings::bytes("value", value, value_len)?)
    })
}

/// Lists the names that etcd_config_set takes. The caller frees the list with etcd_strings_free. May be called from any
/// thread.
///
/// ETCD_ERR_INVALID_ARGUMENT: names is NULL.
/// ETCD_ERR_NO_MEMORY.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_names(names: *mut *mut etcd_strings, error: *mut *mut etcd_error) -> etcd_status {
    out::put(names, ptr::null_mut());
    guard::fallible(error, || {
        guard::present("names", names)?;
        string_list::put(names, &settings::names())
    })
}

/// Gets the settings that a client would have, for a log or a report of a fault: one line of "name = value" for each that
/// has a value, defaults included. Passwords, tokens, PEM text and the values of headers appear as ***, and URLs have no
/// credentials. The caller frees the text with etcd_string_free.
///
/// ETCD_ERR_INVALID_ARGUMENT: config or text is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_describe(
    config: *const etcd_config,
    text: *mut *mut c_char,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(text, ptr::null_mut());
    guard::fallible(error, || {
        let config = guard::required("config", config)?;
        guard::present("text", text)?;
        out::put(text, strings::give(strings::c_string(&settings::describe(config))));
        Ok(())
    })
}
