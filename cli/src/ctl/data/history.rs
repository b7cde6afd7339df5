//! `history`: prints the versions of a key. Each is found by a read at the revision before the next newer one.

use std::io::Write;

use etcd_client::ApiCode;
use etcd_client::kv::{GetOptions, KeyValue};

use super::positive;
use crate::ctl::Ctl;
use crate::ctl::failure::{Code, Failure, Result};
use crate::ctl::line::commands::History;
use crate::ctl::output::kv::Listing;
use crate::ctl::output::quoting::{hexadecimal, quoted};
use crate::ctl::output::{Format, table};
use crate::output::progress::{self, Unit};
use crate::output::{Out, Stream};

/// Why the list ends. All but the first have the oldest version in it.
enum End {
    Missing,
    Created(KeyValue),
    Compacted(KeyValue),
    Limit(KeyValue),
}

pub fn run(ctl: &Ctl, history: &History, out: &mut Out) -> Result {
    let style = ctl.style;
    if style.format == Format::Protobuf && Stream::Stdout.is_terminal() {
        return Err(Failure::new(Code::BAD_FEATURE, "-w protobuf is binary; send it to a file or a pipe"));
    }
    let options = GetOptions::new().revision(positive(history.rev).unwrap_or(0));
    let response = ctl.client()?.kv().get_with(history.key.as_encoded_bytes(), &options).wait()?;
    let mut listing = Listing::begin(out, style, response.header.into())?;
    let mut rows = Vec::new();
    let mut count = 0;
    let end = walk(ctl, history, response.kvs.first(), |kv| {
        count += 1;
        let value = || {
            if style.is_hex {
                String::from_utf8_lossy(&hexadecimal(kv.value())).into_owned()
            } else {
                quoted(kv.value())
            }
        };
        match style.format {
            Format::Simple => writeln!(out, "revision {}, version {}: {}", kv.mod_revision(), kv.version(), value())?,
            Format::Table => rows.push(vec![kv.mod_revision().to_string(), kv.version().to_string(), value()]),
            _ => listing.add(out, kv)?,
        }
        Ok(out.flush()?)
    })?;
    progress::end();
    if !rows.is_empty() {
        table::write(out, style.format, &["REVISION", "VERSION", "VALUE"], &rows)?;
    }
    match style.format {
        Format::Simple | Format::Table => writeln!(out, "{}", end.sentence())?,
        _ => listing.finish(out, Some(end.name()), matches!(end, End::Limit(_)), count)?,
    }
    Ok(())
}

fn walk(
    ctl: &Ctl,
    history: &History,
    newest: Option<&KeyValue>,
    mut take: impl FnMut(&KeyValue) -> Result,
) -> Result<End> {
    let Some(mut version) = newest.cloned() else { return Ok(End::Missing) };
    let mut left = positive(history.limit).unwrap_or(i64::MAX);
    if ctl.style.format == Format::Table || !Stream::Stdout.is_terminal() {
        progress::begin("Reading", Unit::Count("versions"), left.min(version.version()).unsigned_abs());
    }
    loop {
        take(&version)?;
        progress::add(1);
        left -= 1;
        let revision = version.mod_revision();
        if revision <= version.create_revision() {
            return Ok(End::Created(version));
        }
        if left == 0 {
            return Ok(End::Limit(version));
        }
        let response =
            match ctl.client()?.kv().get_with(version.key(), &GetOptions::new().revision(revision - 1)).wait() {
                Err(error) if error.api_code() == Some(ApiCode::COMPACTED) => return Ok(End::Compacted(version)),
                response => response?,
            };
        version = response.kvs.into_iter().find(|older| older.mod_revision() < revision).ok_or_else(|| {
            let problem = format!("the server has no version before revision {revision}; it may have been restored");
            Failure::new(Code::ERROR, problem)
        })?;
    }
}

impl End {
    fn name(&self) -> &'static str {
        match self {
            End::Missing => "missing",
            End::Created(_) => "created",
            End::Compacted(_) => "compacted",
            End::Limit(_) => "limit",
        }
    }

    fn sentence(&self) -> String {
        let creation = |oldest: &KeyValue| format!("The key was created at revision {}.", oldest.create_revision());
        match self {
            End::Missing => "The key does not exist. For a deleted key, give an earlier revision in --rev.".to_owned(),
            End::Created(oldest) => creation(oldest),
            End::Compacted(oldest) => format!("Older versions have been compacted. {}", creation(oldest)),
            End::Limit(oldest) => {
                format!("The limit is reached. For older versions, use --rev {}.", oldest.mod_revision() - 1)
            }
        }
    }
}
