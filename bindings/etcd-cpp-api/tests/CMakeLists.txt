# The suite etcd-cpp-api, which tests the headers with the API of etcd-cpp-apiv3 as they are installed. Most tests share an etcd. The
# others start their own servers, and need Linux, etcdctl and openssl. CXXFLAGS can add a sanitizer to the tests.
file(GLOB_RECURSE installed RELATIVE "${STAGE}" CONFIGURE_DEPENDS "${STAGE}/include/*")
depend_on_installed(${installed})
prefer_compiler(second ${CLANG} g++)
words_of_variable(cxxflags CXXFLAGS)
set(here bindings/etcd-cpp-api/tests)
set(flags -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Werror -pthread "-I${STAGE}/include" "-I${STAGE}/include/etcd-cpp-api")

# Each TEST of the headers here runs in a process of its own. It fails if main.cpp does not include its header.
add_built(tests FROM ${here}/main.cpp ${here}/*.hpp
    RUN g++ -std=c++23 ${flags} ${cxxflags} ${here}/main.cpp "-L${STAGE}/lib" -letcd_client -o "${BUILT}/tests")
find_files(files ${here}/main.cpp ${here}/*.hpp)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${files})
foreach(file IN LISTS files)
    file(STRINGS "${file}" names REGEX "^[ \t]*TEST *\\(")
    list(TRANSFORM names REPLACE "^[ \t]*TEST *\\(([A-Za-z0-9_]+)\\).*$" "\\1")
    foreach(name IN LISTS names)
        add_tiered_test(${name} slow NEEDS tests RUN "${TOP}/scripts/with-etcd" bash ${here}/run-one "${BUILT}/tests" ${name})
        if(name MATCHES "^programs_")
            # Whole programs wait longest, so they start first.
            set_property(TEST ${name} PROPERTY COST 1000)
        endif()
    endforeach()
endforeach()

# The compiler must not take the processors while leases of a few seconds are running.
function(add_compiling_test name)
    add_tiered_test(${name} slow ${ARGN} PROPERTIES RUN_SERIAL ON)
endfunction()

add_built(library.so FROM ${here}/compiling/library.cpp
    RUN g++ -std=c++23 ${flags} -shared -fPIC ${here}/compiling/library.cpp -o "${BUILT}/library.so")
add_compiling_test(symbols NEEDS library.so RUN bash ${here}/compiling/symbols.sh "${BUILT}/library.so")

add_compiling_test(beside_native
    RUN ${second} -std=c++23 -fno-exceptions -fno-rtti ${flags} -fsyntax-only ${here}/compiling/beside_native.cpp)

# The programs of the original may have C++11.
add_compiling_test(oldest_standard RUN ${second} -std=c++11 ${flags} -fsyntax-only ${here}/main.cpp)

# The program's own etcd_client.h comes first on the path.
set(own_names -std=c++11 -I${here}/compiling/own ${flags} -fsyntax-only ${here}/compiling/own_names.cpp)
add_compiling_test(own_names_gxx GROUP own_names RUN g++ ${own_names})
add_compiling_test(own_names_clangxx GROUP own_names TOOL ${CLANG} RUN ${CLANG} ${own_names})

add_compiling_test(refused
    RUN bash ${here}/compiling/refused.sh ${second} -std=c++11 -DREFUSED ${flags} -fsyntax-only ${here}/compiling/refused.cpp)
