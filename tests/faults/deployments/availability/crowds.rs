//! Many calls of one client at once.

use std::time::Duration;

use etcd_test_deployments::servers::{add_narrow_user, etcd, etcd_with_login};
use etcd_test_support::relay::Mode;
use etcd_test_support::{EtcdServer, Relay};

use crate::python::Python;

#[test]
fn a_thousand_updates_of_one_key_all_commit() {
    let server = etcd().start();
    // Requests must queue up, however fast this machine's etcd is.
    let link = Relay::to(server.endpoint());
    link.set_mode(Mode::Slow { delay: Duration::ZERO, bytes_per_second: 100_000 });
    Python::with(&[link.endpoint()]).run(
        "
        client, start = Client(endpoints), threading.Barrier(1000)

        def increment():
            start.wait()
            client.kv.update('counter', lambda value: str(int(value or 0) + 1), timeout=90)

        updates = [background(increment) for _ in range(1000)]
        errors = [update.exception() for update in updates if update.exception()]
        assert not errors, f'{len(errors)} have failed, the first with: {errors[0]}'
        equal(client.kv.get('counter').value, b'1000')
        ",
    );
}

/// For a put that names a lease, etcd checks the user's right to every key on it. The cost is printed, and not judged.
#[test]
fn a_narrow_user_keeps_220_puts_with_receipts_in_flight() {
    let server = etcd_with_login().start();
    add_narrow_user(&server, "app");
    let python = Python::with(&[server.endpoint()]);
    python.run(
        "
        import asyncio

        async def write(client, key):
            for _ in range(30):
                await client.kv.put(key, 'value')
            equal((await client.kv.get(key)).kv.version, 30)

        async def load(user):
            login = {'username': user, 'password': password}
            async with AsyncClient(endpoints, receipts='app/', request_timeout=CEILING, **login) as client:
                await asyncio.gather(*(write(client, f'app/{user}/{number}') for number in range(220)))
        ",
    );
    let [root, narrow] = ["root", "app"].map(|user| {
        let before = processor_ticks(&server);
        python.run(&format!("asyncio.run(load('{user}'))"));
        processor_ticks(&server) - before
    });
    println!("With receipts, a narrow user costs etcd {:.1} times the processor time that root does.", narrow / root);
}

/// The sum of `utime` and `stime` in proc(5).
fn processor_ticks(server: &EtcdServer) -> f64 {
    let stat = std::fs::read_to_string(format!("/proc/{}/stat", server.pid().unwrap())).unwrap();
    let (_, after_the_name) = stat.rsplit_once(')').unwrap();
    after_the_name.split_whitespace().skip(11).take(2).map(|ticks| ticks.parse::<f64>().unwrap()).sum()
}
