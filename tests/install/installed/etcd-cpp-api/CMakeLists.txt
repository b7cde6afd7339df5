cmake_minimum_required(VERSION 3.10)
project(switched LANGUAGES CXX)

find_package(etcd-cpp-api 0.15 REQUIRED)
add_executable(switched switched.cpp)
target_link_libraries(switched PRIVATE ${ETCD_CPP_LIBRARIES})
