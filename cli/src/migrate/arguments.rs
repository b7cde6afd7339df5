//! The command line of `etcdc migrate`. The help and the manual page come from these comments.

use std::ffi::OsString;

use clap::{Args, ValueHint};
use etcd_client::migrate::{Mode, Options, Paths};

use crate::arguments::{filled_bytes, filled_text, path};
use crate::failure::{Failure, Result};
use crate::output::text::escaped;

#[derive(Args)]
#[command(about = None, long_about = None)]
pub struct Arguments {
    /// The keys and directories to copy; by default, the root
    ///
    /// v2 lists no names that begin with an underscore, so give each such key or directory as a further path.
    #[arg(value_name = "PATH", value_parser = path(), value_hint = ValueHint::Other)]
    paths: Vec<OsString>,

    /// Write nothing, and tell what would be done; with -v, for each key
    ///
    /// It also estimates how many bytes of etcd's quota the copy needs. It excludes --follow and --verify.
    #[arg(long)]
    dry_run: bool,

    /// After the copy, apply changes and refreshes until SIGINT or SIGTERM
    ///
    /// Then go through all keys once more, and exit. The deletes that it sees are applied, also those of directories. A
    /// directory that expires over v2 is deleted with its keys, unless its copy has got a TTL. Each path takes an open
    /// file. It excludes --verify.
    #[arg(long)]
    pub follow: bool,

    /// Write nothing, and compare both sides; exit with 3 if they differ
    ///
    /// It compares keys, values, directories, the order of queues, and which keys have a TTL. Copies that were kept count
    /// as differences. So does a path that exists on neither side.
    #[arg(long)]
    verify: bool,

    /// Give in-order keys new names, in the same order
    ///
    /// Without it, a tree with such keys is refused, because entries that are added over v3 could sort before them.
    #[arg(long)]
    renumber: bool,

    /// Carry the TTLs of directories over
    ///
    /// With --follow, that includes their refreshes, their changes and their removal. Without this option, a tree with
    /// such a directory is refused. So is a path inside one, unless the copy has that TTL already. No TTL is put on a copy
    /// that was made without this option, or on keys that were written over v3. A TTL that v3 cannot hold is named, and
    /// the exit code is 7. Nothing then expires sooner than over v2. When a directory expires over v2, a copy with a TTL is
    /// named as kept, and lasts until that ends.
    #[arg(long)]
    directory_ttls: bool,

    /// Write no keys for directories, such as /a/ for /a
    ///
    /// It also deletes those that earlier runs have written. This is for programs that have their own v3 mode, such as
    /// Patroni, which would take such a key for data. Empty directories are then left out. With --verify, a marker is a
    /// difference. It excludes --directory-ttls and --renumber, which need the markers.
    #[arg(long)]
    no_markers: bool,

    /// Let the source win over what others have written or deleted over v3
    ///
    /// Other v3 keys stay, unless they are in the way of a copy. It also deletes the copies of directories and paths that
    /// are gone, even if the v2 store has become empty. At least one path must exist, as the root always does. With
    /// --follow, it applies only until the programs are told to switch.
    #[arg(long)]
    force: bool,

    #[command(flatten)]
    pub destination: Destination,
}

#[derive(Args)]
#[command(about = None, long_about = None)]
pub struct Destination {
    /// Copy to the cluster at these endpoints
    ///
    /// It gets neither the login nor the TLS options of the source. By default, the copy goes to the same cluster, with
    /// the same options.
    #[arg(long, value_name = "URLS", value_parser = filled_text(), value_hint = ValueHint::Other)]
    pub to: Option<String>,

    /// The CAs for the cluster of --to
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub to_cacert: Option<OsString>,

    /// The client certificate for the cluster of --to
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub to_cert: Option<OsString>,

    /// The private key of --to-cert
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub to_key: Option<OsString>,

    /// The password of that key
    #[arg(long, value_name = "TEXT", allow_hyphen_values = true, value_hint = ValueHint::Other)]
    pub to_key_password: Option<OsString>,

    /// The user of the destination
    ///
    /// The password is asked for if standard input is a terminal, and is otherwise its first line.
    #[arg(long, value_name = "NAME", value_parser = filled_text(), value_hint = ValueHint::Other)]
    pub to_user: Option<String>,

    /// Put the copies below this path; by default, below that of --v3-root
    #[arg(long, value_name = "PATH", value_parser = filled_bytes(), value_hint = ValueHint::Other)]
    pub to_v3_root: Option<OsString>,
}

impl Arguments {
    /// Refuses contradictions, so call it before a password is asked for.
    pub fn options(&self) -> Result<Options> {
        if let Some(contradiction) = self.contradiction().or(self.destination.contradiction()) {
            return Err(Failure::usage(contradiction));
        }
        let mode = match (self.dry_run, self.follow, self.verify) {
            (false, false, false) => Mode::Copy,
            (true, false, false) => Mode::DryRun,
            (false, true, false) => Mode::Follow { stop: Default::default() },
            (false, false, true) => Mode::Verify,
            _ => return Err(Failure::usage("migrate: give only one of --dry-run, --follow and --verify")),
        };
        Ok(Options {
            paths: self.paths()?,
            mode,
            renumber: self.renumber,
            directory_ttls: self.directory_ttls,
            no_markers: self.no_markers,
            force: self.force,
            listing_timeout: None,
        })
    }

    fn contradiction(&self) -> Option<&'static str> {
        if self.no_markers && self.directory_ttls {
            return Some(
                "--no-markers and --directory-ttls exclude each other, because a marker holds its directory's TTL",
            );
        }
        if self.no_markers && self.renumber {
            return Some(
                "--no-markers and --renumber exclude each other, because a queue needs its marker; migrate queues in \
                 another run",
            );
        }
        None
    }

    fn paths(&self) -> Result<Paths> {
        if self.paths.is_empty() {
            return Ok(Paths::default());
        }
        let mut texts = Vec::new();
        for path in &self.paths {
            let refuse =
                || Failure::usage(format_args!("migrate: '{}' is not UTF-8", escaped(path.as_encoded_bytes())));
            texts.push(path.to_str().ok_or_else(refuse)?);
        }
        Paths::new(texts).map_err(|why| Failure::usage(format_args!("migrate: {}", escaped(why.to_string()))))
    }
}

impl Destination {
    fn contradiction(&self) -> Option<&'static str> {
        let is_filled = |path: &Option<OsString>| path.as_ref().is_some_and(|path| !path.is_empty());
        if is_filled(&self.to_key) && !is_filled(&self.to_cert) {
            return Some("--to-key belongs to a --to-cert, which is missing");
        }
        if self.to.is_none() && (self.to_cacert.is_some() || self.to_cert.is_some() || self.to_key_password.is_some()) {
            return Some("--to-cacert, --to-cert and --to-key-password belong to a --to, which is missing");
        }
        None
    }
}
