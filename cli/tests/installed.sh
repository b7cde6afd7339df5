#!/usr/bin/env bash
# Installed under any PREFIX, also moved, etcdc finds its library with nothing in the environment that says where.
set -euo pipefail
. "$(dirname "$0")/expect.sh"
source=$(dirname "$0")/../..

prefix=$SCRATCH/prefix
env -u MAKEFLAGS -u MAKELEVEL -u MFLAGS make --silent --directory="$source" install-etcdc DESTDIR= PREFIX="$prefix"
mkdir "$prefix/lib"
cp -P "$STAGE"/lib/libetcd_client.so* "$prefix/lib/"
mv "$prefix" "$SCRATCH/moved"
code=0
out=$(env -i "$SCRATCH/moved/bin/etcdc" --version 2>"$SCRATCH/err") || code=$?
err=$(<"$SCRATCH/err") ran="etcdc --version, installed, in an empty environment"; expect_code 0; [[ $out =~ ^etcdc\ [0-9.]+$ ]] || fail "expected its version"
