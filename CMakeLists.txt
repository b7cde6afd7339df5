# Provides EtcdClient::shared, ::static and ::apiv3 to FetchContent, add_subdirectory and package managers: docs/guide/installing.md.
cmake_minimum_required(VERSION 4.4)

if(CMAKE_CURRENT_SOURCE_DIR STREQUAL CMAKE_CURRENT_BINARY_DIR)
    message(FATAL_ERROR "A build in the source folder would overwrite libetcd_client's Makefile. "
        "Remove CMakeCache.txt and CMakeFiles, and name a build folder: cmake -S . -B build")
endif()

set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS Cargo.toml)
file(STRINGS Cargo.toml version REGEX "^version = " LIMIT_COUNT 1)
string(REGEX MATCH "[0-9.]+" version "${version}")
project(EtcdClient VERSION ${version} DESCRIPTION "etcd client for native programs" LANGUAGES C)

set(etcdc_default OFF)
if(CMAKE_SOURCE_DIR STREQUAL PROJECT_SOURCE_DIR AND NOT WIN32)
    set(etcdc_default ON)
endif()
option(ETCD_CLIENT_INSTALL "Install libetcd_client with the project" ON)
option(ETCD_CLIENT_SHARED "Install the shared library" ON)
option(ETCD_CLIENT_STATIC "Install the static library" ON)
option(ETCD_CLIENT_ETCDC "Build and install etcdc, its manual page and its shell completions" ${etcdc_default})
set(ETCD_CLIENT_PREBUILT "${ETCD_CLIENT_PREBUILT}" CACHE PATH "An unpacked release to use instead of cargo")
set(ETCD_CLIENT_RUST_TARGET "${ETCD_CLIENT_RUST_TARGET}" CACHE STRING "Rust's name of the target; if empty, that of the C compiler")

include(packaging/cmake/libraries.cmake)
if(ETCD_CLIENT_INSTALL)
    include(packaging/cmake/install.cmake)
endif()
if(ETCD_CLIENT_ETCDC)
    include(packaging/cmake/etcdc.cmake)
endif()
