//! Settings by name, from text.

use std::ffi::c_char;
use std::ptr;

use super::config::etcd_config;
use crate::api::raw::settings::{self, overrides};
use crate::capi::border::error::etcd_error;
use crate::capi::border::strings::etcd_strings;
use crate::capi::border::{guard, strings as string_list};
use crate::capi::status::etcd_status;
use crate::ffi::{out, strings};

/// Sets a setting by its name, from text, as a configuration file has it: "request_timeout" and "3s". value_len may be
/// ETCD_STRLEN. Both texts are copied. etcd_config_names lists the names, and docs/guide/settings.md explains them.
///
/// A flag is true, false, yes, no, on, off, 1 or 0. A duration needs a unit, as in 500ms or 1m30s. Letter case does not matter
/// in a name, a word or a unit. Nothing is trimmed: a value with spaces, quotes or a line end around it, a trailing comma
/// or a comment is refused. But those are part of a user name, password, namespace, v3_root, keys_prefix or path,
/// and the client logs a warning.
///
/// Different settings may come in any order, because etcd_client_new combines them. A token wins over a user name.
///
/// An empty value means the default, except that an empty proxy or keys_prefix means none, and that empty endpoints are
/// refused. An empty setting of TLS removes no earlier file or PEM text, and etcd_client_new then wants a scheme on every
/// endpoint. A word for false, or "none", is like an empty value for cluster_id, headers, proxy, receipts and token.
///
/// An empty ca_file or ca_pem counts as a CA that has failed to load. The client then refuses endpoints with TLS, unless it
/// has another CA, system_roots=true or insecure_skip_verify=true.
///
/// After "NAME.encoded", the value is percent-encoded, and means nothing but its bytes.
///
/// A setting that is set again is replaced, except that ca_file, ca_pem and headers add to their earlier values. The name
/// "headers.NAME" sets one header, whatever its value contains.
///
/// ETCD_ERR_INVALID_ARGUMENT: config or name is NULL; the name is unknown, and the error has a known one if that is near; or
/// the value is invalid, is NULL with a nonzero length, or is the *** of a hidden secret, and the error says what is accepted. It never shows a secret. Nothing was changed. If the setting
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
        let name = strings::text("name", name)?;
        match strings::bytes("value", value, value_len) {
            Ok(value) => settings::set(config, name, value),
            Err(unreadable) => settings::refuse(config, name, unreadable),
        }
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

/// Checks the text of the variable ETCD_CLIENT_SETTINGS, and lists the settings that override the defaults of a layer with
/// the API of another client. The caller reads the variable, since a language may have its own copy of the environment.
/// NULL counts as an empty text. It reads no file, and may be called from any thread.
///
/// `text` has name=value pairs of etcd_config_set, with semicolons or line breaks between them. Blank pairs, and spaces
/// around a name or a value, change nothing. A value that begins with a quote or contains " #" is refused. Such a value,
/// or one with a separator, is written percent-encoded after "NAME.encoded=". The last pair of a name counts, but ca_file,
/// ca_pem and headers must not be repeated.
///
/// `own` names the settings that the program has set itself, with commas between them, or is NULL. Their pairs are checked,
/// but left out. One name stands for its whole group: username, password and token; ca_file, ca_pem and system_roots;
/// cert_file, key_file, cert_pem and key_pem; all headers. Any setting of TLS also stands for endpoints.
///
/// `pairs` receives a name, its value, the next name, and so on, for etcd_config_set. Names, flags, numbers, durations,
/// choices and endpoints are spelled as by etcd_config_describe. An empty ca_file or ca_pem becomes "(empty)", which only
/// makes the client refuse TLS without another CA. The caller frees the list with etcd_strings_free.
///
/// ETCD_ERR_INVALID_ARGUMENT: pairs is NULL; own has an unknown name; text is not UTF-8; a pair is invalid; a password
/// lacks its username, or a key its certificate; there is both a token and a username; an endpoint has a login; or a pair
/// could weaken TLS, as insecure_skip_verify=true and a server_name do. The error names the variable and the setting, and
/// shows no secret.
/// ETCD_ERR_NO_MEMORY.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_overrides(
    text: *const c_char,
    own: *const c_char,
    pairs: *mut *mut etcd_strings,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(pairs, ptr::null_mut());
    guard::fallible(error, || {
        guard::present("pairs", pairs)?;
        let text = strings::optional_text(overrides::VARIABLE, text)?.unwrap_or_default();
        let own = strings::optional_text("own", own)?.unwrap_or_default();
        string_list::put(pairs, &overrides::select(text, own)?)
    })
}

/// Gets the settings that a client would have, for a log or a report of a fault: one line of "name = value" for each that
/// has a value, defaults included, and one for each CA file. etcd_config_set reads each line back, unless it hides a secret.
/// Passwords, tokens, PEM text and the values of headers other than host appear as ***. URLs have no credentials, and a line
/// such as "proxy.login = ***" stands for them. The caller frees the text with etcd_string_free.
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
