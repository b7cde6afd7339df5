//! Decides who answers a request, and keeps web pages out.

use std::net::IpAddr;
use std::sync::Arc;

use futures_util::future::Either;
use hyper::body::Incoming;
use hyper::header::{HOST, ORIGIN};
use hyper::http::uri::Authority;
use hyper::{Method, Request, StatusCode};
use tokio::task::JoinError;

use super::answer::{self, Answer};
use super::server::Seat;
use super::{Gateway, keys, pages};

/// It starts a write before it returns, because hyper drops the future if the caller hangs up, and v2 would apply that write.
pub fn answer(
    gateway: &Arc<Gateway>,
    seat: &Seat,
    request: Request<Incoming>,
) -> impl Future<Output = Result<Answer, JoinError>> + use<> {
    let is_write = matches!(*request.method(), Method::PUT | Method::POST | Method::DELETE);
    let routing = Box::pin(route(gateway.clone(), request));
    if !is_write {
        return Either::Left(async { Ok(routing.await) });
    }
    let seat = seat.clone();
    Either::Right(gateway.writes.spawn(async move {
        let _seat = seat;
        routing.await
    }))
}

async fn route(gateway: Arc<Gateway>, request: Request<Incoming>) -> Answer {
    if request.headers().contains_key(ORIGIN) {
        return answer::message(StatusCode::FORBIDDEN, "the gateway serves no web pages; leave out the header Origin");
    }
    let host = request.headers().get(HOST).map(|host| Authority::try_from(host.as_bytes()));
    let Ok(host) = host.transpose() else {
        return answer::message(StatusCode::BAD_REQUEST, "the header Host is not a host and a port");
    };
    if gateway.address.ip().to_canonical().is_loopback() && host.as_ref().is_some_and(|host| !is_own(&gateway, host)) {
        return answer::message(StatusCode::FORBIDDEN, "the gateway does not know this host; add it to --advertise");
    }
    if below(request.uri().path(), keys::PATH).is_some() {
        return keys::answer(&gateway, request).await;
    }
    pages::answer(&gateway, request.method(), request.uri().path(), host.as_ref()).await
}

/// The rest of the path, if it is `top` or lies below that.
pub fn below<'a>(path: &'a str, top: &str) -> Option<&'a str> {
    path.strip_prefix(top).filter(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// A web page can point a name of its own at loopback, and then read there without `Origin`.
fn is_own(gateway: &Gateway, host: &Authority) -> bool {
    let name = host.host();
    let advertised = gateway.advertised.iter().filter_map(|url| url.host());
    name.trim_matches(['[', ']']).parse::<IpAddr>().is_ok()
        || advertised.chain(["localhost"]).any(|own| own.eq_ignore_ascii_case(name))
}
