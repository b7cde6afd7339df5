#!/usr/bin/env bash
# symbols.sh LIBRARY: the library of library.cpp exports its own functions, and none under a name that etcd-cpp-apiv3 has.
set -euo pipefail
fail() { echo "$1" >&2; exit 1; }

symbols=$(nm --dynamic --defined-only "$1")
grep -q ' _Z8exported' <<<"$symbols" || fail "The library's own function is hidden."
# A constructor that is inherited from etcdv3::detail, or has a parameter from there, has no such name.
if grep -E ' _ZNK?(4etcd|6etcdv36Member|6etcdv311Transaction)' <<<"$symbols" | c++filt | grep -vE 'etcdv3::detail::|::BasicClient\('; then
    fail "etcd-cpp-apiv3 may have these names."
fi
