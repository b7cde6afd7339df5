//! TLS: what is trusted, what is shown to the server, and what went wrong, in words.

pub mod alerts;
mod certificate_failure;
mod client_certificate;
mod der;
mod elliptic_key;
mod files;
mod handshake;
mod pem;
mod probe;
mod public_key;
mod settings;
mod signatures;
mod system_roots;
mod unreadable;
mod verify;

pub use self::handshake::{Alpn, Tls};
pub use self::probe::TlsProbe;
pub use self::settings::TlsSettings;
