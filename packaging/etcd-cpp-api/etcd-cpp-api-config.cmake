# find_package(etcd-cpp-api), for projects that ask for etcd-cpp-apiv3 by its own name. Its targets and variables stand for
# EtcdClient::apiv3 of the installation that has this file.

include("${CMAKE_CURRENT_LIST_DIR}/../../cmake/EtcdClient/EtcdClientConfig.cmake")
if(NOT TARGET EtcdClient::apiv3)
    set(etcd-cpp-api_FOUND FALSE)
    set(etcd-cpp-api_NOT_FOUND_MESSAGE "libetcd_client is not installed completely. ${EtcdClient_NOT_FOUND_MESSAGE}")
    return()
endif()

set(ETCD_CPP_LIBRARIES etcd-cpp-api)
set(ETCD_CPP_CORE_LIBRARIES etcd-cpp-api-core)
foreach(_EtcdClient_target ${ETCD_CPP_LIBRARIES} ${ETCD_CPP_CORE_LIBRARIES})
    if(NOT TARGET ${_EtcdClient_target})
        add_library(${_EtcdClient_target} INTERFACE IMPORTED)
        set_property(TARGET ${_EtcdClient_target} PROPERTY INTERFACE_LINK_LIBRARIES EtcdClient::apiv3)
    endif()
endforeach()
unset(_EtcdClient_target)
get_target_property(ETCD_CPP_INCLUDE_DIRS EtcdClient::apiv3 INTERFACE_INCLUDE_DIRECTORIES)
list(GET ETCD_CPP_INCLUDE_DIRS 0 ETCD_CPP_INCLUDE_DIR)
