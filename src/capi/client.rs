//! The client: creation, closing, endpoints, and the wrappers for blocking calls.

use std::ffi::{CString, c_char};
use std::ptr;
use std::sync::Arc;

use super::config::{ETCD_PROTOCOL_AUTO, ETCD_PROTOCOL_V2, ETCD_PROTOCOL_V3, etcd_config, etcd_protocol};
use super::context::etcd_context;
use super::error::etcd_error;
use super::status::etcd_status;
use super::strings::etcd_strings;
use super::{guard, strings as string_list};
use crate::client::Client;
use crate::client::dispatcher::Dispatcher;
use crate::cluster::config::{Config, timeout_from_ms};
use crate::cluster::protocol::Protocol;
use crate::common::call_once::CallOnce;
use crate::common::error::{Error, Outcome, Result};
use crate::common::status::Status;
use crate::ffi::handle::Handle;
use crate::ffi::{handle, out, panics, process, strings};
use crate::rt::context::Context;
use crate::types::version::ServerVersion;

/// A client for one etcd cluster. May be used from many threads at once. Calls in flight keep it alive.
pub struct etcd_client {
    _opaque: [u8; 0],
}

/// The versions of a server and its cluster. Immutable: any number of threads may read it.
pub struct etcd_server_version {
    _opaque: [u8; 0],
}

/// A client, guarded against use after a fork or a panic.
pub struct ClientHandle {
    client: Arc<Client>,
    /// The process that created the client. A forked child must not use the parent's locks and sockets.
    pub(super) process: u32,
}

pub struct VersionText {
    server: CString,
    cluster: CString,
}

impl VersionText {
    pub(super) fn new(version: &ServerVersion) -> Result<VersionText> {
        Ok(VersionText {
            server: strings::large_c_string(&version.server, "a version")?,
            cluster: strings::large_c_string(&version.cluster, "a version")?,
        })
    }
}

impl Handle for etcd_client {
    type Value = Arc<ClientHandle>;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x6563_6c69_656e_7431;
}

impl Handle for etcd_server_version {
    type Value = VersionText;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x6576_6572_7369_6f6e;
}

impl ClientHandle {
    pub(super) fn is_inherited(&self) -> bool {
        self.process != process::id()
    }

    /// Runs a call, unless the client was inherited through fork or poisoned by a panic.
    pub(super) fn call(&self, body: impl FnOnce(&Arc<Client>) -> Result<()>) -> Result<()> {
        self.call_even_if_poisoned(|client| {
            client.poison().check()?;
            body(client)
        })
    }

    /// Like `call`, for closing and stopping, which must also work after a panic.
    pub(super) fn call_even_if_poisoned(&self, body: impl FnOnce(&Arc<Client>) -> Result<()>) -> Result<()> {
        if self.is_inherited() {
            return Err(Error::new(Status::Forked, "the client was made before fork(); make a new one in the child"));
        }
        self.poison_on_panic(|| body(&self.client))
    }

    /// Runs library code outside a C call. A panic poisons the client.
    pub(super) fn catch_panic<T>(&self, body: impl FnOnce() -> T) -> Result<T> {
        panics::catch(body).inspect_err(|panic| self.client.poison().set(panic))
    }

    /// Runs `body`, and poisons the client if it panics or returns a panic error.
    pub(super) fn poison_on_panic(&self, body: impl FnOnce() -> Result<()>) -> Result<()> {
        let result = panics::catch(body).and_then(|result| result);
        if let Err(error) = &result
            && error.status() == Status::Panic
        {
            self.client.poison().set(error);
        }
        result.map_err(|error| self.redact(error))
    }

    /// Removes secrets from an error before the application sees it.
    pub(super) fn redact(&self, error: Error) -> Error {
        self.client.redact(error)
    }
}

/// Validates the client and context arguments, then runs a call that can fail.
pub(super) unsafe fn call(
    client: *mut etcd_client,
    context: *const etcd_context,
    error: *mut *mut etcd_error,
    body: impl FnOnce(&Client, Option<&Context>) -> Result<()>,
) -> etcd_status {
    let mut body = CallOnce::new(body);
    call_dyn(client, context, error, &mut |client, context| body.take()?(client, context))
}

/// Not generic, so that all exported functions share one copy.
#[inline(never)]
unsafe fn call_dyn(
    client: *mut etcd_client,
    context: *const etcd_context,
    error: *mut *mut etcd_error,
    body: Body<'_>,
) -> etcd_status {
    let call = || {
        let client = Arc::clone(guard::required("client", client.cast_const())?);
        let context = guard::optional("context", context)?.cloned();
        client.call(|client| body(client, context.as_ref()))
    };
    guard::fallible(error, call)
}

/// Marks a write as `MaybeApplied` if it panicked, on this thread or on the background thread.
pub(super) fn mark_write_after_panic(is_write: impl FnOnce() -> bool, result: Result<Result<()>>) -> Result<()> {
    result.and_then(|result| result).map_err(|error| match error.status() == Status::Panic && is_write() {
        true => error.with_outcome(Outcome::MaybeApplied),
        false => error,
    })
}

/// Like `call`, for a write, whose outcome is unknown after a panic.
pub(super) unsafe fn write(
    client: *mut etcd_client,
    context: *const etcd_context,
    error: *mut *mut etcd_error,
    body: impl FnOnce(&Client, Option<&Context>) -> Result<()>,
) -> etcd_status {
    let mut body = CallOnce::new(body);
    write_dyn(client, context, error, &mut |client, context| body.take()?(client, context))
}

/// Not generic, so that all exported functions share one copy.
#[inline(never)]
unsafe fn write_dyn(
    client: *mut etcd_client,
    context: *const etcd_context,
    error: *mut *mut etcd_error,
    body: Body<'_>,
) -> etcd_status {
    let run = |client: &Client, context: Option<&Context>| {
        mark_write_after_panic(|| true, panics::catch(|| body(client, context)))
    };
    call(client, context, error, run)
}

/// The type-erased body of an exported function.
type Body<'a> = &'a mut dyn FnMut(&Client, Option<&Context>) -> Result<()>;

/// Creates a client from a copy of `config`; NULL selects all defaults. Sends no request and starts no thread. The
/// caller frees the client with etcd_client_free. This call reads the proxy environment variables, so create clients
/// before starting threads that modify the environment.
///
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL, config is not a configuration, or a setter rejected a value that
/// determines the client's destination or identity, such as a URL, a proxy or a certificate. The error gives the
/// reason. A NULL endpoint, authority, keys prefix or root is not reported here, nor is one rejected endpoint or
/// authority among several, so check the status of each setter.
/// ETCD_ERR_TLS: a CA or client certificate file is unreadable or unusable, or a key does not match its certificate.
/// The error gives the file and the reason.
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
        let created = ClientHandle { client: Arc::new(Client::new(config)?), process: process::id() };
        out::put(client, handle::give(Arc::new(created)));
        Ok(())
    };
    guard::fallible(error, make)
}

/// Frees a client. NULL is ignored. Never blocks: calls in progress on other threads run to completion. May be called
/// from any thread. In a forked child, an inherited client is left untouched and its memory is not released.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_free(client: *mut etcd_client) {
    guard::infallible((), || {
        if let Some(client) = handle::take(client)
            && client.is_inherited()
        {
            std::mem::forget(client);
        }
    });
}

/// Shuts a client down. Calls in progress return ETCD_ERR_CLOSED within 20 ms, and new calls fail with the same status.
/// Waits up to `timeout_ms` milliseconds (0 = no limit) until all calls have returned, all connections are closed and
/// the background thread has exited. The client must still be freed. It is safe to close a client twice, or after a
/// caught panic.
///
/// It also ends the client's sessions, locks and registrations, freed or not, and revokes their leases, except those of
/// detached sessions. If etcd cannot be reached, it tries until shortly before the timeout, but no longer than the
/// leases last. They then expire, which is no error.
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
        let client = Arc::clone(guard::required("client", client.cast_const())?);
        client.call_even_if_poisoned(|client| client.close(timeout_from_ms("timeout_ms", timeout_ms)?))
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
    let body = |client: &Client, _: Option<&Context>| {
        guard::present("endpoints", endpoints)?;
        out::put(endpoints, string_list::give(&client.endpoints())?);
        Ok(())
    };
    call(client, ptr::null(), error, body)
}

/// Replaces the endpoints with a copy of the list, shuffles them and pins the first. On failure the old endpoints are
/// kept. Calls in flight keep the endpoints that they started with, and the result of a sync in flight is discarded.
/// Later syncs keep the new endpoints as the last resort.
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
    let body = |client: &Client, _: Option<&Context>| {
        let list = string_list::texts("endpoints", endpoints)?;
        client.set_endpoints(list.into_iter())
    };
    call(client, ptr::null(), error, body)
}

/// Returns the API that the client uses: ETCD_PROTOCOL_V2 or ETCD_PROTOCOL_V3. Returns ETCD_PROTOCOL_AUTO until a call
/// has detected the protocol (see etcd_config_set_protocol), and if client is NULL. Once known, the protocol never
/// changes. Sends no request. May be called from any thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_protocol(client: *const etcd_client) -> etcd_protocol {
    let client = handle::borrow(client);
    client.map_or(ETCD_PROTOCOL_AUTO, |client| match client.client.protocol() {
        Protocol::Auto => ETCD_PROTOCOL_AUTO,
        Protocol::V2 => ETCD_PROTOCOL_V2,
        Protocol::V3 => ETCD_PROTOCOL_V3,
    })
}

/// Gets the versions of the responding server and its cluster. The caller frees the result with
/// etcd_server_version_free. This call blocks.
///
/// ETCD_ERR_INVALID_ARGUMENT: client or version is NULL.
/// ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED, ETCD_ERR_CLUSTER, ETCD_ERR_INVALID_RESPONSE, ETCD_ERR_EMPTY_BODY,
/// ETCD_ERR_API, ETCD_ERR_TOO_LARGE, ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC,
/// ETCD_ERR_NO_MEMORY, ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_version(
    client: *mut etcd_client,
    context: *const etcd_context,
    version: *mut *mut etcd_server_version,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(version, ptr::null_mut());
    let body = |client: &Client, context: Option<&Context>| {
        guard::present("version", version)?;
        let text = VersionText::new(&client.run(context, Dispatcher::version)?)?;
        out::put(version, handle::give(text));
        Ok(())
    };
    call(client, context, error, body)
}

/// Returns the server version, such as "3.4.23", or NULL if v is NULL. The string is borrowed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_server_version_server(v: *const etcd_server_version) -> *const c_char {
    handle::borrow(v).map_or(ptr::null(), |version| version.server.as_ptr())
}

/// Returns the cluster version, such as "3.4.0", or "not_decided" while the cluster starts. The string is borrowed. It
/// is empty for an etcd before 3.6 whose client port serves only gRPC. Returns NULL if v is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_server_version_cluster(v: *const etcd_server_version) -> *const c_char {
    handle::borrow(v).map_or(ptr::null(), |version| version.cluster.as_ptr())
}

/// Frees a version. NULL is ignored. May be called from any thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_server_version_free(v: *mut etcd_server_version) {
    guard::free(v)
}
