# The tests in C and C++, and those of etcdc. scripts/ctest configures, builds and runs one suite, in a folder below target/ctest.
# There, `ctest -R NAME` runs a test again. The CMakeLists.txt beside each group of tests says how they are built and when they run.
cmake_minimum_required(VERSION 4.4)
# CMake's own targets have one compiler for each language, and these tests need several. So add_built takes the compiler's command.
project(EtcdClientTests LANGUAGES NONE)
enable_testing()

set(STAGE "" CACHE PATH "The prefix under which the library is installed")
set(SUITE c CACHE STRING "c, c-memory, memcheck, cpp, etcd-cpp-api or etcdc")
set(CHOSEN "" CACHE STRING "The tests for which the target `chosen` builds")
add_custom_target(chosen)

# Commands run at the top of the source tree, and paths start there.
cmake_path(GET PROJECT_SOURCE_DIR PARENT_PATH TOP)
set(BUILT "${PROJECT_BINARY_DIR}/built")
file(MAKE_DIRECTORY "${BUILT}")
set_property(GLOBAL PROPERTY TARGET_MESSAGES OFF)

# `make tools` installs this one, because Debian's plain clang++ is too old for C++23.
set(CLANG clang++-22)

# Sets RESULT to the files that match the patterns. A pattern without a file is an error, so that a move cannot lose tests.
function(find_files result)
    set(all "")
    foreach(pattern IN LISTS ARGN)
        cmake_path(ABSOLUTE_PATH pattern BASE_DIRECTORY "${TOP}")
        file(GLOB files CONFIGURE_DEPENDS "${pattern}")
        if(NOT files)
            message(FATAL_ERROR "There is no file ${pattern}.")
        endif()
        list(APPEND all ${files})
    endforeach()
    set(${result} ${all} PARENT_SCOPE)
endfunction()

# The same, but without the files' folders and suffixes.
function(find_names result)
    find_files(names ${ARGN})
    list(TRANSFORM names REPLACE "^.*/([^/.]+)[^/]*$" "\\1")
    list(REMOVE_DUPLICATES names)
    set(${result} ${names} PARENT_SCOPE)
endfunction()

# Names the files of STAGE that the suite is compiled with. Every installation gives them new times, so programs depend on their
# checksums instead. They do not depend on the shared library, which they load when they run.
function(depend_on_installed)
    list(TRANSFORM ARGN PREPEND "${STAGE}/")
    find_files(files ${ARGN})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${files})
    execute_process(COMMAND "${CMAKE_COMMAND}" -E sha256sum ${files} OUTPUT_VARIABLE sums COMMAND_ERROR_IS_FATAL ANY)
    file(CONFIGURE OUTPUT "${BUILT}/installed.sha256" CONTENT "@sums@" @ONLY)
endfunction()

# add_built(FILE [FROM PATTERN...] [NEEDS BUILT_FILE...] RUN WORD... [COMMAND WORD...]...): these commands write ${BUILT}/FILE.
function(add_built file)
    cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "FROM;NEEDS;RUN")
    find_files(sources ${arg_FROM})
    string(MAKE_C_IDENTIFIER "build_${file}" target)
    add_custom_target(${target} ALL DEPENDS "${BUILT}/${file}")
    foreach(needed IN LISTS arg_NEEDS)
        list(APPEND sources "${BUILT}/${needed}")
        string(MAKE_C_IDENTIFIER "build_${needed}" other)
        add_dependencies(${target} ${other})
    endforeach()
    add_custom_command(OUTPUT "${BUILT}/${file}" COMMAND ${arg_RUN} DEPENDS ${sources} "${BUILT}/installed.sha256"
        WORKING_DIRECTORY "${TOP}" COMMENT "Building ${file}" VERBATIM)
endfunction()

# add_tiered_test(NAME TIER [GROUP NAME] [NEEDS BUILT_FILE] [TOOL PROGRAM] RUN WORD... [PROPERTIES NAME VALUE...])
# The test is skipped if its TOOL is missing, or if its suite lists it in NEED_V2 and the etcd lacks that API.
# Its name is one of its labels, so that one filter selects tests, groups and tiers.
function(add_tiered_test name tier)
    cmake_parse_arguments(PARSE_ARGV 2 arg "" "GROUP;NEEDS;TOOL" "RUN;PROPERTIES")
    if(NOT tier MATCHES "^(quick|slow|long)$")
        message(FATAL_ERROR "The tier of ${name} is '${tier}', but the tiers are quick, slow and long.")
    endif()
    if(arg_TOOL)
        find_program(tool_path ${arg_TOOL} NO_CACHE)
    endif()
    if(arg_TOOL AND NOT tool_path)
        set(missing "${arg_TOOL}")
    elseif(name IN_LIST NEED_V2 AND NOT "$ENV{ETCD_TEST_SERVER}" MATCHES "^(any|3[.]4)?$")
        set(missing "an etcd with the v2 API")
    endif()
    if(missing)
        set(arg_RUN echo "SKIPPED: ${SUITE}: ${name}: ${missing} is missing")
        set(arg_PROPERTIES SKIP_REGULAR_EXPRESSION SKIPPED)
    elseif(arg_NEEDS AND name IN_LIST CHOSEN)
        string(MAKE_C_IDENTIFIER "build_${arg_NEEDS}" target)
        add_dependencies(chosen ${target})
    endif()
    add_test(NAME ${name} COMMAND ${arg_RUN} WORKING_DIRECTORY "${TOP}")
    set_tests_properties(${name} PROPERTIES ENVIRONMENT "LD_LIBRARY_PATH=${STAGE}/lib" ${arg_PROPERTIES})
    set_property(TEST ${name} PROPERTY LABELS ${name} ${tier} ${arg_GROUP})
endfunction()

# Sets RESULT to the first of two compilers. If that is missing, the other one does its work.
function(prefer_compiler result wanted other)
    find_program(compiler_path ${wanted} NO_CACHE)
    if(NOT compiler_path)
        message(NOTICE "SKIPPED: there is no ${wanted} here.")
        set(wanted ${other})
    endif()
    set(${result} ${wanted} PARENT_SCOPE)
endfunction()

# Sets RESULT to the words of a variable of the environment, as it was when the build folder was made.
function(words_of_variable result variable)
    set(${variable} "$ENV{${variable}}" CACHE STRING "From the environment")
    separate_arguments(words UNIX_COMMAND "${${variable}}")
    set(${result} ${words} PARENT_SCOPE)
endfunction()

if(SUITE MATCHES "^(c|memcheck)$")
    add_subdirectory("${TOP}/tests/abi/c" suite)
elseif(SUITE STREQUAL "c-memory")
    add_subdirectory("${TOP}/tests/abi/c-memory" suite)
elseif(SUITE STREQUAL "cpp")
    add_subdirectory("${TOP}/bindings/cpp/tests" suite)
elseif(SUITE STREQUAL "etcd-cpp-api")
    add_subdirectory("${TOP}/bindings/etcd-cpp-api/tests" suite)
elseif(SUITE STREQUAL "etcdc")
    add_subdirectory("${TOP}/cli/tests" suite)
else()
    message(FATAL_ERROR "There is no suite '${SUITE}', only c, c-memory, memcheck, cpp, etcd-cpp-api and etcdc.")
endif()
