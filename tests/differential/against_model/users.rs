//! Random calls about users and roles. Root makes them all, because the model enforces no permissions.

use etcd_test_simulation::etcd::messages::*;
use fastrand::Rng;

use crate::server::assert_alike;
use crate::wire::Wire;
use crate::{operations, pick, seed};

const PASSWORDS: [&str; 2] = ["one", "two"];
/// etcd sorts a role's permissions by key with Go's `sort.Sort`, which shuffles equal keys in long lists. Their order decides
/// whether a grant replaces a permission, so no model can predict a long list.
const MAX_PERMISSIONS: usize = 6;

#[test]
fn random_calls() {
    assert_alike(|server| {
        let (anonymous, mut random) = (Wire::connect(server), Rng::with_seed(seed()));
        let mut root = anonymous.clone();
        for _ in 0..operations() / 2 {
            if random_call(&root, &mut random) {
                let token = PASSWORDS.into_iter().find_map(|password| anonymous.log_in("root", password).ok());
                root = anonymous.with_token(token.as_deref());
            }
        }
    });
}

/// Returns whether root may need another token, or none.
fn random_call(wire: &Wire, random: &mut Rng) -> bool {
    let user = pick(random, ["root", "root", "root", "ann", "ann", "bob", ""]).to_owned();
    let role = pick(random, ["root", "root", "root", "reader", "reader", "writer", ""]).to_owned();
    let password = pick(random, PASSWORDS).to_owned();
    let (key, range_end) = (pick(random, ["a", "b"]).into(), pick(random, ["", "c"]).into());
    match random.u8(..24) {
        0 | 1 => {
            let method = pick(random, ["Auth/AuthEnable", "Auth/AuthDisable"]);
            wire.compare::<AuthDoneResponse>(method, &AuthEmptyRequest {});
            return true;
        }
        2..5 => {
            let method = pick(random, ["Auth/UserAdd", "Auth/UserAdd", "Auth/UserChangePassword"]);
            let request = AuthUserPasswordRequest { name: user, password, options: None };
            wire.server.note((method, &request.name), wire.call::<AuthDoneResponse>(method, &request));
            return true;
        }
        5 => wire.compare::<AuthDoneResponse>("Auth/UserDelete", &AuthNameRequest { name: user }),
        6..9 => wire.compare::<AuthDoneResponse>("Auth/UserGrantRole", &AuthUserGrantRoleRequest { user, role }),
        9 => wire.compare::<AuthDoneResponse>("Auth/UserRevokeRole", &AuthUserRevokeRoleRequest { name: user, role }),
        10 | 11 => wire.compare::<AuthDoneResponse>("Auth/RoleAdd", &AuthNameRequest { name: role }),
        12 => wire.compare::<AuthDoneResponse>("Auth/RoleDelete", &AuthRoleRequest { role }),
        13..16 if has_room_for_a_permission(wire, &role) => {
            let perm = Some(Permission { perm_type: random.i32(0..3), key, range_end });
            let request = AuthRoleGrantPermissionRequest { name: role, perm };
            wire.compare::<AuthDoneResponse>("Auth/RoleGrantPermission", &request);
        }
        // A full role gets a revocation in place of the grant.
        13..=16 => {
            let request = AuthRoleRevokePermissionRequest { role, key, range_end };
            wire.compare::<AuthDoneResponse>("Auth/RoleRevokePermission", &request);
        }
        17 => wire.compare::<AuthNamesResponse>("Auth/UserGet", &AuthNameRequest { name: user }),
        18..21 => wire.compare::<AuthRoleGetResponse>("Auth/RoleGet", &AuthRoleRequest { role }),
        21 => wire.compare::<AuthNamesResponse>(pick(random, ["Auth/UserList", "Auth/RoleList"]), &AuthEmptyRequest {}),
        22 => wire.compare::<AuthStatusResponse>("Auth/AuthStatus", &AuthEmptyRequest {}),
        _ => wire.server.note(("log in", &user, &password), wire.log_in(&user, &password).map(drop)),
    }
    false
}

fn has_room_for_a_permission(wire: &Wire, role: &str) -> bool {
    let answer = wire.call::<AuthRoleGetResponse>("Auth/RoleGet", &AuthRoleRequest { role: role.to_owned() });
    answer.map_or(true, |role| role.perm.len() < MAX_PERMISSIONS)
}
