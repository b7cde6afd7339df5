//! The time, and waiting for one, on a lane and on a runtime. A deadline is a point in time, and passes whatever happens. The
//! patience with others is another thing: nobody is judged by a time in which this process was stopped, suspended or had no
//! processor. How such a standstill shows is known here alone.

use std::cell::Cell;
use std::pin::{Pin, pin};
use std::task::{Context, Poll, ready};
use std::time::{Duration, Instant};

use tokio::task::coop::has_budget_remaining;

use super::future::{First, first};
#[cfg(unix)]
use super::lane::poll_set;

/// The time was over.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Elapsed;

/// On a lane that of its present turn, in which nothing waits: to ask the system takes as long as a hundred instructions. Whoever
/// has had something large to do in it looks before.
pub fn now() -> Instant {
    #[cfg(unix)]
    if let Some(now) = poll_set::now() {
        return now;
    }
    Instant::now()
}

/// Asks the system.
pub fn look() -> Instant {
    let now = Instant::now();
    #[cfg(unix)]
    poll_set::with(|turn| turn.now = now);
    now
}

#[derive(Debug)]
pub struct Sleep {
    at: Instant,
    /// Only where a runtime is waited on.
    on_runtime: Option<Pin<Box<tokio::time::Sleep>>>,
}

pub fn sleep_until(at: Instant) -> Sleep {
    Sleep { at, on_runtime: None }
}

/// More than the clock can hold never ends.
pub async fn sleep(duration: Duration) {
    match Instant::now().checked_add(duration) {
        Some(at) => sleep_until(at).await,
        None => std::future::pending().await,
    }
}

impl Sleep {
    pub fn at(&self) -> Instant {
        self.at
    }

    /// The next time to wait for.
    fn set(&mut self, at: Instant) {
        self.at = at;
        if let Some(sleep) = &mut self.on_runtime {
            sleep.as_mut().reset(at.into());
        }
    }
}

impl Future for Sleep {
    type Output = ();

    #[expect(clippy::disallowed_methods, reason = "this is what the others use")]
    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        #[cfg(unix)]
        match poll_set::alarm(self.at) {
            Some(true) => return Poll::Ready(()),
            Some(false) => return Poll::Pending,
            None => {}
        }
        let (at, was_waiting) = (self.at, self.on_runtime.is_some());
        let sleep = self.on_runtime.get_or_insert_with(|| Box::pin(tokio::time::sleep_until(at.into())));
        let polled = sleep.as_mut().poll(context);
        // Whatever is polled before it can use up the turn each time, and tokio's timers never end in such a turn.
        if polled.is_pending() && (has_budget_remaining() || at > Instant::now()) {
            return Poll::Pending;
        }
        if was_waiting {
            has_stood_still(at);
        }
        Poll::Ready(())
    }
}

/// Whoever notices so late that a time has come has stood still before.
const STANDSTILL: Duration = Duration::from_millis(500);

thread_local! {
    /// When this thread last went on after it had stood still.
    static WENT_ON: Cell<Option<Instant>> = const { Cell::new(None) };
}

/// A time that was waited for has come, and is noticed now. Gives whether this thread has stood still until a moment ago.
pub fn has_stood_still(awaited: Instant) -> bool {
    let now = now();
    let stood_still = now.saturating_duration_since(awaited) >= STANDSTILL;
    if stood_still {
        WENT_ON.set(Some(now));
    }
    stood_still
}

/// Since when somebody has had the time to answer who was asked at `asked`: what was before a standstill does not count.
pub fn answerable_since(asked: Instant) -> Instant {
    WENT_ON.get().map_or(asked, |went_on| went_on.max(asked))
}

/// In so many parts patience is waited for: a standstill shows at the end of a part.
const PARTS: u32 = 4;

/// Shorter ones would be lost in what every timer is late.
const SHORTEST_PART: Duration = Duration::from_millis(50);

/// How long somebody else may take. It begins again after a standstill, but only once: what goes on beside the calls of a lane stands
/// still between any two of them, and has to end all the same. Otherwise no part counts more than its own length, however late its
/// end is noticed.
#[derive(Debug)]
pub struct Patience {
    /// None where it never ends.
    end_of_part: Option<Sleep>,
    part: Duration,
    /// After the present part.
    left: Duration,
    /// What is left after the first standstill.
    begins_again: Option<Duration>,
}

/// More than the clock can hold never ends.
pub fn patience(limit: Duration) -> Patience {
    let part = limit.min((limit / PARTS).max(SHORTEST_PART));
    let end_of_part = now().checked_add(part).map(sleep_until);
    Patience { end_of_part, part, left: limit.saturating_sub(part), begins_again: Some(limit) }
}

impl Future for Patience {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        let Patience { end_of_part, part, left, begins_again } = &mut *self;
        let Some(end_of_part) = end_of_part else { return Poll::Pending };
        loop {
            ready!(Pin::new(&mut *end_of_part).poll(context));
            if has_stood_still(end_of_part.at())
                && let Some(limit) = begins_again.take()
            {
                *left = limit;
            }
            let next = (*left).min(*part);
            if next.is_zero() {
                return Poll::Ready(());
            }
            *left = left.saturating_sub(next);
            let now = now();
            end_of_part.set(now.checked_add(next).unwrap_or(now));
        }
    }
}

/// Runs `future` for as long as patience lasts. A result that is there counts.
pub async fn timeout<F: Future>(limit: Duration, future: F) -> Result<F::Output, Elapsed> {
    // What came before may have taken its time.
    look();
    let mut patience = pin!(patience(limit));
    match first(pin!(future), patience.as_mut()).await {
        First::Left(output) => {
            // Whoever is waited for next is not to blame for a standstill that nobody has noticed yet.
            if let Some(end_of_part) = &patience.end_of_part {
                has_stood_still(end_of_part.at());
            }
            Ok(output)
        }
        First::Right(()) => Err(Elapsed),
    }
}

#[cfg(test)]
mod tests {
    use std::thread;

    use super::*;

    const LIMIT: Duration = Duration::from_millis(200);

    /// Runs `call` on the runtime of the internal thread, and on a lane.
    fn on_each<F: Future<Output = ()>>(call: impl Fn() -> F) {
        tokio::runtime::Builder::new_current_thread().enable_time().build().expect("a runtime").block_on(call());
        #[cfg(unix)]
        crate::rt::lane::driver::Driver::new().expect("a driver").block_on(&call, &mut |_| {});
    }

    #[test]
    fn patience_begins_again_after_a_standstill() {
        on_each(|| async {
            let began = Instant::now();
            let mut patience = pin!(patience(LIMIT));
            let mut polls = 0;
            std::future::poll_fn(|context| {
                polls += 1;
                if polls == 2 {
                    thread::sleep(STANDSTILL + LIMIT);
                }
                patience.as_mut().poll(context)
            })
            .await;
            assert!(began.elapsed() >= STANDSTILL + 2 * LIMIT, "{:?}", began.elapsed());
            assert!(answerable_since(began) > began + STANDSTILL);
        });
    }

    #[test]
    fn patience_ends_though_every_part_of_it_is_a_standstill() {
        on_each(|| async {
            let mut patience = pin!(patience(SHORTEST_PART));
            std::future::poll_fn(|context| {
                thread::sleep(STANDSTILL + SHORTEST_PART);
                patience.as_mut().poll(context)
            })
            .await;
        });
    }

    #[test]
    fn patience_ends_and_that_without_end_does_not() {
        on_each(|| async {
            for limit in [Duration::ZERO, LIMIT / 100, LIMIT / 5, LIMIT] {
                let began = Instant::now();
                assert_eq!(timeout(limit, std::future::pending::<()>()).await, Err(Elapsed));
                assert!(began.elapsed() >= limit, "{limit:?}: {:?}", began.elapsed());
            }
            assert_eq!(timeout(Duration::MAX, async { 7 }).await, Ok(7));
            assert_eq!(timeout(LIMIT, timeout(Duration::MAX, std::future::pending::<()>())).await, Err(Elapsed));
        });
    }

    #[test]
    fn a_time_comes_though_what_is_polled_before_it_uses_up_every_turn() {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().expect("a runtime");
        runtime.block_on(async {
            let greedy = std::future::poll_fn::<(), _>(|context| {
                while has_budget_remaining() {
                    let _ = pin!(tokio::task::coop::consume_budget()).poll(context);
                }
                context.waker().wake_by_ref();
                Poll::Pending
            });
            assert_eq!(timeout(LIMIT, greedy).await, Err(Elapsed));
        });
    }
}
