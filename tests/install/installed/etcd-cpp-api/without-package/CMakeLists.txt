# Two ways to get etcd-cpp-apiv3 without find_package.
cmake_minimum_required(VERSION 3.14)
project(switched LANGUAGES CXX)

find_path(headers etcd/SyncClient.hpp)
find_library(library etcd-cpp-api)
add_executable(found ../switched.cpp)
target_include_directories(found PRIVATE "${headers}")
target_link_libraries(found PRIVATE "${library}")

include(FetchContent)
FetchContent_Declare(etcd URL "${CMAKE_CURRENT_LIST_DIR}/never-read.tar.gz")
FetchContent_MakeAvailable(etcd)
add_executable(fetched ../switched.cpp)
target_link_libraries(fetched PRIVATE etcd-cpp-api)
# A file may name one header by its path in the original's source, and another in the usual way.
target_compile_options(fetched PRIVATE -include "${FETCHCONTENT_SOURCE_DIR_ETCD}/etcd/Client.hpp")
