//! The histories of the keys API also hold for a user who has rights on one directory and nothing else.

use etcd_client::admin::Permission;
use etcd_client::{ApiCode, Client, Config};
use etcd_test_clients::PATIENT;
use etcd_test_support::{EtcdServer, EtcdServerBuilder, Laboratory, wait_until};

use crate::faults::drive;
use crate::laboratory::laboratory;
use crate::linearizable::{self, assert_in_order, assert_linearizable};
use crate::load_client::LoadClient;
use crate::schedule::{ALL, Kind, Lasts, Step, Victim, schedule};
use crate::settings::Seed;
use crate::watch_check;
use crate::workload::Workload;

const USER: &str = "app";
const PASSWORD: &str = "secret";

fn config(endpoints: &[String]) -> Config {
    watch_check::config(endpoints).credentials(USER, PASSWORD)
}

/// A member that has begun from a snapshot does not know the client's token, and no login succeeds without a quorum. So if
/// only that member is left, writes are refused and not left undecided.
fn with_logins_in_mind(steps: impl Iterator<Item = Step>) -> impl Iterator<Item = Step> {
    let mut has_new_member = false;
    steps.map(move |step| {
        has_new_member |= step.fault.kind == Kind::Replace;
        match has_new_member && step.fault.victim == Victim::Majority {
            true => Step { lasts: Lasts::RunningCalls, ..step },
            false => step,
        }
    })
}

fn check(servers: EtcdServerBuilder, add_user: fn(&EtcdServer)) {
    // This test has its own cluster, but must not share the processors with another load.
    let _alone = laboratory();
    let cluster = &Laboratory::start_with(3, servers.plain().auth("root", PASSWORD));
    cluster.in_client_namespace(|| {
        add_user(cluster.member(0));
        for endpoint in cluster.endpoints() {
            let client = Client::new(config(&[endpoint]).request_timeout(PATIENT)).expect("a client");
            wait_until("the member knows the user", || client.keys().set("/app/known", "").wait().is_ok());
            assert_eq!(
                client.keys().get("/other").wait().expect_err("no right").api_code(),
                Some(ApiCode::UNAUTHORIZED)
            );
        }
        let (seed, dir) = (Seed::choose("calls of a narrow user"), "/app/calls");
        let client = LoadClient::new(config(&cluster.endpoints()));
        let workload = Workload::new(dir, seed);
        let run = linearizable::during(&client, &workload, dir, |progress| {
            drive(cluster, &client, with_logins_in_mind(schedule(seed, ALL)), progress);
        });
        assert_linearizable(&run.history);
        assert_in_order(dir, &run);
    });
    watch_check::under_all_faults(cluster, config, "/app/watched");
}

mod long {
    use super::*;

    #[test]
    #[ignore = "long: make faults"]
    fn calls_and_watchers_keep_their_promises_over_v2() {
        check(EtcdServer::builder().version("with-v2").enable_v2(true), |server| {
            server.add_narrow_v2_user(USER, PASSWORD)
        });
    }

    #[test]
    #[ignore = "long: make faults"]
    fn calls_and_watchers_keep_their_promises_over_v3() {
        check(EtcdServer::builder().enable_v2(false), |server| {
            let root = Client::new(
                etcd_test_clients::config(&[server.endpoint()]).credentials("root", PASSWORD).request_timeout(PATIENT),
            )
            .expect("a client");
            root.roles().add(USER).wait().expect("a role");
            // Over v3, a write reads the directories above its key.
            root.roles().grant_paths(USER, ["/app", "/app/*"], Permission::ReadWrite).wait().expect("its rights");
            root.users().add(USER, PASSWORD).wait().expect("a user");
            root.users().grant(USER, [USER]).wait().expect("the user's role");
        });
    }
}
