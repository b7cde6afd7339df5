//! `etcdc serve-v2` in front of real etcds. `ETCD_TEST_GATEWAY` is the path of that program.

use std::ffi::OsString;
use std::process::{Child, Stdio};
use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::child_process;
use crate::etcd_server::EtcdServer;
use crate::laboratory::Laboratory;
use crate::plain_http;
use crate::ports::ReservedPort;
use crate::stage::command_without_settings;
use crate::waiting::{CEILING, wait_until};

/// It runs until it is killed or dropped, and keeps its port over restarts. Its log goes to the test's stderr.
#[derive(Debug)]
pub struct V2Gateway<'a> {
    port: ReservedPort,
    etcds: Vec<String>,
    timeout_seconds: u64,
    laboratory: Option<&'a Laboratory>,
    process: Mutex<Option<Child>>,
}

/// Whether this run tests the gateway.
pub fn is_wanted() -> bool {
    program().is_some()
}

fn program() -> Option<OsString> {
    std::env::var_os("ETCD_TEST_GATEWAY").filter(|path| !path.is_empty())
}

impl<'a> V2Gateway<'a> {
    /// Starts one for a server without TLS, with a timeout that a busy machine does not reach.
    pub fn of(server: &EtcdServer) -> Self {
        Self::start(ReservedPort::new(), vec![server.endpoint()], CEILING.as_secs(), None)
    }

    /// Starts one for all members, on the client's machine.
    pub fn in_laboratory(laboratory: &'a Laboratory, timeout_seconds: u64) -> Self {
        let port = laboratory.in_client_namespace(ReservedPort::new);
        Self::start(port, laboratory.endpoints(), timeout_seconds, Some(laboratory))
    }

    fn start(port: ReservedPort, etcds: Vec<String>, timeout_seconds: u64, laboratory: Option<&'a Laboratory>) -> Self {
        let gateway = Self { port, etcds, timeout_seconds, laboratory, process: Mutex::new(None) };
        gateway.restart();
        gateway
    }

    /// `http://127.0.0.1:PORT`
    pub fn endpoint(&self) -> String {
        self.port.endpoint()
    }

    /// Kills the process with SIGKILL and waits for its end.
    pub fn kill(&self) {
        if let Some(mut child) = self.process().take() {
            child.kill().expect("kill the gateway");
            child.wait().expect("collect the killed gateway");
        }
    }

    /// Kills the process if it lives, starts it again, and waits until it answers.
    pub fn restart(&self) {
        self.kill();
        *self.process() = Some(self.spawn());
        let answers = || plain_http::get(&self.endpoint(), "/version").is_some();
        wait_until("the gateway answers", || {
            self.assert_alive();
            self.laboratory.map_or_else(answers, |laboratory| laboratory.in_client_namespace(answers))
        });
    }

    /// Clients move on from a gateway that has crashed, so their calls do not show it.
    pub fn assert_alive(&self) {
        let mut process = self.process();
        let child = process.as_mut().expect("a gateway that was not killed");
        let end = child.try_wait().expect("look at the gateway's process");
        assert_eq!(end, None, "the gateway has ended by itself");
    }

    fn spawn(&self) -> Child {
        let program = program().expect("ETCD_TEST_GATEWAY is the path of etcdc, as with `make test-gateway`");
        let mut command = command_without_settings(program);
        command.args(["--endpoints", &self.etcds.join(",")]);
        command.args(["--timeout", &self.timeout_seconds.to_string()]);
        command.args(["serve-v2", "--listen", self.endpoint().trim_start_matches("http://")]);
        // The user's proxy must not come between it and etcd.
        command.env("no_proxy", "*").env("NO_PROXY", "*");
        command.stdin(Stdio::null());
        if let Some(laboratory) = self.laboratory {
            laboratory.confine_to_client(&mut command);
        }
        child_process::spawn_for_life(command).expect("run the program that ETCD_TEST_GATEWAY names")
    }

    fn process(&self) -> MutexGuard<'_, Option<Child>> {
        self.process.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for V2Gateway<'_> {
    fn drop(&mut self) {
        self.kill();
    }
}
