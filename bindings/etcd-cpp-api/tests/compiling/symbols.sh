#!/usr/bin/env bash
# symbols.sh LIBRARY: the library of library.cpp exports its own functions, and none under a name that etcd-cpp-apiv3 has.
set -euo pipefail
fail() { echo "$1" >&2; exit 1; }

symbols=$(nm --dynamic --defined-only "$1")
grep -q ' _Z8exported' <<<"$symbols" || fail "The library's own function is hidden."
if c++filt <<<"$symbols" | grep -E ' etcd::(KeepAlive::KeepAlive|Watcher::Watcher)\([^{]*$'; then
    fail "A library that was built with other headers must not get its Watcher or KeepAlive from this one."
fi
# A constructor that is inherited from etcdv3::detail, or has a parameter from there, has no such name.
if grep -E ' _ZNK?(4etcd|6etcdv36Member|6etcdv311Transaction)' <<<"$symbols" | c++filt | grep -vE 'etcdv3::detail::|::BasicClient\('; then
    fail "etcd-cpp-apiv3 may have these names."
fi
