# The checks are in .ci/, so that they run anywhere. No host has run this workflow yet.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  debian:
    name: ${{ matrix.job }}
    strategy:
      fail-fast: false
      matrix:
        job: [lint, core, clusters, packages, release, cross-checks, debian-13]
    runs-on: ubuntu-latest
    timeout-minutes: 75
    container:
      image: rust:1-bookworm
      # The fault laboratory makes network namespaces, and some tests leave orphans for init to collect.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-go@v6
        with:
          go-version-file: bindings/go/go.mod
          cache: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          environment-name: tools
          create-args: gcc=16 gxx=16 cmake=4.4 python=3.14
          init-shell: none
      - run: echo "$MAMBA_ROOT_PREFIX/envs/tools/bin" >>"$GITHUB_PATH"
      - name: Keep the crates, the etcd servers and Go's builds
        uses: actions/cache@v4
        with:
          path: |
            /usr/local/cargo/registry
            ~/.cache/libetcd_client
            ~/.cache/go-build
            ~/go/pkg/mod
            target/*/build
          key: ${{ matrix.job }}-${{ hashFiles('Cargo.lock', '.ci/prepare.sh', '**/go.sum', '**/requirements.txt') }}
      - run: .ci/run ${{ matrix.job }}

  macos:
    runs-on: macos-latest
    steps:
      - uses: actions/checkout@v4
      - run: brew install etcd
      - run: make install PREFIX="$PWD/stage"
      - run: scripts/with-etcd scripts/quickstart stage

  windows:
    runs-on: windows-latest
    steps:
      - uses: actions/checkout@v4
      - run: cargo build --locked
      - run: cargo test --locked --lib
