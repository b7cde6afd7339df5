//! Roles of v3. It knows one permission for a range of keys, where v2 has a list for reading and one for writing.

use super::ROOT;
use super::key_range::KeyRange;
use super::subject::{Subject, in_part};
use crate::cluster::call::Answered;
use crate::common::error::Result;
use crate::common::memory;
use crate::types::role::{Permission, RolePrefixes};
use crate::v3;
use crate::v3::Api;
use crate::v3::messages::permission::Type;
use crate::v3::messages::{
    AuthEmptyRequest, AuthNameRequest, AuthNamesResponse, AuthRoleGetResponse, AuthRoleGrantPermissionRequest,
    AuthRoleRequest, AuthRoleRevokePermissionRequest,
};

const PERMISSIONS: &str = "the permissions of a role";

pub async fn add(api: Api, role: String) -> Result<()> {
    refuse_root(&api, &role).await?;
    let request = AuthNameRequest { name: role };
    Subject { user: "", role: &request.name }.write(&api, v3::method::ROLE_ADD, &request).await
}

pub async fn remove(api: Api, role: String) -> Result<()> {
    refuse_root(&api, &role).await?;
    let request = AuthRoleRequest { role };
    Subject { user: "", role: &request.role }.write(&api, v3::method::ROLE_DELETE, &request).await
}

/// With the role root, which v3 does not list before somebody has added it.
pub async fn list(api: Api) -> Result<Vec<String>> {
    Ok(look_at_all(&api).await?.answer.names)
}

async fn look_at_all(api: &Api) -> Result<Answered<AuthNamesResponse>> {
    let mut looked: Answered<AuthNamesResponse> =
        Subject::default().read(api, v3::method::ROLE_LIST, &AuthEmptyRequest {}).await?;
    let names = &mut looked.answer.names;
    if !names.iter().any(|name| name == ROOT) {
        names.push(ROOT.to_owned());
        names.sort_unstable();
    }
    Ok(looked)
}

pub async fn get(api: Api, role: String) -> Result<RolePrefixes> {
    if role == ROOT {
        look_at_all(&api).await?;
        let everything = || vec!["/*".to_owned()];
        return Ok(RolePrefixes { read: everything(), write: everything() });
    }
    let granted = Granted::look(&api, &role).await?.answer;
    let root = &api.config().keys.root;
    let may = |does: fn(Permission) -> bool| {
        let ranges = granted.0.iter().filter(|(_, permission)| does(*permission));
        memory::collected(ranges.map(|(range, _)| range.shown(root)), PERMISSIONS)
    };
    Ok(RolePrefixes { read: may(Permission::reads)?, write: may(Permission::writes)? })
}

pub async fn grant(api: Api, role: String, prefixes: Vec<String>, permission: Permission) -> Result<()> {
    let api = api.with_shared_deadline();
    refuse_root(&api, &role).await?;
    let ranges = ranges(&api, &prefixes)?;
    let Answered { answer: mut granted, endpoint, .. } = Granted::look(&api, &role).await?;
    for (range, prefix) in ranges.iter().zip(&prefixes) {
        let had = granted.permission(range);
        if let Some(what) = had.and_then(|had| in_both(had, permission)) {
            // Users may look at their roles, and change nothing.
            look_at_all(&api).await?;
            let message = format!("auth: Granting duplicate {what} permission {prefix}");
            return Err(Subject { user: "", role: &role }.refuse(&endpoint, 409, message, ""));
        }
        granted.set(range, had.map_or(permission, |_| Permission::ReadWrite));
    }
    set(&api, &role, &granted, &ranges, &prefixes).await
}

pub async fn revoke(api: Api, role: String, prefixes: Vec<String>, permission: Permission) -> Result<()> {
    let api = api.with_shared_deadline();
    refuse_root(&api, &role).await?;
    let ranges = ranges(&api, &prefixes)?;
    let Answered { answer: mut granted, endpoint, .. } = Granted::look(&api, &role).await?;
    let before = granted.clone();
    for range in &ranges {
        match granted.permission(range).and_then(|had| without(had, permission)) {
            Some(left) => granted.set(range, left),
            None => granted.0.retain(|(known, _)| known != range),
        }
    }
    if granted == before {
        look_at_all(&api).await?;
        let message = "auth: Role not updated. Use grant/revoke to update the role.".to_owned();
        let advice = "none of the prefixes was granted with that permission";
        return Err(Subject { user: "", role: &role }.refuse(&endpoint, 400, message, advice));
    }
    let changed =
        ranges.iter().zip(&prefixes).filter(|(range, _)| granted.permission(range) != before.permission(range));
    let (ranges, prefixes): (Vec<_>, Vec<_>) = changed.map(|(range, prefix)| (range.clone(), prefix.clone())).unzip();
    set(&api, &role, &granted, &ranges, &prefixes).await
}

/// Makes the server's permissions for these ranges those of `granted`.
async fn set(api: &Api, role: &str, granted: &Granted, ranges: &[KeyRange], prefixes: &[String]) -> Result<()> {
    let about = Subject { user: "", role };
    for (done, range) in ranges.iter().enumerate() {
        let KeyRange { key, end } = range.clone();
        let changed = match granted.permission(range) {
            Some(permission) => {
                let perm = v3::messages::Permission { perm_type: of_v3(permission).into(), key, range_end: end };
                let request = AuthRoleGrantPermissionRequest { name: role.to_owned(), perm: Some(perm) };
                about.write(api, v3::method::ROLE_GRANT_PERMISSION, &request).await
            }
            None => {
                let request = AuthRoleRevokePermissionRequest { role: role.to_owned(), key, range_end: end };
                about.write(api, v3::method::ROLE_REVOKE_PERMISSION, &request).await
            }
        };
        changed.map_err(|error| in_part(error, prefixes.get(..done)))?;
    }
    Ok(())
}

fn ranges(api: &Api, prefixes: &[String]) -> Result<Vec<KeyRange>> {
    prefixes.iter().map(|prefix| KeyRange::of(&api.config().keys.root, prefix)).collect()
}

/// In v3 it is a role like any other until auth is enabled.
async fn refuse_root(api: &Api, role: &str) -> Result<()> {
    if role != ROOT {
        return Ok(());
    }
    let endpoint = look_at_all(api).await?.endpoint;
    let message = "auth: Cannot modify role root: is root role.".to_owned();
    let advice = "the role root may do everything and cannot be changed or removed";
    Err(Subject { user: "", role }.refuse(&endpoint, 403, message, advice))
}

/// What a role may do, in the server's order.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Granted(Vec<(KeyRange, Permission)>);

impl Granted {
    async fn look(api: &Api, role: &str) -> Result<Answered<Granted>> {
        let request = AuthRoleRequest { role: role.to_owned() };
        let looked: Answered<AuthRoleGetResponse> =
            Subject { user: "", role }.read(api, v3::method::ROLE_GET, &request).await?;
        let Answered { answer, endpoint, outcome, errors } = looked;
        let permissions = answer.perm.into_iter().map(|permission| {
            let may = of_v2(permission.perm_type());
            (KeyRange { key: permission.key, end: permission.range_end }, may)
        });
        let granted = Granted(memory::collected(permissions, PERMISSIONS)?);
        Ok(Answered { answer: granted, endpoint, outcome, errors })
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

/// What the two have in common, if anything.
fn in_both(left: Permission, right: Permission) -> Option<&'static str> {
    match (left.reads() && right.reads(), left.writes() && right.writes()) {
        (true, _) => Some("read"),
        (_, true) => Some("write"),
        _ => None,
    }
}

fn without(had: Permission, revoked: Permission) -> Option<Permission> {
    match (had.reads() && !revoked.reads(), had.writes() && !revoked.writes()) {
        (true, true) => Some(Permission::ReadWrite),
        (true, false) => Some(Permission::Read),
        (false, true) => Some(Permission::Write),
        (false, false) => None,
    }
}

fn of_v2(permission: Type) -> Permission {
    match permission {
        Type::Read => Permission::Read,
        Type::Write => Permission::Write,
        Type::Readwrite => Permission::ReadWrite,
    }
}

fn of_v3(permission: Permission) -> Type {
    match permission {
        Permission::Read => Type::Read,
        Permission::Write => Type::Write,
        Permission::ReadWrite => Type::Readwrite,
    }
}
