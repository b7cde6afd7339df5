//! Clients that ask members in a known order, ways to break a member and to read results, and what members were asked.

use std::time::Duration;

use etcd_client::coordination::LockOptions;
use etcd_client::keys::{PrevExist, Response, SetOptions};
use etcd_client::kv::{self, Batch, Event};
use etcd_client::{Call, Client, Config, Context, Error, ErrorKind, Outcome, Output, Pending};
use etcd_test_clients::text;
use etcd_test_simulation::etcd::messages::watch_request::RequestUnion;
use etcd_test_simulation::etcd::messages::{RangeRequest, TxnRequest, WatchRequest, request_op};
use etcd_test_simulation::etcd::{Command, Request, Treatment, USER, UserCommand};
use etcd_test_simulation::machine::{self, now};
use etcd_test_simulation::network::{self, Condition, Host};
use etcd_test_simulation::world::{Setup, World, simulate};
use prost::Message;

pub use etcd_test_clients::ms;

/// The client under test.
pub const CLIENT: Host = Host::Client(0);

/// The revision at which `/k` is first written.
pub const FIRST: u64 = 2;

/// Runs a test on three members that have the key `/k`. Member 0 leads, so the others can fail without an election.
#[track_caller]
pub fn on_cluster(test: impl FnOnce(&World) + 'static) {
    simulate(Setup::default(), |world| {
        assert_eq!(write(world, "v"), FIRST);
        test(world);
    });
}

/// Another client, whose requests are neither listed nor treated, does something at member 0.
pub fn as_other_client<T: 'static>(world: &World, act: impl FnOnce(&Client) -> T + 'static) -> T {
    let config = world.config_for(&world.endpoints[..1]);
    // The body of a simulated thread may capture only a kilobyte, and the configuration takes much of that.
    let act = Box::new(act);
    World::start_process(1).spawn_thread(move || act(&Client::new(config).expect("a client"))).join()
}

/// Another client sets `/k`. Returns the revision.
pub fn write(world: &World, value: &str) -> u64 {
    let value = value.to_owned();
    index(as_other_client(world, move |client| client.keys().set("/k", &value).wait()))
}

#[track_caller]
pub fn index(response: Result<Response, Error>) -> u64 {
    response.expect("a response").node().expect("a node").modified_index()
}

/// A client that asks these members in this order.
pub fn client_of(world: &World, members: &[usize]) -> Client {
    client_with(world, members, |config| config)
}

/// Like `client_of`, but the first member has answered it before. It has no connection.
pub fn familiar_client_of(world: &World, members: &[usize]) -> Client {
    let client = client_of(world, members);
    client.kv().delete("absent").wait().expect("a write that changes nothing");
    network::reset_connections(CLIENT);
    world.etcd.forget_requests();
    client
}

pub fn client_with(world: &World, members: &[usize], configure: impl Fn(Config) -> Config) -> Client {
    let endpoints: Vec<_> = members.iter().map(|member| world.endpoints[*member].clone()).collect();
    // A client shuffles its endpoints.
    loop {
        let client = Client::new(configure(world.config_for(&endpoints))).expect("a client");
        if client.endpoints().expect("the endpoints") == endpoints {
            return client;
        }
    }
}

pub fn get(client: &Client, timeout_ms: u64) -> Result<Response, Error> {
    client.keys().get("/k").timeout(ms(timeout_ms)).wait()
}

/// A write that must not be sent twice.
pub fn update(client: &Client, context: &Context) -> Result<Response, Error> {
    client.keys().set_with("/k", "new", &SetOptions::new().prev_exist(PrevExist::Exist)).context(context).wait()
}

/// For a lock with a session of its own.
pub fn lasting(ttl: Duration) -> LockOptions {
    LockOptions::new().ttl(ttl)
}

pub fn by_prefix() -> kv::GetOptions {
    kv::GetOptions::new().prefix(true)
}

pub fn prefix_with_state() -> kv::WatchOptions {
    kv::WatchOptions::new().prefix(true).state(true)
}

/// A context with the default request timeout, so that a call can be cancelled and still has its usual deadline.
pub fn cancellable() -> Context {
    Context::with_timeout(ms(5000))
}

/// Without a context, the call has the request timeout.
pub fn within<T: Output>(context: Option<&Context>, call: Call<T>) -> Call<T> {
    match context {
        Some(context) => call.context(context),
        None => call,
    }
}

#[track_caller]
pub fn succeed<T: Output>(calls: impl IntoIterator<Item = Pending<T>>) {
    for call in calls {
        call.wait().expect("a response");
    }
}

/// Returns `None` if the call is still running after this time.
pub fn result_within<T: Output>(call: &mut Pending<T>, limit: Duration) -> Option<Result<T, Error>> {
    machine::block_on(machine::timeout(limit, call))
}

/// The result of a call that must have ended.
#[track_caller]
pub fn result_now<T: Output>(call: &mut Pending<T>) -> Result<T, Error> {
    result_within(call, Duration::ZERO).expect("a call that has ended")
}

pub fn error_kind<T>(result: Result<T, Error>) -> Option<ErrorKind> {
    result.err().map(|error| error.kind())
}

/// Why a write has failed, and whether it was applied all the same.
pub fn verdict<T>(result: Result<T, Error>) -> Result<(), (ErrorKind, Outcome)> {
    result.map(drop).map_err(|error| (error.kind(), error.outcome()))
}

#[track_caller]
pub fn lease_of(client: &Client, key: &str) -> i64 {
    client.kv().get(key).wait().expect("a get").kvs[0].lease().expect("a lease")
}

/// The key of the response's node.
#[track_caller]
pub fn key_of(response: &Response) -> String {
    text(response.node().expect("a node").key())
}

/// The next result within a minute that is not an outage.
pub fn next_result(watcher: &mut kv::Watcher) -> Result<Batch, Error> {
    let context = Context::with_timeout(ms(60_000));
    loop {
        match watcher.next().context(&context).wait() {
            Err(error) if error.kind() == ErrorKind::Cluster => {}
            result => return result,
        }
    }
}

#[track_caller]
pub fn next_batch(watcher: &mut kv::Watcher) -> Batch {
    let batch = next_result(watcher).expect("a batch");
    assert!(batch.is_state || !batch.events.is_empty(), "only a state can be empty");
    batch
}

/// The events of the next batches, until there are at least `count`.
#[track_caller]
pub fn next_events(watcher: &mut kv::Watcher, count: usize) -> Vec<Event> {
    let mut events = Vec::new();
    while events.len() < count {
        events.extend(next_batch(watcher).events);
    }
    events
}

pub fn sleep_until(at: Duration) {
    machine::block_on(machine::sleep_until(at));
}

pub fn open_connections() -> u64 {
    network::traffic(CLIENT).open
}

/// How a member fails before it reads any request.
#[derive(Debug, Clone, Copy)]
pub enum Outage {
    /// It refuses connections.
    Down,
    /// The packets of the client do not reach it.
    Unreachable,
    /// Its kernel accepts connections, and nothing reads them.
    Frozen,
}

impl Outage {
    pub fn strike(self, world: &World, member: usize) {
        match self {
            Outage::Down => world.etcd.kill(member),
            Outage::Unreachable => _ = Condition::OneWay { from: CLIENT, to: Host::Member(member) }.impose(),
            Outage::Frozen => world.etcd.process(member).stop(),
        }
    }
}

/// What a request is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Asked {
    Read,
    Write,
    /// The library wants to know whether the member is alive.
    AliveCheck,
    /// The library wants to know whether the member belongs to the majority, or how far the store is.
    QuorumCheck,
    /// For the events from this revision on.
    WatchFrom(u64),
    /// A watch without events, which opens a stream or tests it.
    WatchProbe,
    /// The library wants to know which cluster the member belongs to, or how many members that has.
    ClusterId,
    Grant,
    Renew,
    Revoke,
    Login,
    Defragment,
    /// The status of the member, which has its version.
    Status,
    /// Any request of the v2 API.
    OverV2,
    Other,
}

impl Asked {
    pub fn of(request: &Request) -> Asked {
        match &*request.method {
            "Range" => match decode(request) {
                RangeRequest { count_only: true, key, range_end, .. }
                    if key.starts_with(b"/") && range_end.is_empty() =>
                {
                    Asked::QuorumCheck
                }
                RangeRequest { key, .. } if key.first().is_some_and(|first| *first != 0) => Asked::Read,
                RangeRequest { serializable: true, .. } => Asked::AliveCheck,
                _ => Asked::QuorumCheck,
            },
            "Txn" => {
                let mut operations = decode::<TxnRequest>(request).success.into_iter().map(|op| op.request);
                let only_reads = operations.all(|op| matches!(op, Some(request_op::Request::RequestRange(_))));
                if only_reads { Asked::Read } else { Asked::Write }
            }
            "Put" => Asked::Write,
            "Watch" => match decode::<WatchRequest>(request).request_union {
                Some(RequestUnion::CreateRequest(create)) if create.filters.is_empty() => {
                    Asked::WatchFrom(create.start_revision.unsigned_abs())
                }
                Some(RequestUnion::CreateRequest(create)) if create.key.starts_with(b"\0") => Asked::ClusterId,
                Some(RequestUnion::CreateRequest(_)) => Asked::WatchProbe,
                _ => Asked::Other,
            },
            "MemberList" => Asked::ClusterId,
            "LeaseGrant" => Asked::Grant,
            "LeaseKeepAlive" => Asked::Renew,
            "LeaseRevoke" => Asked::Revoke,
            "Authenticate" => Asked::Login,
            "Defragment" => Asked::Defragment,
            "Status" => Asked::Status,
            path if path.starts_with('/') => Asked::OverV2,
            _ => Asked::Other,
        }
    }
}

pub fn decode<M: Message + Default>(request: &Request) -> M {
    M::decode(request.message.clone()).expect("a message of etcd")
}

/// Decides by the member and the kind of a request what becomes of it. Questions for the cluster id are served.
pub fn treat(world: &World, mut decide: impl FnMut(usize, Asked) -> Treatment + 'static) {
    world.etcd.intercept(move |request| match request.from {
        CLIENT if Asked::of(request) != Asked::ClusterId => decide(request.member, Asked::of(request)),
        _ => Treatment::Serve,
    });
}

/// Gives one kind of request this treatment at these members, and serves all else.
pub fn treat_at(world: &World, members: &'static [usize], kind: Asked, treatment: Treatment) {
    treat(
        world,
        move |member, asked| {
            if members.contains(&member) && asked == kind { treatment.clone() } else { Treatment::Serve }
        },
    );
}

/// When which member has read what from the client, oldest first, without the questions for the cluster id.
pub fn asked(world: &World) -> Vec<(Duration, usize, Asked)> {
    let requests = world.etcd.requests();
    let of_client = requests.iter().filter(|request| request.from == CLIENT && Asked::of(request) != Asked::ClusterId);
    of_client.map(|request| (request.at, request.member, Asked::of(request))).collect()
}

/// When which member has read one kind of request.
pub fn asked_for(world: &World, kind: Asked) -> Vec<(Duration, usize)> {
    asked(world).into_iter().filter(|(.., asked)| *asked == kind).map(|(at, member, _)| (at, member)).collect()
}

pub fn times_of(world: &World, kind: Asked) -> Vec<Duration> {
    asked_for(world, kind).into_iter().map(|(at, _)| at).collect()
}

pub fn set_password(world: &World, password: &str) {
    let change = UserCommand::ChangePassword { user: USER.to_owned(), password: password.to_owned() };
    machine::block_on(world.etcd.commit(|_| Command::Users(change)));
}

/// Another client compacts the history.
pub fn compact(world: &World, revision: i64) {
    as_other_client(world, move |client| client.kv().compact_physically(revision).wait().expect("a compaction"));
}

/// Waits for the client's next watch from revision `start`. Compacts once its member has sent the history, which takes
/// up to 100 ms, and before the reads that check the watch are answered.
pub fn compact_between_history_and_check(world: &World, start: i64, revision: i64) {
    world.etcd.forget_requests();
    treat_at(world, &[0, 1, 2], Asked::Read, Treatment::ServeAfter(ms(200)));
    let began = now();
    while times_of(world, Asked::WatchFrom(start.unsigned_abs())).is_empty() {
        assert!(now() - began < ms(20_000), "no watch from revision {start}: {:?}", asked(world));
        sleep_until(now() + ms(1));
    }
    sleep_until(now() + ms(150));
    compact(world, revision);
}

/// The result of a call, and how long it has taken.
pub fn timed<T>(call: impl FnOnce() -> T) -> (T, Duration) {
    let start = now();
    (call(), now() - start)
}

/// A random pause is between half of its ceiling and all of it.
#[track_caller]
pub fn assert_pause(pause: Duration, ceiling: Duration) {
    assert!((ceiling / 2..=ceiling).contains(&pause), "a pause of {pause:?} for a ceiling of {ceiling:?}");
}
