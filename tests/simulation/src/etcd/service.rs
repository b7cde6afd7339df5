//! Answers one gRPC call at one member: `etcdserver/v3_server.go`. `admin.rs` has users, members and maintenance.

use std::future::pending;
use std::rc::Rc;

use bytes::Bytes;
use futures_lite::FutureExt;

use super::grpc::{Incoming, Outgoing, decode, encode};
use super::lessor::{MAX_TTL_SECONDS, MIN_TTL_SECONDS};
use super::messages::request_op::Request;
use super::messages::response_op::Response;
use super::messages::*;
use super::refusal::{Refusal, Result};
use super::state::{Cause, Command};
use super::{Etcd, MAX_REQUEST_BYTES, txn, watch};

pub(super) struct Call {
    pub(super) etcd: Rc<Etcd>,
    pub(super) member: usize,
    pub(super) token: Option<String>,
    pub(super) needs_leader: bool,
}

impl Call {
    pub(super) async fn serve(&self, method: &str, incoming: &mut Incoming, outgoing: &mut Outgoing) -> Result<()> {
        // `newUnaryInterceptor` and `newStreamInterceptor` in `api/v3rpc/interceptor.go`.
        if self.needs_leader && self.etcd.member(self.member).leader.is_none() {
            return Err(Refusal::NO_LEADER);
        }
        match method {
            "Watch" => watch::serve(self, incoming, outgoing).or(self.end_without_leader()).await,
            "LeaseKeepAlive" => self.keep_alive(incoming, outgoing).or(self.end_without_leader()).await,
            "Snapshot" => self.snapshot(incoming, outgoing).await,
            _ => {
                let answering = async { self.unary(method, incoming.next().await?.ok_or(Refusal::MALFORMED)?).await };
                let response = outgoing.unless_cancelled(answering).await?;
                outgoing.send(response).await
            }
        }
    }

    async fn end_without_leader(&self) -> Result<()> {
        if !self.needs_leader {
            pending::<()>().await;
        }
        self.etcd.leader_is_missed(self.member).await;
        Err(Refusal::NO_LEADER)
    }

    async fn unary(&self, method: &str, message: Bytes) -> Result<Bytes> {
        let size = message.len();
        match method {
            "Range" => self.key_value(Request::RequestRange(decode(message)?), size).await,
            "Put" => self.key_value(Request::RequestPut(decode(message)?), size).await,
            "DeleteRange" => self.key_value(Request::RequestDeleteRange(decode(message)?), size).await,
            "Txn" => self.key_value(Request::RequestTxn(decode(message)?), size).await,
            "Compact" => self.open_command(Command::Compact(decode::<CompactionRequest>(message)?.revision)).await,
            "LeaseGrant" => self.grant(decode(message)?).await,
            "LeaseRevoke" => self.revoke(decode::<LeaseRevokeRequest>(message)?.id).await,
            "LeaseTimeToLive" => self.time_to_live(decode(message)?).await,
            "LeaseLeases" => {
                self.check_login_if_new().await?;
                let leases =
                    self.etcd.cluster_of(self.member).state.leases.keys().map(|&id| LeaseStatus { id }).collect();
                Ok(encode(&LeaseLeasesResponse { header: self.header(), leases }))
            }
            _ => Box::pin(self.admin(method, message)).await,
        }
    }

    pub(super) fn header(&self) -> Option<ResponseHeader> {
        self.etcd.header(self.member, self.etcd.view(self.member).revision)
    }

    /// A member first waits until it has applied the entry that a token names, with no limit but the call's own:
    /// `isValidSimpleToken` in `auth/simple_token.go`.
    pub(super) async fn check_token(&self) -> Result<()> {
        let (etcd, member) = (&self.etcd, self.member);
        let is_ignored = !self.has_auth() && etcd.version.ignores_needless_tokens();
        let Some(token) = self.token.as_ref().filter(|_| !is_ignored) else { return Ok(()) };
        let index = token.split_once('.').and_then(|(_, index)| index.parse().ok()).ok_or(Refusal::INVALID_TOKEN)?;
        etcd.changed.wait_until(|| etcd.member(member).applied >= index).await;
        let is_known = etcd.cluster_of(member).state.users.tokens.contains_key(token);
        if is_known && index > etcd.member(member).forgotten_tokens { Ok(()) } else { Err(Refusal::INVALID_TOKEN) }
    }

    pub(super) fn has_auth(&self) -> bool {
        self.etcd.cluster_of(self.member).state.users.is_enabled
    }

    pub(super) async fn check_login(&self) -> Result<()> {
        if self.has_auth() && self.token.is_none() { Err(Refusal::USER_EMPTY) } else { self.check_token().await }
    }

    pub(super) async fn check_login_if_new(&self) -> Result<()> {
        if self.etcd.version.checks_all_logins() { self.check_login().await } else { Ok(()) }
    }

    /// For a command whose response has nothing but a header.
    pub(super) async fn command(&self, command: Command) -> Result<Bytes> {
        self.check_login().await?;
        self.propose(command).await
    }

    /// The same for one that older releases take without a login.
    pub(super) async fn open_command(&self, command: Command) -> Result<Bytes> {
        self.check_login_if_new().await?;
        self.propose(command).await
    }

    pub(super) async fn propose(&self, command: Command) -> Result<Bytes> {
        self.check_token().await?;
        self.etcd.propose(self.member, command).await?;
        Ok(encode(&AuthDoneResponse { header: self.header() }))
    }

    async fn key_value(&self, request: Request, size: usize) -> Result<Bytes> {
        let (etcd, member) = (&self.etcd, self.member);
        txn::validate(&request)?;
        let (revision, response) = if let Some(is_serializable) = txn::as_read(&request) {
            if !is_serializable {
                etcd.confirm_read(member).await?;
            }
            self.check_login().await?;
            self.check_rights(&request)?;
            let view = etcd.view(member);
            (view.revision, txn::read(&etcd.cluster_of(member).state.store, view, &request)?)
        } else {
            self.check_login().await?;
            self.check_rights(&request)?;
            if size > MAX_REQUEST_BYTES {
                return Err(Refusal::TOO_LARGE);
            }
            let command = Command::Write(request, etcd.version.has_newer_transactions());
            let (index, response) = etcd.propose(member, command).await?;
            (etcd.cluster_of(member).log[index - 1].revision, response.expect("the response of a write"))
        };
        let header = etcd.header(member, revision);
        Ok(match response {
            Response::ResponseRange(range) => encode(&RangeResponse { header, ..range }),
            Response::ResponsePut(put) => encode(&PutResponse { header, ..put }),
            Response::ResponseDeleteRange(delete) => encode(&DeleteRangeResponse { header, ..delete }),
            Response::ResponseTxn(txn) => encode(&TxnResponse { header, ..txn }),
        })
    }

    async fn grant(&self, LeaseGrantRequest { ttl, id }: LeaseGrantRequest) -> Result<Bytes> {
        if ttl > MAX_TTL_SECONDS {
            return Err(Refusal::TTL_TOO_LARGE);
        }
        let id = if id == 0 { self.etcd.process(self.member).random(|random| random.i64(1..1 << 40)) } else { id };
        let ttl = ttl.max(MIN_TTL_SECONDS);
        self.open_command(Command::Grant { id, ttl_seconds: ttl }).await?;
        Ok(encode(&LeaseGrantResponse { header: self.header(), id, ttl, error: String::new() }))
    }

    /// To delete keys needs a login in every release: `checkLeasePuts` in `etcdserver/apply/auth.go`.
    async fn revoke(&self, id: i64) -> Result<Bytes> {
        if self.token.is_none() && !self.etcd.cluster_of(self.member).state.keys_of_lease(id).is_empty() {
            self.check_login().await?;
        }
        self.check_keys_of_lease(id, permission::Type::Write)?;
        self.open_command(Command::Revoke(id, Cause::Request)).await
    }

    async fn time_to_live(&self, LeaseTimeToLiveRequest { id, keys }: LeaseTimeToLiveRequest) -> Result<Bytes> {
        self.check_login_if_new().await?;
        if keys && self.etcd.version.guards_keys_of_leases() {
            self.check_keys_of_lease(id, permission::Type::Read)?;
        }
        let (ttl, granted_ttl) = self.etcd.time_to_live(self.member, id).await?;
        let cluster = self.etcd.cluster_of(self.member);
        let attached = if keys && ttl >= 0 { cluster.state.keys_of_lease(id) } else { Vec::new() };
        let keys = attached.into_iter().map(|attached| attached.key).collect();
        Ok(encode(&LeaseTimeToLiveResponse { header: self.header(), id, ttl, granted_ttl, keys }))
    }

    /// One renewal at a time: `leaseKeepAlive` in `api/v3rpc/lease.go`.
    async fn keep_alive(&self, incoming: &mut Incoming, outgoing: &mut Outgoing) -> Result<()> {
        while let Some(message) = incoming.next().await? {
            let (LeaseKeepAliveRequest { id }, header) = (decode(message)?, self.header());
            self.check_login_if_new().await?;
            if self.etcd.version.guards_keys_of_leases() {
                self.check_keys_of_lease(id, permission::Type::Write)?;
            }
            let ttl = self.etcd.renew(self.member, id).await?;
            outgoing.send(encode(&LeaseKeepAliveResponse { header, id, ttl })).await?;
        }
        Ok(())
    }
}
