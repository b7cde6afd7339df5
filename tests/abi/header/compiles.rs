//! The header compiles alone and included twice, as every C and C++ that its users have, without a warning.

use std::fs;
use std::process::Command;

use etcd_test_support::stage::include_dir;
use etcd_test_support::{PrivateDir, skips_without_program};

const STRICT: [&str; 6] = ["-Wall", "-Wextra", "-pedantic", "-Werror", "-Wundef", "-fsyntax-only"];

fn compile(compiler: &str, standard: &str, source: &str, extra: &[&str]) {
    if skips_without_program(compiler) {
        return;
    }
    let extension = if standard.contains("++") { "cc" } else { "c" };
    let dir = PrivateDir::in_memory();
    let file = dir.path().join(format!("header.{extension}"));
    fs::write(&file, source).expect("a source file");
    let mut command = Command::new(compiler);
    command.arg(format!("-std={standard}")).args(STRICT).args(extra).arg("-I").arg(include_dir()).arg(&file);
    let output = command.output().unwrap_or_else(|error| panic!("{compiler}: {error}"));
    assert!(output.status.success(), "{compiler} -std={standard}:\n{}", String::from_utf8_lossy(&output.stderr));
}

fn compile_everywhere(source: &str) {
    for standard in ["c99", "c11", "c23"] {
        for compiler in ["gcc", "clang-22"] {
            compile(compiler, standard, source, &["-Wstrict-prototypes"]);
        }
    }
    for standard in ["c++11", "c++17", "c++23"] {
        for compiler in ["g++", "clang++-22"] {
            compile(compiler, standard, source, &[]);
        }
    }
}

#[test]
fn it_compiles_alone_in_every_standard() {
    compile_everywhere("#include <etcd_client.h>\n");
}

#[test]
fn it_can_be_included_twice() {
    compile_everywhere("#include <etcd_client.h>\n#include <etcd_client.h>\n");
}

#[test]
fn c_plus_plus_code_can_call_it() {
    let source = "#include <etcd_client.h>\n\
        bool f(etcd_client *client) { etcd_response *response = nullptr; etcd_error *error = nullptr;\n\
        return etcd_keys_get(client, nullptr, \"/a\", nullptr, &response, &error) == ETCD_OK; }\n";
    compile("g++", "c++11", source, &[]);
}

/// By clang, which knows what Windows is without anything of it: the header needs no header of Windows either.
#[test]
fn it_compiles_for_windows() {
    let source = "#include <etcd_client.h>\nvoid *f(etcd_queue *queue) { return etcd_queue_handle(queue); }\n";
    for target in ["--target=x86_64-pc-windows-msvc", "--target=x86_64-w64-windows-gnu"] {
        for linked in [&["-ffreestanding"][..], &["-ffreestanding", "-DETCD_CLIENT_STATIC"]] {
            compile("clang-22", "c99", source, &[&[target], linked].concat());
        }
    }
}

/// The macros of `<windows.h>` that look like ordinary names. `tests/install/targets/windows-macros` checks all, but needs mingw.
const WINDOWS_MACROS: &str = "min(...) max(...) near far pascal cdecl small hyper interface exception_code exception_info \
    ABSOLUTE CALLBACK CONST DELETE DIFFERENCE ERROR FAILED(...) FALSE IGNORE IN INFINITE NO_DATA NO_ERROR OPTIONAL OUT \
    RELATIVE STRICT SUCCEEDED(...) TEXT(...) TRUE TRY_AGAIN VOID WAIT_TIMEOUT \
    ERROR_ALREADY_EXISTS ERROR_CANCELLED ERROR_LOCKED ERROR_NOT_FOUND ERROR_TIMEOUT \
    CreateEvent CreateMutex GetCurrentTime(...) GetMessage GetObject GetUserName SendMessage Yield(...)";

#[test]
fn no_header_uses_a_macro_of_windows_as_a_name() {
    // The standard library comes first, because it avoids these names only on Windows.
    let mut source = String::from("#include <bits/stdc++.h>\n#define _WIN32 1\n");
    for name in WINDOWS_MACROS.split_whitespace() {
        source += &format!("#define {name} _Pragma(\"GCC error \\\"{name} is a macro of <windows.h>\\\"\")\n");
    }
    for header in ["etcd_client.h", "etcd_client.hpp", "etcd/Client.hpp", "etcd/KeepAlive.hpp", "etcd/Watcher.hpp"] {
        source += &format!("#include <{header}>\n");
    }
    let layer = include_dir().join("../bindings/etcd-cpp-api/include");
    compile("g++", "c++23", &source, &["-E", "-I", &layer.to_string_lossy()]);
}

#[test]
fn its_example_is_the_quickstart_program() {
    let header = fs::read_to_string(include_dir().join("etcd_client.h")).expect("the header");
    let quickstart = include_dir().join("../examples-c/quickstart.c");
    let quickstart = fs::read_to_string(quickstart).expect("the quickstart");
    let code = quickstart.lines().filter(|line| !line.contains("/*") && !line.trim().is_empty());
    for line in code {
        assert!(header.contains(&format!(" *     {line}\n")), "not in the header: {line}");
    }
}
