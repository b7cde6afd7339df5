//! `etcdc ctl`: the commands of etcdctl, with its flags, output and exit codes, and `export`, `import` and `history`.
//!
//! Start reading at `line/commands/mod.rs`, which defines the commands, and then at `run` here.

mod auth;
mod client;
mod cluster;
mod compat;
pub mod data;
mod failure;
mod line;
mod lock;
pub mod output;

use std::ffi::OsString;
use std::io::Write;
use std::sync::{Mutex, OnceLock};

use clap::ValueEnum;
use clap_complete::Shell;

use self::compat::Compat;
use self::failure::{Code, Failure, Result};
use self::line::commands::{Command, Member};
pub use self::line::definition;
use self::line::flags::Flags;
use self::line::{Parsed, not_offered};
use self::output::{Format, Header, Style};
use crate::advice::Origins;
use crate::output::{Out, progress, write_completion};

/// The name by which the program was called.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Name {
    Etcdc,
    Etcdctl,
}

/// What the commands share.
pub struct Ctl {
    flags: Flags,
    style: Style,
    compat: Compat,
    /// Made at its first use, so that wrong arguments are refused before a password prompt.
    cluster: OnceLock<client::Cluster>,
    origins: Mutex<Origins>,
    header: OnceLock<Header>,
}

/// `words` lacks the program's name and `ctl`.
pub fn main(words: Vec<OsString>, name: Name) -> u8 {
    let mut out = crate::output::stdout();
    let code = start(words, name, &mut out).unwrap_or_else(|failure| failure.report(&Origins::default()));
    progress::end();
    match out.flush() {
        Err(error) if code == Code::DONE => Failure::from(error).report(&Origins::default()).0,
        _ => code.0,
    }
}

fn start(words: Vec<OsString>, name: Name, out: &mut Out) -> Result<Code> {
    #[cfg(unix)]
    if let Some(code) = lock::run_if_guard(&words) {
        return code;
    }
    if let Some(code) = not_offered::pass_on(&words) {
        return code;
    }
    let (command, flags) = match line::parse(words)? {
        Parsed::Run(command, flags) => (command, flags.with_variables()?),
        Parsed::Help(text) => {
            write!(out, "{text}")?;
            return Ok(Code::DONE);
        }
    };
    let ctl = Ctl {
        style: Style::of(&flags)?,
        compat: Compat::of(&flags, name)?,
        flags,
        cluster: OnceLock::new(),
        origins: Mutex::default(),
        header: OnceLock::new(),
    };
    refuse_format(&command, ctl.style.format)?;
    let code = run(&ctl, *command, out).inspect(|_| ctl.close());
    Ok(code.unwrap_or_else(|failure| ctl.report(failure)))
}

/// This comes before the command, so that nothing is changed without being reported.
fn refuse_format(command: &Command, format: Format) -> Result {
    let is_endpoint = matches!(command, Command::Endpoint(_));
    let has_table = is_endpoint || matches!(command, Command::History(_) | Command::Member(Member::List { .. }));
    match format {
        Format::Table if !has_table => {
            Err(Failure::new(Code::BAD_FEATURE, "only history, 'member list' and the endpoint commands have -w table"))
        }
        Format::Protobuf if is_endpoint => {
            Err(Failure::new(Code::BAD_FEATURE, "the endpoint commands have no -w protobuf"))
        }
        _ => Ok(()),
    }
}

fn run(ctl: &Ctl, command: Command, out: &mut Out) -> Result<Code> {
    match command {
        Command::Get(get) => data::kv::get(ctl, &get, out)?,
        Command::Put(put) => data::kv::put(ctl, put, out)?,
        Command::Del(del) => data::kv::del(ctl, &del, out)?,
        Command::Txn { interactive } => data::txn::run(ctl, interactive, out)?,
        Command::Watch(watch) => return data::watch::run(ctl, watch),
        Command::History(history) => data::history::run(ctl, &history, out)?,
        Command::Export(export) => data::export::run(ctl, &export)?,
        Command::Import(import) => return data::import::run(ctl, &import, out),
        Command::Compaction { revision, physical } => data::kv::compact(ctl, revision, physical, out)?,
        Command::Lease(lease) => data::lease::run(ctl, lease, out)?,
        Command::Lock(lock) => return lock::lock(ctl, &lock, out),
        Command::Elect(elect) => return lock::elect(ctl, &elect, out),
        Command::Member(member) => cluster::member::run(ctl, member, out)?,
        Command::MoveLeader { id } => cluster::member::move_leader(ctl, id, out)?,
        Command::Endpoint(endpoint) => return cluster::endpoint::run(ctl, endpoint, out),
        Command::Alarm(alarm) => cluster::alarms(ctl, alarm, out)?,
        Command::Defrag(scope) => return cluster::database::defragment(ctl, scope, out),
        Command::Snapshot(snapshot) => cluster::database::snapshot(ctl, snapshot, out)?,
        Command::Downgrade(downgrade) => cluster::downgrade(ctl, downgrade, out)?,
        Command::MakeMirror(mirror) => return data::make_mirror::run(ctl, &mirror),
        Command::Auth(auth) => auth::run(ctl, auth, out)?,
        Command::User(user) => auth::user::run(ctl, user, out)?,
        Command::Role(role) => auth::role::run(ctl, role, out)?,
        Command::Completion { shell } => completion(&shell, out)?,
        Command::Version => writeln!(out, "etcdc version: {}\nAPI version: 3.7", etcd_client::VERSION)?,
    }
    Ok(Code::DONE)
}

fn completion(name: &str, out: &mut Out) -> Result {
    let shell =
        Shell::from_str(name, false).ok().filter(|shell| matches!(shell, Shell::Bash | Shell::Zsh | Shell::Fish));
    let problem = || Failure::new(Code::ERROR, "there is completion only for bash, zsh and fish");
    Ok(write_completion(out, shell.ok_or_else(problem)?, definition())?)
}
