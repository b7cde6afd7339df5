//! TLS: what is trusted, what is shown to the server, and what went wrong, in words.

pub mod alerts;
pub mod certificate_failure;
pub mod client_certificate;
pub mod der;
pub mod elliptic_key;
pub mod files;
pub mod handshake;
pub mod pem;
pub mod probe;
pub mod public_key;
pub mod settings;
pub mod signatures;
pub mod system_roots;
pub mod unreadable;
pub mod verify;

pub use self::handshake::{Alpn, Tls};
pub use self::probe::Probe;
pub use self::settings::TlsSettings;
