//! A cluster with users, and the clients that share it.

use std::time::Duration;

use etcd_client::admin::Permission;
use etcd_client::{ApiCode, Client, Config};
use etcd_test_clients::PATIENT;
use etcd_test_load::shared_keys::DIRECTORY;
use etcd_test_support::relay::Mode;
use etcd_test_support::{Api, EtcdServer, Laboratory, Relay, wait_until};

use crate::client_log::logging;
use crate::load_client::LoadClient;

/// Over v2, its rights are on the directory of its name.
const TENANT: &str = "app";
const PASSWORD: &str = "secret";
const LONG_LINK: Mode = Mode::Slow { delay: Duration::from_millis(15), bytes_per_second: 100_000_000 };
/// The observer soon leaves a member that has stopped, so that the checker excuses little more than the outage.
const OBSERVER_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Who {
    Near,
    /// It has rights on the contents of the load's directory, and on nothing else.
    Tenant,
    /// Its round trip takes 30 ms or more.
    Far,
}

pub(super) struct Clients {
    pub(super) near: LoadClient,
    tenant: Client,
    far: Client,
    /// It is no part of the load.
    pub(super) observer: Client,
    _links: Vec<Relay>,
}

pub(super) fn start_cluster(api: Api) -> Laboratory {
    let servers = match api {
        Api::V2 => EtcdServer::builder().version("with-v2").enable_v2(true),
        Api::V3 => EtcdServer::builder().enable_v2(false),
    };
    Laboratory::start_with(3, servers.plain().auth("root", PASSWORD))
}

impl Clients {
    pub(super) fn new(cluster: &Laboratory, api: Api) -> Clients {
        add_tenant(cluster, api);
        let endpoints = cluster.endpoints();
        let links: Vec<_> = endpoints.iter().cloned().map(Relay::to).collect();
        for link in &links {
            link.set_mode(LONG_LINK);
        }
        let far_endpoints: Vec<_> = links.iter().map(Relay::endpoint).collect();
        Clients {
            near: LoadClient::new(config(&endpoints, "root")),
            tenant: Client::new(config(&endpoints, TENANT)).expect("a client"),
            far: Client::new(config(&far_endpoints, "root")).expect("a client"),
            observer: Client::new(config(&endpoints, "root").request_timeout(OBSERVER_TIMEOUT)).expect("a client"),
            _links: links,
        }
    }

    pub(super) fn of(&self, who: Who) -> &Client {
        match who {
            Who::Near => &self.near,
            Who::Tenant => &self.tenant,
            Who::Far => &self.far,
        }
    }
}

fn config(endpoints: &[String], user: &str) -> Config {
    logging(etcd_test_clients::config(endpoints)).credentials(user, PASSWORD)
}

fn add_tenant(cluster: &Laboratory, api: Api) {
    match api {
        Api::V2 => cluster.member(0).add_narrow_v2_user(TENANT, PASSWORD),
        Api::V3 => {
            let root = Client::new(config(&[cluster.member(0).endpoint()], "root").request_timeout(PATIENT))
                .expect("a client");
            root.roles().add(TENANT).wait().expect("a role");
            root.roles()
                .grant_paths(TENANT, [format!("{DIRECTORY}*")], Permission::ReadWrite)
                .wait()
                .expect("its rights");
            root.users().add(TENANT, PASSWORD).wait().expect("a user");
            root.users().grant(TENANT, [TENANT]).wait().expect("the user's role");
        }
    }
    for endpoint in cluster.endpoints() {
        let tenant = Client::new(config(&[endpoint], TENANT).request_timeout(PATIENT)).expect("a client");
        let refusal = |key: &str| tenant.keys().get(key).wait().expect_err("an empty store").api_code();
        wait_until("the member knows the tenant's rights", || {
            refusal(&format!("{DIRECTORY}key")) == Some(ApiCode::KEY_NOT_FOUND)
                && refusal("/other") == Some(ApiCode::UNAUTHORIZED)
        });
    }
}
