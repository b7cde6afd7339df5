//! The functions that the manual's page for Rust shows.

use std::time::Duration;

use etcd_client::coordination::LockOptions;
use etcd_client::kv::{Compare, Event, GetOptions, PutOptions, Relation, Txn, WatchOptions};
use etcd_client::{Client, ErrorKind, Result};
use etcd_test_support::EtcdServer;

use crate::{PATIENCE, block_on, client_of};

async fn greet(client: &Client) -> Result<()> {
    let kv = client.kv();
    kv.put("greeting/en", "hello").timeout(Duration::from_secs(2)).await?;
    let swap = Txn::new().when(Compare::value("greeting/en", Relation::Equal, "hello")).put("greeting/en", "hi");
    let swapped = kv.commit(&swap).await?.succeeded;
    for item in kv.get_with("greeting/", &GetOptions::new().prefix(true)).await?.kvs {
        println!("{} = {}, swapped: {swapped}", item.key().escape_ascii(), item.value().escape_ascii());
    }
    Ok(())
}

fn follow_jobs(client: &Client, mut handle: impl FnMut(&Event)) -> Result<()> {
    for batch in client.kv().watch_with("jobs/", &WatchOptions::new().prefix(true).state(true))? {
        match batch {
            Ok(batch) => batch.events.iter().for_each(&mut handle),
            Err(error) if error.is_transient() => eprintln!("waiting for etcd: {error}"),
            Err(error) => return Err(error),
        }
    }
    Ok(())
}

async fn lead(client: &Client) -> Result<()> {
    let candidate = LockOptions::new().value("10.0.0.7:80").ttl(Duration::from_secs(10));
    let lock = client.lock_with("elections/scheduler", &candidate).await?;
    client.kv().put_with("schedule", "nightly", &PutOptions::new().lock(&lock)).await?;
    lock.release().await
}

#[test]
fn the_functions_of_the_manual_work() {
    let server = EtcdServer::start();
    let client = client_of(&server);
    let value_of = |key| client.kv().get(key).wait().unwrap().kvs[0].value().to_vec();
    block_on(greet(&client)).unwrap();
    assert_eq!(value_of("greeting/en"), b"hi");
    block_on(lead(&client)).unwrap();
    assert_eq!(value_of("schedule"), b"nightly");

    client.kv().put("jobs/1", "new").wait().unwrap();
    let ended = follow_jobs(&client, |event| {
        assert_eq!(event.kv.key(), b"jobs/1");
        client.close(PATIENCE).unwrap();
    });
    assert_eq!(ended.unwrap_err().kind(), ErrorKind::Closed);
}
