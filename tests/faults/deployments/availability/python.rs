//! A Python process with the package on the installed library. `interpreter.py` has the functions that its code can use.

use std::path::Path;
use std::process::Command;

use etcd_test_deployments::dialogue::Dialogue;
use etcd_test_deployments::installed;
use etcd_test_deployments::servers::PASSWORD;
use etcd_test_support::Laboratory;
use etcd_test_support::stage::{command_without_settings, repository};
use serde_json::json;

pub struct Python(Dialogue);

impl Python {
    /// The code finds these in the variable `endpoints`.
    pub fn with(endpoints: &[String]) -> Self {
        Self::start(command_without_settings("python3"), endpoints, None)
    }

    /// Sees this file as `/etc/hosts`, which needs root.
    pub fn with_hosts(endpoints: &[String], hosts: &Path) -> Self {
        let mut command = command_without_settings("unshare");
        command.args(["--mount", "sh", "-c", r#"mount --bind "$0" /etc/hosts && exec python3 "$@""#]).arg(hosts);
        Self::start(command, endpoints, None)
    }

    /// Runs on the client's machine, with the endpoints of all members.
    pub fn inside(lab: &Laboratory) -> Self {
        Self::start(command_without_settings("python3"), &lab.endpoints(), Some(lab))
    }

    fn start(mut command: Command, endpoints: &[String], lab: Option<&Laboratory>) -> Self {
        command.arg("-B").arg(repository().join("tests/faults/deployments/availability/interpreter.py"));
        command.arg(PASSWORD).args(endpoints);
        command
            .env("PYTHONPATH", repository().join("bindings/python"))
            .env("ETCD_CLIENT_LIBRARY", installed::library());
        if let Some(lab) = lab {
            lab.confine_to_client(&mut command);
        }
        Self(Dialogue::start(command))
    }

    /// Runs the code, whose variables stay for later code. An exception fails the test.
    #[track_caller]
    pub fn run(&self, code: &str) {
        let traceback: String = serde_json::from_str(&self.0.ask(&json!(code).to_string())).unwrap();
        assert!(traceback.is_empty(), "{traceback}");
    }
}
