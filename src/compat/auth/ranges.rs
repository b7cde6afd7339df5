//! Permissions on key ranges, as v3 has them. They are here because their errors are those of the other auth calls.

use bytes::Bytes;

use super::roles::{to_v2_permission, to_v3_permission};
use super::subject::Subject;
use crate::common::error::Result;
use crate::common::memory;
use crate::types::role::RangePermission;
use crate::v3::messages::{
    AuthRoleGetResponse, AuthRoleGrantPermissionRequest, AuthRoleRequest, AuthRoleRevokePermissionRequest, Permission,
};
use crate::v3::{Api, method};

pub async fn grant(api: Api, role: String, granted: RangePermission) -> Result<()> {
    let RangePermission { key, range_end, permission } = granted;
    let perm = Some(Permission { perm_type: to_v3_permission(permission).into(), key, range_end });
    let request = AuthRoleGrantPermissionRequest { name: role, perm };
    Subject { user: "", role: &request.name }.write(&api, method::ROLE_GRANT_PERMISSION, &request).await
}

pub async fn revoke(api: Api, role: String, key: Bytes, range_end: Bytes) -> Result<()> {
    let request = AuthRoleRevokePermissionRequest { role, key, range_end };
    Subject { user: "", role: &request.role }.write(&api, method::ROLE_REVOKE_PERMISSION, &request).await
}

pub async fn list(api: Api, role: String) -> Result<Vec<RangePermission>> {
    let request = AuthRoleRequest { role };
    let subject = Subject { user: "", role: &request.role };
    let role: AuthRoleGetResponse = subject.read(&api, method::ROLE_GET, &request).await?.response;
    let ranges = role.perm.into_iter().map(|granted| RangePermission {
        permission: to_v2_permission(granted.perm_type()),
        key: granted.key,
        range_end: granted.range_end,
    });
    memory::collect(ranges, "the permissions of a role")
}
