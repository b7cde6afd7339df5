# Checks the release or installed tree that ETCD_CLIENT_PREBUILT names, and sets `tree` and `headers`.

set(tree "${ETCD_CLIENT_PREBUILT}")
if(NOT tree)
    set(tree "$ENV{ETCD_CLIENT_PREBUILT}")
endif()
get_filename_component(tree "${tree}" ABSOLUTE BASE_DIR "${CMAKE_SOURCE_DIR}")
set(headers "${tree}/include")

function(_EtcdClient_refuse reason)
    set(advice "There is no release for this system. Clear")
    if(system MATCHES "^((x86_64|aarch64)-linux-(gnu|musl)|x86_64-windows-gnu)$")
        set(advice "Unpack libetcd_client-${PROJECT_VERSION}-${system}.tar.gz and name its folder, or clear")
    endif()
    message(FATAL_ERROR "ETCD_CLIENT_PREBUILT names ${tree}, which ${reason}. ${advice} ETCD_CLIENT_PREBUILT to build with cargo.")
endfunction()

function(_EtcdClient_require)
    foreach(file IN LISTS ARGN)
        if(NOT EXISTS "${tree}/${file}")
            _EtcdClient_refuse("is not an unpacked release or an installed tree: it has no ${file}")
        endif()
        set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${tree}/${file}")
    endforeach()
endfunction()

_EtcdClient_require(lib/pkgconfig/etcd_client.pc)
file(STRINGS "${tree}/lib/pkgconfig/etcd_client.pc" its_version REGEX "^Version: ")
string(REGEX MATCH "[0-9.]+" its_version "${its_version}")
if(NOT its_version STREQUAL PROJECT_VERSION)
    _EtcdClient_refuse("is version ${its_version}, but the source is version ${PROJECT_VERSION}")
endif()

if(CMAKE_HOST_UNIX AND NOT EXISTS "${tree}/share/etcd_client/system")
    execute_process(COMMAND "${PROJECT_SOURCE_DIR}/packaging/system-of" "${tree}"
        OUTPUT_VARIABLE its_system OUTPUT_STRIP_TRAILING_WHITESPACE)
    if(NOT its_system)
        _EtcdClient_refuse("cannot be used, for the reason above")
    endif()
else()
    _EtcdClient_require(share/etcd_client/system)
    file(STRINGS "${tree}/share/etcd_client/system" its_system)
endif()
if(NOT its_system STREQUAL system)
    _EtcdClient_refuse("is for ${its_system}, but ${CMAKE_C_COMPILER} builds for another system")
endif()

_EtcdClient_require(include/etcd_client.h lib/${shared_file} lib/${static_file})

# The build may run CMake again in another environment.
set_property(CACHE ETCD_CLIENT_PREBUILT PROPERTY VALUE "${tree}")
message(STATUS "libetcd_client ${PROJECT_VERSION}: using ${tree}")
