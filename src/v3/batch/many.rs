//! Reads or writes any number of keys for one call, in as few requests as the servers' limits allow.

use std::collections::HashSet;
use std::ops::Range;

use bytes::Bytes;

use super::transaction;
use super::transaction::would_fail_alone;
use crate::common::error::{Error, Outcome, Result, Written};
use crate::common::key_value::{Entry, Span};
use crate::common::memory;
use crate::common::status::Status;
use crate::rt::context::{Context, within};
use crate::types::kv::KvCall;
use crate::types::kv::many::{KeyList, ManyGets, ManyPuts};
use crate::types::kv::operation::{Action, Operation};
use crate::types::kv::options::Query;
use crate::types::kv::range::KeyRange;
use crate::types::kv::response::{KvResponse, Part, PartKind};
use crate::v3::kv::{KeyCall, KvRequest};
use crate::v3::refusal_code::RefusalCode;
use crate::v3::{Api, kv};

/// Of a request or a response. More is no faster, and may not cross a slow link within the request timeout.
const WANTED_BYTES: usize = 256 << 10;
const MAX_RESPONSE: usize = 8 * WANTED_BYTES;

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
    let (mut parts, mut max_len) = (Parts::new(api, kind, keys), usize::MAX);
    while let Some(part) = parts.next(max_len) {
        let messages = part.clone().map(|number| get_request(api, keys.get(number), query).map(|get| get.message));
        let messages = messages.collect::<Result<Vec<Bytes>>>()?;
        let timed = with_timeout(api);
        let result = match part.len() {
            1 => kv::run(&timed, &get_request(api, keys.get(part.start), query)?).await.map(|response| *response),
            _ => transaction::send(&timed, kind, &messages, &timed.config().namespace, MAX_RESPONSE).await,
        };
        match result {
            Ok(response) => {
                found.add(&response)?;
                max_len = (WANTED_BYTES * part.len() / response.buffer.len().max(1)).max(1);
                if query.revision == 0 {
                    query.revision = response.root.revision;
                }
                parts.advance(&part);
            }
            Err(error) if part.len() == 1 || would_fail_alone(&error) || is_revision_gone(&error) => {
                return Err(error);
            }
            Err(error) if is_too_large(&error) => max_len = part.len().div_ceil(8),
            Err(error) => parts.split(&part, &error, &messages),
        }
    }
    Ok(found.into_response(query.revision))
}

fn get_request(api: &Api, key: &[u8], query: Query) -> Result<KvRequest> {
    let get = Operation { action: Action::Get(query), range: KeyRange::single(key)?, value: b"" };
    KvRequest::new(&KvCall::Single(get), &api.config().namespace)
}

/// Whether the response has exceeded a limit of this client, or of a server.
fn is_too_large(error: &Error) -> bool {
    matches!(error.status(), Status::TooLarge | Status::NoMemory)
        || error.server().is_some_and(|server| server.message.contains("message larger than max"))
}

/// The response is that of the last request. An error tells how far the keys were written.
pub async fn put(api: &Api, puts: &ManyPuts) -> Result<Box<KvResponse>> {
    kv::record_native_call(api);
    let mut parts = Parts::new(api, KeyCall::Put, &puts.keys);
    parts.values = Some(&puts.values);
    // Older servers check the permissions for the other keys of a lease only outside transactions.
    parts.alone_until = usize::from(puts.options.lease != 0 && api.has_user());
    let mut last = Found::new(0)?.into_response(0);
    while let Some(part) = parts.next(usize::MAX) {
        let request = |number| {
            let put = Operation::put(puts.keys.get(number), puts.values.get(number), Some(&puts.options))?;
            KvRequest::new(&KvCall::Single(put), &api.config().namespace)
        };
        let (timed, mut messages) = (with_timeout(api), Vec::new());
        let sending = async {
            if part.len() == 1 {
                let put = request(part.start)?.with_receipt(api.cluster().receipt_range.as_ref())?;
                return Ok(*kv::run(&timed, &put).await?);
            }
            messages = part.clone().map(|number| Ok(request(number)?.message)).collect::<Result<_>>()?;
            transaction::send(&timed, KeyCall::Put, &messages, &timed.config().namespace, MAX_RESPONSE).await
        };
        match sending.await {
            Ok(response) => {
                (last.root.revision, last.responder) = (response.root.revision, response.responder);
                parts.advance(&part);
            }
            Err(error) if part.len() == 1 || would_fail_alone(&error) || error.outcome() != Outcome::NotApplied => {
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
    let text = format!(
        "{error}; of {total} keys, the first {certainly} were written, the next {maybe} may have been, and {rest} were not"
    );
    error.with_message(text).with_written(written, total)
}

/// No timeout suits every number of keys, so without a deadline each request gets the client's.
fn with_timeout(api: &Api) -> Api {
    let context = api.caller.context.as_ref();
    let timeout = api.config().request_timeout.filter(|_| context.and_then(Context::deadline).is_none());
    api.with_context(within(context, timeout))
}

/// Divides a list of keys into those of each request.
struct Parts<'a> {
    api: &'a Api,
    kind: KeyCall,
    keys: &'a KeyList,
    values: Option<&'a KeyList>,
    /// The first key that has not been read or written.
    start: usize,
    /// The keys before this one get a request each.
    alone_until: usize,
}

impl<'a> Parts<'a> {
    fn new(api: &'a Api, kind: KeyCall, keys: &'a KeyList) -> Parts<'a> {
        Parts { api, kind, keys, values: None, start: 0, alone_until: 0 }
    }

    /// Returns None after the last key.
    fn next(&self, max_len: usize) -> Option<Range<usize>> {
        let room = self.api.state.server_limits.room(self.api.cluster(), self.kind.is_write());
        let max_len = if self.start < self.alone_until { 1 } else { max_len.min(room.operations).max(1) };
        let (mut bytes, mut written) = (0, HashSet::new());
        let fitting = (self.start..self.keys.len()).take(max_len).take_while(|number| {
            let (key, value) = (self.keys.get(*number), self.values.map_or(&[][..], |values| values.get(*number)));
            bytes += self.api.config().namespace.prefix().len() + key.len() + value.len();
            // etcd refuses two puts of a key in one transaction.
            let is_new = self.values.is_none() || written.insert(key);
            is_new && (*number == self.start || bytes <= room.bytes.min(WANTED_BYTES))
        });
        Some(self.start..fitting.last()? + 1)
    }

    fn advance(&mut self, part: &Range<usize>) {
        self.start = part.end;
    }

    /// Makes the next parts smaller than one that has failed. Alone, each key shows whether it was the cause.
    fn split(&mut self, part: &Range<usize>, error: &Error, messages: &[Bytes]) {
        if !self.api.state.server_limits.learn(error, self.kind.is_write(), messages)
            || self.next(usize::MAX).as_ref() == Some(part)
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
