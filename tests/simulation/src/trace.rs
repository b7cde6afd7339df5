//! What happened in a run. Every run has a digest of its traffic; the lines are only written when somebody wants them.

use std::cell::{Cell, RefCell};
use std::fmt::{self, Arguments};
use std::time::Duration;

use crate::machine;

thread_local! {
    static MODE: Cell<Lines> = const { Cell::new(Lines::Skip) };
    static LINES: RefCell<Vec<Line>> = const { RefCell::new(Vec::new()) };
    static DIGEST: Cell<u64> = const { Cell::new(0) };
}

/// What becomes of the lines of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Lines {
    Skip,
    Keep,
    /// At once, so that they are seen after a panic too.
    Print,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// A fault, an election or a violation.
    Event,
    /// A call that a fault has made fail, or a warning of the library.
    Notice,
    /// Any other call, and each request and connection.
    Detail,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line {
    pub at: Duration,
    pub level: Level,
    pub text: String,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Trace {
    pub lines: Vec<Line>,
    pub digest: u64,
}

impl fmt::Display for Line {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{:8.3}  {}", self.at.as_secs_f64(), self.text)
    }
}

pub(crate) fn begin(lines: Lines) {
    MODE.set(lines);
    LINES.take();
    DIGEST.set(0);
}

pub(crate) fn end() -> Trace {
    Trace { lines: LINES.take(), digest: DIGEST.get() }
}

pub(crate) fn has_lines() -> bool {
    MODE.get() != Lines::Skip
}

pub(crate) fn write(level: Level, text: Arguments<'_>) {
    let line = || Line { at: machine::now(), level, text: text.to_string() };
    match MODE.get() {
        Lines::Skip => {}
        Lines::Keep => LINES.with_borrow_mut(|lines| lines.push(line())),
        Lines::Print => println!("{}", line()),
    }
}

/// Adds bytes that are sent now to the digest.
pub(crate) fn add_traffic(connection: usize, bytes: &[u8]) {
    // Large values would take a fortieth of a run's time, and they are all alike.
    let (words, rest) = bytes[..bytes.len().min(1024)].as_chunks();
    let words = words.iter().map(|word| u64::from_le_bytes(*word)).chain(rest.iter().map(|byte| u64::from(*byte)));
    let mix = |digest: u64, word: u64| (digest.rotate_left(5) ^ word).wrapping_mul(0x517c_c1b7_2722_0a95);
    DIGEST.set(
        words.chain([machine::now().as_nanos() as u64, connection as u64, bytes.len() as u64]).fold(DIGEST.get(), mix),
    );
}
