//! The error type: what failed, at which endpoint, and whether a write may have been applied.

use std::sync::Arc;
use std::{fmt, io};

use super::key_value::KeyValue;
use super::language;
use super::secrets::Secrets;
use super::status::Status;

/// Whether a write was applied. The outcome of a call is the maximum of the outcomes of its attempts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Outcome {
    /// It was not applied and never will be, so it is safe to repeat.
    NotApplied = 0,
    /// It may have been applied, or may be applied later. Check before repeating it.
    MaybeApplied = 1,
    /// It was applied, but its response could not be used.
    Applied = 2,
}

/// What an error says beyond its status, for the library's own decisions. These never read a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Finding {
    ConnectionRefused,
    /// The time that the application allows for the start of a response has passed.
    HeaderTimeout,
    /// A TLS handshake broke off without a reason, as it does at a balancer that has no member.
    TlsHangup,
    /// The server supports none of the protocols that the TLS handshake has offered.
    AlpnRejected,
    /// The endpoint is the port at which members talk to each other.
    PeerPort,
    /// A guarded overwrite has found its key missing, or newer than its guard allows. The application never gets this.
    GuardFailed,
}

/// How far a list of keys was written: so many from its start, and perhaps so many after those.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Written {
    pub certainly: usize,
    pub maybe: usize,
}

/// The error fields of a server's response.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ServerError {
    pub code: i32,
    pub message: String,
    pub cause: String,
    pub index: u64,
}

/// Whether a terminal or a reader of logs could take the character for a command, or for the end of a line.
pub fn breaks_line(character: char) -> bool {
    character.is_control() || matches!(character, '\u{2028}' | '\u{2029}')
}

/// Replaces control characters with spaces, so that a message stays on one line when it quotes a server or a value.
pub fn one_line(text: &str) -> String {
    text.chars().map(|character| if breaks_line(character) { ' ' } else { character }).collect()
}

fn into_one_line(text: String) -> String {
    let is_plain = text.bytes().fold(true, |is_plain, byte| is_plain & matches!(byte, b' '..=b'~'));
    if is_plain || !text.contains(breaks_line) { text } else { one_line(&text) }
}

/// Shows a key or a name in quotes. What is not printable is escaped, and a long one is cut.
pub struct Quoted<'a>(pub &'a [u8]);

impl fmt::Display for Quoted<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        const MAX_BYTES: usize = 128;
        let shown = self.0.get(..MAX_BYTES).unwrap_or(self.0);
        formatter.write_str("'")?;
        for chunk in shown.utf8_chunks() {
            write!(formatter, "{}{}", chunk.valid().escape_debug(), chunk.invalid().escape_ascii())?;
        }
        formatter.write_str("'")?;
        if shown.len() < self.0.len() { write!(formatter, "... ({} bytes)", self.0.len()) } else { Ok(()) }
    }
}

/// An error of a call, or of one endpoint within a call's list.
#[derive(Debug, Clone)]
pub struct Error(Box<Parts>);

#[derive(Debug, Clone)]
struct Parts {
    status: Status,
    message: String,
    endpoint: Option<String>,
    http_status: u16,
    grpc_code: u32,
    finding: Option<Finding>,
    /// The argument or setting that the error is about.
    argument: Option<Box<str>>,
    /// What is wrong, without the argument or endpoint that the message names.
    reason: Option<Box<str>>,
    /// The operating system's error number, or what the application's dialer has returned. 0 if there is none.
    system_code: i32,
    response_head: Box<[u8]>,
    /// Shared between clones, because a server's message can be large.
    server: Option<Arc<ServerError>>,
    outcome: Outcome,
    list: Vec<Error>,
    /// The state that a guarded write found.
    key_value: Option<Arc<KeyValue>>,
    written: Written,
}

pub type Result<T, E = Error> = std::result::Result<T, E>;

impl Error {
    /// Marked cold, so that the compiler treats every path that creates an error as unlikely.
    #[cold]
    pub fn new(status: Status, message: impl Into<String>) -> Error {
        Error(Box::new(Parts {
            status,
            message: into_one_line(message.into()),
            endpoint: None,
            http_status: 0,
            grpc_code: 0,
            finding: None,
            argument: None,
            reason: None,
            system_code: 0,
            response_head: Box::default(),
            server: None,
            outcome: Outcome::NotApplied,
            list: Vec::new(),
            key_value: None,
            written: Written::default(),
        }))
    }

    /// An invalid argument. The message starts with the argument's name.
    pub fn invalid_argument(argument: &str, why: impl fmt::Display) -> Error {
        let mut reason = why.to_string();
        // The caller may have passed a private key as the wrong argument. Keep it out of the message.
        if let Some(pem) = reason.find("-----BEGIN") {
            reason.truncate(pem);
            reason.push_str("... is PEM, which has no place here");
        }
        Error::new(Status::InvalidArgument, reason).about(argument)
    }

    /// Returns a copy that is about `argument`, with that name before the whole message.
    pub fn about(&self, argument: &str) -> Error {
        self.with_argument(argument, self.message())
    }

    /// Like `about`, but the name takes the place of the former argument's.
    pub fn renamed(&self, argument: &str) -> Error {
        self.with_argument(argument, self.reason().unwrap_or(self.message()))
    }

    fn with_argument(&self, argument: &str, reason: &str) -> Error {
        let mut error = self.with_message(format!("{}: {reason}", language::marked(argument)));
        error.0.argument = Some(argument.into());
        error.with_reason(reason)
    }

    /// Returns a copy with another message, which has no argument and no reason.
    pub fn with_message(&self, message: String) -> Error {
        let mut error = self.clone();
        error.0.message = into_one_line(message);
        error.0.argument = None;
        error.0.reason = None;
        error
    }

    /// Redacts passwords and tokens in the message, the server's fields and the nested errors.
    pub fn redacted(mut self, secrets: &Secrets) -> Error {
        let parts = &mut *self.0;
        if let Some(message) = secrets.redact(&parts.message) {
            parts.message = message;
        }
        if let Some(server) = &mut parts.server {
            if let Some(message) = secrets.redact(&server.message) {
                Arc::make_mut(server).message = message;
            }
            if let Some(cause) = secrets.redact(&server.cause) {
                Arc::make_mut(server).cause = cause;
            }
        }
        parts.list = std::mem::take(&mut parts.list).into_iter().map(|error| error.redacted(secrets)).collect();
        self
    }

    /// Changes the message and those of the nested errors, unless `reword` returns None.
    pub fn reworded(mut self, reword: &impl Fn(&str) -> Option<String>) -> Error {
        if let Some(message) = reword(&self.0.message) {
            self.0.message = message;
        }
        self.0.list = std::mem::take(&mut self.0.list).into_iter().map(|error| error.reworded(reword)).collect();
        self
    }

    pub fn at(mut self, endpoint: &str) -> Error {
        self.0.endpoint = Some(endpoint.to_owned());
        self
    }

    pub fn with_reason(mut self, reason: &str) -> Error {
        self.0.reason = Some(one_line(reason).into());
        self
    }

    pub fn with_system_code(mut self, code: i32) -> Error {
        self.0.system_code = code;
        self
    }

    /// Takes the system's error number from `cause`, or from the error that it wraps.
    pub fn caused_by(self, cause: &io::Error) -> Error {
        let mut layers = std::iter::successors(Some(cause), |outer| outer.get_ref()?.downcast_ref());
        self.with_system_code(layers.find_map(io::Error::raw_os_error).unwrap_or_default())
    }

    pub fn with_http_status(mut self, http_status: u16) -> Error {
        self.0.http_status = http_status;
        self
    }

    pub fn with_grpc_code(mut self, grpc_code: u32) -> Error {
        self.0.grpc_code = grpc_code;
        self
    }

    pub fn with_finding(mut self, finding: Option<Finding>) -> Error {
        self.0.finding = finding;
        self
    }

    pub fn with_response_head(mut self, head: Box<[u8]>) -> Error {
        self.0.response_head = head;
        self
    }

    /// Sets the code among the server's fields, and keeps the others.
    pub fn with_api_code(mut self, code: i32) -> Error {
        Arc::make_mut(self.0.server.get_or_insert_default()).code = code;
        self
    }

    pub fn with_server(mut self, server: ServerError) -> Error {
        self.0.server = Some(Arc::new(server));
        self
    }

    /// Raises the outcome and never lowers it: a later attempt cannot undo what an earlier one may have applied.
    pub fn with_outcome(mut self, outcome: Outcome) -> Error {
        self.0.outcome = self.0.outcome.max(outcome);
        self
    }

    /// Lowers the outcome, for a write of which it is proven that no copy has run, or can.
    pub fn not_applied(mut self) -> Error {
        self.0.outcome = Outcome::NotApplied;
        self.0.list = std::mem::take(&mut self.0.list).into_iter().map(Error::not_applied).collect();
        self
    }

    pub fn with_list(mut self, list: Vec<Error>) -> Error {
        self.0.list = list;
        self
    }

    pub fn with_key_value(mut self, key_value: Option<KeyValue>) -> Error {
        self.0.key_value = key_value.map(Arc::new);
        self
    }

    /// Turns the error of one request into that of a write of `total` keys.
    pub fn with_written(mut self, written: Written, total: usize) -> Error {
        self.0.written = written;
        self.0.outcome = match written.certainly {
            0 if written.maybe == 0 => Outcome::NotApplied,
            all if all == total => Outcome::Applied,
            _ => Outcome::MaybeApplied,
        };
        self
    }

    pub fn written(&self) -> Written {
        self.0.written
    }

    pub fn status(&self) -> Status {
        self.0.status
    }

    pub fn message(&self) -> &str {
        &self.0.message
    }

    /// The message for the application. Many programs log nothing else, so it tells of a write that may have happened.
    pub fn message_with_outcome(&self) -> String {
        let outcome = match self.outcome() {
            Outcome::NotApplied => "",
            Outcome::MaybeApplied => "; the write may have been applied",
            Outcome::Applied => "; the write was applied",
        };
        format!("{}{outcome}", self.message())
    }

    /// The name that was given to `invalid_argument`, `about` or `renamed`.
    pub fn argument(&self) -> Option<&str> {
        self.0.argument.as_deref()
    }

    pub fn reason(&self) -> Option<&str> {
        self.0.reason.as_deref()
    }

    pub fn system_code(&self) -> i32 {
        self.0.system_code
    }

    pub fn endpoint(&self) -> Option<&str> {
        self.0.endpoint.as_deref()
    }

    pub fn http_status(&self) -> u16 {
        self.0.http_status
    }

    pub fn grpc_code(&self) -> u32 {
        self.0.grpc_code
    }

    /// The first bytes of a gRPC response that was too large, as far as they have arrived. Empty for any other error.
    pub fn response_head(&self) -> &[u8] {
        &self.0.response_head
    }

    pub fn finding(&self) -> Option<Finding> {
        self.0.finding
    }

    pub fn server(&self) -> Option<&ServerError> {
        self.0.server.as_deref()
    }

    pub fn outcome(&self) -> Outcome {
        self.0.outcome
    }

    pub fn key_value(&self) -> Option<&KeyValue> {
        self.0.key_value.as_deref()
    }

    pub fn list(&self) -> &[Error] {
        &self.0.list
    }

    /// Go's `ClusterError.Detail()`: one line per endpoint, or the message if the list is empty.
    pub fn detail(&self) -> String {
        if self.0.list.is_empty() {
            return self.message_with_outcome();
        }
        let lines = self.0.list.iter().enumerate();
        lines.map(|(number, error)| format!("error #{number}: {}\n", error.message_with_outcome())).collect()
    }

    pub fn is_key_not_found(&self) -> bool {
        self.0.status == Status::Api && self.0.server.as_ref().is_some_and(|server| server.code == 100)
    }

    pub fn is_user_not_found(&self) -> bool {
        self.is_auth_not_found("User")
    }

    pub fn is_role_not_found(&self) -> bool {
        self.is_auth_not_found("Role")
    }

    /// The server has three wordings ("does not exist.", "does not exist", "doesn't exist."). Go's client recognizes
    /// only the first.
    fn is_auth_not_found(&self, what: &str) -> bool {
        let Some(server) = self.0.server.as_ref().filter(|_| self.0.status == Status::Auth) else {
            return false;
        };
        let rest = server.message.strip_prefix("auth: ").and_then(|rest| rest.strip_prefix(what));
        rest.is_some_and(|rest| rest.contains(" does not exist") || rest.contains(" doesn't exist"))
    }
}

impl fmt::Display for Error {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0.message)
    }
}

impl std::error::Error for Error {}

/// The effect of a request, which decides whether it is safe to send again.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Effect {
    /// Changes nothing.
    Read,
    /// A write that may be sent twice: at most one copy can pass, or the application has accepted that both do.
    IdempotentWrite,
    /// Any other write. Sending it again may fail or apply it twice.
    OneShotWrite,
}

impl Effect {
    pub fn is_write(self) -> bool {
        self != Effect::Read
    }

    /// The outcome of a request that was sent and got no usable response.
    pub fn outcome_if_unanswered(self) -> Outcome {
        if self.is_write() { Outcome::MaybeApplied } else { Outcome::NotApplied }
    }

    pub fn may_resend(self) -> bool {
        self != Effect::OneShotWrite
    }
}

/// Enough for all members of a typical cluster.
pub const MAX_SHOWN: usize = 5;

pub fn short_list<T: AsRef<str>>(list: &[T], separator: &str) -> String {
    let shown: Vec<&str> = list.iter().take(MAX_SHOWN).map(AsRef::as_ref).collect();
    let shown = shown.join(separator);
    match list.len().saturating_sub(MAX_SHOWN) {
        0 => shown,
        more => format!("{shown} and {more} more"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_outcome_only_rises() {
        let error =
            Error::new(Status::Io, "reset").with_outcome(Outcome::MaybeApplied).with_outcome(Outcome::NotApplied);
        assert_eq!(error.outcome(), Outcome::MaybeApplied);
    }

    #[test]
    fn no_text_breaks_a_message() {
        let error = Error::new(Status::Io, "a\r\nb\u{85}c\u{2028}é");
        assert_eq!((error.message(), error.with_message("\x1b[2J".into()).message()), ("a  b c é", " [2J"));
    }

    #[test]
    fn an_error_knows_its_argument_whatever_its_message_says() {
        let error = Error::invalid_argument("ms", "is odd: 3");
        assert_eq!((error.argument(), error.reason()), (Some("ms"), Some("is odd: 3")));
        assert_eq!(error.about("outer").message(), "outer: «ms»: is odd: 3");
        let renamed = error.renamed("limit");
        assert_eq!((renamed.argument(), renamed.message()), (Some("limit"), "limit: is odd: 3"));
        let other = Error::new(Status::Tls, "path: no such file");
        assert_eq!((other.argument(), other.renamed("ca").message()), (None, "ca: path: no such file"));
    }

    #[test]
    fn a_quoted_key_is_escaped_and_short() {
        assert_eq!(Quoted(b"\xc3\xa9'\n\xff\xe2\x80\xa8").to_string(), r"'é\'\n\xff\u{2028}'");
        assert_eq!(Quoted(&[b'k'; 999]).to_string(), format!("'{}'... (999 bytes)", "k".repeat(128)));
    }

    #[test]
    fn detail_has_a_line_per_endpoint_as_in_go() {
        let list = vec![Error::new(Status::Connect, "refused"), Error::new(Status::Io, "EOF")];
        let error = Error::new(Status::Cluster, "nobody answered").with_list(list);
        assert_eq!(error.detail(), "error #0: refused\nerror #1: EOF\n");
    }

    #[test]
    fn every_wording_of_a_missing_user_is_known() {
        for message in
            ["auth: User bob does not exist.", "auth: User bob does not exist", "auth: User bob doesn't exist."]
        {
            let server = ServerError { message: message.into(), ..ServerError::default() };
            let error = Error::new(Status::Auth, message).with_server(server);
            assert!(error.is_user_not_found() && !error.is_role_not_found(), "{message}");
        }
    }

    #[test]
    fn a_few_are_told_and_of_many_the_first_and_their_number() {
        let list: Vec<String> = (1..=300).map(|number| number.to_string()).collect();
        assert_eq!(short_list(&list[..0], ", "), "");
        assert_eq!(short_list(&list[..5], ", "), "1, 2, 3, 4, 5");
        assert_eq!(short_list(&list, "; "), "1; 2; 3; 4; 5 and 295 more");
    }
}
