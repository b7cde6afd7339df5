# A user's project. It gets the library by the FetchContent lines in the file FETCH, from the folder SOURCE, or from an installation.
cmake_minimum_required(VERSION 3.16...4.0)
set(ONLY_LANGUAGE C CACHE STRING "C or CXX")
project(user LANGUAGES ${ONLY_LANGUAGE})

if(FETCH)
    include(FetchContent)
    include("${FETCH}")
elseif(SOURCE)
    add_subdirectory("${SOURCE}" libetcd_client)
else()
    find_package(EtcdClient 0.6 REQUIRED COMPONENTS shared static)
endif()

set_source_files_properties(../../use.c PROPERTIES LANGUAGE ${ONLY_LANGUAGE})
add_executable(app ../../use.c)
add_executable(app_static ../../use.c)
target_link_libraries(app PRIVATE EtcdClient::shared)
target_link_libraries(app_static PRIVATE EtcdClient::static)
target_link_options(app_static PRIVATE ${STATIC_OPTIONS})
if(ONLY_LANGUAGE STREQUAL CXX)
    target_compile_features(app PRIVATE cxx_std_17)
endif()

if(WIN32)
    add_custom_command(TARGET app POST_BUILD VERBATIM
        COMMAND "${CMAKE_COMMAND}" -E copy_if_different $<TARGET_FILE:EtcdClient::shared> $<TARGET_FILE_DIR:app>)
endif()

include(GNUInstallDirs)
set_target_properties(app PROPERTIES INSTALL_RPATH "$ORIGIN/../${CMAKE_INSTALL_LIBDIR}")
install(TARGETS app)
