//! Discovery: endpoints from DNS.

use std::ffi::c_char;
use std::ptr;

use crate::api::raw::Result;
use crate::api::{self, Context, Discovery};
use crate::capi::border::context::etcd_context;
use crate::capi::border::error::etcd_error;
use crate::capi::border::strings::etcd_strings;
use crate::capi::border::{guard, strings as string_list};
use crate::capi::status::etcd_status;
use crate::ffi::{handle, out, strings};

/// Looks up endpoints in the SRV records of `domain`, for use with etcd_config_add_endpoint or
/// etcd_client_set_endpoints. The caller frees the list. A NULL context means a timeout of 5 seconds and no
/// cancellation. This call blocks and needs no client.
///
/// It queries _etcd-client-ssl._tcp.DOMAIN for https URLs and _etcd-client._tcp.DOMAIN for http URLs. With a
/// `service_name` NAME other than NULL or "", the services are _etcd-client-ssl-NAME and _etcd-client-NAME. The https
/// URLs come first. Each group is ordered by priority, then randomly by weight. Discard the http URLs if you must not
/// fall back to plain text.
///
/// It uses the name servers, search list, timeout and attempts of /etc/resolv.conf. On Windows it uses the name servers
/// of the active network adapters, without a search list.
///
/// The records are read once. To follow changes, call it again and pass the result to etcd_client_set_endpoints.
///
/// ETCD_ERR_DNS: neither name has a usable record; the message gives the reason for each. On Windows, also if the
/// system has no name server; etcd_discover_srv_at takes an explicit list.
/// ETCD_ERR_INVALID_ARGUMENT: domain or endpoints is NULL, or domain and service name do not form a valid domain name.
/// ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED, ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC, ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_discover_srv(
    context: *const etcd_context,
    domain: *const c_char,
    service_name: *const c_char,
    endpoints: *mut *mut etcd_strings,
    error: *mut *mut etcd_error,
) -> etcd_status {
    discover(context, || Ok(Discovery::new()), domain, service_name, endpoints, error)
}

/// Like etcd_discover_srv, but queries the given name servers instead of the system's, in order, until one responds.
/// Each is an address such as "127.0.0.1:5353", "10.0.0.1" (port 53) or "[::1]:53". Useful for Consul, split DNS and
/// tests.
///
/// ETCD_ERR_INVALID_ARGUMENT: name_servers, domain or endpoints is NULL, name_servers is empty or contains an invalid
/// address, or domain and service name do not form a valid domain name.
/// ETCD_ERR_DNS, ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED, ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC,
/// ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_discover_srv_at(
    context: *const etcd_context,
    name_servers: *const etcd_strings,
    domain: *const c_char,
    service_name: *const c_char,
    endpoints: *mut *mut etcd_strings,
    error: *mut *mut etcd_error,
) -> etcd_status {
    let new = || Ok(Discovery::new().name_servers(string_list::owned("name_servers", name_servers)?));
    discover(context, new, domain, service_name, endpoints, error)
}

unsafe fn discover(
    context: *const etcd_context,
    new: impl FnOnce() -> Result<Discovery>,
    domain: *const c_char,
    service_name: *const c_char,
    endpoints: *mut *mut etcd_strings,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(endpoints, ptr::null_mut());
    let body = || {
        guard::present("endpoints", endpoints)?;
        let mut discovery = new()?;
        if let Some(context) = guard::optional("context", context)? {
            discovery = discovery.context(&Context(context.clone()));
        }
        let domain = strings::text("domain", domain)?;
        if let Some(name) = strings::optional_text("service_name", service_name)? {
            discovery = discovery.service_name(name);
        }
        let found = discovery.lookup(domain).map_err(api::Error::into_raw)?;
        let list = string_list::c_strings(&found)?;
        out::put(endpoints, handle::give(list));
        Ok(())
    };
    guard::fallible(error, body)
}
