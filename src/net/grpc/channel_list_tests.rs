//! The choice among channels. The server never speaks, and the tests say which processor asks and when.

use std::net::TcpListener;

use super::*;
use crate::net::grpc::channel::Sharing;
use crate::net::grpc::channels::tests::{connect, start, with_server};
use crate::net::url::Url;

const NONE: [usize; 0] = [];

struct Fixture<'a> {
    server: &'a TcpListener,
    origin: Arc<Origin>,
    list: ChannelList,
}

impl Fixture<'_> {
    fn run(test: impl AsyncFnOnce(Fixture<'_>)) {
        let origin = Url::parse("http://etcd.test").expect("a URL").origin().clone();
        with_server(async |server| test(Fixture { server, origin, list: ChannelList::default() }).await);
    }

    /// The channel counts as having a call until the result is dropped.
    async fn add(&mut self, is_parallel: bool) -> Arc<Channel> {
        let channel = connect(self.server, Sharing::Threads).await;
        self.list.add(&self.origin, &channel, is_parallel);
        channel
    }

    fn find(&mut self, processor: usize, may_open: bool, now: Instant) -> Found {
        self.list.find(Demand { origin: &self.origin, is_large_request: false, may_open, processor, now })
    }

    /// The position of the channel that a call on this processor gets.
    fn choice(&mut self, processor: usize) -> Option<usize> {
        let Found::Channel(channel) = self.find(processor, true, Instant::now()) else { return None };
        self.list.0.iter().position(|entry| Arc::ptr_eq(&entry.channel, &channel))
    }

    /// Which of so many calls, from the processors in turn, are asked to open a channel.
    fn asked_to_open(&mut self, calls: usize, processors: usize) -> Vec<usize> {
        let now = Instant::now();
        (1..=calls).filter(|call| matches!(self.find(call % processors, true, now), Found::Crowded)).collect()
    }
}

#[test]
fn only_calls_that_meet_from_different_processors_open_channels_and_ever_more_rarely() {
    Fixture::run(async |mut fixture| {
        let in_use = fixture.add(false).await;
        assert_eq!(fixture.asked_to_open(2000, 1), NONE);
        assert_eq!(fixture.asked_to_open(2000, 2), [128, 256, 512, 1024]);
        drop(in_use);
        assert_eq!(fixture.asked_to_open(5000, 2), NONE);
    });
}

#[test]
fn a_call_that_cannot_open_leaves_that_to_the_next() {
    Fixture::run(async |mut fixture| {
        let _in_use = fixture.add(false).await;
        assert_eq!(fixture.asked_to_open(127, 2), NONE);
        let found = [false, true, true].map(|may_open| fixture.find(0, may_open, Instant::now()));
        assert!(matches!(found, [Found::Crowded, Found::Crowded, Found::Channel(_)]));
    });
}

#[test]
fn a_call_takes_an_idle_channel_or_else_that_of_its_processor() {
    Fixture::run(async |mut fixture| {
        let mut in_use = vec![fixture.add(false).await];
        // This one was opened for a large message, and must expire.
        fixture.add(false).await;
        for _ in 1..MAX_CHOICES {
            in_use.push(fixture.add(true).await);
        }
        assert_eq!([0, 1, 2, 3, 4].map(|processor| fixture.choice(processor)), [0, 2, 3, 4, 0].map(Some));
        assert_eq!(fixture.asked_to_open(2000, 2), NONE);
        in_use.pop();
        assert_eq!(fixture.choice(1), Some(4));
        in_use.clear();
        assert_eq!(fixture.choice(1), Some(0));
    });
}

#[test]
fn a_silent_channel_takes_the_unused_ones_with_it() {
    for is_retired in [false, true] {
        Fixture::run(async |mut fixture| {
            let silent = fixture.add(false).await;
            for _ in 1..MAX_CHOICES {
                fixture.add(true).await;
            }
            let _waiting = start(&silent);
            if is_retired {
                silent.retire();
            }
            let later = Instant::now() + Duration::from_secs(1);
            assert!(matches!(fixture.find(0, true, later), Found::Nothing));
            // The next attempt's channel stays, however long the silence lasts.
            while Instant::now() <= silent.suspect_since(later).expect("silence") {}
            fixture.add(false).await;
            assert!(matches!(fixture.find(0, true, later), Found::Channel(_)));
        });
    }
}
