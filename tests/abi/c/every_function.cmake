# Fails if no test or example in C names an exported function, outside comments and strings. The Rust suites do not pass through the
# C ABI, and the generated tests give only NULL and inherited handles, so nothing else would notice a wrong conversion.
cmake_minimum_required(VERSION 4.4)

file(STRINGS packaging/abi/symbols.txt unnamed REGEX "^etcd_")
list(TRANSFORM unnamed REPLACE " .*" "")
if(NOT unnamed)
    message(FATAL_ERROR "packaging/abi/symbols.txt lists no function.")
endif()

file(GLOB_RECURSE sources tests/abi/c/*.[ch] tests/abi/c-memory/*.[ch] tests/abi/c-windows/*.[ch] tests/scenarios/c/*.[ch] examples-c/*.c)
foreach(source IN LISTS sources)
    file(READ "${source}" text)
    string(REGEX REPLACE "\"([^\"\\\n]|\\\\.)*\"|/[*]([^*]|[*]+[^*/])*[*]+/|//[^\n]*" " " code "${text}")
    string(REGEX MATCHALL "[A-Za-z0-9_]*etcd_[a-z0-9_]+" names "${code}")
    list(REMOVE_ITEM unnamed "" ${names})
endforeach()

if(unnamed)
    list(JOIN unnamed "\n  " lines)
    message(FATAL_ERROR "Add a test to tests/abi/c that calls each of these with real arguments, and checks its effect:\n  ${lines}")
endif()
