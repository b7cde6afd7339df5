# How a test in C is built and run. CC, CFLAGS and LDFLAGS are the compiler (gcc) and what it is told besides.
depend_on_installed(include/etcd_client.h)
words_of_variable(cc CC)
words_of_variable(cflags CFLAGS)
words_of_variable(ldflags LDFLAGS)
if(NOT cc)
    set(cc gcc)
endif()
math(EXPR timeout "300 + 0$ENV{ETCD_STRESS_SECONDS}")

# The other generated headers are written with this one.
add_built(null_calls.h FROM scripts/generate/c-tests include/etcd_client.h scripts/generate/tables/*.py scripts/generate/documentation/*.py
    RUN scripts/generate/c-tests "${BUILT}")

# loaders_lock.c loads it. It is linked without the flags, because a sanitizer's runtime belongs to the program alone.
add_built(plug_in.so FROM tests/abi/plug-in/plug_in.c tests/abi/c/*.h
    RUN ${cc} -std=c23 -Wall -Wextra -pedantic -Werror -g -fPIC "-I${STAGE}/include" ${cflags}
        -c tests/abi/plug-in/plug_in.c -o "${BUILT}/plug_in.o"
    COMMAND ${cc} -shared "${BUILT}/plug_in.o" "-L${STAGE}/lib" -letcd_client -o "${BUILT}/plug_in.so")

# add_c_test(NAME TIER [WRAPPER...]) is for NAME.c in the current folder. With ETCD_FLAGS_NAME, it gets an etcd of its own.
function(add_c_test name tier)
    file(RELATIVE_PATH source "${TOP}" "${CMAKE_CURRENT_SOURCE_DIR}/${name}.c")
    add_built(${name} FROM ${source} tests/abi/c/*.h NEEDS null_calls.h plug_in.so
        RUN ${cc} -std=c23 -Wall -Wextra -pedantic -Werror -g "-I${STAGE}/include" "-I${BUILT}" -Itests/abi/c ${cflags}
            -c ${source} -o "${BUILT}/${name}.o"
        # With --as-needed, a program that names no function can load the library itself.
        COMMAND ${cc} "${BUILT}/${name}.o" ${ldflags} "-L${STAGE}/lib" -Wl,--as-needed -letcd_client -pthread -ldl -lm
            -o "${BUILT}/${name}")
    # They run one after another, because they share an etcd and some of them measure time. An equal cost keeps their order.
    add_tiered_test(${name} ${tier} NEEDS ${name} RUN "${TOP}/scripts/with-etcd" ${ETCD_FLAGS_${name}} ${ARGN} "${BUILT}/${name}"
        PROPERTIES RUN_SERIAL ON COST 1 TIMEOUT ${timeout})
endfunction()
