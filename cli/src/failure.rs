//! The errors and exit codes of etcdc's own commands.

use std::borrow::Cow;
use std::ffi::OsStr;
use std::fmt::Display;
use std::io::{self, IsTerminal};

use etcd_client::{ApiCode, Error, ErrorKind, Outcome, Wording};
use serde::Serialize;

use crate::advice::Origins;
use crate::output::text::{Colour, escaped, paint};
use crate::output::{Stream, json, progress, tell};

/// The error's message, whose advice names flags and commands.
pub fn message(error: &Error) -> String {
    error.message_in(Wording::Etcdc)
}

/// The exit codes, which the manual explains.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Exit {
    Done = 0,
    NoSuchKey = 1,
    Usage = 2,
    CompareFailed = 3,
    Unreachable = 4,
    TimedOut = 5,
    NotAllowed = 6,
    Refused = 7,
    Unhealthy = 8,
    MaybeApplied = 9,
    Other = 10,
}

impl Exit {
    pub fn of(error: &Error) -> Exit {
        if error.outcome() != Outcome::NotApplied {
            return Exit::MaybeApplied;
        }
        match error.kind() {
            ErrorKind::InvalidArgument => Exit::Usage,
            ErrorKind::Canceled | ErrorKind::DeadlineExceeded => Exit::TimedOut,
            ErrorKind::Api => Exit::of_refusal(error),
            ErrorKind::Auth => Exit::NotAllowed,
            ErrorKind::Members => Exit::Refused,
            _ if error.is_unreachable() => Exit::Unreachable,
            _ => Exit::Other,
        }
    }

    fn of_refusal(error: &Error) -> Exit {
        match error.api_code() {
            Some(ApiCode::KEY_NOT_FOUND) => Exit::NoSuchKey,
            Some(ApiCode::COMPARE_FAILED | ApiCode::NODE_EXIST) => Exit::CompareFailed,
            // The destination of migrate answers with the codes of the v3 API.
            Some(
                ApiCode::UNAUTHORIZED
                | ApiCode::USER_EMPTY
                | ApiCode::AUTH_FAILED
                | ApiCode::PERMISSION_DENIED
                | ApiCode::INVALID_AUTH_TOKEN
                | ApiCode::AUTH_OLD_REVISION,
            ) => Exit::NotAllowed,
            _ => Exit::Refused,
        }
    }
}

pub type Result<T = Exit> = std::result::Result<T, Failure>;

/// Why a command has ended early.
pub struct Failure {
    exit: Exit,
    /// None if it was printed already.
    message: Option<String>,
}

impl Failure {
    pub fn new(exit: Exit, message: impl Display) -> Failure {
        Failure { exit, message: Some(message.to_string()) }
    }

    pub fn usage(message: impl Display) -> Failure {
        Failure::new(Exit::Usage, format_args!("{message}\nTry 'etcdc --help'."))
    }

    pub fn printed(exit: Exit) -> Failure {
        Failure { exit, message: None }
    }

    pub fn of_signals(error: io::Error) -> Failure {
        Failure::new(Exit::Other, format_args!("signals cannot be caught: {error}"))
    }

    pub fn report(self) -> Exit {
        progress::end();
        if let Some(message) = self.message {
            tell!("etcdc: {message}");
        }
        self.exit
    }
}

/// For `?` after a write to stdout. Any other error of the system needs words of its own.
impl From<io::Error> for Failure {
    fn from(error: io::Error) -> Failure {
        Failure::new(Exit::Other, format_args!("the output cannot be written: {error}"))
    }
}

/// Prints the errors of one client.
#[derive(Clone)]
pub struct Reporter {
    pub command: &'static str,
    pub is_json: bool,
    /// Whether each endpoint's failure gets a line. With a single endpoint, the message already has it.
    pub lists_attempts: bool,
    pub origins: Origins,
}

#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
struct ErrorObject<'a> {
    error: &'a str,
    command: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    key: Option<Cow<'a, str>>,
    message: String,
    api_code: i32,
    maybe_applied: bool,
    exit_code: u8,
    endpoints: Vec<AttemptObject>,
}

#[derive(Serialize)]
struct AttemptObject {
    endpoint: String,
    error: &'static str,
    message: String,
}

impl Reporter {
    /// Prints the error that ends the command. `subject` is its key, or the side of a migration.
    pub fn fail(&self, subject: Option<&[u8]>, error: &Error) -> Failure {
        self.print(subject, error);
        Failure::printed(Exit::of(error))
    }

    pub fn print(&self, subject: Option<&[u8]>, error: &Error) {
        if self.is_json {
            return json::tell(&self.object(subject, error));
        }
        self.print_line(subject, &message(error));
        if error.api_code() == Some(ApiCode::NOT_FILE) {
            tell!("  It is a directory: etcdc ls lists it, etcdc rm --dir or --recursive deletes it.");
        }
        if error.is_key_not_found() && subject.is_some_and(|key| !key.starts_with(b"/")) {
            self.explain_two_apis();
        }
        for hint in self.origins.hints(error) {
            tell!("  {hint}");
        }
        if self.lists_attempts {
            for (number, attempt) in error.list().enumerate() {
                tell!("  endpoint #{number}: {}", escaped(message(&attempt)));
            }
        }
    }

    /// Returns a key as the library takes it, or prints why it cannot.
    pub fn key<'a>(&self, word: &'a OsStr) -> Result<&'a str> {
        if let Some(key) = word.to_str() {
            return Ok(key);
        }
        let message = "key: is not UTF-8";
        if self.is_json {
            json::tell(&ErrorObject {
                error: ErrorKind::InvalidArgument.name(),
                command: self.command,
                key: Some(word.to_string_lossy()),
                message: message.to_owned(),
                exit_code: Exit::Usage as u8,
                ..ErrorObject::default()
            });
        } else {
            self.print_line(Some(word.as_encoded_bytes()), message);
        }
        Err(Failure::printed(Exit::Usage))
    }

    /// Tells a person at a terminal why a key that ctl or etcdctl has written may seem to be missing.
    pub fn explain_two_apis(&self) {
        if !self.is_json && io::stdout().is_terminal() && io::stderr().is_terminal() {
            tell!("etcdc: note: this command sees only the tree of the keys API. To list the keys");
            tell!("  of etcdctl and the v3 API, run: etcdc ctl get --prefix --keys-only ''");
        }
    }

    fn print_line(&self, subject: Option<&[u8]>, message: &str) {
        let label = match subject {
            Some(subject) => format!("etcdc: {} {}:", self.command, escaped(subject)),
            None => format!("etcdc: {}:", self.command),
        };
        tell!("{} {}", paint(Stream::Stderr, Colour::Red, &label), escaped(message));
    }

    fn object<'a>(&self, subject: Option<&'a [u8]>, error: &Error) -> ErrorObject<'a> {
        let attempt_object = |attempt: Error| AttemptObject {
            endpoint: attempt.endpoint().unwrap_or_default().to_owned(),
            error: attempt.kind().name(),
            message: message(&attempt),
        };
        ErrorObject {
            error: error.kind().name(),
            command: self.command,
            key: subject.map(String::from_utf8_lossy),
            message: message(error),
            api_code: error.api_code().map_or(0, i32::from),
            maybe_applied: error.outcome() != Outcome::NotApplied,
            exit_code: Exit::of(error) as u8,
            endpoints: error.list().map(attempt_object).collect(),
        }
    }
}
