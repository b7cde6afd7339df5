//! What clap lacks: options that stand before their command, and suggestions for short words.

use std::ffi::{OsStr, OsString};

use clap::{Arg, Command, ValueHint};

/// A part of a command line.
pub enum Item<'a> {
    /// An option with its value, which are one word or two. An unknown option has no definition.
    Option(Option<&'a Arg>, &'a [OsString]),
    /// A word with its position.
    Argument(usize, &'a OsString),
    /// `--`, and all words after it.
    Literal(&'a [OsString]),
}

/// Divides the words by the options of `root` and of all commands below it.
pub fn items<'a>(root: &'a Command, words: &'a [OsString]) -> impl Iterator<Item = Item<'a>> {
    let mut rest = words;
    std::iter::from_fn(move || {
        let word = rest.first()?;
        if word == "--" {
            return Some(Item::Literal(std::mem::take(&mut rest)));
        }
        if word == "-" || !word.as_encoded_bytes().starts_with(b"-") {
            let position = words.len() - rest.len();
            rest.split_off_first();
            return Some(Item::Argument(position, word));
        }
        let text = word.to_string_lossy();
        let name = text.split('=').next().unwrap_or_default();
        let option = find_option(root, name);
        let takes_next_word = name == text && option.is_some_and(|option| option.get_action().takes_values());
        let length = if takes_next_word { rest.len().min(2) } else { 1 };
        Some(Item::Option(option, rest.split_off(..length)?))
    })
}

/// Finds an option such as `--rev` or `-w` in `command`, or in any command below it.
pub fn find_option<'a>(command: &'a Command, name: &str) -> Option<&'a Arg> {
    let is_named = |option: &&Arg| match name.strip_prefix("--") {
        Some(long) => option.get_long() == Some(long),
        None => option.get_short().is_some_and(|short| name == format!("-{short}")),
    };
    let own = command.get_arguments().find(is_named);
    own.or_else(|| command.get_subcommands().find_map(|below| find_option(below, name)))
}

/// The position of the first word that is neither an option nor the value of one.
pub fn first_argument(root: &Command, words: &[OsString]) -> Option<usize> {
    items(root, words).find_map(|item| match item {
        Item::Argument(position, _) => Some(position),
        _ => None,
    })
}

/// Whether the next word may be the value of a long option that no command has.
fn ends_with_unknown_option(root: &Command, words: &[OsString]) -> bool {
    let Some(Item::Option(None, [word])) = items(root, words).last() else { return false };
    let word = word.as_encoded_bytes();
    word.starts_with(b"--") && !word.contains(&b'=')
}

/// A command line, without the program's name, divided into its commands and the rest.
pub struct Line<'a> {
    /// The last command that it names, or the root.
    pub command: &'a Command,
    /// The full names, such as `lease` and `grant`.
    pub names: Vec<&'a str>,
    pub rest: Vec<OsString>,
    /// The word that stands where a command should, and is none.
    pub unknown: Option<String>,
}

impl<'a> Line<'a> {
    pub fn new(
        root: &'a Command,
        words: Vec<OsString>,
        find: fn(&'a Command, &OsStr) -> Option<&'a Command>,
    ) -> Line<'a> {
        let mut line = Line { command: root, names: Vec::new(), rest: words, unknown: None };
        while line.command.has_subcommands()
            && let Some(position) = first_argument(root, &line.rest)
        {
            let word = line.rest.remove(position);
            let Some(found) = find(line.command, &word) else {
                // It may be the password of a mistaken option, which clap then refuses by its name.
                if line.rest.get(..position).is_some_and(|before| ends_with_unknown_option(root, before)) {
                    continue;
                }
                line.unknown = Some(word.to_string_lossy().into_owned());
                break;
            };
            line.names.push(found.get_name());
            line.command = found;
        }
        line
    }

    /// The words for clap, with a program's name and the commands first.
    pub fn sorted(&self) -> impl Iterator<Item = OsString> {
        ["etcdc"].into_iter().chain(self.names.iter().copied()).map(OsString::from).chain(self.rest.iter().cloned())
    }
}

/// Lets each option's value begin with '-', and keeps shells from completing it as a file unless it is one.
pub fn with_plain_values(command: Command) -> Command {
    let plain = |argument: Arg| {
        if !argument.get_action().takes_values() {
            return argument;
        }
        let is_file = argument.get_value_names().is_some_and(|names| names.iter().any(|name| name == "FILE"));
        let is_option = !argument.is_positional();
        argument.allow_hyphen_values(is_option).value_hint(if is_file { ValueHint::FilePath } else { ValueHint::Other })
    };
    command.mut_args(plain).mut_subcommands(with_plain_values)
}

/// The known word that was probably meant.
pub fn nearest<'a>(typed: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let typed = typed.to_lowercase();
    let max_typos = if typed.len() < 6 { 1 } else { 2 };
    let distance = |word: &&str| strsim::osa_distance(&typed, word);
    let is_near = |word: &&str| {
        let is_typo = distance(word) < typed.len() && distance(word) <= max_typos;
        // As with "snap" for "snapshot", and "delete" for "del".
        let begins_alike = typed.len().min(word.len()) >= 3 && (typed.starts_with(word) || word.starts_with(&typed));
        is_typo || begins_alike
    };
    known.into_iter().filter(is_near).min_by_key(distance)
}
