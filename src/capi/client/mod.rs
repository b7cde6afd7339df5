//! The client: creation, closing, and its endpoints, which a sync replaces with those that the cluster advertises.
//!
//! Main types: `etcd_client` and `etcd_config`.
//!
//! Start reading at `config.rs`, `tls.rs`, `settings.rs` and `environment.rs` for the settings.
//! `discovery.rs` finds endpoints in DNS. `monitoring.rs` reports on the servers and on the client itself, and `hook.rs` on each call.
//! `dialer.rs` lets the application open the connections.

pub mod config;
pub mod dialer;
pub mod discovery;
pub mod environment;
pub mod hook;
pub mod log;
pub mod monitoring;
pub mod settings;
pub mod tls;

use std::ffi::c_char;
use std::ptr;

use self::config::{ETCD_PROTOCOL_AUTO, ETCD_PROTOCOL_V2, ETCD_PROTOCOL_V3, etcd_config, etcd_protocol};
use super::border::call::Owner;
use super::border::context::etcd_context;
use super::border::error::etcd_error;
use super::border::future::etcd_future;
use super::border::strings::etcd_strings;
use super::border::{call, guard, strings as string_list};
use super::status::etcd_status;
use crate::api::raw::{Config, Result, to_ms};
use crate::api::{self, Client, Protocol};
use crate::ffi::handle::Handle;
use crate::ffi::{handle, out, strings};

/// A client for one etcd cluster. May be used from many threads at once. Calls in flight keep it alive.
pub struct etcd_client {
    _opaque: [u8; 0],
}

impl Handle for etcd_client {
    type Value = Client;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x6563_6c69_656e_7431;
}

impl Owner for etcd_client {
    const NAME: &str = "client";

    fn client(client: &Client) -> &Client {
        client
    }

    fn lend<'a>(_: &'a Client, client: &'a Client) -> &'a Client {
        client
    }
}

/// Creates a client from a copy of `config`; NULL selects all defaults. Sends no request and starts no thread. The
/// caller frees the client with etcd_client_free. This call reads the proxy environment variables, so create clients
/// before starting threads that modify the environment.
///
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL, config is not a configuration, or a setter rejected a value that
/// determines the client's destination or identity, such as a URL, a proxy or a certificate. The error gives the
/// reason. One rejected endpoint or authority among several is not reported here, so check the status of those setters.
/// ETCD_ERR_TLS: a CA or client certificate file is unreadable or unusable, or a key does not match its certificate.
/// The error gives the file and the reason. If a client was created from `config` before fork(), the child instead
/// logs a warning, and uses what that client last read until the files are usable.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_new(
    config: *const etcd_config,
    client: *mut *mut etcd_client,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(client, ptr::null_mut());
    let make = || {
        guard::present("client", client)?;
        let config = guard::optional("config", config)?.map_or_else(Config::default, Config::clone);
        put_client(client, config)
    };
    guard::fallible(error, make)
}

unsafe fn put_client(output: *mut *mut etcd_client, config: Config) -> Result<()> {
    out::put(output, handle::give(Client::from_raw(config)?));
    Ok(())
}

/// Frees a client. NULL is ignored. Never blocks: calls in progress on other threads run to completion. May be called
/// from any thread. In a forked child, an inherited client is left untouched and its memory is not released.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_free(client: *mut etcd_client) {
    guard::free(client)
}

/// Shuts a client down. Calls in progress return ETCD_ERR_CLOSED within 20 ms, and new calls fail with the same status.
/// Waits up to `timeout_ms` milliseconds (0 = no limit) until all calls have returned, all connections are closed and
/// the background thread has exited. The client must still be freed. It is safe to close a client twice, or after a
/// caught panic.
///
/// It also ends the client's sessions, locks and registrations, freed or not, and revokes their leases, except those of
/// detached sessions. If etcd cannot be reached, it tries until shortly before the timeout, but no longer than the
/// leases last. They then expire, which is no error. The same goes for its receipts, for at most a second, and for the
/// leases that its writes with a TTL have left without a key. Freeing a client without closing it leaves those to expire.
///
/// Exit handlers and destructors may use the library, but cannot make blocking calls if exit was called inside a
/// callback. The constructors and destructors of a plug-in may use it too. No thread can start there, so use blocking
/// calls and numeric addresses, and give the close a timeout. At the exit of a process, Windows ends the client's
/// thread before the destructors of a DLL run. Their calls then fail at their deadlines, and a close fails at once. On
/// Linux, dlclose leaves the library loaded; docs/packaging.md says how macOS differs.
///
/// ETCD_ERR_DEADLINE_EXCEEDED: work was still in progress when the timeout expired. The client is closed anyway.
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL, or timeout_ms is negative.
/// ETCD_ERR_WOULD_DEADLOCK: called inside a library callback.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_close(
    client: *mut etcd_client,
    timeout_ms: i64,
    error: *mut *mut etcd_error,
) -> etcd_status {
    let close = || {
        let client = guard::required("client", client.cast_const())?.clone();
        client.close_within_ms(timeout_ms)
    };
    guard::fallible(error, close)
}

/// Lists the endpoints, without credentials, in the shuffled order in which they are tried. After a sync, the endpoints
/// that the cluster advertises come first, followed by the remaining configured endpoints as a last resort. The caller
/// frees the list. Sends no request.
///
/// ETCD_ERR_INVALID_ARGUMENT: client or endpoints is NULL.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_endpoints(
    client: *mut etcd_client,
    endpoints: *mut *mut etcd_strings,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(endpoints, ptr::null_mut());
    call::direct(client, ptr::null(), error, |client, _| {
        guard::present("endpoints", endpoints)?;
        string_list::put(endpoints, &client.endpoints().map_err(api::Error::into_raw)?)
    })
}

/// Replaces the endpoints with a copy of the list, shuffles them and pins the first. On failure the old endpoints are
/// kept. A call in flight uses the new endpoints from its next round of tries, and the result of a sync in flight is
/// discarded. Later syncs keep the new endpoints as the last resort.
///
/// If the endpoints belong to another cluster, watchers, mirrors and registrations go on as after a restore, and sessions
/// are lost unless that cluster has their lease. etcd_config_set_cluster_id forbids such a change.
///
/// ETCD_ERR_NO_ENDPOINTS: the list is empty.
/// ETCD_ERR_INVALID_ARGUMENT: client or endpoints is NULL, or a URL is invalid.
/// ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_set_endpoints(
    client: *mut etcd_client,
    endpoints: *const etcd_strings,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::direct(client, ptr::null(), error, |client, _| {
        client.set_endpoints(string_list::owned("endpoints", endpoints)?).map_err(api::Error::into_raw)
    })
}

/// Replaces the user name and password of a running client, with the rules of etcd_config_set_credentials. They take
/// precedence over those in the URL of an endpoint. Sessions, locks and watchers go on. Watchers move to a stream of the
/// new user, and leases are renewed as the former one until etcd refuses that. The call does not wait for a login, so a
/// wrong password shows in the next call. May be called from any thread and inside callbacks.
///
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL, a string is not UTF-8, the user name contains a colon, or there is a
/// password without a name. Nothing was changed.
/// ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_set_credentials(
    client: *mut etcd_client,
    username: *const c_char,
    password: *const c_char,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::direct(client, ptr::null(), error, |client, _| {
        let username = strings::optional_text("username", username)?.unwrap_or_default();
        let password = strings::optional_text("password", password)?.unwrap_or_default();
        client.set_credentials(username, password).map_err(api::Error::into_raw)
    })
}

/// Replaces the token of a running client, or its user name and password, with the rules of etcd_config_set_token. Call it
/// before the old token expires. Sessions, locks and watchers go on, as after etcd_client_set_credentials. NULL or empty
/// means no credentials. The token is copied. May be called from any thread and inside callbacks.
///
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL, the token has a character other than visible ASCII, or the client sends an
/// authorization header. Nothing was changed.
/// ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_set_token(
    client: *mut etcd_client,
    token: *const c_char,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::direct(client, ptr::null(), error, |client, _| {
        client.set_token(strings::optional_text("token", token)?.unwrap_or_default()).map_err(api::Error::into_raw)
    })
}

/// Sets or replaces one of the "headers" of a running client, such as the authorization that a proxy wants. Call it before
/// the old value expires. Every request from then on has it, and watches and sessions go on. A NULL or empty value removes
/// the header. Both texts are copied. May be called from any thread and inside callbacks.
///
/// The value stays out of errors and logs, and does not follow a redirect to another server. A header that the
/// protocols depend on, such as content-type, is refused. All headers together may have 8 KiB.
///
/// ETCD_ERR_INVALID_ARGUMENT: client or name is NULL; the setting "headers" would refuse the name or the value; or it is
/// authorization, and the client has a user name or a token. Nothing was changed.
/// ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_set_header(
    client: *mut etcd_client,
    name: *const c_char,
    value: *const c_char,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::direct(client, ptr::null(), error, |client, _| {
        let value = strings::optional_text("value", value)?.unwrap_or_default();
        client.set_header(strings::text("name", name)?, value).map_err(api::Error::into_raw)
    })
}

/// Returns the timeout of calls with a NULL context, in milliseconds, as after etcd_config_read_env. Returns 0 if there is
/// none, and if client is NULL. May be called from any thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_request_timeout_ms(client: *const etcd_client) -> i64 {
    handle::borrow(client).and_then(Client::request_timeout).map_or(0, to_ms)
}

/// Returns the API that the client uses: ETCD_PROTOCOL_V2 or ETCD_PROTOCOL_V3. Returns ETCD_PROTOCOL_AUTO until a call
/// has detected the protocol (see etcd_config_set_protocol), and if client is NULL. Once known, the protocol never
/// changes. Sends no request. May be called from any thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_protocol(client: *const etcd_client) -> etcd_protocol {
    let Some(client) = handle::borrow(client) else { return ETCD_PROTOCOL_AUTO };
    match client.protocol() {
        Protocol::Auto => ETCD_PROTOCOL_AUTO,
        Protocol::V2 => ETCD_PROTOCOL_V2,
        Protocol::V3 => ETCD_PROTOCOL_V3,
    }
}

/// Replaces the endpoints with the client URLs that the members advertise. Configured endpoints (or those of the last
/// etcd_client_set_endpoints) that are not advertised are kept after them as a last resort, in case the advertised URLs
/// are unreachable. URLs that this client cannot or must not use are skipped with a logged warning; a client with only
/// https endpoints never adopts a plain-text one. A concurrent etcd_client_set_endpoints takes precedence. On failure
/// the endpoints are unchanged. This call blocks.
///
/// An advertised address such as http://localhost:2379 may reach a different etcd from this host. Each connection to an
/// address known only from the members therefore first checks the cluster id. If it differs, no call is sent there: the
/// endpoint fails with ETCD_ERR_INVALID_RESPONSE and the next one is tried.
///
/// With ETCD_SELECT_RANDOM and ETCD_SELECT_NEAREST, nothing changes if the advertised endpoints are the same as before.
/// Otherwise they are shuffled, and the first at which a cluster member responds is pinned. With ETCD_SELECT_LEADER,
/// calls try the leader first, until it fails or until the next sync.
///
/// ETCD_ERR_NO_ENDPOINTS: no usable client URL is advertised.
/// ETCD_ERR_NO_LEADER_ENDPOINT: with ETCD_SELECT_LEADER, no leader was found; the error's list gives the reason.
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL.
/// ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED, ETCD_ERR_CLUSTER, ETCD_ERR_API_NOT_SERVED, ETCD_ERR_MEMBERS,
/// ETCD_ERR_API, ETCD_ERR_EMPTY_BODY, ETCD_ERR_INVALID_RESPONSE, ETCD_ERR_TOO_LARGE, ETCD_ERR_CLOSED, ETCD_ERR_FORKED,
/// ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC, ETCD_ERR_NO_MEMORY, ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_sync(
    client: *mut etcd_client,
    context: *const etcd_context,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::blocking(client, context, error, |client| Ok(client.sync()), call::no_value)
}

/// Starts etcd_client_sync asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_sync_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.sync()))
}

/// Syncs immediately and then every `interval_ms` milliseconds on the calling thread, like the Go client's AutoSync. It
/// returns only with an error: that of the first failed sync, ETCD_ERR_CANCELED or ETCD_ERR_DEADLINE_EXCEEDED when the
/// context ends, or ETCD_ERR_CLOSED. Each sync is limited by the client's request timeout; a NULL context sets no
/// overall limit. Between syncs, other calls can use its connections. To keep syncing after failures, use
/// etcd_client_start_auto_sync.
///
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL, or interval_ms is not positive. All others as for etcd_client_sync:
/// ETCD_ERR_NO_ENDPOINTS, ETCD_ERR_NO_LEADER_ENDPOINT, ETCD_ERR_CLUSTER, ETCD_ERR_API_NOT_SERVED, ETCD_ERR_MEMBERS,
/// ETCD_ERR_API, ETCD_ERR_EMPTY_BODY, ETCD_ERR_INVALID_RESPONSE, ETCD_ERR_TOO_LARGE, ETCD_ERR_FORKED,
/// ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC, ETCD_ERR_NO_MEMORY, ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_auto_sync(
    client: *mut etcd_client,
    context: *const etcd_context,
    interval_ms: i64,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::direct(client, context, error, |client, context| client.auto_sync(context, interval_ms))
}

/// Syncs immediately and then every `interval_ms` milliseconds on the background thread, until
/// etcd_client_stop_auto_sync, etcd_client_close or etcd_client_free. Starts that thread if necessary, and does not
/// block. A failed sync is logged as a warning and retried sooner than the interval, with increasing delays. Calling
/// this again replaces the interval and syncs immediately. Ten seconds to a minute is a good interval.
///
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL, or interval_ms is not positive.
/// ETCD_ERR_INTERNAL: no thread could be started.
/// ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_PANIC, ETCD_ERR_NO_MEMORY.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_start_auto_sync(
    client: *mut etcd_client,
    interval_ms: i64,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::direct(client, ptr::null(), error, |client, _| client.start_auto_sync_ms(interval_ms))
}

/// Stops the background auto-sync, if one is running. A sync in progress is abandoned, and none starts after this call
/// returns. The endpoints are unchanged. Does not block.
///
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_stop_auto_sync(client: *mut etcd_client) -> etcd_status {
    call::direct(client, ptr::null(), ptr::null_mut(), |client, _| {
        client.stop_auto_sync().map_err(api::Error::into_raw)
    })
}
