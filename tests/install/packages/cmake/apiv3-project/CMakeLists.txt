# A user's project that builds the library in SOURCE with its own, and uses the API of etcd-cpp-apiv3.
cmake_minimum_required(VERSION 3.16...4.0)
project(user LANGUAGES CXX)

add_subdirectory("${SOURCE}" libetcd_client)
add_executable(switched "${SOURCE}/tests/install/installed/etcd-cpp-api/switched.cpp")
target_link_libraries(switched PRIVATE EtcdClient::apiv3)
