# Sets RESULT to Rust's name of the target, or to nothing if it is unknown. The compiler decides: CMAKE_SYSTEM_PROCESSOR is often
# unset in a cross build, and CMake does not distinguish musl from glibc.
function(_EtcdClient_rust_target result)
    if(ETCD_CLIENT_RUST_TARGET)
        set(${result} "${ETCD_CLIENT_RUST_TARGET}" PARENT_SCOPE)
        return()
    endif()
    set(program "${PROJECT_BINARY_DIR}/rust-target.bin")
    try_compile(_EtcdClient_compiled "${PROJECT_BINARY_DIR}" "${PROJECT_SOURCE_DIR}/packaging/cmake/rust-target.c"
        COPY_FILE "${program}" OUTPUT_VARIABLE output)
    if(NOT _EtcdClient_compiled)
        message(FATAL_ERROR "The C compiler cannot build a test program. Check its flags, or set ETCD_CLIENT_RUST_TARGET.\n${output}")
    endif()
    file(STRINGS "${program}" targets REGEX "^rust-target=[a-z0-9_-]+$")
    list(REMOVE_DUPLICATES targets)
    if(targets MATCHES ";")
        message(FATAL_ERROR "libetcd_client builds for one architecture at a time. Name only one in CMAKE_OSX_ARCHITECTURES.")
    endif()
    string(REPLACE "rust-target=" "" target "${targets}")
    set(${result} "${target}" PARENT_SCOPE)
endfunction()

# Sets RESULT to TARGET without its vendor, which differs between distributions of Rust. Releases are named so: x86_64-linux-gnu.
function(_EtcdClient_system result target)
    string(REGEX REPLACE "-[^-]+-(linux|windows)-" "-\\1-" system "${target}")
    set(${result} "${system}" PARENT_SCOPE)
endfunction()
