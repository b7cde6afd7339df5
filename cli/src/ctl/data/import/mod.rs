//! `import`: writes the keys that `export` or `get -w json` has printed. A file is read twice, so that a mistake in it
//! changes nothing. `records.rs` reads, and `writer.rs` writes.

pub mod records;
mod writer;

use std::fs::File;
use std::io::{self, IsTerminal, Seek, SeekFrom, Write};

use self::records::{Omissions, Record};
use self::writer::Writer;
use super::PrefixChange;
use crate::ctl::Ctl;
use crate::ctl::failure::{Code, Failure, Result, tell_terminal};
use crate::ctl::line::commands::Import;
use crate::ctl::output::{Format, counted};
use crate::input;
use crate::output::progress::{self, Unit};
use crate::output::text::escaped;
use crate::output::{Out, tell};

pub fn run(ctl: &Ctl, import: &Import, out: &mut Out) -> Result<Code> {
    let source = Source::open(import)?;
    // A password comes before the keys.
    let client = ctl.client()?;
    if source.file.is_terminal() {
        tell_terminal("Type lines such as {\"key\":\"a\",\"value\":\"b\"}, and then Ctrl-D.");
    }
    let mut writer = Writer::new(client).map_err(Failure::of_system)?;
    let result = source.copy_to(&mut writer);
    let extent = writer.finish();
    let tally = match result {
        Ok(tally) => tally,
        Err(failure) => {
            let code = ctl.report(failure);
            extent.report();
            return Ok(code);
        }
    };
    progress::end();
    if tally.omissions.of_keys {
        tell!("Warning: the input lacks keys, because its get was cut short by --limit");
    }
    if tally.omissions.of_values {
        tell!("Warning: all values are empty, as in the output of a get with --keys-only");
    }
    write_tally(ctl, out, &tally)?;
    Ok(Code::DONE)
}

/// What one pass over the input has found.
#[derive(Default)]
struct Tally {
    chosen: usize,
    outside_prefix: usize,
    leased: usize,
    omissions: Omissions,
}

struct Source<'a> {
    import: &'a Import,
    change: PrefixChange<'a>,
    file: File,
    name: String,
}

impl<'a> Source<'a> {
    fn open(import: &'a Import) -> Result<Source<'a>> {
        let change = import.prefixes.change()?;
        // An unset variable must not choose all keys, or put them back over their originals.
        for (flag, prefix) in [("--prefix", &import.prefixes.prefix), ("--dest-prefix", &import.prefixes.dest_prefix)] {
            if prefix.as_ref().is_some_and(|prefix| prefix.is_empty()) {
                return Err(Failure::arguments(format_args!("{flag} is empty; give a prefix, or leave the flag out")));
            }
        }
        if import.skip_leased && import.keep_leased {
            return Err(Failure::arguments("--skip-leased and --keep-leased exclude each other"));
        }
        let path = import.file.as_ref().filter(|path| *path != "-");
        let name = path.map_or("stdin".to_owned(), |path| escaped(path.as_encoded_bytes()));
        let file = path.map_or_else(input::stdin, File::open);
        let file = file.map_err(|error| Failure::new(Code::IO, format_args!("cannot open {name}: {error}")))?;
        Ok(Source { import, change, file, name })
    }

    fn copy_to(&self, writer: &mut Writer<'_>) -> Result<Tally> {
        let total = if input::is_regular(&self.file) { self.check(writer)? } else { 0 };
        progress::begin("Importing", Unit::Count("keys"), total as u64);
        let tally = self.read(|record| writer.add(record))?;
        writer.flush()?;
        Ok(tally)
    }

    /// Returns the number of keys to write, and leaves the file where it was.
    fn check(&self, writer: &mut Writer<'_>) -> Result<usize> {
        let mut file = &self.file;
        let unreadable = |error: io::Error| records::unreadable(&self.name, &error);
        let start = file.stream_position().map_err(unreadable)?;
        progress::begin("Checking", Unit::Bytes, file.metadata().map_err(unreadable)?.len().saturating_sub(start));
        let tally = self.read(|record| {
            progress::set(record.offset);
            Ok(())
        })?;
        if tally.omissions.of_values {
            file.seek(SeekFrom::Start(start)).map_err(unreadable)?;
            writer.is_dry = true;
            self.read(|record| writer.add(record))?;
            writer.flush()?;
            writer.is_dry = false;
        }
        writer.may_empty = true;
        file.seek(SeekFrom::Start(start)).map_err(unreadable)?;
        Ok(tally.chosen)
    }

    /// Passes on each record that is to be written, with its new key.
    fn read(&self, mut take: impl FnMut(Record) -> Result) -> Result<Tally> {
        let mut tally = Tally::default();
        tally.omissions = records::read(&self.file, &self.name, &mut |record| {
            let refuse = |problem| Err(records::invalid(&self.name, record.line, problem));
            match self.change.apply(&record.key) {
                None => tally.outside_prefix += 1,
                Some(_) if record.has_lease && self.import.skip_leased => tally.leased += 1,
                Some(_) if record.has_lease && !self.import.keep_leased => {
                    return refuse(
                        "this key had a lease, and would never expire; leave such keys out with --skip-leased, or give \
                         --keep-leased",
                    );
                }
                Some(key) if key.is_empty() => {
                    return refuse("--no-dest-prefix leaves nothing of this key; remove the key, or use --dest-prefix");
                }
                Some(key) => {
                    tally.chosen += 1;
                    take(Record { key, ..record })?;
                }
            }
            Ok(())
        })?;
        Ok(tally)
    }
}

fn write_tally(ctl: &Ctl, out: &mut Out, tally: &Tally) -> io::Result<()> {
    let skipped = (tally.outside_prefix + tally.leased) as u64;
    match ctl.style.format {
        Format::Json | Format::Protobuf => ctl.style.write(
            out,
            &ctl.header().response().field("imported", 2, tally.chosen as u64).field("skipped", 3, skipped),
        ),
        Format::Fields => {
            let mut fields = ctl.style.fields(out);
            fields.header(ctl.header())?;
            fields.plain("Imported", tally.chosen)?;
            fields.plain("Skipped", skipped)
        }
        Format::Simple | Format::Table => {
            writeln!(out, "Imported {}", counted(tally.chosen, "key"))?;
            if tally.outside_prefix > 0 {
                writeln!(out, "Skipped {} without the prefix", counted(tally.outside_prefix, "key"))?;
            }
            if tally.leased > 0 {
                writeln!(out, "Skipped {} with a lease", counted(tally.leased, "key"))?;
            }
            Ok(())
        }
    }
}
