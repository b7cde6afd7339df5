//! The client: a configuration, a ring, lanes to run calls on, and the calls themselves.
#![forbid(unsafe_code)]

mod admission;
mod auth;
mod auto_sync;
pub mod discovery;
pub mod dispatcher;
pub mod futures;
mod keys;
mod member_list;
mod members;
mod monitoring;
mod probe;
mod protocol;
mod sync;
pub mod watcher;

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use self::auto_sync::AutoSync;
use self::dispatcher::{CallState, Dispatcher};
use self::probe::{ClusterIdProbe, MemberProbe};
use crate::cluster::Cluster;
use crate::cluster::caller::{Boxed, Caller};
use crate::cluster::config::Config;
use crate::cluster::protocol::Protocol;
use crate::common::call_once::CallOnce;
use crate::common::error::{Error, Result};
use crate::common::log::Level;
use crate::common::short_list;
use crate::common::status::Status;
use crate::net::pool::Pool;
use crate::rt::background::Background;
use crate::rt::callback::thread::CallbackThread;
use crate::rt::context::Context;
use crate::rt::lane::Lanes;
use crate::rt::lane::admission::AnsweredBy;
use crate::rt::poison::Poison;
use crate::rt::wait_group::{Entered, EnteredForLong, WaitGroup};
use crate::rt::{callback, lane};
use crate::types::keys::Operation;
use crate::types::response::Response;
use crate::v2;

pub struct Client {
    cluster: Arc<Cluster>,
    state: Arc<CallState>,
    lanes: Arc<Lanes<Pool>>,
    background: Background<Pool>,
    running: Arc<WaitGroup>,
    callbacks: Arc<CallbackThread>,
    pub auto_sync: AutoSync,
}

impl Client {
    /// No network traffic, no thread.
    pub fn new(config: Config) -> Result<Client> {
        let state = Arc::new(CallState::default());
        let cluster = Cluster::new(config, Box::new(MemberProbe { v3: state.v3.clone() }), &ClusterIdProbe)?;
        let background = Background::new(cluster.poison.clone());
        Ok(Client {
            cluster: Arc::new(cluster),
            state,
            lanes: Arc::default(),
            background,
            running: Arc::default(),
            callbacks: Arc::default(),
            auto_sync: AutoSync::default(),
        })
    }

    fn dispatcher(&self, pool: Arc<Pool>, context: Option<Context>) -> Dispatcher {
        Dispatcher { caller: Caller { cluster: self.cluster.clone(), pool, context }, state: self.state.clone() }
    }

    /// Starts a task on the internal runtime; it must not hold the client.
    pub fn spawn<F: Future<Output = ()> + Send + 'static>(&self, task: impl FnOnce(Arc<Pool>) -> F) -> Result<()> {
        self.background.spawn(task)?;
        self.look_after_lanes();
        Ok(())
    }

    /// The internal thread, where it runs, closes the lanes that nobody needs any more.
    fn look_after_lanes(&self) {
        let task = || self.lanes.need_a_task().then(|| lane::look_after(Arc::downgrade(&self.lanes)));
        self.background.spawn_if_running(task);
    }

    pub fn running(&self) -> &WaitGroup {
        &self.running
    }

    /// Runs the callbacks that the application wants on no queue of its own.
    pub fn callbacks(&self) -> &Arc<CallbackThread> {
        &self.callbacks
    }

    /// Whether a panic has struck it; shared with every task of it.
    pub fn poison(&self) -> &Poison {
        &self.cluster.poison
    }

    /// As it leaves the client.
    pub fn redact(&self, error: Error) -> Error {
        error.without(&self.cluster.secrets)
    }

    /// For tasks, which must not hold the client.
    pub fn shared_poison(&self) -> Arc<Poison> {
        self.cluster.poison.clone()
    }

    pub fn cluster(&self) -> &Arc<Cluster> {
        &self.cluster
    }

    /// AUTO until it is known.
    pub fn protocol(&self) -> Protocol {
        self.cluster.protocol.now()
    }

    /// The endpoints in the shuffled order in which they are tried.
    pub fn endpoints(&self) -> Vec<String> {
        self.cluster.ring.current().list().iter().map(|endpoint| endpoint.url().to_owned()).collect()
    }

    /// All or nothing; running calls keep the list they started with.
    pub fn set_endpoints<'a>(&self, urls: impl Iterator<Item = &'a str>) -> Result<()> {
        self.refuse_when_closed()?;
        let mut list = Vec::new();
        for url in urls {
            list.extend(self.cluster.config.endpoints_from("endpoints", url)?);
        }
        list.iter().filter_map(|endpoint| endpoint.own_credentials()).for_each(|user| self.cluster.secrets.keep(user));
        self.cluster.ring.replace(list)?;
        self.cluster
            .config
            .log
            .write(Level::Info, &format!("endpoints are now {}", short_list::in_words(&self.endpoints(), ", ")));
        Ok(())
    }

    pub fn keys(&self, operation: &Operation<'_>, context: Option<&Context>) -> Result<Response> {
        if self.cluster.protocol.now() != Protocol::V2 {
            let operation = operation.kept()?;
            return self.run(context, |dispatcher| dispatcher.keys(operation))?.into_response();
        }
        let request = v2::keys::request::for_cluster(&self.cluster, operation)?;
        let effect = request.effect;
        let (cluster, context) = (self.cluster.clone(), context.cloned());
        let deadline = context.as_ref().and_then(Context::deadline);
        let answering = if request.is_plain_read() { AnsweredBy::Member } else { AnsweredBy::Cluster };
        let answered = self.block_on(answering, deadline, |pool| {
            let caller = Caller { cluster, pool, context };
            let destination = caller.all_endpoints();
            v2::call::run_unboxed(caller, destination, request)
        })??;
        v2::keys::response::from_answered(answered, effect)
    }

    /// Carries a call of another API out, on the calling thread where it can.
    pub fn run<T: Send + 'static, F: Future<Output = Result<T>> + Send + 'static>(
        &self,
        context: Option<&Context>,
        body: impl FnOnce(Dispatcher) -> F,
    ) -> Result<T> {
        let mut body = CallOnce::new(body);
        self.run_boxed(context, &mut |dispatcher| Ok(Box::pin(body.take()?(dispatcher))))
    }

    /// Compiled once for each kind of result, and not for each call.
    #[inline(never)]
    fn run_boxed<T: Send + 'static>(
        &self,
        context: Option<&Context>,
        body: &mut dyn FnMut(Dispatcher) -> Result<Boxed<T>>,
    ) -> Result<T> {
        let result = Arc::new(Mutex::new(None));
        self.run_task(context, &mut |dispatcher| {
            let (call, place) = (body(dispatcher)?, result.clone());
            Ok(Box::pin(async move {
                *place.lock().unwrap_or_else(PoisonError::into_inner) = Some(call.await?);
                Ok(())
            }))
        })?;
        let result = result.lock().unwrap_or_else(PoisonError::into_inner).take();
        result.ok_or_else(|| Error::new(Status::Internal, "the call has no result"))
    }

    /// Compiled once.
    fn run_task(&self, context: Option<&Context>, body: &mut dyn FnMut(Dispatcher) -> Result<Boxed<()>>) -> Result<()> {
        let deadline = context.and_then(Context::deadline);

        let mut call = |pool| body(self.dispatcher(pool, context.cloned()));
        self.block_on(AnsweredBy::Cluster, deadline, |pool| {
            let call = call(pool);
            async move { call?.await }
        })?
    }

    /// Runs a call to its end. The calling thread drives the sockets itself, on a lane; only where it cannot
    /// (no lane left, or it cannot drive one) the internal runtime does it.
    pub fn block_on<T: Send + 'static, F: Future<Output = T> + Send + 'static>(
        &self,
        answering: AnsweredBy,
        deadline: Option<Instant>,
        call: impl FnOnce(Arc<Pool>) -> F,
    ) -> Result<T> {
        callback::refuse_to_block()?;
        let _running = self.enter()?;
        if !lane::can_run_here() {
            return self.background.run(call);
        }
        // The client's own request timeout counts from when the call begins, for which it must not wait longer than that.
        let deadline = || deadline.or_else(|| Instant::now().checked_add(self.cluster.config.request_timeout?));
        match self.lanes.run(answering, &deadline, call) {
            Ok(result) => {
                self.look_after_lanes();
                Ok(result)
            }
            Err(call) => self.background.run(call),
        }
    }

    /// Begins a call; close waits until what this gives is dropped.
    pub fn enter(&self) -> Result<Entered<'_>> {
        // Entered before the question, so that close either waits for this call or is seen by it.
        let entered = self.running.enter();
        self.refuse_when_closed()?;
        Ok(entered)
    }

    /// Begins a call that goes on by itself.
    pub fn enter_for_long(&self) -> Result<EnteredForLong> {
        let entered = self.running.enter_for_long();
        self.refuse_when_closed()?;
        Ok(entered)
    }

    pub fn refuse_when_closed(&self) -> Result<()> {
        match self.cluster.closed.is_closed() {
            true => Err(Error::new(Status::Closed, "the client was closed")),
            false => Ok(()),
        }
    }

    /// Ends every running call with CLOSED, refuses new ones, and waits until all have returned and
    /// every thread has ended.
    pub fn close(&self, timeout: Option<Duration>) -> Result<()> {
        if callback::is_inside() {
            return Err(Error::new(Status::WouldDeadlock, "close was called inside a callback of this library"));
        }
        let until = timeout.and_then(|timeout| Instant::now().checked_add(timeout));
        self.cluster.closed.close();
        self.lanes.wake_all();
        let left = self.running.wait_until_none(until);
        self.lanes.clear();
        // The callbacks last: what has just ended is still told to them.
        let is_over = left == 0 && self.background.stop(until) && self.callbacks.stop(until);
        if is_over {
            return Ok(());
        }
        let what = match left {
            0 => "a callback or a thread of its own".to_owned(),
            1 => "a call".to_owned(),
            left => format!("{left} calls"),
        };
        let text = format!("the client is closed, but {what} had not ended when the time was over");
        Err(Error::new(Status::DeadlineExceeded, text))
    }
}

impl Drop for Client {
    /// Never waits: lanes and the internal runtime end by themselves.
    fn drop(&mut self) {
        self.cluster.closed.close();
        self.callbacks.end();
    }
}
