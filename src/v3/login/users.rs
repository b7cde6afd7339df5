//! The latest login of each user, and the decision whether to send another.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::sync::Notify;

use super::Login;
use super::exchange::Exchange;
use crate::common::backoff::Backoff;
use crate::common::credentials::Credentials;
use crate::common::mutex::Mutex;
use crate::common::simulation::{Branch, reach};
use crate::net::grpc::status::Refusal;
use crate::net::url::Origin;
use crate::rt::clock;

/// The pauses of background work after a wrong password, whose check costs etcd as much as that of a right one.
const PAUSES: Backoff = Backoff::between(Duration::from_millis(500), Duration::from_secs(5));

#[derive(Debug, Default)]
pub struct Logins {
    /// There is nearly always one.
    users: Mutex<Vec<User>>,
    /// Notified when an exchange ends or becomes overdue.
    pub(super) changed: Notify,
}

#[derive(Debug)]
struct User {
    credentials: Credentials,
    /// A token is valid on every member.
    last: Option<Arc<Login>>,
    /// The newest exchange at each server since `last`. Each has its own, so that a silent one delays no other.
    exchanges: Vec<Arc<Exchange>>,
    /// The refusal of the password, and until when background work gets it without asking etcd.
    wrong_password: Option<(Refusal, Instant)>,
    pauses: Backoff,
}

/// What a caller that needs a new login has to do.
pub(super) enum Next {
    Use(Arc<Login>),
    Await(Arc<Exchange>),
    Start(Arc<Exchange>),
    Fail(Refusal),
}

impl Logins {
    pub fn last(&self, credentials: &Credentials) -> Option<Arc<Login>> {
        self.users.lock().iter().find(|user| user.credentials == *credentials)?.last.clone()
    }

    /// The latest login, unless that is `outdated`.
    pub(super) fn other_than(&self, credentials: &Credentials, outdated: Option<&Arc<Login>>) -> Option<Arc<Login>> {
        self.last(credentials).filter(|last| !is_same(last, outdated))
    }

    pub(super) fn next(
        &self,
        credentials: &Credentials,
        origin: &Arc<Origin>,
        outdated: Option<&Arc<Login>>,
        is_background: bool,
    ) -> Next {
        let mut users = self.users.lock();
        let mut new = None;
        let next = match users.iter_mut().find(|user| user.credentials == *credentials) {
            Some(user) => user,
            None => new.insert(User::new(credentials)),
        }
        .next(origin, outdated, is_background);
        users.extend(new);
        next
    }

    /// Stores the result of an exchange, unless another was faster.
    pub(super) fn store(&self, exchange: &Exchange, login: Login) {
        self.change(exchange, |user| *user = User { last: Some(Arc::new(login)), ..User::new(&user.credentials) });
    }

    pub(super) fn store_wrong_password(&self, exchange: &Exchange, refusal: &Refusal) {
        self.change(exchange, |user| {
            user.wrong_password = Some((refusal.clone(), clock::now() + user.pauses.next_pause()));
        });
    }

    fn change(&self, exchange: &Exchange, change: impl FnOnce(&mut User)) {
        let mut users = self.users.lock();
        if let Some(user) = users.iter_mut().find(|user| user.credentials == exchange.credentials)
            && user.last.as_ref().is_none_or(|last| is_same(last, exchange.outdated.as_ref()))
        {
            change(user);
        }
    }
}

impl User {
    fn new(credentials: &Credentials) -> User {
        let credentials = credentials.clone();
        User { credentials, last: None, exchanges: Vec::new(), wrong_password: None, pauses: PAUSES }
    }

    fn next(&mut self, origin: &Arc<Origin>, outdated: Option<&Arc<Login>>, is_background: bool) -> Next {
        let now = clock::now();
        if let Some(last) = self.last.as_ref().filter(|last| !is_same(last, outdated)) {
            return Next::Use(last.clone());
        }
        if let Some((refusal, _)) = self.wrong_password.as_ref().filter(|(_, until)| is_background && now < *until) {
            reach(Branch::LoginPausesAfterRefusal);
            return Next::Fail(refusal.clone());
        }
        let previous = self.exchanges.iter().find(|exchange| exchange.origin == *origin).cloned();
        if let Some(running) = previous.as_ref().filter(|previous| previous.is_worth_waiting_for(now)) {
            return Next::Await(running.clone());
        }
        let exchange = Arc::new(Exchange::new(&self.credentials, origin, self.last.clone(), previous.as_deref()));
        self.exchanges.retain(|other| other.origin != *origin && other.failure().is_none());
        self.exchanges.push(exchange.clone());
        Next::Start(exchange)
    }
}

fn is_same(login: &Arc<Login>, other: Option<&Arc<Login>>) -> bool {
    other.is_some_and(|other| Arc::ptr_eq(login, other))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::net::url::Url;

    #[test]
    fn each_user_has_one_login_and_it_never_shows() {
        let (logins, url) = (Logins::default(), Url::parse("http://etcd:2379").unwrap());
        let [ann, bob] = ["ann", "bob"].map(|name| Credentials::new(name, "hush"));
        let Next::Start(exchange) = logins.next(&ann, url.origin(), None, false) else { panic!("no exchange") };
        for token in ["early", "late"] {
            logins.store(&exchange, Login::with_token(token, Duration::ZERO).unwrap());
        }
        assert!(logins.last(&ann).is_some_and(|last| last.token().unwrap() == "early") && logins.last(&bob).is_none());
        let shown = format!("{logins:?}");
        assert!(!shown.contains("early") && !shown.contains("hush"), "{shown}");
    }
}
