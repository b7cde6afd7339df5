//! The requests to the destination. Like those of the keys API, they know no namespace.

use std::time::{Duration, UNIX_EPOCH};

use bytes::Bytes;

use super::calls::Calls;
use super::error::{Setback, Try};
use crate::client::dispatcher::Dispatcher;
use crate::common::error::{Effect, Result};
use crate::compat::keys::format::{self, Reason};
use crate::compat::keys::nodes::stored;
use crate::compat::keys::tree_pages::{Page, TreePages};
use crate::compat::txn::{Responses, read_one};
use crate::rt::clock;
use crate::types::kv::options::Query;
use crate::types::kv::range::KeyRange;
use crate::types::lease::{LeaseCall, LeaseInfo, Term};
use crate::types::value::Value;
use crate::v3::endpoint_attempt::EndpointAttempt;
use crate::v3::features::Feature;
use crate::v3::procedure::{Procedure, ProcedureFuture};
use crate::v3::refusal_code::RefusalCode;
use crate::v3::request::Request;
use crate::v3::scan::{self, Cursor};
use crate::v3::sizer::Sizer;
use crate::v3::wire::messages::{KeyValue, RangeResponse, RequestOp, TxnRequest, TxnResponse};
use crate::v3::wire::method;

/// How many directories one transaction deals with. Each takes up to three of the 128 operations that etcd allows.
pub const DIRECTORIES_PER_REQUEST: usize = 32;

#[derive(Clone, Copy)]
pub struct Destination<'a> {
    pub calls: Calls<'a>,
}

/// The responses to `N` reads at one revision.
pub struct Reading<const N: usize> {
    pub revision: i64,
    pub ranges: [RangeResponse; N],
}

/// The times of a lease.
#[derive(Debug, Clone, Copy, Default)]
pub struct LeaseTimes {
    pub granted_seconds: i64,
    pub seconds_left: i64,
}

/// A lease that has just been granted.
#[derive(Debug, Clone, Copy)]
pub struct Granted {
    pub id: i64,
    /// etcd raises a TTL to its minimum.
    pub seconds: i64,
}

impl<'a> Destination<'a> {
    pub fn new(calls: Calls<'a>) -> Destination<'a> {
        Destination { calls }
    }

    /// Returns the revision at which all were read.
    pub fn read(self, reads: Vec<RequestOp>) -> Try<(i64, Responses)> {
        let request = TxnRequest { success: reads, ..Default::default() };
        let response = self.calls.run(Effect::Read, |dispatcher| send(dispatcher, request, Effect::Read))?;
        Ok((response.header.unwrap_or_default().revision, Responses::new(response)))
    }

    pub fn get(self, key: Bytes) -> Try<Option<KeyValue>> {
        let (_, mut responses) = self.read(vec![read_one(key)])?;
        Ok(responses.read_one()?)
    }

    /// Reads many groups in each transaction, or fewer if etcd's limits are low.
    pub fn read_groups<const N: usize>(self, mut groups: &[[RequestOp; N]]) -> Try<Vec<Reading<N>>> {
        let mut readings = Vec::new();
        let mut size = DIRECTORIES_PER_REQUEST;
        while !groups.is_empty() {
            let (part, rest) = groups.split_at(size.min(groups.len()));
            let (revision, mut responses) = match self.read(part.concat()) {
                Err(setback) if part.len() > 1 && setback.exceeded_limit().is_some() => {
                    size = part.len() / 2;
                    continue;
                }
                result => result?,
            };
            for _ in part {
                let mut ranges = std::array::from_fn(|_| RangeResponse::default());
                for range in &mut ranges {
                    *range = responses.read()?;
                }
                readings.push(Reading { revision, ranges });
            }
            groups = rest;
        }
        Ok(readings)
    }

    pub fn write(self, request: TxnRequest) -> Try<TxnResponse> {
        Ok(self.calls.run(Effect::OneShotWrite, |dispatcher| write(dispatcher, request))?)
    }

    /// Sends them side by side, so that etcd needs few writes to its disk.
    pub fn write_each(self, requests: Vec<TxnRequest>) -> Try<()> {
        for result in self.calls.run_each(Effect::OneShotWrite, requests, write) {
            result?;
        }
        Ok(())
    }

    /// Takes the seconds of each lease. etcd refuses an id that is in use, and the step is then tried again.
    pub fn grant(self, leases: impl Iterator<Item = (Reason, i64)>) -> Vec<Try<Granted>> {
        let calls =
            leases.map(|(reason, ttl_seconds)| LeaseCall::Grant { id: format::new_lease_id(reason), ttl_seconds });
        self.call_leases(Effect::OneShotWrite, calls, |value| {
            let term: Term = value.into_object()?;
            Ok(Granted { id: term.id, seconds: seconds(term.ttl) })
        })
    }

    pub fn renew(self, ids: impl Iterator<Item = i64>) -> Vec<Try<()>> {
        self.call_leases(Effect::Read, ids.map(LeaseCall::KeepAlive), |_| Ok(()))
    }

    /// After a failure a lease expires by itself.
    pub fn revoke(self, ids: impl Iterator<Item = i64>) {
        self.call_leases(Effect::IdempotentWrite, ids.map(LeaseCall::Revoke), |_| Ok(()));
    }

    pub fn lease_times(self, ids: impl Iterator<Item = i64>) -> Vec<Try<LeaseTimes>> {
        self.call_leases(Effect::Read, ids.map(|id| LeaseCall::Get { id, with_keys: false }), |value| {
            let info: LeaseInfo = value.into_object()?;
            Ok(LeaseTimes { granted_seconds: seconds(info.granted_ttl), seconds_left: seconds(info.ttl) })
        })
    }

    fn call_leases<T>(
        self,
        effect: Effect,
        calls: impl Iterator<Item = LeaseCall>,
        convert: fn(Value) -> Result<T>,
    ) -> Vec<Try<T>> {
        let send = |dispatcher: Dispatcher, call| dispatcher.into_v3().lease_for_application(call);
        let results = self.calls.run_each(effect, calls.collect(), send);
        results.into_iter().map(|result| Ok(convert(result?)?)).collect()
    }

    /// All keys of a tree with their leases, at one revision and without their values.
    pub fn read_tree(self, marker: Bytes) -> Try<Vec<KeyValue>> {
        let mut pages = TreePages::new(marker);
        let mut keys = Vec::new();
        loop {
            let request = NextPage(pages);
            let reading = |dispatcher: Dispatcher| async move { dispatcher.into_native().run(&request).await };
            let value = self.calls.run(Effect::Read, reading).map_err(|error| unless_compacted(error.into()))?;
            let (page, rest): (Page, TreePages) = value.into_object()?;
            keys.extend(page.keys);
            if page.is_last {
                return Ok(keys);
            }
            pages = rest;
        }
    }
}

async fn write(dispatcher: Dispatcher, request: TxnRequest) -> Result<TxnResponse> {
    send(dispatcher, request, Effect::OneShotWrite).await
}

async fn send(dispatcher: Dispatcher, txn: TxnRequest, effect: Effect) -> Result<TxnResponse> {
    let mut request = Request::new(method::TXN, &txn, effect)?;
    if effect.is_write() {
        // An older server would ignore the comparisons of ranges and leases.
        request.needs = Some(Feature::KeysOverV3);
        request.members_may_disagree = true;
    }
    Ok(dispatcher.into_native().send(&request, None).await?.response)
}

/// Each attempt has its own copy of the position, so that one whose response is dropped skips no page.
struct NextPage(TreePages);

impl Procedure for NextPage {
    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let mut pages = self.0.clone();
            let page = pages.next(attempt).await?;
            Ok(Value::Object(Box::new((page, pages))))
        })
    }
}

/// Reads a range page by page. After a setback it goes on behind its last key, at a later revision.
pub struct RangePages {
    from: Bytes,
    end: Bytes,
    query: Query,
    cursor: Option<Cursor>,
}

impl RangePages {
    pub fn new(from: Bytes, end: Bytes, query: Query) -> RangePages {
        RangePages { from, end, query, cursor: None }
    }

    /// Returns None after the last page.
    pub fn next(&mut self, destination: Destination<'_>) -> Try<Option<Vec<KeyValue>>> {
        let mut cursor = self.cursor.take().unwrap_or_else(|| {
            let sizer = Sizer::for_listing(destination.calls.config().max_body);
            let range = KeyRange { key: self.from.to_vec().into(), end: self.end.to_vec().into() };
            Cursor::with_sizer(range, self.query, sizer)
        });
        let reading = |dispatcher: Dispatcher| async move {
            let page = scan::next_keys_of_listing(&dispatcher.into_native(), &mut cursor).await?;
            Ok((page, cursor))
        };
        let (page, cursor) =
            destination.calls.run(Effect::Read, reading).map_err(|error| unless_compacted(error.into()))?;
        self.cursor = Some(cursor);
        let Some(page) = page else { return Ok(None) };
        let keys: Vec<KeyValue> = page.root.entries.iter().map(|entry| stored(entry, &page.buffer)).collect();
        if let Some(last) = keys.last() {
            self.from = format::after(&last.key);
        }
        Ok(Some(keys))
    }
}

fn unless_compacted(setback: Setback) -> Setback {
    if setback.is(RefusalCode::Compacted) { Setback::Changed } else { setback }
}

pub fn seconds(duration: Duration) -> i64 {
    i64::try_from(duration.as_secs()).unwrap_or(i64::MAX)
}

/// The Unix time in so many seconds.
pub fn unix_time_in(seconds: i64) -> u64 {
    clock::wall_time().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs().saturating_add_signed(seconds)
}
