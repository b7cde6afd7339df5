//! Which etcd the servers of the tests are: one with the v2 API, or a newer one. scripts/etcd-version gets both.
//!
//! `ETCD_TEST_SERVER=3.7` makes all servers of a run of that version, and `without-v2` is the first without that API; `ETCD_BINARY`
//! is the path of any other that has v2.

use std::collections::BTreeMap;
use std::io;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::{Mutex, OnceLock, PoisonError};

use crate::stage::{command_without_settings, repository, text_of};

/// The API that the tests look at a server with, and that a client finds there.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Api {
    V2,
    V3,
}

impl Api {
    /// That of the servers which are started without another wish.
    pub fn of_this_run() -> Api {
        if version_of_this_run().is_some() { Api::V3 } else { Api::V2 }
    }
}

/// None for the etcd that has v2.
fn version_of_this_run() -> Option<&'static str> {
    static VERSION: OnceLock<Option<String>> = OnceLock::new();
    let version =
        VERSION.get_or_init(|| std::env::var("ETCD_TEST_SERVER").ok().filter(|it| !matches!(&**it, "" | "3.4")));
    version.as_deref()
}

/// An etcd that can be run.
#[derive(Clone, Debug)]
pub(crate) struct EtcdProgram {
    path: PathBuf,
    /// None where it depends on the machine.
    version: Option<String>,
}

impl EtcdProgram {
    pub(crate) fn of_this_run() -> Self {
        match version_of_this_run() {
            Some(version) => Self::of_version(version),
            None => Self { path: etcd_with_v2(), version: None },
        }
    }

    /// Panics where there can be none: tests for which that is no failure ask [`skips_without`] first.
    pub(crate) fn of_version(version: &str) -> Self {
        let path = path_of(version).unwrap_or_else(|why| panic!("{why}"));
        Self { path, version: Some(version.into()) }
    }

    /// Whether it is older than the flag that switches v2 off.
    pub(crate) fn always_serves_v2(&self) -> bool {
        matches!(self.version.as_deref(), Some("2.3" | "3.1"))
    }

    /// A command that runs it without the `ETCD_*` variables, which etcd would take for flags.
    pub(crate) fn command(&self) -> Command {
        command_without_settings(&self.path)
    }

    /// Whether it serves v2 unless a test overrides that: 3.5 has v2 as an option, which upgrades from 3.4 enable.
    pub(crate) fn usual_api(&self) -> Api {
        if matches!(self.version.as_deref(), None | Some("2.3" | "3.1" | "3.2" | "3.3")) { Api::V2 } else { Api::V3 }
    }

    /// Whether it has the flag, which came with etcd 3.2. etcd 3.6 dropped it together with the v2 API.
    pub(crate) fn knows_enable_v2(&self) -> bool {
        match self.version.as_deref() {
            Some("3.2" | "3.3" | "3.4" | "3.5.5" | "3.5" | "with-v2") => true,
            Some("2.3" | "3.1" | "3.6" | "3.7") => false,
            _ => {
                static ANSWER: OnceLock<bool> = OnceLock::new();
                *ANSWER.get_or_init(|| {
                    let help = self.command().arg("--help").output().unwrap_or_else(|error| missing_etcd(&error));
                    text_of(&help).contains("--enable-v2")
                })
            }
        }
    }
}

/// The etcd that serves both APIs, whatever version comes first in PATH.
pub fn etcd_with_v2() -> PathBuf {
    let found = || path_of("with-v2").unwrap_or_else(|why| panic!("{why}"));
    std::env::var_os("ETCD_BINARY").map_or_else(found, PathBuf::from)
}

/// A command for a tool of etcd, such as etcdctl: the one that came with the tests' etcd, or else the one in PATH.
pub fn etcd_tool(name: &str) -> Command {
    let beside = path_of("with-v2").ok().map(|etcd| etcd.with_file_name(name));
    match beside {
        Some(tool) if tool.exists() => command_without_settings(tool),
        _ => command_without_settings(name),
    }
}

/// Reports which of these versions are not built yet, and whether there are any. Build them to run their tests.
pub fn skips_without(versions: &[&str]) -> bool {
    let missing = versions.iter().filter_map(|version| ask(&[version, "--if-built"]).err());
    missing.map(|why| crate::report_skip(why.trim_start_matches("SKIPPED: "))).count() > 0
}

/// It may take minutes the first time.
fn path_of(version: &str) -> Result<PathBuf, String> {
    static KNOWN: Mutex<BTreeMap<String, Result<PathBuf, String>>> = Mutex::new(BTreeMap::new());
    let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
    known.entry(version.into()).or_insert_with(|| ask(&[version])).clone()
}

/// What scripts/etcd-version says, or its word for why there is none.
fn ask(arguments: &[&str]) -> Result<PathBuf, String> {
    let mut script = Command::new(repository().join("scripts/etcd-version"));
    let said = script.args(arguments).stdin(Stdio::null()).output().expect("run scripts/etcd-version");
    if said.status.success() {
        Ok(PathBuf::from(String::from_utf8_lossy(&said.stdout).trim_end()))
    } else {
        Err(String::from_utf8_lossy(&said.stderr).trim_end().to_owned())
    }
}

/// Says how to get an etcd.
pub(crate) fn missing_etcd(error: &io::Error) -> ! {
    panic!(
        "cannot run etcd ({error}). These tests need a real one: `scripts/etcd-version with-v2` gets it, \
         or set ETCD_BINARY to the path of an etcd 3.3 to 3.5, or ETCD_TEST_SERVER=3.7 to have that one built."
    )
}
