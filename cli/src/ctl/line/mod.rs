//! The command line of `ctl`: clap reads it, with etcdctl's spellings and exit codes.

pub mod commands;
pub mod flags;
mod mistakes;
pub mod not_offered;
pub mod values;

use std::ffi::{OsStr, OsString};

use clap::error::ErrorKind;
use clap::{Arg, ArgAction, FromArgMatches, Subcommand};

use self::commands::Command;
use self::flags::Flags;
use super::failure::{Failure, Result};
use crate::words::{self, Line};

pub enum Parsed {
    Run(Box<Command>, Flags),
    Help(String),
}

/// The commands and flags as the help and the completions show them.
pub fn definition() -> clap::Command {
    let root = clap::Command::new("etcdctl")
        .args_override_self(true)
        .disable_help_subcommand(true)
        .disable_help_flag(true)
        .max_term_width(80)
        .args(flags::definitions());
    let about = "Runs the commands of etcdctl 3.7 with the v3 API, and export, import and history";
    words::with_plain_values(Command::augment_subcommands(root).about(about).long_about(None))
}

/// `words` lacks the program's name. The lines of `txn` and `watch -i` are read here too.
pub fn parse(mut words: Vec<OsString>) -> Result<Parsed> {
    let root = definition();
    let help =
        words::first_argument(&root, &words).filter(|position| words.get(*position).is_some_and(|word| word == "help"));
    if let Some(position) = help {
        words.remove(position);
    }
    let line = Line::new(&root, words, find_command);
    if let Some(word) = &line.unknown {
        return Err(mistakes::unknown_command(&line, word));
    }
    if help.is_some() {
        return Ok(Parsed::Help(help_of(&line)));
    }
    let matches = match with_valued_switches(root.clone()).try_get_matches_from(line.sorted()) {
        Ok(matches) if !line.command.has_subcommands() => matches,
        Err(error) if error.use_stderr() && !is_missing_command(error.kind()) => {
            return Err(mistakes::explain(&root, &line, &error));
        }
        _ => return Ok(Parsed::Help(help_of(&line))),
    };
    let command = Command::from_arg_matches(&matches).map_err(Failure::arguments)?;
    Ok(Parsed::Run(Box::new(command), Flags::of(&matches)))
}

fn is_missing_command(kind: ErrorKind) -> bool {
    matches!(kind, ErrorKind::MissingSubcommand | ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand)
}

/// Like etcdctl, it accepts an unambiguous beginning, such as "compact".
fn find_command<'a>(parent: &'a clap::Command, word: &OsStr) -> Option<&'a clap::Command> {
    let word = word.to_str().filter(|word| !word.is_empty())?;
    let fitting: Vec<_> = parent.get_subcommands().filter(|command| command.get_name().starts_with(word)).collect();
    match fitting.as_slice() {
        [only] => Some(only),
        _ => parent.find_subcommand(word),
    }
}

/// Lets each switch have a value, as in `--prefix=false`. In the help, that would only be noise.
fn with_valued_switches(command: clap::Command) -> clap::Command {
    let valued = |switch: Arg| {
        if !matches!(switch.get_action(), ArgAction::SetTrue) {
            return switch;
        }
        let switch = switch.action(ArgAction::Set).num_args(0..=1).require_equals(true).default_missing_value("true");
        if switch.is_global_set() {
            switch.value_parser(clap::value_parser!(String))
        } else {
            let is_on = switch.get_default_values() == ["true"];
            switch.default_value(is_on.to_string()).value_parser(values::switch)
        }
    };
    command.mut_args(valued).mut_subcommands(with_valued_switches)
}

/// A command's arguments, as in "KEY [VALUE]".
fn synopsis(command: &clap::Command) -> String {
    let shown = |argument: &Arg| {
        let name = argument.get_value_names().unwrap_or_default().join(" ");
        match argument.get_action() {
            ArgAction::Append => format!("[-- {name}...]"),
            _ if argument.is_required_set() => name,
            _ => format!("[{name}]"),
        }
    };
    if command.has_subcommands() {
        return "COMMAND".to_owned();
    }
    command.get_positionals().map(shown).collect::<Vec<_>>().join(" ")
}

fn help_of(line: &Line<'_>) -> String {
    let synopsis = synopsis(line.command);
    let parts = ["etcdc ctl [FLAG...]"].into_iter().chain(line.names.iter().copied()).chain([synopsis.as_str()]);
    let usage = parts.collect::<Vec<_>>().join(" ").trim_end().to_owned();
    let mut shown = line.command.clone().override_usage(usage).max_term_width(80);
    shown = shown.disable_help_flag(true).disable_help_subcommand(true);
    let text = shown.render_help().to_string();
    // The long list would push what was asked for off the screen.
    if line.names.is_empty() { text } else { text + "\n'etcdc ctl --help' lists the flags that every command takes.\n" }
}
