# The suites c and memcheck. Each .c file here is a test of both.
include(c_test.cmake)
find_names(names tests/abi/c/*.c)
set(NEED_V2 administration keys null_arguments_async)
set(ETCD_FLAGS_maintenance --flag --quota-backend-bytes=1000000)
set(ETCD_FLAGS_maintenance_async ${ETCD_FLAGS_maintenance})
set(ETCD_FLAGS_auth_async --flag --bcrypt-cost=4)
# It needs two clusters, so the first scripts/with-etcd starts a second one.
set(ETCD_FLAGS_mirror_replaced sh -c [[FIRST_CLUSTER=$ETCD_ENDPOINTS ETCD_ENDPOINTS= exec scripts/with-etcd "$@"]] sh)

if(SUITE STREQUAL "c")
    add_tiered_test(every_function quick RUN "${CMAKE_COMMAND}" -P tests/abi/c/every_function.cmake)
    foreach(name auth_async maintenance_async mirror_replaced requests)
        add_c_test(${name} slow)
        list(REMOVE_ITEM names ${name})
    endforeach()
    foreach(name IN LISTS names)
        add_c_test(${name} quick)
    endforeach()
    # These two wait longest, and run beside each other. They change only their own keys, and dialer writes too few of them to push an
    # event out of the v2 API's history.
    set_tests_properties(dialer signals PROPERTIES RUN_SERIAL OFF COST 2)
else()
    set(memcheck valgrind --quiet --leak-check=full --show-leak-kinds=definite,indirect,possible
        --errors-for-leak-kinds=definite,indirect,possible --error-exitcode=99 --suppressions=packaging/valgrind.supp)
    foreach(name ownership ownership_context ownership_kv ownership_mirror ownership_stm async fork log kv_watcher locks)
        add_c_test(${name} slow ${memcheck})
        list(REMOVE_ITEM names ${name})
    endforeach()
    foreach(name IN LISTS names)
        add_c_test(${name} long ${memcheck})
    endforeach()
endif()

# `make stress` runs this group for longer.
set_property(TEST exits fork_storm guest hammer hammer_async signals APPEND PROPERTY LABELS stress)
