//! etcdc's own commands, which use the keys API.

use std::ffi::OsString;
use std::io::Write;

use clap::{CommandFactory, Parser};

use crate::arguments::{Arguments, Command};
use crate::failure::{Exit, Failure, Result};
use crate::output::{self, Out, progress};
use crate::{migrate, words};

pub fn main(words: Vec<OsString>) -> Exit {
    let mut out = output::stdout();
    let result = run(words, &mut out);
    progress::end();
    let flushed = out.flush();
    match (result, flushed) {
        (Ok(Exit::Done), Err(error)) => Failure::from(error).report(),
        (result, _) => result.unwrap_or_else(Failure::report),
    }
}

fn run(words: Vec<OsString>, out: &mut Out) -> Result {
    let sorted = words::sort(&Arguments::command(), words);
    let Arguments { command, global } = match Arguments::try_parse_from(sorted.words) {
        Ok(arguments) => arguments,
        Err(error) if error.use_stderr() => return Err(Failure::usage(error)),
        Err(help) => {
            write!(out, "{help}")?;
            return Ok(Exit::Done);
        }
    };
    match command {
        Command::Migrate(arguments) => migrate::run(&global, &arguments, out),
    }
}
