//! The library under test: the one in the tree `ETCD_TEST_STAGE`, or else the one that `cargo test --workspace` has built.

use std::path::PathBuf;

use etcd_test_support::stage::{self, Program, Stage};

pub fn library() -> PathBuf {
    in_tree("lib/libetcd_client.so").unwrap_or_else(stage::library_path)
}

/// Compiles a source of the repository against that library and its header.
pub fn compile_c(source: &str) -> Program {
    Stage::of(in_tree("include").unwrap_or_else(stage::include_dir), library()).compile_c(source, &[])
}

fn in_tree(name: &str) -> Option<PathBuf> {
    let path = PathBuf::from(std::env::var_os("ETCD_TEST_STAGE")?).join(name);
    Some(path.canonicalize().unwrap_or_else(|error| panic!("ETCD_TEST_STAGE: {}: {error}", path.display())))
}
