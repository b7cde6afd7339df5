//! `set`, `mk` and `rm`.

use std::ffi::OsString;
use std::time::Duration;

use clap::{Args, value_parser};
use etcd_client::Call;
use etcd_client::keys::{DeleteOptions, PrevExist, Response, SetOptions};

use crate::arguments::{Global, filled_bytes, path};
use crate::connection::Connection;
use crate::failure::{Exit, Failure, Result};
use crate::input;
use crate::output::text::escaped;
use crate::output::{Out, tell};

#[derive(Args)]
struct Expiry {
    /// Expire after this many whole seconds
    #[arg(long, value_name = "SECONDS", value_parser = value_parser!(u64).range(1..=1_000_000_000))]
    ttl: Option<u64>,
}

impl Expiry {
    fn options(&self) -> SetOptions {
        match self.ttl {
            Some(seconds) => SetOptions::new().ttl(Duration::from_secs(seconds)),
            None => SetOptions::new(),
        }
    }
}

#[derive(Args)]
struct Comparison {
    /// Write only if the key has this value, which cannot be empty
    #[arg(long, value_name = "TEXT", value_parser = filled_bytes())]
    prev_value: Option<OsString>,
    /// Write only if the last change was at this index
    #[arg(long, value_name = "N", value_parser = value_parser!(u64).range(1..))]
    prev_index: Option<u64>,
}

#[derive(Args)]
pub struct Set {
    /// The key
    #[arg(value_parser = path(), id = "KEY", value_name = "KEY")]
    key: OsString,
    /// The value; - reads stdin, unless it stands after --
    value: OsString,
    #[command(flatten)]
    expiry: Expiry,
    #[command(flatten)]
    comparison: Comparison,
    /// Set only a key that does not exist
    #[arg(long, conflicts_with_all = ["update", "prev_value", "prev_index"])]
    create: bool,
    /// Set only a key that exists
    #[arg(long)]
    update: bool,
}

impl Set {
    pub fn run(self, is_value_literal: bool, global: &Global, connection: &Connection, out: &mut Out) -> Result {
        let key = connection.reporter.key(&self.key)?;
        let mut options = self.expiry.options();
        if self.create {
            options = options.prev_exist(PrevExist::NoExist);
        }
        if self.update {
            options = options.prev_exist(PrevExist::Exist);
        }
        if let Some(value) = &self.comparison.prev_value {
            options = options.prev_value(value.as_encoded_bytes());
        }
        if let Some(index) = self.comparison.prev_index {
            options = options.prev_index(index);
        }
        let value = if self.value == "-" && !is_value_literal {
            input::value().map_err(|why| Failure::new(Exit::Other, format_args!("set: {why}")))?
        } else {
            self.value.into_encoded_bytes()
        };
        finish(connection.client.keys().set_with(key, value, &options), key, global, connection, out)
    }
}

#[derive(Args)]
pub struct Mk {
    /// The directory, which must not exist yet
    #[arg(value_parser = path())]
    directory: OsString,
    #[command(flatten)]
    expiry: Expiry,
}

impl Mk {
    pub fn run(&self, global: &Global, connection: &Connection, out: &mut Out) -> Result {
        let key = connection.reporter.key(&self.directory)?;
        // Without the condition, etcd would replace an existing key with an empty directory.
        let options = self.expiry.options().dir(true).prev_exist(PrevExist::NoExist);
        finish(connection.client.keys().set_with(key, "", &options), key, global, connection, out)
    }
}

#[derive(Args)]
pub struct Rm {
    /// The key or the directory
    #[arg(value_parser = path(), id = "KEY", value_name = "KEY")]
    key: OsString,
    /// Delete an empty directory
    #[arg(long)]
    dir: bool,
    /// Delete a directory with everything below it
    #[arg(long, conflicts_with = "dir")]
    recursive: bool,
    #[command(flatten)]
    comparison: Comparison,
}

impl Rm {
    pub fn run(&self, global: &Global, connection: &Connection, out: &mut Out) -> Result {
        let key = connection.reporter.key(&self.key)?;
        let mut options = DeleteOptions::new().recursive(self.recursive).dir(self.dir);
        if let Some(value) = &self.comparison.prev_value {
            options = options.prev_value(value.as_encoded_bytes());
        }
        if let Some(index) = self.comparison.prev_index {
            options = options.prev_index(index);
        }
        finish(connection.client.keys().delete_with(key, &options), key, global, connection, out)
    }
}

/// Like cp and mv, a successful write prints nothing by default.
fn finish(call: Call<Response>, key: &str, global: &Global, connection: &Connection, out: &mut Out) -> Result {
    let response = call.wait().map_err(|error| connection.reporter.fail(Some(key.as_bytes()), &error))?;
    if global.json {
        super::write_response(out, connection, &response)?;
    } else if global.verbose > 0 {
        let index = response.node().map_or(0, |node| node.modified_index());
        tell!("etcdc: {} {}: done at index {index}", connection.reporter.command, escaped(key));
    }
    Ok(Exit::Done)
}
