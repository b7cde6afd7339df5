# Installs the libraries of `tree`, the headers, the licences, and the files for find_package and pkg-config.

include(GNUInstallDirs)
if(NOT ETCD_CLIENT_SHARED AND NOT ETCD_CLIENT_STATIC)
    message(FATAL_ERROR "ETCD_CLIENT_SHARED and ETCD_CLIENT_STATIC are both off. To install nothing, switch off ETCD_CLIENT_INSTALL.")
endif()
set(runtime COMPONENT EtcdClient_Runtime)
set(development COMPONENT EtcdClient_Development)

if(ETCD_CLIENT_SHARED)
    if(WIN32)
        install(PROGRAMS "${tree}/bin/etcd_client.dll" TYPE BIN ${runtime})
    else()
        install(PROGRAMS "${tree}/lib/${shared_file}" "${tree}/lib/${soname}" TYPE LIB ${runtime})
    endif()
    install(FILES "${tree}/lib/${_EtcdClient_shared_name}" TYPE LIB ${development})
    if(EXISTS "${tree}/lib/.debug/${shared_file}.debug")
        install(FILES "${tree}/lib/.debug/${shared_file}.debug" DESTINATION "${CMAKE_INSTALL_LIBDIR}/.debug" ${development})
    endif()
endif()
if(ETCD_CLIENT_STATIC)
    install(FILES "${tree}/lib/${static_file}" TYPE LIB ${development})
endif()
install(FILES "${headers}/etcd_client.h" "${headers}/etcd_client.hpp" TYPE INCLUDE ${development})
install(DIRECTORY "${apiv3_headers}/" DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}/etcd-cpp-api" ${development})
install(FILES tests/abi/c/valgrind.supp DESTINATION "${CMAKE_INSTALL_DATADIR}/etcd_client" ${development})

# A release also has the licences of the crates. CMAKE_INSTALL_DOCDIR would be the outer project's folder.
file(GLOB notices "${tree}/share/doc/libetcd_client/*-LICENCES.*" "${tree}/share/doc/libetcd_client/sbom.cdx.json")
install(FILES LICENSE-APACHE LICENSE-MIT ${notices} DESTINATION "${CMAKE_INSTALL_DATAROOTDIR}/doc/libetcd_client" ${runtime})

# Sets BINDIR, LIBDIR and INCLUDEDIR in terms of PREFIX, so that `cmake --install --prefix` works and the tree can be moved.
function(_EtcdClient_folders_below prefix)
    foreach(name BINDIR LIBDIR INCLUDEDIR)
        if(IS_ABSOLUTE "${CMAKE_INSTALL_${name}}")
            set(${name} "${CMAKE_INSTALL_${name}}" PARENT_SCOPE)
        else()
            set(${name} "${prefix}/${CMAKE_INSTALL_${name}}" PARENT_SCOPE)
        endif()
    endforeach()
endfunction()
set(VERSION ${PROJECT_VERSION})
# Not the top of the build folder, where find_package could take them for an installation.
set(generated "${PROJECT_BINARY_DIR}/to-install")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS packaging/etcd_client.pc.in packaging/etcd_client_apiv3.pc.in)

_EtcdClient_folders_below([[${_EtcdClient_prefix}]])
file(READ "${CMAKE_CURRENT_LIST_DIR}/EtcdClientConfig.cmake" text)
string(REPLACE [[${_EtcdClient_prefix}/include]] "${INCLUDEDIR}" text "${text}")
string(REPLACE [[${_EtcdClient_prefix}/bin]] "${BINDIR}" text "${text}")
if(NOT CMAKE_INSTALL_LIBDIR MATCHES "^lib(64|/${CMAKE_LIBRARY_ARCHITECTURE})?$")
    string(REPLACE "set(_EtcdClient_folders)" "set(_EtcdClient_folders \"${LIBDIR}\")" text "${text}")
endif()
file(WRITE "${generated}/EtcdClientConfig.cmake" "${text}")
configure_file("${CMAKE_CURRENT_LIST_DIR}/EtcdClientConfigVersion.cmake.in" "${generated}/EtcdClientConfigVersion.cmake" @ONLY)
install(FILES "${generated}/EtcdClientConfig.cmake" "${generated}/EtcdClientConfigVersion.cmake"
    DESTINATION share/cmake/EtcdClient ${development})

_EtcdClient_folders_below([[${prefix}]])
set(PREFIX "${CMAKE_INSTALL_PREFIX}")
if(NOT IS_ABSOLUTE "${CMAKE_INSTALL_LIBDIR}")
    file(RELATIVE_PATH up "${PROJECT_BINARY_DIR}/${CMAKE_INSTALL_LIBDIR}/pkgconfig" "${PROJECT_BINARY_DIR}")
    string(REGEX REPLACE "/$" "" PREFIX "\${pcfiledir}/${up}")
endif()
foreach(name PREFIX LIBDIR INCLUDEDIR)
    string(REPLACE " " "\\ " ${name} "${${name}}")
endforeach()

# Writes a file for pkg-config into `generated`, with the flags of this system and of the installed libraries.
function(_EtcdClient_write_pc name text)
    list(TRANSFORM _EtcdClient_needs PREPEND -l REGEX "^[^-]" OUTPUT_VARIABLE needs)
    list(JOIN needs " " needs)
    string(REGEX REPLACE "Libs.private:[^\n]*" "Libs.private: ${needs}" text "${text}")
    if(WIN32)
        string(APPEND text "Cflags.private: -DETCD_CLIENT_STATIC\n")
    endif()
    if(NOT ETCD_CLIENT_SHARED)
        # Every link is static then, with or without --static.
        string(REGEX REPLACE "\n(Libs|Cflags).private:" "" text "${text}")
    elseif(WIN32 AND NOT MINGW)
        # etcd_client.lib is the static library there.
        string(REPLACE "-letcd_client" "-letcd_client.dll" text "${text}")
    elseif(APPLE)
        # The library's install name starts with @rpath, so a program has to name its folder.
        string(REPLACE "-letcd_client" [[-letcd_client -Wl,-rpath,${libdir}]] text "${text}")
    endif()
    file(WRITE "${generated}/${name}.pc" "${text}")
endfunction()

file(READ "${PROJECT_SOURCE_DIR}/packaging/etcd_client.pc.in" text)
string(CONFIGURE "${text}" text @ONLY)
_EtcdClient_write_pc(etcd_client "${text}")
configure_file(packaging/etcd_client_apiv3.pc.in "${generated}/etcd_client_apiv3.pc" @ONLY)
install(FILES "${generated}/etcd_client.pc" "${generated}/etcd_client_apiv3.pc"
    DESTINATION "${CMAKE_INSTALL_LIBDIR}/pkgconfig" ${development})

file(READ "${PROJECT_SOURCE_DIR}/packaging/etcd-cpp-api/etcd-cpp-api.pc" text)
string(REPLACE [[libdir=${prefix}/lib]] "libdir=${LIBDIR}" text "${text}")
string(REPLACE [[includedir=${prefix}/include]] "includedir=${INCLUDEDIR}" text "${text}")
_EtcdClient_write_pc(etcd-cpp-api "${text}")
install(FILES "${generated}/etcd-cpp-api.pc" packaging/etcd-cpp-api/etcd-cpp-api-config.cmake
    packaging/etcd-cpp-api/etcd-cpp-api-config-version.cmake DESTINATION share/etcd_client/etcd-cpp-api ${development})
