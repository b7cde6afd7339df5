//! `serve-v2`: a gateway that serves etcd's v2 HTTP API from the keys API over v3. It has no logic of the store.
//!
//! Start reading at `routes.rs`, which gets each request from `server.rs`. For `/v2/keys`, `bodies.rs` and `form.rs` read the
//! fields, `operation.rs` checks them, `logins.rs` finds the caller's client, and `keys.rs` makes the call or hands it to
//! `polls/`. `answer.rs` words results and errors as v2 does, and `pages.rs` has the paths from which clients learn endpoints.

mod answer;
mod bodies;
pub mod form;
mod keys;
mod logins;
pub mod operation;
mod pages;
mod polls;
mod routes;
mod server;

use std::net::{SocketAddr, ToSocketAddrs};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use clap::Args;
use etcd_client::{LogLevel, Protocol};
use hyper::Uri;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use self::bodies::Bodies;
use self::logins::Logins;
use crate::arguments::Global;
use crate::connection::{Settings, print_log};
use crate::failure::{Exit, Failure, Result, message};
use crate::signals::{self, Signals};

#[derive(Args)]
pub struct Arguments {
    /// The address for plain HTTP, as HOST:PORT
    ///
    /// Passwords and keys cross it unencrypted, so put a proxy with TLS before any address but loopback.
    #[arg(long, value_name = "ADDRESS", default_value = "127.0.0.1:4001", value_parser = address)]
    listen: SocketAddr,
    /// The URLs that clients sync to, separated by commas
    ///
    /// Name all gateways of the cluster here. By default, a client is told the host that it has asked.
    #[arg(long, value_name = "URLS", value_delimiter = ',', value_parser = advertised_url)]
    advertise: Vec<Uri>,
    /// Give callers without a password the rights of --user or --cert
    #[arg(long)]
    guest: bool,
}

/// What all requests share.
struct Gateway {
    logins: Logins,
    bodies: Bodies,
    advertised: Vec<Uri>,
    address: SocketAddr,
    /// Cancelled by SIGTERM or SIGINT.
    stopping: CancellationToken,
    writes: TaskTracker,
}

pub fn run(global: &Global, arguments: &Arguments) -> Result {
    if global.protocol.as_ref().is_some_and(|protocol| protocol.eq_ignore_ascii_case("v2")) {
        return Err(Failure::usage("serve-v2 always uses v3; leave out --protocol"));
    }
    let mut settings = Settings::of(global, "serve-v2")?;
    if settings.config.has_login() && !arguments.guest {
        return Err(Failure::usage(
            "serve-v2 has a login of its own, from an option, a variable or an endpoint's URL. Remove it, because callers \
             bring theirs; or give --guest, and every caller without a password has its rights",
        ));
    }
    // An event has no action but create and set, and most v2 programs expect set for a new key.
    settings.config = settings.config.protocol(Protocol::V3).set("new_keys_as_set", "true");
    let config = settings.config_with_log(global);
    let connection = settings.connect(global, None)?;
    let logins = Logins::new(connection.client.clone(), config, arguments.guest)
        .map_err(|error| Failure::new(Exit::Other, message(&error)))?;
    let stop = signals::catch(Signals::Interrupting).map_err(Failure::of_signals)?;
    signals::outlive_the_reader();
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(|error| Failure::new(Exit::Other, format_args!("serve-v2 cannot start: {error}")))?;
    runtime.block_on(async {
        let refuse = |error| {
            let problem =
                format!("serve-v2 cannot listen on {}: {error}; choose another with --listen", arguments.listen);
            Failure::new(Exit::Other, problem)
        };
        let listener = server::listen(arguments.listen).map_err(refuse)?;
        let gateway = Arc::new(Gateway {
            logins,
            bodies: Bodies::new(),
            advertised: without_repeats(&arguments.advertise),
            address: listener.local_addr().map_err(refuse)?,
            stopping: CancellationToken::new(),
            writes: TaskTracker::new(),
        });
        print_log(global.json, LogLevel::Info, &format!("serving the v2 API at http://{}", gateway.address));
        server::serve(listener, &gateway, &stop).await;
        gateway.logins.close().await;
        Ok(Exit::Done)
    })
}

/// A panic in one request must not end the others.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// A client tries each URL in turn, so one that stood twice would get a failed write twice.
fn without_repeats(urls: &[Uri]) -> Vec<Uri> {
    let mut unique = Vec::new();
    for url in urls {
        if !unique.contains(url) {
            unique.push(url.clone());
        }
    }
    unique
}

fn address(text: &str) -> std::result::Result<SocketAddr, String> {
    let expected = "expected HOST:PORT, such as 127.0.0.1:4001";
    let mut addresses = text.to_socket_addrs().map_err(|error| format!("{error}; {expected}"))?;
    addresses.next().ok_or_else(|| expected.to_owned())
}

fn advertised_url(text: &str) -> std::result::Result<Uri, &'static str> {
    let is_plain =
        |url: &Uri| matches!(url.scheme_str(), Some("http" | "https")) && !text.contains('@') && url.query().is_none();
    text.trim().parse().ok().filter(is_plain).ok_or("expected a URL without a login, such as http://gateway-1:4001")
}
