# The runs that take too long for every change. Each night has other seeds. The log has them, and TESTING.md explains how
# to repeat one.
name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  run:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 330
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: 100,000 seeds
            verb: simulate --seeds 100000 --seed ${{ github.run_number }}00000
          - name: 5,000 seeds with the store
            verb: simulate --store --seeds 5000 --seed ${{ github.run_number }}00000
          - name: 50,000 seeds with an operator
            verb: simulate --operator --seeds 50000 --seed ${{ github.run_number }}00000
          - name: 5,000 seeds with the journal
            verb: simulate --journal --seeds 5000 --seed ${{ github.run_number }}00000
          - name: 2,000 seeds with the journal and an operator
            verb: simulate --journal --operator --seeds 2000 --seed ${{ github.run_number }}00000
          - name: 10,000 seeds with tables
            verb: simulate --tables --seeds 10000 --seed ${{ github.run_number }}00000
          - name: 10,000 seeds with commands that cross releases
            verb: simulate --tables --rollouts --seeds 10000 --seed ${{ github.run_number }}00000
          - name: 10,000 seeds with migrations
            verb: simulate --tables --migrations --seeds 10000 --seed ${{ github.run_number }}00000
          - name: 10,000 seeds with the restore of a shard
            verb: simulate --shard-restore --seeds 10000 --seed ${{ github.run_number }}00000
          - name: 2,000 seeds with placement
            verb: simulate --placement --seeds 2000 --seed ${{ github.run_number }}00000
          - name: a placed set on six processes
            verb: measure placement --faults
          - name: mutants
            verb: simulate --mutants
          - name: chaos, three nodes
            verb: chaos --minutes 10 --nodes 3 --seed ${{ github.run_number }} --history history.jsonl
          - name: chaos, five nodes
            verb: chaos --minutes 10 --nodes 5 --seed ${{ github.run_number }} --history history.jsonl
          - name: chaos, an operator
            verb: chaos --operations 280 --seed ${{ github.run_number }}00
          - name: chaos, an operator's slips
            verb: chaos --slips 83 --seed ${{ github.run_number }}00
          - name: 30,000 power failures
            verb: chaos --power-failures 30000 --seed ${{ github.run_number }}00
          - name: fuzz
            verb: fuzz --requests 100000 --seed ${{ github.run_number }}
          - name: flipped bits
            verb: test FlippedBitSpecs
            flips: 200
          - name: the same responses as etcd
            verb: test EtcdComparisonSpecs
            seeds: 100
          - name: watches under faults
            verb: test WatchGuaranteeSpecs
            seeds: 20
          - name: 10,000 leases
            verb: test ManyLeasesSpecs
            leases: 10000
          - name: all specs with the JIT build
            verb: test --all
          - name: all specs with the native program
            verb: test --all
            program: artifacts/raft
          - name: all specs with the newest Akka.NET
            verb: test --all
            newest: true
          - name: a full cluster
            verb: measure fill --program artifacts/raft
            program: artifacts/raft
          - name: upgrades
            verb: measure released
          - name: Kubernetes
            verb: test ControlPlaneSpecs ManySecretsSpecs
          - name: Kubernetes moves from etcd
            verb: test ControlPlaneMoveSpecs EtcdMoveSpecs
          - name: snapshots of etcd
            verb: test EtcdSnapshotSpecs
            snapshots: 10000
          - name: Patroni
            verb: test PatroniSpecs
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          # The last release is built from the history.
          fetch-depth: 0
      - if: matrix.program
        uses: ./.github/actions/as-root
        with:
          command: ./raft publish
      - name: ./raft ${{ matrix.verb }}
        uses: ./.github/actions/as-root
        with:
          command: .ci/with-tools ./raft ${{ matrix.verb }}
        env:
          RAFT_FLIPS: ${{ matrix.flips }}
          RAFT_ETCD_SEED: ${{ github.run_number }}000
          RAFT_ETCD_SEEDS: ${{ matrix.seeds }}
          RAFT_LEASES: ${{ matrix.leases }}
          RAFT_SNAPSHOT_SEEDS: ${{ matrix.snapshots }}
          RAFT_PROGRAM: ${{ matrix.program }}
          RAFT_NIGHTLY: 1
          NewestAkka: ${{ matrix.newest }}
      - name: Keep the history
        if: failure() && hashFiles('history.jsonl') != ''
        uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: history-${{ strategy.job-index }}
          path: history.jsonl

  wine:
    name: the quick specs as Windows programs
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
      - uses: ./.github/actions/as-root
        with:
          command: .ci/wine --quick
