# The checks are in .ci/, so that they run anywhere. No host has run this workflow yet.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  # The jobs are listed only in tests/jobs.mk.
  list:
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        env:
          KIND: ${{ github.event_name == 'schedule' && 'TONIGHT' || 'CI' }}
        run: echo "names=$(make --silent list-jobs KIND="$KIND" | jq --raw-input --compact-output 'split(" ")')" >>"$GITHUB_OUTPUT"

  debian:
    name: ${{ matrix.job }}
    needs: list
    strategy:
      fail-fast: false
      matrix:
        job: ${{ fromJSON(needs.list.outputs.names) }}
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
      - name: Keep the crates, the etcd servers and Go's builds
        uses: actions/cache@v4
        with:
          path: |
            /usr/local/cargo/registry
            ~/.cache/libetcd_client
            ~/.cache/go-build
            ~/go/pkg/mod
            target/*/.fingerprint
            target/*/build
            target/*/deps
          key: ${{ matrix.job }}-${{ hashFiles('Cargo.lock', '.ci/prepare.sh', '**/go.sum', '**/requirements.txt') }}
      - if: github.event_name != 'schedule'
        run: .ci/run ${{ matrix.job }}
      - if: matrix.job == 'versions'
        uses: mamba-org/setup-micromamba@v2
      - if: github.event_name == 'schedule'
        run: .ci/nightly ${{ matrix.job }}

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
