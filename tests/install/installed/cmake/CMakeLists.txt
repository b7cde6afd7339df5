cmake_minimum_required(VERSION 3.10)
project(quickstart LANGUAGES C)

find_package(EtcdClient 0.6 REQUIRED)
add_executable(quickstart quickstart.c)
target_link_libraries(quickstart PRIVATE EtcdClient::shared) # or EtcdClient::static
