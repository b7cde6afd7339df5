//! The commands of etcdctl that `ctl` lacks. Those that work on etcd's files can be passed to etcdutl.

use std::ffi::OsString;
use std::io;
use std::process::Command;

use clap::Arg;

use super::flags::plain_variable;
use crate::ctl::failure::{Code, Failure, Result};
use crate::words::{self, Item};

/// Each is a command with its subcommand or flag.
const OF_ETCDUTL: [[&str; 2]; 3] = [["snapshot", "restore"], ["snapshot", "status"], ["defrag", "--data-dir"]];

/// None if the line is for a command of ours.
pub fn pass_on(line: &[OsString]) -> Option<Result<Code>> {
    let root = super::definition();
    let problem = match missing_command(&root, line)?.as_str() {
        "check" => "'check' is not offered: run it with etcd's own etcdctl",
        "diagnosis" => "'diagnosis' is not offered: run it with etcd's own etcdctl, or see 'endpoint status --cluster'",
        name => return Some(run_etcdutl(&root, line, name)),
    };
    Some(Err(Failure::new(Code::ERROR, problem)))
}

/// The flags of these commands are unknown here, so a word that is no command may be the value of one, and is passed over.
fn missing_command(root: &clap::Command, line: &[OsString]) -> Option<String> {
    let mut group = None;
    let mut may_be_value = false;
    for item in words::items(root, line) {
        let word = match item {
            Item::Argument(_, word) | Item::Option(None, [word]) => word.to_string_lossy(),
            Item::Option(..) => {
                may_be_value = false;
                continue;
            }
            Item::Literal(_) => break,
        };
        let name = word.split('=').next().unwrap_or_default();
        match group {
            None if ["check", "diagnosis"].contains(&name) => return Some(name.to_owned()),
            Some(group) if OF_ETCDUTL.contains(&[group, name]) => return Some(format!("{group} {name}")),
            None if root.find_subcommand(name).is_some() => {
                group = root.find_subcommand(name).map(clap::Command::get_name)
            }
            _ if !word.starts_with('-') && !may_be_value => break,
            _ => {}
        }
        may_be_value = word.starts_with('-') && !word.contains('=');
    }
    None
}

fn run_etcdutl(root: &clap::Command, line: &[OsString], name: &str) -> Result<Code> {
    let mut version = plain_variable("ETCDCTL_COMPAT")?;
    let mut etcdutl = Command::new("etcdutl");
    // etcdutl refuses the flags of a connection, which scripts put on every line.
    let is_refused = |flag: &Arg| flag.is_global_set() && !matches!(flag.get_long(), Some("write-out" | "help"));
    for item in words::items(root, line) {
        match item {
            Item::Option(Some(flag), [.., last]) if flag.get_long() == Some("compat") => {
                version = Some(last.to_string_lossy().trim_start_matches("--compat=").to_owned());
            }
            Item::Option(Some(flag), _) if is_refused(flag) => {}
            Item::Option(_, words) | Item::Literal(words) => _ = etcdutl.args(words),
            Item::Argument(_, word) => _ = etcdutl.arg(word),
        }
    }
    let problem = format!("'{name}' works on etcd's files, and needs 'etcdutl {name}', which comes with etcd");
    // Without a version to follow, the command fails, and a script that relies on that may run etcdutl itself.
    if !version.is_some_and(|version| version.starts_with("3.")) {
        return Err(Failure::new(
            Code::ERROR,
            format_args!("{problem}; run that, or set ETCDCTL_COMPAT to have it run"),
        ));
    }
    hand_over(etcdutl)
        .map_err(|error| Failure::new(Code::ERROR, format_args!("{problem}; cannot run it from PATH: {error}")))
}

#[cfg(unix)]
fn hand_over(mut program: Command) -> io::Result<Code> {
    Err(std::os::unix::process::CommandExt::exec(&mut program))
}

#[cfg(windows)]
fn hand_over(mut program: Command) -> io::Result<Code> {
    Ok(program.status()?.code().and_then(|code| u8::try_from(code).ok()).map_or(Code::ERROR, Code))
}
