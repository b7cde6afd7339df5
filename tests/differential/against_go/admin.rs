//! Members, users and roles, as both clients can manage them.

use etcd_client::admin::{Member, Permission, RolePrefixes};
use etcd_client::{Client, Error};
use serde::{Serialize, Serializer};

use crate::answer::Answer;

/// The JSON of it is what the Go driver reads.
#[derive(Debug, Clone, Serialize)]
#[serde(tag = "operation")]
pub(crate) enum Admin {
    #[serde(rename = "members.list")]
    MembersList,
    #[serde(rename = "members.leader")]
    MembersLeader,
    /// With one URL.
    #[serde(rename = "members.add")]
    MembersAdd { peer_urls: Vec<String> },
    #[serde(rename = "members.remove")]
    MembersRemove { id: String },
    #[serde(rename = "members.update")]
    MembersUpdate { id: String, peer_urls: Vec<String> },
    #[serde(rename = "auth.enable")]
    AuthEnable,
    #[serde(rename = "auth.disable")]
    AuthDisable,
    #[serde(rename = "users.add")]
    UserAdd { user: String, password: String },
    #[serde(rename = "users.change_password")]
    UserChangePassword { user: String, password: String },
    #[serde(rename = "users.remove")]
    UserRemove { user: String },
    #[serde(rename = "users.get")]
    UserGet { user: String },
    #[serde(rename = "users.list")]
    UserList,
    #[serde(rename = "users.grant")]
    UserGrant { user: String, roles: Vec<String> },
    #[serde(rename = "users.revoke")]
    UserRevoke { user: String, roles: Vec<String> },
    #[serde(rename = "roles.add")]
    RoleAdd { role: String },
    #[serde(rename = "roles.remove")]
    RoleRemove { role: String },
    #[serde(rename = "roles.get")]
    RoleGet { role: String },
    #[serde(rename = "roles.list")]
    RoleList,
    #[serde(rename = "roles.grant")]
    RoleGrant {
        role: String,
        prefixes: Vec<String>,
        #[serde(serialize_with = "as_number")]
        permission: Permission,
    },
    #[serde(rename = "roles.revoke")]
    RoleRevoke {
        role: String,
        prefixes: Vec<String>,
        #[serde(serialize_with = "as_number")]
        permission: Permission,
    },
}

impl Admin {
    /// Makes the call with our client.
    pub(crate) fn run(&self, client: &Client) -> Answer {
        match self {
            Admin::MembersList => client.members().list().wait().map(members).into(),
            Admin::MembersLeader => client.members().leader().wait().map(one_member).into(),
            Admin::MembersAdd { peer_urls } => client.members().add(peer_urls).wait().map(one_member).into(),
            Admin::MembersRemove { id } => done(client.members().remove(member_id(id)).wait()),
            Admin::MembersUpdate { id, peer_urls } => done(client.members().update(member_id(id), peer_urls).wait()),
            Admin::AuthEnable => done(client.auth().enable().wait()),
            Admin::AuthDisable => done(client.auth().disable().wait()),
            Admin::UserAdd { user, password } => done(client.users().add(user, password).wait()),
            Admin::UserChangePassword { user, password } => done(client.users().change_password(user, password).wait()),
            Admin::UserRemove { user } => done(client.users().remove(user).wait()),
            Admin::UserGet { user } => client.users().roles(user).wait().into(),
            Admin::UserList => client.users().list().wait().into(),
            Admin::UserGrant { user, roles } => done(client.users().grant(user, roles).wait()),
            Admin::UserRevoke { user, roles } => done(client.users().revoke(user, roles).wait()),
            Admin::RoleAdd { role } => done(client.roles().add(role).wait()),
            Admin::RoleRemove { role } => done(client.roles().remove(role).wait()),
            Admin::RoleGet { role } => client.roles().paths(role).wait().map(permissions).into(),
            Admin::RoleList => client.roles().list().wait().into(),
            Admin::RoleGrant { role, prefixes, permission } => {
                done(client.roles().grant_paths(role, prefixes, *permission).wait())
            }
            Admin::RoleRevoke { role, prefixes, permission } => {
                done(client.roles().revoke_paths(role, prefixes, *permission).wait())
            }
        }
    }

    /// The names that become one segment of the URL's path.
    pub(crate) fn segment(&self) -> Option<&str> {
        match self {
            Admin::UserAdd { user, .. }
            | Admin::UserChangePassword { user, .. }
            | Admin::UserRemove { user }
            | Admin::UserGet { user }
            | Admin::UserGrant { user, .. }
            | Admin::UserRevoke { user, .. } => Some(user),
            Admin::RoleAdd { role }
            | Admin::RoleRemove { role }
            | Admin::RoleGet { role }
            | Admin::RoleGrant { role, .. }
            | Admin::RoleRevoke { role, .. } => Some(role),
            _ => None,
        }
    }

    /// What is granted or revoked.
    pub(crate) fn grants(&self) -> Option<&[String]> {
        match self {
            Admin::UserGrant { roles: list, .. }
            | Admin::UserRevoke { roles: list, .. }
            | Admin::RoleGrant { prefixes: list, .. }
            | Admin::RoleRevoke { prefixes: list, .. } => Some(list),
            _ => None,
        }
    }

    /// The same with what only one of two servers has: its member's id and its peer URL.
    pub(crate) fn at(&self, id: &str, peer_url: &str) -> Admin {
        let mut changed = self.clone();
        let urls = match &mut changed {
            Admin::MembersUpdate { id: own, peer_urls } => {
                *own = own.replace(OWN_ID, id);
                peer_urls
            }
            Admin::MembersAdd { peer_urls } => peer_urls,
            _ => return changed,
        };
        for url in urls {
            *url = url.replace(OWN_PEER_URL, peer_url);
        }
        changed
    }
}

/// Stands for the id of the member that is asked.
pub(crate) const OWN_ID: &str = "OWN-ID";
/// Stands for its peer URL.
pub(crate) const OWN_PEER_URL: &str = "OWN-PEER-URL";

/// The Go client numbers them in the same order.
fn as_number<S: Serializer>(permission: &Permission, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_u8(*permission as u8)
}

/// The Go client takes an id as text.
fn member_id(id: &str) -> u64 {
    u64::from_str_radix(id, 16).expect("a hexadecimal id")
}

fn done(result: Result<(), Error>) -> Answer {
    result.map(|()| Vec::new()).into()
}

fn one_member(member: Member) -> Vec<String> {
    members(vec![member])
}

/// As the Go driver lays them out.
fn members(list: Vec<Member>) -> Vec<String> {
    let lines = |member: Member| {
        let named = [format!("id {:x}", member.id), format!("name {}", member.name)];
        let peers = member.peer_urls.into_iter().map(|url| format!("peer {url}"));
        let clients = member.client_urls.into_iter().map(|url| format!("client {url}"));
        named.into_iter().chain(peers).chain(clients).collect::<Vec<_>>()
    };
    list.into_iter().flat_map(lines).collect()
}

fn permissions(RolePrefixes { read, write, .. }: RolePrefixes) -> Vec<String> {
    let read = read.into_iter().map(|prefix| format!("read {prefix}"));
    read.chain(write.into_iter().map(|prefix| format!("write {prefix}"))).collect()
}
