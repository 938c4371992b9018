# Checks every change: on Linux with .ci/run, where a skipped spec fails, and on the other systems.
name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

env:
  # The mutants of the files that differ from this commit run. The nightly workflow runs all.
  RAFT_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}

concurrency:
  # Each push to main has changes of its own to check, and a group keeps only its latest waiting run.
  group: ci-${{ github.event_name == 'pull_request' && github.ref || github.sha }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  linux:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          # The specs build the last release from the history.
          fetch-depth: 0
      - uses: ./.github/actions/as-root
        with:
          command: .ci/run

  # Here the specs that need Linux are skipped.
  others:
    name: ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    strategy:
      # After a failure on one system the results of the others are still useful.
      fail-fast: false
      matrix:
        os: [windows-2025, macos-15]
        include:
          - raft: ./raft
          - os: windows-2025
            raft: .\raft.cmd
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          fetch-depth: 0
      - uses: actions/setup-dotnet@d4c94342e560b34958eacfc5d055d21461ed1c5d # v5.0.0
        with:
          global-json-file: global.json
      - name: Run the specs
        run: ${{ matrix.raft }} test --ci
