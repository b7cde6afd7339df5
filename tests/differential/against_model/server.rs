//! Runs a scenario on a fresh etcd and then on the model, and compares what it has noted.

use std::cell::{Cell, RefCell};
use std::fmt::{Debug, Display};
use std::io::Write;
use std::time::Duration;

use bytes::Bytes;
use etcd_client::{Client, Config, Protocol};
use etcd_test_clients::{PATIENT, config};
use etcd_test_simulation::etcd::Version;
use etcd_test_simulation::etcd::messages::{StatusRequest, StatusResponse};
use etcd_test_simulation::machine;
use etcd_test_simulation::network::{self, Host};
use etcd_test_simulation::world::{Setup, World, simulate};
use etcd_test_support::EtcdServer;
use h2::client::SendRequest;
use tokio::net::TcpStream;
use tokio::runtime::{Builder, Runtime};

use crate::wire::{self, Wire};

const ARGUMENTS: [&str; 5] = [
    // The model has etcd's default times, on which the shortest TTL depends.
    "--heartbeat-interval=100",
    "--election-timeout=1000",
    // Until its database is written, 3.5.5 can check a login against an earlier password.
    "--backend-batch-limit=1",
    // These only save time.
    "--unsafe-no-fsync",
    "--bcrypt-cost=4",
];
/// Later ones mostly follow from these.
const DIFFERENCES_SHOWN: usize = 8;
const CHARACTERS_SHOWN: usize = 1500;

/// A cluster of one member.
pub(crate) struct Server<'a> {
    kind: Kind<'a>,
    /// What etcd has answered.
    notes: RefCell<Vec<String>>,
    /// How many of them the model has answered, and how many of those differently.
    compared: Cell<usize>,
    differences: Cell<usize>,
}

enum Kind<'a> {
    Real(&'a EtcdServer, &'a Runtime),
    Model(&'a World),
}

#[track_caller]
pub(crate) fn assert_alike(scenario: impl Fn(&Server) + 'static) {
    assert!(are_alike(scenario), "the model differs from etcd, with ETCD_DIFFERENTIAL_SEED={}", crate::seed());
}

/// Prints the differences. An etcd that the model does not stand for is reported as skipped.
pub(crate) fn are_alike(scenario: impl Fn(&Server) + 'static) -> bool {
    let etcd = EtcdServer::builder().plain().without_auth().extra_args(ARGUMENTS).start();
    let runtime = Builder::new_current_thread().enable_all().build().expect("a runtime");
    let real = Server::new(Kind::Real(&etcd, &runtime), Vec::new());
    let status = Wire::connect(&real).call::<StatusResponse>("Maintenance/Status", &StatusRequest {});
    let name = status.expect("the status").version;
    let Some(version) = Version::ALL.into_iter().find(|version| version.name() == name) else {
        report(format_args!("SKIPPED: the comparison with the model, which has no etcd {name}."));
        return true;
    };
    scenario(&real);
    let notes = real.notes.take();
    drop(etcd);

    let count = notes.len();
    assert!(count > 0, "the scenario has noted nothing");
    // Without latency a long run would look like an endless loop to the simulation.
    let setup = Setup { version, members: 1, latency_us: 100, ..Setup::default() };
    let is_alike = simulate(setup, move |world| {
        let model = Server::new(Kind::Model(world), notes);
        scenario(&model);
        model.differences.get() == 0 && model.compared.get() == count
    });
    if is_alike {
        let test = std::thread::current();
        report(format_args!("{}: {count} answers agree with etcd {name}", test.name().unwrap_or_default()));
    }
    is_alike
}

/// Bypasses the capture of test output.
fn report(line: impl Display) {
    let _ = std::io::stderr().write_all(format!("{line}\n").as_bytes());
}

impl<'a> Server<'a> {
    fn new(kind: Kind<'a>, notes: Vec<String>) -> Server<'a> {
        Server { kind, notes: notes.into(), compared: Cell::new(0), differences: Cell::new(0) }
    }

    /// Both servers must give this answer at this step.
    pub(crate) fn note(&self, question: impl Debug, answer: impl Debug) {
        let answer = format!("{answer:?}");
        if let Kind::Real(etcd, _) = self.kind {
            assert!(!etcd.has_ended(), "etcd exited at or before {question:?}; its log:\n{}", etcd.log());
            return self.notes.borrow_mut().push(answer);
        }
        let (notes, step) = (self.notes.borrow(), self.compared.replace(self.compared.get() + 1));
        let expected = notes.get(step).map_or("nothing more", String::as_str);
        if answer != expected && self.differences.replace(self.differences.get() + 1) < DIFFERENCES_SHOWN {
            let common = answer.chars().zip(expected.chars()).take_while(|(one, other)| one == other).count();
            let start = common.saturating_sub(CHARACTERS_SHOWN / 2);
            let excerpt = |text: &str| text.chars().skip(start).take(CHARACTERS_SHOWN).collect::<String>();
            eprintln!("step {step}: {question:?}\n   etcd: {}\n  model: {}", excerpt(expected), excerpt(&answer));
        }
    }

    pub(crate) fn config(&self) -> Config {
        let config = match self.kind {
            Kind::Real(etcd, _) => config(&[etcd.endpoint()]).protocol(Protocol::V3),
            Kind::Model(world) => world.config(),
        };
        config.request_timeout(PATIENT)
    }

    pub(crate) fn client(&self) -> Client {
        Client::new(self.config()).expect("a client")
    }

    pub(crate) fn connect(&self) -> SendRequest<Bytes> {
        match self.kind {
            Kind::Real(etcd, runtime) => runtime.block_on(async {
                let socket = TcpStream::connect(("127.0.0.1", etcd.port())).await.expect("a connection");
                socket.set_nodelay(true).expect("a socket without delay");
                let (sender, connection) = wire::handshake(socket).await;
                tokio::spawn(connection);
                sender
            }),
            Kind::Model(_) => machine::block_on(async {
                let socket = network::connect(Host::Client(0), Host::Member(0)).await.expect("a connection");
                let (sender, connection) = wire::handshake(socket).await;
                machine::spawn(async { drop(connection.await) });
                sender
            }),
        }
    }

    /// Blocks for at most `limit`, by the server's clock.
    pub(crate) fn wait<T>(&self, limit: Duration, future: impl Future<Output = T>) -> Option<T> {
        match self.kind {
            Kind::Real(_, runtime) => runtime.block_on(async { tokio::time::timeout(limit, future).await.ok() }),
            Kind::Model(_) => machine::block_on(machine::timeout(limit, future)),
        }
    }

    /// Kills the member, and starts it again on its data.
    pub(crate) fn restart(&self) {
        match self.kind {
            Kind::Real(etcd, _) => etcd.restart(),
            Kind::Model(world) => {
                world.etcd.kill(0);
                world.etcd.start_again(0);
            }
        }
    }
}

#[test]
fn an_answer_that_differs_is_found() {
    let has_run_on_the_model = std::rc::Rc::new(Cell::new(false));
    let flag = has_run_on_the_model.clone();
    let is_alike = are_alike(move |server| {
        flag.set(matches!(server.kind, Kind::Model(_)));
        server.note("is this the model?", flag.get());
    });
    assert_ne!(is_alike, has_run_on_the_model.get());
}
