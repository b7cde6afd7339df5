//! Waiting for the first of two things.

use std::pin::Pin;
use std::task::Poll;

#[derive(Debug, PartialEq, Eq)]
pub enum First<A, B> {
    Left(A),
    Right(B),
}

/// Whichever is there first; when both are, the left one. The other goes on where it was when it is polled again.
pub async fn first<A: Future, B: Future>(mut left: Pin<&mut A>, mut right: Pin<&mut B>) -> First<A::Output, B::Output> {
    std::future::poll_fn(|waker| {
        if let Poll::Ready(result) = left.as_mut().poll(waker) {
            return Poll::Ready(First::Left(result));
        }
        right.as_mut().poll(waker).map(First::Right)
    })
    .await
}

/// Makes a future in a box, and makes it apart. In its place the stack of every call would have room for all that it may become,
/// and a page of it that is touched costs as much as hundreds of instructions.
#[cold]
#[inline(never)]
pub fn boxed_cold<F: Future>(make: impl FnOnce() -> F) -> Pin<Box<F>> {
    Box::pin(make())
}

pub type BoxFuture<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// Adds what all of them bring to `brought`, in the order in which they end, or gives the first failure. At most `most` are on
/// their way together.
///
/// All are polled in each turn, as a lane demands it.
pub async fn join_bounded<T, E, F: Future<Output = Result<T, E>>>(
    mut futures: impl Iterator<Item = F>,
    most: usize,
    mut brought: Vec<T>,
) -> Result<Vec<T>, E> {
    let mut running: Vec<Pin<Box<F>>> = Vec::new();
    std::future::poll_fn(|context| {
        loop {
            running.extend(futures.by_ref().take(most.saturating_sub(running.len())).map(Box::pin));
            if running.is_empty() {
                return Poll::Ready(Ok(std::mem::take(&mut brought)));
            }
            let (count, mut failure) = (running.len(), None);
            running.retain_mut(|future| match future.as_mut().poll(context) {
                Poll::Pending => true,
                Poll::Ready(Ok(one)) => {
                    brought.push(one);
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

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    /// Ends after so many turns; counts how many are on their way.
    async fn question(turns: usize, running: &Cell<usize>, most: &Cell<usize>) -> Result<usize, &'static str> {
        running.set(running.get() + 1);
        most.set(most.get().max(running.get()));
        for _ in 0..turns {
            tokio::task::yield_now().await;
        }
        running.set(running.get() - 1);
        if turns == 7 { Err("seven") } else { Ok(turns) }
    }

    fn run<F: Future>(future: F) -> F::Output {
        tokio::runtime::Builder::new_current_thread().build().expect("a runtime").block_on(future)
    }

    #[test]
    fn all_are_asked_but_only_so_many_at_once() {
        let (running, most) = (Cell::new(0), Cell::new(0));
        let questions = |turns: std::ops::Range<usize>| turns.map(|turns| question(1 + turns % 5, &running, &most));
        let mut brought = run(join_bounded(questions(0..50), 16, vec![])).expect("no failure");
        brought.sort_unstable();
        assert_eq!((brought.len(), brought[0], brought[49], most.get()), (50, 1, 5, 16));
        assert_eq!(run(join_bounded(questions(0..0), 16, vec![])), Ok(vec![]));
    }

    #[test]
    fn the_first_failure_ends_it() {
        let (running, most) = (Cell::new(0), Cell::new(0));
        let questions = [1, 7, 1000].into_iter().map(|turns| question(turns, &running, &most));
        assert_eq!(run(join_bounded(questions, 2, vec![])), Err("seven"));
    }
}
