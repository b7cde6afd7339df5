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
  debian:
    runs-on: ubuntu-latest
    container:
      image: rust:1-bookworm
      # The fault laboratory makes network namespaces, and some tests leave orphans for init to collect.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - if: github.event_name != 'schedule'
        run: .ci/run
      - if: github.event_name == 'schedule'
        uses: mamba-org/setup-micromamba@v2
      - if: github.event_name == 'schedule'
        run: .ci/nightly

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
