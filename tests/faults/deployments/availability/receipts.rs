//! Receipts in a full store, and in the queue of a lock.

use etcd_test_deployments::servers::etcd;
use etcd_test_support::Relay;
use etcd_test_support::relay::Fault;

use crate::python::Python;

/// How a transaction encodes the delete of a receipt below `r/`, whose key has 31 bytes.
const DELETE_OF_A_RECEIPT: &str = "\x1a\x21\x0a\x1fr/etcd-receipt/";

#[test]
fn a_put_into_a_full_store_learns_its_outcome_although_responses_are_lost() {
    // etcd may drop a request whose connection is cut, so one client is not sure to lose both responses.
    const CLIENTS: usize = 8;
    let server = etcd().extra_args(["--quota-backend-bytes=1000000"]).start();
    // Each relay breaks one request.
    let far = Relay::to(server.endpoint());
    let near = Relay::to(far.endpoint());
    let python = Python::with(&[near.endpoint()]);
    python.run(&format!("clients = [Client(endpoints, receipts='r/') for _ in range({CLIENTS})]"));
    python.run(
        "
        for client in clients:
            client.kv.put('key', 'fits')
        raises(ApiError, Client(endpoints).kv.put, 'filler', bytes(1_000_000))
        ",
    );
    for _ in 0..CLIENTS {
        near.break_next("too much", Fault::CutResponse(0));
        far.break_next(DELETE_OF_A_RECEIPT, Fault::CutResponse(0));
        python.run("
            client = clients.pop()
            with raises(Error) as caught:
                client.kv.put('key', 'too much', timeout=CEILING)
            equal((caught.exception.outcome, caught.exception.code), (Outcome.NOT_APPLIED, Code.NO_SPACE), caught.exception)
            equal(client.kv.get('key').value, b'fits')
            ");
    }
}

#[test]
fn a_lock_whose_queue_includes_the_receipts_warns_and_names_the_receipt() {
    let server = etcd().start();
    Python::with(&[server.endpoint()]).run(
        "
        import logging.handlers

        logger, log = logging.Logger('test', logging.WARNING), logging.handlers.BufferingHandler(1000)
        logger.addHandler(log)
        client = Client(endpoints, receipts='my-app/', logger=logger)
        client.kv.put('key', 'value')
        with raises(Locked) as caught:
            client.try_lock('my-app')
        assert 'receipt' in str(caught.exception), caught.exception
        wait_until(lambda: any('receipt' in record.getMessage() for record in log.buffer))
        ",
    );
}
