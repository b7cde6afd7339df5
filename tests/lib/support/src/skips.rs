//! How a test says that it has left something out. CI fails on these lines.

use std::fmt::Display;
use std::io::Write;
use std::process::Command;

/// Prints what was skipped, and why. Unlike with `eprintln!`, the line also shows when the test passes.
pub fn report_skip(what: impl Display) {
    // One write, so that the output of other tests cannot split the line.
    std::io::stderr().write_all(format!("SKIPPED: {what}\n").as_bytes()).expect("write to stderr");
}

/// Returns whether the program is missing, and reports a skip if it is.
pub fn skips_without_program(program: &str) -> bool {
    let is_missing = Command::new(program).arg("--version").output().is_err();
    if is_missing {
        report_skip(format_args!("the tests that need {program}, which is not installed."));
    }
    is_missing
}
