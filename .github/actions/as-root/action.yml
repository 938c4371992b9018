name: as-root
description: Installs the SDK and micromamba, and runs a command as root, for the specs with mounts and namespaces.
inputs:
  command:
    description: The command line.
    required: true
runs:
  using: composite
  steps:
    - uses: actions/setup-dotnet@d4c94342e560b34958eacfc5d055d21461ed1c5d # v5.0.0
      with:
        global-json-file: global.json
    # .ci/with-tools installs etcd and Kubernetes with it.
    - if: contains(inputs.command, '.ci/')
      uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      with:
        micromamba-binary-path: ${{ runner.temp }}/micromamba/micromamba
        init-shell: none
        generate-run-shell: false
        post-cleanup: none
    # Not every sudo can keep the environment, so these variables are passed as arguments.
    - shell: bash
      run: |
        passed=("PATH=$PATH:$RUNNER_TEMP/micromamba")
        for name in $VARIABLES; do
          if [ -n "${!name:-}" ]; then passed+=("$name=${!name}"); fi
        done
        sudo env HOME=/root "${passed[@]}" bash -ec "$COMMAND"
      env:
        COMMAND: ${{ inputs.command }}
        VARIABLES: >-
          CI GITHUB_ACTIONS DOTNET_ROOT NewestAkka RAFT_BASE RAFT_ETCD_SEED RAFT_ETCD_SEEDS RAFT_FLIPS RAFT_LEASES
          RAFT_NIGHTLY RAFT_PROGRAM RAFT_SNAPSHOT_SEEDS
