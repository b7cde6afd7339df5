//! etcd-bench-rust ours|peer get|put TASKS URLS ca=FILE cert=FILE key=FILE: tasks on tokio share one client, of this
//! library or of the crate etcd-client. It is measured in turns, as benches/programs/c/turns.h describes them.

use std::collections::HashMap;
use std::error::Error;
use std::time::{Duration, Instant};
use std::{env, fs, io};

use etcd_client::{Certificate, ConnectOptions, Identity, TlsOptions};
use tokio::task::JoinSet;

type Result<T> = std::result::Result<T, Box<dyn Error + Send + Sync>>;

const VALUE: [u8; 100] = [b'v'; 100];

#[derive(Clone)]
enum Client {
    Ours(ours::Client),
    Peer(Box<etcd_client::KvClient>),
}

impl Client {
    async fn connect(name: &str, urls: &str, files: &HashMap<&str, &str>) -> Result<Client> {
        let urls: Vec<&str> = urls.split(',').collect();
        if name == "ours" {
            let config = ours::Config::new().endpoints(urls).ca_file(files["ca"]);
            return Ok(Client::Ours(ours::Client::new(config.client_cert_files(files["cert"], files["key"]))?));
        }
        let identity = Identity::from_pem(fs::read(files["cert"])?, fs::read(files["key"])?);
        let tls = TlsOptions::new().ca_certificate(Certificate::from_pem(fs::read(files["ca"])?)).identity(identity);
        let client = etcd_client::Client::connect(urls, Some(ConnectOptions::new().with_tls(tls))).await?;
        Ok(Client::Peer(Box::new(client.kv_client())))
    }

    async fn put(&mut self, key: &str) -> Result<()> {
        match self {
            Client::Ours(client) => _ = client.kv().put(key, VALUE).await?,
            Client::Peer(client) => _ = client.put(key, VALUE, None).await?,
        }
        Ok(())
    }

    async fn get(&mut self, key: &str) -> Result<()> {
        let is_right = match self {
            Client::Ours(client) => client.kv().get(key).await?.kvs.iter().any(|kv| kv.value() == VALUE),
            Client::Peer(client) => client.get(key, None).await?.kvs().iter().any(|kv| kv.value() == VALUE),
        };
        if is_right { Ok(()) } else { Err(format!("{key} has a wrong value").into()) }
    }
}

/// Calls until `end`, and counts the calls that have ended between `start` and then.
async fn work(mut client: Client, key: String, is_get: bool, start: Instant, end: Instant) -> Result<u64> {
    let mut calls = 0;
    loop {
        if is_get {
            client.get(&key).await?;
        } else {
            client.put(&key).await?;
        }
        let now = Instant::now();
        if now >= end {
            return Ok(calls);
        }
        calls += u64::from(now >= start);
    }
}

#[tokio::main]
async fn main() -> Result<()> {
    let words: Vec<String> = env::args().skip(1).collect();
    let [name, workload, tasks, urls, named @ ..] = &words[..] else {
        return Err("usage: etcd-bench-rust ours|peer get|put TASKS URLS ca=FILE cert=FILE key=FILE".into());
    };
    let files: HashMap<&str, &str> = named.iter().filter_map(|word| word.split_once('=')).collect();
    let mut client = Client::connect(name, urls, &files).await?;
    let keys: Vec<String> = (0..tasks.parse::<u32>()?).map(|task| format!("/rust/{task}")).collect();
    for key in &keys {
        client.put(key).await?;
    }
    let mut calls = 0;
    let mut elapsed = 0.0;
    for line in io::stdin().lines() {
        let line = line?;
        let (warm, seconds) = line.split_once(' ').ok_or("a turn is two numbers")?;
        let seconds: f64 = seconds.parse()?;
        let start = Instant::now() + Duration::from_secs_f64(warm.parse()?);
        let end = start + Duration::from_secs_f64(seconds);
        let mut workers = JoinSet::new();
        for key in &keys {
            workers.spawn(work(client.clone(), key.clone(), workload == "get", start, end));
        }
        calls += workers.join_all().await.into_iter().sum::<Result<u64>>()?;
        elapsed += seconds;
        println!("{{\"calls_per_second\": {:.0}}}", calls as f64 / f64::max(elapsed, f64::EPSILON));
    }
    Ok(())
}
