//! A Python process with the package on the installed library. `interpreter.py` has the functions that its code can use.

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
        Self::start(endpoints, None)
    }

    /// Runs on the client's machine, with the endpoints of all members.
    pub fn inside(lab: &Laboratory) -> Self {
        Self::start(&lab.endpoints(), Some(lab))
    }

    fn start(endpoints: &[String], lab: Option<&Laboratory>) -> Self {
        let mut command = command_without_settings("python3");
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
