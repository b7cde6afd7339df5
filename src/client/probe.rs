//! Supplies the requests with which `cluster` and `net` check a server, in the protocol that the client speaks.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use super::other_members;
use super::questions::Questions;
use crate::cluster::caller::Caller;
use crate::cluster::config::Protocol;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::member_check::{Question, no_answer};
use crate::cluster::membership::report::Report;
use crate::cluster::membership::state::Need;
use crate::cluster::probe::{OtherMembers, Probe, V2Store, may_lack_v2};
use crate::common::error::{Error, Result};
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::net::cluster_check::ClusterIdQuery;
use crate::net::cluster_id::{ClusterId, Reported};
use crate::net::deadline::Budget;
use crate::net::exchange::Sender;
use crate::net::grpc::channel::Channel;
use crate::net::grpc::error::ConnectionError;
use crate::net::message::{Request, Target};
use crate::rt::clock;
use crate::rt::future::{BoxFuture, First, first};
use crate::types::maintenance::Release;
use crate::v2::probe::ProbeKeys;
use crate::{v2, v3};

/// The time after which a quorum read is sent again. One that a dying leader has accepted is never answered.
const RESEND_AFTER: Duration = Duration::from_secs(2);

pub struct MemberProbe {
    pub v2_keys: ProbeKeys,
    pub v3: Arc<v3::State>,
}

impl MemberProbe {
    fn api(&self, caller: &Caller) -> v3::Api {
        v3::Api { caller: caller.clone(), state: self.v3.clone() }
    }

    fn uses_v2(&self, caller: &Caller) -> bool {
        caller.cluster.membership.protocol() == Protocol::V2
    }

    /// Native calls work on a member that does not serve v2, so a failure of v2 alone must not count against it.
    fn has_native_calls(&self) -> bool {
        self.v3.has_native_calls.load(Ordering::Relaxed)
    }

    /// Returns None if the user lacks the permission for a v2 read.
    async fn read_once(&self, caller: &Caller, endpoint: &Endpoint, timeout: Duration) -> Result<Option<u64>> {
        if self.uses_v2(caller) {
            let read = v2::probe::read_with_quorum(caller, endpoint, &self.v2_keys, timeout).await;
            let is_inconclusive = match &read {
                Ok(index) => *index == Some(0),
                Err(error) => may_lack_v2(error),
            };
            if !(is_inconclusive && self.has_native_calls()) {
                return read;
            }
        }
        let revision = self.ask_over_v3(caller, endpoint, Question::Quorum, timeout).await?;
        // A v2 watch would take the revision for an index of its own store.
        Ok(Some(if caller.cluster.membership.protocol() == Protocol::V3 { revision } else { 0 }))
    }

    /// Replaces a read that has had no answer for `patience`.
    async fn read_repeatedly(
        &self,
        caller: &Caller,
        endpoint: &Endpoint,
        timeout: Duration,
        patience: Duration,
    ) -> Result<u64> {
        let mut remaining = timeout;
        loop {
            let share = remaining.min(patience);
            match self.read_once(caller, endpoint, share).await {
                Ok(Some(index)) => return Ok(index),
                Ok(None) => return v2::probe::check_health(caller, endpoint, remaining).await.map(|()| 0),
                Err(error) if error.status() == Status::Timeout && remaining > share => remaining -= share,
                Err(error) => return Err(error),
            }
        }
    }

    /// A quorum read of v2 passes through the log, so it is as slow as the disk. The first read therefore stays open
    /// beside those that follow it.
    async fn read_patiently(&self, caller: &Caller, endpoint: &Endpoint, timeout: Duration) -> Result<u64> {
        let mut earliest = Box::pin(self.read_repeatedly(caller, endpoint, timeout, timeout));
        if timeout <= RESEND_AFTER {
            return earliest.await;
        }
        if let Ok(result) = clock::timeout(RESEND_AFTER, earliest.as_mut()).await {
            return result;
        }
        let remaining = timeout.saturating_sub(RESEND_AFTER);
        let mut later = Box::pin(self.read_repeatedly(caller, endpoint, remaining, RESEND_AFTER));
        match first(earliest.as_mut(), later.as_mut()).await {
            First::Left(Ok(index)) | First::Right(Ok(index)) => Ok(index),
            First::Left(Err(error)) => later.await.or(Err(error)),
            First::Right(Err(_)) => earliest.await,
        }
    }

    async fn ask_over_v3(
        &self,
        caller: &Caller,
        endpoint: &Endpoint,
        question: Question,
        timeout: Duration,
    ) -> Result<u64> {
        v3::probes::ask(&self.api(caller), endpoint, question, timeout).await
    }

    /// A question that passes through Raft's log needs the verdict that v2 crashes no member, and otherwise turns to v3.
    async fn ask_over_v2_if_safe(
        &self,
        caller: &Caller,
        endpoint: &Endpoint,
        question: Question,
        timeout: Duration,
    ) -> Result<u64> {
        let began = clock::now();
        let is_safe = matches!(question, Question::Running | Question::Alive)
            || clock::timeout(timeout, caller.verdict(Need::Protocol))
                .await
                .map_err(|_| no_answer(endpoint, timeout))?
                .is_ok();
        let timeout = timeout.saturating_sub(clock::since(began));
        if is_safe {
            return self.ask_over_v2(caller, endpoint, question, timeout).await;
        }
        // A v2 watch would take the revision for an index of its own store.
        self.ask_over_v3(caller, endpoint, question, timeout).await.map(|_| 0)
    }

    async fn ask_over_v2(
        &self,
        caller: &Caller,
        endpoint: &Endpoint,
        question: Question,
        timeout: Duration,
    ) -> Result<u64> {
        match question {
            Question::Running | Question::Alive => {
                match v2::call::send(caller, endpoint, &v2::monitoring::version_request(), timeout).await {
                    Err(error) if may_lack_v2(&error) && self.has_native_calls() => {}
                    result => return result.map(|_| 0),
                }
            }
            Question::Quorum => return self.read_patiently(caller, endpoint, timeout).await,
            Question::Well => return v2::probe::check_health(caller, endpoint, timeout).await.map(|()| 0),
            // Only a server with the v2 API has an index, or refuses the user.
            Question::Login => match v2::probe::read_with_quorum(caller, endpoint, &self.v2_keys, timeout).await? {
                Some(0) => return Err(v2::not_served::error(&endpoint.request_target(String::new()), None)),
                _ if self.has_native_calls() => {}
                _ => return Ok(0),
            },
        }
        self.ask_over_v3(caller, endpoint, question, timeout).await
    }
}

impl Probe for MemberProbe {
    fn find_peer_port<'a>(&'a self, caller: &'a Caller, endpoint: &'a Endpoint) -> BoxFuture<'a, Option<Error>> {
        Box::pin(v2::not_served::find_peer_port(caller.sender(), endpoint))
    }

    fn ask<'a>(
        &'a self,
        caller: &'a Caller,
        endpoint: &'a Endpoint,
        question: Question,
        timeout: Duration,
    ) -> BoxFuture<'a, Result<u64>> {
        match question {
            _ if self.uses_v2(caller) => Box::pin(self.ask_over_v2_if_safe(caller, endpoint, question, timeout)),
            Question::Quorum => Box::pin(self.read_repeatedly(caller, endpoint, timeout, RESEND_AFTER)),
            _ => Box::pin(self.ask_over_v3(caller, endpoint, question, timeout)),
        }
    }

    fn offer_key(&self, path: Arc<str>) {
        self.v2_keys.offer(path);
    }

    fn fill_report<'a>(
        &'a self,
        caller: &'a Caller,
        server: &'a Endpoint,
        need: Need,
        report: &'a Mutex<Report>,
    ) -> BoxFuture<'a, Result<()>> {
        Box::pin(async move { Questions { caller, server, report }.ask(need).await })
    }

    fn list_other_members<'a>(&'a self, caller: &'a Caller) -> BoxFuture<'a, Result<OtherMembers>> {
        Box::pin(other_members::list(self.api(caller)))
    }

    fn look_into_v2_store<'a>(&'a self, caller: &'a Caller, endpoint: &'a Endpoint) -> BoxFuture<'a, Option<V2Store>> {
        Box::pin(v2::probe::look_into_store(caller.sender(), endpoint))
    }

    fn ask_for_release<'a>(
        &'a self,
        caller: &'a Caller,
        endpoint: &'a Endpoint,
        timeout: Duration,
    ) -> BoxFuture<'a, ()> {
        Box::pin(async move {
            let api = self.api(caller);
            let member = api.at_member(endpoint, Budget::for_one_member(timeout));
            drop(clock::timeout(timeout, member.attempt().ask_for_release()).await);
        })
    }

    fn fetch_public_release<'a>(&'a self, sender: Sender<'a>, target: &'a Target) -> BoxFuture<'a, Option<Release>> {
        Box::pin(v2::probe::fetch_release(sender, target))
    }
}

impl ClusterIdQuery for MemberProbe {
    fn http_request(&self) -> Request {
        // The id must be that of the server which is there now.
        Request { is_uncached: true, ..v2::members::list_request() }
    }

    fn in_response(&self, message: &[u8]) -> Option<ClusterId> {
        v3::probes::cluster_id_in(message)
    }

    fn send_grpc(&self, channel: Arc<Channel>) -> BoxFuture<'static, Result<Reported, ConnectionError>> {
        Box::pin(v3::probes::fetch_cluster_id(channel))
    }
}
