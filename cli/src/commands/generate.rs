//! The completions and the options of the manual page, from the definitions of the command line.

use std::io::{self, Write};

use clap::{Arg, Command, ValueEnum};
use clap_complete::Shell;

use crate::failure::{Exit, Result};
use crate::output::{Out, write_completion};
use crate::{arguments, ctl};

/// mandoc's limit for a line of text.
const MANUAL_COLUMNS: usize = 79;

#[derive(Clone, Copy, ValueEnum)]
pub enum File {
    Bash,
    Zsh,
    Fish,
    ManualOptions,
}

pub fn run(file: File, out: &mut Out) -> Result {
    match file {
        File::Bash => write_completion(out, Shell::Bash, whole_program())?,
        File::Zsh => write_completion(out, Shell::Zsh, whole_program())?,
        File::Fish => write_completion(out, Shell::Fish, whole_program())?,
        File::ManualOptions => write_manual(out)?,
    }
    Ok(Exit::Done)
}

/// The global options are copied into each command, because those of ctl are others.
fn whole_program() -> Command {
    let own = arguments::definition();
    let globals: Vec<Arg> = own.get_arguments().map(|option| option.clone().global(false)).collect();
    let with_globals = |command: Command| command.version(etcd_client::VERSION).args(&globals);
    let commands =
        own.get_subcommands().filter(|command| !command.is_hide_set()).map(|command| match command.get_name() {
            "ctl" => ctl::definition().name("ctl").about(command.get_about().cloned().unwrap_or_default()),
            _ => with_globals(command.clone()),
        });
    let root = Command::new("etcdc").disable_help_flag(true).disable_version_flag(true).disable_help_subcommand(true);
    with_globals(root).subcommands(commands)
}

fn write_manual(out: &mut Out) -> io::Result<()> {
    let own = arguments::definition();
    write_options(out, "For every command:", &own)?;
    for command in own.get_subcommands() {
        write_options(out, &format!("For\n.Cm {} :", command.get_name()), command)?;
    }
    Ok(())
}

fn write_options(out: &mut Out, title: &str, command: &Command) -> io::Result<()> {
    if command.get_arguments().all(Arg::is_positional) {
        return Ok(());
    }
    writeln!(out, ".Pp\n{title}\n.Bl -tag -width Ds")?;
    for option in command.get_arguments() {
        let Some(long) = option.get_long() else { continue };
        write!(out, ".It ")?;
        if let Some(short) = option.get_short() {
            write!(out, "Fl {short} , ")?;
        }
        write!(out, "Fl -{long}")?;
        if option.get_action().takes_values() {
            let choices: Vec<String> =
                option.get_possible_values().iter().map(|value| value.get_name().to_owned()).collect();
            let name = option.get_value_names().unwrap_or_default().join(" ").to_lowercase();
            if choices.is_empty() { write!(out, " Ar {name}")? } else { write!(out, " Cm {}", choices.join(" | "))? }
        }
        writeln!(out)?;
        let help = option.get_long_help().or(option.get_help()).map(ToString::to_string).unwrap_or_default();
        write_sentences(out, &help)?;
    }
    writeln!(out, ".El")
}

/// mdoc wants each sentence on a new line.
fn write_sentences(out: &mut Out, text: &str) -> io::Result<()> {
    let wrapping = textwrap::Options::new(MANUAL_COLUMNS).word_splitter(textwrap::WordSplitter::NoHyphenation);
    for sentence in text.split("\n\n").flat_map(|paragraph| paragraph.split(". ")) {
        let sentence = format!("{}.", sentence.trim_end_matches('.')).replace('\\', "\\e").replace("--", "\\-\\-");
        for line in textwrap::wrap(&sentence, &wrapping) {
            // A line that begins with one of these would be a macro.
            let guard = if line.starts_with(['.', '\'']) { "\\&" } else { "" };
            writeln!(out, "{guard}{line}")?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_definitions_are_consistent() {
        crate::arguments::definition().debug_assert();
        crate::ctl::definition().debug_assert();
        super::whole_program().debug_assert();
    }
}
