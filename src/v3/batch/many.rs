//! Reads or writes any number of keys for one call, in as few requests as the servers' limits allow.

use std::collections::HashSet;
use std::ops::Range;
use std::time::Duration;

use bytes::Bytes;

use super::transaction;
use super::transaction::{Bound, would_fail_alone};
use crate::common::error::{Error, Outcome, Result, Written};
use crate::common::key_value::{Entry, Span};
use crate::common::memory;
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::context::{Context, within};
use crate::types::kv::KvCall;
use crate::types::kv::many::{KeyList, ManyGets, ManyPuts};
use crate::types::kv::operation::{Action, Operation};
use crate::types::kv::options::Query;
use crate::types::kv::range::KeyRange;
use crate::types::kv::response::{KvResponse, Part, PartKind};
use crate::types::kv::txn::Txn;
use crate::v3::kv::{KeyCall, KvRequest};
use crate::v3::refusal_code::RefusalCode;
use crate::v3::sizer::{Sizer, Transfer};
use crate::v3::{Api, kv};

/// A store that is compacted this often during one call will not let it finish.
const MAX_BEGINNINGS: usize = 10;

const WHAT: &str = "the values of many keys";

/// The response has an entry for each key. That of a missing key has no key.
pub async fn get(api: &Api, gets: &ManyGets) -> Result<Box<KvResponse>> {
    kv::record_native_call(api);
    let (mut query, mut beginnings) = (gets.query, 1);
    loop {
        match get_at_one_revision(api, &gets.keys, query).await {
            Err(error) if query.revision == 0 && is_revision_gone(&error) && beginnings < MAX_BEGINNINGS => {
                // A linearizable read makes a member that lags wait until it has caught up.
                query.serializable &= !RefusalCode::FutureRevision.is_in(&error);
                beginnings += 1;
            }
            result => return result.map(Box::new),
        }
    }
}

fn is_revision_gone(error: &Error) -> bool {
    RefusalCode::Compacted.is_in(error) || RefusalCode::FutureRevision.is_in(error)
}

async fn get_at_one_revision(api: &Api, keys: &KeyList, mut query: Query) -> Result<KvResponse> {
    let kind = if query.serializable { KeyCall::SerializableGet } else { KeyCall::Get };
    let mut found = Found::new(keys.len())?;
    let sizer = api.state.list_sizer.lock().unwrap_or_else(|| Sizer::for_gets(api.config().max_body));
    let mut parts = Parts::new(api, kind, keys, sizer);
    while let Some(part) = parts.next() {
        let messages = part.clone().map(|number| get_request(api, keys.get(number), query).map(|get| get.message));
        let messages = messages.collect::<Result<Vec<Bytes>>>()?;
        let (timed, transfer, started) = (with_timeout(api), Transfer::default(), clock::now());
        let bound = Bound::Part(&transfer, (&parts.sizer, part.len() as u64));
        let result = match part.len() {
            1 => kv::run(&timed, &get_request(api, keys.get(part.start), query)?).await.map(|response| *response),
            _ => transaction::send(&timed, kind, &messages, &timed.config().namespace, bound).await,
        };
        let (elapsed, is_patient) = (clock::since(started), part_timeout(api).is_some() && transfer.has_fallback());
        let failure = match result {
            Ok(response) => {
                found.add(&response)?;
                parts.sizer.record(part.len() as u64, response.buffer.len());
                parts.sizer.record_speed(response.buffer.len(), elapsed);
                if query.revision == 0 {
                    query.revision = response.root.revision;
                }
                parts.advance(&part);
                None
            }
            Err(error) if parts.sizer.on_failed_read(&error, &transfer, elapsed) => None,
            // The call has no deadline, so a smaller part gets the timeout again.
            Err(error) if error.status() == Status::DeadlineExceeded && is_patient => None,
            Err(error) => Some(error),
        };
        *api.state.list_sizer.lock() = Some(parts.sizer);
        match failure {
            Some(error) if part.len() == 1 || would_fail_alone(&error) || is_revision_gone(&error) => {
                return Err(error);
            }
            Some(error) => parts.split(&part, &error, &messages),
            None => {}
        }
    }
    Ok(found.into_response(query.revision))
}

fn get_request(api: &Api, key: &[u8], query: Query) -> Result<KvRequest> {
    let get = Operation { action: Action::Get(query), range: KeyRange::single(key)?, value: b"" };
    KvRequest::new(&KvCall::Single(get), &api.config().namespace)
}

/// The response is that of the last request. An error tells how far the keys were written.
pub async fn put(api: &Api, puts: &ManyPuts) -> Result<Box<KvResponse>> {
    kv::record_native_call(api);
    // For each put, etcd checks the user's right to every key of the lease. Older servers do so only outside transactions,
    // which is another reason for the first put to go alone.
    let may_be_costly = puts.options.lease != 0 && api.has_user();
    let sizer = Sizer::for_puts(may_be_costly);
    let mut parts = Parts { values: Some(&puts.values), ..Parts::new(api, KeyCall::Put, &puts.keys, sizer) };
    let mut last = Found::new(0)?.into_response(0);
    while let Some(part) = parts.next() {
        let put = |number| Operation::put(puts.keys.get(number), puts.values.get(number), Some(&puts.options));
        let (timed, namespace, started) = (with_timeout(api), &api.config().namespace, clock::now());
        let mut messages = Vec::new();
        let sending = async {
            let message = |number| Ok(KvRequest::new(&KvCall::Single(put(number)?), namespace)?.message);
            if part.len() > 1 {
                messages = part.clone().map(message).collect::<Result<_>>()?;
            }
            let request = match &puts.fence {
                Some(fence) => {
                    let mut txn = Txn::default();
                    part.clone().try_for_each(|number| txn.add(&put(number)?))?;
                    txn.fence = Some(fence.try_clone()?);
                    KvRequest::new(&KvCall::Commit(&txn), namespace)?
                }
                None if part.len() == 1 => KvRequest::new(&KvCall::Single(put(part.start)?), namespace)?,
                None => return transaction::send(&timed, KeyCall::Put, &messages, namespace, Bound::Bytes(0)).await,
            };
            Ok(*kv::run(&timed, &request.with_receipt(api.cluster().receipt_range.as_ref())?).await?)
        };
        let is_final = |error: &Error| {
            would_fail_alone(error) || error.outcome() != Outcome::NotApplied || error.status() == Status::LeaseLost
        };
        match sending.await {
            Ok(response) => {
                (last.root.revision, last.responder) = (response.root.revision, response.responder);
                let (bytes, elapsed) = (part.clone().map(|number| parts.size_of(number)).sum(), clock::since(started));
                parts.sizer.record_speed(bytes, elapsed);
                if may_be_costly {
                    parts.sizer.record_work(part.len() as u64, elapsed);
                }
                parts.advance(&part);
            }
            Err(error) if part.len() == 1 || is_final(&error) => {
                return Err(partly_written(error, &part, puts.keys.len()));
            }
            Err(error) => parts.split(&part, &error, &messages),
        }
    }
    last.root.kind = PartKind::Put;
    Ok(Box::new(last))
}

/// `error` is that of the request for the keys of `part`.
fn partly_written(error: Error, part: &Range<usize>, total: usize) -> Error {
    let written = match error.outcome() {
        Outcome::NotApplied => Written { certainly: part.start, maybe: 0 },
        Outcome::MaybeApplied => Written { certainly: part.start, maybe: part.len() },
        Outcome::Applied => Written { certainly: part.end, maybe: 0 },
    };
    let Written { certainly, maybe } = written;
    let rest = total - certainly - maybe;
    let text = match (certainly, maybe) {
        (0, 0) => format!("{error}; no key was written"),
        (_, 0) => format!("{error}; of {total} keys, the first {certainly} were written"),
        _ => format!(
            "{error}; of {total} keys, the first {certainly} were written, the next {maybe} may have been, and {rest} were not"
        ),
    };
    error.with_message(text).with_written(written, total)
}

/// No timeout suits every number of keys, so without a deadline each request gets the client's.
fn part_timeout(api: &Api) -> Option<Duration> {
    api.config().request_timeout.filter(|_| api.caller.context.as_ref().and_then(Context::deadline).is_none())
}

fn with_timeout(api: &Api) -> Api {
    api.with_context(within(api.caller.context.as_ref(), part_timeout(api)))
}

/// Divides a list of keys into those of each request.
struct Parts<'a> {
    api: &'a Api,
    kind: KeyCall,
    keys: &'a KeyList,
    values: Option<&'a KeyList>,
    sizer: Sizer,
    /// The first key that has not been read or written.
    start: usize,
    /// The keys before this one get a request each.
    alone_until: usize,
}

impl<'a> Parts<'a> {
    fn new(api: &'a Api, kind: KeyCall, keys: &'a KeyList, mut sizer: Sizer) -> Parts<'a> {
        sizer.plan(part_timeout(api));
        Parts { api, kind, keys, values: None, sizer, start: 0, alone_until: 0 }
    }

    /// Returns None after the last key.
    fn next(&self) -> Option<Range<usize>> {
        let room = self.api.state.server_limits.room(self.api.cluster(), self.kind.is_write());
        let max_keys = if self.start == 0 { self.sizer.keys_of_first_part() } else { self.sizer.keys() };
        let [max_len, max_bytes] = [max_keys, self.sizer.bytes()].map(|it| it.try_into().unwrap_or(usize::MAX));
        let max_len = if self.start < self.alone_until { 1 } else { max_len.min(room.operations).max(1) };
        let (mut bytes, mut written) = (0, HashSet::new());
        let fitting = (self.start..self.keys.len()).take(max_len).take_while(|number| {
            bytes += self.size_of(*number);
            // etcd refuses two puts of a key in one transaction.
            let is_new = self.values.is_none() || written.insert(self.keys.get(*number));
            is_new && (*number == self.start || bytes <= room.bytes.min(max_bytes))
        });
        Some(self.start..fitting.last()? + 1)
    }

    /// What a key adds to its request.
    fn size_of(&self, number: usize) -> usize {
        let value_len = self.values.map_or(0, |values| values.get(number).len());
        self.api.config().namespace.prefix().len() + self.keys.get(number).len() + value_len
    }

    fn advance(&mut self, part: &Range<usize>) {
        self.start = part.end;
    }

    /// Makes the next parts smaller than one that has failed. Alone, each key shows whether it was the cause.
    fn split(&mut self, part: &Range<usize>, error: &Error, messages: &[Bytes]) {
        if !self.api.state.server_limits.learn(error, self.kind.is_write(), messages, 0)
            || self.next().as_ref() == Some(part)
        {
            self.alone_until = part.end;
        }
    }
}

/// The responses so far, in one buffer.
struct Found {
    response: KvResponse,
    buffer: Vec<u8>,
}

impl Found {
    fn new(keys: usize) -> Result<Found> {
        let root = Part { entries: memory::vec_with_capacity(keys, WHAT)?, ..Part::empty(PartKind::Get) };
        Ok(Found {
            response: KvResponse { buffer: Bytes::new(), root, responder: Default::default() },
            buffer: Vec::new(),
        })
    }

    fn add(&mut self, KvResponse { buffer, root, responder }: &KvResponse) -> Result<()> {
        let (all, offset) = (&mut self.response, self.buffer.len() as u32);
        if all.responder.cluster_id != 0 && ![0, all.responder.cluster_id].contains(&responder.cluster_id) {
            let text = "the cluster has been replaced while the keys were read; read them again";
            return Err(Error::new(Status::Api, text).with_api_code(RefusalCode::FutureRevision.number()));
        }
        if u32::try_from(self.buffer.len() + buffer.len()).is_err() {
            return Err(Error::new(
                Status::TooLarge,
                "the keys and their values have more than 4 GiB; ask for fewer at once",
            ));
        }
        memory::reserve(&mut self.buffer, buffer.len(), WHAT)?;
        self.buffer.extend_from_slice(buffer);
        if responder.cluster_id != 0 {
            all.responder = *responder;
        }
        let shift = |span: Span| Span { start: span.start + offset, ..span };
        for get in if root.kind == PartKind::Txn { &root.parts[..] } else { std::slice::from_ref(root) } {
            let entry =
                get.entries.first().map(|entry| Entry { key: shift(entry.key), value: shift(entry.value), ..*entry });
            all.root.count += i64::from(entry.is_some());
            all.root.entries.push(entry.unwrap_or_default());
        }
        Ok(())
    }

    fn into_response(mut self, revision: i64) -> KvResponse {
        self.response.root.revision = revision;
        self.buffer.shrink_to_fit();
        KvResponse { buffer: self.buffer.into(), ..self.response }
    }
}
