//! etcdc's own commands, which use the keys API.

mod cluster;
pub mod generate;
mod health;
pub mod read;
pub mod watch;
pub mod write;

use std::ffi::OsString;
use std::io::Write;

use clap::FromArgMatches;
use clap::error::{ContextKind, ErrorKind};
use etcd_client::keys::Response;

use crate::arguments::{self, Arguments, Command};
use crate::connection::Connection;
use crate::failure::{Exit, Failure, Result};
use crate::output::text::escaped;
use crate::output::{self, Out, json, progress};
use crate::words::{self, Item, Line};
use crate::{ctl, migrate, serve_v2};

/// `words` lacks the program's name.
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
    let definition = arguments::definition();
    let line = Line::new(&definition, words, |parent, name| parent.find_subcommand(name));
    if let Some(unknown) = &line.unknown {
        return Err(unknown_command(&definition, unknown));
    }
    let parsed = definition.clone().try_get_matches_from(line.sorted());
    let Arguments { command, global } = match parsed.and_then(|matches| Arguments::from_arg_matches(&matches)) {
        Ok(arguments) => arguments,
        Err(error) if error.kind() == ErrorKind::DisplayVersion => {
            writeln!(out, "etcdc {}", etcd_client::VERSION)?;
            return Ok(Exit::Done);
        }
        Err(help) if !help.use_stderr() => {
            write!(out, "{help}")?;
            return Ok(Exit::Done);
        }
        Err(error) => return Err(wrong_usage(&definition, &line, &error)),
    };
    let connect = |name| Connection::open(&global, name);
    match command {
        Command::Get(get) => get.run(&global, &connect("get")?, out),
        Command::Set(set) => {
            let is_literal = |item: Item<'_>| matches!(item, Item::Literal([_, _, ..]));
            let is_value_literal = words::items(&definition, &line.rest).any(is_literal);
            set.run(is_value_literal, &global, &connect("set")?, out)
        }
        Command::Mk(mk) => mk.run(&global, &connect("mk")?, out),
        Command::Rm(rm) => rm.run(&global, &connect("rm")?, out),
        Command::Ls(ls) => ls.run(&global, &connect("ls")?, out),
        Command::Watch(watch) => watch.run(&global, &connect("watch")?, out),
        Command::Migrate(arguments) => migrate::run(&global, &arguments, out),
        Command::ServeV2(arguments) => serve_v2::run(&global, &arguments),
        Command::Ctl => Err(Failure::usage(CTL_OPTIONS)),
        Command::Health => health::run(&global, &connect("health")?, out),
        Command::Members => cluster::members(&global, &connect("members")?, out),
        Command::Version => cluster::version(&global, &connect("version")?, out),
        Command::Help { words } => help(words, out),
        Command::Generate { file } => generate::run(file, out),
    }
}

const CTL_OPTIONS: &str = "ctl takes only its own options: see 'etcdc ctl --help'";

fn help(mut words: Vec<OsString>, out: &mut Out) -> Result {
    words.push("--help".into());
    if words.first().is_none_or(|word| word != "ctl") {
        return run(words, out);
    }
    words.remove(0);
    Ok(if ctl::main(words, ctl::Name::Etcdc) == 0 { Exit::Done } else { Exit::Usage })
}

fn unknown_command(definition: &clap::Command, word: &str) -> Failure {
    let problem = format!("there is no command '{}'", escaped(word));
    if ctl::definition().find_subcommand(word).is_some() {
        return Failure::usage(format_args!("{problem}; that of etcdctl is 'etcdc ctl {word}'"));
    }
    let shown = definition.get_subcommands().filter(|command| !command.is_hide_set());
    match words::nearest(word, shown.map(clap::Command::get_name)) {
        Some(meant) => Failure::usage(format_args!("{problem}\nDid you mean '{meant}'?")),
        None => Failure::usage(problem),
    }
}

fn wrong_usage(definition: &clap::Command, line: &Line<'_>, error: &clap::Error) -> Failure {
    if error.kind() == ErrorKind::MissingSubcommand {
        return Failure::usage("a command is missing");
    }
    if line.names == ["ctl"] {
        return Failure::usage(CTL_OPTIONS);
    }
    let culprit = error.get(ContextKind::InvalidArg).map(ToString::to_string).unwrap_or_default();
    let is_option_of = |root: &clap::Command| {
        error.kind() == ErrorKind::UnknownArgument && words::find_option(root, &culprit).is_some()
    };
    if is_option_of(definition) {
        return Failure::usage(format_args!("{} has no option {culprit}", line.command.get_name()));
    }
    // clap's last line would repeat ours.
    let text = error.to_string();
    let is_shown = |line: &&str| !line.is_empty() && !line.starts_with("For more information");
    let mut lines: Vec<String> = text.trim_start_matches("error: ").split('\n').filter(is_shown).map(escaped).collect();
    if is_option_of(&ctl::definition()) {
        lines.push("The options of etcdctl belong to 'etcdc ctl'.".to_owned());
    }
    if line.names == ["set"] && error.kind() == ErrorKind::MissingRequiredArgument {
        lines.push("A VALUE that begins with '-' stands after --, as in: etcdc set KEY -- -1".to_owned());
    }
    Failure::usage(lines.join("\n"))
}

/// Prints a response of the keys API as etcd's v2 would send it.
fn write_response(out: &mut Out, connection: &Connection, response: &Response) -> Result<()> {
    let text = response.to_json().map_err(|error| connection.reporter.fail(None, &error))?;
    Ok(json::write_text(out, &text)?)
}
