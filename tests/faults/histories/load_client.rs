//! The client of a load. It knows which member it uses, so that a fault can strike that one.

use std::ops::Deref;
use std::sync::{Arc, Mutex};

use etcd_client::{CallInfo, Client, Config, Error, Outcome};

pub(crate) struct LoadClient {
    client: Client,
    last_answered: Arc<Mutex<Option<String>>>,
    judge: Box<dyn Fn(&Error) -> Outcome + Send + Sync>,
}

impl LoadClient {
    pub(crate) fn new(config: Config) -> LoadClient {
        let last_answered = Arc::new(Mutex::new(None));
        let shared = Arc::clone(&last_answered);
        let config = config.hook(move |_| {
            let shared = Arc::clone(&shared);
            move |call: &CallInfo, error: Option<&Error>| {
                if error.is_none()
                    && let Some(endpoint) = call.endpoint()
                {
                    *shared.lock().expect("no panic") = Some(endpoint);
                }
            }
        });
        LoadClient { client: Client::new(config).expect("a client"), last_answered, judge: Box::new(Error::outcome) }
    }

    /// For servers that tell more about a failed write than the client can rely on.
    pub(crate) fn judging_by(self, judge: impl Fn(&Error) -> Outcome + Send + Sync + 'static) -> LoadClient {
        LoadClient { judge: Box::new(judge), ..self }
    }

    /// What the history records of a call that has failed.
    pub(crate) fn outcome_of(&self, error: &Error) -> Outcome {
        (self.judge)(error)
    }

    /// The endpoint of the last call that has succeeded. The list of endpoints does not tell, because a failover keeps its order.
    pub(crate) fn endpoint_in_use(&self) -> String {
        let endpoint = self.last_answered.lock().expect("no panic").take();
        endpoint.expect("a call has succeeded since the last fault")
    }
}

impl Deref for LoadClient {
    type Target = Client;

    fn deref(&self) -> &Client {
        &self.client
    }
}
