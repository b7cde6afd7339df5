//! `etcdc migrate`.

use std::ffi::OsString;

use crate::arguments::{Global, path};
use crate::failure::{Exit, Failure, Result};
use crate::output::Out;

#[derive(clap::Args)]
pub struct Arguments {
    /// The keys and directories to copy; by default, the root
    #[arg(value_name = "PATH", value_parser = path())]
    paths: Vec<OsString>,
}

pub fn run(_: &Global, _: &Arguments, _: &mut Out) -> Result {
    Err(Failure::new(Exit::Other, "migrate is not ported yet"))
}
