# The suite etcdc, for the program in STAGE. Each .sh file here is a test, apart from their library expect.sh.
find_names(names cli/tests/*.sh)
list(REMOVE_ITEM names expect)

# add_script(NAME TIER [NO_ETCD] [TOOL PROGRAM]): the test gets an etcd of its own, unless it needs none or starts its servers itself.
function(add_script name tier)
    cmake_parse_arguments(PARSE_ARGV 2 arg NO_ETCD "" "")
    find_files(script cli/tests/${name}.sh)
    if(NOT arg_NO_ETCD)
        set(with_etcd scripts/with-etcd)
    endif()
    add_tiered_test(${name} ${tier} ${arg_UNPARSED_ARGUMENTS} RUN bash cli/tests/run-one "${STAGE}" ${with_etcd} bash "${script}")
    list(REMOVE_ITEM names ${name})
    set(names ${names} PARENT_SCOPE)
endfunction()

# It needs the most processor time.
add_script(leaks long TOOL valgrind)

add_script(advice slow TOOL openssl)
add_script(data_format slow TOOL curl)
add_script(migrate_many slow TOOL curl)
add_script(tls slow NO_ETCD TOOL openssl)
add_script(with_etcd slow NO_ETCD TOOL openssl)
foreach(name completion ctl ctl_against_etcdctl ctl_login ctl_scripts ctl_stream dead_member health_behind_proxy usage watching)
    add_script(${name} slow NO_ETCD)
endforeach()
foreach(name IN LISTS names)
    add_script(${name} slow)
endforeach()
