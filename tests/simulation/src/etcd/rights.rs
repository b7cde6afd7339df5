//! Which keys and leases a call may use: `etcdserver/apply/auth.go`.

use bytes::Bytes;

use super::KeyRange;
use super::messages::permission::Type;
use super::messages::request_op::Request;
use super::messages::{Permission, TxnRequest};
use super::refusal::{Refusal, Result};
use super::service::Call;
use super::users::ROOT_ROLE;

impl Call {
    /// `isRangeOpPermitted` in `auth/range_perm_cache.go`.
    pub(super) fn check_range(&self, key: &Bytes, end: &Bytes, needed: Type) -> Result<()> {
        let is_granted = match self.permissions() {
            Some(permissions) => covers(&permissions, key, end, needed),
            None => !self.has_auth() || self.etcd.rules.get().grants(key, end),
        };
        if is_granted { Ok(()) } else { Err(Refusal::PERMISSION_DENIED) }
    }

    pub(super) fn check_rights(&self, request: &Request) -> Result<()> {
        match request {
            Request::RequestRange(get) => self.check_range(&get.key, &get.range_end, Type::Read),
            Request::RequestPut(put) => {
                self.check_write(&put.key, &Bytes::new(), put.prev_kv)?;
                self.check_keys_of_lease(put.lease, Type::Write)
            }
            Request::RequestDeleteRange(delete) => self.check_write(&delete.key, &delete.range_end, delete.prev_kv),
            Request::RequestTxn(txn) => self.check_txn(txn),
        }
    }

    /// `checkLeasePuts`, and its like for reads.
    pub(super) fn check_keys_of_lease(&self, lease: i64, needed: Type) -> Result<()> {
        if lease == 0 || self.permissions().is_none() {
            return Ok(());
        }
        let attached = self.etcd.cluster_of(self.member).state.keys_of_lease(lease);
        attached.iter().try_for_each(|attached| self.check_range(&attached.key, &Bytes::new(), needed))
    }

    fn check_write(&self, key: &Bytes, end: &Bytes, returns_previous: bool) -> Result<()> {
        if returns_previous {
            self.check_range(key, end, Type::Read)?;
        }
        self.check_range(key, end, Type::Write)
    }

    /// Both branches are checked: `CheckTxnAuth`.
    fn check_txn(&self, txn: &TxnRequest) -> Result<()> {
        txn.compare.iter().try_for_each(|compare| self.check_range(&compare.key, &compare.range_end, Type::Read))?;
        let is_lax = !self.etcd.version.checks_nested_permissions();
        let mut requests = txn.success.iter().chain(&txn.failure).flat_map(|operation| &operation.request);
        requests.try_for_each(|request| match request {
            Request::RequestTxn(_) if is_lax => Ok(()),
            Request::RequestPut(put) if is_lax => self.check_range(&put.key, &Bytes::new(), Type::Write),
            _ => self.check_rights(request),
        })
    }

    /// None if no roles limit the call, because it has no user, or one with the role root.
    fn permissions(&self) -> Option<Vec<Permission>> {
        let cluster = self.etcd.cluster_of(self.member);
        let users = &cluster.state.users;
        let name = users.tokens.get(self.token.as_ref()?)?;
        let roles = &users.users.get(name)?.roles;
        if roles.contains(ROOT_ROLE) {
            return None;
        }
        Some(roles.iter().filter_map(|role| users.roles.get(role)).flatten().cloned().collect())
    }
}

/// Permissions that adjoin or overlap cover a range together.
fn covers(permissions: &[Permission], key: &Bytes, end: &Bytes, needed: Type) -> bool {
    let fitting = permissions.iter().filter(|granted| [needed, Type::Readwrite].contains(&granted.perm_type()));
    let mut ranges = fitting.map(|granted| KeyRange::new(&granted.key, &granted.range_end));
    let Some(first) = ranges.find(|range| range.contains(key)) else { return false };
    if end.is_empty() || *first.end == [0] {
        return true;
    }
    let rest = if first.end.is_empty() { [key, &b"\0"[..]].concat().into() } else { first.end };
    (**end != [0] && *end <= rest) || covers(permissions, &rest, end, needed)
}
