//! `/v2/keys`: reads a request, and makes its call with the caller's client.

use std::sync::Arc;

use etcd_client::keys::{Action, Response};
use etcd_client::{ApiCode, Call};
use hyper::body::Incoming;
use hyper::header::{AUTHORIZATION, CONTENT_TYPE};
use hyper::http::request::Parts;
use hyper::{Method, Request, StatusCode};
use serde_json::json;

use super::answer::{self, Answer, Refusal};
use super::form::{Form, unescape};
use super::logins::Caller;
use super::operation::Operation;
use super::{Gateway, polls, routes};
use crate::failure::message;

pub const PATH: &str = "/v2/keys";

pub async fn answer(gateway: &Gateway, request: Request<Incoming>) -> Answer {
    if !matches!(*request.method(), Method::HEAD | Method::GET | Method::PUT | Method::POST | Method::DELETE) {
        return answer::wrong_method("HEAD,GET,PUT,POST,DELETE");
    }
    try_answer(gateway, request).await.unwrap_or_else(|refusal| refusal.into_answer(gateway.logins.cluster_id()))
}

async fn try_answer(gateway: &Gateway, request: Request<Incoming>) -> Result<Answer, Refusal> {
    let (head, body) = request.into_parts();
    let key = key_of(&head)?;
    let query = head.uri.query().unwrap_or_default().as_bytes();
    let (form, _room) = if matches!(head.method, Method::PUT | Method::POST) {
        let (bytes, room) = unless_stopping(gateway, gateway.bodies.read(body)).await?;
        (Form::parse(if has_form(&head) { &bytes } else { b"" }, query)?, Some(room))
    } else {
        (Form::parse(b"", query)?, None)
    };
    let operation = Operation::of(&head.method, &form)?;
    let caller = unless_stopping(gateway, gateway.logins.caller(head.headers.get(AUTHORIZATION))).await?;
    let result = perform(gateway, &caller, &key, operation).await;
    let answer = result.unwrap_or_else(|refusal| refusal.into_answer(None));
    // The caller may poll after this index.
    caller.topics.timeline.on_index(answer::index_of(&answer));
    Ok(answer::with_cluster_id(answer, caller.client.cluster_id()))
}

/// No write may begin once the gateway has stopped waiting for them.
async fn unless_stopping<T>(gateway: &Gateway, step: impl Future<Output = Result<T, Refusal>>) -> Result<T, Refusal> {
    let result = gateway.stopping.run_until_cancelled(step).await;
    result.unwrap_or_else(|| Err(Refusal::unavailable("the gateway is stopping")))
}

fn key_of(head: &Parts) -> Result<String, Refusal> {
    let path = routes::below(head.uri.path(), PATH).filter(|path| !path.is_empty()).unwrap_or("/");
    let key = String::from_utf8(unescape(path.as_bytes())?.into_owned());
    key.map_err(|_| Refusal::new(ApiCode::INVALID_FIELD, "the key is not UTF-8"))
}

/// v2 ignores any other body.
fn has_form(head: &Parts) -> bool {
    let content_type = head.headers.get(CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let media_type = content_type.split(';').next().unwrap_or_default();
    media_type.trim().eq_ignore_ascii_case("application/x-www-form-urlencoded")
}

async fn perform(
    gateway: &Gateway,
    caller: &Arc<Caller>,
    key: &str,
    operation: Operation<'_>,
) -> Result<Answer, Refusal> {
    let keys = caller.client.keys();
    match operation {
        Operation::Get(options) => {
            let response = keys.get_with(key, &options).await?;
            Ok(answer_of(&response, response.to_v2_json()?))
        }
        Operation::Poll(poll) => unless_stopping(gateway, Box::pin(polls::answer(gateway, caller, key, poll))).await,
        Operation::Set { value, options, wants_nodes } => write(keys.set_with(key, value, &options), wants_nodes).await,
        Operation::CreateInOrder { value, options, wants_nodes } => {
            write(keys.create_in_order_with(key, value, &options), wants_nodes).await
        }
        Operation::Delete(options) => write(keys.delete_with(key, &options), true).await,
    }
}

async fn write(call: Call<Response>, wants_nodes: bool) -> Result<Answer, Refusal> {
    let response = call.await?;
    if !wants_nodes {
        return Ok(answer_of(&response, json!({ "action": response.action_name() }).to_string()));
    }
    let body = response.to_v2_json().map_err(|error| Refusal::in_doubt(message(&error)))?;
    Ok(answer_of(&response, body))
}

fn answer_of(response: &Response, body: String) -> Answer {
    let is_new =
        response.action() == Action::Create || (response.action() == Action::Set && response.prev_node().is_none());
    let status = if is_new { StatusCode::CREATED } else { StatusCode::OK };
    answer::with_index(answer::json(status, body), response.index())
}
