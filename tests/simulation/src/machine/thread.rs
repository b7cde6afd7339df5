//! A simulated thread: a task with a stack of its own, so that it can make the blocking calls of the library.

use std::cell::{Cell, RefCell};
use std::future::poll_fn;
use std::pin::{Pin, pin};
use std::ptr;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use corosensei::stack::DefaultStack;
use corosensei::{Coroutine, CoroutineResult, Yielder};
use etcd_client::testing::simulation::as_the_host;

use super::{Process, Signal, process};

/// Only the pages that a thread touches take memory.
const STACK_SIZE: usize = 4 << 20;

thread_local! {
    /// Of the simulated thread that is running, or null.
    static YIELDER: Cell<*const Yielder<Waker, ()>> = const { Cell::new(ptr::null()) };
    static WAKER: RefCell<Waker> = RefCell::new(Waker::noop().clone());
    /// A new stack costs system calls and page faults.
    static SPARE_STACKS: RefCell<Vec<DefaultStack>> = const { RefCell::new(Vec::new()) };
}

/// Dropping it detaches the thread. A panic on the thread ends the whole run.
pub struct Thread<T>(Rc<(RefCell<Option<T>>, Signal)>);

impl<T: 'static> Thread<T> {
    pub(super) fn start(process: Process, body: impl FnOnce() -> T + 'static) -> Thread<T> {
        let thread = Thread(Rc::default());
        let (end, stack) = (thread.0.clone(), SPARE_STACKS.with_borrow_mut(Vec::pop));
        let stack = stack.unwrap_or_else(|| DefaultStack::new(STACK_SIZE).expect("memory for a stack"));
        let mut running = Running(Some(Coroutine::with_stack(stack, move |yielder, waker| {
            enter(yielder, waker);
            end.0.replace(Some(body()));
            end.1.notify();
        })));
        process.spawn(poll_fn(move |context| running.resume(context)));
        thread
    }

    pub fn has_ended(&self) -> bool {
        self.0.0.borrow().is_some()
    }

    pub fn join(self) -> T {
        self.0.0.take().unwrap_or_else(|| block_on(self.0.1.wait_for(|| self.0.0.take())))
    }
}

struct Running(Option<Coroutine<Waker, (), ()>>);

impl Running {
    fn resume(&mut self, context: &mut Context<'_>) -> Poll<()> {
        let result = self.0.as_mut().expect("a coroutine").resume(context.waker().clone());
        YIELDER.set(ptr::null());
        if result == CoroutineResult::Yield(()) { Poll::Pending } else { Poll::Ready(()) }
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        // After a panic on the thread, `resume` has not done this.
        if std::thread::panicking() {
            YIELDER.set(ptr::null());
        }
        let Some(coroutine) = self.0.take() else { return };
        if coroutine.done() {
            SPARE_STACKS.with_borrow_mut(|stacks| stacks.push(coroutine.into_stack()));
        } else {
            // Dropping it would unwind through the library, which would catch that as a panic.
            std::mem::forget(coroutine);
        }
    }
}

fn enter(yielder: &Yielder<Waker, ()>, waker: Waker) {
    YIELDER.set(yielder);
    WAKER.set(waker);
}

/// Blocks the current simulated thread, and lets all others run meanwhile.
pub fn block_on<T>(future: impl Future<Output = T>) -> T {
    let mut future = pin!(future);
    loop {
        let waker = WAKER.with_borrow(Waker::clone);
        if let Poll::Ready(output) = future.as_mut().poll(&mut Context::from_waker(&waker)) {
            return output;
        }
        // SAFETY: the pointer is null, or was set by the running coroutine, which owns the yielder.
        let yielder = unsafe { YIELDER.get().as_ref() }.expect("only a simulated thread can block");
        enter(yielder, as_the_host(|| yielder.suspend(())));
    }
}

/// Blocks while `condition` holds, or until `timer` completes. It looks again whenever its process has done anything.
pub fn wait_while(mut condition: impl FnMut() -> bool, mut timer: Pin<&mut impl Future<Output = ()>>) {
    let mut has_waited = false;
    block_on(poll_fn(|context| {
        if !condition() || timer.as_mut().poll(context).is_ready() {
            return Poll::Ready(());
        }
        if std::mem::replace(&mut has_waited, true) {
            process::mark_idle();
        }
        Process::current().wake_after_activity(context.waker());
        Poll::Pending
    }));
}
