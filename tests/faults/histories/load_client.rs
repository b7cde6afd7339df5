//! The client of a load. It knows which member it uses, so that a fault can strike that one.

use std::ops::Deref;
use std::sync::Mutex;
use std::sync::mpsc::Receiver;

use etcd_test_harness::capi::status::ETCD_OK;
use etcd_test_harness::{Client, Config, HookedCall};

pub(crate) struct LoadClient {
    client: Client,
    calls: Mutex<Receiver<HookedCall>>,
}

impl LoadClient {
    pub(crate) fn new(config: Config) -> LoadClient {
        let (config, calls) = config.hook_without_traceparent();
        LoadClient { client: config.build(), calls: Mutex::new(calls) }
    }

    /// The endpoint of the last call that has succeeded. The list of endpoints does not tell, because a failover keeps its order.
    pub(crate) fn endpoint_in_use(&self) -> String {
        let calls = self.calls.lock().expect("the calls");
        let endpoints = calls.try_iter().filter(|call| call.status == ETCD_OK).filter_map(|call| call.endpoint);
        endpoints.last().expect("a call has succeeded since the last fault")
    }
}

impl Deref for LoadClient {
    type Target = Client;

    fn deref(&self) -> &Client {
        &self.client
    }
}
