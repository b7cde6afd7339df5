//! One history: the committed log of a cluster, and its state. A restore or a rebuild begins another.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use super::member_id;
use super::messages::response_op::Response;
use super::messages::{Member, Permission};
use super::refusal::Result;
use super::state::{Command, State};
use super::users::{PASSWORD, ROOT_ROLE, TENANT, TENANT_PASSWORD, USER, UserCommand};
use crate::machine;
use crate::network::Host;

pub struct Cluster {
    pub id: u64,
    pub began_at: Duration,
    /// Whether one member has founded it by mistake, beside the cluster that it belongs to.
    pub is_stray: bool,
    /// The entry at position N has the index N + 1.
    pub log: Vec<Entry>,
    pub state: State,
    /// The members that vote.
    pub(super) size: usize,
    pub(super) term: u64,
    /// When this term began.
    pub elected_at: Duration,
    /// The winner of this term. It may have lost its majority since.
    pub(super) leader: usize,
    /// What the leader has accepted and not yet committed.
    pub(super) proposals: Vec<Proposal>,
}

#[derive(Clone)]
pub struct Entry {
    pub command: Command,
    pub committed_at: Duration,
    pub was_refused: bool,
    /// Of the store after this entry.
    pub revision: i64,
    pub compacted: i64,
}

/// The index of a committed command, and what applying it gave.
pub(super) type Committed = (usize, Result<Option<Response>>);

pub(super) struct Proposal {
    pub(super) command: Command,
    pub(super) committed: Rc<RefCell<Option<Committed>>>,
}

impl Cluster {
    pub(super) fn new(id: u64, size: usize, has_users: bool) -> Cluster {
        let mut cluster = Cluster::without_log(id, size);
        for member in 0..size {
            let (client_urls, peer_urls) = (vec![Host::Member(member).url()], vec![format!("http://peer-{member}")]);
            let name = format!("member-{member}");
            let member = Member { id: member_id(member), name, peer_urls, client_urls, is_learner: false };
            cluster.append(Command::AddMember(member)).1.expect("a new member");
        }
        let user = UserCommand::AddUser { user: USER.to_owned(), password: PASSWORD.to_owned() };
        let role = UserCommand::GrantRole { user: USER.to_owned(), role: ROOT_ROLE.to_owned() };
        for command in [user, role, UserCommand::Enable(true)].into_iter().filter(|_| has_users) {
            cluster.append(Command::Users(command)).1.expect("a new user");
        }
        cluster
    }

    /// A cluster without keys that has the same logins.
    pub(super) fn empty_like(&self, id: u64, size: usize) -> Cluster {
        let users = &self.state.users;
        let mut empty = Cluster::new(id, size, users.is_enabled);
        if let Some(permission) = users.roles.get(TENANT).and_then(|permissions| permissions.first()) {
            empty.add_tenant(permission.clone());
        }
        empty
    }

    pub(super) fn add_tenant(&mut self, permission: Permission) {
        let commands = [
            UserCommand::AddRole(TENANT.to_owned()),
            UserCommand::GrantPermission { role: TENANT.to_owned(), permission },
            UserCommand::AddUser { user: TENANT.to_owned(), password: TENANT_PASSWORD.to_owned() },
            UserCommand::GrantRole { user: TENANT.to_owned(), role: TENANT.to_owned() },
        ];
        for command in commands {
            self.append(Command::Users(command)).1.expect("a new tenant");
        }
    }

    fn without_log(id: u64, size: usize) -> Cluster {
        let (log, state, proposals) = Default::default();
        let (began_at, elected_at) = (machine::now(), machine::now());
        Cluster { id, began_at, is_stray: false, log, state, size, term: 2, elected_at, leader: 0, proposals }
    }

    /// What a copy of the data directories from that time would start as.
    pub(super) fn copy_at(&self, at: Duration) -> Cluster {
        let mut copy = Cluster::without_log(self.id, self.size);
        copy.log = self.log[..self.index_at(at.max(self.began_at))].to_vec();
        (1..).zip(&copy.log).for_each(|(index, entry)| drop(copy.state.apply(index, &entry.command)));
        copy
    }

    fn index_at(&self, at: Duration) -> usize {
        self.log.partition_point(|entry| entry.committed_at <= at)
    }

    /// The newest revision that was committed at that time.
    pub fn revision_at(&self, at: Duration) -> i64 {
        self.log[..self.index_at(at)].last().map_or(1, |entry| entry.revision)
    }

    pub(super) fn append(&mut self, command: Command) -> Committed {
        let index = self.log.len() + 1;
        let result = self.state.apply(index, &command);
        let (revision, compacted) = (self.state.store.revision, self.state.store.compacted);
        self.log.push(Entry {
            command,
            committed_at: machine::now(),
            was_refused: result.is_err(),
            revision,
            compacted,
        });
        (index, result)
    }
}
