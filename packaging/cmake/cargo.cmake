# Defines the target etcd_client_cargo, which builds both libraries, and sets `tree`, `headers` and `built`.

set(tree "${PROJECT_BINARY_DIR}/tree")
set(headers "${PROJECT_SOURCE_DIR}/include")

find_program(ETCD_CLIENT_CARGO cargo PATHS ENV CARGO_HOME "$ENV{HOME}/.cargo" "$ENV{USERPROFILE}/.cargo" PATH_SUFFIXES bin
    DOC "The cargo that builds libetcd_client" NO_CMAKE_FIND_ROOT_PATH)
file(STRINGS "${PROJECT_SOURCE_DIR}/Cargo.toml" min_rust REGEX "^rust-version = ")
string(REGEX MATCH "[0-9.]+" min_rust "${min_rust}")
string(CONCAT advice "Install Rust ${min_rust} or newer (ETCD_CLIENT_CARGO selects a cargo), "
    "or unpack the release of libetcd_client ${PROJECT_VERSION} for your system and set ETCD_CLIENT_PREBUILT to its folder.")
if(NOT ETCD_CLIENT_CARGO)
    message(FATAL_ERROR "libetcd_client is built with cargo, which was not found. ${advice}")
endif()
execute_process(COMMAND "${ETCD_CLIENT_CARGO}" -vV WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}" OUTPUT_VARIABLE about ERROR_VARIABLE error)
if(NOT about MATCHES "release: ([0-9.]+).*host: ([^\r\n]+)")
    message(FATAL_ERROR "${ETCD_CLIENT_CARGO} does not run. ${advice}\n${error}")
elseif(CMAKE_MATCH_1 VERSION_LESS min_rust)
    message(FATAL_ERROR "${ETCD_CLIENT_CARGO} is version ${CMAKE_MATCH_1}, too old for libetcd_client. ${advice}")
endif()
_EtcdClient_system(host "${CMAKE_MATCH_2}")

# Empty in a native build, which then is the same as that of `make`.
set(cross_target "")
if(CMAKE_CROSSCOMPILING AND NOT rust_target)
    message(FATAL_ERROR "Rust's name of the target is unknown. Set ETCD_CLIENT_RUST_TARGET to one of `rustc --print target-list`.")
elseif(CMAKE_CROSSCOMPILING OR NOT system STREQUAL host)
    set(cross_target "${rust_target}")
endif()

# A cross build compiles the C code of the crates, and links, with CMake's compiler. For Apple and MSVC, cargo selects the tools.
set(cross_compiler "")
set(cross_flags "")
if(cross_target AND NOT cross_target MATCHES "-apple-|-msvc$")
    set(cross_compiler "${CMAKE_C_COMPILER}")
    # Only the flags that describe the target: the project's warnings and sanitizers are not meant for the crates.
    separate_arguments(cross_flags NATIVE_COMMAND "${CMAKE_C_COMPILER_ARG1} ${CMAKE_C_FLAGS} ${CMAKE_SHARED_LINKER_FLAGS}")
    list(FILTER cross_flags INCLUDE REGEX "^(-m|--sysroot=|--target=|-fuse-ld=)")
    list(REMOVE_ITEM cross_flags -mllvm)
    foreach(option TARGET EXTERNAL_TOOLCHAIN)
        if(CMAKE_C_COMPILER_${option} AND CMAKE_C_COMPILE_OPTIONS_${option})
            list(APPEND cross_flags "${CMAKE_C_COMPILE_OPTIONS_${option}}${CMAKE_C_COMPILER_${option}}")
        endif()
    endforeach()
    if(CMAKE_SYSROOT)
        list(APPEND cross_flags "--sysroot=${CMAKE_SYSROOT}")
    endif()
endif()

set(link_flags "${cross_flags}")
if(APPLE)
    # The padding lets package managers write a longer install name.
    list(APPEND link_flags -Wl,-install_name,@rpath/${soname} -Wl,-current_version,${PROJECT_VERSION} -Wl,-headerpad_max_install_names)
elseif(soname AND NOT CMAKE_SYSTEM_NAME STREQUAL "Linux")
    # On Linux, build.rs does this.
    list(APPEND link_flags -Wl,-soname,${soname})
endif()

set(runtime_flag "")
if(system MATCHES "-musl")
    # Rust links musl statically by default, and then builds no shared library.
    set(runtime_flag -Ctarget-feature=-crt-static)
elseif(system MATCHES "-msvc$")
    if(CMAKE_C_FLAGS_RELEASE MATCHES "[-/]MT" OR (CMAKE_MSVC_RUNTIME_LIBRARY AND NOT CMAKE_MSVC_RUNTIME_LIBRARY MATCHES "DLL"))
        set(runtime_flag -Ctarget-feature=+crt-static)
    endif()
endif()

configure_file("${CMAKE_CURRENT_LIST_DIR}/run-cargo.cmake.in" run-cargo.cmake @ONLY)

set(built "${PROJECT_BINARY_DIR}/cargo/${cross_target}/release")
set(outputs "${tree}/lib/${shared_file}" "${tree}/lib/${static_file}")
if(WIN32)
    list(APPEND outputs "${tree}/bin/etcd_client.dll")
    set(finish COMMAND "${CMAKE_COMMAND}" -E copy "${built}/etcd_client.dll" "${tree}/bin/etcd_client.dll")
else()
    set(finish
        COMMAND "${CMAKE_COMMAND}" -E create_symlink ${shared_file} "${tree}/lib/${soname}"
        COMMAND "${CMAKE_COMMAND}" -E create_symlink ${shared_file} "${tree}/lib/${_EtcdClient_shared_name}")
endif()
set(copy_static "${CMAKE_COMMAND}" -E copy)
if(CMAKE_SYSTEM_NAME STREQUAL "Linux" AND CMAKE_HOST_UNIX)
    set(copy_static "${CMAKE_COMMAND}" -E env "OBJCOPY=${CMAKE_OBJCOPY}" sh "${PROJECT_SOURCE_DIR}/packaging/static-library")
endif()
file(GLOB_RECURSE sources CONFIGURE_DEPENDS src/*.rs)
add_custom_command(OUTPUT ${outputs}
    COMMAND "${CMAKE_COMMAND}" -P "${PROJECT_BINARY_DIR}/run-cargo.cmake"
    COMMAND "${CMAKE_COMMAND}" -E copy "${built}/${_EtcdClient_shared_name}" "${tree}/lib/${shared_file}"
    COMMAND ${copy_static} "${built}/${static_file}" "${tree}/lib/${static_file}"
    ${finish}
    DEPENDS ${sources} build.rs Cargo.toml Cargo.lock "${PROJECT_BINARY_DIR}/run-cargo.cmake"
    COMMENT "Building libetcd_client with cargo"
    USES_TERMINAL VERBATIM)
add_custom_target(etcd_client_cargo ALL DEPENDS ${outputs})
message(STATUS "libetcd_client ${PROJECT_VERSION}: building with ${ETCD_CLIENT_CARGO}")
file(STRINGS "${PROJECT_SOURCE_DIR}/packaging/build-notice.txt" notice)
message(STATUS "${notice}")
