//! A user name and password, in the forms that the v2 and v3 APIs need.

use std::fmt;
use std::sync::Arc;

use base64::Engine as _;

/// The `Debug` output hides the contents.
#[derive(Clone, PartialEq, Eq)]
pub struct Credentials(Arc<Parts>);

#[derive(PartialEq, Eq)]
struct Parts {
    username: String,
    password: String,
    header: String,
}

impl Credentials {
    pub fn new(username: &str, password: &str) -> Credentials {
        let encoded = base64::engine::general_purpose::STANDARD.encode(format!("{username}:{password}"));
        let (username, password) = (username.to_owned(), password.to_owned());
        Credentials(Arc::new(Parts { username, password, header: format!("Basic {encoded}") }))
    }

    pub fn username(&self) -> &str {
        &self.0.username
    }

    pub fn password(&self) -> &str {
        &self.0.password
    }

    /// The value of an `Authorization` header, for Basic authentication.
    pub fn basic(&self) -> &str {
        &self.0.header
    }
}

impl fmt::Debug for Credentials {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Credentials(hidden)")
    }
}
