//! Sends the requests for one page of a scan.

use super::cursor::{Cursor, contains};
use crate::cluster::attempt::Failed;
use crate::common::error::{Effect, Error, Result};
use crate::common::status::Status;
use crate::types::kv::KvCall;
use crate::types::kv::operation::{Action, Operation};
use crate::types::kv::range::KeyRange;
use crate::types::kv::response::KvResponse;
use crate::types::value::Value;
use crate::v3::endpoint_session::{EndpointSession, Interrupted, decode_error};
use crate::v3::kv::KvRequest;
use crate::v3::kv::decode::malformed;
use crate::v3::procedure::{Procedure, ProcedureFuture};
use crate::v3::refusal_code::RefusalCode;
use crate::v3::{Api, kv, method, refusal};

/// Returns None after the last page.
pub async fn next_page(api: &Api, cursor: &mut Cursor) -> Result<Option<KvResponse>> {
    kv::record_native_call(api);
    let mut is_member_behind = false;
    while let Some((range, mut query)) = cursor.request() {
        // A linearizable read makes the member wait until it has caught up.
        query.serializable &= !is_member_behind;
        let borrowed = KeyRange { key: (&*range.key).into(), end: (&*range.end).into() };
        let get = KvCall::Single(Operation { action: Action::Get(query), range: borrowed, value: b"" });
        let request = KvRequest::new(&get, &api.config().namespace)?;
        let result = api.run(&PageRequest { request, range: &range, revision_exists: cursor.has_started() }).await;
        match result.and_then(Box::<KvResponse>::try_from) {
            Ok(response) => {
                if let Some(page) = cursor.accept(*response)? {
                    return Ok(Some(page));
                }
            }
            Err(error) if is_too_large(&error) && cursor.shrink() => {}
            Err(error) if query.serializable && error.list().iter().any(is_future_revision) => is_member_behind = true,
            Err(error) => return Err(error),
        }
    }
    Ok(None)
}

/// Whether the response exceeded the limit of this client, or that of the server.
fn is_too_large(error: &Error) -> bool {
    error.status() == Status::TooLarge
        || error.server().is_some_and(|server| server.message.contains("trying to send message larger than max"))
}

fn is_future_revision(error: &Error) -> bool {
    error.server().is_some_and(|server| server.code == RefusalCode::FutureRevision.number())
}

/// A get that checks the order of its keys, and passes over a member that has not reached the scan's revision.
struct PageRequest<'a> {
    request: KvRequest,
    range: &'a KeyRange<'a>,
    revision_exists: bool,
}

impl PageRequest<'_> {
    /// Any other response could make the scan repeat keys, or never end.
    fn is_page(&self, KvResponse { buffer, root }: &KvResponse) -> bool {
        let mut keys = root.entries.iter().map(|entry| entry.key.of(buffer));
        let may_have_more = !root.entries.is_empty() && !self.range.is_single();
        (may_have_more || !root.more)
            && keys.clone().is_sorted_by(|key, next| key < next)
            && [keys.next(), keys.next_back()].into_iter().flatten().all(|key| contains(self.range, key))
    }
}

impl Procedure for PageRequest<'_> {
    fn subject(&self) -> &[u8] {
        self.request.subject()
    }

    fn needs_quorum(&self) -> bool {
        self.request.needs_quorum()
    }

    fn is_plain_read(&self) -> bool {
        self.request.is_plain_read()
    }

    fn run<'a>(&'a self, session: EndpointSession<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            match self.request.run(session).await {
                Ok(Value::Kv(response)) if !self.is_page(&response) => {
                    let why = malformed("its keys are not the next ones of the range");
                    let limit = session.api.config().max_body;
                    Err(decode_error(session.endpoint.url(), method::RANGE, why, Effect::Read, limit).into())
                }
                Err(Interrupted::Refused(refusal))
                    if self.revision_exists && RefusalCode::of(&refusal) == Some(RefusalCode::FutureRevision) =>
                {
                    Err(Interrupted::Failed(Failed::NotSent(refusal::failure(refusal, session.endpoint))))
                }
                result => result,
            }
        })
    }
}
