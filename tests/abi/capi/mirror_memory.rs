//! The memory of a mirror follows its live keys.

use etcd_test_support::{EtcdServer, wait_until};

use crate::alone::{allocated, in_a_process_of_its_own};
use crate::harness::{Config, Context, KvDelete, KvGet, Txn};
use crate::little_memory::MIB;

#[test]
fn surviving_keys_keep_neither_their_pages_nor_their_batches() {
    in_a_process_of_its_own("mirror_memory::surviving_keys_keep_neither_their_pages_nor_their_batches", || {
        let server = EtcdServer::builder().start();
        let (client, context) =
            (Config::new(&[server.endpoint()]).patient().build(), Context::with_timeout_ms(120_000));
        let put_half_a_mib = |group: u8| {
            let survivor = Txn::new().put([group], [0; 4096]);
            let txn = (1..128).fold(survivor, |txn, number| txn.put([group, 0, number], [0; 4096]));
            client.kv().commit(&txn).expect("a commit");
        };
        (0..12).for_each(put_half_a_mib);
        let before = allocated();
        let mirror = client.kv().mirror("").expect("a mirror");
        mirror.wait(Some(&context), 0).expect("a state");
        (12..24).for_each(put_half_a_mib);
        mirror.wait(Some(&context), -1).expect("the puts");
        assert_eq!(mirror.get([0]).expect("a get").count, 1);
        wait_until("the mirror has one copy", || (before + 10 * MIB..before + 16 * MIB).contains(&allocated()));

        for group in 0..24 {
            client.kv().delete_with([group, 0], &KvDelete::prefix()).expect("a delete");
        }
        wait_until("the deleted keys are freed", || allocated() < before + 3 * MIB);
        mirror.wait(Some(&context), -1).expect("the deletes");
        assert_eq!(mirror.get_with("", &KvGet::prefix()).expect("a get").count, 24);
    });
}
