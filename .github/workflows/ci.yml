name: CI

on:
  pull_request:
  # For each commit on main, release.yml calls this workflow and waits for it.
  workflow_call:

concurrency:
  group: checks-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

permissions:
  contents: read

jobs:
  checks:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 20
          package-manager-cache: false
      - uses: mamba-org/setup-micromamba@v2
      # The tests of networks and containers need root.
      - run: sudo --preserve-env env "PATH=$PATH" .ci/run

  macos:
    runs-on: macos-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 20
          package-manager-cache: false
      # Without `CI`, the tests that need Linux, root or a Docker Engine are skipped.
      # The default temporary folder is too long for the path of a Unix socket.
      - run: env -u CI TMPDIR=/private/tmp npm test -- unit e2e
