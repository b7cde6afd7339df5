//! The numbers in the header are those of the library and of Cargo.toml. `scripts/check-abi` keeps them from changing.

use std::collections::BTreeMap;
use std::ffi::CStr;
use std::fs;

use etcd_client::capi::{status, version};
use etcd_client::testing::Status;
use etcd_test_support::stage::include_dir;

fn constants() -> BTreeMap<String, String> {
    let header = fs::read_to_string(include_dir().join("etcd_client.h")).expect("the header");
    let defines = header.lines().filter_map(|line| line.strip_prefix("#define "));
    defines.filter_map(|line| line.split_once(' ')).map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
}

#[test]
fn every_status_has_the_same_number_and_name_in_the_header_and_in_the_library() {
    let constants = constants();
    for status in Status::ALL {
        let name = status.name().to_str().expect("UTF-8");
        assert_eq!(constants.get(name), Some(&status.number().to_string()), "{name}");
        // SAFETY: static strings.
        let told = unsafe { CStr::from_ptr(status::etcd_status_name(status.number())) };
        assert_eq!(told, status.name());
    }
    let in_header = constants.keys().filter(|name| name.starts_with("ETCD_ERR_") || *name == "ETCD_OK").count();
    assert_eq!(in_header, Status::ALL.len());
}

#[test]
fn the_version_is_that_of_cargo_toml() {
    let constants = constants();
    let version = env!("CARGO_PKG_VERSION");
    assert_eq!(constants.get("ETCD_CLIENT_VERSION"), Some(&format!("\"{version}\"")));
    let parts: Vec<u32> = version.split('.').map(|part| part.parse().expect("a number")).collect();
    for (name, part) in ["MAJOR", "MINOR", "PATCH"].iter().zip(&parts) {
        assert_eq!(constants.get(&format!("ETCD_CLIENT_VERSION_{name}")), Some(&part.to_string()));
    }
    assert_eq!(version::etcd_version_number(), parts[0] << 16 | parts[1] << 8 | parts[2]);
    // SAFETY: static strings.
    let (told, info) = unsafe { (CStr::from_ptr(version::etcd_version()), CStr::from_ptr(version::etcd_build_info())) };
    assert_eq!(told.to_str(), Ok(version));
    assert!(info.to_str().expect("UTF-8").contains(version));
}
