# The suite c-memory. Each .c file here is a test, which needs the optimised library.
include("${TOP}/tests/abi/c/c_test.cmake")
find_names(names tests/abi/c-memory/*.c)
foreach(name IN LISTS names)
    add_c_test(${name} long)
endforeach()
