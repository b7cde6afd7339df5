//! The first program of the manual's page for Rust. `make test-rust-api` runs it on a private etcd.

use etcd_client::{Client, Config, Error, ErrorKind};

fn main() -> Result<(), Error> {
    let client = Client::new(Config::from_env().set("header_timeout", "1s"))?;
    let keys = client.keys();
    let got = keys.set("/foo", "bar").wait().and_then(|_| keys.get("/foo").wait()).inspect_err(explain)?;
    if let Some(node) = got.node() {
        println!("The key {} has the value {}", node.key().escape_ascii(), node.value().escape_ascii());
    }
    Ok(())
}

fn explain(error: &Error) {
    if error.kind() == ErrorKind::Cluster {
        eprintln!("Cluster error: every endpoint failed");
        for cause in error.list() {
            eprintln!("  {cause}");
        }
    }
}
