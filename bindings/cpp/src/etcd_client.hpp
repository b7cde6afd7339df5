// etcd_client.hpp - a header-only wrapper of etcd_client.h for C++17 and later. See docs/cpp.md for a guide.
//
// Seven rules
//
//  1. Everything is in the namespace etcd. A function is named after its C function, without etcd_ and the object's
//     name: etcd_kv_get is client.kv().get, etcd_keys_delete is client.remove, etcd_lease_grant is client.lease_grant.
//     The documentation in etcd_client.h also applies here, and is not repeated.
//  2. Owning classes are move-only and free their C object. get() returns the C pointer, release() gives up ownership,
//     and the explicit constructor takes ownership. Only error is copyable: errors are immutable, so copies share one
//     object.
//  3. Functions that can fail return a [[nodiscard]] result<T>. if (result) tests for success; value(), * and -> return
//     the value or throw etcd::exception; error() returns the error. The only other exceptions are std::bad_alloc and
//     those thrown by callbacks. With -fno-exceptions, value() on an error prints it and calls std::terminate. RTTI is
//     not required. A mirror's [], contains and size call value() for you.
//  4. Strings and bytes are std::string_view, and may contain any byte that etcd accepts. A returned view is valid as
//     long as the object it was read from. It is followed by a NUL, so its data() is a C string. Accessors whose result
//     would dangle do not compile on temporaries: store the object in a variable first.
//  5. Times are std::chrono durations of any unit, rounded up to milliseconds. A wait with a negative duration does not
//     wait; settings reject negative durations.
//  6. Options and a context come last and are optional. Options record the first rejected setting, and the call that
//     receives them returns that error. No context, or etcd::context(), means the client's request timeout, or no limit
//     where a call waits for a change or a lock.
//  7. A callback is any callable, and may be move-only. It is destroyed once, after its last call. If it throws inside
//     queue::poll, poll rethrows the exception. Anywhere else std::terminate is called, as in a std::thread.
//     The exception of a hook is only reported, and that of a job, an update or a transact reaches the caller.
//
// This header is not part of the ABI: each program compiles its own copy of it. It is joined from the files in
// bindings/cpp/src: change those, and run `make generate`.

#ifndef ETCD_CLIENT_HPP
#define ETCD_CLIENT_HPP

#if !(defined(_MSVC_LANG) ? _MSVC_LANG >= 201703L : __cplusplus >= 201703L)
#error "etcd_client.hpp needs C++17: compile with -std=c++17 or later."
#endif

#include <etcd_client.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstring>
#include <exception>
#include <initializer_list>
#include <iosfwd>
#include <iterator>
#include <memory>
#include <new>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <system_error>
#include <type_traits>
#include <utility>
#include <vector>
#if __cplusplus > 201703L && __has_include(<ranges>)
#include <ranges>
#endif
#if (__cplusplus > 201703L || (defined(_MSVC_LANG) && _MSVC_LANG > 201703L)) && __has_include(<span>)
#include <span>
#endif
#if defined(__cpp_impl_coroutine) && __has_include(<coroutine>)
#include <coroutine>
#endif

#if defined(__cpp_exceptions) || defined(_CPPUNWIND)
#define ETCD_CLIENT_HPP_EXCEPTIONS 1
#define ETCD_CLIENT_HPP_NAMESPACE with_exceptions
#else
#define ETCD_CLIENT_HPP_EXCEPTIONS 0
#define ETCD_CLIENT_HPP_NAMESPACE without_exceptions
#endif

// Marks symbols that all shared libraries of a program must share, such as the exception type.
#if defined(__GNUC__) && !defined(_WIN32)
#define ETCD_CLIENT_HPP_VISIBLE __attribute__((visibility("default")))
#else
#define ETCD_CLIENT_HPP_VISIBLE
#endif

// Two arguments: the name of a C function, for errors, and the function.
#define ETCD_CLIENT_HPP_NAMED(function) #function, function

namespace etcd {
// Separate symbol names let one program mix files compiled with and without exceptions.
inline namespace ETCD_CLIENT_HPP_NAMESPACE {

#include "core/enumerations.hpp"

} // namespace ETCD_CLIENT_HPP_NAMESPACE
} // namespace etcd

// It must precede the first conversion of a status.
template <>
struct std::is_error_code_enum<etcd::status> : std::true_type {};

namespace etcd {
inline namespace ETCD_CLIENT_HPP_NAMESPACE {

#include "core/constants.hpp"
#include "core/error_code.hpp"
#include "core/duration.hpp"
#include "core/ownership.hpp"
#include "core/ranges.hpp"
#include "kv/key_value.hpp"
#include "core/error.hpp"
#include "core/result.hpp"
#include "keys/response.hpp"
#include "core/strings.hpp"
#include "cluster/members.hpp"
#include "core/options.hpp"
#include "keys/options.hpp"
#include "core/callbacks.hpp"
#include "client/hook.hpp"
#include "core/calls.hpp"
#include "core/context.hpp"
#include "client/dialer.hpp"
#include "client/config.hpp"
#include "core/future.hpp"
#include "core/coroutines.hpp"
#include "core/sequence.hpp"
#include "keys/watcher.hpp"
#include "kv/arguments.hpp"
#include "kv/lists.hpp"
#include "kv/response.hpp"
#include "kv/lock.hpp"
#include "kv/lease.hpp"
#include "kv/options.hpp"
#include "kv/txn.hpp"
#include "kv/stm.hpp"
#include "kv/scan.hpp"
#include "kv/watcher_options.hpp"
#include "kv/watcher.hpp"
#include "kv/mirror.hpp"
#include "kv/kv_client.hpp"
#include "cluster/permissions.hpp"
#include "cluster/maintenance.hpp"
#include "client/client.hpp"
#include "client/environment.hpp"
#include "cluster/discovery.hpp"

} // namespace ETCD_CLIENT_HPP_NAMESPACE
} // namespace etcd

// For auto [key, value].
template <>
struct std::tuple_size<etcd::key_value> : std::integral_constant<std::size_t, 2> {};
template <std::size_t Index>
struct std::tuple_element<Index, etcd::key_value> {
    using type = std::string_view;
};
template <>
struct std::tuple_size<etcd::kv_event> : std::tuple_size<etcd::key_value> {};
template <std::size_t Index>
struct std::tuple_element<Index, etcd::kv_event> : std::tuple_element<Index, etcd::key_value> {};

#if defined(__cpp_lib_ranges)
// Iterators do not refer to their range, so they may outlive it, and a temporary range can start a pipeline:
// node.children() | std::views::...
template <class Access>
inline constexpr bool std::ranges::enable_borrowed_range<etcd::detail::borrowed_range<Access>> = true;
template <class Access>
inline constexpr bool std::ranges::enable_view<etcd::detail::borrowed_range<Access>> = true;
#endif

#undef ETCD_CLIENT_HPP_EXCEPTIONS
#undef ETCD_CLIENT_HPP_NAMED
#undef ETCD_CLIENT_HPP_NAMESPACE
#undef ETCD_CLIENT_HPP_VISIBLE

#endif // ETCD_CLIENT_HPP
