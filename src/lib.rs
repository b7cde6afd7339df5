//! An etcd client whose calls fail over, whose watches and leases resume, and whose logins renew themselves.
//!
//! A [`Client`] is made from a [`Config`]. Each operation returns a [`Call`], which can be waited for, or awaited on any
//! executor.
//!
//! ```
//! use etcd_client::{Client, Config};
//!
//! let config = Config::new().endpoints(["http://127.0.0.1:2379"]);
//! # let Some(config) = etcd_client::testing::example_config(config) else { return Ok(()) };
//! let client = Client::new(config)?;
//! client.kv().put("greeting", "hello").wait()?;
//! let response = client.kv().get("greeting").wait()?;
//! assert_eq!(response.kvs[0].value(), b"hello");
//! # Ok::<(), etcd_client::Error>(())
//! ```
//!
//! | module | subject |
//! |---|---|
//! | [`kv`] | keys and values, transactions and watchers of etcd's v3 API |
//! | [`lease`] | leases, with which keys expire |
//! | [`coordination`] | sessions, locks and leaders, registrations, mirrors, and updates that depend on what they read |
//! | [`keys`] | the directories of etcd v2, over either protocol |
//! | [`admin`] | members, users, roles and maintenance |
//! | [`capi`] | the same library as C functions |

// Each folder imports only the folders before it: `common`, `ffi`, `rt`, `types`, `net`, `cluster`, `v2`, `v3`,
// `compat`, `client`, `recipes`, `api`, `migrate`, `capi`. CONTRIBUTING.md says what each one knows, and follows a call through them.

#![deny(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::todo,
    clippy::unimplemented,
    clippy::unreachable,
    clippy::indexing_slicing,
    clippy::undocumented_unsafe_blocks,
    clippy::print_stdout,
    clippy::print_stderr,
    clippy::disallowed_methods,
    clippy::iter_over_hash_type
)]
// Clippy does not recognise the fuzz targets as tests.
#![cfg_attr(any(test, feature = "test-fuzz"), allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing))]
// Unit tests read the real clock.
#![cfg_attr(test, allow(clippy::disallowed_methods))]
// Newer compilers look deeper into futures for whether they are Send, and will not do without: rust#159228.
#![recursion_limit = "256"]

mod api;
// Its comments become the C header, where brackets are not links.
#[allow(rustdoc::broken_intra_doc_links)]
pub mod capi;
mod client;
mod cluster;
mod common;
mod compat;
mod ffi;
#[cfg(feature = "migrate")]
pub mod migrate;
mod net;
mod recipes;
mod rt;
mod types;
mod v2;
mod v3;

pub use self::api::*;

/// Everything besides the C API that the tests need. It is not stable.
#[doc(hidden)]
pub mod testing {
    pub use crate::common::faults;
    #[cfg(any(test, feature = "test-faults"))]
    pub use crate::common::fuzz;
    pub use crate::common::language::Language;
    pub use crate::common::memory::LARGE;
    pub use crate::common::status::Status;
    pub use crate::v3::refusal_code;
    pub use crate::v3::wire::messages;

    /// The seams, and the state of a thread, which the simulation keeps apart for its threads and processes.
    #[cfg(feature = "test-simulation")]
    pub mod simulation {
        pub use crate::common::simulation::{Branch, CURRENT, Simulation, Socket, Task, Timer};
        pub use crate::ffi::panics::as_the_host;
        pub use crate::rt::clock::RESUMED_AT;
    }

    /// Points an example of the documentation at the etcd of `make test-rust-api`, with keys of its own. Without that
    /// etcd it returns None, and the example ends. The variable is not etcdctl's, which may name a cluster that matters.
    pub fn example_config(config: crate::Config) -> Option<crate::Config> {
        let endpoints = std::env::var("ETCD_TEST_EXAMPLE_ENDPOINTS").ok()?;
        let root = format!("/example-{}", std::process::id());
        Some(config.set("endpoints", endpoints).namespace(format!("{root}/")).set("v3_root", root))
    }

    /// A client with `example_config`.
    #[expect(clippy::expect_used, reason = "the example must fail, and not end as if there were no etcd")]
    pub fn example_client() -> Option<crate::Client> {
        Some(crate::Client::new(example_config(crate::Config::new())?).expect("a client"))
    }

    /// Sets the two options of a watcher that only C has, for the replacements of other clients.
    #[cfg(feature = "test-faults")]
    pub fn with_skip_and_linger(
        mut options: crate::keys::WatchOptions,
        skip: u64,
        linger: Option<std::time::Duration>,
    ) -> crate::keys::WatchOptions {
        options.raw.skip = skip;
        options.raw.linger = linger;
        options
    }

    /// The path of the header that build.rs generated; a test compares it with the committed one.
    pub const GENERATED_HEADER: &str = env!("ETCD_GENERATED_HEADER");

    #[cfg(any(test, feature = "test-fuzz"))]
    pub const FUZZ_TARGETS: &[&[fuzz::FuzzTarget]] = &[
        crate::net::dns::fuzz::TARGETS,
        crate::compat::auth::fuzz::TARGETS,
        crate::compat::keys::fuzz::TARGETS,
        crate::compat::watch::fuzz::TARGETS,
        #[cfg(feature = "migrate")]
        crate::migrate::fuzz::TARGETS,
        crate::net::fuzz::TARGETS,
        crate::net::grpc::fuzz::TARGETS,
        crate::net::tls::fuzz::TARGETS,
        crate::v2::fuzz::TARGETS,
        crate::v2::keys::fuzz::TARGETS,
        crate::v2::watch::fuzz::TARGETS,
        crate::v3::fuzz::TARGETS,
        crate::v3::watch::fuzz::TARGETS,
    ];

    #[test]
    fn fuzz_targets_pass_seeded_mutations() {
        FUZZ_TARGETS.iter().copied().flatten().for_each(|target| target.check_mutations(1000));
    }
}
