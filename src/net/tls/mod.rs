//! TLS on top of rustls: which servers to trust, which certificate to present, and how to explain a failure.
//!
//! Main types: `TlsSettings` (the application's options), `Tls` (a client's loaded certificates; runs handshakes) and
//! `TlsProbe` (detects a TLS port that was addressed in plaintext).
//!
//! Start reading at `handshake.rs`, which also reloads changed certificate files. `verify.rs` decides whether a server
//! is trusted, and `signatures.rs` lists the supported algorithms. `pem.rs` parses certificates and keys. A TLS error
//! gets its advice in `advice.rs`.

pub mod advice;
mod client_certificate;
mod der;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
mod handshake;
mod pem;
mod settings;
mod signatures;
mod verify;

pub use self::handshake::{Alpn, Tls, TlsProbe};
pub use self::settings::TlsSettings;
