//! A slow link that all of the client's connections share.

use super::network::DEVICE;
use super::{Fault, Laboratory, Skipped};

impl Laboratory {
    /// Lets the kernel limit the rate at which the client's machine sends. What exceeds the queue is dropped.
    pub fn slow_uplink(&self, bits_per_second: u32, queue_bytes: u32) -> Result<Fault<'_>, Skipped> {
        let what = format!("the client sends {bits_per_second} bits a second");
        let client = self.network(&what)?.client();
        let tc = |line: String| client.run("tc", &["-batch", "-"], &line);
        tc(format!("qdisc add dev {DEVICE} root tbf rate {bits_per_second}bit burst 16k limit {queue_bytes}\n"))
            .map_err(|why| Skipped::because(&what, &why))?;
        Ok(Fault::new(what, move || tc(format!("qdisc del dev {DEVICE} root\n")).expect("lift the limit")))
    }
}
