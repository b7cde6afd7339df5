# The suite cpp, which tests etcd_client.hpp as it is installed. scripts/check-docs has the code in docs/cpp.md.
depend_on_installed(include/etcd_client.h include/etcd_client.hpp)
prefer_compiler(first g++ ${CLANG})
prefer_compiler(second ${CLANG} g++)
set(here bindings/cpp/tests)
set(NEED_V2 administration administration_with_exceptions administration_sanitized)
set(strict -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Werror)
set(ENV{PKG_CONFIG_PATH} "${STAGE}/lib/pkgconfig")
foreach(flags cflags libs)
    execute_process(COMMAND pkg-config --${flags} etcd_client OUTPUT_VARIABLE text COMMAND_ERROR_IS_FATAL ANY)
    separate_arguments(${flags} UNIX_COMMAND "${text}")
endforeach()

# The programs run one after another, because they share an etcd and some of them measure time. An equal cost keeps their order.
set(alone RUN_SERIAL ON COST 1)
# Tests that only compile run two at a time.
set(compiling PROCESSORS 2)

add_tiered_test(coverage quick RUN bash ${here}/coverage.sh "${STAGE}/include")

# Each .cpp file here is a program that runs three times: without exceptions and RTTI, with them, and under the sanitizers.
function(add_program name tier source compiler)
    add_built(${name} FROM ${here}/${source}.cpp ${here}/*.hpp ${here}/*/*.hpp
        RUN ${compiler} -std=c++23 ${ARGN} ${strict} -g -pthread ${here}/${source}.cpp ${cflags} ${libs} -o "${BUILT}/${name}")
    add_tiered_test(${name} ${tier} NEEDS ${name} TOOL ${compiler}
        RUN "${TOP}/scripts/with-etcd" env UBSAN_OPTIONS=print_stacktrace=1 "${BUILT}/${name}" PROPERTIES ${alone} TIMEOUT 120)
endfunction()

set(sanitized ${first} -fsanitize=address,undefined -fno-sanitize-recover=undefined)
find_names(names ${here}/*.cpp)
list(REMOVE_ITEM names must_not_compile throwing)
foreach(name IN LISTS names)
    add_program(${name} quick ${name} ${second} -fno-exceptions -fno-rtti)
    add_program(${name}_with_exceptions slow ${name} ${first})
    add_program(${name}_sanitized long ${name} ${sanitized})
endforeach()
# The subject of this one is what is thrown, so it has only the last form.
add_program(throwing slow throwing ${sanitized})

# With the installed suppressions, ThreadSanitizer reports only the program's own races.
add_built(thread_sanitizer FROM ${here}/thread_sanitizer/correct.cpp ${here}/check.hpp
    RUN ${first} -std=c++23 -fsanitize=thread ${strict} -g -pthread ${here}/thread_sanitizer/correct.cpp ${cflags} ${libs}
        -o "${BUILT}/thread_sanitizer")
add_tiered_test(thread_sanitizer slow NEEDS thread_sanitizer TOOL ${first}
    RUN "${TOP}/scripts/with-etcd" ${here}/thread_sanitizer/run.sh "${BUILT}/thread_sanitizer" "${STAGE}/share/etcd_client/tsan.supp"
    PROPERTIES ${alone} TIMEOUT 120)

# The header compiles alone, and every test does, without a warning.
file(CONFIGURE OUTPUT "${BUILT}/twice.cpp" CONTENT "#include <etcd_client.hpp>\n#include <etcd_client.hpp>\n")
# All tests become one file, each in a namespace of its own: the headers are read once, which is what takes the time.
find_files(headers ${here}/*.hpp)
find_files(sources ${here}/*.cpp tests/scenarios/cpp/*.cpp)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${headers} ${sources})
foreach(file IN LISTS headers sources)
    # The system's headers stand in front, since they must not be read inside a namespace.
    file(STRINGS "${file}" lines REGEX "^#include <")
    list(APPEND system_includes ${lines})
    cmake_path(GET file STEM name)
    if(file IN_LIST headers)
        string(APPEND own_includes "#include \"${file}\"\n")
    else()
        string(APPEND own_includes "namespace test_of_${name} {\n#include \"${file}\"\n}\n")
    endif()
endforeach()
list(JOIN system_includes "\n" system_includes)
file(CONFIGURE OUTPUT "${BUILT}/tests.cpp" CONTENT "@system_includes@\n@own_includes@" @ONLY)

function(add_warnings_test file compiler standard)
    string(REGEX REPLACE "[+][+][-0-9]*" "xx" name warnings_${file}_${compiler}_${standard})
    add_tiered_test(${name} slow GROUP warnings TOOL ${compiler}
        RUN ${compiler} -std=c++${standard} ${ARGN} ${strict} -fsyntax-only ${cflags} -I${here} "${BUILT}/${file}.cpp"
        PROPERTIES ${compiling})
endfunction()

# Users have C++17 or later. Only the tests instantiate the header's templates, so they must compile as C++17 too.
foreach(compiler g++ ${CLANG})
    add_warnings_test(twice ${compiler} 17)
    add_warnings_test(twice ${compiler} 20)
    add_warnings_test(twice ${compiler} 23 -fno-exceptions)
    add_warnings_test(tests ${compiler} 17)
endforeach()
add_warnings_test(tests ${CLANG} 23)

# The header works in several files of one program, also if their standards differ.
add_built(two_files FROM ${here}/two_files/*
    RUN ${first} -std=c++17 ${strict} ${cflags} -c ${here}/two_files/first.cpp -o "${BUILT}/first.o"
    COMMAND ${first} -std=c++17 ${strict} ${cflags} -c ${here}/two_files/second.cpp -o "${BUILT}/second.o"
    COMMAND ${first} -std=c++23 ${strict} ${cflags} -fno-exceptions -c ${here}/two_files/third_without_exceptions.cpp -o "${BUILT}/third.o"
    COMMAND ${first} "${BUILT}/first.o" "${BUILT}/second.o" "${BUILT}/third.o" ${libs} -o "${BUILT}/two_files")
add_tiered_test(two_files long NEEDS two_files TOOL ${first} RUN "${BUILT}/two_files" PROPERTIES PASS_REGULAR_EXPRESSION "^ok\n$")

# Reading the header takes most of the time of a small file, so the rest share a precompiled one.
file(CONFIGURE OUTPUT "${BUILT}/precompiled.hpp" CONTENT "#include <etcd_client.hpp>\n")
if(first STREQUAL CLANG)
    # It would refuse the precompiled header after each installation.
    set(no_times -Xclang -fno-pch-timestamp)
endif()
add_built(precompiled.hpp.gch
    RUN ${first} -std=c++23 ${strict} ${cflags} ${no_times} "${BUILT}/precompiled.hpp" -o "${BUILT}/precompiled.hpp.gch")
set(with_precompiled ${first} -std=c++23 ${strict} ${cflags} -Winvalid-pch -include "${BUILT}/precompiled.hpp")

file(STRINGS must_not_compile.cpp cases REGEX "^#ifdef ")
foreach(case IN LISTS cases)
    if(NOT case MATCHES "^#ifdef ([A-Z0-9_]+) // (.+)$")
        message(FATAL_ERROR "In must_not_compile.cpp, '${case}' lacks the comment with the compiler's text.")
    endif()
    string(TOLOWER ${CMAKE_MATCH_1} name)
    add_tiered_test(must_not_compile_${name} slow GROUP must_not_compile NEEDS precompiled.hpp.gch TOOL ${first}
        RUN bash ${here}/must_not_compile.sh "${CMAKE_MATCH_2}" ${with_precompiled} -fsyntax-only -D${CMAKE_MATCH_1}
            ${here}/must_not_compile.cpp
        PROPERTIES ${compiling})
endforeach()

find_names(names bindings/cpp/examples/*.cpp bindings/cpp/examples/expected/*.txt)
foreach(name IN LISTS names)
    add_built(example_${name} FROM bindings/cpp/examples/${name}.cpp NEEDS precompiled.hpp.gch
        RUN ${with_precompiled} bindings/cpp/examples/${name}.cpp ${libs} -o "${BUILT}/example_${name}")
    add_tiered_test(example_${name} slow GROUP examples NEEDS example_${name} TOOL ${first}
        RUN "${TOP}/scripts/with-etcd" bash ${here}/example.sh ${name} "${BUILT}/example_${name}" PROPERTIES ${alone} TIMEOUT 60)
endforeach()
