//! Words a wrong command line, with etcdctl's exit code for it.

use std::error::Error as _;

use clap::error::{ContextKind, ErrorKind};
use clap::{Arg, Command};

use super::synopsis;
use super::values::BadValue;
use crate::ctl::failure::{Code, Failure};
use crate::output::text::escaped;
use crate::words::{self, Item, Line, nearest};

pub fn unknown_command(line: &Line<'_>, word: &str) -> Failure {
    let meant = nearest(word, line.command.get_subcommands().map(Command::get_name).chain(["help"]));
    let word = escaped(word);
    let text = match (line.names.first(), meant) {
        (Some(group), Some(meant)) => format!("{group} has no command '{word}'; did you mean '{meant}'?"),
        (Some(group), None) => format!("{group} has no command '{word}'; 'etcdc ctl {group}' lists them"),
        (None, Some(meant)) => format!("unknown command '{word}'; did you mean '{meant}'?"),
        (None, None) => format!("unknown command '{word}'; 'etcdc ctl --help' lists them"),
    };
    Failure::new(Code::ERROR, text)
}

/// It does not use clap's message, which may quote a password or a value.
pub fn explain(root: &Command, line: &Line<'_>, error: &clap::Error) -> Failure {
    let culprit = error.get(ContextKind::InvalidArg).map(ToString::to_string).unwrap_or_default();
    let name = culprit.trim_start_matches(['<', '[']).split([' ', '[', ']', '=', '>']).next().unwrap_or_default();
    if let Some(bad) = error.source().and_then(|source| source.downcast_ref::<BadValue>()) {
        return bad.of(name);
    }
    let begins_with_name = |item| match item {
        Item::Option(_, [word, ..]) => Some(word.to_string_lossy()).filter(|word| word.starts_with(name)),
        _ => None,
    };
    match (error.kind(), words::items(root, &line.rest).find_map(begins_with_name)) {
        (ErrorKind::UnknownArgument, Some(word)) if name.len() > 1 => unknown_flag(root, line, name, &word),
        (ErrorKind::InvalidUtf8, _) => Failure::arguments("names, passwords and URLs must be UTF-8"),
        (ErrorKind::InvalidValue, Some(_)) => Failure::new(Code::ERROR, format_args!("{name} needs a value")),
        _ => {
            let synopsis = synopsis(line.command);
            let arguments = if synopsis.is_empty() { "no arguments" } else { &synopsis };
            Failure::arguments(format_args!("{} takes {arguments}", line.names.join(" ")))
        }
    }
}

/// `name` is what clap has refused, such as `-p` of the `word` `-prefix`.
fn unknown_flag(root: &Command, line: &Line<'_>, name: &str, word: &str) -> Failure {
    let typed = word.trim_start_matches('-').split('=').next().unwrap_or_default();
    let own = line.command.get_arguments().filter_map(Arg::get_long);
    let is_of_another_command = !line.names.is_empty() && words::find_option(root, name).is_some();
    let text = if is_of_another_command {
        let suggestion = nearest(typed, own).map(|meant| format!("; did you mean --{meant}?"));
        format!("{} has no flag {name}{}", line.names.join(" "), suggestion.unwrap_or_default())
    } else {
        match nearest(typed, root.get_arguments().filter_map(Arg::get_long).chain(own)) {
            Some(meant) => format!("unknown flag: {}; did you mean --{meant}?", escaped(name)),
            None => format!("unknown flag: {}; put -- before an argument that begins with '-'", escaped(name)),
        }
    };
    Failure::new(Code::ERROR, text)
}
