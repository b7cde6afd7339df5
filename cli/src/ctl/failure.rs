//! The error messages and exit codes of etcdctl.

use std::fmt::Display;
use std::io;
use std::sync::PoisonError;

use etcd_client::{ApiCode, Error, ErrorKind};

use super::Ctl;
use crate::advice::{Origins, had_no_connection};
use crate::failure::message;
use crate::output::text::escaped;
use crate::output::{Stream, progress, tell};

/// An exit code. `lock` passes on that of its program.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Code(pub u8);

impl Code {
    pub const DONE: Code = Code(0);
    pub const ERROR: Code = Code(1);
    pub const BAD_CONNECTION: Code = Code(2);
    pub const INVALID_INPUT: Code = Code(3);
    pub const BAD_FEATURE: Code = Code(4);
    pub const INTERRUPTED: Code = Code(5);
    pub const IO: Code = Code(6);
    pub const BAD_ARGUMENTS: Code = Code(128);
}

pub type Result<T = ()> = std::result::Result<T, Failure>;

/// Why a command has ended early.
#[derive(Debug)]
pub struct Failure {
    code: Code,
    /// What stands before the cause, such as the line of the input.
    place: Option<String>,
    cause: Cause,
}

#[derive(Debug)]
enum Cause {
    Text(String),
    Call(Error),
    /// It was printed already.
    Printed,
}

impl Failure {
    pub fn new(code: Code, text: impl Display) -> Failure {
        Failure { code, place: None, cause: Cause::Text(text.to_string()) }
    }

    pub fn arguments(text: impl Display) -> Failure {
        Failure::new(Code::BAD_ARGUMENTS, text)
    }

    pub fn printed(code: Code) -> Failure {
        Failure { code, place: None, cause: Cause::Printed }
    }

    /// The library would refuse it too, but scripts know these words of etcd.
    pub fn as_from_etcd(code: ApiCode) -> Failure {
        Failure::new(Code::ERROR, code.v3_message().unwrap_or_default())
    }

    pub fn of_system(error: io::Error) -> Failure {
        Failure::new(Code::ERROR, format_args!("the system refuses a thread, a socket or a signal's handler: {error}"))
    }

    /// For `map_err`, where etcdctl has another code than usual.
    pub fn with(code: Code) -> impl Fn(Error) -> Failure {
        move |error| Failure { code, place: None, cause: Cause::Call(error) }
    }

    pub fn at(self, place: impl Display) -> Failure {
        Failure { place: Some(place.to_string()), ..self }
    }

    pub fn report(self, origins: &Origins) -> Code {
        progress::end();
        let label = self.place.map_or("Error".to_owned(), |place| format!("Error: {place}"));
        match self.cause {
            Cause::Text(text) => tell!("{label}: {text}"),
            Cause::Call(error) => print(&label, &error, origins),
            Cause::Printed => {}
        }
        self.code
    }
}

impl From<Error> for Failure {
    fn from(error: Error) -> Failure {
        let is_failed_login = error.api_code() == Some(ApiCode::AUTH_FAILED);
        Failure::with(if is_failed_login { Code::BAD_CONNECTION } else { Code::ERROR })(error)
    }
}

/// For `?` after a write to stdout. Any other error of the system needs words of its own.
impl From<io::Error> for Failure {
    fn from(error: io::Error) -> Failure {
        Failure::new(Code::IO, format_args!("the output cannot be written: {error}"))
    }
}

impl Ctl {
    /// Prints a failure, and returns its exit code.
    pub fn report(&self, failure: Failure) -> Code {
        let call = if let Cause::Call(error) = &failure.cause { Some(error.clone()) } else { None };
        let code = failure.report(&self.origins());
        if let Some(error) = call {
            self.compat.note_failure(&error);
        }
        code
    }

    /// Prints the error of a command that goes on with its other endpoints.
    pub fn print_error(&self, label: &str, error: &Error) {
        print(label, error, &self.origins());
        self.compat.note_failure(error);
    }

    /// For a failure that must not wait for other threads.
    pub fn exit(&self, failure: Failure) -> ! {
        // No response of another thread is cut short.
        let _stdout = io::stdout().lock();
        std::process::exit(self.report(failure).0.into())
    }

    fn origins(&self) -> Origins {
        self.origins.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

/// The line that etcdctl would print comes first, and the library's message explains it.
fn print(label: &str, error: &Error, origins: &Origins) {
    match etcd_words(error) {
        Some(words) => tell!("{label}: {}\nDetails: {}", escaped(words), escaped(message(error))),
        None => tell!("{label}: {}", escaped(error_text(error))),
    }
    for hint in origins.hints(error) {
        tell!("{hint}");
    }
}

/// What etcdctl prints for this error, if that is a fixed text. Scripts search for it.
pub fn etcd_words(error: &Error) -> Option<&str> {
    match error.kind() {
        ErrorKind::DeadlineExceeded => Some("context deadline exceeded"),
        ErrorKind::Canceled => Some("context canceled"),
        _ => {
            let mut said = error.api_message().into_iter().chain(error.api_cause());
            said.find(|text| text.starts_with("etcdserver: ")).or(error.api_code().and_then(ApiCode::v3_message))
        }
    }
}

/// The library's message together with etcdctl's words, on one line.
pub fn error_text(error: &Error) -> String {
    let message = message(error);
    match etcd_words(error) {
        // Scripts know an unreachable cluster by those words, although there was no need to wait here.
        _ if had_no_connection(error) => {
            format!("{message} (etcdctl would wait, and then say: context deadline exceeded)")
        }
        Some(words) => format!("{words}: {message}"),
        None => message,
    }
}

/// Prints the error of a command that goes on.
pub fn warn(error: &Error) {
    tell!("Warning: {}", escaped(message(error)));
}

pub fn tell_terminal(line: impl Display) {
    if Stream::Stderr.is_terminal() {
        tell!("{line}");
    }
}

/// Whether the cluster could not be reached, which a long command waits out.
pub fn is_outage(error: &Error) -> bool {
    error.is_unreachable() || error.kind() == ErrorKind::DeadlineExceeded
}
