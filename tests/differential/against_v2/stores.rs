//! Both stores of one etcd, and the same calls to both.

use etcd_client::{Client, Protocol};
use etcd_test_clients::{PATIENT, config};
use etcd_test_support::EtcdServer;

use crate::answer::{Answer, Class, Node, Response};
use crate::directories::{Directories, Effect, is_refresh};
use crate::operation::Operation;
use crate::translation::Translation;

pub(crate) struct Stores {
    pub(crate) v2: Client,
    pub(crate) v3: Client,
    translation: Translation,
    directories: Directories,
    /// The revisions of the refreshes that have given a directory another TTL, for which only v3 has an event.
    pub(crate) heard_refreshes: Vec<u64>,
    pub(crate) counts: Counts,
    _server: EtcdServer,
}

/// How often the differences of directories with TTLs were met.
#[derive(Debug, Default)]
pub(crate) struct Counts {
    pub(crate) refusals: usize,
    pub(crate) renewals: usize,
    pub(crate) moves: usize,
}

pub(crate) fn client(endpoint: &str, protocol: Protocol) -> Client {
    // A busy machine is late, and these tests are not about time.
    Client::new(config(&[endpoint.to_owned()]).protocol(protocol).request_timeout(PATIENT)).expect("a client")
}

impl Stores {
    pub(crate) fn start() -> Stores {
        let server = EtcdServer::builder().plain().without_auth().start();
        let (v2, v3) = (client(&server.endpoint(), Protocol::V2), client(&server.endpoint(), Protocol::V3));
        let index = |client: &Client| client.keys().get("/").wait().expect("the root").index();
        let translation = Translation::beginning(index(&v2), index(&v3));
        Stores {
            v2,
            v3,
            translation,
            directories: Directories::default(),
            heard_refreshes: Vec::new(),
            counts: Counts::default(),
            _server: server,
        }
    }

    /// Makes a call to both and compares what they answer. `operation`, and the answer that this gives, speak of v2.
    pub(crate) fn compare(&mut self, operation: &Operation) -> Answer {
        let before = self.file(operation.key());
        let of_v3 = self.translation.operation(operation, before.as_ref());
        let mut by_v3 = of_v3.run(&self.v3);
        if self.directories.refuses(operation, before.as_ref()) {
            assert_eq!(by_v3.response(), None, "{operation:?} has to be refused");
            if by_v3.class() == Some(Class::Unsupported) {
                self.counts.refusals += 1;
                return by_v3;
            }
        }
        let of_v2 = operation.run(&self.v2);
        if let (Some(old), Some(new)) = (of_v2.response(), by_v3.response()) {
            self.learn(operation, before.as_ref(), old, new);
        }
        let mut expected = self.translation.answer(operation, &of_v3, &of_v2);
        expected.sort();
        by_v3.settle_times(&expected);
        assert_eq!(expected, by_v3, "{operation:?} as v2 does it, and as v3");
        if let (Answer::Failure(expected), Answer::Failure(failure)) = (&expected, &by_v3) {
            assert_eq!(expected.http_status, failure.http_status, "the HTTP status of {failure:?}");
        }
        of_v2
    }

    fn learn(&mut self, operation: &Operation, before: Option<&Node>, old: &Response, new: &Response) {
        if matches!(operation, Operation::Get { .. }) {
            return;
        }
        let after = self.file(old.node.as_ref().map_or(operation.key(), |node| &node.key));
        let effect = self.directories.learn(operation, before, after.as_ref());
        self.counts.renewals += usize::from(effect == Effect::Renewal);
        self.counts.moves += usize::from(matches!(&effect, Effect::Move(files) if !files.is_empty()));
        if is_refresh(operation) && effect != Effect::Renewal && after.is_some_and(|after| after.is_dir) {
            self.heard_refreshes.push(new.index);
        }
        self.translation.learn(operation, before, &effect, old, new);
    }

    /// What a watch of v3 has to tell where one of v2 tells this.
    pub(crate) fn told(&self, event: Response) -> Answer {
        Answer::Response(self.translation.event(event))
    }

    /// What v2 has at the key.
    pub(crate) fn file(&self, key: &str) -> Option<Node> {
        let found = Answer::from(self.v2.keys().get(key).wait());
        found.response().and_then(|response| response.node.clone())
    }
}
