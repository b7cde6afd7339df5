//! Builds the error for a call that failed at every endpoint.

use super::retry::Cause;
use crate::common::error;
use crate::common::error::{Error, Finding};
use crate::common::status::Status;

/// Returns API_NOT_SERVED if every responding endpoint reported it. That matters more than other endpoints being down.
fn api_not_served(list: &[Error]) -> Option<&Error> {
    let answered = |error: &&Error| {
        error.http_status() != 0 || matches!(error.status(), Status::InvalidResponse | Status::ApiNotServed)
    };
    let mut responses = list.iter().filter(answered);
    let first = responses.next()?;
    let not_served = |error: &Error| error.status() == Status::ApiNotServed;
    (not_served(first) && responses.all(not_served)).then_some(first)
}

/// Returns the last refusal if every endpoint refused over v3, as learners and overloaded members do.
fn refused_by_all(list: &[Error]) -> Option<&Error> {
    let is_refusal = |error: &Error| {
        error.grpc_code() != 0 && matches!(error.status(), Status::Api | Status::Auth | Status::Members)
    };
    list.last().filter(|_| list.iter().all(is_refusal))
}

/// Combines the errors of all endpoints into one.
pub fn cluster_unavailable(list: Vec<Error>) -> Error {
    if let Some(error) = api_not_served(&list).or_else(|| refused_by_all(&list)) {
        return error.clone().with_list(list);
    }
    let has_answered = |error: &Error| error.http_status() != 0 || Cause::of(error) >= Cause::Misconfigured;
    let endpoints = match list.len() {
        1 => String::new(),
        count if list.iter().any(has_answered) => format!(": none of {count} endpoints is usable"),
        count => format!(": none of {count} endpoints answered"),
    };
    let text = format!("{} (etcd cluster is unavailable or misconfigured{endpoints})", summarize(&list));
    Error::new(Status::Cluster, text).with_list(list)
}

/// What became of the endpoints other than `url`, for the end of a message.
pub fn describe_others(list: &[Error], url: &str) -> String {
    let mut counts: Vec<(&str, usize)> = Vec::new();
    for error in list.iter().filter(|error| error.endpoint() != Some(url)) {
        let what = match error.status() {
            Status::Connect if error.finding() == Some(Finding::ConnectionRefused) => "refused the connection",
            Status::Connect => "could not be reached",
            Status::Dns => "could not be resolved",
            Status::Tls => "failed in TLS",
            Status::Io => "broke the connection",
            Status::NoLeader => "had no leader",
            status if status == Status::Timeout || status.is_interruption() => "did not answer",
            _ => "answered with an error",
        };
        match counts.iter_mut().find(|(known, _)| *known == what) {
            Some((_, count)) => *count += 1,
            None => counts.push((what, 1)),
        }
    }
    let noun = |count| if count == 1 { "endpoint" } else { "endpoints" };
    counts.into_iter().flat_map(|(what, count)| [format!("; {count} other {} ", noun(count)), what.into()]).collect()
}

/// Whether every endpoint has failed as a proxy does that reaches no member. An error with a gRPC code is etcd's own.
pub fn has_reached_no_member(error: &Error) -> bool {
    let is_down = |error: &Error| {
        Cause::of(error) <= Cause::Unreachable
            && error.grpc_code() == 0
            && !matches!(error.status(), Status::Timeout | Status::NoLeader)
    };
    !error.list().is_empty() && error.list().iter().all(is_down)
}

/// Converts the timeout of a watcher's own read, which the reader would take for the end of its context.
pub fn timeout_as_outage(error: Error) -> Error {
    match (error.status(), error.list()) {
        (Status::DeadlineExceeded, []) => cluster_unavailable(vec![Error::new(Status::Timeout, error.message())]),
        (Status::DeadlineExceeded, list) => cluster_unavailable(list.to_vec()),
        _ => error,
    }
}

/// Replaces a cluster error that lists a single error with that error.
pub fn unwrap_single_error(error: Error) -> Error {
    match (error.status(), error.list()) {
        (Status::Cluster, [single]) => single.clone(),
        _ => error,
    }
}

/// Joins the messages. They are grouped, because endpoints usually fail in the same way.
fn summarize(list: &[Error]) -> String {
    let mut groups: Vec<(&Error, Vec<&str>)> = Vec::new();
    for error in list {
        match (groups.iter_mut().find(|(first, _)| has_same_cause(first, error)), error.endpoint()) {
            (Some((_, others)), Some(endpoint)) => others.push(endpoint),
            _ => groups.push((error, Vec::new())),
        }
    }
    let summaries = groups.iter().map(|(first, others)| match others.is_empty() {
        true => first.message().to_owned(),
        false => format!("{first} (the same from {})", error::short_list(others, ", ")),
    });
    error::short_list(&summaries.collect::<Vec<_>>(), "; ")
}

fn has_same_cause(one: &Error, other: &Error) -> bool {
    let is_told_by_status = matches!(one.status(), Status::Timeout | Status::NoLeader);
    let has_same_reason = one.reason().is_some() && one.reason() == other.reason();
    one.status() == other.status() && (is_told_by_status || has_same_reason)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_cause_comes_first_and_a_server_that_has_answered_is_not_called_silent() {
        let failed = |status| Error::new(status, "why");
        assert_eq!(
            cluster_unavailable(vec![failed(Status::Tls)]).message(),
            "why (etcd cluster is unavailable or misconfigured)"
        );
        for (status, end) in [(Status::Tls, "2 endpoints is usable)"), (Status::Io, "2 endpoints answered)")] {
            let error = cluster_unavailable(vec![failed(Status::Connect), failed(status)]);
            assert!(error.message().starts_with("why; why (") && error.message().ends_with(end), "{error}");
        }
    }

    #[test]
    fn the_other_endpoints_are_counted_by_their_cause() {
        let refused = |url| Error::new(Status::Connect, "why").with_finding(Some(Finding::ConnectionRefused)).at(url);
        let silent = |url| Error::new(Status::Timeout, "late").at(url);
        assert_eq!(
            describe_others(&[refused("a"), silent("b"), refused("c"), silent("d")], "d"),
            "; 2 other endpoints refused the connection; 1 other endpoint did not answer"
        );
    }

    #[test]
    fn hundreds_of_endpoints_take_a_few_words_and_each_reason_is_told() {
        let failed = |port: usize| {
            let endpoint = format!("http://h:{port}");
            let error = match port {
                200 => Error::new(Status::Tls, format!("{endpoint}: an unknown authority")),
                _ => {
                    Error::new(Status::Connect, format!("cannot connect to {endpoint}: refused")).with_reason("refused")
                }
            };
            error.at(&endpoint)
        };
        let error = cluster_unavailable((1..=300).map(failed).collect());
        let message = error.message();
        assert!(message.len() < 400 && message.contains("none of 300 endpoints"), "{message}");
        assert!(message.contains("http://h:1: refused (the same from http://h:2, "), "{message}");
        assert!(message.contains("293 more); http://h:200: an unknown authority"), "{message}");
        assert_eq!((error.list().len(), error.detail().lines().count()), (300, 300));
    }
}
