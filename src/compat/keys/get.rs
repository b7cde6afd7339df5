//! Get: a file by one request, a listing by pages of one revision.

use super::call::KeysCall;
use super::lifetimes::Lifetimes;
use super::listing::Listing;
use super::lookup::Found;
use super::nodes::Nodes;
use super::refused::StoreError;
use super::{lookup, outside};
use crate::net::grpc::status::{Code, Refusal};
use crate::types::response::Builder;
use crate::types::value::Value;
use crate::v3;
use crate::v3::endpoint_session::{Interrupted, Result};
use crate::v3::messages::request_op::Request;
use crate::v3::messages::{KeyValue, RangeRequest, RangeResponse, RequestOp, ResponseHeader, TxnRequest};
use crate::v3::txn::{Answers, read};

/// So often the history that a listing is read from may be compacted under it.
const MOST_LISTINGS: u32 = 5;

pub struct Wanted {
    pub recursive: bool,
    /// Whether whoever is asked answers by itself.
    pub serializable: bool,
    /// The key was written with a slash at its end.
    pub is_directory: bool,
}

pub async fn get(call: KeysCall<'_>, wanted: &Wanted) -> Result<Value> {
    if !call.place.is_root() && !wanted.is_directory {
        let request = RangeRequest { key: call.place.file(), serializable: wanted.serializable, ..Default::default() };
        let answer: RangeResponse = match call.session.send(v3::method::RANGE, &request, call.effect).await {
            Err(Interrupted::Refused(refusal)) if refusal.code == Code::PERMISSION_DENIED => {
                return list_without_looking_above(call, wanted, refusal, true).await;
            }
            answer => answer?,
        };
        if let Some(file) = answer.kvs.first() {
            return tell_file(call, &answer.header.unwrap_or_default(), file).await;
        }
    }
    for _ in 1..MOST_LISTINGS {
        match look(call, wanted).await {
            Err(Interrupted::Refused(refusal)) if refusal.message.contains("required revision") => {}
            other => return other,
        }
    }
    look(call, wanted).await
}

async fn tell_file(call: KeysCall<'_>, header: &ResponseHeader, file: &KeyValue) -> Result<Value> {
    let lifetimes = Lifetimes::ask(call.session, std::iter::once(file)).await?;
    let mut builder = Builder::with_text_capacity(file.key.len().saturating_add(file.value.len()))?;
    let node = Nodes { root: call.root, lifetimes: &lifetimes }.add_file(&mut builder, call.place.key(), file)?;
    builder.set_node(node);
    call.finish(builder, "get", header)
}

/// What there is at the key, if it is not a file alone.
async fn look(call: KeysCall<'_>, wanted: &Wanted) -> Result<Value> {
    call.refuse_too_deep().await?;
    let listing = Listing::new(call.place, wanted.recursive);
    let mut requests = lookup::requests(call.place, read(listing.next_page(0)));
    let inside = requests.len();
    requests.extend(outside::requests(call));
    if wanted.serializable {
        requests.iter_mut().for_each(answer_by_yourself);
    }
    let mut request = TxnRequest { success: requests, ..Default::default() };
    let mut decided = call.send_txn(&request).await;
    if let Err(Interrupted::Refused(refusal)) = &decided
        && request.success.len() > inside
        && outside::is_forbidden(call, refusal)
    {
        request.success.truncate(inside);
        decided = call.send_txn(&request).await;
    }
    let (header, answer) = match decided {
        Err(Interrupted::Refused(refusal)) if refusal.code == Code::PERMISSION_DENIED => {
            return list_without_looking_above(call, wanted, refusal, false).await;
        }
        answer => answer?,
    };
    let mut answers = Answers::of(answer);
    let page = match lookup::found(call.place, &mut answers)? {
        Found::Nothing(refused) => return Err(outside::refuse(call, refused, &header, &mut answers)),
        Found::File(file) => return tell_file(call, &header, &file).await,
        Found::Directory(first_page) => first_page,
    };
    tell_directory(call, wanted, &header, listing, page).await
}

/// For a user whose rights end at this directory: `refusal` is what etcd said to a look above it. Where a file of this name can be there,
/// which the user may not read, an empty directory tells nothing.
async fn list_without_looking_above(
    call: KeysCall<'_>,
    wanted: &Wanted,
    refusal: Refusal,
    can_be_a_file: bool,
) -> Result<Value> {
    let listing = Listing::new(call.place, wanted.recursive);
    let request = RangeRequest { serializable: wanted.serializable, ..listing.next_page(0) };
    let mut page: RangeResponse = match call.session.send(v3::method::RANGE, &request, call.effect).await {
        Err(Interrupted::Refused(_)) => return Err(Interrupted::Refused(refusal)),
        answer => answer?,
    };
    let header = page.header.take().unwrap_or_default();
    if page.kvs.is_empty() {
        return Err(if can_be_a_file {
            Interrupted::Refused(refusal)
        } else {
            call.refuse(StoreError::not_found(call.place), &header)
        });
    }
    tell_directory(call, wanted, &header, listing, page).await
}

/// `page` is the first one, and those after it are of the same revision.
async fn tell_directory(
    call: KeysCall<'_>,
    wanted: &Wanted,
    header: &ResponseHeader,
    mut listing: Listing,
    mut page: RangeResponse,
) -> Result<Value> {
    while listing.add(page)? {
        let request = RangeRequest { serializable: wanted.serializable, ..listing.next_page(header.revision) };
        page = call.session.send(v3::method::RANGE, &request, call.effect).await?;
    }
    let found = listing.finish(call.root);
    let lifetimes = Lifetimes::ask(call.session, found.keys()).await?;
    let mut builder = Builder::with_text_capacity_and_more(found.text_length(), call.session.api.config().max_body)?;
    let node = found.add(&mut builder, Nodes { root: call.root, lifetimes: &lifetimes }, call.place)?;
    builder.set_node(node);
    call.finish(builder, "get", header)
}

fn answer_by_yourself(request: &mut RequestOp) {
    if let Some(Request::RequestRange(range)) = &mut request.request {
        range.serializable = true;
    }
}
