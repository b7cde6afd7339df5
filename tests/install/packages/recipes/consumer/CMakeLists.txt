cmake_minimum_required(VERSION 3.16)
project(use C)

add_executable(use /tests/use.c)
find_package(EtcdClient CONFIG REQUIRED)
target_link_libraries(use PRIVATE $<IF:$<TARGET_EXISTS:EtcdClient::shared>,EtcdClient::shared,EtcdClient::static>)
