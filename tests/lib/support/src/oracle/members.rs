//! The members of a cluster without the v2 API, told as `/v2/members` tells them, and its users.

use serde_json::{Value, json};

use super::gateway::{Gateway, Stop};
use super::without_v2::told;
use super::{Answer, Oracle};

pub(super) fn list(gateway: &Gateway<'_>) -> Result<Answer, Stop> {
    Ok(told(200, &json!({ "members": known(gateway)? })))
}

/// As the member itself sees it.
pub(super) fn leader(gateway: &Gateway<'_>) -> Result<Answer, Stop> {
    let status = gateway.ask("/v3/maintenance/status", &json!({}))?;
    let id = hexadecimal(&status["leader"]);
    let leader = known(gateway)?.into_iter().find(|member| member["id"] == id);
    Ok(leader.map_or_else(|| told(503, &json!({ "message": "During election" })), |leader| told(200, &leader)))
}

pub(super) fn add(gateway: &Gateway<'_>, member: &Value) -> Result<Answer, Stop> {
    let added = gateway.ask("/v3/cluster/member/add", &json!({ "peerURLs": member["peerURLs"] }))?;
    Ok(told(201, &shown(&added["member"])))
}

pub(super) fn remove(gateway: &Gateway<'_>, id: &str) -> Result<Answer, Stop> {
    let id = u64::from_str_radix(id, 16).expect("an id of 64 bits").to_string();
    gateway.ask("/v3/cluster/member/remove", &json!({ "ID": id }))?;
    Ok(told(204, &Value::Null))
}

/// As this member knows them, also without a majority.
fn known(gateway: &Gateway<'_>) -> Result<Vec<Value>, Stop> {
    let list = gateway.ask("/v3/cluster/member/list", &json!({ "linearizable": false }))?;
    Ok(list["members"].as_array().into_iter().flatten().map(shown).collect())
}

fn shown(member: &Value) -> Value {
    let urls = |name: &str| member[name].as_array().cloned().unwrap_or_default();
    json!({
        "id": hexadecimal(&member["ID"]),
        "name": member["name"].as_str().unwrap_or_default(),
        "peerURLs": urls("peerURLs"),
        "clientURLs": urls("clientURLs"),
    })
}

/// An id as v2 writes it.
pub(super) fn hexadecimal(id: &Value) -> String {
    let id: u64 = id.as_str().map_or(0, |text| text.parse().expect("an id"));
    format!("{id:x}")
}

impl Oracle {
    /// Makes the oracle's user the root of a server without the v2 API, and switches auth on.
    pub(crate) fn switch_auth_on(&self) {
        let (user, password) = self.credentials.as_ref().expect("a user");
        let nobody = Oracle { credentials: None, ..self.clone() };
        let orders = [
            ("/v3/auth/user/add", json!({ "name": user, "password": password })),
            ("/v3/auth/role/add", json!({ "name": "root" })),
            ("/v3/auth/user/grant", json!({ "user": user, "role": "root" })),
            ("/v3/auth/enable", json!({})),
        ];
        for (path, body) in orders {
            let answer = nobody.request_json("POST", path, &body);
            assert_eq!(answer.status, 200, "{path} is refused: {answer:?}");
        }
    }
}
