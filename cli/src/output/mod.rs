//! What all commands print with: stdout, lines on stderr, escaped text, JSON and the progress line.

pub mod json;
pub mod progress;
pub mod text;

use std::fmt;
use std::fs::File;
use std::io::{self, BufWriter, IsTerminal, Write};
use std::sync::LazyLock;

const BUFFER_BYTES: usize = 64 << 10;

/// Stdout. What stays in its buffer is written at the end of the command.
pub type Out = BufWriter<Stdout>;

/// Call it before anything is opened, because that would take the place of a closed stdout.
pub fn stdout() -> Out {
    static IS_OPEN: LazyLock<bool> = LazyLock::new(|| as_file(io::stdout()).is_ok());
    // On a terminal, the lines must keep their order with those of stderr.
    BufWriter::with_capacity(if Stream::Stdout.is_terminal() { 0 } else { BUFFER_BYTES }, Stdout { is_open: *IS_OPEN })
}

/// Unlike `io::Stdout`, it does not pretend to write to a closed stream.
pub struct Stdout {
    is_open: bool,
}

impl Write for Stdout {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.is_open { io::stdout().write(bytes) } else { Err(io::Error::other("stdout is closed")) }
    }

    fn flush(&mut self) -> io::Result<()> {
        io::stdout().flush()
    }
}

pub fn write_completion(out: &mut Out, shell: clap_complete::Shell, mut command: clap::Command) -> io::Result<()> {
    // clap_complete panics if a write fails, so it writes to memory.
    let mut script = Vec::new();
    let name = command.get_name().to_owned();
    clap_complete::generate(shell, &mut command, name, &mut script);
    out.write_all(&script)
}

/// One of the three standard streams as a file, which has no buffer and fails if the stream is closed.
#[cfg(unix)]
pub fn as_file(stream: impl std::os::fd::AsFd) -> io::Result<File> {
    stream.as_fd().try_clone_to_owned().map(File::from)
}

#[cfg(windows)]
pub fn as_file(stream: impl std::os::windows::io::AsHandle) -> io::Result<File> {
    stream.as_handle().try_clone_to_owned().map(File::from)
}

#[derive(Clone, Copy)]
pub enum Stream {
    Stdout,
    Stderr,
}

impl Stream {
    /// Asks the system only once, so it can be called for each key.
    pub fn is_terminal(self) -> bool {
        static STDOUT: LazyLock<bool> = LazyLock::new(|| io::stdout().is_terminal());
        static STDERR: LazyLock<bool> = LazyLock::new(|| io::stderr().is_terminal());
        match self {
            Stream::Stdout => *STDOUT,
            Stream::Stderr => *STDERR,
        }
    }
}

/// Like `eprintln`, but makes room in the progress line, and does not panic. Any thread may use it.
macro_rules! tell {
    ($($arguments:tt)*) => { $crate::output::tell_line(format_args!($($arguments)*)) };
}
pub(crate) use tell;

pub fn tell_line(line: fmt::Arguments<'_>) {
    let line = format!("{line}\n");
    // There is no other place to report a failure of stderr.
    progress::suspend(|| io::stderr().write_all(line.as_bytes())).ok();
}
