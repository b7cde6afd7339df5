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
