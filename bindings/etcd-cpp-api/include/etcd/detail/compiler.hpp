// What depends on the compiler and its flags.
#pragma once

// The public classes have the names of etcd-cpp-apiv3's, and one process may load both, so no library exports their functions.
// The classes themselves stay visible: GCC warns of each class of a program that has a member of a hidden type, and hides each
// function of a program that has such a parameter.
#if defined(__GNUC__) && !defined(_WIN32) && !defined(__CYGWIN__)
#define ETCD_APIV3_LOCAL __attribute__((visibility("hidden")))
#else
#define ETCD_APIV3_LOCAL
#endif

// Declares what the compiler would, in order to hide it.
// NOLINTBEGIN(bugprone-macro-parentheses): the parameter is a type
#define ETCD_APIV3_COPYABLE(Class)                             \
    ETCD_APIV3_LOCAL Class(const Class&) = default;            \
    ETCD_APIV3_LOCAL Class(Class&&) = default;                 \
    ETCD_APIV3_LOCAL Class& operator=(const Class&) = default; \
    ETCD_APIV3_LOCAL Class& operator=(Class&&) = default;      \
    ETCD_APIV3_LOCAL ~Class() = default
// NOLINTEND(bugprone-macro-parentheses)

#if defined(__cpp_exceptions) || defined(_CPPUNWIND)
#define ETCD_APIV3_EXCEPTIONS 1
#else
#define ETCD_APIV3_EXCEPTIONS 0
#endif
