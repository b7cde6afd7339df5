//! Long polls. Those of one caller and key are a `topic.rs`, and share its watchers. Each watcher is a `feed.rs`, which keeps
//! its latest events in a `history.rs`. `timeline.rs` notices that the cluster has been restored.
//!
//! Two rules shape the answers. Go's client crashes on an error that follows the head, so from then on a failure cuts the
//! connection. And a client goes on after the index of its event, so it would lose the other events of that revision. It gets
//! the error 401 in their place, and reads its keys again.

mod feed;
mod history;
mod timeline;
mod topic;

use std::io;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::{FutureExt, StreamExt, stream};
use hyper::body::Frame;
use serde_json::Value;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

use self::history::Event;
use self::timeline::Timeline;
pub use self::topic::Topics;
use self::topic::{Cursor, Topic};
use super::Gateway;
use super::answer::{self, Answer, Refusal};
use super::logins::Caller;

/// How far beyond the store's index a poll may begin. A higher one is from the old store, and would wait in vain.
const MAX_LEAD: u64 = 1000;

pub struct Poll {
    /// The first index that is wanted. 0 means from now on.
    pub wait_index: u64,
    pub recursive: bool,
    /// Whether the answer goes on after its first event.
    pub stream: bool,
}

pub async fn answer(gateway: &Gateway, caller: &Arc<Caller>, key: &str, poll: Poll) -> Result<Answer, Refusal> {
    let topic = caller.topics.of(key, poll.recursive);
    let timeline = &caller.topics.timeline;
    // Polls of one topic take turns at its reads, each of which may time out.
    let limit = caller.client.request_timeout().unwrap_or(Duration::MAX);
    let is_late = |_| Refusal::unavailable("the cluster has not accepted the watch in time");
    let (mut cursor, index) =
        timeout(limit, fix_position(topic, timeline, poll.wait_index)).await.map_err(is_late)??;
    let first = cursor.next().now_or_never().transpose()?;
    let index = index.max(first.as_ref().map_or(0, Event::index));
    if let Some(event) = first.as_ref().filter(|event| event.more_follow && !poll.stream) {
        let cause = format!("index {} has several events; read the keys again", event.index());
        return Err(Refusal::history_is_gone(cause, index));
    }
    let body = Body {
        _caller: caller.clone(),
        cursor,
        first,
        is_stream: poll.stream,
        stopping: gateway.stopping.clone(),
        era: timeline.era(),
    };
    let frames = stream::try_unfold(Some(body), Body::next_frame);
    Ok(answer::with_index(answer::stream(frames.boxed()), index))
}

/// Also returns the store's index.
async fn fix_position(topic: Arc<Topic>, timeline: &Timeline, wait_index: u64) -> Result<(Cursor, u64), Refusal> {
    if wait_index == 0 {
        let index = topic.read_index().await?;
        return Ok((Cursor::from_now(topic, index)?, index));
    }
    let is_too_far =
        |index: u64| wait_index > index.saturating_add(MAX_LEAD) || timeline.is_undone(wait_index - 1, index);
    let mut index = topic.recent_index().await?;
    if is_too_far(index) {
        index = topic.read_index().await?;
    }
    if is_too_far(index) {
        let cause = format!("the requested index is ahead of the store [{index}/{wait_index}]");
        return Err(Refusal::history_is_gone(cause, index));
    }
    // The first revision is the empty store, and for the library an index of 0 means now.
    Ok((Cursor::after(topic, (wait_index - 1).max(1)).await?, index))
}

struct Body {
    /// Keeps its client from being closed.
    _caller: Arc<Caller>,
    cursor: Cursor,
    first: Option<Event>,
    is_stream: bool,
    stopping: CancellationToken,
    era: CancellationToken,
}

impl Body {
    /// Takes None after the last frame.
    async fn next_frame(body: Option<Body>) -> io::Result<Option<(Frame<Bytes>, Option<Body>)>> {
        let Some(mut body) = body else { return Ok(None) };
        let event = match body.first.take() {
            Some(event) => event,
            None => body.next_event().await?,
        };
        if body.is_stream {
            return Ok(Some((Frame::data(event.line), Some(body))));
        }
        let line = if event.more_follow { with_lower_index(&event)? } else { event.line };
        Ok(Some((Frame::data(line), None)))
    }

    /// Waits through an outage, as the watcher does.
    async fn next_event(&mut self) -> io::Result<Event> {
        loop {
            let next = self.era.run_until_cancelled(self.cursor.next());
            match self.stopping.run_until_cancelled(next).await.flatten() {
                Some(Ok(event)) => return Ok(event),
                Some(Err(error)) if feed::is_passing(&error) => {}
                Some(Err(_)) | None => return Err(io::ErrorKind::ConnectionAborted.into()),
            }
        }
    }
}

/// For the first of several events, when it is too late for the error. The client's next poll then asks for that revision.
fn with_lower_index(event: &Event) -> io::Result<Bytes> {
    let mut json: Value = serde_json::from_slice(&event.line)?;
    let index = json.pointer_mut("/node/modifiedIndex").ok_or(io::ErrorKind::InvalidData)?;
    *index = event.before.after_index.into();
    Ok(format!("{json}\n").into())
}
