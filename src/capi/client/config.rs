//! The client configuration.

use std::ffi::{c_char, c_int};

use crate::api::Protocol;
use crate::api::raw::{
    ClusterId, Config, Error, Namespace, ReceiptPrefix, Result, SelectionMode, Setting, timeout_from_ms,
};
use crate::capi::border::guard;
use crate::capi::border::guard::change;
use crate::capi::status::etcd_status;
use crate::ffi::handle::Handle;
use crate::ffi::{handle, strings};

/// A client configuration. Use it from one thread at a time. etcd_client_new copies it, so the caller always frees it.
pub struct etcd_config {
    _opaque: [u8; 0],
}

impl Handle for etcd_config {
    type Value = Config;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x6563_6f6e_6669_6731;
}

/// How a client chooses its pinned endpoint, the one that calls try first: ETCD_SELECT_RANDOM, ETCD_SELECT_LEADER,
/// ETCD_SELECT_NEAREST or ETCD_SELECT_BALANCED.
pub type etcd_selection_mode = i32;

/// The endpoints are shuffled, and the first one is pinned.
pub const ETCD_SELECT_RANDOM: etcd_selection_mode = 0;
/// Like ETCD_SELECT_RANDOM, but a sync pins the leader.
pub const ETCD_SELECT_LEADER: etcd_selection_mode = 1;
/// Like ETCD_SELECT_RANDOM, but the client measures the endpoints beside its calls, and pins one that is clearly faster.
pub const ETCD_SELECT_NEAREST: etcd_selection_mode = 2;
/// Like ETCD_SELECT_RANDOM, but the client returns to its first choice once that has recovered.
pub const ETCD_SELECT_BALANCED: etcd_selection_mode = 3;

/// The etcd API that a client uses: ETCD_PROTOCOL_AUTO, ETCD_PROTOCOL_V2 or ETCD_PROTOCOL_V3.
pub type etcd_protocol = i32;

/// Uses v2 if the server offers it, otherwise v3. The first call detects which.
pub const ETCD_PROTOCOL_AUTO: etcd_protocol = 0;
/// etcd's v2 API.
pub const ETCD_PROTOCOL_V2: etcd_protocol = 2;
/// etcd's v3 API. It works fully from etcd 3.4 on, and in part from 3.1.
pub const ETCD_PROTOCOL_V3: etcd_protocol = 3;

/// Like `change`, for a setting that determines the client's destination or identity. A rejected value is recorded so
/// that `etcd_client_new` fails.
pub(crate) unsafe fn change_critical(
    config: *mut etcd_config,
    setting: Setting,
    body: impl FnOnce(&mut Config) -> Result<()>,
) -> etcd_status {
    let apply = |config: &mut Config| {
        config.note_tls_intent(setting);
        config.apply(setting, body)
    };
    change(config, apply)
}

/// Creates a configuration with default values. The caller frees it with etcd_config_free. Returns NULL only when out
/// of memory.
#[unsafe(no_mangle)]
pub extern "C" fn etcd_config_new() -> *mut etcd_config {
    guard::infallible(std::ptr::null_mut(), || handle::give(Config::default()))
}

/// Frees a configuration. NULL is ignored. Clients created from it remain valid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_free(config: *mut etcd_config) {
    guard::free(config)
}

/// Adds an endpoint, or a comma-separated list of endpoints. Without any, a client uses http://127.0.0.1:2379.
///
/// The forms are http://host:port, https://host:port, unix:///path/to/socket, and unixs for TLS over a socket. A bare
/// host:port uses https if another endpoint does, or if any TLS setter is called, with any value, before or after this
/// call. Otherwise it uses http. An https endpoint never falls back to plain text. A bracketed IPv6 address may name
/// its interface, as in http://[fe80::1%25eth0]:2379. The relative path of a socket refers to the working directory at
/// the time of this call, unless the absolute path would be too long for a socket, at about 100 bytes.
///
/// Only v2 can use a path or a query. A call over v3 to such an endpoint fails unsent, with ETCD_ERR_INVALID_ARGUMENT.
///
/// The path is kept as a prefix. The library appends the API path, such as /v2/keys, and etcd_client_new
/// rejects an endpoint that already contains it. A query is merged into every request, as in the Go client. Keep
/// secrets out of the query, because it appears in messages and logs. user:password@ never appears there and is sent
/// only to that endpoint; etcd_config_set_credentials takes precedence over it. Write a comma in a password as %2C.
///
/// Use a port from etcd's --listen-client-urls. One from --listen-client-http-urls does not serve v3, and the peer port
/// only seems to work up to etcd 3.5. A name is resolved for each new connection. If the name server fails, the client
/// uses the addresses that it knew last. If a name has several addresses, the client stays with one until it fails.
///
/// ETCD_ERR_INVALID_ARGUMENT: config or url is NULL, or a URL is invalid: it has a scheme other than http, https, unix
/// or unixs, no host, neither scheme nor port, or a bad port; or url has spaces around it. None of the URLs is added. If
/// no other endpoint was added, etcd_client_new fails with the same status and reports the reason.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_add_endpoint(config: *mut etcd_config, url: *const c_char) -> etcd_status {
    change_critical(config, Setting::Endpoint, |config| config.add_endpoints(strings::text("url", url)?))
}

/// Sets the user name and password. Over v2 they are sent with every request as Basic authentication. Over v3 the
/// client logs in, sends the token with every request and renews it when it expires. A login takes etcd 50 ms or
/// more, which count towards the deadline of the call that needs it. After a call has given up, the login continues
/// across later calls. If both are NULL or empty, there are no credentials.
///
/// Credentials are sent to the client's endpoints (configured or found by a sync), and never to other redirect targets.
/// A server that a maintenance call names or finds can get them too: see etcd_maintenance_status and
/// etcd_maintenance_move_leader. Errors and logs do not contain them, unless a server echoes a password of fewer than 8
/// bytes.
///
/// While etcd has no authentication, the client goes on without a login. If it has a certificate too, a call over v3 asks
/// again after one second, which needs a quorum, because etcd would otherwise take it for the certificate's user.
/// Once authentication is turned on, that can still happen for a second to calls, and for about five to new watchers.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL, a string is not UTF-8, the user name contains a colon (RFC 7617), or there
/// is a password without a name. etcd_client_new then fails and reports the reason, unless a later call replaces the
/// setting.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_credentials(
    config: *mut etcd_config,
    username: *const c_char,
    password: *const c_char,
) -> etcd_status {
    let body = |config: &mut Config| {
        let username = strings::optional_text("username", username)?.unwrap_or_default();
        config.set_credentials(username, strings::optional_text("password", password)?.unwrap_or_default())
    };
    change_critical(config, Setting::Credentials, body)
}

/// Sets a token that the client uses over v3 in place of a login, such as a JSON web token for an etcd that has only
/// the public key. It wins over a user name and password, but etcd_config_set_credentials removes it. NULL means no
/// credentials, and an empty token changes nothing. It goes only where credentials go, and is never logged. It is not sent
/// over v2, which refuses such a client while its authentication is enabled.
///
/// The client cannot renew it. etcd refuses it when it has expired (ETCD_API_INVALID_AUTH_TOKEN), and after any change
/// of users or roles (ETCD_API_AUTH_OLD_REVISION); the keys API reports ETCD_API_UNAUTHORIZED. Calls then fail,
/// as do watchers and mirrors that are new, reconnect, or are still at the revision where they resumed, and sessions can
/// be lost, until etcd_client_set_token gives the client a new one.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL, or the token has a character other than visible ASCII.
/// etcd_client_new then fails and reports the reason, unless a later call replaces the setting.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_token(config: *mut etcd_config, token: *const c_char) -> etcd_status {
    let body = |config: &mut Config| {
        match strings::optional_text("token", token)? {
            Some(token) => config.set_token(token)?,
            None => config.given.forget_credentials(),
        }
        Ok(())
    };
    change_critical(config, Setting::Credentials, body)
}

/// Sets the timeout for calls with a NULL context, in milliseconds. 0 means no timeout. Default: 5000.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL, or ms is negative.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_request_timeout_ms(config: *mut etcd_config, ms: i64) -> etcd_status {
    change(config, |config| {
        config.set_request_timeout(timeout_from_ms("ms", ms)?);
        Ok(())
    })
}

/// Sets how long one attempt at one endpoint may take until the response headers arrive, in milliseconds. It covers
/// connecting, sending and waiting, but not the response body, and restarts at each redirect. A slower attempt is
/// abandoned. This is the Go client's HeaderTimeoutPerRequest. When all endpoints have failed, a read or a plain set gets
/// one more attempt at each that has timed out, if the deadline leaves time for it, because
/// etcd loses requests when its leader dies.
///
/// 0, the default, means no timeout. In that case, when an attempt exceeds its fair share of the remaining deadline,
/// the next endpoint is tried in parallel and the first response wins. A write that has been sent waits instead, and
/// fails with ETCD_ERR_TIMEOUT at the end of the share if its endpoint does not answer a probe either. A write's share
/// is the deadline divided by the number of endpoints, at most 5 s. Time during which this process was stopped or not
/// scheduled does not count against an endpoint.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL, or ms is negative.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_header_timeout_ms(config: *mut etcd_config, ms: i64) -> etcd_status {
    change(config, |config| timeout_from_ms("ms", ms).map(|timeout| config.header_timeout = timeout))
}

/// Sets the timeout for establishing a connection, in milliseconds, including name resolution, proxy, TLS and the
/// server's first bytes of HTTP/2. Time during which this process was stopped does not count. 0 means no timeout.
/// Default: 30000, as in Go's DefaultTransport.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL, or ms is negative.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_connect_timeout_ms(config: *mut etcd_config, ms: i64) -> etcd_status {
    change(config, |config| {
        config.set_connect_timeout(timeout_from_ms("ms", ms)?);
        Ok(())
    })
}

/// Sets the age, in milliseconds, below which a connected mirror stays: see etcd_mirror_age_ms. A higher one costs etcd
/// fewer requests, and changes arrive as fast as before. But a mirror may take that long to leave a member that has
/// stopped, and the revisions of the client's quiet watchers may lag as much. Default: 5000.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL, or ms is not from 5000 to 3600000.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_max_mirror_age_ms(config: *mut etcd_config, ms: i64) -> etcd_status {
    change(config, |config| config.set_max_mirror_age(ms))
}

/// Sets how the pinned endpoint is chosen. ETCD_SELECT_LEADER takes effect at a sync, as in the Go client. Default:
/// ETCD_SELECT_RANDOM.
///
/// With ETCD_SELECT_NEAREST, each endpoint gets a small request beside the first 20 calls, and later beside one call a
/// second. No call waits for those. An endpoint is pinned when it was faster by 15 % and 2 ms several times in a row.
///
/// With ETCD_SELECT_BALANCED, a client that has left its first choice checks that endpoint every few seconds, on the
/// background thread, which its first call starts. When the member has been well for 40 to 80 seconds, calls, watches and
/// sessions move there. That time grows if the member fails again soon after each return. An endpoint that a sync adds
/// becomes the first choice of its share of the clients. etcd_client_set_endpoints keeps the pinned endpoint if it can.
///
/// A balanced client needs an endpoint for each member, so it cannot balance behind one DNS name or proxy. It stays
/// away from a member where it cannot log in, or whose connections keep closing. Its watches do not move behind
/// grpc-proxy, while events are unread, or over v2 without an idle timeout.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL, or the mode is unknown.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_selection_mode(
    config: *mut etcd_config,
    mode: etcd_selection_mode,
) -> etcd_status {
    let body = |config: &mut Config| {
        config.selection_mode = match mode {
            ETCD_SELECT_RANDOM => SelectionMode::Random,
            ETCD_SELECT_LEADER => SelectionMode::Leader,
            ETCD_SELECT_NEAREST => SelectionMode::Nearest,
            ETCD_SELECT_BALANCED => SelectionMode::Balanced,
            unknown => return Err(Error::invalid_argument("mode", format_args!("{unknown} is not a selection mode"))),
        };
        Ok(())
    };
    change(config, body)
}

/// Sets the maximum number of redirects to follow per endpoint. 0 follows none. At most 99 are ever followed, as in the
/// Go client. Default: 10.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL, or max is negative.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_max_redirects(config: *mut etcd_config, max: i32) -> etcd_status {
    let body = |config: &mut Config| {
        let negative = |_| Error::invalid_argument("max", format_args!("{max} is negative"));
        config.max_redirects = u32::try_from(max).map_err(negative)?;
        Ok(())
    };
    change(config, body)
}

/// Sets the maximum size of a response body or of one watch event, in bytes. Default: 256 MiB (268435456).
///
/// A larger response fails the call with ETCD_ERR_TOO_LARGE: immediately if the server announces its length, otherwise
/// when the limit is reached. The limit also applies to the memory that the listed entries of a response occupy.
/// Response headers have separate limits: 64 KiB and 100 headers. A response within the limit that does not fit in
/// memory fails the call with ETCD_ERR_NO_MEMORY.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL, or bytes is 0, negative or too large for a size_t.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_max_response_bytes(config: *mut etcd_config, bytes: i64) -> etcd_status {
    change(config, |config| config.set_max_body(bytes))
}

/// Sets the URL path that precedes every key, like the Go client's NewKeysAPIWithPrefix. "" means no prefix. Default:
/// "/v2/keys".
///
/// ETCD_ERR_INVALID_ARGUMENT: config or prefix is NULL, or prefix is not UTF-8, is too long, or escapes the root with
/// "..". etcd_client_new then fails and reports the reason, unless a later call replaces the setting.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_keys_prefix(config: *mut etcd_config, prefix: *const c_char) -> etcd_status {
    change_critical(config, Setting::KeysPrefix, |config| config.set_keys_prefix(strings::text("prefix", prefix)?))
}

/// Sets the prefix under which this client stores its keys in etcd v3, such as "/team/app". The key /a is then
/// /team/app/a for other v3 programs and for `etcdctl get --prefix /team/app/`. This client sees it as /a, and sees
/// nothing outside the root. With the default, "", the key /a is stored as /a. Clients that share keys need the same
/// root. The setting has no effect over v2.
///
/// `etcdctl role grant-permission ROLE readwrite /team/app/ --prefix=true` grants the permissions for the root
/// "/team/app". A user who is limited to a directory needs no root: see etcd_auth_role_grant_kv.
///
/// ETCD_ERR_INVALID_ARGUMENT: config or root is NULL, or root is not UTF-8, is too long, or escapes the top level with
/// "..". etcd_client_new then fails and reports the reason, unless a later call replaces the setting.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_v3_root(config: *mut etcd_config, root: *const c_char) -> etcd_status {
    change_critical(config, Setting::V3Root, |config| config.set_v3_root(strings::text("root", root)?))
}

/// Confines the key-value calls (etcd_kv_get and the others) to the keys that begin with `prefix`. The client puts it
/// before every key, range and comparison, and removes it from the keys that it returns. It may contain any byte, and
/// no separator is added. The default is empty. It does not apply to the keys calls, which have
/// etcd_config_set_v3_root.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL, or prefix is NULL with a nonzero length or longer than 64 KiB.
/// etcd_client_new then fails and reports the reason, unless a later call replaces the setting.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_namespace(
    config: *mut etcd_config,
    prefix: *const c_char,
    prefix_len: usize,
) -> etcd_status {
    change_critical(config, Setting::Namespace, |config| {
        config.namespace = Namespace::new(strings::bytes("prefix", prefix, prefix_len)?)?;
        Ok(())
    })
}

/// Gives the writes of etcd_kv_put, etcd_kv_delete, etcd_kv_commit, etcd_kv_update and etcd_kv_transact receipts, so that
/// each is applied once or not at all, and the call knows which. NULL with length 0, the default, means no receipts.
///
/// A receipt is a small key below `prefix` followed by "etcd-receipt/", inside the namespace. The client has about one for
/// each write in flight, on leases of 60 seconds, and its user needs the right to read and write there. A write also
/// advances its receipt, so it is safe to send again, and the client does that until the deadline. A lost response is
/// rebuilt from etcd's history; if that fails, the error has the outcome ETCD_APPLIED. ETCD_MAYBE_APPLIED remains for a
/// call that is cancelled or reaches no quorum in time, for a receipt that is gone and compacted, after a restore,
/// and for a delete in a full store, which has no receipt. With the setting batch_transactions, it is also the outcome
/// of a call in a batch whose lost response cannot be rebuilt, because only the history tells which comparisons held.
///
/// Every such write then makes a revision, even if it changes nothing else. A delete of a range leaves out the receipts,
/// and a write of only receipts is refused. A receipt counts as one of a transaction's operations, or two beside
/// comparisons, and a delete across the receipts as two. Transactions nest at most 16 levels deep.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL, or prefix is empty, NULL with a nonzero length, or longer than 64 KiB.
/// etcd_client_new then fails and reports the reason, unless a later call replaces the setting.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_receipts(
    config: *mut etcd_config,
    prefix: *const c_char,
    prefix_len: usize,
) -> etcd_status {
    change_critical(config, Setting::Receipts, |config| {
        let bytes = strings::bytes("prefix", prefix, prefix_len)?;
        config.receipts = (!prefix.is_null()).then(|| ReceiptPrefix::new(bytes)).transpose()?;
        Ok(())
    })
}

/// If `on` is non-zero, a call that no endpoint has taken tries again until its context ends, as when the program starts
/// before etcd. Its error is then that of the context, and lists the last failure of each endpoint. This is safe for
/// writes too, because nothing was sent. The waits of a watcher also go on through an outage. Without a deadline, a
/// call waits until it is cancelled. Each try uses the endpoints that the client has by then.
///
/// A call still fails at once if it names one member, or if every endpoint has a wrong certificate, is not etcd or
/// belongs to another cluster. If an endpoint says https by mistake, the call may wait until its deadline.
/// Default: 0, with which it fails with ETCD_ERR_CLUSTER when each endpoint has failed once.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_wait_for_ready(config: *mut etcd_config, on: c_int) -> etcd_status {
    guard::set(config, |config| config.waits_for_ready = on != 0)
}

/// If `on` is non-zero, a watcher of the keys API over v3 reports a new key with the action "set", as v2 does after a plain
/// set. A key with an in-order name stays "create". An event of v3 does not say which call has made the key, so the result
/// of etcd_keys_create is then a "set" too. It has no effect over v2. Default: 0, with which every new key is a "create".
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_new_keys_as_set(config: *mut etcd_config, on: c_int) -> etcd_status {
    guard::set(config, |config| config.keys.new_keys_as_set = on != 0)
}

/// Names the cluster that the client is for, by the id that etcd_kv_response_cluster_id returns and that `etcdctl
/// endpoint status -w json` shows in decimal. As text, the setting cluster_id takes it in hexadecimal. A server with
/// another id, such as a member that has lost its data, then gets no write and no response of it is used, even if it is
/// the only endpoint. A call that finds no other server fails with ETCD_ERR_CLUSTER, and its list names both ids. The
/// check costs each new connection a round trip.
///
/// A server that reports no id, such as etcd's grpc-proxy, is accepted, and a call that names its server is not checked.
/// A restore can change the id. Default: 0, with which a new client asks all its servers, and takes the cluster of most.
/// If their answers leave a doubt, calls fail unsent with ETCD_ERR_CLUSTER.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_cluster_id(config: *mut etcd_config, id: u64) -> etcd_status {
    guard::set(config, |config| config.cluster_id = ClusterId::new(id))
}

/// If `on` is non-zero, the metrics of calls in etcd_client_metrics have the label "operation", with the names of
/// etcd_call_operation. The library's own calls count as "background". Default: 0.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_operation_label(config: *mut etcd_config, on: c_int) -> etcd_status {
    guard::set(config, |config| config.has_operation_label = on != 0)
}

/// Sets the HTTP proxy for all endpoints, as http://host:port. NULL means no proxy. user:password@ is sent only to the
/// proxy. https endpoints use a CONNECT tunnel, so the proxy cannot read the traffic. Loopback addresses, localhost and
/// Unix sockets are never proxied.
///
/// By default, etcd_client_new reads the environment once, as Go does: HTTP_PROXY for http, HTTPS_PROXY for https,
/// ALL_PROXY, NO_PROXY, and their lower-case forms. An entry of NO_PROXY is a name (which includes its subdomains), a
/// .name (subdomains only), an address, a network such as 10.0.0.0/8, or *. Names and addresses may have a :port.
///
/// A proxy from the environment never reads a secret. If an http URL would be reached through one, a request with a
/// password, a token or a value of the setting headers other than host is not sent. That endpoint then fails with
/// ETCD_ERR_UNSUPPORTED. To send such requests through a proxy, name it here.
///
/// Unlike this library, etcdctl uses HTTPS_PROXY for http endpoints too. For v3, the proxy must allow CONNECT to etcd's
/// port.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL, or url is not an http URL. etcd_client_new then fails and reports the
/// reason, unless a later call replaces the setting. This prevents bypassing a proxy by mistake.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_proxy(config: *mut etcd_config, url: *const c_char) -> etcd_status {
    change_critical(config, Setting::Proxy, |config| config.set_proxy(strings::optional_text("url", url)?))
}

/// Selects the etcd API. With the default, ETCD_PROTOCOL_AUTO, the first call detects it and etcd_client_protocol
/// returns the result.
///
/// AUTO selects v2 if the cluster serves it, because an etcd 3.4 or 3.5 that runs with --enable-v2=true does so for its
/// v2 data. Otherwise it selects v3. v2 and v3 are separate stores that share no keys, so a client never switches
/// between them. If an upgrade removes v2, calls fail with ETCD_ERR_API_NOT_SERVED until the program creates a new
/// client. If no endpoint serves v2 but another member holds a v2 store with keys or a login, calls for keys and users
/// fail with that status too. Programs that share keys should use the same protocol: set it explicitly if any of them
/// runs during an upgrade. Also set it if a proxy hides /v2/members, which is how the client recognises v2.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL, or the protocol is unknown. etcd_client_new then fails and reports the
/// reason, unless a later call replaces the setting.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_protocol(config: *mut etcd_config, protocol: etcd_protocol) -> etcd_status {
    let body = |config: &mut Config| {
        config.protocol = match protocol {
            ETCD_PROTOCOL_AUTO => Protocol::Auto,
            ETCD_PROTOCOL_V2 => Protocol::V2,
            ETCD_PROTOCOL_V3 => Protocol::V3,
            unknown => return Err(Error::invalid_argument("protocol", format_args!("{unknown} is not a protocol"))),
        };
        Ok(())
    };
    change_critical(config, Setting::Protocol, body)
}

/// If `on` is non-zero, the default, gets of the keys API are quorum reads, which see every acknowledged write. Over v2,
/// such a read costs the cluster about as much as a write. If `on` is zero, a member answers from its own copy, which can
/// be old, also while the cluster has no quorum. etcd_get_options_set_quorum overrides this setting for one get.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_quorum_reads(config: *mut etcd_config, on: c_int) -> etcd_status {
    guard::set(config, |config| config.keys.quorum_reads = on != 0)
}

/// If `on` is non-zero, a get without a quorum is served only by a member that has proved within the last 3 seconds that it
/// belongs to the cluster's majority. The response therefore includes every write acknowledged more than 3 seconds ago.
/// One get every 3 seconds waits for this check, which is a quorum read; the others cost nothing extra. A member that
/// is cut off is skipped. If all members are cut off, the get fails with ETCD_ERR_CLUSTER, and the error's list
/// contains ETCD_ERR_NO_LEADER.
///
/// Default: 0, as in the Go client. A partitioned member then serves its local data.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_refuse_isolated(config: *mut etcd_config, on: c_int) -> etcd_status {
    guard::set(config, |config| config.refuse_isolated = on != 0)
}

/// Sets whether a plain set (no condition, dir or refresh) may be applied twice. With the default, 0, every write is
/// applied at most once: see etcd_keys_set.
///
/// If `on` is non-zero, a plain set that gets no answer is sent to another endpoint, and once more to the same one, as in
/// the Go client. The first copy may still be applied later and overwrite newer values. etcd_response_was_resent reports
/// when this is possible. etcd_set_options_set_resend overrides this setting for one set.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_resend_sets(config: *mut etcd_config, on: c_int) -> etcd_status {
    guard::set(config, |config| config.keys.resend_sets = on != 0)
}
