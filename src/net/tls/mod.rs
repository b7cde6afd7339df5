//! TLS on top of rustls: which servers to trust, which certificate to present, and how to explain a failure.
//!
//! Main types: `TlsSettings` (the application's options), `Tls` (a client's loaded certificates; runs handshakes) and
//! `TlsProbe` (detects a TLS port that was addressed in plaintext).
//!
//! Start reading at `handshake.rs`. It gets its configuration from `reload.rs`, which watches the files that
//! `material.rs` loads through `files.rs`, `pem.rs` and `encrypted_key.rs`. `verify.rs` decides whether a server is
//! trusted: by webpki, the algorithms of `signatures.rs`, and Go's `rules.rs` on what `certificate.rs` reads.
//! `causes.rs` explains a refused chain, and `advice.rs` any other TLS error.

pub mod advice;
mod causes;
mod certificate;
mod client_certificate;
mod encrypted_key;
mod files;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
mod handshake;
mod material;
mod pem;
mod reload;
mod rules;
mod settings;
mod signatures;
mod verify;

pub use self::handshake::{Alpn, Tls, TlsProbe};
pub use self::settings::TlsSettings;
