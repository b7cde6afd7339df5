//! Generates the C header and names the shared library.

use std::path::Path;
use std::{env, fs};

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

fn main() -> Result<()> {
    let root = env::var("CARGO_MANIFEST_DIR").unwrap_or_default();
    for path in ["src/capi", "build.rs", "examples-c/quickstart.c", "include/etcd_client.h"] {
        println!("cargo:rerun-if-changed={path}");
    }
    println!("cargo:rerun-if-env-changed=ETCD_CLIENT_WRITE_HEADER");
    println!("cargo:rustc-env=ETCD_BUILD_TARGET={}", env::var("TARGET").unwrap_or_default());
    println!("cargo:rustc-env=ETCD_BUILD_PROFILE={}", env::var("PROFILE").unwrap_or_default());
    name_the_shared_library();
    write_cmake_version(Path::new(&root))?;
    generate_header(Path::new(&root))
}

/// Without a SONAME, or an install name on macOS, the path given at link time would be recorded in every program; its number is
/// the version's first (docs/abi.md). NODELETE: a library whose threads may be running must not be unmapped by dlclose.
fn name_the_shared_library() {
    let number = env::var("CARGO_PKG_VERSION_MAJOR").unwrap_or_default();
    match env::var("CARGO_CFG_TARGET_OS").as_deref() {
        Ok("linux") => {
            if !built_by_cargo_c() {
                println!("cargo:rustc-cdylib-link-arg=-Wl,-soname,libetcd_client.so.{number}");
            }
            println!("cargo:rustc-cdylib-link-arg=-Wl,-z,nodelete");
        }
        Ok("macos") if !built_by_cargo_c() => {
            println!("cargo:rustc-cdylib-link-arg=-Wl,-install_name,@rpath/libetcd_client.{number}.dylib");
            // Room for a longer name, which package managers write into the file.
            println!("cargo:rustc-cdylib-link-arg=-Wl,-headerpad_max_install_names");
        }
        _ => {}
    }
}

/// cargo-c gives the SONAME itself, from what Cargo.toml says under package.metadata.capi.
fn built_by_cargo_c() -> bool {
    env::var_os("CARGO_FEATURE_CAPI").is_some()
}

/// `cargo cinstall` installs files as they are: that with the version in it is made here.
fn write_cmake_version(root: &Path) -> Result<()> {
    if built_by_cargo_c() {
        let template = "packaging/cmake/EtcdClientConfigVersion.cmake.in";
        println!("cargo:rerun-if-changed={template}");
        let template = fs::read_to_string(root.join(template))?;
        let text = template.replace("@VERSION@", &env::var("CARGO_PKG_VERSION")?);
        fs::write(Path::new(&env::var("OUT_DIR")?).join("EtcdClientConfigVersion.cmake"), text)?;
    }
    Ok(())
}

/// Writes the header to OUT_DIR. The committed one is replaced only on request (`make generate`); a test compares the two.
fn generate_header(root: &Path) -> Result<()> {
    let mut config = cbindgen::Config::from_file(root.join("src/capi/cbindgen.toml"))?;
    config.header = Some(opening(root)?);
    let out_dir = env::var("OUT_DIR")?;
    let (source, generated) = (Path::new(&out_dir).join("sections.rs"), Path::new(&out_dir).join("etcd_client.h"));
    fs::write(&source, joined_sections(root)?)?;
    let bindings = cbindgen::Builder::new().with_config(config).with_src(source).generate()?;
    bindings.write_to_file(&generated);
    println!("cargo:rustc-env=ETCD_GENERATED_HEADER={}", generated.display());
    if env::var_os("ETCD_CLIENT_WRITE_HEADER").is_some() {
        fs::copy(&generated, root.join("include/etcd_client.h"))?;
    }
    Ok(())
}

/// One text without declarations of modules, which cbindgen would follow in another order.
fn joined_sections(root: &Path) -> Result<String> {
    let mut joined = String::new();
    for section in SECTIONS {
        let text = fs::read_to_string(root.join(format!("src/capi/{section}.rs")))?;
        joined.extend(
            text.split_inclusive('\n').filter(|line| !line.starts_with("//!") && !line.starts_with("pub mod ")),
        );
    }
    Ok(joined)
}

/// The files of src/capi in the header's order.
const SECTIONS: &[&str] = &[
    "status",
    "refusal_codes",
    "version",
    "client/config",
    "client/settings",
    "client/log",
    "client/tls",
    "border/context",
    "border/error",
    "client/mod",
    "client/environment",
    "client/monitoring",
    "client/hook",
    "client/dialer",
    "client/discovery",
    "keys/options",
    "keys/mod",
    "keys/response",
    "keys/watcher",
    "admin/members",
    "admin/auth",
    "admin/roles",
    "admin/maintenance",
    "admin/member_status",
    "border/strings",
    "border/future",
    "border/queue",
    "kv/arguments",
    "kv/get_options",
    "kv/write_options",
    "kv/txn",
    "kv/mod",
    "kv/many",
    "kv/response",
    "border/key_value",
    "kv/scan",
    "kv/lease",
    "kv/watcher",
    "kv/events",
    "recipes/session",
    "recipes/registration",
    "recipes/lock",
    "recipes/lock_fence",
    "recipes/mirror",
    "recipes/stm",
];

/// The text before the declarations: the rules, the example, the version macros.
fn opening(root: &Path) -> Result<String> {
    let read = |path: &str| fs::read_to_string(root.join(path)).map_err(|error| format!("{path}: {error}"));
    let example: String = read("examples-c/quickstart.c")?.lines().map(comment_line).collect();
    let part = |name: &str| env::var(format!("CARGO_PKG_VERSION_{name}")).unwrap_or_default();
    let opening = read("src/capi/opening.h")?
        .replace("@EXAMPLE@", example.trim_end())
        .replace("@MAJOR@", &part("MAJOR"))
        .replace("@MINOR@", &part("MINOR"))
        .replace("@PATCH@", &part("PATCH"))
        .replace("@VERSION@", &env::var("CARGO_PKG_VERSION").unwrap_or_default());
    Ok(opening)
}

/// A comment inside the example would end the comment around it.
fn comment_line(line: &str) -> String {
    format!(" *     {}", line.replace("/*", "//").replace("*/", "")).trim_end().to_owned() + "\n"
}
