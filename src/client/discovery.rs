//! Discovers the endpoints of a cluster from the SRV records of a domain: queries the TLS and plaintext services, and
//! turns their records into URLs. Discovery needs no etcd client.

use std::pin::pin;
use std::sync::Arc;
use std::task::Poll;
use std::time::{Duration, Instant};

use crate::cluster::call;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::net::dns;
use crate::net::dns::message::Record;
use crate::net::dns::name_servers::NameServers;
use crate::net::dns::{LookupError, message};
use crate::net::url::Url;
use crate::rt::context::{Closing, Context};
use crate::rt::{clock, one_shot};

/// The timeout for calls without a context. It equals a client's default request timeout.
const DEFAULT_TIMEOUT: Duration = Duration::from_secs(5);

/// The services to query and their URL schemes, TLS first.
const SERVICES: [(&str, &str); 2] = [("_etcd-client-ssl", "https"), ("_etcd-client", "http")];

/// Returns the endpoints of `domain` in the order in which they should be tried.
pub fn discover(
    servers: NameServers,
    domain: &str,
    service_name: Option<&str>,
    context: Option<&Context>,
) -> Result<Vec<String>> {
    let names = srv_names(domain, service_name.unwrap_or_default())?;
    let context = match context {
        Some(context) => context.clone(),
        None => Context::with_timeout_ms(None, i64::try_from(DEFAULT_TIMEOUT.as_millis()).unwrap_or(i64::MAX)),
    };
    one_shot::block_on(async move {
        // Discovery has no client, so this is never closed.
        let closed = Closing::default();
        let lookups = lookup_both(Arc::new(servers), names, context.deadline().map(lookup_deadline));
        call::unless_interrupted(Some(&context), &closed, lookups).await.map_err(during_lookup)?
    })?
}

/// Lookups time out shortly before the call does, so that one's records can still be used and failures can be reported.
fn lookup_deadline(deadline: Instant) -> Instant {
    let remaining = deadline.saturating_duration_since(clock::now());
    deadline.checked_sub(remaining / 10).unwrap_or(deadline)
}

fn during_lookup(error: Error) -> Error {
    Error::new(error.status(), format!("{}, while waiting for the name servers", error.message()))
}

/// The names to query, formed as in RFC 2782 and Go.
fn srv_names(domain: &str, service_name: &str) -> Result<[String; 2]> {
    if domain.trim_end_matches('.').is_empty() {
        return Err(Error::invalid_argument("domain", "is empty"));
    }
    if service_name.contains('.') {
        return Err(Error::invalid_argument("service_name", "has a dot; it is one part of a name"));
    }
    let suffix = if service_name.is_empty() { String::new() } else { format!("-{service_name}") };
    let names = SERVICES.map(|(service, _)| format!("{service}{suffix}._tcp.{domain}"));
    for name in &names {
        message::encode_query(0, name)
            .map_err(|why| Error::invalid_argument("domain", format_args!("'{name}' {why}")))?;
    }
    Ok(names)
}

/// Runs both lookups concurrently, so that one without a response does not use up the other's time.
async fn lookup_both(servers: Arc<NameServers>, names: [String; 2], deadline: Option<Instant>) -> Result<Vec<String>> {
    let [encrypted, plain] = &names;
    let mut lookups =
        (pin!(dns::lookup_srv(&servers, encrypted, deadline)), pin!(dns::lookup_srv(&servers, plain, deadline)));
    let (mut first, mut second) = (None, None);
    let results = std::future::poll_fn(|task_context| {
        poll_into(&mut first, lookups.0.as_mut(), task_context);
        poll_into(&mut second, lookups.1.as_mut(), task_context);
        match (first.take(), second.take()) {
            (Some(encrypted), Some(plain)) => Poll::Ready([encrypted, plain]),
            unfinished => {
                (first, second) = unfinished;
                Poll::Pending
            }
        }
    })
    .await;
    collect_urls(results, &names)
}

fn poll_into<T>(
    output: &mut Option<T>,
    future: std::pin::Pin<&mut impl Future<Output = T>>,
    task_context: &mut std::task::Context<'_>,
) {
    if output.is_none()
        && let Poll::Ready(result) = future.poll(task_context)
    {
        *output = Some(result);
    }
}

/// One failed lookup is normal, because few domains have both services.
fn collect_urls(results: [Result<Vec<Record>, LookupError>; 2], names: &[String; 2]) -> Result<Vec<String>> {
    let mut urls = Vec::new();
    let mut failures = Vec::new();
    for ((result, (_, scheme)), name) in results.into_iter().zip(SERVICES).zip(names) {
        match result {
            Ok(records) => {
                records.iter().for_each(dns::targets::remember);
                let before = urls.len();
                urls.extend(dns::ordered(records).iter().filter_map(|record| url(scheme, record)));
                if urls.len() == before {
                    failures.push(format!("{name}: no record names a host and port that can be used"));
                }
            }
            Err(failure) => failures.push(failure.to_string()),
        }
    }
    if !urls.is_empty() {
        return Ok(urls);
    }
    let advice = "check the domain, the service name and its SRV records";
    Err(Error::new(Status::Dns, format!("dns lookup errors: {}; {advice}", failures.join(" and "))))
}

/// Returns None if the record does not form a valid endpoint.
fn url(scheme: &str, record: &Record) -> Option<String> {
    // Reject bytes with a special meaning in URLs, such as the @ after a user name.
    let is_host = |byte: u8| byte.is_ascii_alphanumeric() || b"-._".contains(&byte);
    if !record.target.bytes().all(is_host) {
        return None;
    }
    let url = format!("{scheme}://{}:{}", record.target, record.port);
    Url::parse(&url).ok().map(|_| url)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_names_are_those_of_go() {
        let names = srv_names("example.com", "").expect("valid");
        assert_eq!(names, ["_etcd-client-ssl._tcp.example.com", "_etcd-client._tcp.example.com"]);
        let names = srv_names("example.com.", "prod").expect("valid");
        assert_eq!(names, ["_etcd-client-ssl-prod._tcp.example.com.", "_etcd-client-prod._tcp.example.com."]);
    }

    #[test]
    fn what_is_no_name_is_refused() {
        for (domain, service) in [("", ""), (".", ""), ("a..b", ""), (&*"x".repeat(64), ""), ("a.b", "c.d")] {
            assert_eq!(srv_names(domain, service).expect_err(domain).status(), Status::InvalidArgument, "{domain}");
        }
        assert!(srv_names(&"abcdefgh.".repeat(30), "").is_err(), "longer than a name can be");
    }
}
