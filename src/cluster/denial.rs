//! Adds to a refusal for lack of a permission what etcd leaves out: the user, the operation and the key.

use super::Cluster;
use crate::common::error::{Error, Quoted};
use crate::net::grpc::status::Code;

impl Cluster {
    /// `operation` follows "may not", as "put 'k'" does. Any other error is returned as it is.
    #[cold]
    pub fn explain_denial(&self, error: Error, operation: &dyn Fn() -> String) -> Error {
        let Some(url) = error.endpoint().filter(|_| is_denial(&error)) else { return error };
        let (message, denial) = (error.message(), format!("{} may not {}", self.describe_user(url), operation()));
        // The advice stays last.
        let advice_at = message.find(url).and_then(|start| Some(start + message.get(start..)?.find("; ")?));
        let (cause, advice) = advice_at.and_then(|at| message.split_at_checked(at)).unwrap_or((message, ""));
        error.with_message(format!("{cause}; {denial}{advice}"))
    }

    /// Who the client is to the server at `url`.
    pub fn describe_user(&self, url: &str) -> String {
        match (self.credentials(), self.own_endpoint(url)) {
            (Some(credentials), _) if credentials.token().is_some() => "the user of the token".to_owned(),
            (Some(credentials), _) => {
                format!("user {}", Quoted(credentials.username().as_bytes()))
            }
            // The name in a URL can be a secret itself.
            (None, Some(endpoint)) if endpoint.own_credentials().is_some() => {
                "the user in the endpoint's URL".to_owned()
            }
            (None, Some(endpoint)) if self.connector.offers_certificate(endpoint.origin()) => {
                "the user of the client certificate".to_owned()
            }
            (None, _) => "a client without a user".to_owned(),
        }
    }
}

/// A failed login is not one: its message names the user already, and concerns no key.
fn is_denial(error: &Error) -> bool {
    let Some(server) = error.server() else { return false };
    match Code(error.grpc_code()) {
        Code(0) => error.http_status() == 401,
        code => {
            code == Code::PERMISSION_DENIED
                || [&server.message, &server.cause].iter().any(|text| text.contains("permission denied"))
        }
    }
}
