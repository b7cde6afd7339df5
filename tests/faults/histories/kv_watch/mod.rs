//! `kv::Watcher` and `Mirror` keep the guarantees of etcd's watches, whatever happens to the cluster.
//!
//! ETCD_FAULT_ONLY is a part of the names of the scenarios that the long form runs, such as `Leader(`.

mod go_client;
mod readers;
mod record;
mod run;
mod scenarios;
mod server_faults;
mod table;
mod writers;

use etcd_client::admin::Permission;
use etcd_client::{Client, Config};
use etcd_test_checker::watches::Seen;
use etcd_test_clients::{PATIENT, config};
use etcd_test_support::{Authority, EtcdServer, EtcdServerBuilder, Laboratory, TlsFiles};
use serde_json::json;

use crate::schedule::Kind;
use run::Setup;
pub(crate) use scenarios::Scenario;
use scenarios::Scenario::*;

fn builder() -> EtcdServerBuilder {
    EtcdServer::builder().enable_v2(false).plain().without_auth()
}

fn start(builder: EtcdServerBuilder) -> Laboratory {
    Laboratory::start_with(3, builder)
}

/// Adds the user of [`as_reader`], who may only read below `/watched/`.
fn add_reader(server: &EtcdServer) {
    let root = Client::new(config(&[server.endpoint()]).request_timeout(PATIENT).credentials("root", "toor"))
        .expect("a client");
    root.users().add("reader", "secret").wait().expect("a user");
    root.roles().add("reader").wait().expect("a role");
    root.roles().grant_paths("reader", ["/watched/*"], Permission::Read).wait().expect("a permission");
    root.users().grant("reader", ["reader"]).wait().expect("a grant");
}

fn as_reader(config: Config) -> Config {
    config.credentials("reader", "secret")
}

/// Checks readers at these endpoints in a scenario that has no balancer of its own.
pub(crate) fn check_at(laboratory: &Laboratory, endpoints: &[String], scenario: Scenario) {
    Setup { endpoints: Some(endpoints), ..Setup::new(laboratory) }.check(scenario);
}

#[test]
fn guarantees_hold_with_a_compaction_a_forgotten_connection_and_a_killed_member() {
    let laboratory = start(builder());
    let setup = Setup::new(&laboratory);
    let verdicts = setup.check(CompactionWhileAway);
    assert!(verdicts[0].seen.iter().any(|seen| matches!(seen, Seen::Compacted(_))), "the watcher met the compaction");
    setup.check(BalancerForgets);
    setup.check(Follower(Kind::Kill));
}

mod long {
    use super::*;

    #[test]
    #[ignore = "takes minutes: make test-watches"]
    fn guarantees_hold_under_each_fault() {
        let (laboratory, only) = (start(builder()), std::env::var("ETCD_FAULT_ONLY").unwrap_or_default());
        let wanted: Vec<_> =
            Scenario::all().into_iter().filter(|scenario| format!("{scenario:?}").contains(&only)).collect();
        assert!(!wanted.is_empty(), "ETCD_FAULT_ONLY is '{only}', which is part of no scenario's name");
        for scenario in wanted {
            Setup::new(&laboratory).check(scenario);
        }
    }

    #[test]
    #[ignore = "takes a minute: make test-watches"]
    fn guarantees_hold_for_a_user_of_one_prefix_whose_login_becomes_invalid() {
        let laboratory = start(builder().auth("root", "toor"));
        laboratory.in_client_namespace(|| add_reader(laboratory.member(0)));
        let setup = Setup { configure: &as_reader, ..Setup::new(&laboratory) };
        for scenario in [CompactionWhileAway, BalancerForgets, Follower(Kind::Isolate), Follower(Kind::RollingRestart)]
        {
            setup.check_with(scenario, |run| {
                // etcd drops the user's tokens, even for the same password.
                let change = json!({ "name": "reader", "password": "secret" });
                laboratory.member(0).oracle().v3().ask("/v3/auth/user/changepw", &change);
                scenario.strike(run)
            });
        }
    }

    #[test]
    #[ignore = "starts a cluster of its own: make test-watches"]
    fn guarantees_hold_over_tls_while_the_members_have_an_untrusted_certificate() {
        let files = TlsFiles::new();
        let laboratory = start(builder().tls(&files));
        let setup = Setup { configure: &|config| config.ca_file(files.ca_path()), ..Setup::new(&laboratory) };
        setup.check_with(Follower(Kind::Kill), |run| {
            // Only new connections see the certificate, so the writers at the other members continue.
            let _swapped = laboratory.swap_certificate(&files, &Authority::new("unknown").server(&["localhost"]));
            laboratory.member(run.watched).kill();
            run.writers.wait(100);
            Ok(())
        });
    }
}
