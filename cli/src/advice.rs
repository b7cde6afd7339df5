//! The lines after an error of the library that tell where a setting came from. The library knows only the plain options.

use std::env;

use etcd_client::{Error, ErrorKind, Outcome};

use crate::failure::Exit;

const HTTP_UNAUTHORIZED: u16 = 401;

/// Which options and variables have given the settings of one client.
#[derive(Clone, Default)]
pub struct Origins {
    login: Option<String>,
    login_hint: Option<String>,
    /// The option or the variable with the password of the private key.
    pub key_password: Option<String>,
    /// The options that a destination has in place of the plain ones.
    pub destination_options: Option<&'static str>,
}

impl Origins {
    /// Says what has given the login, as in "--user and ETCD_PASSWORD".
    pub fn set_login(&mut self, source: String) {
        self.login = Some(source);
        self.login_hint = None;
    }

    /// Remembers what a file may have left around a part of the login. That is still sent, because a password may have it.
    pub fn note_login_text(&mut self, source: &str, text: &str) {
        if let Some(decoration) = decoration_of(text) {
            self.login_hint = Some(format!("{source} {decoration}, which counts as part of its value."));
        }
    }

    /// The lines that bear on this error.
    pub fn hints(&self, error: &Error) -> Vec<String> {
        let kind = error.kind();
        // The members and auth APIs tell a refused login only by the HTTP status.
        let is_denied = (kind == ErrorKind::Api && Exit::of(error) == Exit::NotAllowed)
            || error.http_status() == Some(HTTP_UNAUTHORIZED);
        let mut hints = Vec::new();
        if is_denied && let Some(login) = &self.login {
            hints.push(format!("The login is from {login}."));
            hints.extend(self.login_hint.clone());
        }
        if kind == ErrorKind::Tls
            && let Some(source) = &self.key_password
        {
            hints.push(format!("The password of the key is from {source}."));
        }
        let is_about_options =
            is_denied || had_no_connection(error) || matches!(kind, ErrorKind::Tls | ErrorKind::InvalidArgument);
        if is_about_options && let Some(options) = self.destination_options {
            hints.push(format!("The destination has its own options: {options}."));
        }
        hints
    }
}

/// Whether no endpoint let the client in: none was there, or TLS failed.
pub fn had_no_connection(error: &Error) -> bool {
    use ErrorKind::{Cluster, Connect, Dns, Io, Tls};
    error.kind() == Cluster
        && error.outcome() == Outcome::NotApplied
        && error.list().all(|attempt| matches!(attempt.kind(), Connect | Dns | Tls | Io))
}

/// What a file of variables may have left around a value.
pub fn decoration_of(text: &str) -> Option<&'static str> {
    let is_quoted = |quote| text.len() > 1 && text.starts_with(quote) && text.ends_with(quote);
    if text.ends_with(['\r', '\n']) {
        Some("ends with a carriage return or a line feed")
    } else if text.trim_ascii() != text {
        Some("begins or ends with a space")
    } else if is_quoted('"') || is_quoted('\'') {
        Some("has quotes around it")
    } else if text.starts_with('\u{feff}') {
        Some("begins with a byte order mark")
    } else if text.contains(" #") || text.contains("\t#") {
        Some("has a comment")
    } else {
        None
    }
}

/// Fails if the variables may name two clusters. Either may be left over from other work, so no command chooses one.
pub fn refuse_two_clusters() -> Result<(), String> {
    let filled = |name| env::var_os(name).filter(|value| !value.is_empty());
    let Some(own) = filled("ETCD_ENDPOINTS") else { return Ok(()) };
    let rival = if filled("ETCDCTL_DISCOVERY_SRV").is_some() {
        "ETCDCTL_DISCOVERY_SRV"
    } else if filled("ETCDCTL_ENDPOINTS").is_some_and(|list| list != own) {
        "ETCDCTL_ENDPOINTS"
    } else {
        return Ok(());
    };
    Err(format!("{rival} and ETCD_ENDPOINTS differ, so they may name two clusters; unset one, or give --endpoints"))
}
