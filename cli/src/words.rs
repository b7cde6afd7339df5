//! Lets a command's options stand before its name, which clap does not.

use std::ffi::{OsStr, OsString};

use clap::{Arg, Command};

/// A command line whose commands were moved to the front.
pub struct Sorted {
    /// The program's name, the commands, and all other words in their order.
    pub words: Vec<OsString>,
    /// The commands by their full names, such as `lease` and `grant`.
    pub commands: Vec<String>,
    /// The word that stands where a command should, and is none.
    pub unknown: Option<String>,
}

/// `words` begins with the program's name.
pub fn sort(root: &Command, mut words: Vec<OsString>) -> Sorted {
    let mut commands = Vec::new();
    let mut unknown = None;
    let mut current = root;
    while current.has_subcommands() {
        let start = commands.len() + 1;
        let Some(position) = first_argument(root, &words, start) else { break };
        let Some(word) = words.get(position) else { break };
        let Some(found) = current.find_subcommand(word) else {
            unknown = Some(word.to_string_lossy().into_owned());
            break;
        };
        let word = words.remove(position);
        words.insert(start, word);
        commands.push(found.get_name().to_owned());
        current = found;
    }
    Sorted { words, commands, unknown }
}

/// The position of the first word from `start` on that is neither an option nor the value of one.
pub fn first_argument(root: &Command, words: &[OsString], start: usize) -> Option<usize> {
    let mut rest = words.iter().enumerate().skip(start);
    while let Some((position, word)) = rest.next() {
        if word == "--" {
            return None;
        }
        if word == "-" || !word.as_encoded_bytes().starts_with(b"-") {
            return Some(position);
        }
        if takes_next_word(root, word) {
            rest.next();
        }
    }
    None
}

/// Whether that is so in `command` or any command below it.
fn takes_next_word(command: &Command, word: &OsStr) -> bool {
    let is_named = |option: &&Arg| {
        option.get_long().is_some_and(|long| *word == *format!("--{long}"))
            || option.get_short().is_some_and(|short| *word == *format!("-{short}"))
    };
    match command.get_arguments().find(is_named) {
        Some(option) => option.get_action().takes_values() && !option.is_require_equals_set(),
        None => command.get_subcommands().any(|below| takes_next_word(below, word)),
    }
}
