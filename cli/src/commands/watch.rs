//! `watch`: prints a line for each change until a signal arrives, and goes on after errors that waiting can cure.

use std::ffi::OsString;
use std::io::{self, Write};

use clap::{Args, value_parser};
use etcd_client::ErrorKind;
use etcd_client::keys::{Action, Node, Response, WatchOptions};

use super::read::walk;
use crate::arguments::{Global, path};
use crate::connection::Connection;
use crate::failure::{Exit, Failure, Result};
use crate::output::text::write_escaped;
use crate::output::{Out, tell};
use crate::signals::{self, Signals};

#[derive(Args)]
pub struct Watch {
    /// The key or the directory
    #[arg(value_parser = path(), id = "KEY", value_name = "KEY")]
    key: OsString,
    /// Include everything below the key
    #[arg(long)]
    recursive: bool,
    /// Begin with the first change after this index
    #[arg(long, value_name = "N", value_parser = value_parser!(u64).range(1..))]
    after: Option<u64>,
    /// End after this many changes
    #[arg(long, value_name = "N", value_parser = value_parser!(u64).range(1..))]
    count: Option<u64>,
    /// Print only the values, one per line
    ///
    /// A deleted key gives an empty line, and the line resync goes to standard error.
    #[arg(long)]
    print_value_only: bool,
}

impl Watch {
    pub fn run(&self, global: &Global, connection: &Connection, out: &mut Out) -> Result {
        let Connection { client, reporter, .. } = connection;
        let key = reporter.key(&self.key)?;
        let subject = Some(key.as_bytes());
        let options = WatchOptions::new().recursive(self.recursive).after_index(self.after.unwrap_or(0)).resync(true);
        let mut watcher = client.keys().watch_with(key, &options).map_err(|error| reporter.fail(subject, &error))?;
        let mut running = signals::catch(Signals::Interrupting).map_err(Failure::of_signals)?;
        if global.timeout.as_ref().is_some_and(|text| !text.is_empty())
            && let Some(timeout) = client.request_timeout()
        {
            running = running.child_with_timeout(timeout);
        }
        let mut seen = 0;
        let mut outage = None;
        while Some(seen) != self.count {
            match watcher.next().context(&running).wait() {
                Ok(event) => {
                    if global.json {
                        super::write_response(out, connection, &event)?;
                    } else {
                        self.write_event(out, &event)?;
                    }
                    out.flush()?;
                    seen += 1;
                    outage = None;
                }
                Err(error) if error.kind() == ErrorKind::Canceled => break,
                // The watcher repeats its error every few seconds.
                Err(error) if error.is_transient() && outage == Some(error.kind()) => {}
                Err(error) if error.is_transient() => {
                    reporter.print(subject, &error);
                    if !global.json {
                        tell!("  The watch goes on by itself, and misses nothing.");
                    }
                    outage = Some(error.kind());
                }
                Err(error) => return Err(reporter.fail(subject, &error)),
            }
        }
        Ok(Exit::Done)
    }

    fn write_event(&self, out: &mut Out, event: &Response) -> io::Result<()> {
        if event.action() == Action::Resync {
            let text = "etcd has forgotten what happened meanwhile; what is there now:";
            let line = format!("{:10} {:16} {text}", event.index(), "resync");
            if self.print_value_only { tell!("{line}") } else { writeln!(out, "{line}")? }
        }
        match event.node() {
            Some(top) if event.action() == Action::Resync => {
                for (_, node) in walk(top).filter(|(_, node)| !node.is_dir()) {
                    self.write_node(out, node, "now", true)?;
                }
                Ok(())
            }
            Some(node) => {
                let is_gone = matches!(event.action(), Action::Delete | Action::CompareAndDelete | Action::Expire);
                self.write_node(out, node, event.action_name(), !is_gone)
            }
            // A key that is gone gives an empty line, as its delete would have.
            None if self.print_value_only => writeln!(out),
            None => Ok(()),
        }
    }

    fn write_node(&self, out: &mut Out, node: Node<'_>, action: &str, has_value: bool) -> io::Result<()> {
        if self.print_value_only {
            out.write_all(node.value())?;
            return writeln!(out);
        }
        write!(out, "{:10} {action:16} ", node.modified_index())?;
        write_escaped(out, node.key())?;
        if node.is_dir() {
            write!(out, "/")?;
        } else if has_value {
            write!(out, " = ")?;
            write_escaped(out, node.value())?;
        }
        writeln!(out)
    }
}
