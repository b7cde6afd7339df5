//! `get`, `put`, `del` and `compaction`.

use std::io::Write;
use std::thread;
use std::time::Duration;

use etcd_client::ApiCode;
use etcd_client::admin::KeyRange;
use etcd_client::kv::{DeleteOptions, GetOptions, PutOptions, SortField};

use super::positive;
use crate::ctl::Ctl;
use crate::ctl::failure::{Code, Failure, Result};
use crate::ctl::line::commands::{Del, Get, Put};
use crate::ctl::line::values::{Consistency, Order};
use crate::ctl::output::kv::{Listing, write_del, write_get, write_put};
use crate::ctl::output::{Format, Style};
use crate::input;
use crate::output::progress::{self, Unit};
use crate::output::{Out, Stream, tell};

impl Get {
    pub fn key(&self) -> &[u8] {
        self.range.key.as_encoded_bytes()
    }

    pub fn options(&self) -> Result<GetOptions> {
        let mut options = self.range_options()?;
        if self.keys_only && self.count_only {
            return Err(Failure::arguments("--keys-only and --count-only exclude each other"));
        }
        // etcd counts the whole range, whatever the other flags say.
        if self.count_only {
            return Ok(options.count_only(true));
        }
        let field = self.sort_by.unwrap_or(SortField::Key);
        // A scan refuses options with any order, even its own.
        if self.order == Some(Order::Descending) {
            options = options.sort_descending(field);
        } else if !self.has_natural_order() {
            options = options.sort(field);
        }
        Ok(options
            .limit(self.limit().unwrap_or(0))
            .keys_only(self.keys_only)
            .create_revisions(self.min_create_rev.unwrap_or(0), self.max_create_rev.unwrap_or(0))
            .mod_revisions(self.min_mod_rev.unwrap_or(0), self.max_mod_rev.unwrap_or(0)))
    }

    fn range_options(&self) -> Result<GetOptions> {
        let options = GetOptions::new()
            .revision(positive(self.rev).unwrap_or(0))
            .serializable(self.consistency == Some(Consistency::Serializable));
        Ok(match self.range.chosen()? {
            KeyRange::Key([]) => return Err(Failure::as_from_etcd(ApiCode::EMPTY_KEY)),
            KeyRange::Key(_) => options,
            KeyRange::Prefix(_) => options.prefix(true),
            KeyRange::From(_) => options.from_key(true),
            KeyRange::Between(_, end) => options.range_end(end),
        })
    }

    fn limit(&self) -> Option<usize> {
        positive(self.limit)?.try_into().ok()
    }

    fn has_natural_order(&self) -> bool {
        self.sort_by.is_none_or(|field| field == SortField::Key) && self.order != Some(Order::Descending)
    }
}

pub fn get(ctl: &Ctl, get: &Get, out: &mut Out) -> Result {
    let options = get.options()?;
    let style = Style { is_value_only: get.print_value_only, ..ctl.style };
    if get.count_only && style.format == Format::Simple {
        return Err(Failure::arguments("--count-only needs -w fields or -w json"));
    }
    if get.print_value_only && style.format != Format::Simple {
        return Err(Failure::arguments("--print-value-only needs -w simple"));
    }
    if get.stream && !get.count_only {
        if get.has_natural_order() {
            return get_in_pages(ctl, get, options, style, out);
        }
        // etcdctl gets --sort-by past etcd's check if no --order comes with it.
        if ctl.compat.follows_etcdctl() && get.order.is_some_and(|order| order != Order::NotGiven) {
            let problem =
                "RangeStream does not support custom sort orders; leave out --stream, or --sort-by and --order";
            return Err(Failure::new(Code::ERROR, problem));
        }
    }
    let response = ctl.client()?.kv().get_with(get.key(), &options).wait()?;
    Ok(write_get(out, style, response.header.into(), &response)?)
}

fn get_in_pages(ctl: &Ctl, get: &Get, options: GetOptions, style: Style, out: &mut Out) -> Result {
    let kv = ctl.client()?.kv();
    // A scan without keys has no page, and so neither a header nor a count.
    let counted = kv.get_with(get.key(), &get.range_options()?.count_only(true)).wait()?;
    let limit = get.limit().unwrap_or(usize::MAX);
    // One more key tells whether the limit has left any out.
    let options = options.revision(positive(get.rev).unwrap_or(counted.header.revision)).limit(limit.saturating_add(1));
    let scan = kv.scan(get.key(), &options)?;
    if !Stream::Stdout.is_terminal() {
        progress::begin("Reading", Unit::Count("keys"), counted.count.unsigned_abs().min(limit as u64));
    }
    let mut listing = Listing::begin(out, style, counted.header.into())?;
    let mut found = 0;
    for page in scan {
        let page = page?;
        for kv in page.kvs.iter().take(limit.saturating_sub(found)) {
            listing.add(out, kv)?;
        }
        found += page.kvs.len();
        progress::set(found.min(limit) as u64);
    }
    Ok(listing.finish(out, None, found > limit, counted.count)?)
}

impl Put {
    pub fn options(&self) -> Result<PutOptions> {
        if self.ignore_value && self.value.is_some() {
            return Err(Failure::arguments("--ignore-value excludes a VALUE"));
        }
        if self.key.is_empty() {
            return Err(Failure::as_from_etcd(ApiCode::EMPTY_KEY));
        }
        let options =
            PutOptions::new().prev_kv(self.prev_kv).ignore_value(self.ignore_value).ignore_lease(self.ignore_lease);
        Ok(match self.lease {
            None | Some(0) => options,
            Some(lease) => options.lease(lease),
        })
    }
}

pub fn put(ctl: &Ctl, put: Put, out: &mut Out) -> Result {
    let options = put.options()?;
    let value = match put.value {
        Some(value) => value.into_encoded_bytes(),
        None if put.ignore_value => Vec::new(),
        None => value_from_stdin()?,
    };
    let response = ctl.client()?.kv().put_with(put.key.as_encoded_bytes(), value, &options).wait()?;
    Ok(write_put(out, ctl.style, response.header.into(), &response)?)
}

fn value_from_stdin() -> Result<Vec<u8>> {
    let value = input::value().map_err(|why| Failure::new(Code::IO, why))?;
    if value.is_empty() {
        return Err(Failure::arguments("put needs a VALUE, or one on stdin; an empty one is written \"\""));
    }
    Ok(value)
}

impl Del {
    pub fn key_and_options(&self) -> Result<(&[u8], DeleteOptions)> {
        let options = DeleteOptions::new().prev_kv(self.prev_kv);
        Ok(match self.keys.chosen()? {
            KeyRange::Key([]) => return Err(Failure::as_from_etcd(ApiCode::EMPTY_KEY)),
            KeyRange::Key(key) => (key, options),
            // The library refuses to delete everything by an empty prefix, but in etcdctl that is the usual way.
            KeyRange::Prefix([]) | KeyRange::From([]) => (b"\0", options.from_key(true)),
            KeyRange::Prefix(key) => (key, options.prefix(true)),
            KeyRange::From(key) => (key, options.from_key(true)),
            KeyRange::Between(key, end) => (key, options.range_end(end)),
        })
    }
}

pub fn del(ctl: &Ctl, del: &Del, out: &mut Out) -> Result {
    let (key, options) = del.key_and_options()?;
    // "del a b" is easily meant as two keys.
    if del.keys.range_end.is_some() && !del.range && Stream::Stderr.is_terminal() {
        tell!(
            "Warning: in 2 seconds this deletes ALL keys from the first to the second. Ctrl-C cancels; \
             --range skips the pause."
        );
        thread::sleep(Duration::from_secs(2));
    }
    let response = ctl.client()?.kv().delete_with(key, &options).wait()?;
    Ok(write_del(out, ctl.style, response.header.into(), &response)?)
}

pub fn compact(ctl: &Ctl, revision: i64, is_physical: bool, out: &mut Out) -> Result {
    let kv = ctl.client()?.kv();
    let call = if is_physical { kv.compact_physically(revision) } else { kv.compact(revision) };
    progress::timed("Compacting", || call.wait())?;
    Ok(writeln!(out, "compacted revision {revision}")?)
}
