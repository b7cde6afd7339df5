//! A call that gives up returns without the server's help, and the other calls get their answers.
//!
//! The first call begins on its own thread, and the others on that of the client. Each test ends one of either kind.

use etcd_client::{Context, ErrorKind, Outcome};
use etcd_test_clients::ms;
use etcd_test_support::{Gate, wait_until};

use super::{calls_with, connected, holding, on_threads, promptly, status_and_outcome};

const CALLS: usize = 6;

/// Starts writes in order. The one at `position` has the context, and `end` runs when all have arrived.
fn assert_leaves_alone(position: usize, make_context: fn() -> Context, end: fn(&Context), status: ErrorKind) {
    let (gate, has_left) = (Gate::new(), Gate::new());
    let server = holding(&gate);
    let (client, context) = (connected(&server), make_context());
    let write = |number| {
        server.wait_for_calls(1 + number);
        let put = client.kv().put("held", "v");
        if number == position {
            let result = put.context(&context).wait();
            has_left.open();
            assert_eq!(status_and_outcome(result), (status, Outcome::MaybeApplied));
        } else {
            put.wait().expect("an answer");
        }
    };
    on_threads(CALLS, write, || {
        server.wait_for_calls(1 + CALLS);
        end(&context);
        has_left.wait();
        server.wait_for_abandoned(1);
        gate.open();
    });
    assert_eq!(calls_with(&server, "held").len(), CALLS, "nothing is sent twice");
}

#[test]
fn a_cancelled_call_harms_no_other() {
    for position in [0, 3] {
        assert_leaves_alone(position, Context::new, Context::cancel, ErrorKind::Canceled);
    }
}

#[test]
fn a_call_that_times_out_harms_no_other() {
    let context = || Context::with_timeout(ms(4000));
    on_threads(2, |number| assert_leaves_alone([0, 3][number], context, |_| {}, ErrorKind::DeadlineExceeded), || {});
}

#[test]
fn a_cancelled_future_harms_no_other() {
    for position in 0..CALLS {
        let gate = Gate::new();
        let server = holding(&gate);
        let client = connected(&server);
        let contexts = [(); CALLS].map(|()| Context::new());
        let mut futures: Vec<_> =
            contexts.iter().map(|context| client.kv().put("held", "v").context(context).start()).collect();
        server.wait_for_calls(1 + CALLS);
        let cancelled = futures.remove(position);
        promptly(|| {
            contexts[position].cancel();
            assert_eq!(status_and_outcome(cancelled.wait()), (ErrorKind::Canceled, Outcome::MaybeApplied));
            wait_until("the reset of its stream", || server.resets() == 1);
            gate.open();
            for future in futures {
                future.wait().expect("an answer");
            }
        });
    }
}
