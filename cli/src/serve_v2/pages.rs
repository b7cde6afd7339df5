//! The paths beside `/v2/keys`, which need no login. They show a cluster whose only member and leader is the gateway, so
//! that a client which syncs stays with it.

use std::time::Duration;

use hyper::http::uri::Authority;
use hyper::{Method, StatusCode};
use serde_json::{Value, json};

use super::Gateway;
use super::answer::{self, Answer};
use super::routes::below;

/// The same for all gateways, so that a client which moves between them sees no change of leader.
const MEMBER_ID: &str = "e7cdc";
const MEMBER_NAME: &str = "etcdc";

/// Clients choose v3 if they find a newer release here.
const VERSION: &str = "2.3.8";
const CLUSTER_VERSION: &str = "2.3.0";

/// The pages must also come while the cluster is silent, within the second that many clients allow.
const MAX_WAIT_FOR_ID: Duration = Duration::from_millis(500);

pub async fn answer(gateway: &Gateway, method: &Method, path: &str, host: Option<&Authority>) -> Answer {
    let is_read = matches!(*method, Method::GET | Method::HEAD);
    if below(path, "/v2/auth").is_some() || (!is_read && below(path, "/v2/members").is_some()) {
        let advice = "the gateway manages no members, users or roles; use 'etcdc ctl' on the cluster";
        return answer::message(StatusCode::FORBIDDEN, advice);
    }
    let urls = client_urls(gateway, host);
    let member = json!({ "id": MEMBER_ID, "name": MEMBER_NAME, "peerURLs": [], "clientURLs": urls });
    let page = match path.trim_end_matches('/') {
        "/v2/members" => found(&json!({ "members": [member] })),
        "/v2/members/leader" => found(&member),
        "/v2/machines" => answer::text(StatusCode::OK, urls.join(", ")),
        "/v2/stats/self" => found(&json!({
            "name": MEMBER_NAME,
            "id": MEMBER_ID,
            "state": "StateLeader",
            "leaderInfo": { "leader": MEMBER_ID },
        })),
        "/v2/stats/leader" => found(&json!({ "leader": MEMBER_ID, "followers": {} })),
        "/version" => found(&json!({ "etcdserver": VERSION, "etcdcluster": CLUSTER_VERSION })),
        "/health" => health(gateway).await,
        // Clients take these words for a server without the API that they have asked for.
        _ => return answer::text(StatusCode::NOT_FOUND, "404 page not found\n".to_owned()),
    };
    if !is_read {
        return answer::wrong_method("GET,HEAD");
    }
    // Clients tell etcd from other servers by the id on this page.
    if below(path, "/v2/members").is_some() && gateway.logins.cluster_id().is_none() {
        // Any answer of the cluster tells it, also a refusal.
        gateway.logins.own_client().keys().watch_index("/", true).timeout(MAX_WAIT_FOR_ID).await.ok();
    }
    answer::with_cluster_id(page, gateway.logins.cluster_id())
}

fn found(page: &Value) -> Answer {
    answer::json(StatusCode::OK, page.to_string())
}

async fn health(gateway: &Gateway) -> Answer {
    let is_healthy = gateway.logins.own_client().health(None).await.unwrap_or(false);
    let status = if is_healthy { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE };
    answer::json(status, json!({ "health": is_healthy.to_string() }).to_string())
}

fn client_urls(gateway: &Gateway, host: Option<&Authority>) -> Vec<String> {
    if !gateway.advertised.is_empty() {
        return gateway.advertised.iter().map(|url| url.to_string().trim_end_matches('/').to_owned()).collect();
    }
    vec![format!("http://{}", host.map_or_else(|| gateway.address.to_string(), Authority::to_string))]
}
