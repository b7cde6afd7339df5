//! Future combinators: race, bounded join and boxing.

use super::clock;

use std::pin::{Pin, pin};
use std::task::Poll;
use std::time::Duration;

#[derive(Debug, PartialEq, Eq)]
pub enum First<A, B> {
    Left(A),
    Right(B),
}

/// Returns the output of the future that completes first, preferring `left`. The other one can still be polled later.
pub async fn first<A: Future, B: Future>(mut left: Pin<&mut A>, mut right: Pin<&mut B>) -> First<A::Output, B::Output> {
    std::future::poll_fn(|context| {
        if let Poll::Ready(result) = left.as_mut().poll(context) {
            return Poll::Ready(First::Left(result));
        }
        right.as_mut().poll(context).map(First::Right)
    })
    .await
}

/// Runs `second` beside `main` if that takes longer than `patience`. A late result of `main` still counts, and a failure
/// of `second` does not.
pub async fn hedge<T, E>(
    main: impl Future<Output = Result<T, E>>,
    patience: Duration,
    second: impl Future<Output = Result<T, E>>,
) -> Result<T, E> {
    let later = async {
        clock::sleep(patience).await;
        if let Ok(value) = second.await {
            return Ok(value);
        }
        std::future::pending().await
    };
    let (First::Left(result) | First::Right(result)) = first(pin!(main), pin!(later)).await;
    result
}

/// Boxes the future of a rare path, out of line. Inline, it would enlarge the stack frame of every call, and touching
/// another stack page costs as much as hundreds of instructions.
#[cold]
#[inline(never)]
pub fn boxed_cold<F: Future>(make: impl FnOnce() -> F) -> Pin<Box<F>> {
    Box::pin(make())
}

pub type BoxFuture<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// Runs `futures`, at most `max_running` at a time, and appends their outputs to `results` in order of completion.
/// Stops at the first failure.
pub async fn join_bounded<T, E, F: Future<Output = Result<T, E>>>(
    mut futures: impl Iterator<Item = F>,
    max_running: usize,
    mut results: Vec<T>,
) -> Result<Vec<T>, E> {
    let mut running: Vec<Pin<Box<F>>> = Vec::new();
    std::future::poll_fn(|context| {
        loop {
            running.extend(futures.by_ref().take(max_running.saturating_sub(running.len())).map(Box::pin));
            if running.is_empty() {
                return Poll::Ready(Ok(std::mem::take(&mut results)));
            }
            let (count, mut failure) = (running.len(), None);
            running.retain_mut(|future| match future.as_mut().poll(context) {
                Poll::Pending => true,
                Poll::Ready(Ok(output)) => {
                    results.push(output);
                    false
                }
                Poll::Ready(Err(error)) => {
                    failure = Some(error);
                    false
                }
            });
            match failure {
                Some(error) => return Poll::Ready(Err(error)),
                None if running.len() == count => return Poll::Pending,
                None => {}
            }
        }
    })
    .await
}

/// More than the members of any sensible cluster.
const MAX_RACING: usize = 16;

/// Returns the first success, or else all errors.
pub async fn first_success<T, E>(futures: Vec<impl Future<Output = Result<T, E>>>) -> Result<T, Vec<E>> {
    let swapped: Vec<_> = futures.into_iter().map(swap).collect();
    swap(join_bounded(swapped.into_iter(), MAX_RACING, Vec::new())).await
}

async fn swap<T, E>(future: impl Future<Output = Result<T, E>>) -> Result<E, T> {
    future.await.map_or_else(Ok, Err)
}

/// Runs all futures at once, until each has completed.
pub async fn join_all(futures: Vec<impl Future<Output = ()>>) {
    let futures: Vec<_> = futures.into_iter().map(infallible).collect();
    let Ok(_) = join_bounded(futures.into_iter(), usize::MAX, Vec::new()).await;
}

async fn infallible(future: impl Future<Output = ()>) -> Result<(), std::convert::Infallible> {
    future.await;
    Ok(())
}

/// Runs both futures to their end.
pub async fn join<A: Future, B: Future>(left: A, right: B) -> (A::Output, B::Output) {
    let (mut left, mut right) = (pin!(left), pin!(right));
    match first(left.as_mut(), right.as_mut()).await {
        First::Left(output) => (output, right.await),
        First::Right(output) => (left.await, output),
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    /// Completes after yielding `yields` times, and records the peak concurrency.
    async fn request(yields: usize, running: &Cell<usize>, max_running: &Cell<usize>) -> Result<usize, &'static str> {
        running.set(running.get() + 1);
        max_running.set(max_running.get().max(running.get()));
        for _ in 0..yields {
            tokio::task::yield_now().await;
        }
        running.set(running.get() - 1);
        if yields == 7 { Err("seven") } else { Ok(yields) }
    }

    fn run<F: Future>(future: F) -> F::Output {
        tokio::runtime::Builder::new_current_thread().build().expect("a runtime").block_on(future)
    }

    #[test]
    fn all_are_asked_but_only_so_many_at_once() {
        let (running, max_running) = (Cell::new(0), Cell::new(0));
        let requests =
            |yields: std::ops::Range<usize>| yields.map(|yields| request(1 + yields % 5, &running, &max_running));
        let mut results = run(join_bounded(requests(0..50), 16, vec![])).expect("no failure");
        results.sort_unstable();
        assert_eq!((results.len(), results[0], results[49], max_running.get()), (50, 1, 5, 16));
        assert_eq!(run(join_bounded(requests(0..0), 16, vec![])), Ok(vec![]));
    }

    #[test]
    fn the_first_failure_ends_it() {
        let (running, max_running) = (Cell::new(0), Cell::new(0));
        let requests = [1, 7, 1000].into_iter().map(|yields| request(yields, &running, &max_running));
        assert_eq!(run(join_bounded(requests, 2, vec![])), Err("seven"));
    }
}
