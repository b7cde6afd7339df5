//! Roles and their permissions. v2 has a read list and a write list, each of keys or of prefixes that end in `*`. v3
//! has one permission per key range. The calls about v3's own ranges are here too, because their errors are those of
//! the other auth calls.

use bytes::Bytes;

use super::{ROOT, Subject, refused_by_v2, with_partial_changes};
use crate::cluster::call::Answered;
use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::common::status::Status;
use crate::types::kv::range::{UNBOUNDED, prefix_end};
use crate::types::role::{Permission, RangePermission, RolePrefixes};
use crate::v3::Api;
use crate::v3::refusal_code::RefusalCode;
use crate::v3::wire::messages::permission::Type;
use crate::v3::wire::messages::{
    AuthEmptyRequest, AuthNameRequest, AuthNamesResponse, AuthRoleGetResponse, AuthRoleGrantPermissionRequest,
    AuthRoleRequest, AuthRoleRevokePermissionRequest,
};
use crate::v3::wire::{messages, method};

const PERMISSIONS: &str = "the permissions of a role";

pub async fn add(api: Api, role: String) -> Result<()> {
    refuse_root(&api, &role).await?;
    let request = AuthNameRequest { name: role };
    Subject { user: "", role: &request.name }.write(&api, method::ROLE_ADD, &request).await
}

pub async fn remove(api: Api, role: String) -> Result<()> {
    refuse_root(&api, &role).await?;
    let request = AuthRoleRequest { role };
    Subject { user: "", role: &request.role }.write(&api, method::ROLE_DELETE, &request).await
}

/// Always includes the root role, which v3 lists only after it has been added.
pub async fn list(api: Api) -> Result<Vec<String>> {
    Ok(fetch_all(&api).await?.response.names)
}

async fn fetch_all(api: &Api) -> Result<Answered<AuthNamesResponse>> {
    let mut fetched: Answered<AuthNamesResponse> =
        Subject::default().read(api, method::ROLE_LIST, &AuthEmptyRequest {}).await?;
    let names = &mut fetched.response.names;
    if !names.iter().any(|name| name == ROOT) {
        names.push(ROOT.to_owned());
        names.sort_unstable();
    }
    Ok(fetched)
}

pub async fn get(api: Api, role: String) -> Result<RolePrefixes> {
    if role == ROOT {
        fetch_all(&api).await?;
        let everything = || vec!["/*".to_owned()];
        return Ok(RolePrefixes { read: everything(), write: everything() });
    }
    let granted = Granted::fetch(&api, &role).await?.response;
    let root = &api.config().keys.root;
    let permitted = |allows: fn(Permission) -> bool| {
        let ranges = granted.0.iter().filter(|(_, permission)| allows(*permission));
        memory::collect(ranges.map(|(range, _)| range.to_v2(root)), PERMISSIONS)
    };
    Ok(RolePrefixes { read: permitted(Permission::reads)?, write: permitted(Permission::writes)? })
}

pub async fn grant(api: Api, role: String, prefixes: Vec<String>, permission: Permission) -> Result<()> {
    let api = api.with_shared_deadline();
    refuse_root(&api, &role).await?;
    let ranges = ranges(&api, &prefixes)?;
    let Answered { response: mut granted, endpoint, .. } = Granted::fetch(&api, &role).await?;
    for (range, prefix) in ranges.iter().zip(&prefixes) {
        let current = granted.permission(range);
        if let Some(what) = current.and_then(|current| overlap(current, permission)) {
            // Report a missing permission first: users may read their own roles but not change them.
            fetch_all(&api).await?;
            let message = format!("auth: Granting duplicate {what} permission {prefix}");
            return Err(refused_by_v2(&endpoint, 409, message, ""));
        }
        granted.set(range, current.map_or(permission, |_| Permission::ReadWrite));
    }
    set(&api, &role, &granted, &ranges, &prefixes).await
}

pub async fn revoke(api: Api, role: String, prefixes: Vec<String>, permission: Permission) -> Result<()> {
    let api = api.with_shared_deadline();
    refuse_root(&api, &role).await?;
    let ranges = ranges(&api, &prefixes)?;
    let Answered { response: mut granted, endpoint, .. } = Granted::fetch(&api, &role).await?;
    let before = granted.clone();
    for range in &ranges {
        match granted.permission(range).and_then(|current| without(current, permission)) {
            Some(left) => granted.set(range, left),
            None => granted.0.retain(|(known, _)| known != range),
        }
    }
    if granted == before {
        fetch_all(&api).await?;
        let message = "auth: Role not updated. Use grant/revoke to update the role.".to_owned();
        let advice = "none of the prefixes was granted with that permission";
        let error = refused_by_v2(&endpoint, 400, message, advice);
        return Err(error.with_api_code(RefusalCode::PermissionNotGranted.number()));
    }
    let changed =
        ranges.iter().zip(&prefixes).filter(|(range, _)| granted.permission(range) != before.permission(range));
    let (ranges, prefixes): (Vec<_>, Vec<_>) = changed.map(|(range, prefix)| (range.clone(), prefix.clone())).unzip();
    set(&api, &role, &granted, &ranges, &prefixes).await
}

/// Sets the server's permissions for these ranges to those in `granted`.
async fn set(api: &Api, role: &str, granted: &Granted, ranges: &[KeyRange], prefixes: &[String]) -> Result<()> {
    for (done, range) in ranges.iter().enumerate() {
        let KeyRange { key, end: range_end } = range.clone();
        let (api, role) = (api.clone(), role.to_owned());
        let changed = match granted.permission(range) {
            Some(permission) => grant_range(api, role, RangePermission { key, range_end, permission }).await,
            None => revoke_range(api, role, key, range_end).await,
        };
        changed.map_err(|error| with_partial_changes(error, prefixes.get(..done)))?;
    }
    Ok(())
}

fn ranges(api: &Api, prefixes: &[String]) -> Result<Vec<KeyRange>> {
    prefixes.iter().map(|prefix| KeyRange::from_v2(&api.config().keys.root, prefix)).collect()
}

/// Refuses changes to the root role, which v3 treats like any other until auth is enabled.
async fn refuse_root(api: &Api, role: &str) -> Result<()> {
    if role != ROOT {
        return Ok(());
    }
    let endpoint = fetch_all(api).await?.endpoint;
    let message = "auth: Cannot modify role root: is root role.".to_owned();
    let advice = "the role root may do everything and cannot be changed or removed";
    let error = refused_by_v2(&endpoint, 403, message, advice);
    Err(error.with_api_code(RefusalCode::InvalidAuthManagement.number()))
}

/// The permissions of a role, in the server's order.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Granted(Vec<(KeyRange, Permission)>);

impl Granted {
    async fn fetch(api: &Api, role: &str) -> Result<Answered<Granted>> {
        let request = AuthRoleRequest { role: role.to_owned() };
        let fetched: Answered<AuthRoleGetResponse> =
            Subject { user: "", role }.read(api, method::ROLE_GET, &request).await?;
        let Answered { response: answer, endpoint, outcome, errors } = fetched;
        let permissions = answer.perm.into_iter().map(|permission| {
            let permitted = to_v2_permission(permission.perm_type());
            (KeyRange { key: permission.key, end: permission.range_end }, permitted)
        });
        let granted = Granted(memory::collect(permissions, PERMISSIONS)?);
        Ok(Answered { response: granted, endpoint, outcome, errors })
    }

    fn permission(&self, range: &KeyRange) -> Option<Permission> {
        self.0.iter().find(|(known, _)| known == range).map(|(_, permission)| *permission)
    }

    fn set(&mut self, range: &KeyRange, permission: Permission) {
        match self.0.iter_mut().find(|(known, _)| known == range) {
            Some((_, known)) => *known = permission,
            None => self.0.push((range.clone(), permission)),
        }
    }
}

/// Names an access that both permissions include, if any.
fn overlap(left: Permission, right: Permission) -> Option<&'static str> {
    match (left.reads() && right.reads(), left.writes() && right.writes()) {
        (true, _) => Some("read"),
        (_, true) => Some("write"),
        _ => None,
    }
}

fn without(current: Permission, revoked: Permission) -> Option<Permission> {
    match (current.reads() && !revoked.reads(), current.writes() && !revoked.writes()) {
        (true, true) => Some(Permission::ReadWrite),
        (true, false) => Some(Permission::Read),
        (false, true) => Some(Permission::Write),
        (false, false) => None,
    }
}

fn to_v2_permission(permission: Type) -> Permission {
    match permission {
        Type::Read => Permission::Read,
        Type::Write => Permission::Write,
        Type::Readwrite => Permission::ReadWrite,
    }
}

fn to_v3_permission(permission: Permission) -> Type {
    match permission {
        Permission::Read => Type::Read,
        Permission::Write => Type::Write,
        Permission::ReadWrite => Type::Readwrite,
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeyRange {
    pub key: Bytes,
    /// The exclusive end; empty for a single key.
    pub end: Bytes,
}

impl KeyRange {
    /// Parses `/a`, `/a*` or `/a/*`, relative to the client's root.
    pub fn from_v2(root: &str, prefix: &str) -> Result<KeyRange> {
        let prefix = if prefix == "*" && !root.is_empty() { "/*" } else { prefix };
        if !root.is_empty() && !prefix.starts_with('/') {
            let why = format!("'{prefix}' does not begin with '/', and no key below the root {root} is like that");
            return Err(Error::invalid_argument("prefixes", why));
        }
        Ok(match prefix.strip_suffix('*') {
            None => KeyRange { key: format!("{root}{prefix}").into(), end: Bytes::new() },
            Some("") => KeyRange { key: Bytes::from_static(UNBOUNDED), end: Bytes::from_static(UNBOUNDED) },
            Some(beginning) => {
                let key = format!("{root}{beginning}");
                let end = prefix_end(key.as_bytes())?.into();
                KeyRange { key: key.into(), end }
            }
        })
    }

    /// The inverse of `from_v2`. A range that v2 cannot express is written as an interval, because an administrator has
    /// to see it.
    pub fn to_v2(&self, root: &str) -> String {
        let key = String::from_utf8_lossy(&self.key);
        if self.key == UNBOUNDED && self.end == UNBOUNDED && root.is_empty() {
            return "*".to_owned();
        }
        match key.strip_prefix(root).filter(|below| root.is_empty() || below.starts_with('/')) {
            Some(below) if self.end.is_empty() => below.to_owned(),
            Some(below) if prefix_end(&self.key).is_ok_and(|end| self.end == end) => format!("{below}*"),
            _ if self.end.is_empty() => format!("[{key}]"),
            _ if self.end == UNBOUNDED => format!("[{key}, ...)"),
            _ => format!("[{key}, {})", String::from_utf8_lossy(&self.end)),
        }
    }
}

pub async fn grant_range(api: Api, role: String, granted: RangePermission) -> Result<()> {
    let RangePermission { key, range_end, permission } = granted;
    // Only newer members refuse this, so that older ones beside them would have other roles from then on.
    let has_keys = !key.is_empty() && (range_end.is_empty() || range_end == UNBOUNDED || key < range_end);
    if !has_keys {
        let text =
            "etcdserver: invalid auth management: the range of the permission has no keys; let it end after its start";
        return Err(Error::new(Status::Auth, text).with_api_code(RefusalCode::InvalidAuthManagement.number()));
    }
    let perm = Some(messages::Permission { perm_type: to_v3_permission(permission).into(), key, range_end });
    let request = AuthRoleGrantPermissionRequest { name: role, perm };
    Subject { user: "", role: &request.name }.write(&api, method::ROLE_GRANT_PERMISSION, &request).await
}

pub async fn revoke_range(api: Api, role: String, key: Bytes, range_end: Bytes) -> Result<()> {
    let request = AuthRoleRevokePermissionRequest { role, key, range_end };
    Subject { user: "", role: &request.role }.write(&api, method::ROLE_REVOKE_PERMISSION, &request).await
}

pub async fn list_ranges(api: Api, role: String) -> Result<Vec<RangePermission>> {
    let request = AuthRoleRequest { role };
    let subject = Subject { user: "", role: &request.role };
    let role: AuthRoleGetResponse = subject.read(&api, method::ROLE_GET, &request).await?.response;
    let ranges = role.perm.into_iter().map(|granted| RangePermission {
        permission: to_v2_permission(granted.perm_type()),
        key: granted.key,
        range_end: granted.range_end,
    });
    memory::collect(ranges, PERMISSIONS)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn range(key: &'static str, end: &'static str) -> KeyRange {
        KeyRange { key: key.into(), end: end.into() }
    }

    #[test]
    fn what_is_granted_is_shown_again() {
        for (root, prefix, expected) in [
            ("", "/a", range("/a", "")),
            ("", "/a*", range("/a", "/b")),
            ("", "/a/*", range("/a/", "/a0")),
            ("", "*", range("\0", "\0")),
            ("/team", "/a/*", range("/team/a/", "/team/a0")),
            ("/team", "/*", range("/team/", "/team0")),
        ] {
            let range = KeyRange::from_v2(root, prefix).expect(prefix);
            assert_eq!(range, expected);
            assert_eq!(range.to_v2(root), prefix);
        }
        assert_eq!(KeyRange::from_v2("/team", "*").expect("all keys of the client"), range("/team/", "/team0"));
        assert!(KeyRange::from_v2("/team", "work").is_err(), "that would be another one's");
    }

    #[test]
    fn what_others_have_granted_shows_too() {
        for (root, range, expected) in [
            ("", range("/a", "/x"), "[/a, /x)"),
            ("", range("/a", "\0"), "[/a, ...)"),
            ("/team", range("/other", ""), "[/other]"),
            ("/team", range("/teamwork", "/teamworl"), "[/teamwork, /teamworl)"),
            ("/team", range("\0", "\0"), "[\0, ...)"),
        ] {
            assert_eq!(range.to_v2(root), expected);
        }
    }
}
