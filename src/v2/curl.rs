//! Formats a request as a cURL command for the debug log.

use crate::net::connector::Connector;
use crate::net::message::{Request, Target};
use crate::net::url::Address;
use crate::v2;

/// The request as a cURL command that can be pasted into a shell. Credentials are left out: add `-u`.
pub fn curl(request: &Request, target: &Target, connector: &Connector) -> String {
    let mut line = format!("curl -X {}", request.method);
    match &target.origin.address {
        Address::Tcp { .. } => line.push_str(&format!(" {}", quoted(&target.url()))),
        Address::Unix { path } => {
            let scheme = if target.origin.scheme.is_encrypted() { "https" } else { "http" };
            line.push_str(&format!(
                " --unix-socket {} {}",
                quoted(path),
                quoted(&format!("{scheme}://localhost{}", target.path_and_query))
            ));
        }
    }
    line.push_str(&connector.curl_options(&target.origin, quoted));
    if let Some(content_type) = request.content_type {
        line.push_str(&format!(" -H {}", quoted(&format!("Content-Type: {content_type}"))));
    }
    if !request.body.is_empty() {
        line.push_str(&format!(" --data-binary {}", quoted(&shown_body(request))));
    }
    line
}

/// The start of the body, with a user's password redacted.
fn shown_body(request: &Request) -> String {
    const MAX_BYTES: usize = 8 << 10;
    let start = request.body.get(..MAX_BYTES).unwrap_or(&request.body);
    let body = String::from_utf8_lossy(start);
    let shown = match request.path.starts_with(v2::auth_request::USERS) {
        true => without_password(&body),
        false => body.into_owned(),
    };
    match request.body.len() {
        bytes if bytes > MAX_BYTES => format!("{shown}... ({bytes} bytes)"),
        _ => shown,
    }
}

/// Quotes inside JSON strings are escaped, so a user name cannot be mistaken for the field.
fn without_password(json: &str) -> String {
    const FIELD: &str = r#""password":""#;
    let Some((before, after)) = json.split_once(FIELD) else { return json.to_owned() };
    let mut is_escaped = false;
    let end = after.find(|character| {
        let ends = character == '"' && !is_escaped;
        is_escaped = character == '\\' && !is_escaped;
        ends
    });
    let rest = end.and_then(|end| after.get(end..)).unwrap_or_default();
    format!("{before}{FIELD}PASSWORD{rest}")
}

/// Single-quotes the text so that a shell takes it literally.
fn quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quoting_survives_a_quote() {
        assert_eq!(quoted("it's"), r"'it'\''s'");
    }

    #[test]
    fn a_password_is_not_shown_however_it_is_written() {
        for password in ["secret", r#"se\"cret"#, r"secret\\", ""] {
            let body = format!(r#"{{"user":"\"password\":\"bob","password":"{password}","roles":null}}"#);
            let shown = r#"{"user":"\"password\":\"bob","password":"PASSWORD","roles":null}"#;
            assert_eq!(without_password(&body), shown, "{password}");
        }
        assert_eq!(without_password(r#"{"role":"r"}"#), r#"{"role":"r"}"#);
    }
}
