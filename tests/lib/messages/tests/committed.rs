//! The messages of etcd's v3 API as Rust types: made here, committed, and compared, so that a build of the library needs neither
//! the compiler of .proto files nor this package.

use std::error::Error;
use std::fs;
use std::path::{Path, PathBuf};

const OPENING: &str = "// Made by `make generate` of etcd.proto. Change that file, and not this one.\n\n";

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../src/v3/wire")
}

/// What `messages.rs` has to be.
fn generated() -> Result<String, Box<dyn Error>> {
    let descriptors = protox::compile(["etcd.proto"], [folder()])?;
    let module = prost_build::Module::from_protobuf_package_name("etcdserverpb");
    let files = descriptors.file.into_iter().map(|file| (module.clone(), file)).collect();
    let mut config = prost_build::Config::new();
    // Keys and values stay where the answer was read to.
    config.bytes(["."]);
    // A password or a token cannot be printed by mistake.
    config.skip_debug(["AuthenticateRequest", "AuthenticateResponse", "AuthUserPasswordRequest"]);
    let made = config.generate(files)?;
    Ok(format!("{OPENING}{}", made.get(&module).ok_or("no messages")?))
}

#[test]
fn the_messages_are_made_of_the_proto_file() {
    let path = folder().join("messages.rs");
    let generated = generated().expect("etcd.proto compiles");
    if std::env::var_os("ETCD_CLIENT_WRITE_MESSAGES").is_some() {
        fs::write(&path, &generated).expect("written");
    }
    let committed = fs::read_to_string(&path).expect("messages.rs");
    assert!(
        committed == generated,
        "src/v3/wire/messages.rs is not that of etcd.proto; `make generate` writes it anew"
    );
}
