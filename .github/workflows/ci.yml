name: CI

on:
  pull_request:
  # For each commit on main, release.yml calls this workflow and waits for it.
  workflow_call:
  # Finds flaky tests and new vulnerabilities while nothing changes.
  schedule:
    - cron: "17 3 * * 1"

concurrency:
  group: checks-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

permissions:
  contents: read

jobs:
  # Together, these run what `.ci/run-before-release` runs. A test of the repository fails if they leave a stage out.
  checks:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: code, stages: static lint repository packages site }
          - { name: unit, stages: unit long soak }
          - { name: e2e, stages: e2e stored upgrade security browser docker-cli }
          - { name: e2e-long, stages: e2e-long }
          - { name: hosts, stages: hosts old-engine integrations }
          - { name: release, stages: "install release bench bench:raft bench:routes" }
          - { name: runtimes, stages: runtimes }
          - { name: oldest-node, stages: other-node other-node-e2e }
    runs-on: ubuntu-latest
    timeout-minutes: 45
    # The tests need root on Debian 12. Their Engines need a real file system, and the control groups of the machine.
    container:
      image: node:26-bookworm
      options: --privileged --init --cgroupns=host --volume /tmp
    env:
      # Only pull requests use cached results: one lucky pass must not reach a release.
      TURBO_FORCE: ${{ github.event_name != 'pull_request' }}
      WAGGLE_CHECKS_DIR: /var/cache/waggle-checks
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          # The upgrade test and the benchmarks build a released commit.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@add3a49764cedee8ee24e82dfde87f5bc2914462 # v2.0.7
      - uses: actions/cache@0057852bfaa89a56745cba8c7296529d2fc39830 # v4.3.0
        with:
          path: ${{ env.WAGGLE_CHECKS_DIR }}
          key: checks-${{ matrix.name }}-${{ github.sha }}
          restore-keys: checks-${{ matrix.name }}-
      - run: .ci/run ${{ matrix.stages }}

  audit:
    if: ${{ github.event_name == 'schedule' }}
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - run: .ci/audit

  macos:
    runs-on: macos-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
        with:
          node-version: 26
          package-manager-cache: false
      # Without `CI`, the tests that need Linux, root or a Docker Engine are skipped.
      # The default temporary folder is too long for the path of a Unix socket.
      - run: env -u CI TMPDIR=/private/tmp npm test -- unit e2e
