# For projects that build etcd-cpp-apiv3 by add_subdirectory or FetchContent: the installed folder takes the place of its source.
cmake_minimum_required(VERSION 3.10)

# The project may reach this folder through a symbolic link.
get_filename_component(folder "${CMAKE_CURRENT_LIST_DIR}" REALPATH)
find_package(EtcdClient REQUIRED COMPONENTS apiv3 PATHS "${folder}/../../cmake/EtcdClient" NO_DEFAULT_PATH)

# Not imported, because the project's other folders would not see them.
foreach(target etcd-cpp-api etcd-cpp-api-core)
    add_library(${target} INTERFACE)
    # The link etcd/ leads to this copy of the headers, and a file that also included the other copy would define everything twice.
    target_include_directories(${target} SYSTEM INTERFACE "${folder}/include")
    target_link_libraries(${target} INTERFACE EtcdClient::apiv3)
endforeach()
