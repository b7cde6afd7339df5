//! Generates the C header, names the shared library, and gives the DLL its version.

use std::collections::BTreeMap;
use std::io::Write;
use std::mem::take;
use std::path::Path;
use std::process::Command;
use std::{env, fs};

use cbindgen::Bindings;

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
    add_version_resource()?;
    write_cmake_version(Path::new(&root))?;
    generate_header(Path::new(&root))
}

/// Without a SONAME, or an install name on macOS, the path given at link time would be recorded in every program; its number is
/// the version's first (docs/packaging.md). NODELETE: a library whose threads may be running must not be unmapped by dlclose.
fn name_the_shared_library() {
    let number = env::var("CARGO_PKG_VERSION_MAJOR").unwrap_or_default();
    match env::var("CARGO_CFG_TARGET_OS").as_deref() {
        Ok("linux") => {
            if !built_by_cargo_c() {
                println!("cargo:rustc-cdylib-link-arg=-Wl,-soname,libetcd_client.so.{number}");
            }
            println!("cargo:rustc-cdylib-link-arg=-Wl,-z,nodelete");
            // Debuggers find a package's symbols by this id, which only some builds of GCC add by default.
            println!("cargo:rustc-cdylib-link-arg=-Wl,--build-id");
        }
        Ok("macos") if !built_by_cargo_c() => {
            println!("cargo:rustc-cdylib-link-arg=-Wl,-install_name,@rpath/libetcd_client.{number}.dylib");
            // Room for a longer name, which package managers write into the file.
            println!("cargo:rustc-cdylib-link-arg=-Wl,-headerpad_max_install_names");
        }
        _ => {}
    }
}

/// A DLL has no version in its name, so installers and crash dumps read this resource. The static library does not get it, because
/// it would become the version of the program.
fn add_version_resource() -> Result<()> {
    if env::var("CARGO_CFG_TARGET_OS")? != "windows" {
        return Ok(());
    }
    let out_dir = env::var("OUT_DIR")?;
    let out_dir = Path::new(&out_dir);
    fs::write(out_dir.join("version.rc"), version_resource()?)?;

    let is_msvc = env::var("CARGO_CFG_TARGET_ENV")? == "msvc";
    let compiled = if is_msvc { "version.res" } else { "version.o" };
    let arguments = [if is_msvc { "/fo" } else { "-o" }, compiled, "version.rc"];
    let compilers = resource_compilers(is_msvc)?;
    for compiler in &compilers {
        // The names are relative, because windres cannot pass a path with a space to its preprocessor.
        let status = Command::new(compiler).args(arguments).current_dir(out_dir).status();
        if status.is_ok_and(|status| status.success()) {
            println!("cargo:rustc-cdylib-link-arg={}", out_dir.join(compiled).display());
            return Ok(());
        }
    }
    println!("cargo:warning=The DLL gets no version resource, for which {} must be in PATH.", compilers.join(" or "));
    Ok(())
}

/// The programs that can compile a resource for the target, in the order in which to try them.
fn resource_compilers(is_msvc: bool) -> Result<Vec<String>> {
    if is_msvc {
        return Ok(vec!["rc".to_owned(), "llvm-rc".to_owned()]);
    }
    let target = env::var("TARGET")?;
    let processor = target.split('-').next().unwrap_or_default();
    let mut compilers = vec![format!("{processor}-w64-mingw32-windres")];
    // Without a prefix, windres writes objects for its own processor.
    if env::var("HOST")? == target {
        compilers.push("windres".to_owned());
    }
    Ok(compilers)
}

/// The numbers stand for Windows NT, a DLL, American English and UTF-16. Their names would need the headers of Windows.
fn version_resource() -> Result<String> {
    let version = env::var("CARGO_PKG_VERSION")?;
    let major = env::var("CARGO_PKG_VERSION_MAJOR")?;
    let minor = env::var("CARGO_PKG_VERSION_MINOR")?;
    let patch = env::var("CARGO_PKG_VERSION_PATCH")?;
    Ok(format!(
        r#"1 VERSIONINFO
FILEVERSION {major},{minor},{patch},0
PRODUCTVERSION {major},{minor},{patch},0
FILEOS 0x40004
FILETYPE 2
BEGIN
    BLOCK "StringFileInfo"
    BEGIN
        BLOCK "040904B0"
        BEGIN
            VALUE "FileDescription", "etcd client for native programs"
            VALUE "FileVersion", "{version}"
            VALUE "OriginalFilename", "etcd_client.dll"
            VALUE "ProductName", "libetcd_client"
            VALUE "ProductVersion", "{version}"
        END
    END
    BLOCK "VarFileInfo"
    BEGIN
        VALUE "Translation", 0x409, 1200
    END
END
"#
    ))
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
    let out_dir = env::var("OUT_DIR")?;
    let (source, generated) = (Path::new(&out_dir).join("sections.rs"), Path::new(&out_dir).join("etcd_client.h"));
    let (joined, places) = read_sections(root)?;
    fs::write(&source, &joined)?;
    let config = cbindgen::Config::from_file(root.join("src/capi/cbindgen.toml"))?;
    let bindings = cbindgen::Builder::new().with_config(config).with_src(source).generate()?;

    let mut header = opening(root, &joined)?.into_bytes();
    write_sections(&mut header, bindings, &places)?;
    writeln!(header, "\n#endif /* ETCD_CLIENT_H */")?;
    fs::write(&generated, header)?;
    println!("cargo:rustc-env=ETCD_GENERATED_HEADER={}", generated.display());
    if env::var_os("ETCD_CLIENT_WRITE_HEADER").is_some() {
        fs::copy(&generated, root.join("include/etcd_client.h"))?;
    }
    Ok(())
}

/// The header's sections in order: the title, the names that the table of contents shows, and the files of src/capi.
/// The typedef of a number or a callback must not come later than its first use.
const SECTIONS: &[(&str, &str, &[&str])] = &[
    ("Errors", "etcd_status_*, etcd_error_*", &["status", "border/error"]),
    ("Deadlines and cancellation", "etcd_context_*", &["border/context"]),
    ("Configuration", "etcd_config_*", &["client/config", "client/settings", "client/environment"]),
    ("TLS", "etcd_config_add_ca_*, etcd_config_set_client_cert_*", &["client/tls"]),
    ("Clients", "etcd_client_*", &["client/mod"]),
    ("v3 API: reading and writing", "etcd_kv_get, etcd_kv_put, etcd_kv_commit", &["kv/mod", "kv/many"]),
    ("v3 API: responses", "etcd_kv_response_*, etcd_kv_value", &["kv/response", "border/key_value"]),
    ("v3 API: options", "etcd_kv_*_options_*", &["kv/arguments", "kv/get_options", "kv/write_options"]),
    ("v3 API: transactions", "etcd_kv_txn_*", &["kv/txn"]),
    ("v3 API: updates", "etcd_kv_update, etcd_kv_transact, etcd_kv_stm_*", &["recipes/stm"]),
    ("v3 API: scans", "etcd_kv_scan_*", &["kv/scan"]),
    ("v3 API: watchers", "etcd_kv_watcher_*, etcd_kv_events_*", &["kv/watcher", "kv/events"]),
    ("Mirrors", "etcd_mirror_*", &["recipes/mirror"]),
    ("Leases", "etcd_lease_*", &["kv/lease"]),
    ("Sessions", "etcd_session_*", &["recipes/session"]),
    ("Registrations", "etcd_registration_*", &["recipes/registration"]),
    ("Locks and leaders", "etcd_lock_*", &["recipes/lock", "recipes/lock_fence", "recipes/lock_for_lease"]),
    ("Keys API: reading and writing", "etcd_keys_*", &["keys/mod"]),
    ("Keys API: responses", "etcd_response_*, etcd_node_*", &["keys/response"]),
    ("Keys API: options", "etcd_get_options_*, etcd_set_options_*", &["keys/options"]),
    ("Keys API: watchers", "etcd_watcher_*", &["keys/watcher"]),
    ("Futures and event loops", "etcd_future_*, etcd_queue_*", &["border/future", "border/queue"]),
    ("Logs and hooks", "etcd_config_set_log, etcd_config_set_hook", &["client/log", "border/call_view", "client/hook"]),
    ("Health and metrics", "etcd_client_health, etcd_client_metrics", &["client/monitoring"]),
    ("Discovery and dialers", "etcd_discover_srv, etcd_config_set_dialer", &["client/discovery", "client/dialer"]),
    ("Members", "etcd_members_*", &["admin/members"]),
    ("Users and roles", "etcd_auth_*", &["admin/auth", "admin/roles", "admin/ranges"]),
    ("Maintenance", "etcd_maintenance_*", &["admin/maintenance", "admin/member_status"]),
    ("Strings", "etcd_strings_*, etcd_string_free", &["border/strings"]),
    ("The library's version", "etcd_version, etcd_build_info", &["version"]),
    ("Statuses", "ETCD_OK, ETCD_ERR_*", &[]),
    ("etcd's error codes", "ETCD_API_*", &["refusal_codes"]),
];

/// Names with these prefixes stand in another section than the rest of their file.
const MOVED: &[(&[&str], &str)] = &[
    (&["etcd_drop_fn"], "Deadlines and cancellation"),
    (&["etcd_compare", "ETCD_EQUAL", "ETCD_NOT_EQUAL", "ETCD_GREATER", "ETCD_LESS"], "v3 API: transactions"),
    (&["etcd_event_type", "ETCD_EVENT_"], "v3 API: watchers"),
    (&["etcd_alarm_type", "ETCD_ALARM_"], "Maintenance"),
    (&["ETCD_OK", "ETCD_ERR_"], "Statuses"),
    (&["ETCD_API_"], "etcd's error codes"),
];

/// The title of the section for each name.
type Places = BTreeMap<String, &'static str>;

/// Joins the files into one text without declarations of modules, which cbindgen would follow in another order.
fn read_sections(root: &Path) -> Result<(String, Places)> {
    let (mut joined, mut places) = (String::new(), Places::new());
    for (title, file) in SECTIONS.iter().flat_map(|&(title, _, files)| files.iter().map(move |file| (title, file))) {
        let text = fs::read_to_string(root.join(format!("src/capi/{file}.rs")))?;
        joined.extend(
            text.split_inclusive('\n').filter(|line| !line.starts_with("//!") && !line.starts_with("pub mod ")),
        );
        for name in text.lines().filter_map(defined_name) {
            let moved = MOVED.iter().find(|(prefixes, _)| prefixes.iter().any(|prefix| name.starts_with(prefix)));
            places.insert(name.to_owned(), moved.map_or(title, |&(_, other)| other));
        }
    }
    Ok((joined, places))
}

/// The name of the public item that begins on this line of Rust.
fn defined_name(line: &str) -> Option<&str> {
    let words = line.strip_prefix("pub ")?.split([' ', '(', '<', ':', ';']);
    words.skip_while(|word| !["fn", "struct", "type", "const"].contains(word)).nth(1)
}

/// cbindgen groups declarations by their kind, so it is given one section at a time.
fn write_sections(header: &mut Vec<u8>, mut bindings: Bindings, places: &Places) -> Result<()> {
    let (mut constants, mut types, mut functions) =
        (take(&mut bindings.constants), take(&mut bindings.items), take(&mut bindings.functions));
    let rule = "=".repeat(114);
    for (number, (title, ..)) in (1..).zip(SECTIONS) {
        let is_here = |name: &str| places.get(name) == Some(title);
        (bindings.constants, constants) = constants.into_iter().partition(|item| is_here(item.path.name()));
        (bindings.items, types) = types.into_iter().partition(|item| is_here(item.deref().name()));
        (bindings.functions, functions) = functions.into_iter().partition(|item| is_here(item.path.name()));
        writeln!(header, "\n/* {rule}\n * {number}. {title}\n * {rule} */\n")?;
        bindings.write(&mut *header);
    }
    if constants.is_empty() && types.is_empty() && functions.is_empty() {
        return Ok(());
    }
    Err(format!("no section in build.rs takes these declarations: {constants:?} {types:?} {functions:?}").into())
}

/// The text before the first section.
fn opening(root: &Path, source: &str) -> Result<String> {
    let read = |path: &str| fs::read_to_string(root.join(path)).map_err(|error| format!("{path}: {error}"));
    let example: String = read("examples-c/quickstart.c")?.lines().map(comment_line).collect();
    let contents = (1..).zip(SECTIONS).map(|(number, (title, names, _))| format!(" * {number:2}. {title:32}{names}"));
    let objects = source.lines().filter(|line| line.starts_with("pub struct etcd_")).filter_map(defined_name);
    let tags = objects.map(|name| format!("struct {name};"));
    let part = |name: &str| env::var(format!("CARGO_PKG_VERSION_{name}")).unwrap_or_default();
    let opening = read("src/capi/opening.h")?
        .replace("@CONTENTS@", &contents.collect::<Vec<_>>().join("\n"))
        .replace("@TAGS@", &tags.collect::<Vec<_>>().join("\n"))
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
