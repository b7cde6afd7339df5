# The long runs, each as the arguments of make. No host has run this workflow yet.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  long:
    name: ${{ matrix.run }}
    strategy:
      fail-fast: false
      matrix:
        run:
          # The optimised library, and its packages.
          - check-optimised check-docs check-counts
          - bench NAME=all TINY=1
          - test-packages reproduce
          - test-packages TIER=slow check-cinstall docs man rustdoc
          - targets
          - macos windows-unit-tests
          # Memory and threads.
          - sanitize valgrind
          - sanitize SANITIZER=thread stress test-go-race
          - miri
          - fuzz
          # The long tier of each suite.
          - test-scripted test-other-suites TIER=long
          - test-real-etcd TIER=long
          - check-cpp check-etcdc test-hosts test-switching
          - test-go test-go-switching TIER=long
          - test-go-switching ETCD=2.3
          - test-python TIER=long
          - test-ruby TIER=long FORM=ffi
          - test-ruby TIER=long FORM=fiddle
          # Other ways to call, and other servers.
          - test-real-etcd TIER=quick,slow ETCD_TEST_TRANSPORT=tls
          - test-real-etcd test-catalogue TIER=quick,slow ETCD_TEST_V2_TRANSPORT=hyper
          - test-real-etcd TIER=quick,slow ETCD=3.5
          - test-real-etcd TIER=quick,slow ETCD=3.6
          - test-real-etcd TIER=quick,slow ETCD=3.7
          - examples check-etcdc ETCD=3.5
          - examples check-etcdc ETCD=3.6
          - examples check-etcdc test-mixed-releases ETCD=3.7
          - test-upgrade test-migration test-mixed-releases
          - test-mixed-clusters
          - test-kine
          - differential
          # Faults.
          - faults
          - test-watches ETCD=3.4
          - test-watches ETCD=3.5.5
          - test-watches ETCD=3.5
          - test-watches ETCD=3.6
          - test-watches ETCD=3.7
          - test-proxies ETCD=3.4
          - test-proxies ETCD=3.7
          - test-deployments
          - test-counter
          - test-gateway
          - bench NAME=recovery
          - bench NAME=lock-contest
          # These can fail without any change of the code.
          - simulate
          - advisories
          - test-newest-rust
    runs-on: ubuntu-latest
    timeout-minutes: 180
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
      - run: .ci/nightly ${{ matrix.run }}
