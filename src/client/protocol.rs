//! Which of etcd's APIs a client speaks. It finds out with its first call, once: the data of v2 and of v3 are two stores, and a
//! client that went over from one to the other would lose what it knows without a word.

use super::dispatcher::Dispatcher;
use crate::cluster::caller::{Boxed, Caller};
use crate::cluster::health::Proof;
use crate::cluster::protocol::Protocol;
use crate::common::error::{Effect, Error, Outcome, Result};
use crate::common::log::Level;
use crate::common::status::Status;
use crate::v3::Api;
use crate::v3::maintenance::ServesV3;

impl Dispatcher {
    /// Carries a call out over the API that the cluster serves. Where both are served it is v2: whoever runs such a cluster
    /// has switched it on for what is stored there.
    ///
    /// The first call goes to v2, as if nothing else existed, so that it costs nothing to find v2. A server that does not
    /// serve it says so without having done anything.
    pub async fn dispatch<T>(self, v2: impl FnOnce(Caller) -> Boxed<T>, v3: impl FnOnce(Api) -> Boxed<T>) -> Result<T> {
        self.dispatch_with_effect(Effect::OneShotWrite, v2, v3).await.map(|(answer, _)| answer)
    }

    /// As `dispatch`, for a call of which is known what a second sending does. Gives also what may have become of a copy that a
    /// silent member has got over v2.
    pub async fn dispatch_with_effect<T>(
        self,
        effect: Effect,
        v2: impl FnOnce(Caller) -> Boxed<T>,
        v3: impl FnOnce(Api) -> Boxed<T>,
    ) -> Result<(T, Outcome)> {
        let once = |answer: T| (answer, Outcome::NotApplied);
        match self.cluster().protocol.now() {
            Protocol::V2 => v2(self.caller).await.map(once),
            Protocol::V3 => v3(self.into_v3()).await.map(once),
            Protocol::Auto => {
                // Both together have the time of one call.
                let dispatcher = self.with_shared_deadline();
                let asked = v2(dispatcher.caller.clone()).await;
                let before = asked.as_ref().err().map_or(Outcome::NotApplied, Error::outcome);
                match dispatcher.detect_protocol(asked.as_ref().err(), effect).await? {
                    Protocol::V3 if asked.is_ok() => Err(found_both()),
                    Protocol::V3 => match v3(dispatcher.into_v3()).await {
                        Ok(answer) => Ok((answer, before)),
                        Err(error) => Err(error.with_outcome(before)),
                    },
                    _ => asked.map(once),
                }
            }
        }
    }

    /// What a first call to v2 has shown, and a look at v3 where v2 is not served. AUTO where the call's own error says more.
    pub async fn detect_protocol(&self, error: Option<&Error>, effect: Effect) -> Result<Protocol> {
        let protocol = &self.cluster().protocol;
        // What another member may have carried out over v2 goes out over v3 only where it may be sent twice.
        let may_go_on = |error: &Error| effect.may_resend() || error.outcome() == Outcome::NotApplied;
        let not_served = match error {
            Some(error) if error.status() == Status::ApiNotServed && may_go_on(error) => error,
            Some(error) if !is_of_v2(error) => return Ok(Protocol::Auto),
            _ => return Ok(protocol.settle(Protocol::V2)),
        };
        if protocol.now() != Protocol::Auto {
            return Ok(protocol.now());
        }
        match self.v3().run(&ServesV3).await {
            Err(error) if !is_of_v3(&error) => return Err(neither(not_served, error)),
            _ => {}
        }
        let settled = protocol.settle(Protocol::V3);
        self.forgive_what_was_not_served(not_served);
        let text = format!("this client speaks etcd v3 from now on: {}", not_served.message());
        self.cluster().config.log.write(Level::Info, &text);
        Ok(settled)
    }

    /// Endpoints that refused v2 alone are as good as any, and calls may begin at them at once.
    fn forgive_what_was_not_served(&self, error: &Error) {
        let errors = if error.list().is_empty() { std::slice::from_ref(error) } else { error.list() };
        let refused = errors.iter().filter(|error| error.status() == Status::ApiNotServed);
        let origins: Vec<&str> = refused.filter_map(Error::endpoint).collect();
        for endpoint in self.cluster().ring.current().list() {
            if origins.contains(&&*endpoint.origin().to_string()) {
                endpoint.health().answered(Proof::Alive);
            }
        }
    }
}

/// Whether etcd's v2 API itself has refused.
fn is_of_v2(error: &Error) -> bool {
    match error.status() {
        Status::Api | Status::Auth | Status::Members => error.server().is_some(),
        _ => false,
    }
}

/// Whether etcd's v3 API itself has refused, for example who asks.
fn is_of_v3(error: &Error) -> bool {
    matches!(error.status(), Status::Api | Status::Auth)
}

/// What ended the call ends it; otherwise the missing v2 is what the user has to know.
fn neither(not_served: &Error, error: Error) -> Error {
    if matches!(error.status(), Status::Canceled | Status::DeadlineExceeded | Status::Closed) {
        return error;
    }
    let text = format!("{}; and v3 cannot be reached either: {}", not_served.message(), error.message());
    not_served.with_message(text)
}

/// Two first calls at once, of which one has met the only member that serves v2, and the other one has not.
fn found_both() -> Error {
    let text = "this call was carried out over v2, while another one found that the cluster speaks v3, which this client keeps to \
                from now on: repeat it";
    Error::new(Status::ApiNotServed, text).with_outcome(Outcome::MaybeApplied)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::protocol::Decision;

    #[test]
    fn the_first_word_counts() {
        let open = Decision::new(Protocol::Auto);
        assert_eq!(open.now(), Protocol::Auto);
        assert_eq!(open.settle(Protocol::V3), Protocol::V3);
        assert_eq!(open.settle(Protocol::V2), Protocol::V3);
        assert_eq!(Decision::new(Protocol::V2).settle(Protocol::V3), Protocol::V2, "as it was configured");
    }
}
