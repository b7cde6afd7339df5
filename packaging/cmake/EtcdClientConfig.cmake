# find_package(EtcdClient 0.7 REQUIRED [COMPONENTS shared static apiv3])
#
# The targets EtcdClient::shared and EtcdClient::static, each where its library is installed. REQUIRED without COMPONENTS means
# at least one of them. EtcdClient::apiv3 has the headers of etcd-cpp-apiv3, with the shared library or else the static one.
#
# The file is the same on every system. Paths are relative to its folder, PREFIX/share/cmake/EtcdClient, so a tree may be
# moved. It serves every architecture of a PREFIX whose libraries lie in folders of their own.

cmake_policy(PUSH)
cmake_policy(VERSION 3.9...3.28)

# The files that a program links, and the system's libraries that the static one needs.
if(WIN32)
    if(MINGW)
        set(_EtcdClient_shared_name libetcd_client.dll.a)
        set(_EtcdClient_static_name libetcd_client.a)
    else()
        set(_EtcdClient_shared_name etcd_client.dll.lib)
        set(_EtcdClient_static_name etcd_client.lib)
    endif()
    set(_EtcdClient_needs ws2_32 iphlpapi bcrypt advapi32 userenv dbghelp ntdll kernel32)
elseif(APPLE)
    set(_EtcdClient_shared_name libetcd_client.dylib)
    set(_EtcdClient_static_name libetcd_client.a)
    set(_EtcdClient_needs "-framework Security" "-framework CoreFoundation" iconv)
else()
    set(_EtcdClient_shared_name libetcd_client.so)
    set(_EtcdClient_static_name libetcd_client.a)
    # musl has all of this in libc, and empty libraries of the other names.
    set(_EtcdClient_needs util rt pthread m dl c)
endif()

# Defines EtcdClient::KIND. Only Windows uses BIN. Further arguments go to add_library.
function(_EtcdClient_import kind library bin include)
    set(target EtcdClient::${kind})
    string(TOUPPER ${kind} type)
    add_library(${target} ${type} IMPORTED ${ARGN})
    set_target_properties(${target} PROPERTIES IMPORTED_LOCATION "${library}" INTERFACE_INCLUDE_DIRECTORIES "${include}")
    if(kind STREQUAL "static")
        set_property(TARGET ${target} PROPERTY INTERFACE_LINK_LIBRARIES ${_EtcdClient_needs})
        if(WIN32)
            set_property(TARGET ${target} PROPERTY INTERFACE_COMPILE_DEFINITIONS ETCD_CLIENT_STATIC)
        endif()
    elseif(WIN32)
        set_target_properties(${target} PROPERTIES IMPORTED_IMPLIB "${library}" IMPORTED_LOCATION "${bin}/etcd_client.dll")
    endif()
endfunction()

# Defines EtcdClient::apiv3 on the library of this KIND. Further arguments go to add_library.
function(_EtcdClient_import_apiv3 kind headers include)
    add_library(EtcdClient::apiv3 INTERFACE IMPORTED ${ARGN})
    set_property(TARGET EtcdClient::apiv3 PROPERTY INTERFACE_INCLUDE_DIRECTORIES "${headers}" "${include}")
    set_property(TARGET EtcdClient::apiv3 PROPERTY INTERFACE_LINK_LIBRARIES EtcdClient::${kind})
    if(UNIX)
        set_property(TARGET EtcdClient::apiv3 APPEND PROPERTY INTERFACE_LINK_LIBRARIES pthread)
    endif()
endfunction()

# The library's own CMakeLists.txt uses the above for files that are yet to be built.
if(_EtcdClient_definitions_only)
    cmake_policy(POP)
    return()
endif()

get_filename_component(_EtcdClient_prefix "${CMAKE_CURRENT_LIST_DIR}/../../.." ABSOLUTE)

# An installation into unusual folders rewrites these lines.
set(_EtcdClient_include "${_EtcdClient_prefix}/include")
set(_EtcdClient_folders)
set(_EtcdClient_bin "${_EtcdClient_prefix}/bin")

# The usual folders of libraries, the more particular first.
if(CMAKE_LIBRARY_ARCHITECTURE)
    list(APPEND _EtcdClient_folders "${_EtcdClient_prefix}/lib/${CMAKE_LIBRARY_ARCHITECTURE}")
endif()
if(CMAKE_SIZEOF_VOID_P EQUAL 8)
    list(APPEND _EtcdClient_folders "${_EtcdClient_prefix}/lib64")
endif()
list(APPEND _EtcdClient_folders "${_EtcdClient_prefix}/lib")

# The first folder that has the library decides for both, so that they are of one build.
foreach(_EtcdClient_folder IN LISTS _EtcdClient_folders)
    foreach(_EtcdClient_kind shared static)
        set(_EtcdClient_file "${_EtcdClient_folder}/${_EtcdClient_${_EtcdClient_kind}_name}")
        if(EXISTS "${_EtcdClient_file}" AND NOT TARGET EtcdClient::${_EtcdClient_kind})
            _EtcdClient_import(${_EtcdClient_kind} "${_EtcdClient_file}" "${_EtcdClient_bin}" "${_EtcdClient_include}")
        endif()
    endforeach()
    if(EXISTS "${_EtcdClient_folder}/${_EtcdClient_shared_name}" OR EXISTS "${_EtcdClient_folder}/${_EtcdClient_static_name}")
        break()
    endif()
endforeach()

foreach(_EtcdClient_kind shared static)
    if(TARGET EtcdClient::${_EtcdClient_kind} AND NOT TARGET EtcdClient::apiv3 AND EXISTS "${_EtcdClient_include}/etcd-cpp-api")
        _EtcdClient_import_apiv3(${_EtcdClient_kind} "${_EtcdClient_include}/etcd-cpp-api" "${_EtcdClient_include}")
    endif()
endforeach()

set(_EtcdClient_missing)
foreach(_EtcdClient_kind IN LISTS EtcdClient_FIND_COMPONENTS)
    if(TARGET EtcdClient::${_EtcdClient_kind})
        set(EtcdClient_${_EtcdClient_kind}_FOUND TRUE)
    else()
        set(EtcdClient_${_EtcdClient_kind}_FOUND FALSE)
        if(EtcdClient_FIND_REQUIRED_${_EtcdClient_kind})
            list(APPEND _EtcdClient_missing "${_EtcdClient_kind}")
        endif()
    endif()
endforeach()
if(NOT TARGET EtcdClient::shared AND NOT TARGET EtcdClient::static)
    set(_EtcdClient_missing "shared, static")
endif()
if(_EtcdClient_missing)
    set(EtcdClient_FOUND FALSE)
    string(REPLACE ";" ", " EtcdClient_NOT_FOUND_MESSAGE
        "Not there: ${_EtcdClient_missing}. The components are shared (${_EtcdClient_shared_name}) "
        "and static (${_EtcdClient_static_name}), and were looked for in ${_EtcdClient_folders}. apiv3 needs one of them.")
endif()

foreach(_EtcdClient_name shared_name static_name needs prefix include bin folders folder file kind missing)
    unset(_EtcdClient_${_EtcdClient_name})
endforeach()
unset(_EtcdClient_name)
cmake_policy(POP)
