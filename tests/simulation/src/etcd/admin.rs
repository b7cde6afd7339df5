//! The calls about users, roles, members and maintenance: `api/v3rpc/{auth,member,maintenance}.go`.

use std::time::Duration;

use bytes::Bytes;
use prost::Message;
use ring::digest::{SHA256, digest};

use super::grpc::{Incoming, Outgoing, decode, encode};
use super::messages::*;
use super::refusal::{Refusal, Result};
use super::service::Call;
use super::state::Command;
use super::users::UserCommand::{self, *};
use super::users::{ROOT_ROLE, Users};
use super::{KeyRange, member_id, txn};
use crate::machine;

/// What bcrypt takes at etcd's default cost.
const PASSWORD_CHECK: Duration = Duration::from_millis(80);
const SNAPSHOT_CHUNK: usize = 32 << 10;

impl Call {
    pub(super) async fn admin(&self, method: &str, message: Bytes) -> Result<Bytes> {
        let name = || Ok(decode::<AuthNameRequest>(message.clone())?.name);
        let header = self.header();
        let names = |names| encode(&AuthNamesResponse { header, names });
        match method {
            "Authenticate" => self.authenticate(decode(message)?).await,
            "AuthStatus" => self.auth_status().await,
            "UserList" => self.read_users(|users| Ok(names(users.users.keys().cloned().collect()))).await,
            "RoleList" => self.read_users(|users| Ok(names(users.roles.keys().cloned().collect()))).await,
            "UserGet" => {
                let roles = |users: &Users| Ok(users.users.get(&name()?).ok_or(Refusal::USER_NOT_FOUND)?.roles.clone());
                Ok(names(self.read_users(roles).await?.into_iter().collect()))
            }
            "RoleGet" => self.role(&name()?).await,
            "MemberList" => {
                if decode::<MemberListRequest>(message)?.linearizable && self.etcd.version.has_api_of_3_5() {
                    self.etcd.confirm_read(self.member).await?;
                }
                self.check_login_if_new().await.map(|()| self.member_list())
            }
            "MemberAdd" => self.add_member(decode(message)?).await,
            "MemberRemove" => {
                self.command(Command::RemoveMember(decode::<MemberRemoveRequest>(message)?.id)).await?;
                Ok(self.member_list())
            }
            "MemberUpdate" => {
                let MemberUpdateRequest { id, peer_urls } = decode(message)?;
                self.command(Command::UpdateMember(id, peer_urls)).await?;
                Ok(self.member_list())
            }
            "MemberPromote" => self.promote(decode::<MemberPromoteRequest>(message)?.id).await,
            "Status" => self.status().await,
            "Alarm" => self.alarm().await,
            "Defragment" => self.check_maintainer().await.map(|()| encode(&AuthDoneResponse { header })),
            "HashKV" => self.hash(decode::<HashKvRequest>(message)?.revision).await,
            "MoveLeader" => self.move_leader(decode::<MoveLeaderRequest>(message)?.target_id).await,
            _ => self.command(Command::Users(user_command(method, message)?)).await,
        }
    }

    async fn authenticate(&self, AuthenticateRequest { name, password }: AuthenticateRequest) -> Result<Bytes> {
        let (etcd, member) = (&self.etcd, self.member);
        etcd.confirm_read(member).await?;
        if !self.has_auth() {
            return Err(Refusal::AUTH_NOT_ENABLED);
        }
        machine::sleep(PASSWORD_CHECK).await;
        if etcd.cluster_of(member).state.users.users.get(&name).is_none_or(|user| user.password != password) {
            return Err(Refusal::AUTH_FAILED);
        }
        if etcd.version.checks_token_of_login() {
            self.check_token().await?;
        }
        let prefix: String = etcd.process(member).random(|random| (0..16).map(|_| random.alphabetic()).collect());
        let (index, _) = etcd.propose(member, Command::Users(Login { user: name, prefix: prefix.clone() })).await?;
        Ok(encode(&AuthenticateResponse { header: self.header(), token: format!("{prefix}.{index}") }))
    }

    async fn auth_status(&self) -> Result<Bytes> {
        if !self.etcd.version.has_api_of_3_5() {
            return Err(Refusal::NO_AUTH_STATUS);
        }
        // This call alone has ceased to need a login.
        if !self.etcd.version.checks_all_logins() {
            self.check_login().await?;
        }
        self.propose(Command::Nothing).await?;
        let Users { is_enabled: enabled, changes, .. } = self.etcd.cluster_of(self.member).state.users;
        Ok(encode(&AuthStatusResponse { header: self.header(), enabled, auth_revision: changes + 1 }))
    }

    async fn role(&self, name: &str) -> Result<Bytes> {
        let mut perm = self.read_users(|users| users.roles.get(name).cloned().ok_or(Refusal::ROLE_NOT_FOUND)).await?;
        if name == ROOT_ROLE && self.etcd.version.shows_rights_of_root() {
            let KeyRange { key, end: range_end } = KeyRange::prefix("");
            perm = vec![Permission { perm_type: permission::Type::Readwrite.into(), key, range_end }];
        }
        Ok(encode(&AuthRoleGetResponse { header: self.header(), perm }))
    }

    /// Even these reads go through the log.
    async fn read_users<T>(&self, read: impl FnOnce(&Users) -> Result<T>) -> Result<T> {
        self.command(Command::Nothing).await?;
        read(&self.etcd.cluster_of(self.member).state.users)
    }

    fn member_list(&self) -> Bytes {
        let members = self.etcd.cluster_of(self.member).state.members.clone();
        encode(&MemberListResponse { header: self.etcd.header(self.member, 0), members })
    }

    async fn add_member(&self, MemberAddRequest { peer_urls, is_learner }: MemberAddRequest) -> Result<Bytes> {
        let id = self.etcd.process(self.member).random(|random| random.u64(1 << 32..));
        let member = Member { id, peer_urls, is_learner, ..Member::default() };
        self.command(Command::AddMember(member.clone())).await?;
        let members = self.etcd.cluster_of(self.member).state.members.clone();
        Ok(encode(&MemberAddResponse { header: self.etcd.header(self.member, 0), member: Some(member), members }))
    }

    /// A learner of the model never starts.
    async fn promote(&self, id: u64) -> Result<Bytes> {
        self.check_login().await?;
        let cluster = self.etcd.cluster_of(self.member);
        let is_learner = cluster.state.members[cluster.state.member_position(id)?].is_learner;
        Err(if is_learner { Refusal::LEARNER_NOT_READY } else { Refusal::NOT_LEARNER })
    }

    async fn status(&self) -> Result<Bytes> {
        self.check_login_if_new().await?;
        let state = self.etcd.member(self.member);
        Ok(encode(&StatusResponse {
            header: self.header(),
            version: self.etcd.version.name().to_owned(),
            leader: state.leader.map_or(0, member_id),
            raft_index: state.applied as u64,
            raft_term: state.term,
            raft_applied_index: state.applied as u64,
            errors: state.leader.is_none().then(|| Refusal::NO_LEADER.message.to_owned()).into_iter().collect(),
            ..StatusResponse::default()
        }))
    }

    /// No alarm is ever raised, so the response is at most a header.
    async fn alarm(&self) -> Result<Bytes> {
        let answer = self.open_command(Command::Nothing).await;
        if self.etcd.version.completes_alarm_answers() {
            answer
        } else {
            answer.map(|_| encode(&())).map_err(Refusal::untranslated)
        }
    }

    async fn check_maintainer(&self) -> Result<()> {
        let login = self.check_login().await;
        if self.etcd.version.translates_maintenance_errors() { login } else { login.map_err(Refusal::untranslated) }
    }

    /// The number of changes stands for the hash: members of one cluster agree on it.
    async fn hash(&self, revision: i64) -> Result<Bytes> {
        self.check_maintainer().await?;
        let view = self.etcd.view(self.member);
        txn::check_revision(view, revision)?;
        if revision > 0 && revision == view.compacted && !self.etcd.version.hashes_at_compaction() {
            return Err(Refusal::COMPACTED);
        }
        let compact_revision = if view.compacted == 0 { -1 } else { view.compacted };
        let hash_revision = if revision == 0 { view.revision } else { revision };
        let hash = self.etcd.cluster_of(self.member).state.store.changes(view.compacted, hash_revision).len() as u32;
        Ok(encode(&HashKvResponse { header: self.header(), hash, compact_revision, hash_revision }))
    }

    async fn move_leader(&self, target_id: u64) -> Result<Bytes> {
        self.check_login_if_new().await?;
        if self.etcd.member(self.member).leader != Some(self.member) {
            return Err(Refusal::NOT_LEADER);
        }
        let target = (0..self.etcd.member_count()).find(|member| member_id(*member) == target_id);
        let target = target.ok_or(Refusal::BAD_TRANSFEREE)?;
        let has_moved = target == self.member || self.etcd.hand_over(self.member, Some(target));
        if has_moved { Ok(encode(&())) } else { Err(Refusal::TIMED_OUT) }
    }

    /// The keys and values stand for the database. Its digest is the last message.
    pub(super) async fn snapshot(&self, incoming: &mut Incoming, outgoing: &mut Outgoing) -> Result<()> {
        incoming.next().await?;
        outgoing.unless_cancelled(self.check_maintainer()).await?;
        let mut database = vec![0; SNAPSHOT_CHUNK];
        let (all, revision) = (KeyRange::prefix(""), self.etcd.view(self.member).revision);
        self.etcd.cluster_of(self.member).state.store.range(&all, revision).for_each(|kv| kv.encode_raw(&mut database));
        let (sum, mut rest) = (digest(&SHA256, &database), Bytes::from(database));
        while !rest.is_empty() {
            let blob = rest.split_to(rest.len().min(SNAPSHOT_CHUNK));
            outgoing.send(encode(&SnapshotResponse { remaining_bytes: rest.len() as u64, blob })).await?;
        }
        let blob = Bytes::copy_from_slice(sum.as_ref());
        outgoing.send(encode(&SnapshotResponse { remaining_bytes: 0, blob })).await
    }
}

fn user_command(method: &str, message: Bytes) -> Result<UserCommand> {
    Ok(match method {
        "AuthEnable" => Enable(true),
        "AuthDisable" => Enable(false),
        "UserAdd" | "UserChangePassword" => {
            let AuthUserPasswordRequest { name: user, password, .. } = decode(message)?;
            if method == "UserAdd" { AddUser { user, password } } else { ChangePassword { user, password } }
        }
        "UserDelete" => DeleteUser(decode::<AuthNameRequest>(message)?.name),
        "UserGrantRole" | "UserRevokeRole" => {
            let AuthUserGrantRoleRequest { user, role } = decode(message)?;
            if method == "UserGrantRole" { GrantRole { user, role } } else { RevokeRole { user, role } }
        }
        "RoleAdd" => AddRole(decode::<AuthNameRequest>(message)?.name),
        "RoleDelete" => DeleteRole(decode::<AuthNameRequest>(message)?.name),
        "RoleGrantPermission" => {
            let AuthRoleGrantPermissionRequest { name: role, perm } = decode(message)?;
            GrantPermission { role, permission: perm.unwrap_or_default() }
        }
        "RoleRevokePermission" => {
            let AuthRoleRevokePermissionRequest { role, key, range_end } = decode(message)?;
            RevokePermission { role, permission: Permission { key, range_end, ..Permission::default() } }
        }
        _ => return Err(Refusal::UNKNOWN_METHOD),
    })
}
