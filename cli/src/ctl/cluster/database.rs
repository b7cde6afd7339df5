//! `defrag` and `snapshot save`. They can take long, so they show their progress.

use std::io::Write;
use std::time::Instant;

use etcd_client::{Client, Context};

use crate::ctl::Ctl;
use crate::ctl::failure::{Code, Failure, Result};
use crate::ctl::line::commands::{Scope, Snapshot};
use crate::ctl::output::time_since;
use crate::output::Out;
use crate::output::progress::{self, Unit};
use crate::signals::{self, Signals};

pub fn defragment(ctl: &Ctl, scope: Scope, out: &mut Out) -> Result<Code> {
    let endpoints = ctl.endpoints(scope.cluster)?;
    let mut code = Code::DONE;
    for (number, endpoint) in (1..).zip(&endpoints) {
        let member = ctl.client_of(endpoint)?;
        let url = wait_for_member(ctl, &member)?;
        let call = member.maintenance().defragment(&url).context(&limited(ctl, Context::new())?);
        let start = Instant::now();
        let result =
            progress::timed(format!("Defragmenting {endpoint} ({number} of {})", endpoints.len()), || call.wait());
        let what = format!("etcd member[{endpoint}]. took {}", time_since(start));
        match result {
            Ok(()) => writeln!(out, "Finished defragmenting {what}")?,
            Err(error) => {
                ctl.print_error(&format!("Failed to defragment {what}"), &error);
                code = Code::ERROR;
            }
        }
        out.flush()?;
    }
    Ok(code)
}

pub fn snapshot(ctl: &Ctl, Snapshot::Save { file }: Snapshot, out: &mut Out) -> Result {
    if ctl.endpoints(false)?.len() != 1 {
        return Err(Failure::new(
            Code::INTERRUPTED,
            "a snapshot comes from one member: name only that one in --endpoints",
        ));
    }
    let client = ctl.client()?;
    let url = wait_for_member(ctl, client)?;
    // Unlike the snapshot, this request has a timeout, which a silent member needs.
    let status = client.maintenance().status(Some(&url)).wait().map_err(Failure::with(Code::INTERRUPTED))?;
    // A signal must not leave the temporary file behind.
    let context = limited(ctl, signals::catch(Signals::Ending).map_err(Failure::of_system)?)?;
    progress::begin("Saving", Unit::Bytes, 0);
    let show = |received, remaining| {
        progress::set_total(received + remaining);
        progress::set(received);
        // A script that drives a terminal may wait for "(100 %)".
        if remaining == 0 {
            progress::draw();
        }
    };
    client.maintenance().snapshot(&url, &file, &context, show).map_err(Failure::with(Code::INTERRUPTED))?;
    progress::end();
    writeln!(out, "Snapshot saved at {}", file.display())?;
    if !status.storage_version.is_empty() {
        writeln!(out, "Server version {}", status.storage_version)?;
    }
    Ok(())
}

fn limited(ctl: &Ctl, context: Context) -> Result<Context> {
    Ok(ctl.given_timeout()?.map(|timeout| context.child_with_timeout(timeout)).unwrap_or(context))
}

/// Returns the URL of a client that has one endpoint.
fn wait_for_member(ctl: &Ctl, member: &Client) -> Result<String> {
    // A call that names its member never waits for it, so one that names none comes first. The next reports any failure.
    if ctl.compat.follows_etcdctl() {
        member.maintenance().status(None).wait().ok();
    }
    Ok(member.endpoints()?.pop().unwrap_or_default())
}
