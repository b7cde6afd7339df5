# The suites c and memcheck. Each .c file here is a test of both.
include(c_test.cmake)
find_names(names tests/abi/c/*.c)
set(NEED_V2 administration keys null_arguments_async)
set(ETCD_FLAGS_maintenance --flag --quota-backend-bytes=1000000)

if(SUITE STREQUAL "c")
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
